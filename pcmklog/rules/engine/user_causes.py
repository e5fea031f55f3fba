"""Read the causes that a user adds to the catalogue of the diagnosis: tables `[cause.NAME]` in the folders of rules."""

import re
from collections.abc import Collection, Iterable, Mapping
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from pcmklog.model import PcmklogError
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.rules.engine.cause_entry import CauseEntry
from pcmklog.rules.engine.strict_toml import read_section
from pcmklog.rules.engine.user_steps import check_step
from pcmklog.words import PLACEHOLDER

USER_CAUSES: dict[str, CauseEntry] = {}
"""The entries by their names, which begin with `PREFIX` so that they replace no step of ours."""
_files: dict[str, Path] = {}
PREFIX = "user "
TEXTS = ("text", "because", "step", "test", "prevent", "check", "sample")
GIVEN = ("node", "resource")  # placeholders that every cause has


def use_user_causes(files: Iterable[tuple[Path, Mapping[str, Any]]]) -> None:
    """Use the causes of these parsed files in place of those that were given before."""
    USER_CAUSES.clear()
    _files.clear()
    for path, data in files:
        causes = parse_causes(data, path)
        USER_CAUSES.update(causes)
        _files.update(dict.fromkeys(causes, path))


def parse_causes(data: Mapping[str, Any], path: Path) -> dict[str, CauseEntry]:
    """Return the causes of a parsed file by their names in `USER_CAUSES`."""
    if not isinstance(data["cause"], dict):
        raise PcmklogError(f"The causes in {path}: write each as a table [cause.NAME].")
    return {PREFIX + name: parse_cause(table, f"The cause {name} in {path}") for name, table in data["cause"].items()}


def check_cause_names(known: Mapping[str, Collection[str]]) -> None:
    """Raise PcmklogError if a user's cause has a name that is not `known` under its key: it would never be found."""
    for name, entry in USER_CAUSES.items():
        given = {"harms": entry.harms, "reasons": entry.reasons, "check": [entry.check] if entry.check else []}
        for key, names in given.items():
            if unknown := {*names}.difference(known[key]):
                nearest = ", ".join(get_close_matches(min(unknown), sorted(known[key]), cutoff=0))
                where = f"The cause {name.removeprefix(PREFIX)} in {_files[name]}"
                raise PcmklogError(f"{where}: `{key}` cannot have {min(unknown)!r}; the nearest are {nearest}.")


def parse_cause(data: object, where: str) -> CauseEntry:
    """Return an entry; raise PcmklogError for a missing, unknown or mistyped key, placeholder or command."""
    with read_section(data, where, thorough=True) as table:
        table.require("text", "step")
        entry: dict[str, Any] = {key: table.get(key, "") for key in TEXTS}
        entry |= {key: table.regex(key) for key in ("pattern", "error")}
        entry |= {key: table.strings(key) for key in ("reasons", "harms")}
        entry["of_failed"] = table.flag("of_failed")
        if bool(entry["pattern"]) == bool(entry["check"]):
            raise table.error("it needs either `pattern` or `check`")
        if not (entry["error"] or entry["reasons"] or entry["harms"]):
            raise table.error("it needs `error`, `reasons` or `harms`, to say what it leads to")
        known = {*GIVEN, *re.compile(entry["pattern"]).groupindex}
        if unknown := {name for key in ("text", "because") for name in PLACEHOLDER.findall(entry[key])} - known:
            raise table.error(f"<{min(unknown)}> is no group of its pattern")
        check_step(entry["step"], where)
        check_step(entry["test"], where)
        if entry["sample"] and not compile_pattern(entry["pattern"]).search(entry["sample"]):
            raise table.error("its `pattern` does not match its `sample`")
    return CauseEntry(**entry)
