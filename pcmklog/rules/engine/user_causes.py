"""Read the causes that a user adds to the catalogue of the diagnosis: tables `[cause.NAME]` in the folders of rules."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from pcmklog.model import PcmklogError
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.rules.advice.render import PLACEHOLDER
from pcmklog.rules.engine.strict_toml import read_section
from pcmklog.rules.engine.user_steps import check_step

USER_CAUSES: dict[str, Mapping[str, Any]] = {}
"""The entries by their names, which begin with `PREFIX` so that they replace no step of ours."""
PREFIX = "user "
TEXTS = ("text", "because", "step", "test", "prevent", "check", "sample")
GIVEN = ("node", "resource")  # placeholders that every cause has


def use_user_causes(files: Iterable[tuple[Path, Mapping[str, Any]]]) -> None:
    """Use the causes of these parsed files in place of those that were given before."""
    USER_CAUSES.clear()
    for path, data in files:
        if not isinstance(data["cause"], dict):
            raise PcmklogError(f"The causes in {path}: write each as a table [cause.NAME].")
        for name, table in data["cause"].items():
            USER_CAUSES[PREFIX + name] = parse_cause(table, f"The cause {name} in {path}") | {"file": path}


def check_cause_names(known: Mapping[str, Collection[str]]) -> None:
    """Raise PcmklogError if a user's cause has a name that is not `known` under its key: it would never be found."""
    for name, entry in USER_CAUSES.items():
        for key in known.keys() & entry.keys():
            if unknown := {*([entry[key]] if key in TEXTS else entry[key])}.difference(known[key]):
                nearest = ", ".join(get_close_matches(min(unknown), sorted(known[key]), cutoff=0))
                where = f"The cause {name.removeprefix(PREFIX)} in {entry['file']}"
                raise PcmklogError(f"{where}: `{key}` cannot have {min(unknown)!r}; the nearest are {nearest}.")


def parse_cause(data: object, where: str) -> dict[str, Any]:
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
    return {key: value for key, value in entry.items() if value}
