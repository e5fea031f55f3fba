"""Completes the lives of daemons beside Corosync and Pacemaker: when they were ready, asked to stop, and ended.

Which events say so stands in `companions.toml`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cache
from itertools import count

from pcmklog import packaged
from pcmklog.model import Event
from pcmklog.parsers import daemons
from pcmklog.state.sequences.life import Life, whole

Turns = Mapping[str, Sequence[str]]


@cache
def turns() -> dict[str, Turns]:
    """The kinds of each turn, by the role of the daemon."""
    data: dict[str, Turns] = packaged.table("pcmklog.state.sequences", "companions.toml")
    return data


@cache
def kinds() -> frozenset[str]:
    """The kinds of events that are a turn."""
    return frozenset(kind for by_turn in turns().values() for kinds in by_turn.values() for kind in kinds)


def accompany(lives: list[Life], events: Sequence[Event], node: str, numbers: count[int]) -> list[Life]:
    """The lives of a node with what their daemons said of themselves; `lives` have begun as the log shows it."""
    for event in events:
        role = daemons.role(event.daemon) if event.kind in kinds() else ""
        for turn, known in turns().get(role, {}).items():
            if event.kind in known:
                _turn(_life(lives, event, role, node, numbers), turn, event)
    return lives


def _life(lives: list[Life], event: Event, role: str, node: str, numbers: count[int]) -> Life:
    """The life that the event belongs to: the last that had begun by then; one of which only the end is in the log."""
    for life in reversed(lives):
        if life.role == role and (life.began is None or life.began <= (event.ts or 0.0)):
            return life
    life = Life(next(numbers), node, event.daemon, role, event.pid, last=event.ts, last_event=event.id)
    lives.append(life)
    return life


def _turn(life: Life, turn: str, event: Event) -> None:
    if turn == "ended":
        if life.how in ("running", "lost"):
            life.status = whole(event.fields.get("status"))
            life.end(event, "failed" if life.status else "stopped")
    elif turn not in life.events:
        setattr(life, turn, event.ts)
        life.events[turn] = event.id
