"""The zone of a machine: `/etc/localtime`, as the link that it is (to `.../zoneinfo/Europe/Berlin`) or as its content.

The content (RFC 8536, what sosreports have) names no zone, but ends with its rules, such as
`CET-1CEST,M3.5.0,M10.5.0/3`.  Either is given as `timezone`.
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigResult, Setting
from pcmklog.parsers.config._text import get_file_name

FILE = "clock"
MAGIC = b"TZif"
LINK = compile_lazily(rb"(?:^|/)zoneinfo/(?:posix/|right/)?(?P<zone>[A-Za-z][\w+-]*(?:/[\w+-]+)*)\s*$")
RULES = compile_lazily(rb"\n(?P<zone>[A-Za-z<][\x21-\x7e]*)\n$")


def wants(path: str, head: bytes) -> bool:
    """Return whether a file is named `localtime` and holds time zone data or a link to it."""
    return get_file_name(path) == "localtime" and (head.startswith(MAGIC) or LINK.search(head) is not None)


def settings(data: bytes) -> ConfigResult:
    """Parse the setting `timezone`; none if the file has no rule for future times (format version 1)."""
    match = (RULES if data.startswith(MAGIC) else LINK).search(data)
    return ConfigResult((Setting(FILE, "timezone", match["zone"].decode(), 1),) if match else ())
