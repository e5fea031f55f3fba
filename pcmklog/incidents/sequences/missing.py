"""Find the startups and shutdowns that are missing: a node crashed or was fenced, or no daemon logged its start."""

from bisect import bisect_right
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from typing import Any, Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import Finding
from pcmklog.parsers.daemons import get_role
from pcmklog.state.fencing.requests import FencingRow
from pcmklog.state.sequences.attempts import NEXT_LAYER_S
from pcmklog.state.sequences.record import BAD_OUTCOMES, SequenceRecord

PARENT_ROLES = ("messaging", "mcp", "remote")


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
    """Return at most one of each kind between two sequences of a node, in order of time."""
    by_node: dict[str, list[SequenceRecord]] = {}
    for sequence in sequences:
        by_node.setdefault(sequence.node, []).append(sequence)
    found: dict[tuple[str, str, int], MissingSequence] = {}
    signs = [*_list_abrupt_ends(findings, fencings), *_list_failed_starts(findings)]
    for sign in sorted(signs, key=lambda sign: sign.at):
        own = by_node.get(sign.node, [])
        place = bisect_right(own, sign.at, key=lambda sequence: sequence.began)
        before, after = own[place - 1] if place else None, own[place] if place < len(own) else None
        is_unlisted = _finds_stopped_node if sign.kind == "startup" else _ends_running_node
        if is_unlisted(sign, before, after) and not _is_of_failed_startup(sign, own[max(place - 2, 0) : place]):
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
    startups = (one for one in latest if one.kind == sign.kind == "startup" and one.outcome in BAD_OUTCOMES)
    return any(sign.at - startup.ended <= 2 * ROUNDING_S for startup in startups)


def _finds_stopped_node(sign: Sign, before: SequenceRecord | None, after: SequenceRecord | None) -> bool:
    """Return whether a start failed after a shutdown, and no startup accounts for it."""
    if before is None or before.kind != "shutdown":
        return False
    return after is None or after.began - sign.at > NEXT_LAYER_S


def _ends_running_node(end: Sign, before: SequenceRecord | None, after: SequenceRecord | None) -> bool:
    """Return whether no sequence accounts for an end; a node may outlive its fencing, or be back before the result."""
    if before and before.outcome in ("killed", "crashed", "failed"):
        return False
    if before and before.kind == "shutdown":  # if that was complete, it was of Pacemaker alone
        return bool(end.finding) and before.outcome == "complete"
    if end.finding:
        return True
    has_outlived = after is not None and after.kind == "shutdown"
    return not has_outlived and (before is None or end.at - before.ended > ROUNDING_S)
