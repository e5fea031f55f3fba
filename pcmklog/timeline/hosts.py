"""The entries about hosts: boots, shutdowns, sudden ends, jumps of the clock, and gaps in the logs."""

from collections.abc import Iterator
from contextlib import suppress
from math import isfinite

from pcmklog.common.windows import MIN_JUMP_S
from pcmklog.database.near import TimeIndex
from pcmklog.state.host.boots.boot_history import read_boot_history
from pcmklog.state.host.boots.shutdowns import list_host_shutdowns
from pcmklog.state.sequences.gaps import read_gaps
from pcmklog.store import Store
from pcmklog.timeline.commands import follows_command
from pcmklog.timeline.entry import Details, Entry
from pcmklog.timeline.sudden_ends import list_self_resets, list_sudden_ends

SAME_JUMP_S = 120.0  # within which the time daemon's line and the comparison of the clocks show one jump


def list_host_entries(store: Store) -> Iterator[Entry]:
    """Yield the entries about the hosts of all nodes."""
    for boot in read_boot_history(store):
        booted = Entry(boot.ts, "booted", boot.node, boot.events, is_inferred=boot.confirmation is None)
        yield booted.add_support(boot.confirmation)
    for node in store.table("node"):
        for shutdown in list_host_shutdowns(store, node.name):
            is_requested = follows_command(store, [node.name], shutdown.began, "reboots")
            yield Entry(shutdown.began, "host-shutdown", node.name, (shutdown.proof,), is_routine=is_requested)
    yield from list_self_resets(store)
    yield from list_sudden_ends(store)
    yield from _list_clock_jumps(store)
    yield from _list_gaps(store)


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
