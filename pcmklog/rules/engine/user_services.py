"""Check the file of a service, and use those in the folders of rules.  See `docs/contribute/services.md`."""

import re
from collections.abc import Callable, Iterable, Mapping
from copy import deepcopy
from pathlib import Path
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.table_keys import warn_once
from pcmklog.model import PcmklogError
from pcmklog.parsers.software.facts import THINGS, list_software, use_user_software
from pcmklog.parsers.software.meanings import SORTS, list_groups
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.rules.engine.strict_toml import Section, read_section
from pcmklog.rules.engine.user_steps import check_step
from pcmklog.words import PLACEHOLDER

LISTS = (
    "agents",
    "names",
    "tools",
    "units",
    "usual_accounts",
    "configuration",
    "login_rules",
    "folders",
    "logs",
    "attributes",
    "optional",
    "without_effect",
)
TEXTS = ("service", "provider", "binary", "test", "parameter", "monitor_harm", "full_disk", "default_data", "source")
TABLES = {
    "account": ("parameter", "default"),
    "settings": ("file", "folder"),
    "measures": ("parameter", "default"),
    "fencing": ("kind", "does"),
    "wordings": (
        "added",
        "found_at_stop",
        "last_work",
        "log_header",
        "no_device",
        "no_type",
        "not_activated",
        "not_released",
        "ready",
        "stopping",
        "io_failed",
    ),
}
LITERAL_WORDINGS = ("found_at_stop", "last_work")  # the other wordings are regular expressions
ADDED_GROUPS = 2
SHOWN = (
    "sync",
    "async",
    "behind",
    "outdated",
    "primary",
    "unconfirmed",
    "stuck",
    "writing",
    "timeout",
    "released",
)  # by a sign
FENCE_KINDS = ("power", "storage", "sbd", "watchdog", "useless", "test", "fake")
GIVEN = ("node", "resource", "name")  # the placeholders of every `cause`
PATH_PATTERN = compile_lazily(r"(?=[/{])(?:[^{}]|\{[A-Za-z_]\w*\})+")


def use_user_services(parsed: Iterable[tuple[Path, Mapping[str, Any]]]) -> None:
    """Use these parsed files in place of those that were given before; each replaces ours of its name."""
    given = [(path, check_service(data, f"The service file {path}", is_of_user=True)) for path, data in parsed]
    use_user_software((path.stem, data) for path, data in given)
    files = list_software() if given else []
    roots = {one.name for one in files if not one.service}
    if lost := next((one for one in files if one.service and one.service not in roots), None):
        use_user_software(())
        problem = f"there is no file of a service {lost.service}"
        if base := next((one.service for one in files if one.name == lost.service), None):
            problem = f"{lost.service} inherits from {base} and cannot be inherited from. Name {base} instead"
        raise PcmklogError(f"The service file {lost.name}.toml: {problem}.")


def check_service(data: Mapping[str, Any], where: str, *, is_of_user: bool = False) -> Mapping[str, Any]:
    """Return what can be used of a file; raise PcmklogError for an unknown or mistyped key, placeholder or command."""
    with read_section(data, where, thorough=True) as table:
        lists, texts = {key: table.strings(key) for key in LISTS}, {key: table.get(key, "") for key in TEXTS}
        for key in ("is_infrastructure", "is_in_kernel", "needs_monitor"):
            table.flag(key)
        _check_inner_tables(table)
        table.choice("provides", THINGS)
        table.regex("log_path")
        table.regexes("attributes", dict(zip(lists["attributes"], lists["attributes"], strict=True)))
        wordings = table.get("wordings", dict[str, Any]())
        table.regexes("wordings", {key: text for key, text in wordings.items() if key not in LITERAL_WORDINGS})
        if not all(port.isascii() and port.isdecimal() for port in data.get("ports", ())):
            raise table.error("the keys of `ports` must be numbers")
        for key in ("configuration", "folders", "logs"):
            if not all(map(PATH_PATTERN.fullmatch, lists[key])):
                raise table.error(f"each of `{key}` must be an absolute path, or begin with a {{parameter}}")
        check_step(f"@{texts['test']}" * bool(texts["test"]), table.where)
        inner = table.get("replication", dict[str, Any]())
        with read_section(inner, f"{where}, replication") as replication:
            _check_replication(replication)
        for entry in table.entries("reason"):
            check_reason(entry, is_of_user=is_of_user)
    return _drop_unusable(data, where, is_of_user=is_of_user)


def _drop_unusable(data: Mapping[str, Any], where: str, *, is_of_user: bool) -> Mapping[str, Any]:
    """Return a file without its wrong entries of those kinds that 0.6.0 accepted: such files have to keep working."""

    def is_usable(table: Mapping[str, Any], place: str, check: Callable[[Section], object]) -> bool:
        try:
            check(Section(table, f"{where}, {place}", thorough=True))
        except PcmklogError as error:
            if not is_of_user:
                raise
            warn_once(f"{error} That entry is left out.")
            return False
        return True

    usable = deepcopy(dict(data))
    if not is_usable(usable.get("fencing", {}), "fencing", lambda table: table.choice("kind", FENCE_KINDS)):
        del usable["fencing"]
    if not is_usable(usable.get("wordings", {}), "wordings", _check_added_address):
        del usable["wordings"]["added"]
    replication = usable.get("replication", {})
    if not is_usable(replication, "replication", lambda table: table.regex("by_hand")):
        del replication["by_hand"]
        replication.setdefault("sign", [])  # an empty table would mean that it keeps no copies of data
    for number, sign in enumerate([*replication.get("sign", ())], 1):
        place = f"[[replication.sign]] {number}"
        if not is_usable(sign, place, lambda table: (table.regex("attribute"), table.regex("value"))):
            replication["sign"].remove(sign)
    return usable


def _check_added_address(wordings: Section) -> None:
    pattern = wordings.get("added", "")
    if pattern and re.compile(pattern).groups < ADDED_GROUPS:
        raise wordings.error("`added` needs two groups, for the address and the interface")


def _check_inner_tables(table: Section) -> None:
    for key, known in TABLES.items():
        with read_section(table.get(key, {}), f"{table.where}, {key}") as inner:
            for name in known:
                inner.get(name, "")
    for key in ("ports", "standby"):
        with read_section(values := table.get(key, dict[str, Any]()), f"{table.where}, {key}") as inner:
            for name in values:
                inner.strings(name)
    with read_section(arguments := table.get("arguments", dict[str, Any]()), f"{table.where}, arguments") as inner:
        forms = (inner.get(name, "") for name in arguments)
        if not all(value.isalnum() or PATH_PATTERN.fullmatch(value) for value in forms):
            raise inner.error("each value must begin with a {parameter}, or be one word")


def _check_replication(table: Section) -> None:
    table.strings("ports")
    table.regex("by_hand")
    table.get("caveat", "")
    table.get("reporter", "")
    table.flag("stops_to_demote")
    for key in ("check", "roles", "backup", "former_primary", "last_primary", "promote", "adopt"):
        check_step(table.get(key, ""), table.where)
    for sign in table.entries("sign"):
        sign.require("shows")
        sign.choice("shows", SHOWN)
        sign.regex("value")
        if bool(sign.regex("attribute")) == bool(sign.strings("lines")):
            raise sign.error("it needs either `attribute` or `lines`")


def check_reason(entry: Section, *, is_of_user: bool = False) -> None:
    """Raise PcmklogError unless a `[[reason]]` entry can be used."""
    entry.require("pattern")
    pattern, means = entry.regex("pattern"), entry.choice("means", SORTS, "error")
    texts = {key: entry.get(key, "") for key in ("name", "parameter", "cause", "fix", "prevent", "sample")}
    entry.regex("unless")
    entry.flag("is_likely")
    if not is_of_user and entry.flag("anywhere"):  # it has the keys of a class in reasons.toml
        entry.known_keys |= {"fix_path", "is_shared", "is_aftermath"}
    elif means == "error" and not texts["cause"]:
        raise entry.error("it needs `cause`, or `means`")
    if texts["cause"] and means in ("symptom", "noise"):
        raise entry.error(f"what `means` {means} has no `cause`")
    if unknown := {*PLACEHOLDER.findall(texts["cause"])}.difference(GIVEN, list_groups(pattern)):
        raise entry.error(f"<{min(unknown)}> is no group of its pattern")
    check_step(texts["fix"], entry.where)
    for sample in (*filter(None, [texts["sample"]]), *entry.strings("also")):
        if not compile_pattern(pattern, re.IGNORECASE).search(sample):
            raise entry.error(f"its `pattern` does not match the sample {sample!r}")
