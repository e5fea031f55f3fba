"""The kernel killed a process because memory had run out.

## What it finds
`Out of memory: Kill(ed) process` of the kernel and `killed by the OOM killer` of systemd. Kills within a minute on
one node are one finding; cluster daemons are named first. Another program that reached the limit of its own control
group is a warning: the node itself had memory left. Where no cluster daemon was killed and the node's cluster logs
have no fault around that time, it is only information.
Where the logs have the kernel's table of tasks, the program that used the memory up is named: a scheduled job that
held a tenth of it, or else the largest program if it held 30 %. The shares are resident pages, of the usable memory:
the RAM without what the kernel has reserved.

## Why it matters
If a cluster daemon was killed, the node may be fenced or its services are recovered elsewhere. Even if another
process was killed, monitors and the token may have timed out in the minutes before, because nothing ran in time.

## What to do
1. [changes] Find out which process used the memory of <node>. [reads] The kernel lists the processes just before that
   line:
   @read-oom-report
   Limit that service (`MemoryMax=`), or give the host more memory.
2. Protect Corosync with `OOMScoreAdjust=-1000` in a drop-in. Do not set it for any service that starts the resources,
   because they would inherit it, including the resource that used the memory. Edit the unit:
   @edit-unit unit=corosync
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import BURST_GAP_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.episodes import fill_in_node
from pcmklog.state.virtual_time import fill_in_times, get_real_time
from pcmklog.store import Store
from pcmklog.words import clock, duration, listing, times

MAX_SEARCHED = 20  # of so many findings, the latest, the table of tasks is read
MAX_HOLDERS = 3
STARTERS = {"cron": "cron", "anacron": "anacron"}
UNNAMED = "an unnamed node"
OURS = "The node may be fenced, or its services are recovered on another node, because a cluster daemon was killed."
OTHER = (
    "No cluster daemon was killed, but monitors and the token may have timed out in the minutes before, because the "
    "machine was short of memory."
)
CONTAINED = "Only programs with this memory limit are affected; a service that the cluster manages may have failed."
LIMITED = ("Memory cgroup", "CONSTRAINT_MEMCG")
KINDS = ("kernel.oom_killed", "kernel.oom_invoked", "unit.oom_killed")


@rule("SYS951", "oom-kill", "critical", reads=(*KINDS, "kernel.booted", "unit.started"))
def oom_kill(store: Store) -> Iterator[Finding]:
    """Report processes killed for lack of memory; a node's kills in close succession are one finding."""
    episodes = split_episodes(store, fill_in_node(fill_in_times(store.events(*KINDS)), UNNAMED), BURST_GAP_S)
    found = [_finding(node, [e for e in group if e.kind != "kernel.oom_invoked"], group) for node, group in episodes]
    found.sort(key=lambda one: (not one.variant, unknown_first(one.at)))
    yield from found[:-MAX_SEARCHED]
    yield from (_add_holders(store, one) for one in found[-MAX_SEARCHED:])


def _add_holders(store: Store, found: Finding) -> Finding:
    """Return a finding with who held the memory of its node, if the logs show that."""
    from pcmklog.state.nodes.ends.memory import read_holders, select_driver  # noqa: PLC0415 - only after a kill

    if found.variant or not (found.node and found.at and (holders := read_holders(store, found.node, found.at))):
        return found
    driver = select_driver(holders)
    others = [one for one in holders if one is not driver][: MAX_HOLDERS - bool(driver)]
    extra = {"others": ", ".join(f"{one.program} {one.share * 100:.0f} %" for one in others) or "none"}
    if driver is None:
        return replace(found, variant="no-large-program", extra=extra, evidence=(*found.evidence, holders[0].proof))
    extra |= {"program": driver.program, "share": f"{driver.share * 100:.0f} %"}
    evidence = (*found.evidence, driver.proof)
    if (job := driver.job) is None:
        return replace(found, variant="large-program", extra=extra, evidence=evidence)
    starter = STARTERS.get(job.kind, "systemd")
    extra |= {"job": job.name, "starter": starter, "age": duration(found.at - job.began)}
    return replace(found, variant="large-job", extra=extra, evidence=(*evidence, job.proof))


def _finding(node: str, killed: Sequence[Event], group: Sequence[Event]) -> Finding:
    each: dict[str | int, list[Event]] = {}  # the kernel tells of one process in up to three lines
    kernel = TimeIndex(event for event in killed if event.kind == "kernel.oom_killed")
    echoes = {e.id: e.fields.get("unit", "") for e in killed if _is_echo(kernel, e)}
    for event in (event for event in killed if event.id not in echoes):
        each.setdefault(event.fields.get("pid") or event.id, []).append(event)
    told = [lines[0] for lines in each.values()] or group
    names = [event.fields.get("program") or event.fields.get("unit") or "a process" for event in told]
    ours = [name for name in names if daemons.is_needed(name) or name.startswith(("corosync", "pacemaker"))]
    first, last = told[0], group[-1]
    count = f" ({times(len(told))})" if len(told) > 1 else ""
    units = [unit for unit in echoes.values() if unit and unit.partition(".")[0] not in names]
    count = count or (f" ({units[0]})" if units else "")
    limited = bool(killed) and all(any(word in e.text for e in lines for word in LIMITED) for lines in each.values())
    at = clock(get_real_time(first.ts))
    if limited:
        lost = f"The kernel killed {listing(ours or names)} on {node} at {at}{count}"
        title = f"{lost}: its control group had no memory left."
    elif killed:
        title = f"{_who(node)} ran out of memory at {at}: the kernel killed {listing(ours or names)}{count}."
    else:
        title = f"{_who(node)} ran out of memory at {at}: {listing(names)} could not get any."
        ours = []
    return Finding(
        node if node != UNNAMED else None,
        title,
        at=get_real_time(first.ts),
        until=get_real_time(last.ts) if last.ts != first.ts else None,
        evidence=tuple(dict.fromkeys(event.id for event in (*told, *killed, *group)))[:MAX_COURSE_LINES],
        severity="warning" if limited and not ours else None,
        explanation=OURS if ours else CONTAINED if limited else OTHER,
        variant="own-limit" if limited else "",
    )


def _is_echo(kernel: TimeIndex, event: Event) -> bool:
    """Whether systemd names the unit of a process that the kernel has just killed, or later the slice above it."""
    lag = BURST_GAP_S if event.fields.get("unit", "").endswith(".slice") else 2
    return event.kind == "unit.oom_killed" and bool(kernel.around(event.node or "", event.ts, before=lag, after=2))


def _who(node: str) -> str:
    return "A node" if node == UNNAMED else node
