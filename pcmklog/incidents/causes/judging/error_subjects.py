"""Tell whether an edit of one setting has anything to do with the host, port, path or account that an error names."""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments, list_named_things
from pcmklog.incidents.failures.subjects import find_stems
from pcmklog.state.history.change import Change

SETTING = compile_lazily(r"""\^?\s*(?P<key>[A-Za-z][\w.-]*)(?:\s*[=:]\s*|\s+)["']?(?P<value>[\w.:-]+)["']?;?\$?\s*""")
"""One key with a plain value; a path may lead to further configuration, and so to any error."""
SWITCH = compile_lazily(r"(?i)on|off|yes|no|true|false|enabled?|disabled?|none|auto|[01]")
OF_LOGGING = compile_lazily(r"(?i)(?<!bin)(?<!bin_)(?<!sys)log(?!in|_?bin)|debug|verbos|trace")
CONNECTION_KEYS = "host|addr|server|ur[il]|port|sock|listen|bind|peer|dns|resolv|proxy|timeout|ssl|tls|node|ip"
KEYS = {
    "host": CONNECTION_KEYS,
    "address": CONNECTION_KEYS,
    "port": CONNECTION_KEYS,
    "account": "user|group|owner|uid|gid|run",
    "key": "",
}
"""The words of the keys that bear on each kind of subject, whatever their values."""


def is_beside_subject(change: Change, error: str) -> bool:
    """Return whether a change set one plain value, while the error is about something else."""
    if (setting := _find_setting(change)) is None or (subject := _find_subject(error, change.target)) is None:
        return False
    (key, *values), (kind, name) = setting, subject
    text = " ".join((key, *values))
    is_named = name.lower() in text.lower() or bool(find_stems(text) & find_stems(error.replace(change.target, "")))
    may_enable = SWITCH.fullmatch(values[-1]) and not OF_LOGGING.search(key)
    return not (is_named or may_enable or (KEYS[kind] and re.search(KEYS[kind], key, re.IGNORECASE)))


def _find_setting(change: Change) -> tuple[str, ...] | None:
    """Return the key, the old value and the new one, if that is all that a change did."""
    old, new = (f"{change.detail}={text}" if change.value and text else text for text in (change.old, change.new))
    before, after = SETTING.fullmatch(old), SETTING.fullmatch(new)
    if after is None or (old and not (before and before["key"] == after["key"])):
        return None
    return after["key"], before["value"] if before else "", after["value"]


def _find_subject(error: str, edited: str) -> tuple[str, str] | None:
    """Return the kind and the name of what an error misses or cannot reach."""
    reason, things = classify_reason(error), list_named_things(error.replace(edited, ""))
    match reason.name if reason else None:
        case "unknown account":
            name = extract_arguments(error).get("name")
            return ("account", name) if name else None
        case "timeout":
            return next(((one.kind, one.value) for one in things if one.kind in KEYS), None)
        case "syntax" if re.search(r"(?i)\b(?:unknown|unrecognized) ", error):
            return next((("key", one.value) for one in things if one.kind == "word"), None)
        case _:
            return None
