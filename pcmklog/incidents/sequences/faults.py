"""Find the steps of startups and shutdowns that went wrong, and the startups and shutdowns that are missing.

A *sequence* is one startup or shutdown of a node. `faults.toml` says which step of a sequence each finding is about.
For example, an unreadable `corosync.conf` marks the step "configuration read" of the node's startup as "failed".
"""

from bisect import bisect_right
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import takewhile
from math import inf
from typing import Any, Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_records
from pcmklog.common.times import is_at_or_after
from pcmklog.common.windows import LONGEST_STARTUP_S, ROUNDING_S
from pcmklog.model import GRAVE, Finding
from pcmklog.parsers.daemons import get_role
from pcmklog.state.fencing.requests import FencingRow
from pcmklog.state.sequences.attempts import NEXT_LAYER_S
from pcmklog.state.sequences.model import ENDED, STOPPING, load_stack_model
from pcmklog.state.sequences.record import BAD_OUTCOMES, SequenceRecord
from pcmklog.state.sequences.start_failure import COROSYNC
from pcmklog.words import fill_placeholders

STARTS = ("pacemakerd started", "Corosync started")
FAILED_OUTCOMES = ("refused", "failed", "crashed")
EARLY = "<early>"  # the step that came too early; `faults.toml` explains all placeholders
PARENT_ROLES = ("messaging", "mcp", "remote")


class FaultModel(NamedTuple):
    """An entry of `faults.toml`, whose header explains the keys."""

    code: str
    kind: str
    step: str
    result: str = ""
    variants: Sequence[str] = ()
    unless: Sequence[str] = ()
    outcomes: Sequence[str] = ()
    first: Sequence[str] = ()
    within: float = ROUNDING_S
    lead: float = 0.0
    is_grave: bool = False
    is_logged: bool = False
    is_effect: bool = False
    is_secondary: bool = False
    is_between_nodes: bool = False
    row: str = ""
    cell: str | None = None
    cell_if_missing: str = ""
    is_end: bool = False

    def matches(self, finding: Finding) -> bool:
        """Return whether the entry applies to a finding of its code."""
        if self.is_grave and finding.severity not in GRAVE:
            return False
        return finding.variant not in self.unless and (not self.variants or finding.variant in self.variants)


class SequenceFault(NamedTuple):
    """What a finding shows about a step.

    If the entry has a result, the step had that result `at` this time.  Otherwise it was still not done then.  `first`
    is the step that it had to wait for.  It `is_repeated` in the later turns of a restart loop.  `subject` is the
    daemon or resource in the name of the step.
    """

    step: str
    at: float | None
    first: str | None
    finding: Finding
    model: FaultModel
    is_repeated: bool = False
    subject: str = ""


@cache
def load_fault_models() -> dict[str, list[FaultModel]]:
    """Return the entries by the code of their finding."""
    table = packaged.table("pcmklog.incidents.sequences", "faults.toml")
    models: dict[str, list[FaultModel]] = {}
    for model in read_records(FaultModel, table, "fault", "faults.toml"):
        models.setdefault(model.code, []).append(model)
    return models


def map_faults(sequences: Sequence[SequenceRecord], findings: Iterable[Finding]) -> dict[int, list[SequenceFault]]:
    """Return the faults by the id of their sequence.  The primary ones come first, and of these those with a result."""
    by_node: dict[tuple[str | None, str], list[SequenceRecord]] = {}
    for sequence in sequences:
        by_node.setdefault((sequence.node, sequence.kind), []).append(sequence)
    marks: list[tuple[SequenceRecord, SequenceFault]] = []
    for finding in findings:
        if finding.at is None or finding.severity == "info":
            continue
        for model in load_fault_models().get(finding.code, ()):
            candidates = by_node.get((finding.node, model.kind), [])
            if model.is_between_nodes:
                candidates = [other for other in sequences if other.node in finding.nodes and other.kind == model.kind]
            if model.matches(finding) and (found := [*_list_marks(candidates, finding, finding.at, model)]):
                marks += found
                break
    faults: dict[int, list[SequenceFault]] = {}
    for sequence, fault in sorted(marks, key=lambda mark: _rank(mark[1])):
        marked = faults.setdefault(sequence.id, [])
        # Findings that rest on the same line describe one event, which is shown as one step.
        same = next((other for other in marked if _rest_on_same_line(other, fault)), None)
        marked.append(same._replace(finding=fault.finding) if same else fault)
    return faults


def _rest_on_same_line(fault: SequenceFault, other: SequenceFault) -> bool:
    first_lines = fault.finding.evidence[:1], other.finding.evidence[:1]
    return bool(fault.model.result and other.model.result and first_lines[0]) and first_lines[0] == first_lines[1]


def _rank(fault: SequenceFault) -> tuple[bool, bool, float | None, str]:
    return fault.model.is_secondary, not fault.model.result, fault.finding.at, fault.finding.code


def _list_marks(
    sequences: Sequence[SequenceRecord], finding: Finding, at: float, model: FaultModel
) -> Iterator[tuple[SequenceRecord, SequenceFault]]:
    """Yield the sequence of a finding, and those that failed in the same way one after the other while it lasted."""
    place = _find_place(sequences, finding, at, model)
    if place is None or (fault := _build_fault(sequences[place], finding, model)) is None:
        return
    first = sequences[place]
    yield first, fault
    later = sequences[place + 1 : bisect_right(sequences, finding.until or -inf, key=lambda sequence: sequence.began)]
    for turn in takewhile(lambda turn: _is_repetition(turn, first, finding), later):
        yield turn, fault._replace(at=turn.ended, is_repeated=True)


def _is_repetition(turn: SequenceRecord, first: SequenceRecord, finding: Finding) -> bool:
    return _cites_failure(finding, turn) or (first.outcome in FAILED_OUTCOMES and turn.outcome == first.outcome)


def _cites_failure(finding: Finding, sequence: SequenceRecord) -> bool:
    return any(failure.event in finding.evidence for failure in sequence.failures)


def _find_place(sequences: Sequence[SequenceRecord], finding: Finding, at: float, model: FaultModel) -> int | None:
    """Return the index of the sequence during which a finding occurred, or else of the one that began just after it."""
    following = bisect_right(sequences, at, key=lambda sequence: sequence.began)
    for place in range(max(following - 1, 0), min(following + 1, len(sequences))):
        sequence = sequences[place]
        ended = min(sequence.ended, sequence.began + LONGEST_STARTUP_S) if model.kind == "startup" else sequence.ended
        is_inside = sequence.began - max(model.lead, min(ROUNDING_S, model.within)) <= at <= ended + model.within
        has_outcome = not model.outcomes or sequence.outcome in model.outcomes
        if has_outcome and (is_inside or _cites_failure(finding, sequence)):
            return place
    return None


def _build_fault(sequence: SequenceRecord, finding: Finding, model: FaultModel) -> SequenceFault | None:
    at = finding.at if model.result else finding.until
    if model.step == EARLY:
        broken = (pair for pair in sequence.list_broken_orders() if pair[0].event in finding.evidence)
        return next((SequenceFault(early.step, at, late.step, finding, model) for early, late in broken), None)
    subject = _find_subject(model, finding, sequence)
    step = _name_step(model, subject, sequence)
    if step is None or (model.is_logged and not sequence.find_step(step)):
        return None
    known = {step_model.step for step_model in load_stack_model(sequence.stack or "").get_steps(sequence.kind)}
    first = next((name for name in model.first if name in known), model.first[-1] if model.first else None)
    return SequenceFault(step, at, first, finding, model, subject=subject)


def _find_subject(model: FaultModel, finding: Finding, sequence: SequenceRecord) -> str:
    """Return the daemon or resource that the step of an entry names; nothing if it is not known."""
    if "<awaited>" in model.step:
        stopped = sequence.find_step("Pacemaker stopped")
        if stopped and is_at_or_after(finding.at, max(stopped.ts - ROUNDING_S, sequence.began + ROUNDING_S)):
            return COROSYNC  # the wait began only when Pacemaker was gone
        return _find_awaited(sequence) or ""
    if "<resource>" in model.step:
        return finding.resources[0] if finding.resources else ""
    return finding.daemon


def _name_step(model: FaultModel, subject: str, sequence: SequenceRecord) -> str | None:
    if "<awaited>" in model.step and not subject:
        return "Pacemaker stopped"
    if "<resource>" in model.step and not subject:
        return None
    if model.step == "<started>":
        return next((step for step in STARTS if sequence.find_step(step)), STARTS[0])
    return fill_placeholders(model.step, {"awaited": subject, "resource": subject, "daemon": subject or "a daemon"})


def _find_awaited(sequence: SequenceRecord) -> str | None:
    """Return the daemon for whose exit a shutdown waited longest."""
    times = {step.step: step.ts for step in reversed(sequence.steps)}  # the last step comes first
    waits, following = {}, inf
    for step, at in times.items():
        if step.startswith(STOPPING):
            daemon = step.removeprefix(STOPPING)
            ended = times.get(daemon + ENDED, times.get("Pacemaker stopped", inf))
            waits[daemon] = min(following, ended) - at
            following = at
    return max(waits, key=lambda daemon: waits[daemon], default=None)


# ---------------------------------------------------------------------- missing sequences
# Find the startups and shutdowns that are missing: a node crashed or was fenced, or no daemon logged its start.


class Sign(NamedTuple):
    """A sign that a node ended without a shutdown, or did not start.  A fencing operation has no `finding`."""

    at: float
    node: str
    kind: Literal["startup", "shutdown"]
    words: str
    finding: str | None = None


class MissingSequence(NamedTuple):
    """A startup or shutdown that should be in the logs, with the signs of it in order of time."""

    node: str
    kind: Literal["startup", "shutdown"]
    signs: list[Sign]


def list_missing_sequences(
    sequences: Sequence[SequenceRecord], findings: Sequence[Finding], fencings: Iterable[FencingRow]
) -> list[MissingSequence]:
    """Return the missing sequences in order of time, with at most one of each kind between two logged sequences."""
    by_node: dict[str, list[SequenceRecord]] = {}
    for sequence in sequences:
        by_node.setdefault(sequence.node, []).append(sequence)
    found: dict[tuple[str, str, int], MissingSequence] = {}
    signs = [*_list_abrupt_ends(findings, fencings), *_list_failed_starts(findings)]
    for sign in sorted(signs, key=lambda sign: sign.at):
        of_node = by_node.get(sign.node, [])
        place = bisect_right(of_node, sign.at, key=lambda sequence: sequence.began)
        before, after = of_node[place - 1] if place else None, of_node[place] if place < len(of_node) else None
        is_unlisted = _finds_stopped_node if sign.kind == "startup" else _ends_running_node
        if is_unlisted(sign, before, after) and not _is_of_failed_startup(sign, of_node[max(place - 2, 0) : place]):
            missing = found.setdefault((sign.node, sign.kind, place), MissingSequence(sign.node, sign.kind, []))
            missing.signs.append(sign)
    return [*found.values()]


def list_refused_stops(findings: Iterable[Finding]) -> Iterator[MissingSequence]:
    """Yield the requests to stop that were refused, among findings that belong to no logged shutdown."""
    for finding in findings:
        if finding.at is not None and finding.node and finding.code == _load_codes()["refused_stop"]:
            sign = Sign(finding.at, finding.node, "shutdown", "refused", finding.id)
            yield MissingSequence(sign.node, sign.kind, [sign])


@cache
def _load_codes() -> Mapping[str, Any]:
    codes: Mapping[str, Any] = packaged.table("pcmklog.incidents.sequences", "faults.toml")["missing"]
    return codes


def _list_failed_starts(findings: Iterable[Finding]) -> Iterator[Sign]:
    for finding in findings:
        if finding.at is not None and finding.node and finding.code in _load_codes()["unlogged_starts"]:
            yield Sign(finding.at, finding.node, "startup", "no daemon logged its start", finding.id)


def _list_abrupt_ends(findings: Iterable[Finding], fencings: Iterable[FencingRow]) -> Iterator[Sign]:
    for finding in findings:
        if finding.at is None or not finding.node:
            continue
        if finding.code == _load_codes()["unclean_stop"]:
            words = "pacemakerd terminated" if finding.variant == "pacemakerd" else "node lost"
            yield Sign(finding.at, finding.node, "shutdown", words, finding.id)
        elif finding.code == _load_codes()["daemon_killed"] and get_role(finding.daemon) in PARENT_ROLES:
            yield Sign(finding.at, finding.node, "shutdown", f"{finding.daemon} terminated", finding.id)
    for fencing in fencings:
        if fencing.outcome == "succeeded" and fencing.action != "on" and fencing.ended is not None and fencing.target:
            yield Sign(fencing.ended, fencing.target, "shutdown", "fenced")


def _is_of_failed_startup(sign: Sign, latest: Sequence[SequenceRecord]) -> bool:
    """Return whether a failed start is the logged startup that has just ended in a shutdown."""
    startups = (record for record in latest if record.kind == sign.kind == "startup" and record.outcome in BAD_OUTCOMES)
    return any(sign.at - startup.ended <= 2 * ROUNDING_S for startup in startups)


def _finds_stopped_node(sign: Sign, before: SequenceRecord | None, after: SequenceRecord | None) -> bool:
    """Return whether a start failed after a shutdown, and no startup accounts for it."""
    if before is None or before.kind != "shutdown":
        return False
    return after is None or after.began - sign.at > NEXT_LAYER_S


def _ends_running_node(end: Sign, before: SequenceRecord | None, after: SequenceRecord | None) -> bool:
    """Return whether a node ended abruptly and no logged sequence accounts for that end.

    A fencing operation alone does not count if the node survived it, or was back before the result was logged.
    """
    if before and before.outcome in ("killed", "crashed", "failed"):
        return False
    if before and before.kind == "shutdown":  # if that was complete, it was of Pacemaker alone
        return bool(end.finding) and before.outcome == "complete"
    if end.finding:
        return True
    has_outlived = after is not None and after.kind == "shutdown"
    return not has_outlived and (before is None or end.at - before.ended > ROUNDING_S)
