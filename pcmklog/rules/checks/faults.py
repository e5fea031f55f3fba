"""The faults of fencing and quorum that still stand at the end of a bundle: a configuration cannot make up for them."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.times import is_after, unknown_first
from pcmklog.common.windows import OUTPUT_DELAY_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import Event, Finding, Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.origins import find_origin
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.fencing.devices import list_sbd_disks
from pcmklog.state.placement.history import Input
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.operations import Results
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.status.status_facts import Stated, group_by_snapshot
from pcmklog.store import Store
from pcmklog.words import clock, listing

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement

REPEATED_WITHIN_S = 120
"""sbd and corosync-qdevice try again every few seconds and log each failure, but not always the success."""
DISK_REPEATED = ("sbd.disk_failed", "sbd.servant_outdated", "sbd.majority_lost")
DISK_FINAL = ("sbd.start_failed", "sbd.servant_given_up")
DISK_BACK = ("sbd.servant_healthy", "sbd.monitoring")
WATCHDOG_GONE = ("sbd.watchdog_missing", "sbd.watchdog_failed")
SBD_RUNS = ("sbd.watchdog_used", "sbd.started", "sbd.cluster_detected")
UNIT_FAILED = ("unit.start_failed", "unit.failed", "unit.timed_out", "unit.start_limit_hit", "unit.main_exited")
QDEVICE_FINAL = (*UNIT_FAILED, "qdevice.configuration_wrong", "qdisk.failed", "qdisk.score_low")
QDEVICE_BACK = ("quorum.device_registered", "qdisk.ready", "qdisk.score_sufficient")
VOTE_TOOLS = ("corosync-quorumtool", "pvecm status")
STILL = "no recovery is logged"


class Fault(NamedTuple):
    """A standing fault; `subject` is the fence device or the disk.  A minor one leaves fencing as good as it was."""

    kind: Literal["device", "disk", "watchdog", "fencing", "quorum device"]
    node: str | None
    text: str
    proofs: tuple[int | Line, ...]
    subject: str = ""
    is_minor: bool = False


def find_faults(
    store: Store, findings: Sequence[Finding], placement: Placement | None, used: Input | None
) -> list[Fault]:
    """Return the faults whose recovery the bundle does not show; `placement` is that of the CIB `used`."""
    of_fencing = [one for one in findings if one.code == "FEN608" and one.severity != "info"]
    of_quorum = [one for one in findings if one.code == "QRM506" and one.severity != "info"]
    sightings = _list_sightings(store, placement, used, [one for one in of_fencing if one.daemon != "sbd"])
    found = [last.fault for own in sightings.values() if (last := own[-1]).fault]
    found += _find_failed_fencing(store, placement, sightings)
    for node in dict.fromkeys(one.node for one in of_fencing if one.node):
        found += _find_lost_disks(store, node)
    found += _find_lost_watchdogs(store, of_fencing)
    found += _find_stated_sbd_faults(store) if of_fencing else ()
    found += _find_lost_votes(store, of_quorum)
    return found


def _to_time(ts: float | None) -> float:
    """Return a time for sorting; what has none was pasted, and counts as the present."""
    return inf if ts is None else ts


def _is_repeated_to_end(store: Store, node: str | None, ts: float | None) -> bool:
    """Return whether a complaint is among the last lines of a node, or of its last run of Corosync."""
    ends = [end] if node and (end := find_coverage(store).find_end(node)) else []
    runs = [row for row in store.table("life") if row.node == node and row.role == "messaging"]
    if runs and (ended := max(runs, key=lambda row: row.began or -inf).ended) is not None:
        ends.append(ended)
    return min(ends, default=-inf) - _to_time(ts) <= REPEATED_WITHIN_S


def _is_followed(store: Store, node: str | None, ts: float | None, kinds: Sequence[str]) -> bool:
    return any(one.ts is not None and one.ts > _to_time(ts) for one in store.events(*kinds, node=node))


def _list_evidence(store: Store, finding: Finding) -> list[Event]:
    return list(store.known([proof for proof in finding.evidence if isinstance(proof, int)]).values())


def _describe_fault(finding: Finding, what: str, events: Sequence[Event]) -> str:
    """Say what a node could not do and when, with what the finding quotes, or else the first of these lines."""
    at = "" if finding.at is None else f" at {clock(finding.at)}"
    return f"{finding.node or 'a node'} {what}{at}: {finding.quote or events[0].text}; {STILL}"


# ---------------------------------------------------------------------- fence devices


class _Sighting(NamedTuple):
    """When a fence device was seen to work, or with a `fault` not to."""

    ts: float
    fault: Fault | None = None


def _list_sightings(
    store: Store, placement: Placement | None, used: Input | None, complaints: Sequence[Finding]
) -> dict[str, list[_Sighting]]:
    """Return what logs, status output and the CIB show of each device, in the order of time."""
    seen: dict[str, list[_Sighting]] = defaultdict(list)
    devices = {one.id for one in placement.cib.resources.values() if one.is_fence_device} if placement else None

    def is_wanted(name: str) -> bool:
        return is_fence_device(store, name) if devices is None else name in devices

    for name, sighting in _read_logs(store, placement, complaints, is_wanted):
        seen[name].append(sighting)
    for facts in group_by_snapshot(store):
        for name, sighting in _read_status(facts):
            seen[name] += [sighting] if is_wanted(name) else []
    if placement and used:
        for name in devices or ():
            seen[name] += _read_history(placement, used, name)
    for name, ts in _list_successes(store) if any(seen.values()) else ():
        if name in seen:
            seen[name].append(_Sighting(ts))
    return {name: sorted(own, key=lambda one: one.ts) for name, own in sorted(seen.items()) if own}


def _read_logs(
    store: Store, placement: Placement | None, complaints: Sequence[Finding], is_wanted: Callable[[str], bool]
) -> Iterator[tuple[str, _Sighting]]:
    """Yield the failed operations of devices, and the complaints of agents that go on to the end of the logs."""
    said = TimeIndex(event for finding in complaints for event in _list_evidence(store, finding))
    named = set()
    for one in (
        one for one in find_failures(store) if one.sure and one.is_time_read and one.task in ("start", "monitor")
    ):
        name = strip_instance(one.rsc)
        is_after_agent = one.ts is not None and said.has(one.node, one.ts - OUTPUT_DELAY_S, one.ts + OUTPUT_DELAY_S)
        if is_wanted(name) or (is_after_agent and placement is None):
            named.add(one.node if is_after_agent else "")
            text = f"the {one.task} of {name} failed on {one.node}{f' {one.when}' if one.ts else ''}; {STILL}"
            yield name, _Sighting(_to_time(one.ts), Fault("device", one.node, text, one.events, name))
    for finding in (one for one in complaints if one.node not in named):
        events, last = _list_evidence(store, finding), finding.until or finding.at
        agents = (one.fields.get("agent") or one.daemon for one in events if one.kind.startswith("fencing.agent"))
        agent = next(agents, "")
        device = _name_device(placement, events, agent)
        if (device or agent) and _is_repeated_to_end(store, finding.node, last):
            what = f"could not use the fence agent {agent}" if agent else f"could not use {device}"
            fault = Fault("device", finding.node, _describe_fault(finding, what, events), finding.evidence, device)
            yield device or agent, _Sighting(_to_time(last), fault)


def _name_device(placement: Placement | None, events: Sequence[Event], agent: str) -> str:
    """Return the device that lines name, or else the only one with their agent; nothing if that is open."""
    own = [one.id for one in placement.cib.resources.values() if one.agent_type == agent] if placement else []
    named = filter(None, (event.fields.get("device") for event in events))
    return next(named, own[0] if agent and len(own) == 1 else "")


def _list_successes(store: Store) -> Iterator[tuple[str, float]]:
    """Yield when a resource was started, and when a device fenced a node."""
    for (resource, _), rows in Results(store).by_place.items():
        yield from ((strip_instance(resource), row.ts) for row in rows if row.ok and row.task == "start")
    yield from ((row.device, row.ended) for row in store.table("fencing") if row.outcome == "succeeded" and row.ended)


def _read_status(facts: Sequence[Stated]) -> Iterator[tuple[str, _Sighting]]:
    devices = [fact for fact in facts if fact.subject == "resource" and (fact.action or "").startswith("stonith")]
    started = {fact.name for fact in devices if fact.state == "started"}
    failed = {fact.name: fact for fact in facts if (fact.subject, fact.state) == ("operation", "failed")}
    for fact in devices:
        if fact.name in started:
            yield fact.name, _Sighting(_to_time(fact.taken))
        elif why := failed.get(fact.name) or (fact if fact.state == "failed" else None):
            text = f"{fact.name} has failed and is not started again, according to {fact.tool}"
            yield fact.name, _Sighting(_to_time(fact.taken), Fault("device", why.node, text, (why.proof,), fact.name))


def _read_history(placement: Placement, used: Input, name: str) -> Iterator[_Sighting]:
    if (state := placement.resources.get(name)) is None:
        return
    failed = [one for one in state.failures if one.entry.name in ("start", "monitor")]
    if set(state.running_on) - set(state.failed_on):
        yield _Sighting(_to_time(used.ts))
    elif failed:
        last = max(failed, key=lambda one: one.entry.at)
        from pcmklog.state.placement.roots import describe_failure  # noqa: PLC0415 - only a CIB needs it

        text, proof = f"{describe_failure(last)}, and it runs nowhere", Line(used.source, last.entry.element.line)
        yield _Sighting(last.entry.at or _to_time(used.ts), Fault("device", last.node, text, (proof,), name))


def _find_failed_fencing(
    store: Store, placement: Placement | None, sightings: dict[str, list[_Sighting]]
) -> Iterator[Fault]:
    """Yield the nodes whose last fencing failed; that is minor if a device was changed or has recovered since."""
    rows = (row for row in store.table("fencing") if row.outcome in ("succeeded", "failed"))
    last = {row.target: row for row in sorted(rows, key=lambda row: _to_time(row.ended))}
    for row in last.values():
        if row.outcome != "failed" or (placement and row.target not in placement.cib.nodes):
            continue
        times = [own[-1].ts for own in sightings.values() if not own[-1].fault and any(one.fault for one in own)]
        if placement and (change := find_origin(store, _list_fencing_ids(placement))):
            times.append(change.ts)
        when, why = f" at {clock(row.ended)}" if row.ended else "", f" ({row.said})" if row.said else ""
        text = f"the last fencing of {row.target} failed{when}{why}"
        is_mended = max(times, default=-inf) > _to_time(row.ended)
        yield Fault("fencing", row.target, text, tuple(row.events or ()), is_minor=is_mended)


def _list_fencing_ids(placement: Placement) -> list[str]:
    cib = placement.cib
    parts = [cib.elements[one.id] for one in cib.resources.values() if one.is_fence_device]
    parts += cib.root.find_all("configuration", "fencing-topology")
    return [element.id for part in parts for element in part.walk() if element.id]


# ---------------------------------------------------------------------- sbd


def _find_lost_disks(store: Store, node: str) -> Iterator[Fault]:
    """Yield that sbd on a node lacks disks; it needs more than half of them."""
    lost: dict[str, list[Event]] = {}
    known = set()
    for event in store.events(*DISK_REPEATED, *DISK_FINAL, *DISK_BACK, node=node):
        name = event.fields.get("device") or event.fields.get("servant", "")
        disk = name.rstrip(".") if name.startswith("/") else ""
        known.add(disk)
        if event.kind in DISK_BACK and disk:
            lost = {other: events for other, events in lost.items() if other not in (disk, "")}
        elif event.kind not in DISK_BACK and (disk or not name):
            lost.setdefault(disk, []).append(event)
    lost = {
        disk: events for disk, events in lost.items()
        if events[-1].kind in DISK_FINAL or _is_repeated_to_end(store, node, events[-1].ts)
    }  # fmt: skip
    if not lost:
        return
    first, disks = next(iter(lost.values()))[0], [disk for disk in lost if disk]
    is_all = any(one.kind in ("sbd.majority_lost", "sbd.start_failed") for own in lost.values() for one in own)
    total = max(1, len(list_sbd_disks(store)), len(known - {""}))
    since = f" since {clock(first.ts)}" if first.ts is not None else ""
    text = f"sbd on {node} cannot use {listing(disks) or 'its disk'}{since}; {STILL}"
    yield Fault("disk", node, text, (first.id,), next(iter(disks), ""), not is_all and 2 * (len(disks) or 1) < total)


def _find_lost_watchdogs(store: Store, findings: Sequence[Finding]) -> Iterator[Fault]:
    """Yield that sbd has no watchdog on a node, or does not run there."""
    for finding in (one for one in findings if one.daemon == "sbd"):
        events = [event for event in _list_evidence(store, finding) if event.kind in (*WATCHDOG_GONE, *UNIT_FAILED)]
        if events and not _is_followed(store, finding.node, finding.until or finding.at, SBD_RUNS):
            what = "could not use the watchdog of sbd" if events[0].kind in WATCHDOG_GONE else "could not run sbd"
            yield Fault("watchdog", finding.node, _describe_fault(finding, what, events), finding.evidence)


def _find_stated_sbd_faults(store: Store) -> Iterator[Fault]:
    """Yield what `sbd dump`, `sbd list` and `pcs stonith sbd status` say, unless a later one of them does not."""
    newest = {(own[0].tool, own[0].host): own for own in group_by_snapshot(store)}
    for fact in (
        one for own in newest.values() for one in own if (one.subject, one.state) == ("device", "unavailable")
    ):
        on = f" on {fact.host}" if fact.host else ""
        if fact.name == "sbd" and fact.reason == "not running":
            if not _is_followed(store, fact.host, fact.at, SBD_RUNS):
                yield Fault("watchdog", fact.host, f"sbd does not run{on}, according to {fact.tool}", (fact.proof,))
        elif fact.tool == "sbd" and fact.name != "sbd" and not _is_followed(store, fact.host, fact.at, DISK_BACK):
            text = f"sbd cannot read {fact.name}{on}, according to its own output"
            yield Fault("disk", fact.host, text, (fact.proof,), fact.name, len(list_sbd_disks(store)) > 2)


# ---------------------------------------------------------------------- quorum device


def _find_lost_votes(store: Store, findings: Sequence[Finding]) -> Iterator[Fault]:
    """Yield that the quorum device does not vote: by the newest status of each node, and by the logs after that."""
    if not findings:
        return
    newest = {
        own[0].host: own for own in group_by_snapshot(store)
        if own[0].tool in VOTE_TOOLS or any(fact.subject == "quorum device" for fact in own)
    }  # fmt: skip
    votes = [own[0] for own in newest.values() if all(fact.subject != "quorum device" for fact in own)]
    # Collectors ask for the quorum device also where there is none.
    is_unused = store.has("setting:corosync.conf") and not store.settings("corosync.conf", "quorum.device.%")
    for fact in (one for own in newest.values() for one in own if one.subject == "quorum device" and not is_unused):
        is_outdated = fact.host is None and any(other.number > fact.number for other in votes)
        if not is_outdated and not _is_followed(store, fact.host, fact.at, QDEVICE_BACK):
            is_connected = fact.state in ("no vote", "withheld")
            what = f"gives no vote to {fact.node or fact.host or 'a node'}" if is_connected else "is not connected"
            text = f"the quorum device {what}, according to {fact.tool}"
            yield Fault("quorum device", fact.node or fact.host, text, (fact.proof,))
    for finding in findings:
        events, last = _list_evidence(store, finding), finding.until or finding.at
        is_seen_voting = any(
            fact.host in (None, finding.node) and _to_time(fact.taken) > unknown_first(last) for fact in votes
        )
        if not events or is_seen_voting or _is_restarted(store, finding.node, last):
            continue
        if any(one.kind in QDEVICE_FINAL for one in events) or _is_repeated_to_end(store, finding.node, last):
            text = _describe_fault(finding, "could not use its quorum device", events)
            yield Fault("quorum device", finding.node, text, finding.evidence)


def _is_restarted(store: Store, node: str | None, ts: float | None) -> bool:
    units = (one for one in store.events("unit.started", node=node) if "qdevice" in one.text.lower())
    return _is_followed(store, node, ts, QDEVICE_BACK) or any(is_after(one.ts, _to_time(ts)) for one in units)
