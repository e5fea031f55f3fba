"""Rebuild the runs of daemons, and the startups and shutdowns of each node, from the events.

Other code reads a startup or shutdown from `record.py`, and asks `good_runs.py` whether it went well and which one to
compare it with.  The record is made in these stages:

1. `run_tracker.py` follows the runs of the daemons.  `endings.py` adds the ends that nobody
   reported.  Each view reads a process from `daemon_run.py`, and selects processes with `processes.py`.
2. `reconstruct.py` matches the events with the steps in `models/`, and decides the outcome.
3. `step_order.py` puts the steps in order, and finds the broken orders.
4. `failed_starts.py` finds the reasons why starts failed, also of `attempts.py` in which no daemon logged anything.
5. `readiness.py` revises the outcomes once these failures, quorum and resources are known.

The package fills the tables `node`, `life`, `boot`, `sequence`, `step` and `deviation`, which `sql/sequences.sql`
describes.  `host/boots/sequence_steps.py` has the steps of the host around a sequence.
"""

from collections.abc import Collection
from itertools import count

from pcmklog.common.times import keep_dated_events
from pcmklog.ingest.time.backlog import map_banner_waits
from pcmklog.parsers.daemons import get_family
from pcmklog.state.sequences.companions import complete_companions
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.endings import (
    correct_endings,
    end_by_last_words,
    end_failed_start,
    end_unlogged_stops,
    is_in_gap,
)
from pcmklog.state.sequences.lookalikes import mark_config_checks, mark_lookalikes
from pcmklog.state.sequences.model import load_stack_model
from pcmklog.state.sequences.node_profile import NodeProfile, build_profile
from pcmklog.state.sequences.reconstruct import reconstruct_sequences
from pcmklog.state.sequences.relevant_events import select_relevant_events
from pcmklog.state.sequences.run_tracker import RunTracker
from pcmklog.state.sequences.tables import TableWriter
from pcmklog.store import Store


def derive_sequences(store: Store) -> None:
    """Derive the tables of nodes, daemon runs, startups and shutdowns from the events of the store."""
    mark_config_checks(store)
    mark_lookalikes(store)
    writer = TableWriter(store)
    numbers = count(1)
    by_node = select_relevant_events(store)
    banner_waits = map_banner_waits(store)
    nodes: list[NodeProfile] = []
    pacemaker = False
    for node, own in by_node.items():
        events = keep_dated_events(own)
        tracker = RunTracker(node, numbers, banner_waits.get(node, ()))
        runs = complete_companions(tracker.track(events), events, node, numbers)
        gaps = find_coverage(store).list_gaps(node)
        correct_endings(runs, events, gaps)
        end_by_last_words(store, node, runs, events)
        end_unlogged_stops(store, runs)
        end_failed_start(store, node, runs)
        known = build_profile(store, node, runs, events, [event for event in own if event.ts is None])
        nodes.append(known)
        pacemaker |= any(get_family(event.daemon) == "pacemaker" for event in own)
        writer.add_runs(runs, known.stacks)
        writer.add_boots(node, (boot for boot in tracker.boots if not is_in_gap(boot[1], boot[0].ts, gaps)))
        model = load_stack_model(known.stack or "")
        writer.add_sequences(reconstruct_sequences(store, node, runs, events, model, known.pacemaker))
    nodes += [build_profile(store, name, [], []) for name in _list_silent_members(store, by_node)]
    if not pacemaker and any(known.stack == "proxmox" for known in nodes):
        for known in nodes:  # of some there is nothing but Corosync's log
            known.stack = "proxmox" if known.stack in (None, "corosync") else known.stack
    for known in nodes:
        writer.add_row("node", **known.build_row())
    writer.finish()


def _list_silent_members(store: Store, logged: Collection[str]) -> list[str]:
    """Return the members that a configuration or a folder names, and of which no line was read."""
    named = {row.node for row in (*store.table("node_alias"), *store.sources)}
    return sorted(named - {None, *logged})
