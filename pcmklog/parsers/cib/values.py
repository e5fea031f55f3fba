"""Parse the scalar values of a CIB: booleans, scores, durations, roles and the names of properties."""

from pcmklog.common.lazy_regex import compile_lazily

INFINITY = 1_000_000
STARTED, PROMOTED, UNPROMOTED, STOPPED = "started", "promoted", "unpromoted", "stopped"
OLD_ROLES = {"master": PROMOTED, "slave": UNPROMOTED}
# Pacemaker 3.0.2 renamed these; the new name wins where both are set.  Source: lib/common/options.c.
# The table of options has them as aliases; it imports this module, and a test keeps the two alike.
OLD_PROPERTY_NAMES = {
    "fencing-enabled": "stonith-enabled",
    "fencing-action": "stonith-action",
    "fencing-timeout": "stonith-timeout",
    "fencing-watchdog-timeout": "stonith-watchdog-timeout",
    "fencing-max-attempts": "stonith-max-attempts",
    "fencing-reaction": "fence-reaction",
    "stop-removed-resources": "stop-orphan-resources",
    "cancel-removed-actions": "stop-orphan-actions",
}
BOOLEANS = dict.fromkeys(("true", "on", "yes", "y", "1"), True) | dict.fromkeys(("false", "off", "no", "n", "0"), False)
INFINITIES = {"infinity": INFINITY, "+infinity": INFINITY, "-infinity": -INFINITY}
INTEGER = compile_lazily(r"\s*[+-]?[0-9]{1,18}")
DURATION = compile_lazily(r"\s*\+?([0-9]{1,18})[0-9.]*\s*(?:(ms|us|s|m|h)|$)")  # a unit counts by its beginning
UNITS_MS = {None: 1000, "s": 1000, "ms": 1, "us": 0.001, "m": 60_000, "h": 3_600_000}
# Pacemaker is not strict: the parts come in any order, and T only makes minutes of the months after it.
ISO_DURATION = compile_lazily(r"P(?:T*[0-9]{1,10}[YMWDHS])+T*(?=$|[\s/])")
ISO_PART = compile_lazily(r"([0-9]+)([YMWDHS])")
ISO_UNITS_S = {"Y": 365 * 86_400, "M": 30 * 86_400, "W": 7 * 86_400, "D": 86_400, "H": 3600, "S": 1}


def parse_bool(text: str, *, default: bool = False) -> bool:
    """Parse a boolean in any of Pacemaker's spellings."""
    return BOOLEANS.get(text.lower(), default)


def list_property_names(name: str) -> tuple[str, ...]:
    """Return the present name of a cluster property, then the one before Pacemaker 3.0.2 if that differs."""
    return (name, OLD_PROPERTY_NAMES[name]) if name in OLD_PROPERTY_NAMES else (name,)


def parse_int(text: str, default: int = 0) -> int:
    """Parse the integer with which a text begins."""
    match = INTEGER.match(text)
    return int(match[0]) if match else default


def parse_score(text: str, default: int = 0) -> int:
    """Parse a score.

    >>> parse_score("-INFINITY"), parse_score("2000000"), parse_score("50")
    (-1000000, 1000000, 50)
    """
    return INFINITIES.get(text.lower()) or max(-INFINITY, min(INFINITY, parse_int(text, default)))


def parse_duration_ms(text: str, default: int = 0) -> int:
    """Parse an interval or a timeout.  Source: pcmk_parse_interval_spec, crm_get_msec, crm_time_parse_duration.

    >>> [parse_duration_ms(text) for text in ("10", "2min", "30 seconds", "PT1M", "P10S", "")]
    [10000, 120000, 30000, 60000, 10000, 0]
    """
    if iso := ISO_DURATION.match(text):
        date, _, time = iso[0].partition("T")
        halves = (date, ISO_UNITS_S), (time, ISO_UNITS_S | {"M": 60})
        return 1000 * sum(int(count) * units[unit] for half, units in halves for count, unit in ISO_PART.findall(half))
    match = DURATION.match(text.lower())
    return int(int(match[1]) * UNITS_MS[match[2]]) if match else default


def parse_role(text: str) -> str:
    """Return a role in lower case and by its present name; `started` if none is given."""
    return OLD_ROLES.get(text.lower(), text.lower()) or STARTED
