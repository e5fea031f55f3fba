"""When nodes stopped hearing each other, and whether both sides lived to log it."""

from bisect import bisect_left, bisect_right
from collections.abc import Collection
from math import inf
from typing import NamedTuple

from pcmklog.common.times import are_near
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.model import DatedEvent
from pcmklog.state.config.token_timeout import find_token_ms
from pcmklog.state.membership.links import find_return
from pcmklog.state.nodes.absences import Absence, find_absence, read_absences
from pcmklog.state.sequences.daemon_run import parse_int
from pcmklog.store import Store, once

SIGNS = ("knet.link_down", "totem.token_late", "totem.token_lost", "heartbeat.link_dead")
STALLS = ("totem.paused", "totem.not_scheduled", "totem.schedule_missed")
LINK_LOSS_SIGNS_S = 60.0  # in which the signs of one loss follow the first
LINK_LOSS_TO_LEAVE_S = 180.0  # from the first sign to the membership without a node
ASSUMED_TOKEN_S = 10.0  # the token timeout if it is unknown; CMAN's default, which is the longest


class LinkLoss(NamedTuple):
    """The first sign of a lost link, which comes at most `delay_s` after the cut; `nodes` are those that logged it.

    `lost` are the nodes that left the membership then.  It `is_explained` if one of them had been shut down, or if a
    Corosync had stood still.
    """

    ts: float
    event: int
    delay_s: float
    nodes: tuple[str, ...]
    lost: tuple[str, ...] = ()
    is_explained: bool = False

    @property
    def are_both_alive(self) -> bool:
        """Whether several nodes logged it, among them all that were lost."""
        return len(self.nodes) > 1 and set(self.lost) <= set(self.nodes)


def find_link_loss(store: Store, evidence: Collection[object]) -> LinkLoss | None:
    """Return the loss to which the first sign among some evidence belongs; None if that has no sign."""
    signs, times = _list_signs(store)
    places = [place for proof in evidence if (place := _index_signs(store).get(proof)) is not None]
    if not places:
        return None
    token_ms = find_token_ms(store, signs[min(places)].node or "")
    delay_s = token_ms / 1000 if token_ms else ASSUMED_TOKEN_S
    place = bisect_left(times, times[min(places)] - delay_s)
    began = times[place]
    nodes = {one.node or "" for one in signs[place : bisect_right(times, began + LINK_LOSS_SIGNS_S)]}
    absences = _list_absences(store, began)
    has_stalled = any(are_near(one.ts, began, LINK_LOSS_SIGNS_S) for one in store.events(*STALLS))
    is_explained = has_stalled or any(one.is_planned and one.left <= began for one in absences)
    lost = tuple(sorted({one.node for one in absences}))
    return LinkLoss(began, signs[place].id, delay_s, tuple(sorted(nodes)), lost, is_explained)


def find_link_return(store: Store, loss: LinkLoss) -> float | None:
    """Return when the nodes that were lost first were members again; if none was, when the fallen link came up."""
    fall = store.known({loss.event}).get(loss.event)
    link_up = find_return(store, fall) if fall else None
    lost = sorted((one for one in _list_absences(store, loss.ts) if not one.is_planned), key=lambda one: one.left)
    if not lost or (link_up or inf) < lost[0].left - SAME_MOMENT_S:
        return link_up
    returns = [one.rejoined for one in lost if one.left < (lost[0].rejoined or inf)]
    return max(filter(None, returns), default=None) if all(returns) else None


def _list_absences(store: Store, began: float) -> list[Absence]:
    near = (
        one for one in read_absences(store) if began - LINK_LOSS_SIGNS_S <= one.left <= began + LINK_LOSS_TO_LEAVE_S
    )
    return [one for one in near if one.rejoined is None or one.rejoined > began]


def find_cut_off(store: Store, node: str, at: float) -> float | None:
    """Return since when a node had been cut off at a time: its peers lost it, and its own token timed out too."""
    absence = find_absence(store, node, at + SAME_MOMENT_S)
    if (
        absence is None
        or absence.lost is None
        or at - absence.lost > LINK_LOSS_TO_LEAVE_S
        or (absence.rejoined or at) < at
    ):
        return None
    signs, times = _list_signs(store)
    near = signs[
        bisect_left(times, absence.lost - LINK_LOSS_SIGNS_S) : bisect_right(
            times, min(at, absence.lost + SAME_MOMENT_S)
        )
    ]
    timeout = next((one for one in reversed(near) if one.node == node and one.kind == "totem.token_lost"), None)
    if timeout is None or timeout.ts is None:
        return None
    return timeout.ts - (parse_int(timeout.fields.get("ms")) or find_token_ms(store, node) or 0) / 1000


@once
def _list_signs(store: Store) -> tuple[list[DatedEvent], list[float]]:
    signs = [sign for sign in store.dated_events(*SIGNS) if sign.node]
    return signs, [one.ts for one in signs]


@once
def _index_signs(store: Store) -> dict[object, int]:
    return {event.id: place for place, event in enumerate(_list_signs(store)[0])}
