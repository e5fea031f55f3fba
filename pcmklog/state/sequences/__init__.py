"""From events to the lives of daemons, and to the starts and stops of each node.

Makes the tables `node`, `life`, `boot`, `sequence`, `step`, `deviation` and `membership`, which
`sql/sequences.sql` describes.
"""

from __future__ import annotations

from collections.abc import Collection
from itertools import count

from pcmklog.parsers.daemons import family
from pcmklog.state.sequences.companions import accompany
from pcmklog.state.sequences.config_checks import mark_config_checks
from pcmklog.state.sequences.coverage import coverage
from pcmklog.state.sequences.fold import sequences
from pcmklog.state.sequences.heard import heard
from pcmklog.state.sequences.lives import NodeLives
from pcmklog.state.sequences.lookalikes import mark_lookalikes
from pcmklog.state.sequences.model import child_order, model, version_key, within
from pcmklog.state.sequences.profile import Profile, profile
from pcmklog.state.sequences.settle import Hole, settle
from pcmklog.state.sequences.tables import Writer
from pcmklog.store import Query, Store

HOLES = Query("select began, until from log_hole where node = ? and began < until order by began", requires="rotation")

__all__ = ["child_order", "fold", "version_key", "within"]


def fold(store: Store) -> None:
    """Fills the tables from the events of the store."""
    mark_config_checks(store)
    mark_lookalikes(store)
    writer = Writer(store)
    numbers = count(1)
    words = heard(store)
    nodes: list[Profile] = []
    pacemaker = False
    for node, told in words.items():
        events = [event for event in told if event.ts is not None]
        folded = NodeLives(node, numbers)
        lives = accompany(folded.fold(events), events, node, numbers)
        holes = [Hole(row.began, row.until) for row in store.rows(HOLES, node)]
        settle(lives, events, holes)
        known = profile(store, node, lives, events, [event for event in told if event.ts is None])
        nodes.append(known)
        pacemaker |= any(family(event.daemon) == "pacemaker" for event in told)
        writer.lives(lives, known.stacks)
        writer.boots(node, folded.boots)
        writer.sequences(sequences(node, lives, events, model(known.stack or ""), known.pacemaker, coverage(store)))
    nodes += [profile(store, name, [], []) for name in silent_members(store, words)]
    if not pacemaker and any(known.stack == "proxmox" for known in nodes):
        for known in nodes:  # of some there is nothing but Corosync's log
            known.stack = "proxmox" if known.stack in (None, "corosync") else known.stack
    for known in nodes:
        writer.row("node", **known.row())
    writer.finish()


def silent_members(store: Store, heard: Collection[str]) -> list[str]:
    """Members that a configuration or a folder names, of which no line was read."""
    named = {row.node for row in (*store.table("node_alias"), *store.table("source"))}
    return sorted(named - {None, *heard})
