"""The values of a node attribute with the name of a secret, in the lines of Pacemaker's attribute manager."""

from pcmklog.parsers.secret_names import NAMES, WORDS
from pcmklog.report.privacy.secrets.patterns import (
    NO_QUOTES,
    REST,
    SecretPattern,
    is_level_or_nothing,
    make_secret_pattern,
)

NAME = rf"(?<![\w.#-])(?!master-|fail-count-|last-failure-)[\w.-]{{0,60}}(?:{NAMES}{REST}|{WORDS})"
"""Not the attributes that are named after a resource."""
ON_NODE = rf"{NAME}\[[\w.-]+\](?: in \w+)?: "


def _match_value(line: str, head: str, end: str) -> tuple[str, SecretPattern]:
    value = NO_QUOTES + rf"(?P<bare>.+?)(?={end}|\s*$)"
    return line, make_secret_pattern("<name> <word>", head, value, is_level_or_nothing)


SETTING, CONFLICT = r"Setting \S+\[.*", r"(?<!\S)\S+\]: local value '.*"
ATTRIBUTE_LINES = (
    _match_value(SETTING, rf"{ON_NODE}.*? -> ", r" +\| from | from \S+(?: with |\s*$)"),
    _match_value(SETTING, ON_NODE, " -> "),
    _match_value(CONFLICT, rf"{ON_NODE}.*? takes priority over '", "' from "),
    _match_value(CONFLICT, rf"{ON_NODE}local value '", "' takes priority "),
    _match_value(r"flush op to all hosts for: .*", rf"{NAME} \(", r"\)\s*$"),
)
"""Lines, and where the secret stands in them."""
