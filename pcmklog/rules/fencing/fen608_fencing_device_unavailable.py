"""A fencing device is configured but cannot be used.

## What it finds
- Fence agents that cannot log in, lack a permission, find no plug, get no answer or time out while the device is
  started or monitored.
- Devices that the fencer refuses or considers unable to fence: a missing agent, a wrong host map, a failed `list` or
  `status`.
- sbd that cannot read or write its disk, I/O errors of that disk, or no watchdog for sbd.
- Proxmox HA that has no watchdog.

It is an error once a node had to be fenced and could not, if the only device still fails when the log ends, and for
Proxmox HA, which stops then; otherwise a warning.
It is a remark if sbd lacks its watchdog in a cluster that fences with other devices only, and nothing waited for sbd.
So it is if the disk came while sbd was still waiting for it at its start.
What an agent wrote while a node was being fenced is the reason given in FEN602.
Other output of an agent on stderr is only quoted, unless it says that the agent gave up or did not reach its device.

## Why it matters
If a node fails while the device cannot be used, it cannot be fenced, and its services stay down.

## What to do
1. [asks] Look up the parameters of the device, and use them to run its agent manually:
   @show-fence-devices on=node
   @query-fence-agent
2. [changes] Correct the error that the agent reports. Common causes are a wrong address, user, password, role or plug,
   a firewall, and an expired certificate.
   @goal fencing-retried
"""

from collections.abc import Container, Iterator
from dataclasses import replace
from itertools import pairwise, takewhile
from typing import Literal, NamedTuple

from pcmklog.common.times import are_near, is_before, measure_gap, unknown_first
from pcmklog.common.windows import EPISODE_GAP_S, OUTPUT_DELAY_S
from pcmklog.model import ONLY_QUOTED, Finding
from pcmklog.rule import rule
from pcmklog.rules.checks.fence_devices import read_devices
from pcmklog.rules.engine.candidates import Candidate, MergeRule, Origin
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.engine.lines import shorten_quote
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.known.errors import find_exception
from pcmklog.rules.known.lines import read_short_input
from pcmklog.rules.known.matching import Proof
from pcmklog.rules.known.speakers import name_speaker
from pcmklog.state.fencing.agents import SPECIFIC, list_agent_errors, strip_log_prefix
from pcmklog.state.fencing.episodes import FencingEpisode, list_fencing_episodes
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.state.standing import measure_extent
from pcmklog.store import Query, Store
from pcmklog.words import clock, times

DEVICE_COMPLAINT_GAP_S = 3600.0  # without a further complaint, after which a complaint is a new finding
DEVICE_NEEDED_S = 3600.0  # in which a failed fencing operation shows that the device was needed
NEEDED_THEN = (
    "Fencing failed while this device could not be used; services of the node to be fenced stay down until it succeeds."
)
ONLY_OUTPUT = "The fencer logs what an agent writes to stderr also if it succeeds. No failure of it is in these logs."
NO_SBD = "Where sbd is enabled, systemd does not start Pacemaker without it, so the node runs no resources."
WAITED = "The disk came late, but within the time that sbd waits for it."
SBD_UNIT = ("sbd.service", "Shared-storage based fencing")
FAILED_START = ("unit.start_failed", "unit.timed_out")
SBD_START_S = 150.0  # by default sbd waits 120 s for its disk
SBD_DISK_WAIT_S = 120.0  # for which sbd waits for its disk by default
UNUSED_SBD = "The cluster fences with other devices, and is not set to use sbd. Its fencing is not affected."
OTHERS = Query(
    requires="fencing.* | sbd.* | drbd.fencing_failed | pve.watchdog_missing | ha.watchdog_failed",
    sql="""
select id, ts, node, kind, text, fields->>'device' as device, fields->>'agent' as agent,
  fields->>'servant' as servant, fields->>'reason' as reason, fields->>'action' as action, fields->>'rc' as rc
from event
where kind in ('fencing.device_doubted', 'fencing.device_rejected', 'fencing.agent_missing', 'sbd.disk_failed',
    'sbd.start_failed', 'sbd.watchdog_missing', 'sbd.watchdog_failed', 'drbd.fencing_failed',
    'sbd.servant_given_up', 'sbd.majority_lost', 'pve.watchdog_missing')
  or (kind = 'fencing.device_missing' and text like 'Requested device%')
  or (kind = 'fencing.device_misconfigured' and text like '%Malformed%')
  or (kind = 'sbd.servant_outdated' and fields->>'servant' like '/%')
  or (kind = 'sbd.latency' and text like '%on disk%')
  or (kind = 'kernel.io_error' and '/dev/' || (fields->>'device') in (
    select fields->>'device' from event where kind like 'sbd.%'))
  or (kind = 'ha.watchdog_failed' and text like 'unable to open%')
  or (kind = 'fencing.device_result' and fields->>'target' is null and fields->>'rc' <> '0'
    and fields->>'action' in ('monitor', 'status', 'list'))
order by ts nulls first, id
""",
)
Part = Literal["agent", "device", "unnamed-device", "sbd-disk", "sbd-watchdog", "proxmox-watchdog", "drbd-handler"]
PARTS: dict[Part, str] = {
    "agent": "the fence agent {name}",
    "device": "the fencing device {name}",
    "unnamed-device": "a fencing device",
    "sbd-disk": "its sbd disk",
    "sbd-watchdog": "the watchdog of sbd",
    "proxmox-watchdog": "the watchdog of Proxmox HA",
    "drbd-handler": "the fence-peer handler of DRBD",
}
SBD_PARTS = ("sbd-disk", "sbd-watchdog")


class DeviceError(NamedTuple):
    """A log line that says that a fencing device cannot do its work."""

    event: int
    ts: float | None
    node: str
    part: Part
    why: str
    disk: str = ""
    name: str = ""  # of the agent or device
    is_bare: bool = False  # output on stderr that does not say that the agent failed

    @property
    def what(self) -> str:
        """The part that failed, in words."""
        return PARTS[self.part].format(name=self.name)


@rule(
    "FEN608", "fencing-device-unavailable", "warning",
    reads=("fencing.agent_said", "fencing.agent_failed", "fencing.device_added", "fencing.device_doubted",
           "sbd.disk_failed", "sbd.started", "ha.watchdog_failed"),
)  # fmt: skip
def fencing_device_unavailable(store: Store) -> Iterator[Finding]:
    """Report unusable fencing devices, in one finding for each node and device while the errors continue."""
    known = list_fencing_episodes(store)
    busy = [(op.began, op.rows[-1].ts) for op in known if op.successes or op.failures]  # FEN601 and FEN602 report these
    failed = [ts for op in known if not op.successes and (ts := (op.failures or op.rows)[0].ts) is not None]
    yield from _second_choice(known)
    groups: dict[tuple[str, Part, str, bool], list[list[DeviceError]]] = {}
    for trouble in _with_devices([*_troubles(store)]):
        if any(a is not None and b is not None and trouble.ts is not None and a - 1 <= trouble.ts <= b + 2
               for a, b in busy):  # fmt: skip
            continue
        mine = groups.setdefault((trouble.node, trouble.part, trouble.name, _has_only_waited(store, trouble)), [])
        if mine and measure_gap(mine[-1][-1].ts, trouble.ts) < DEVICE_COMPLAINT_GAP_S:
            mine[-1].append(trouble)
        else:
            mine.append([trouble])
    for found in groups.values():
        for group in found:
            is_bare = all(one.is_bare for one in group) and not _was_needed(group, failed)
            finding = _quote_output(group) if is_bare else _finding(store, group, failed)
            if group[0].part == "sbd-watchdog" and _is_sbd_unused(store, group[0].node):
                finding = replace(
                    finding, severity="info", explanation=UNUSED_SBD, advice=get_advice("FEN608", "sbd-not-used")
                )
            elif _has_only_waited(store, group[0]):
                title = f"sbd on {finding.node} had to wait for its disk at {clock(finding.at)}, and then started."
                finding = replace(finding, severity="info", title=title, explanation=WAITED)
            elif group[0].part in SBD_PARTS:
                finding = _add_failed_start(store, finding, group)
            yield finding


def _has_only_waited(store: Store, error: DeviceError) -> bool:
    """Return whether an error is a retry at the start of sbd, which then used that disk."""
    if error.part != "sbd-disk" or ". Trying" not in error.why:
        return False
    used = store.events("sbd.monitoring", node=error.node)
    later = (use for use in used if use.fields.get("device") == error.disk and not is_before(use.ts, error.ts))
    return any(measure_gap(error.ts, use.ts) < SBD_DISK_WAIT_S for use in later)


def _add_failed_start(store: Store, finding: Finding, group: list[DeviceError]) -> Finding:
    """Return a finding about sbd as an error if systemd then gave up the start during which it was logged."""
    first, last = group[0], group[-1]
    if first.ts is None or last.ts is None:
        return finding
    events = store.dated_events("unit.starting", "unit.started", "unit.failed", *FAILED_START, node=first.node)
    later = (event for event in events if first.ts <= event.ts <= last.ts + SBD_START_S)
    own = (event for event in later if event.id > first.event and any(name in event.text for name in SBD_UNIT))
    ends = [*takewhile(lambda event: event.kind not in ("unit.starting", "unit.started"), own)]
    if not any(event.kind in FAILED_START and "start" in event.text.lower() for event in ends):
        return finding
    return replace(
        finding,
        title=f"sbd did not start: {finding.title}",
        severity="error",
        until=max(last.ts, ends[-1].ts),
        evidence=(*finding.evidence, *(event.id for event in ends)),
        explanation=NO_SBD,
        advice=_choose_advice(group, has_start_failed=True),
        variant="",
    )


def _second_choice(known: list[FencingEpisode]) -> Iterator[Finding]:
    """Methods of CMAN that failed where a later one worked; fence_kdump fails whenever the kernel did not crash."""
    for episode in (one for one in known if one.successes and not one.failures):
        for row in episode.select_lines(("fenced.agent_result",)):
            if row.result == "error from agent" and row.device != "fence_kdump":
                title = f"{row.device} could not fence {row.target} at {clock(row.ts)}; another method did."
                yield Finding(row.node, title, at=row.ts, evidence=(row.id,), confidence=0.7)


def _troubles(store: Store) -> Iterator[DeviceError]:
    for said in list_agent_errors(store):
        if said.node is not None:
            yield DeviceError(said.event, said.ts, said.node, "agent", said.text, name=said.agent, is_bare=said.is_bare)
    for row in store.rows(OTHERS):
        if row.node is None:
            continue
        if row.kind == "kernel.io_error":
            yield DeviceError(row.id, row.ts, row.node, "sbd-disk", row.text, f"/dev/{row.device}")
        elif row.kind.startswith("sbd."):
            disk = next((name for name in (row.device, row.servant) if name and name.startswith("/")), "")
            part: Part = "sbd-watchdog" if row.kind.startswith("sbd.watchdog") else "sbd-disk"
            yield DeviceError(row.id, row.ts, row.node, part, row.text, disk)
        elif row.kind.startswith(("ha.", "pve.")):
            yield DeviceError(row.id, row.ts, row.node, "proxmox-watchdog", row.text)
        elif row.kind == "drbd.fencing_failed":
            yield DeviceError(row.id, row.ts, row.node, "drbd-handler", f"it returned {row.rc}")
        else:
            name = row.device or row.agent or ""
            part = "device" if name else "unnamed-device"
            returned = f"its {row.action} returned {row.rc}" if row.rc else row.text
            reason = row.reason if row.reason and row.reason != "error" else returned
            yield DeviceError(row.id, row.ts, row.node, part, strip_log_prefix(reason), name=name)


def _with_devices(troubles: list[DeviceError]) -> Iterator[DeviceError]:
    """What an agent says in the seconds in which its device failed is said of the device."""
    devices = [trouble for trouble in troubles if trouble.part == "device"]
    for trouble in sorted(troubles, key=lambda one: (unknown_first(one.ts), one.event)):
        subject = trouble
        if trouble.part == "agent" and trouble.ts is not None:
            near = (d for d in devices if d.node == trouble.node and are_near(d.ts, trouble.ts, OUTPUT_DELAY_S))
            subject = next(near, trouble)
        yield trouble._replace(part=subject.part, name=subject.name)


def _is_only_device(store: Store, error: DeviceError) -> bool:
    """Return whether the logs name no other disk of sbd, or no other fencing device."""
    events = store.events("sbd.*" if error.part == "sbd-disk" else "fencing.device_*")
    return error.part == "sbd-watchdog" or len({event.fields.get("device") for event in events} - {None}) <= 1


def _is_sbd_unused(store: Store, node: str) -> bool:
    """Return whether the CIB fences without sbd, and nothing shows that it ever worked, has a disk or was waited for.

    `have-watchdog=false` alone proves nothing: the DC also writes that when its sbd has failed.
    """
    if (cib := load_latest_cib(store)) is None or cib.properties.flag("have-watchdog"):
        return False
    kinds = {one.kind for one in read_devices(cib).values() if not one.unused_because}
    has_disk = any(row.value for row in store.settings("pacemaker.env", "SBD_DEVICE"))
    signs = [*store.events("sbd.watchdog_used", "sbd.disk_failed"), *store.events("unit.dependency_failed", node=node)]
    return bool(kinds & {"power", "storage"}) and not kinds & {"sbd", "watchdog"} and not has_disk and not signs


def _was_needed(group: list[DeviceError], failed: list[float]) -> bool:
    """Return whether a fencing failed during these errors or soon after."""
    at = group[0].ts
    return at is not None and any(at - 60 <= ts <= (group[-1].ts or at) + DEVICE_NEEDED_S for ts in failed)


def _quote_output(group: list[DeviceError]) -> Finding:
    first, last = group[0], group[-1]
    lead, quote = f"On {first.node}, {first.what} wrote to stderr at {clock(first.ts)}", first.why.rstrip(".!")
    return Finding(
        first.node,
        f"{lead}, which alone does not show whether the operation failed: {quote}.",
        at=first.ts,
        until=last.ts if last.ts != first.ts else None,
        evidence=tuple(one.event for one in group[:MAX_COURSE_LINES]),
        explanation=ONLY_OUTPUT,
        confidence=0.5,
        variant=ONLY_QUOTED,
        quote=quote,
        lead=f"{lead}.",
    )


def _finding(store: Store, group: list[DeviceError], failed: list[float]) -> Finding:
    first, last = group[0], group[-1]
    at = first.ts
    needed = _was_needed(group, failed)
    attempts = 1 + sum(measure_gap(one.ts, later.ts) > OUTPUT_DELAY_S for one, later in pairwise(group))
    count = f" ({times(attempts)})" if attempts > 1 else ""
    disk = next((one.disk for one in group if one.disk), None)
    why = _choose_reason(group)
    extent = measure_extent(store, first.node, (one.ts for one in group))
    when = f" {extent.describe(at, last.ts)}" if at is not None else ""
    is_lasting = extent.at_end and _is_only_device(store, first)
    return Finding(
        first.node,
        f"{first.node} could not use {first.what}{when}{count}: {why.rstrip('.!')}.",
        at=at,
        until=last.ts if last.ts != at else None,
        evidence=tuple(one.event for one in group[:MAX_COURSE_LINES]),
        severity="error" if needed or is_lasting or first.part == "proxmox-watchdog" else None,
        explanation=NEEDED_THEN if needed else "",
        advice=_choose_advice(group, has_start_failed=False),
        confidence=0.9 if len(group) > 1 else 0.7,
        extra={"unusable": first.what} | ({"device": disk} if disk else {}),
        daemon="sbd" if first.part in SBD_PARTS else "",
        variant="unfenceable" if is_lasting and not needed and first.part == "sbd-disk" else "",
    )


def detect_last(store: Store, evidence: Container[Proof]) -> Iterator[Candidate]:
    """Report the last exception of a fence agent in a paste, at whatever level it was logged."""
    agents = {one: one.speaker or name_speaker(one.text) for one in read_short_input(store) if find_exception(one)}
    own = [one for one, agent in agents.items() if agent.startswith("fence_") and one.proof not in evidence]
    for record in own[-1:]:
        quote = shorten_quote(find_exception(record))
        place = f" on {record.node} at {clock(record.ts)}" if record.node else ""
        finding = Finding(
            record.node,
            f"{agents[record]} crashed{place}, so its device may not be able to fence: {quote}.",
            at=record.ts,
            evidence=(record.proof,),
            severity="error",
            quote=quote,
            extra={"fence agent": agents[record]},
        )
        yield Candidate(finding, Origin.LINE, MergeRule(("FEN60",), "fault", EPISODE_GAP_S, EPISODE_GAP_S))


def _choose_reason(group: list[DeviceError]) -> str:
    first = group[0]
    why = next((one.why for one in group if not one.why.startswith("Servant")), first.why)
    at_once = (one.why for one in group if measure_gap(first.ts, one.ts) <= OUTPUT_DELAY_S and SPECIFIC.search(one.why))
    return max(at_once, key=len, default=why)  # the system's own answer says more than that the agent failed


def _choose_advice(group: list[DeviceError], *, has_start_failed: bool) -> str:
    """Return the advice for a part of sbd; nothing where that of the page holds."""
    if "fencing message" in _choose_reason(group):
        return get_advice("FEN608", "old-message")
    if group[0].part == "sbd-disk":
        return get_advice("FEN608", "no-disk-at-start" if has_start_failed else "disk-lost")
    return get_advice("FEN608", "no-watchdog") if group[0].part == "sbd-watchdog" else ""
