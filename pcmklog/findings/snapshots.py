"""Faults that status output shows and no log line: findings under the codes of the rules that would find them in logs.

`pcs status` keeps failed operations and fencing long after the logs were rotated away.  What a finding from the logs
says already is not said again.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from pcmklog.findings import answered, guests
from pcmklog.findings.answered import sentence, shown
from pcmklog.model import Finding
from pcmklog.rule import Rule
from pcmklog.rules._operations import PLACES, often, remedy
from pcmklog.rules._snapshots import Stated, stated
from pcmklog.rules.membership.mem414_member_not_active import LOGGED
from pcmklog.rules.resources.rsc810_resource_not_running import by_snapshot, down
from pcmklog.sequences.coverage import coverage
from pcmklog.state.fence_agents import is_device
from pcmklog.state.mounts import is_busy
from pcmklog.store import Store
from pcmklog.words import clock, listing

GRAVE = ("critical", "error")
EPISODE = 300.0  # seconds without a further failure that end an episode
NEAR = 600.0  # seconds between a log's words for a fault and those of a status
DAY = 86400.0
PASSING = (("quorum", "no DC"), ("release", "differs"), ("instance", "missing"))
STILL_UP = re.compile(r"\bonline\b")
QUARTER = 900.0  # seconds: zones differ by quarters of an hour
AT_ONCE = 5.0
CODES = {"stop": "RSC801", "monitor": "RSC803", "probe": "RSC803"}
DOING = {
    "start": "be started", "stop": "be stopped", "promote": "be promoted", "demote": "be demoted",
    "migrate_to": "be migrated away", "migrate_from": "be migrated", "migrate": "be migrated", "probe": "be probed",
}  # fmt: skip
# Findings of the logs that say why a node is gone, and why a daemon is.
LOST = ("MEM407", "MEM402", "ORD109", "ORD101", "FEN601", "FEN604", "FEN606", "SYS955", "MEM408")
DIED = ("ORD", "FRK", "CFG701", "VER308", "FEN604")
FAILED = ("RSC803", "{name} was in the state FAILED{where}", ("RSC80",))
HA = ("RSC802", "Proxmox HA gave up on {name}{where} (error state)", ("RSC801", "RSC802"))
GIVEN_UP = {  # by tool: code, title, and the codes under which logs may have told it
    "crm_mon": FAILED,
    "pcs status": FAILED,
    "crm status": FAILED,
    "clustat": ("RSC801", "{name} failed and could not be stopped", ("RSC801",)),
    "ha-manager status": HA,
    "ha-manager": HA,
}
REPLICAS = {
    "no quorum": "{names} had no quorum{where}, and could not be written there",
    "suspended": "I/O on {names} was suspended{where}",
    "no data": "{names} had no usable copy{where}",
    "no disk": "{names} did not use the local disk{where}",
    "standalone": "{names} {were} not replicated{where}: the connection to {peers} was StandAlone",
    "cut off": "{names} {were} not connected to {peers}{where}",
    "behind": "{names} {were} not up to date{where}",
}
MILD = ("cut off", "behind")
PROCESS = {
    "exit-code": "FRK204",
    "signal": "FRK203",
    "core-dump": "FRK203",
    "timeout": "ORD107",
    "start": "ORD107",
    "dependency": "ORD113",
    "stop": "ORD108",
    "stopped": "FRK204",
}


def findings(store: Store, checks: Sequence[Rule], found: Sequence[Finding]) -> list[Finding]:
    """What is to be added to the findings of the logs, for the rules that were chosen."""
    rules = {check.code: check for check in checks}
    added: list[Finding] = []
    for finding, same in _all(store):
        rule = rules.get(finding.code)
        if rule is None or any(_says(one, finding, same) for one in (*found, *added)):
            continue
        # A node may be unclean because it never started well: what its logs say of that is the fault.
        if finding.code == "MEM407" and any(_says(one, finding, ("",)) for one in found if one.severity in GRAVE):
            continue
        added.append(rule.complete(store, finding))
    return added


def _says(one: Finding, new: Finding, same: Sequence[str]) -> bool:
    """Whether a finding says what a new one would: of the same node, and not long before or after it."""
    if not one.code.startswith(tuple(same)):
        return False
    if new.node is not None and _short(new.node) not in {_short(name) for name in (one.node, *one.nodes) if name}:
        return False
    if new.code.startswith("RSC") and not any(name in one.title for name in new.extra.get("resources", "").split()):
        return False
    if one.at is None or new.at is None:
        return True
    # `systemctl status` names year and zone, the log lines below it do not: one moment may have two times.
    if "unit" in new.extra and abs((one.at - new.at + QUARTER / 2) % QUARTER - QUARTER / 2) <= AT_ONCE:
        return True
    # A node that was lost stays so until somebody brings it back: the status may be taken hours later.
    before = NEAR if new.code.startswith("RSC") else DAY
    return one.at - NEAR <= new.at <= (one.until or one.at) + before


def _short(name: str) -> str:
    """The name without its domain; an address is whole."""
    return name if name[:1].isdigit() else name.partition(".")[0]


def _all(store: Store) -> Iterator[tuple[Finding, Sequence[str]]]:
    """Each fault with the codes under which logs may have told it."""
    facts = [fact for fact in guests.named(stated(store)) if not _is_told_by_logs(store, fact)]
    for finding in _operations(store, facts):
        yield finding, (finding.code,)
    tried = {(fact.snapshot, fact.name) for fact in facts if fact.subject == "operation"}
    fencing = {(fact.snapshot, fact.name, fact.state) for fact in facts if fact.subject == "fencing"}
    pending = {one[:2] for one in fencing if one[2] == "pending" and (*one[:2], "failed") not in fencing}
    for fact in sorted(facts, key=lambda fact: fact.action == "dependency"):  # what could not start comes first
        if fact.subject == "quorum" and fact.state == "no":
            yield from _quorum(store, fact)
        elif fact.subject == "resource" and fact.state in ("failed", "blocked") and fact.tool in GIVEN_UP:
            if (fact.snapshot, fact.name) not in tried:
                yield _given_up(fact)
        elif fact.state == "unclean" and STILL_UP.search(fact.said) and (fact.snapshot, fact.name) in pending:
            yield shown("FEN601", fact.name, f"{fact.name} was being fenced, and was still online", fact), ("FEN",)
        else:
            yield from _told(fact)
    devices = _devices(facts)
    for group in by_snapshot(store):
        yield from _no_device(group)
        yield from answered.invalid(group)
        yield from _replicas(group, devices)


def _is_told_by_logs(store: Store, fact: Stated) -> bool:
    """Whether logs would say it, and why: a cluster without a DC, and what the scheduler thinks of a node or resource.

    Both are normal while a cluster starts.
    """
    passing = (fact.subject, fact.state) in PASSING or (
        fact.tool == "crm_verify" and fact.subject in ("node", "operation", "failures", "resource")
    )
    return passing and bool(store.rows(LOGGED))


def _told(fact: Stated) -> Iterator[tuple[Finding, Sequence[str]]]:
    """What one line of status output says by itself."""
    if fact.subject == "node" and fact.state == "unclean":
        yield _unclean(fact)
    elif fact.subject == "fencing":
        yield from _fencing(fact)
    elif fact.subject == "link" and fact.state in ("faulty", "down"):
        link = f"Link {fact.name}" if fact.name else "A link"
        to = f" to node {fact.node}" if fact.node else ""
        title = f"{link}{to} was {fact.state}{f' on {fact.host}' if fact.host else ''}"
        yield shown("MEM404", None, title, fact), ("MEM404", "MEM407", "MEM402", "MEM408")
    elif fact.subject == "unit" and fact.state == "failed":
        yield _unit(fact), DIED
    else:
        yield from answered.told(fact)


def _quorum(store: Store, fact: Stated) -> Iterator[tuple[Finding, Sequence[str]]]:
    """Lost quorum, unless the host's logs of that time speak of it: they say whether it was lost or not yet there."""
    told = fact.host is not None and any(store.events("quorum.*", node=fact.host))
    if not told or fact.taken is None or not coverage(store).shows(fact.taken or 0.0, 0.0, fact.host or ""):
        votes = f" ({fact.said})" if fact.said.endswith("votes") else ""
        where = f"{fact.host} had" if fact.host else "The partition had"
        yield shown("QRM501", fact.host, f"{where} no quorum{votes}", fact), ("QRM501", "QRM502")


def _unclean(fact: Stated) -> tuple[Finding, Sequence[str]]:
    """A node that has to be fenced: lost, or online with a resource that could not be stopped."""
    if STILL_UP.search(fact.said):
        return shown("FEN602", fact.name, f"{fact.name} had to be fenced, and was still online", fact), ("FEN",)
    return shown("MEM407", fact.name, f"{fact.name} was offline and unclean", fact), LOST


def _operations(store: Store, facts: Iterable[Stated]) -> Iterator[Finding]:
    """Failed operations by node and episode, as the rules tell those of the logs."""
    groups: dict[tuple[str, str, str], list[list[Stated]]] = {}
    for fact in sorted((f for f in facts if f.subject == "operation"), key=lambda f: (f.ts is None, f.ts or 0.0)):
        timed_out = fact.state == "timed out" and fact.action != "stop"
        code = "RSC804" if timed_out else CODES.get(fact.action, "RSC802")
        node = fact.node or fact.host or ""  # what a person tried ran where it was typed
        mine = groups.setdefault((code, node, fact.action), [])
        last = mine[-1][-1].ts if mine else None
        if mine and (fact.ts is None or last is None or fact.ts - last < EPISODE):
            mine[-1].append(fact)
        else:
            mine.append([fact])
    for (code, node, _), episodes in groups.items():
        for group in episodes:
            fences = all(is_device(store, fact.name) for fact in group)
            busy = all(fact.action == "stop" and is_busy(store, fact.name, _why(fact, code)) for fact in group)
            advice = remedy([f.said for f in group], [f.action for f in group], fences=fences, busy=busy)
            yield replace(_episode(code, node, group), advice=advice)


def _episode(code: str, node: str, group: list[Stated]) -> Finding:
    first, last = group[0], group[-1]
    every = dict.fromkeys(fact.name for fact in group)
    names = listing(every)
    reason = next(filter(None, (_why(fact, code) for fact in group)), "")
    kinds = dict.fromkeys((fact.name, fact.action, fact.ts) for fact in group)
    count = often(name for name, *_ in kinds)
    if code == "RSC804":
        what = f"The {first.action.replace('_', ' ')} of {names} timed out"
    elif code == "RSC803" and first.action == "monitor":
        what = f"The monitor of {names} failed"
    else:
        what = f"{names} could not {DOING.get(first.action, 'complete ' + first.action)}"
    when = f" at {clock(first.ts)}" if first.ts is not None else ""
    place = PLACES.get(first.action, "on") if code == "RSC802" else "on"
    return Finding(
        node or None,
        f"{sentence(what)}{f' {place} {node}' if node else ''}{when}{count}{f': {reason}' if reason else ''}.",
        at=first.ts,
        until=last.ts if last.ts != first.ts else None,
        evidence=tuple(dict.fromkeys(fact.proof for fact in group)),
        nodes=(node,) if node else (),
        confidence=0.85,
        code=code,
        extra={
            "resources": " ".join(dict.fromkeys(fact.name for fact in group)),
            "resource": first.name,
            **guests.placeholders(first.name),
        },
    )


def _why(fact: Stated, code: str) -> str:
    """Why an operation failed; that it failed is no reason."""
    if fact.reason or (
        fact.said not in ("error", "unknown error", "unknown exec error") and fact.name not in fact.said
    ):
        return (fact.reason or fact.said).rstrip(".! ")
    return "timed out" if fact.state == "timed out" and code != "RSC804" else ""


def _fencing(fact: Stated) -> Iterator[tuple[Finding, Sequence[str]]]:
    """Fencing as its history has it; what is older than a day is not what the status was taken for."""
    if fact.ts is not None and fact.taken is not None and fact.taken - fact.ts > DAY:
        return
    by = f" by {fact.node}" if fact.node else ""
    name = f"node {fact.name}" if fact.name.isdigit() else fact.name
    if fact.state.startswith("failed"):
        later = "; a later attempt succeeded" if "successful" in fact.state else ""
        why = f" ({fact.reason})" if fact.reason else ""
        severity = "warning" if later else None
        yield (
            shown("FEN602", fact.name, f"Fencing of {name}{by} failed{why}{later}", fact, severity=severity),
            ("FEN602",),
        )
    elif fact.state == "successful" and fact.action not in ("on", "unfencing", "list", "status", "monitor"):
        by_hand = "stonith_admin" in fact.said
        title = f"{name} was fenced ({fact.action}){by}{' by hand' if by_hand else ''}"
        yield shown("FEN601", fact.name, title, fact, severity="info" if by_hand else None), ("FEN601",)
    elif fact.state == "pending":
        yield (
            shown("FEN602", fact.name, f"Fencing of {name}{by} had not finished", fact, severity="warning"),
            ("FEN",),
        )


def _given_up(fact: Stated) -> tuple[Finding, Sequence[str]]:
    """A service that its manager leaves alone until somebody looks after it."""
    code, what, same = GIVEN_UP[fact.tool]
    node = fact.reason or fact.node
    found = shown(code, node, what.format(name=fact.name, where=f" on {node}" if node else ""), fact)
    extra = {"resources": fact.name, "resource": fact.name, **guests.placeholders(fact.name)}
    return replace(found, extra=extra), same


def _devices(facts: Iterable[Stated]) -> dict[str, str]:
    """The resources of DRBD devices such as `drbd0`, as far as one output names them: /proc/drbd does not."""
    names: dict[str, set[str]] = {}
    for fact in facts:
        if fact.subject == "replica" and fact.action and fact.name != fact.action:
            names.setdefault(fact.action, set()).add(fact.name)
    return {device: known.pop() for device, known in names.items() if len(known) == 1}


def _replicas(facts: list[Stated], devices: Mapping[str, str]) -> Iterator[tuple[Finding, Sequence[str]]]:
    """Copies of DRBD resources that were not as they should be; those with the same trouble are one finding."""
    groups: dict[tuple[str, str, str], list[Stated]] = {}
    for fact in facts:
        if fact.subject == "replica" and fact.state in REPLICAS:
            groups.setdefault((fact.state, fact.reason, fact.node or fact.host or ""), []).append(fact)
    for (state, peers, node), group in groups.items():
        names = list(dict.fromkeys(devices.get(fact.name, fact.name) for fact in group))
        many = "s" if len(names) > 1 else ""
        what = REPLICAS[state].format(
            names=f"DRBD resource{many} {listing(names)}" if names[0] else "a DRBD resource",
            were="were" if many else "was", where=f" on {node}" if node else "",
            peers=listing(peers.split()) or "its peer",
        )  # fmt: skip
        severity = "warning" if state in MILD else None
        found = shown("RSC812", node, what[0].upper() + what[1:], group[0], severity=severity)
        evidence = tuple(fact.proof for fact in group[:12])
        extra = {"resources": " ".join(names), "resource": names[0]}
        why, advice = answered.remedy("copy", state)
        found = replace(found, evidence=evidence, extra=extra, explanation=why, advice=advice)
        yield found, ("RSC809", "RSC812")


def _unit(fact: Stated) -> Finding:
    """A daemon whose unit systemd calls failed, by how its process ended."""
    node = f" on {fact.host}" if fact.host else ""
    how = f" ({', '.join(part for part in (fact.action, fact.reason) if part)})" if fact.action else ""
    what = f"{fact.name} failed{node}{how}"
    if fact.action == "start":
        what = f"{fact.name} could not be started{node}{f': {fact.reason}' if fact.reason else ''}"
    elif fact.action == "stop":
        what = f"{fact.name} could not be stopped{node}"
    elif fact.action == "stopped":
        what = f"{fact.name} had terminated unexpectedly{node}"
    elif fact.action == "dependency":
        what = f"{fact.name} was not started{node}, because a unit that it requires could not be started"
    found = shown(PROCESS.get(fact.action, "FRK204"), fact.host, what, fact)
    return replace(found, extra={"unit": fact.name})


def _no_device(facts: list[Stated]) -> Iterator[tuple[Finding, Sequence[str]]]:
    """Fencing is wanted by the configuration, but there is no device: the cluster starts no resource."""
    for fact in facts:
        if fact.subject == "warning" and fact.name == "no fencing device":
            stopped = down(facts)
            names = listing(dict.fromkeys(one.name for one in stopped[:3]))
            needed = bool(stopped) or any(one.subject == "node" and one.state == "unclean" for one in facts)
            effect = f"; {names} cannot start without one" if stopped else ""
            title = f"Fencing is enabled, but no fencing device is configured{effect}"
            yield shown("FEN603", None, title, fact, severity=None if needed else "warning"), ("FEN603",)
