"""What the first trouble of a start or stop means, by the entries of `readings.toml`."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache
from typing import Any, NamedTuple

from pcmklog import packaged
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Finding
from pcmklog.state.divergence.attempts import Attempt, find_attempt
from pcmklog.state.divergence.troubles import Trouble, list_troubles
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.peers.peer_files import compare_peer_files
from pcmklog.state.nodes.run_index import find_running_pacemaker
from pcmklog.store import Store

INSTANT_S, AT_ONCE_S = 0.5, 10.0
NEAR_S = 30.0  # a trouble that came earlier before a failure was survived
GIVING_UP_S = 3.0  # from a fatal error to the report of an exit
MIN_REPEATS = 3
CIB_ATTRIBUTES = {"schema": "cib.validate-with", "features": "cib.crm_feature_set", "epoch": "cib.epoch"}
ENVIRONMENT = ("/etc/default/pacemaker", "/etc/sysconfig/pacemaker")
OF_DAEMONS = ("FRK203", "FRK204", "FRK205", "FRK209", "FRK210", "ORD", "MEM409")
"""The findings that an entry explains, besides those that it names."""


class DivergenceWords(NamedTuple):
    """The values for the placeholders of the catalogue's entry."""

    harm: str
    because: str
    note: str
    attempt: str
    program: str
    line: str


class Reading(NamedTuple):
    """An entry of `readings.toml`, which describes the keys."""

    name: str
    because: str
    step: str
    note: str = ""
    pattern: str = ""
    signals: Sequence[int] = ()
    statuses: Sequence[int] = ()
    needs: Sequence[str] = ()
    explains: Sequence[str] = ()
    harm: str = "failed to start"
    only: Sequence[str] = ()
    is_decisive: bool = False

    def can_explain(self, code: str) -> bool:
        """Return whether it can lead to a finding with that code."""
        return code.startswith(tuple(self.only) or (*OF_DAEMONS, *self.explains))


class Divergence(NamedTuple):
    """A trouble with its meaning, and the values for the placeholders in that."""

    trouble: Trouble
    reading: Reading
    values: Mapping[str, str]

    def list_words(self) -> DivergenceWords:
        """Return the parts of its sentences by their names."""
        reading = self.reading
        texts = {"harm": f"{self.trouble.unit.capitalize()} {reading.harm}", "because": reading.because}
        texts["note"] = reading.note
        words = {key: re.sub(r"<(\w+)>", lambda name: self.values[name[1]], text) for key, text in texts.items()}
        line, attempt = self.trouble.line, "startup" if "startup" in self.values else "shutdown"
        program = "systemd" if line.program.startswith("(") else line.program  # its child before the exec
        return DivergenceWords(**words, attempt=attempt, program=program, line=line.message.rstrip(". "))


@cache
def get_table() -> dict[str, Any]:
    """Return `readings.toml`."""
    return packaged.table("pcmklog.state.divergence", "readings.toml")


@cache
def load_readings() -> list[Reading]:
    """Return the entries in the order in which they are tried."""
    steps = get_table()["steps"]
    rows = get_table()["reading"].items()
    return [Reading(name, **row | {"step": steps.get(row["step"], row["step"])}) for name, row in rows]


@cache
def compile_decisive() -> re.Pattern[str]:
    """Return a pattern for the lines that decide although they may have no level and no word for trouble."""
    patterns = (reading.pattern for reading in load_readings() if reading.is_decisive and reading.pattern)
    return re.compile(re.sub(r"\?P<\w+>", "", "|".join(patterns)))


def find_divergence(
    store: Store, failure: Finding, is_troubled: Callable[[LogLine], bool], *, is_open: bool
) -> Divergence | None:
    """Return where the start or stop of a failure went wrong; an unknown line counts only if its reason `is_open`."""
    node, at = failure.node, failure.at
    is_wanted = any(reading.can_explain(failure.code) for reading in load_readings())
    if node is None or at is None or not is_wanted or is_excerpt(store):
        return None
    attempt, troubles = find_attempt(store, failure), list_near_troubles(store, failure, is_troubled)
    if attempt is None or not troubles:
        return None
    facts, first = collect_facts(store, node, attempt, troubles[0]), troubles[0].line
    exits = (trouble.end.at for trouble in troubles if trouble.end and trouble.end.status)
    if is_open and first.ts <= attempt.at + AT_ONCE_S and any(abs(end - first.ts) <= GIVING_UP_S for end in exits):
        facts["fatal"] = first.message.rstrip(".! ")
    if attempt.kind == "startup" and _has_come_up(store, node, troubles[0].unit, attempt.at, first.ts):
        facts["was_up"] = "yes"
    return read_troubles(troubles, facts, failure.code, attempt.at)


def list_near_troubles(store: Store, failure: Finding, is_troubled: Callable[[LogLine], bool]) -> list[Trouble]:
    """Return the troubles that lead up to a failure in a start or stop."""
    if failure.node is None or failure.at is None or (attempt := find_attempt(store, failure)) is None:
        return []

    def stands_out(line: LogLine) -> bool:
        return bool(compile_decisive().search(line.message)) or is_troubled(line)

    troubles = list_troubles(store, failure.node, attempt, failure.at, stands_out)
    return [trouble for trouble in troubles if trouble.line.ts >= failure.at - NEAR_S]


def _has_come_up(store: Store, node: str, unit: str, since: float, until: float) -> bool:
    kind = "corosync.synced" if unit == "corosync" else "controller.operational"
    return any(since <= (event.ts or 0.0) <= until - AT_ONCE_S for event in store.events(kind, node=node))


def read_troubles(troubles: Sequence[Trouble], facts: Mapping[str, str], code: str, began: float) -> Divergence | None:
    """Return the meaning of the first trouble, or of a decisive one, if it explains a finding with that code."""
    fitting = [reading for reading in load_readings() if reading.can_explain(code)]
    known = [{**facts, **_describe_trouble(trouble, began)} for trouble in troubles]
    for reading in fitting:
        for trouble, values in zip(troubles if reading.is_decisive else troubles[:1], known, strict=False):
            if all(map(values.get, reading.needs)) and (groups := _match_reading(reading, trouble)) is not None:
                return Divergence(trouble, reading, values | groups)
    return None


def _match_reading(reading: Reading, trouble: Trouble) -> dict[str, str] | None:
    if end := trouble.end:
        return {} if end.signal in reading.signals or end.status in reading.statuses else None
    found = re.search(reading.pattern, trouble.line.message) if reading.pattern else None
    return found.groupdict("") if found else None


def _describe_trouble(trouble: Trouble, began: float) -> dict[str, str]:
    values = {"daemon": trouble.daemon, "unit": trouble.unit, "node": trouble.line.node or ""}
    if end := trouble.end:
        values["status"] = str(end.status)
        if code := end.decode():
            values |= {"code": code.name, "meaning": code.meaning}
        is_prompt = end.at - began <= AT_ONCE_S
        signs = {
            "instantly": end.at - began <= INSTANT_S,
            "at_once": is_prompt,
            "silent": is_prompt and trouble.is_silent,
            "always": is_prompt and (trouble.is_silent or trouble.repeats >= MIN_REPEATS),
            "without_shell": bool(end.unit) or end.daemon.startswith("pacemaker-"),
            "of_unit": bool(end.unit),
        }
        values |= {name: "yes" for name, holds in signs.items() if holds}
    return values


def collect_facts(store: Store, node: str, attempt: Attempt, first: Trouble) -> dict[str, str]:
    """Return what the bundle says for or against an entry: how the node differs from one whose Pacemaker runs."""
    facts: dict[str, str] = {attempt.kind: "yes"}
    others = (row.name for row in store.table("node") if row.name != node)
    if not (peer := next((name for name in others if find_running_pacemaker(store, name)), None)):
        return facts
    facts["peer"] = peer
    for key, path in CIB_ATTRIBUTES.items():
        own, other = (next((row.value for row in store.settings("cib.xml", path, name)), "") for name in (node, peer))
        if own and other:
            facts |= {key: own, f"same_{key}" if own == other else f"other_{key}": other}
    return facts | next(_list_variables(store, node, first), {})


def _list_variables(store: Store, node: str, first: Trouble) -> Iterator[dict[str, str]]:
    """Yield the settings of Pacemaker's environment that no peer has, and that can lead to a trouble."""
    for file in compare_peer_files(store, node) if first.unit == "pacemaker" else ():
        for line in file.only_here if file.path in ENVIRONMENT else ():
            found = re.fullmatch(r"(?:export )?((\w+)=[\w/.,\"'-]+)", line.text)
            if found and re.search(get_table()["variables"].get(found[2], "(?!)"), first.line.message):
                yield {"setting": found[1], "file": file.path}
