"""The entries about hosts: boots, shutdowns, sudden ends, jumps of the clock, and gaps in the logs."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from math import isfinite

from pcmklog.database.near import TimeIndex
from pcmklog.state.host.boots.boot_history import read_boot_history
from pcmklog.state.host.boots.shutdowns import find_host_shutdown, list_host_shutdowns
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.nodes.node_losses import NodeLoss, find_node_losses
from pcmklog.state.sequences.gaps import read_gaps
from pcmklog.store import Store, once
from pcmklog.timeline.commands import follows_command
from pcmklog.timeline.entry import Bounds, Details, Entry, Proof

MIN_JUMP_S = 1.0
SAME_JUMP_S = 120.0  # within which the time daemon's line and the comparison of the clocks show one jump


def list_host_entries(store: Store) -> Iterator[Entry]:
    """Yield the entries about the hosts of all nodes."""
    for boot in read_boot_history(store):
        yield Entry(boot.ts, "booted", boot.node, (boot.event,))
    for node in store.table("node"):
        for shutdown in list_host_shutdowns(store, node.name):
            is_requested = follows_command(store, [node.name], shutdown.began, "reboots")
            yield Entry(shutdown.began, "host-shutdown", node.name, (shutdown.proof,), is_routine=is_requested)
    yield from list_sudden_ends(store)
    yield from _list_clock_jumps(store)
    yield from _list_gaps(store)


@once
def list_sudden_ends(store: Store) -> list[Entry]:
    """Return an entry for each time that a node ended without a shutdown, and before any fencing could end it."""
    entries = []
    for loss in find_node_losses(store):
        onset = loss.onset
        if onset is None or onset.sign != "last line" or find_host_shutdown(store, loss.node, onset.ts):
            continue
        bounds = None if onset.basis == "seen" else Bounds(onset.earliest, onset.latest)
        if proofs := _cite_sudden_end(store, loss):
            entries.append(Entry(onset.ts, "host-down", loss.node, proofs, bounds=bounds))
    return entries


def _cite_sudden_end(store: Store, loss: NodeLoss) -> tuple[Proof, ...]:
    """Return the last line of a node, and the line with which a peer missed it."""
    proofs: list[Proof] = []
    if loss.last_line is not None:
        lines = read_lines(store, loss.node, loss.last_line - 1, loss.last_line + 0.001)
        proofs += [line.proof for line in lines if line.node == loss.node][-1:]
    if loss.onset and loss.onset.event is not None:
        proofs.append(loss.onset.event)
    return tuple(proofs)


def _list_clock_jumps(store: Store) -> Iterator[Entry]:
    """Yield the jumps that a time daemon logged, and those that only the comparison with other nodes shows."""
    logged = []
    for event in store.events("clock.stepped"):
        with suppress(KeyError, ValueError):  # many messages do not say by how much
            seconds = abs(float(event.fields["seconds"]))
            if event.ts is not None and isfinite(seconds) and seconds >= MIN_JUMP_S:
                logged.append(event)
                yield Entry(event.ts, "clock-jumped", event.node, (event.id,), Details(seconds=seconds))
    known, steps = TimeIndex(logged), store.table("clock_step")
    events = store.known({step.event for step in steps})
    for step in steps:
        ts = events[step.event].ts if step.event in events else None
        if ts is not None and not known.has(step.node, ts - SAME_JUMP_S, ts + SAME_JUMP_S):
            proofs = tuple(event for event in (step.event, step.last_event) if event is not None)
            yield Entry(ts, "clock-jumped", step.node, proofs, Details(seconds=abs(step.after_s - step.before_s)))


def _list_gaps(store: Store) -> Iterator[Entry]:
    """Yield the gaps between two lines of a node.  Logs that begin late or end early have no entry."""
    for node, gaps in read_gaps(store).items():
        for gap in gaps:
            if isfinite(gap.until - gap.began) and gap.evidence:
                yield Entry(gap.began, "log-gap", node, gap.evidence[:2], Details(seconds=gap.until - gap.began))
