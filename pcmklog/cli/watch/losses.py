"""Fencings and lost nodes.  Each is reported, however often it recurs and whichever incident it belongs to."""

from collections.abc import Iterable, Sequence
from enum import IntEnum
from itertools import takewhile
from typing import NamedTuple

from pcmklog.common.windows import LOSS_TO_FENCING_S, SAME_LOSS_S
from pcmklog.model import Finding
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.nodes.absences import find_absence
from pcmklog.store import Store

LOSS_SHIFT_S = 30.0  # by which further lines may move a loss, as a device's result is announced late
MAX_LOSSES = 5000  # that are remembered


class LossStage(IntEnum):
    """How far the loss of a node has got.  The state file has these numbers."""

    DOWN = 0  # according to its own log
    LOST = 1
    FENCING = 2  # no result yet
    FENCING_FAILED = 3
    FENCED = 4


STAGES = {
    **dict.fromkeys(load_graph().node_ends, LossStage.DOWN),
    **dict.fromkeys(load_graph().node_losses, LossStage.LOST),
    **dict.fromkeys(load_graph().failed_fencings, LossStage.FENCING_FAILED),
    **dict.fromkeys(load_graph().fencings, LossStage.FENCED),
}


class NodeLoss(NamedTuple):
    """What identifies a fencing or loss across analyses; `node` is empty if several were lost, as in a partition."""

    at: float
    until: float
    stage: LossStage
    node: str

    def may_share_node(self, other: NodeLoss) -> bool:
        """Return whether both can be about the same node."""
        return self.node == other.node or not self.node or not other.node

    def measure_gap(self, other: NodeLoss) -> float:
        """Return the seconds between both; 0 if they overlap."""
        return max(0.0, self.at - other.until, other.at - self.until)


def find_losses(store: Store, findings: Iterable[Finding]) -> dict[NodeLoss, Finding]:
    """Return the losses of an incident in order of time, each with the finding of the last stage that it reached."""
    found = {}
    for finding in findings:
        if finding.code in STAGES and finding.at is not None and finding.severity != "info":
            stage = STAGES[finding.code]
            until = finding.until if finding.until and stage > LossStage.LOST else finding.at
            loss = NodeLoss(finding.at, until, stage, finding.node or "")
            if stage is LossStage.FENCED and not _has_succeeded(store, loss):
                loss = loss._replace(stage=LossStage.FENCING)
            if not _is_effect_of_fencing(store, loss):
                found[loss] = finding
    # A node's own log shows its end only after the next boot, when its peers have long reported it.
    seen_by_peers = {loss.node for loss in found if loss.stage > LossStage.DOWN}
    losses = sorted(loss for loss in found if loss.stage > LossStage.DOWN or loss.node not in seen_by_peers)
    return {loss: found[loss] for place, loss in enumerate(losses, 1) if not _has_next_stage(loss, losses[place:])}


def _has_succeeded(store: Store, fencing: NodeLoss) -> bool:
    ends = (row.ended for row in read_fencings(store) if row.is_done and row.target == fencing.node)
    return any(end is not None and fencing.at <= end <= fencing.until for end in ends)


def _is_effect_of_fencing(store: Store, loss: NodeLoss) -> bool:
    absence = find_absence(store, loss.node, loss.at) if loss.stage is LossStage.LOST else None
    if absence is None or absence.kind != "fenced" or absence.lost is None:
        return False
    return abs(absence.lost - loss.at) <= SAME_LOSS_S


def _has_next_stage(loss: NodeLoss, later: Sequence[NodeLoss]) -> bool:
    near = takewhile(lambda other: other.at <= loss.until + LOSS_TO_FENCING_S, later)
    following = next(filter(loss.may_share_node, near), None)
    return following is not None and following.stage > loss.stage


def _led_to(loss: NodeLoss, other: NodeLoss) -> bool:
    return other.at - LOSS_SHIFT_S <= loss.at <= other.until and loss.stage < other.stage and loss.may_share_node(other)


class LossRecord:
    """The losses that were reported, or that happened before the watch began."""

    def __init__(self, known: Iterable[NodeLoss] = ()) -> None:
        self.known = set(known)

    def enter(self, found: Iterable[NodeLoss]) -> set[NodeLoss]:
        """Record all losses of an analysis, and return the new ones.

        A known loss that the analysis lacks may have moved in time.  It stands for one found loss at most, so two
        fencings in quick succession stay two.
        """
        current = set(found)
        missing, new = self.known - current, set()
        for loss in sorted(current - self.known):
            alike = (other for other in missing if other.stage == loss.stage and other.may_share_node(loss))
            nearest = min(alike, key=loss.measure_gap, default=None)
            if nearest is not None and loss.measure_gap(nearest) <= LOSS_SHIFT_S:
                missing.remove(nearest)
            elif not any(_led_to(loss, other) for other in self.known):
                new.add(loss)
        self.known = current.union(sorted(missing)[-MAX_LOSSES:])
        return new
