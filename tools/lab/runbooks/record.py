"""The record of a runbook: what it was when it was played, and the plays."""

import fnmatch
import json
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any
from zlib import crc32

from pcmklog.rules.advice.render import REFERENCE, parse_reference
from pcmklog.rules.advice.runbook import Runbook, load_runbooks
from pcmklog.rules.advice.table import load_commands

RECORDS = Path(__file__).parent / "records"
PASSED, WITHHELD, FAILED = "passed", "withheld", "failed"
OWN_HAZARDS = {  # without them, the runbook has nothing to do
    "maintenance-ended": {"maintenance"},
    "node-rejoined": {"partition", "nodelists"},
    "node-runs-with-dlm": {"dlm"},
    "former-primary-rejoined": {"copies"},
}


def describe_runbook(goal: str) -> dict[str, Any]:
    """Return all of a runbook that a verdict depends on, without its wording; of a predecessor, a checksum."""
    books = load_runbooks()
    book = books[goal]
    optional = {"check": REFERENCE.findall(book.check), "replaces": [*book.replaces], "settings": [*book.settings]}
    return {
        "commands": _map_commands(book),
        "power": bool(book.power),
        "stops": book.stops,
        "conditions": [*book.conditions],
        "instead": dict(book.instead),
        "reach": dict(book.reach),
        "admits": dict(book.admits),
        "ends": [*book.ends],
        "announces": [*book.announces],
        "follows": {name: crc32(json.dumps(_map_commands(books[name])).encode()) for name in book.follows},
        **{key: value for key, value in optional.items() if value},
    }


def _map_commands(book: Runbook) -> dict[str, list[str]]:
    """Return for each form its references, each followed by the place and the lines of all its spellings."""
    forms: dict[str, list[str]] = {}
    for form, texts in book.form.items():
        forms[form] = []
        for reference in REFERENCE.findall(texts["step"]):
            command = load_commands()[parse_reference(reference).name]
            lines = (f"{spelling.on}: {'; '.join(spelling.run)}" for spelling in (command.default, *command.variants))
            forms[form] += [reference, *lines]
    return forms


def read_record(goal: str) -> dict[str, Any]:
    """Return the record of a runbook; it is empty before the first play."""
    file = RECORDS / f"{goal}.json"
    return dict(json.loads(file.read_text())) if file.exists() else {}


def merge_records(old: Mapping[str, Any], new: Mapping[str, Any], titles: Collection[str]) -> dict[str, Any]:
    """Return the new record, with the older plays of these scenes whose basis is the same."""
    new = {"releases": old.get("releases"), **new}  # a play on another suite has its releases with it
    older = old.get("plays", {}).items()
    plays = {title: play for title, play in older if _get_basis(old, play) == _get_basis(new, play)} | new["plays"]
    return {**new, "plays": {title: plays[title] for title in titles if title in plays}}


def _get_basis(record: Mapping[str, Any], play: Mapping[str, Any]) -> object:
    """Return the releases of a play, and the runbook without the forms and predecessors that it did not use."""
    book = record["runbook"]
    used = {"commands": book["commands"].get(play["form"]), "follows": book["follows"].get(play["after"])}
    return play.get("releases", record["releases"]), book | used


def write_record(goal: str, record: Mapping[str, Any]) -> None:
    """Replace the record of a runbook."""
    RECORDS.mkdir(exist_ok=True)
    (RECORDS / f"{goal}.json").write_text(json.dumps(record, indent=1) + "\n")


def list_unplayed(goal: str, plays: Collection[Mapping[str, Any]]) -> Iterator[str]:
    """Yield the forms, admitted hazards and joins of a runbook that lack a passed play."""
    book = load_runbooks()[goal]
    passed = [play for play in plays if play["verdict"] == PASSED]
    alone = [play for play in passed if not play["after"]]
    plain = [play for play in alone if {*play["hazards"]} <= OWN_HAZARDS.get(goal, set())]
    yield from (f"form {form}" for form in book.form if all(play["form"] != form for play in plain))
    yield from (f"under {kind}" for kind in book.admits if all(kind not in play["hazards"] for play in alone))
    yield from (f"after {name}" for name in book.follows if all(play["after"] != name for play in passed))
    edits = [setting for play in passed for setting in play.get("edits", ())]
    yield from (f"change of {pattern}" for pattern in book.settings if not fnmatch.filter(edits, pattern))
    if book.power and not any(play["power"] for play in plain):
        yield "power"
