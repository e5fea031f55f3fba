"""When the cluster software of a node was to start or stop, even if no daemon came far enough to log."""

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.state.sequences.record import LONGEST_FAILING_START_S, list_sequences
from pcmklog.state.sequences.units import list_service_events
from pcmklog.store import Store, once

NEXT_LAYER_S = 20.0  # between the starts of two layers, or two turns of a restart loop


class Attempt(NamedTuple):
    """The begin of a start or stop."""

    at: float
    kind: Literal["startup", "shutdown"]


@once
def map_attempts(store: Store) -> dict[str, list[Attempt]]:
    """Return for each node the signs that a start or stop began, in order of time."""
    found: dict[str, list[Attempt]] = {}
    for node, attempt in sorted(_list_signs(store)):
        found.setdefault(node, []).append(attempt)
    return found


def _list_signs(store: Store) -> Iterator[tuple[str, Attempt]]:
    for row in list_sequences(store):
        if row.kind == "startup":  # a shutdown may be what a failed start ends in
            yield row.node, Attempt(row.began, row.kind)
    for event in list_service_events(store, "unit.starting", "unit.started", "unit.start_failed", "unit.stopping"):
        if event.node and event.ts is not None:
            yield event.node, Attempt(event.ts, "shutdown" if event.kind == "unit.stopping" else "startup")


def find_next_stop(store: Store, node: str, at: float) -> float:
    """Return when the cluster of a node was next to stop; what follows belongs to another start."""
    signs = map_attempts(store).get(node, [])
    later = signs[bisect_right(signs, at, key=lambda sign: sign.at) :]
    return next((sign.at for sign in later if sign.kind == "shutdown"), inf)


def select_attempt(signs: Sequence[Attempt], at: float) -> Attempt | None:
    """Return the first sign of the start or stop that was under way at a time."""
    place = bisect_right(signs, at, key=lambda sign: sign.at)
    if place < len(signs) and signs[place].kind == "startup" and signs[place].at <= at + ROUNDING_S:
        place += 1
    found = None
    for sign in (signs[index] for index in reversed(range(place))):
        if at - sign.at > LONGEST_FAILING_START_S or (
            found and (sign.kind != found.kind or found.at - sign.at > NEXT_LAYER_S)
        ):
            break
        found = sign
    return found
