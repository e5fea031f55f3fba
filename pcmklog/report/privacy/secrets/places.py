"""All places of secrets, in the order in which they are tried."""

from pcmklog.report.privacy.secrets.attributes import ATTRIBUTE_LINES
from pcmklog.report.privacy.secrets.commands import PROGRAMS, STORAGE_LINES
from pcmklog.report.privacy.secrets.failed_logins import FAILED_LOGINS
from pcmklog.report.privacy.secrets.fence_agents import FENCE_COMMANDS
from pcmklog.report.privacy.secrets.named_arguments import NAMED_ARGUMENTS
from pcmklog.report.privacy.secrets.patterns import WAYS
from pcmklog.report.privacy.secrets.redis import REDIS_LINES
from pcmklog.report.privacy.secrets.tool_lines import TOOL_LINES
from pcmklog.report.privacy.secrets.web import COOKIES, WEB

PLACES = (
    *STORAGE_LINES,
    *PROGRAMS,
    *TOOL_LINES,
    *REDIS_LINES,
    *ATTRIBUTE_LINES,
    *((None, way) for way in (COOKIES, *FAILED_LOGINS, *WAYS, *WEB)),
    *FENCE_COMMANDS,
    *NAMED_ARGUMENTS,
)
"""Each pattern with the expression for the part of a text in which it is tried, or None for the whole text."""
