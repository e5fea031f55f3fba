"""The tests of need and content: whether what failed uses a changed thing, and whether that can give its error."""

import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence
from enum import IntEnum
from ipaddress import ip_address, ip_network
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.catalogue import contradicts, explains, get_entry, is_known_edit
from pcmklog.incidents.failures.footprints import Need, list_absolute_paths
from pcmklog.incidents.failures.harm import Harm
from pcmklog.incidents.failures.line_ties import names_any
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments, list_named_things
from pcmklog.incidents.failures.subjects import find_stems
from pcmklog.parsers.cib.values import parse_duration_ms
from pcmklog.state.config.values import HIDDEN
from pcmklog.state.history.change import ANY, Change, is_on, is_within
from pcmklog.state.host.commands.access import denies_access, may_sweep
from pcmklog.state.host.filters.rules import is_in_network

EXECUTED = ("agent", "program")
BY_FILE_NAME = ("named", "login rules")
OF_OPERATIONS = ("start", "stop", "run")  # the harms that a change `hits`, unless its entry names others
OF_ANY_CHANGE = (
    None, "syntax", "login refused", "timeout", "missing module", "key mismatch", "certificate dates", "unusable key",
    "certificate not trusted", "unknown account", "bad program", "file system type",
)  # fmt: skip
"""The classes of errors that a new text may lead to without being named in them."""
OF_ACCESS = ("permission", "owner or mode")
COMMON_VALUES = frozenset({"true", "false", "yes", "off", "none", "auto", "default", "start", "stop", "error", HIDDEN})
MIN_VALUE_CHARS, MIN_WORD_CHARS = 3, 4  # a shorter one may stand in an error by chance
NOT_EXECUTABLE = compile_lazily(r"[0-7]?[0246]{3}|a?-[rw]*x[rw]*|ugo-x")
CLOSED_TO_OTHERS = compile_lazily(r"[0-7]{2,3}[0246]|g?og?(?:-[rw]*x[rw]*|=r?)")
LETS_ALL_PASS = compile_lazily(r"[0-7]{2,3}[1357]|[ugoa]*-w")
PACKAGE_SUFFIX = compile_lazily(r"(?:-(?:server|core|common|bin|base|daemon|full|light|[\d.]+))+$")
OLD_FILE = compile_lazily(r"\.(?:log|gz|xz|bz2|old|bak|orig|tmp|pid|lock|\d+)$|\*.|~$")
"""What is removed or written in the course of a day's work."""
PLACE = compile_lazily(r"/.+|.+[.:].*[.:].+|\d{4,5}")
"""The values that another service may have in its files: a path, an address, a host or a port."""
FOR_FENCER = compile_lazily(r"pcmk_(?!monitor_)")  # parameters of a fence device that its start and monitor do not use
PASSWORD_PARAMETER = compile_lazily(r"\w*passw(?:or)?d")
FAILED_LOGIN = compile_lazily(r"(?i)\blog ?in\b|authenticat|\bunauthori[sz]ed\b")
CONFIGURATION = compile_lazily(r"^/etc/|\.(?:conf|cnf|cfg|ini)$")
LEADS_NOWHERE = frozenset({"blackhole", "unreachable", "prohibit"})  # types of routes
WORD = compile_lazily(r"[\w./-]+")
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


class Strength(IntEnum):
    """What a change does to a thing that is needed."""

    CANNOT = 0  # it cannot give this harm
    TOUCHES = 1
    MAY_BREAK = 2  # it gave a text or a version that is used, and may be wrong
    BREAKS = 3  # what it hit cannot work so
    FITS = 4  # it gives exactly this error


class Hit(NamedTuple):
    """A change with the need that it hit; `word` is a value of it that the error repeats."""

    strength: Strength
    change: Change
    need: Need
    word: str = ""
    is_explained: bool = False  # an error is of the kind that it leads to


def find_hit(change: Change, harm: Harm, siblings: Sequence[Change] = ()) -> Hit | None:
    """Return the strongest hit of a change; None if its thing is not needed.  `siblings` are those of the same act.

    The rules of a firewall depend on each other, so `filtering.py` rates those.
    """
    hits = (_rate(_refine(change, need, harm), need, harm, siblings) for need in _list_reached(change, harm))
    return max(hits, key=lambda hit: hit.strength, default=None)


# ---------------------------------------------------------------------- need


def _list_reached(change: Change, harm: Harm) -> Iterator[Need]:
    entry = get_entry(change.kind)
    if change.kind == "ran":
        yield from _list_mentioned(change, harm)
    elif change.kind == "swept":
        yield from (need for need in harm.needs if may_sweep(change, need.name))
    elif entry.parts:
        yield from (need for need in harm.needs if need.part in entry.parts and _is_named(change, need))
        if change.kind == "parameter" and change.target != harm.name and _has_old_value(change, harm):
            yield Need("old value", change.old)
    elif entry.text:
        yield from (need for need in harm.needs if _covers(change, need) or _lies_in(change, need))


def _is_named(change: Change, need: Need) -> bool:
    """Return whether a change may be of a unit, package or other thing that has a name."""
    name = PACKAGE_SUFFIX.sub("", change.target) if need.part == "package" else change.target
    return need.part == "traffic" or ANY in (name, need.name) or need.name in (name, change.target)


def _covers(change: Change, need: Need) -> bool:
    """Return whether a change is on what is needed, or on a folder above it in a way that reaches it."""
    if not need.name.startswith("/") or not is_within(need.name, change.target):
        return need.part in BY_FILE_NAME and need.name == posixpath.basename(change.target) and "." in need.name
    depth = need.name.count("/") - change.target.count("/")
    if get_entry(change.kind).below or change.is_recursive or depth == 0:
        return True
    if change.kind == "mode" and not LETS_ALL_PASS.fullmatch(change.detail):
        return True
    return depth == 1 and need.part == "error" and change.kind in ("mode", "owner", "immutable")


def _lies_in(change: Change, need: Need) -> bool:
    """Return whether the target of a change is inside of a needed folder; what fills a disk may lie beside it."""
    folder = posixpath.dirname(need.name) if change.kind == "filled" and need.part != "own" else need.name
    return folder.count("/") > 1 and is_within(change.target, folder)


def _list_mentioned(change: Change, harm: Harm) -> Iterator[Need]:
    """Yield the needs that a command of unknown effect names, or the class of the error that it is known for."""
    words = {change.target, *WORD.findall(change.new)}
    for need in harm.needs:
        is_path = need.name.count("/") > 1 and any(is_within(word, need.name) for word in words)
        if is_path or (need.name in words and need.part in ("process", "named", "port", "address")):
            yield need
    reason = classify_reason(harm.errors[0]) if harm.reason else None
    if reason and reason.brought_about_by and reason.brought_about_by.search(change.detail):
        yield Need("named", change.target)


def _has_old_value(change: Change, harm: Harm) -> bool:
    is_place = harm.has_spoken and change.new and PLACE.fullmatch(change.old)
    return bool(is_place) and is_in_any(change.old, harm.errors[:1]) and not is_in_any(change.new, harm.errors[:1])


# ---------------------------------------------------------------------- content


def _refine(change: Change, need: Need, harm: Harm) -> Change:
    """Return a change as the narrower kind that it is for a need."""
    if change.kind == "mode" and (need.part in EXECUTED or "bin/" in need.name) and is_within(change.target, need.name):
        is_partly = CLOSED_TO_OTHERS.fullmatch(change.detail) and not NOT_EXECUTABLE.fullmatch(change.detail)
        is_denied = need.part == "program" and harm.reason == "permission"  # root, who runs agents, still may
        return change if is_partly and is_denied else change._replace(kind="not-executable")
    if change.kind == "network-restarted":
        kind = change.kind if change.target == ANY else "reactivated"
        return change._replace(kind="addresses-flushed" if change.call.program == "ip" else kind)
    if change.kind != "written" or change.is_comment:
        is_of_agent = change.kind == "installed" and "agents" in need.name and _gives_error("agent-installed", harm)
        has_worked = any(success.at < change.ts for success in harm.successes)  # else it may always have been missing
        return change._replace(kind="agent-installed") if is_of_agent and has_worked else change
    is_new_tree = change.call.program == "cp" and change.call.has("-r", "-R", "--recursive")
    if is_new_tree and harm.reason in OF_ACCESS and not change.call.has("-a", "-p", "--archive", "--preserve"):
        return change._replace(kind="copied")
    if change.target.endswith("/corosync/authkey"):
        return change._replace(kind="key-written")
    is_unloadable = need.part == "program" and _gives_error("program-written", harm)
    is_of_unit = need.part in ("unit file", "sandbox", "inherited")
    return change._replace(kind="unit-written" if is_of_unit else "program-written" if is_unloadable else change.kind)


def _gives_error(kind: str, harm: Harm) -> bool:
    return any(explains(get_entry(kind), error) for error in harm.errors)


def _rate(change: Change, need: Need, harm: Harm, siblings: Sequence[Change]) -> Hit:
    entry = get_entry(change.kind)
    fits = harm.kind in (entry.hits or OF_OPERATIONS) and _judge_value(change, need, harm, siblings)
    if fits is False or any(contradicts(entry, error) and _is_about(error, change, need) for error in harm.errors[:1]):
        return Hit(Strength.CANNOT, change, need)
    is_text = entry.is_text
    word = _find_repeated_word(change, need, harm) if is_text else ""
    if is_text and not word and harm.has_spoken and is_beside_subject(change, harm.errors[0]):
        return Hit(Strength.CANNOT, change, need)
    is_exact = need.part in entry.gives and ANY not in (need.name, change.target)
    is_named = is_text and harm.reason in OF_ANY_CHANGE and _names_file(harm, change)
    is_explained = any(explains(entry, error) and _is_about(error, change, need) for error in harm.errors)
    if fits or word or is_exact or is_named or is_explained or _gives_failure(change, need, harm):
        return Hit(Strength.FITS, change, need, word, is_explained)
    return Hit(_rate_unexplained(change, need, harm), change, need)


def _gives_failure(change: Change, need: Need, harm: Harm) -> bool:
    """Return whether a change is known to give this failure, although no error can name what was changed."""
    if change.kind == "parameter":  # an error never repeats a password
        return bool(PASSWORD_PARAMETER.fullmatch(change.detail)) and any(map(FAILED_LOGIN.search, harm.errors))
    if change.kind == "written":
        return any(is_known_edit(f"{change.old} {change.new}", error) for error in harm.errors)
    if harm.reason is not None:  # the error gives another reason
        return False
    if change.kind in ("removed", "moved"):  # a program that cannot create its log file cannot log that error either
        return need.part == "folder" and _covers(change, need)
    # A restart of the whole network removes the cluster's addresses from every interface.
    return change.kind in ("network-restarted", "addresses-flushed") and (need.part, harm.kind) == ("carrier", "run")


def _rate_unexplained(change: Change, need: Need, harm: Harm) -> Strength:
    """Return what a change may have done, which no error speaks of."""
    entry = get_entry(change.kind)
    is_whole = bool(entry.parts) or change.kind == "swept" or _covers(change, need)
    is_routine = not entry.parts and (OLD_FILE.search(change.target) or "/log/" in change.target)
    is_anyones = change.kind == "address-added" and all(one.address != need.name for one in harm.endpoints)
    if change.kind == "ran" or is_anyones:
        return Strength.TOUCHES
    if need.part in entry.breaks and is_whole:
        return Strength.CANNOT if harm.reason not in (None, *entry.allows) else Strength.BREAKS
    if entry.is_text and not is_routine and (is_whole or CONFIGURATION.search(change.target)):
        is_other_file = harm.reason == "syntax" and not entry.parts and list_absolute_paths(harm.errors[:1])
        if harm.reason in OF_ANY_CHANGE and not is_other_file:
            return Strength.MAY_BREAK
        return Strength.TOUCHES if need.part in (*EXECUTED, "unit file") else Strength.CANNOT  # these can do anything
    return Strength.CANNOT if is_routine or harm.has_spoken or entry.needs_error else Strength.TOUCHES


def _judge_value(change: Change, need: Need, harm: Harm, siblings: Sequence[Change]) -> bool | None:
    """Return whether the route, mode, owner or value that a change gave leads to the harm; None if that is open."""
    accounts = {one.name for one in harm.needs if one.part == "account"}
    match change.kind:
        case "routed":
            is_idle = _is_outside(need.source.split(), change.target)
            if need.source and not is_idle and not LEADS_NOWHERE.isdisjoint(change.call.operands):
                return any(is_in_network(address, change.target) for address in need.source.split()) or None
        case "address-added":  # it harms if it is a peer's
            is_idle = any(is_on(change, one.node) and one.address == change.target for one in harm.endpoints)
        case "operation":
            old, new = map(parse_duration_ms, (change.old, change.new))
            return change.detail == f"{harm.timed_out} timeout" and 0 < new < old
        case "meta":
            return harm.has_spoken and is_in_any(change.detail, harm.errors[:1])
        case "parameter":
            is_idle = bool(FOR_FENCER.match(change.detail)) and not is_in_any(change.new, harm.errors)
        case "not-executable":
            is_idle = not NOT_EXECUTABLE.fullmatch(change.detail)
        case "mode" | "owner":
            alike = [one for one in siblings if one.target == change.target]
            is_folder = need.part == "folder" or need.name.count("/") > change.target.count("/")
            is_idle = harm.reason != "owner or mode" and denies_access(alike, accounts, is_folder=is_folder) is False
            is_idle |= change.kind == "owner" and re.split("[:.]", change.detail)[0] in accounts
        case _:
            is_idle = change.is_comment or (need.part == "limits" and need.source not in (change.new or need.source))
    return False if is_idle else None


def _is_outside(addresses: Sequence[str], prefix: str) -> bool:
    """Return whether some addresses are known, and none can be in a network."""
    try:
        return bool(addresses) and not any(ip_address(one) in ip_network(prefix, strict=False) for one in addresses)
    except ValueError:  # a name
        return False


def _find_repeated_word(change: Change, need: Need, harm: Harm) -> str:
    if need.part == "old value":
        return change.old
    if change.value:
        paths = [word for word in change.new.split() if word.startswith("/") and word not in change.old.split()]
        return next((one for one in (change.new, *paths) if is_in_any(one, harm.errors)), "")
    added = " ".join(word for word in WORD.findall(change.new) if word not in WORD.findall(change.old))
    return next(filter(None, (select_repeated_word(added, error) for error in harm.errors)), "")


def select_repeated_word(text: str, error: str) -> str:
    """Return a word of a text that an error repeats, and hardly by chance: it quotes it, or it is no plain word.

    >>> [select_repeated_word(text, 'cannot open file "audit"') for text in ("load = 'stats,audit'", "log = file")]
    ['audit', '']
    """
    named = {one.value for one in list_named_things(error)}
    words = (word for word in WORD.findall(text) if len(word) >= MIN_WORD_CHARS)
    telling = (word for word in words if word in named or not word.isalpha() or (" " in text and text in error))
    return next((word for word in telling if is_in_any(word, [error]) or f"{word}/" in error), "")


def _names_file(harm: Harm, change: Change) -> bool:
    """Return whether the first error names a file, by its path or else by its name."""
    paths, name = list_absolute_paths(harm.errors[:1]), posixpath.basename(change.target)
    return change.target in paths if paths else "." in name and Need("named", name) in harm.needs


def is_in_any(value: str, texts: Iterable[str]) -> bool:
    """Return whether a value stands in one of the texts, and hardly by chance."""
    is_telling = len(value) >= MIN_VALUE_CHARS and value.lower() not in COMMON_VALUES
    return is_telling and any(names_any(text, [value]) for text in texts)


def _is_about(error: str, change: Change, need: Need) -> bool:
    """Return whether an error names what the change hit; one without a path is about all that is surely needed."""
    paths = list_absolute_paths([error])
    if change.kind in ("uninstalled", "swept"):
        return need.name in paths if change.kind == "swept" else not paths or need.name in error.lower()
    if get_entry(change.kind).parts or change.kind in ("filled", "unit-written", "key-written"):
        return True
    if need.part == "storage":
        paths += [need.name + path.removeprefix(need.source) for path in paths if is_within(path, need.source)]
    if (reason := classify_reason(error)) and reason.name == "key mismatch":  # it names only one of the pair
        return posixpath.dirname(change.target) in map(posixpath.dirname, paths)
    if paths:
        return any(is_within(path, change.target) for path in paths)
    if posixpath.basename(change.target) in re.findall(r"[\w.-]*[.-]\w+", error):
        return True
    is_sure = change.kind == "not-executable" or need.part not in ("own", "configured", "error")
    return is_sure and is_within(need.name, change.target)


# ---------------------------------------------------------------------- the subject of an error
# Tell whether an edit of one setting has anything to do with the host, port, path or account that an error names.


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
