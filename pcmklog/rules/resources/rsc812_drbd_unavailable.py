"""A DRBD resource lost quorum, its local disk or its connection.

## What it finds
`quorum( yes -> no )` of DRBD 9, with the time when the resource had quorum again, and I/O errors after which DRBD
stopped using the local disk (`Local IO failed`). A resource that is taken down in an orderly way is not reported.
Connections that broke, such as `conn( Connected -> NetworkFailure )` (a warning), those that DRBD refused, for example
because settings differ, and changes of state to which the peers did not agree within the time limit. In
`drbdadm status` and `/proc/drbd` also resources that are not connected or `StandAlone`.

## Why it matters
Without quorum the resource cannot be written on that node: writes wait or fail (`on-no-quorum`), file systems on it
become read-only, and services on it hang or stop. Without its local disk a node depends on the copy of another node.

## What to do
1. [asks] Check which connections and disks are missing:
   @show-drbd
2. [changes] After lost quorum, restore the replication network, or see why nodes are missing. DRBD connects again
   by itself, unless it is `StandAlone`: then see `pcmklog explain connect-drbd`, because that overwrites one copy.
3. [reads] After an I/O error, look for errors of the disk:
   @search-kernel-log pattern='i/o error|ata|nvme|scsi'
4. [goal: connect-drbd] the disk works, and is attached again.
5. [reads] Do not just attach a new, empty disk: it needs metadata, and if that is external, DRBD does not notice the
   swap. See `pcmklog explain replace-drbd-disk`.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.spans import split_runs
from pcmklog.common.times import unknown_first
from pcmklog.common.windows import EPISODE_GAP_S
from pcmklog.detectors.status import AFTER_FACTS, facts_about, status_candidate, status_finding
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.series import report_series
from pcmklog.rules.resources._drbd import name_volume
from pcmklog.state.status.status_facts import Stated
from pcmklog.store import Store
from pcmklog.words import clock, listing, times

DRBD_DOWN_S = 10.0  # in which a resource that is taken down logs that
ALONE = "Until the nodes are connected again, changes are written on one of them only."
LOST = ("drbd.quorum_lost", "drbd.disk_failed", "drbd.no_data")
COPY_STATES = {
    "no quorum": "{names} had no quorum{where}, and could not be written there",
    "suspended": "I/O on {names} was suspended{where}",
    "no data": "{names} had no usable copy{where}",
    "no disk": "{names} did not use the local disk{where}",
    "standalone": "{names} {were} not replicated{where}: the connection to {peers} was StandAlone",
    "cut off": "{names} {were} not connected to {peers}{where}",
    "behind": "{names} {were} not up to date{where}",
}
MILD_STATES = ("cut off", "behind")


@rule("RSC812", "drbd-unavailable", "error", reads=(*LOST, "drbd.connection", "drbd.refused"))
def drbd_unavailable(store: Store) -> Iterator[Finding]:
    """Report DRBD without quorum or disks, once for each node, resource and episode."""
    gained = list(store.events("drbd.quorum_gained"))
    down = [event for event in store.events("drbd.connection") if event.fields.get("to") == "Disconnecting"]
    groups: dict[tuple[str | None, str, bool], list[Event]] = {}
    for event in store.events(*LOST):
        name, quorum = name_volume(event.fields.get("device", "")), event.kind == "drbd.quorum_lost"
        if quorum and any(_same(event, other, name) and _near(event, other, DRBD_DOWN_S) for other in down):
            continue
        groups.setdefault((event.node, name, quorum), []).append(event)
    for (_, name, quorum), events in groups.items():
        episodes = split_runs(events, lambda last, event: _near(last, event, EPISODE_GAP_S))
        yield from (_finding(name, episode, gained if quorum else None) for episode in episodes)
    yield from _connections(store)
    yield from _changes(store)


def _changes(store: Store) -> Iterator[Finding]:
    """Changes of state, such as a connection or a promotion, that the peers did not answer in time."""
    groups: dict[tuple[str | None, str], list[Event]] = {}
    for event in store.events("drbd.change_aborted"):
        groups.setdefault((event.node, name_volume(event.fields.get("device", ""))), []).append(event)
    for (node, name), group in groups.items():
        where = f" on {node}" if node else ""
        when = f" at {clock(group[0].ts)}" if group[0].ts is not None else ""
        often = f" ({times(len(group))})" if len(group) > 1 else ""
        lead = f"DRBD resource {name}{where} could not change its state{when}{often}"
        yield replace(
            report_series(node, f"{lead}: its peers did not answer in time.", group),
            severity="warning",
            explanation="Until the nodes agree, the resource does not connect and cannot be promoted or taken down.",
            extra={"resource": name},
            resources=(name,),
            variant="change-aborted",
        )


def _connections(store: Store) -> Iterator[Finding]:
    """Connections to peers that broke or were refused, by node and resource."""
    if not store.has("drbd.connection", "drbd.refused"):
        return
    from pcmklog.rules.resources import _stale_copies  # noqa: PLC0415 - only a bundle with DRBD needs them
    from pcmklog.state.replication.gaps import BROKEN  # noqa: PLC0415

    diverged = _stale_copies.list_told_events(store)
    parted = list(store.events("drbd.split_brain", "drbd.quorum_lost"))
    groups: dict[tuple[str | None, str], list[Event]] = {}
    for event in store.events("drbd.connection", "drbd.refused"):
        name = name_volume(event.fields.get("device", ""))
        # That finding says more.
        told = any(_same(event, other, name) and _near(event, other, EPISODE_GAP_S) for other in parted)
        told |= event.id in diverged
        if not told and (event.kind == "drbd.refused" or {event.fields.get("from"), event.fields.get("to")} & BROKEN):
            groups.setdefault((event.node, name), []).append(event)
    for (node, name), group in groups.items():
        refused = next((event for event in group if event.kind == "drbd.refused"), None)
        first, last = refused or group[0], group[-1]
        where = f" on {node}" if node else ""
        where += f" at {clock(first.ts)}" if first.ts is not None else ""
        if refused:
            title = f"DRBD resource {name} did not connect to its peer{where}: {refused.text.split(': ', 1)[-1]}"
        else:
            count = max(sum(event.fields.get(way) in BROKEN for event in group) for way in ("from", "to"))
            often = f" ({times(count)})" if count > 1 else ""
            title = f"DRBD resource {name} lost the connection to its peer{where}{often}"
        yield Finding(
            node,
            f"{title.rstrip('.!')}.",
            at=first.ts,
            until=last.ts if last.ts != first.ts else None,
            evidence=tuple(event.id for event in group[:MAX_REPEATS]),
            severity=None if refused else "warning",
            explanation=ALONE,
            extra={"resource": name, **_stale_copies.describe_gap(store, {event.id for event in group}, first.ts)},
            resources=(name,),
            variant="refused" if refused else "connection-lost",
        )


def _same(event: Event, other: Event, name: str) -> bool:
    return event.node == other.node and name_volume(other.fields.get("device", "")) == name


def _near(event: Event, other: Event, seconds: float) -> bool:
    return event.ts is None or other.ts is None or abs(event.ts - other.ts) < seconds


def _finding(name: str, episode: Sequence[Event], gained: Sequence[Event] | None) -> Finding:
    first, last = episode[0], episode[-1]
    where = f" on {first.node}" if first.node else ""
    where += f" at {clock(first.ts)}" if first.ts is not None else ""
    back = None
    if gained is None:
        no_data = any(event.kind == "drbd.no_data" for event in episode)
        rest = ", and no other copy was connected" if no_data else ""
        title = f"The local disk of DRBD resource {name} failed{where}{rest}."
    else:
        back = next(
            (e for e in gained if _same(first, e, name) and unknown_first(e.ts) >= unknown_first(last.ts)), None
        )
        until = f" until {clock(back.ts)}" if back is not None and back.ts is not None else ""
        there = " there" if first.node else ""
        title = f"DRBD resource {name} lost quorum{where}: it could not be written{there}{until}."
    end = (back or last).ts
    return Finding(
        first.node,
        title,
        at=first.ts,
        until=end if end != first.ts else None,
        evidence=tuple(event.id for event in (*episode[:MAX_REPEATS], *([back] if back is not None else []))),
        extra={"resource": name},
        resources=(name,),
        variant="disk-failed" if gained is None else "no-quorum",
    )


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report copies without quorum, disk or connection, or not up to date, grouped by their trouble."""
    devices = _resources_of_devices(store)
    groups: dict[tuple[int, str, str, str], list[Stated]] = {}
    for fact in facts_about(store, "replica", *COPY_STATES):
        groups.setdefault((fact.snapshot, fact.state, fact.reason, fact.node or fact.host or ""), []).append(fact)
    for (_, state, peers, node), group in groups.items():
        names = tuple(dict.fromkeys(devices.get(fact.name, fact.name) for fact in group))
        many = "s" if len(names) > 1 else ""
        what = COPY_STATES[state].format(
            names=f"DRBD resource{many} {listing(names)}" if names[0] else "a DRBD resource",
            were="were" if many else "was",
            where=f" on {node}" if node else "",
            peers=listing(peers.split()) or "its peer",
        )
        severity = "warning" if state in MILD_STATES else None
        what = what[0].upper() + what[1:]
        finding = replace(
            status_finding(group[0], node, what, variant=state.replace(" ", "-"), severity=severity),
            evidence=tuple(fact.proof for fact in group[:MAX_REPEATS]),
            extra={"resource": names[0]},
            resources=tuple(filter(None, names)),
        )
        yield status_candidate(store, group[0], finding, ("RSC809",), same_resources=True, stage=AFTER_FACTS)


def _resources_of_devices(store: Store) -> dict[str, str]:
    """Map devices such as `drbd0` to their resources, as far as an output or a log names them: /proc/drbd does not."""
    names: dict[str, set[str]] = {}
    for fact in facts_about(store, "replica"):
        if fact.action and fact.name != fact.action:
            names.setdefault(fact.action, set()).add(fact.name)
    if store.has("drbd.connection"):
        from pcmklog.state.replication.lines import read_lines  # noqa: PLC0415 - only a bundle with DRBD needs it

        for line in read_lines(store):
            if line.device and line.resource != line.device:
                names.setdefault(line.device, set()).add(line.resource)
    return {device: known.pop() for device, known in names.items() if len(known) == 1}
