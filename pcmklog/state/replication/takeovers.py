"""Each loss of a primary: which node took over, and whether writes that a client was told are done may be missing."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.windows import DATABASE_MONITOR_S, SAME_MOMENT_S, SLOW_OPERATION_S
from pcmklog.database.rows import coalesce
from pcmklog.state.replication.copy_sign import CopySign
from pcmklog.state.replication.databases import index_databases
from pcmklog.state.replication.lags import list_behind
from pcmklog.state.replication.primaries import (
    ManualPromotion,
    SecondPrimary,
    list_manual_promotions,
    list_second_primaries,
)
from pcmklog.state.replication.signs import FOLLOWING, index_signs
from pcmklog.state.resources.tables import IN_PLACE, Outage, list_outages, list_runs
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource

VARIANT = "stale-promotion"  # of the findings
NO_LINK, NOT_RUNNING = "DRBD was not connected", "its instance was not running"
CONTRARY = ("timeout", "released")  # on any node, they speak against an earlier report of a synchronous copy
INSTANCES_STOP_S = 5.0  # within which the instances of one shutdown stop
Ground = Literal["sync", "behind", "async", "doubted", "unseen", "not promoted"]
"""The copy that was promoted was synchronous; had stopped following; followed asynchronously; was synchronous by its
attribute, but something speaks against that; shows no state.  Or no other copy was promoted."""
DATA_LOST: dict[Ground, Literal["yes", "no", "unknown"]] = {"sync": "no", "behind": "yes"}


class Takeover(NamedTuple):
    """The `outage` of a primary, with the `ground` of the answer on its data and the `sign` that shows that.

    It is `by_hand` if another copy was promoted without the cluster meanwhile.
    """

    outage: Outage
    ground: Ground
    sign: CopySign | None = None
    by_hand: ManualPromotion | None = None

    @property
    def successor(self) -> str | None:
        """The other node that was promoted."""
        if self.by_hand and self.by_hand.is_seen:
            return self.by_hand.node
        return None if self.outage.target == self.outage.source else self.outage.target

    @property
    def data_lost(self) -> Literal["yes", "no", "unknown"]:
        """Whether data may have been lost."""
        return DATA_LOST.get(self.ground, "unknown")

    @property
    def in_sync_until(self) -> float | None:
        """The latest time up to which the secondary may have had all writes, if the logs show one."""
        if self.ground == "sync":
            return self.outage.began
        return self.sign.ts if self.sign and self.sign.shows == "behind" else None


@once
def list_takeovers(store: Store) -> list[Takeover]:
    """Return the losses of the primaries of all databases, planned ones too, in order of time."""
    losses = [row for row in list_outages(store) if row.role == "promoted" and row.cause not in (*IN_PLACE, "removed")]
    databases = index_databases(store) if losses else {}
    return [_judge(store, row, databases[row.resource]) for row in losses if row.resource in databases]


def _judge(store: Store, outage: Outage, database: Resource) -> Takeover:
    if database.software.provides == "drbd":
        return Takeover(outage, *_judge_drbd(store, outage))
    signs = [one for one in index_signs(store)[database.id] if _is_before_loss(one, outage)]
    if database.software.replication:
        signs = sorted([*signs, *_list_stopped_copies(store, outage)], key=lambda one: one.ts)
    if by_hand := _find_manual_promotion(store, outage):
        as_done = outage._replace(target=by_hand.node, requested=by_hand.at, is_end_seen=False)
        return Takeover(outage, *_judge_successor(store, as_done, signs), by_hand)
    if outage.target in (None, outage.source):
        others = sorted({one.node for one in signs} - {outage.source, _find_last_primary(store, outage)})
        stale = (_find_behind([one for one in signs if one.node == node]) for node in others)
        return Takeover(outage, "not promoted", next(filter(None, stale), None))
    return Takeover(outage, *_judge_successor(store, outage, signs))


def _find_manual_promotion(store: Store, outage: Outage) -> ManualPromotion | None:
    """Return the promotion of another copy during an outage, unless the cluster went on with a third."""
    own = (found for found in list_manual_promotions(store) if found.resource == outage.resource)
    during = (found for found in own if found.node != outage.source and outage.covers(found.at))
    return next((found for found in during if outage.target in (None, found.node)), None)


def _judge_successor(store: Store, outage: Outage, signs: Sequence[CopySign]) -> tuple[Ground, CopySign | None]:
    """Return how the promoted copy stood, by the `signs` from before the loss."""
    own = [one for one in signs if one.node == outage.target]
    stated = _find_last_statement(own)
    synced = stated if stated and stated.shows == "sync" else None
    if (behind := _find_behind(own)) and (behind.is_refused or behind.is_reported or behind.is_stopped or not synced):
        # The agent of a primary that is cut off reports that only after a timeout.
        is_cut_off = behind.is_stated and outage.cause != "failed"
        return "behind", behind._replace(ts=min(behind.ts, coalesce(outage.earliest, inf))) if is_cut_off else behind
    refusals = (sign for sign in index_signs(store)[outage.resource] if sign.shows == "outdated")
    if refusal := next((sign for sign in refusals if sign.node == outage.target and outage.covers(sign.ts)), None):
        return "behind", refusal
    if synced:
        is_weakened = any(one.shows == "unconfirmed" or (one.shows in CONTRARY and one.ts > synced.ts) for one in signs)
        return "sync" if not (behind or is_weakened) and _is_end_witnessed(store, outage) else "doubted", synced
    if missed := _find_missed_end(store, outage):
        return "behind", missed
    return _judge_by_own_lines(own)


def _judge_by_own_lines(signs: Sequence[CopySign]) -> tuple[Ground, CopySign | None]:
    """Return how a copy stood by its last line, if no agent or hook has stated that."""
    last = next((one for one in reversed(signs) if one.shows in FOLLOWING), None)
    if last is None:
        return "unseen", None
    return "doubted" if last.shows == "sync" else "async", last


def _find_last_statement(signs: Sequence[CopySign]) -> CopySign | None:
    """Return what the agent or hook said last; a CIB that has the copy in sync may only have kept an old value."""
    stated = [sign for sign in signs if sign.is_stated]
    if any(sign.is_reported for sign in stated):
        stated = [sign for sign in stated if not (sign.is_late and sign.shows == "sync")]
    return stated[-1] if stated else None


def _find_last_primary(store: Store, outage: Outage) -> str:
    """Return the node that served the clients before an outage: of two primaries, that of the cluster."""
    second = _find_rival(store, outage)
    return second.primary if second else outage.source


def _find_rival(store: Store, outage: Outage) -> SecondPrimary | None:
    """Return the copy that became a second primary before an outage, unless it was started or promoted since."""
    own = (one for one in list_second_primaries(store) if one.resource == outage.resource)
    second = next((one for one in own if 0 <= outage.latest - one.at <= SLOW_OPERATION_S), None)
    if second is None:
        return None
    rows = (row for row in read_witnesses(store).operations if (row.resource, row.node) == second[:2] and row.ok)
    return (
        None if any(row.task in ("start", "promote") and second.at < row.ts < outage.began for row in rows) else second
    )


def _find_missed_end(store: Store, outage: Outage) -> CopySign | None:
    """Return the timeout of a secondary whose primary had ended, dated at that end.

    The kernel closes the connections of a process that ends.  A secondary that did not see this was cut off before.
    """
    results = {row.result for row in read_witnesses(store).operations if row.event == outage.began_event}
    if outage.cause != "failed" or results != {"not running"} or outage.earliest is None:
        return None
    own = (one for one in index_signs(store)[outage.resource] if one.node == outage.target and not one.is_stated)
    near = [
        one
        for one in own
        if outage.earliest - SAME_MOMENT_S <= one.ts <= coalesce(outage.requested, outage.latest + SAME_MOMENT_S)
    ]
    timeouts = (one for one in near if one.shows == "timeout" and one.proof == near[0].proof)
    return next((one._replace(shows="behind", ts=min(one.ts, outage.began)) for one in timeouts), None)


def _list_stopped_copies(store: Store, outage: Outage) -> Iterator[CopySign]:
    """Yield the end of each other instance that did not run again while the primary did."""
    lost = coalesce(outage.earliest, outage.began - DATABASE_MONITOR_S)
    own = (run for run in list_runs(store) if (run.resource, run.role) == (outage.resource, "started"))
    for run in {run.node: run for run in own if run.node != outage.source and run.first_seen < outage.latest}.values():
        if (
            run.until is not None
            and run.until < lost - INSTANCES_STOP_S
            and run.ending != "unknown"
            and run.until_event
        ):
            yield CopySign(run.until, run.node, "behind", run.until_event, NOT_RUNNING, is_stopped=True)


def _is_before_loss(sign: CopySign, outage: Outage) -> bool:
    """Return whether a sign is no effect of the loss.  An agent judges a copy only while the primary runs."""
    if sign.is_stated or sign.is_refused or sign.shows == "released":
        return sign.ts < min(outage.requested or inf, outage.stopped or outage.fenced or outage.latest)
    return bool(sign.ts < coalesce(outage.earliest, outage.began - DATABASE_MONITOR_S) - SAME_MOMENT_S)


def _find_behind(signs: Sequence[CopySign]) -> CopySign | None:
    """Return since when a copy was behind after these signs of it."""
    return next((first for first, end in list_behind(signs) if end == inf), None)


def _is_end_witnessed(store: Store, outage: Outage) -> bool:
    """Return whether the cluster promoted, and the former primary cannot have gone on alone without a line of that."""
    if not outage.is_end_seen:
        return False
    is_logged = (
        find_coverage(store).is_logged(outage.source, outage.began - SAME_MOMENT_S, outage.began - SAME_MOMENT_S).is_yes
    )
    return outage.cause != "node lost" or (is_logged and outage.fenced is not None and outage.sign != "fencing")


def _judge_drbd(store: Store, outage: Outage) -> tuple[Ground, CopySign | None]:
    """Return whether a stale copy was promoted, or was all there was; no line shows that a link is synchronous."""
    is_taken_over = outage.target not in (None, outage.source)
    if not store.has("drbd.connection"):
        return "unseen" if is_taken_over else "not promoted", None
    from pcmklog.state.replication import divergences, gaps  # noqa: PLC0415 - only DRBD needs them

    if is_taken_over:
        times = (one.promoted for one in divergences.list_divergences(store) if one.stale == outage.target)
        is_stale = any(at and outage.began <= at <= (outage.ended or inf) + SAME_MOMENT_S for at in times)
        return "behind" if is_stale else "unseen", None
    own = (gap for gap in gaps.list_gaps(store) if gap.node == outage.source and gap.was_primary and gap.peer)
    open_ones = (gap for gap in own if gap.covers(outage.began) and gap.began < outage.began)
    signs = (CopySign(one.began, one.peer, "behind", one.first.event.id, NO_LINK, is_stated=True) for one in open_ones)
    return "not promoted", next(signs, None)
