"""A shutdown hung, or was completed by force only.

## What it finds
A shutdown of Pacemaker or Corosync in which a daemon did not stop (`Still waiting for`) or was killed (`not
terminating in a timely manner`), the controller's escalation timer expired, a resource could not be stopped (`Cannot
shut down ... because of`), or systemd's stop timeout expired; and a shutdown that was not complete long before the
log ends. Where it waits for a resource whose stop failed or has not ended, the finding names that resource; status
output that shows the shutdown beside a failed stop is enough. A shutdown that only took long because resources stop
slowly is information. A Corosync that waits for Pacemaker is ORD102. Status output can also show an unmanaged member of
a group, which keeps the members before it from being stopped. If an excerpt has no other sign of a stall, its lines
must continue for five minutes after Pacemaker began to shut down.

## Why it matters
The resources of the node are unavailable until the shutdown is complete: no other node may start them. If the node is
killed now, it must be fenced first.

## What to do
1. [asks] [premise: daemons-remain] Check which resource or daemon does not stop on <node>:
   @show-status
   @list-daemons
2. [goal: hung-shutdown] the shutdown of <node> is complete, and no resource is left running there.
3. [changes: enable-fencing] Give the stop operation a sufficient timeout, and configure fencing: it recovers from
   failed stops automatically.
4. [interrupts] The plugin with `ver: 0` does not kill a controller that hangs: change to `ver: 1`, CMAN or a current
   Corosync. For `ver: 1`, see `pcmklog explain migrate-to-ver-1`.
"""

from collections.abc import Iterator
from dataclasses import replace
from math import inf
from operator import attrgetter

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import find_latest, is_after
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex, index_by_time
from pcmklog.database.rows import group_rows
from pcmklog.detectors.status import FIRST, facts_about, status_candidate, status_finding
from pcmklog.ingest.files.excerpts import is_excerpt, is_paste
from pcmklog.model import EFFECT_AT, IS_OVER, Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.forks._ends import split_series
from pcmklog.rules.forks._failed_units import detect_failed_units
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.run_index import find_last_run, has_pacemaker_started
from pcmklog.state.resources.held_stops import HeldStop, find_failed_stop, find_running_stop, is_fenced, is_given_up
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.state.status.status_facts import Stated
from pcmklog.store import Query, Row, Store
from pcmklog.words import begin_sentence, clock, duration

UNFINISHED_SHUTDOWN_S = 30.0  # for which the log must go on after a stop that has no end
UNFINISHED_IN_EXCERPT_S = 300.0  # the same if somebody chose the last line, and nothing else shows a stall
SLOW_SHUTDOWN_S = 20.0  # from which a stop that ended well is reported
SCHEDULER_REPEAT_S = 1800.0  # the scheduler repeats itself at least every 15 minutes
STOPS = Query(
    requires="life:stopping",
    sql="""
select p.id, p.node, p.role, p.daemon, p.stack, p.stopping, p.ended, p.how, p.stopping_event, p.ended_event,
  coalesce(p.ended, (
    select min(q.began) from life q where q.node = p.node and q.role = p.role and q.began > p.stopping
      and q.id <> p.id
      and q.how not in ('refused', 'unknown')
  )) as over,
  (select max(last_ts) from node where name = p.node) as log_end,
  exists (select 1 from event r where r.node = p.node and r.kind = 'plugin.refused'
    and r.ts >= p.stopping - 1) as refused
from life p
where p.role in ('mcp', 'messaging') and p.stopping is not null and p.how <> 'refused'
order by p.stopping, p.node
""",
)
SIGNS = Query(
    requires="child.* | controller.stop_escalated | controller.resources_active_at_stop | node.shutdown_blocked |"
    " unit.timed_out | unit.killing | resource.timed_out",
    sql="""
select case kind when 'node.shutdown_blocked' then fields->>'node' else node end as node,
  id, ts, kind, text, fields->>'child' as child, fields->>'rsc' as rsc
from event
where ts is not null and (
    kind in ('child.waiting', 'child.forced', 'child.killed_unresponsive', 'child.stop_failed',
      'controller.stop_escalated',
      'controller.resources_active_at_stop', 'node.shutdown_blocked')
    or (kind = 'unit.timed_out' and text not ilike '%start operation%'
      and fields->>'unit' in ('pacemaker.service', 'corosync.service'))
    or (kind = 'unit.killing' and text not like '%on client request%'
      and fields->>'unit' in ('pacemaker.service', 'corosync.service'))
    or id in (select event from resource_operation where kind = 'resource.timed_out' and task = 'stop')
)
order by ts, id
""",
)
STEPS = """
select id, node, ts from event
where kind in ('pacemakerd.signalled', 'pacemakerd.stopping', 'plugin.stopping', 'child.stopping',
  'controller.stop_requested', 'corosync.unloading')
"""
_steps = index_by_time(STEPS)
MOST_STEPS = 15
DROP_IN = compile_lazily(r"/etc/systemd/system/pacemaker\.service\.d/[^/]+\.conf")
STOP_TIMEOUT = compile_lazily(r"Timeout(?:Stop)?Sec ?= ?\d[\w .]*")


@rule(
    "ORD108",
    "shutdown-stalled",
    "error",
    reads=("pacemakerd.stopping", "pacemakerd.stopped", "plugin.stopping", "corosync.unloading", "child.waiting"),
)
def shutdown_stalled(store: Store) -> Iterator[Finding]:
    """Report shutdowns that hung, were forced or did not end."""
    rows = store.rows(SIGNS)
    index = TimeIndex(rows)
    reported: set[int] = set()
    for stop in store.rows(STOPS):
        until = stop.over if stop.over is not None else stop.log_end
        signs = index.between([stop.node], stop.stopping - 1, until + 1)
        whole = stop.role == "mcp" or stop.stack == "plugin-v0"
        if not whole:
            signs = [sign for sign in signs if sign.kind.startswith("unit.") and "corosync" in sign.text]
        endless = _is_endless(store, stop)
        if stop.role == "messaging" and stop.refused:
            continue
        if _serious(signs) or endless or (whole and stop.over is None and is_given_up(store, stop.node, stop.stopping)):
            reported.update(sign.id for sign in signs)
            found = _finding(store, stop, until, signs, endless=endless)
            found = _name_drop_in(store, _name_obstacle(store, found, stop, signs)) if whole else found
            if not _is_only_cut_off(store, found, stop, signs):
                yield _add_end(_date_stall(found, signs), stop, signs)
        elif (
            whole and stop.ended is not None and stop.how == "stopped" and stop.ended - stop.stopping >= SLOW_SHUTDOWN_S
        ):
            yield _slow(store, stop)
    yield from _report_blocked_elsewhere(store, group_rows(rows, "node"), reported)


def _report_blocked_elsewhere(store: Store, told: dict[str, list[Row]], reported: set[int]) -> Iterator[Finding]:
    """Report the blocked shutdowns that only the log of the DC shows."""
    for node, mine in told.items():
        blocked = [sign for sign in mine if sign.kind == "node.shutdown_blocked" and sign.id not in reported]
        for group in split_series(store, blocked, SCHEDULER_REPEAT_S, attrgetter("kind")):
            first, last = group[0], group[-1]
            if not is_fenced(store, node, first.ts, last.ts + UNFINISHED_SHUTDOWN_S):
                found = Finding(node, "", at=first.ts, evidence=tuple(sign.id for sign in group[:MOST_STEPS]))
                held = HeldStop(first.rsc, node, first.ts, first.id)
                is_over = has_pacemaker_started(store, node, last.ts)
                yield _report_failed_stop(found, held, f" at {clock(first.ts)}", is_over=is_over)


def _is_only_cut_off(store: Store, found: Finding, stop: Row, signs: list[Row]) -> bool:
    """Return whether an excerpt merely ends during a shutdown, which may have completed normally after it."""
    waits_for_resources = stop.role == "mcp" or stop.stack == "plugin-v0"  # Corosync alone stops at once
    if found.variant or _serious(signs) or not (waits_for_resources and is_paste(store)):
        return False
    return not find_coverage(store).covers(stop.stopping, UNFINISHED_IN_EXCERPT_S, stop.node)


def _date_stall(found: Finding, signs: list[Row]) -> Finding:
    """Return the finding with the time of the timeout or failure that stalled the shutdown, or that cut it short."""
    is_cut_short = found.variant in ("killed", "killed-in-stop")
    kinds = ("unit.timed_out", "unit.killing") if is_cut_short else ("resource.timed_out", "node.shutdown_blocked")
    at = next((sign.ts for sign in signs if sign.kind in kinds), None)
    if at is None or found.at is None or at <= found.at:
        return found
    return replace(found, extra={**found.extra, EFFECT_AT: str(at)})


def _add_end(found: Finding, stop: Row, signs: list[Row]) -> Finding:
    """Return the finding with the end of a shutdown that only had to wait, and then completed without force."""
    has_only_waited = bool(signs) and all(sign.kind == "child.waiting" for sign in signs) and not found.resources
    if not has_only_waited or stop.how != "stopped" or stop.ended is None:
        return found
    title = f"{found.title} The shutdown was complete at {clock(stop.ended)}."
    return replace(found, title=title, extra={**found.extra, IS_OVER: "yes"})


def _is_endless(store: Store, stop: Row) -> bool:
    """Return whether the log goes on without the end of a stop, unless all daemons fell silent as Corosync ended."""
    if stop.over is not None or not find_coverage(store).covers(stop.stopping, UNFINISHED_SHUTDOWN_S, stop.node):
        return False
    corosync = find_last_run(store, stop.node, MESSAGING, stop.stopping)
    return not (corosync and corosync.ended and stop.log_end - stop.stopping <= SAME_MOMENT_S)


def _name_obstacle(store: Store, found: Finding, stop: Row, signs: list[Row]) -> Finding:
    """Return the finding of a shutdown of Pacemaker with the resource or daemon that held it up."""
    node, until, is_over = stop.node, found.until or stop.stopping, stop.over is not None
    named = (HeldStop(one.rsc, node, one.ts, one.id) for one in signs if one.kind == "node.shutdown_blocked")
    failed = next(named, None) or find_failed_stop(store, node, stop.stopping, until)
    if failed and not is_fenced(store, node, stop.stopping, until):
        found = _report_failed_stop(found, failed, f" at {clock(stop.stopping)}", is_over=is_over)
        ends = (sign.ts for sign in signs if sign.kind == "controller.stop_escalated")
        escalation = (
            f" The wait ended at {clock(at)}, when shutdown-escalation expired." if (at := next(ends, None)) else ""
        )
        return replace(found, title=found.title + escalation)
    if any(sign.kind == "resource.timed_out" for sign in signs):
        return found
    running = find_running_stop(store, node, stop.stopping, until)
    is_killed = any(sign.kind.startswith("unit.") for sign in signs)
    if running and running.ts is not None and (is_killed or until - running.ts >= SLOW_SHUTDOWN_S):
        verb = "was cut short" if is_killed else "hung"
        end = "when systemd's stop timeout expired" if is_killed else f"after {duration(until - running.ts)}"
        return replace(
            found,
            title=f"The shutdown of Pacemaker on {node} at {clock(stop.stopping)} {verb}. "
            f"The stop of {running.resource} had not finished {end}.",
            evidence=tuple(dict.fromkeys((*found.evidence[:1], running.proof, *found.evidence))),
            extra={"resource": running.resource},
            variant="killed-in-stop" if is_killed else "running-stop",
        )
    children = [sign.child for sign in signs if sign.kind.startswith("child.") and sign.child]
    if hung := next((name for name in children if daemons.get_role(name) != "controller"), None):
        return replace(found, extra={"daemon": hung}, variant="daemon-killed" if is_over else "daemon")
    if is_killed:
        return replace(found, variant="killed")
    return replace(found, variant="plugin-v0" if stop.stack == "plugin-v0" else "controller") if signs else found


def _name_drop_in(store: Store, found: Finding) -> Finding:
    """Return the finding of a shutdown that systemd cut short with the drop-in that sets its timeout, if any."""
    if found.variant not in ("killed", "killed-in-stop"):
        return found
    files = read_etc_files(store, found.node, lambda path: bool(DROP_IN.fullmatch(path)))
    settings = [(path, line) for path in sorted(files) for line in files[path] if STOP_TIMEOUT.fullmatch(line.text)]
    ends = (find_latest(gone.booted, gone.fenced) for gone in read_absences(store) if gone.node == found.node)
    has_booted = any(is_after(end, found.at) for end in ends)
    if not settings:
        return replace(found, advice=get_advice("ORD108", "killed-and-reset")) if has_booted else found
    path, line = settings[-1]
    return replace(
        found,
        title=f"{found.title.removesuffix('.')} ({line.text} in {path}).",
        evidence=(*found.evidence[:2], line.proof, *found.evidence[2:]),
        extra={**found.extra, "path": path},
        advice=get_advice("ORD108", "short-timeout-and-reset" if has_booted else "short-timeout"),
    )


def _report_failed_stop(found: Finding, held: HeldStop, when: str, *, is_over: bool) -> Finding:
    """Return a finding as that of a shutdown that waits for a failed stop; while it does, that is the harm."""
    where = f" on {found.node}" if found.node else ""
    waits = "waited" if is_over else "is waiting"
    return replace(
        found,
        title=f"Pacemaker{where} hung{when}. Its shutdown {waits} for {held.resource}, which could not be stopped.",
        evidence=tuple(dict.fromkeys((*found.evidence[:1], held.proof, *found.evidence))),
        severity=None if is_over else "critical",
        resources=(held.resource,),
        extra={"resource": held.resource},
        variant="failed-stop-over" if is_over else "failed-stop",
    )


def _serious(signs: list[Row]) -> bool:
    """Resources that were left active are the result of a stop that was cut short, and no proof alone."""
    return any(sign.kind != "controller.resources_active_at_stop" for sign in signs)


def _finding(store: Store, stop: Row, until: float, signs: list[Row], *, endless: bool) -> Finding:
    reason = _reason(signs)
    is_silent = endless and until - stop.stopping < UNFINISHED_SHUTDOWN_S  # only the lines of other programs go on
    last = find_coverage(store).find_end(stop.node) if is_silent else None
    took = duration((last or until) - stop.stopping)
    end = f"had not finished after {took}" if endless else f"took {took} to finish"
    course = f"hung. {begin_sentence(reason)}" if reason else f"hung and {end}"
    return Finding(
        stop.node,
        f"The shutdown of {_name(stop)} on {stop.node} at {clock(stop.stopping)} {course}.",
        at=stop.stopping,
        until=until if until > stop.stopping else None,
        evidence=_proofs(store, stop, [sign.id for sign in signs]),
        extra={"stalled service": _name(stop)},
    )


def _reason(signs: list[Row]) -> str:
    """The strongest sign as half a sentence."""
    words = {
        "node.shutdown_blocked": "{rsc} could not be stopped",
        "resource.timed_out": "the stop of {rsc} timed out",
        "child.forced": "{child} did not respond, so it was sent a signal to terminate it",
        "child.killed_unresponsive": "{child} did not respond and was killed",
        "child.waiting": "it had to wait for {child}",
        "controller.stop_escalated": "the controller did not stop until a second signal or its timer forced it to",
    }
    for kind, text in words.items():
        for sign in signs:
            if sign.kind == kind:
                return text.format(rsc=sign.rsc or "a resource", child=sign.child)
    return "systemd's stop timeout expired" if any(sign.kind.startswith("unit.") for sign in signs) else ""


def _slow(store: Store, stop: Row) -> Finding:
    return Finding(
        stop.node,
        f"The shutdown of {_name(stop)} on {stop.node} at {clock(stop.stopping)} "
        f"took {duration(stop.ended - stop.stopping)}.",
        at=stop.stopping,
        until=stop.ended,
        evidence=_proofs(store, stop, []),
        severity="info",
    )


def _name(stop: Row) -> str:
    return "Corosync" if stop.role == "messaging" and stop.stack != "plugin-v0" else "Pacemaker"


def _proofs(store: Store, stop: Row, signs: list[int]) -> tuple[int, ...]:
    steps = [row.id for row in _steps(store).between([stop.node], stop.stopping - 1, stop.stopping + 3)[:MOST_STEPS]]
    own = [event for event in (stop.stopping_event, stop.ended_event) if event is not None]
    return tuple(dict.fromkeys((*signs[:25], *own, *steps)))


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report systemd units that could not be stopped, and a Pacemaker that is stopping beside a failed stop."""
    yield from detect_failed_units(store, "not-stopped")
    for fact in facts_about(store, "unit", "stopping", "deactivating"):
        if fact.name != "pacemaker":
            continue
        since = -inf if fact.at is None or is_excerpt(store) else fact.at - SCHEDULER_REPEAT_S
        held = find_failed_stop(store, fact.host, since) or _find_listed_stop(store, fact.host)
        if held and not has_pacemaker_started(store, held.node, held.ts):
            # The time of the failure is on the clock of the logs; that of the unit may be in another zone.
            found = replace(status_finding(fact, held.node, ""), at=held.ts or fact.at)
            found = _report_failed_stop(found, held, f", according to {fact.tool}", is_over=False)
            candidate = status_candidate(store, fact, found, stage=FIRST)
            yield candidate._replace(merge=candidate.merge._replace(any_zone=True))
        elif member := _find_unmanaged_member(store, fact):
            yield status_candidate(store, fact, _report_unmanaged_member(fact, member), stage=FIRST)


def _find_unmanaged_member(store: Store, stopping: Stated) -> Stated | None:
    """Return an unmanaged group member on a node that is shutting down, if the node's latest status shows one."""
    resources = [one for one in facts_about(store, "resource") if stopping.host in (None, one.node)]
    members = (one for one in facts_about(store, "member", "holds") if stopping.host in (None, one.node))
    return next((one for one in members if resources and one.snapshot == resources[-1].snapshot), None)


def _report_unmanaged_member(stopping: Stated, member: Stated) -> Finding:
    found = status_finding(stopping, member.node, "")
    return replace(
        found,
        title=f"The shutdown of Pacemaker on {member.node} hung. {member.name} is unmanaged. "
        f"{member.action} is in the same group, and can stop only after {member.name}.",
        evidence=(member.proof, *found.evidence),
        extra={"resource": member.name, "earlier member": member.action},
        daemon=stopping.name,
        variant="unmanaged-member",
    )


def _find_listed_stop(store: Store, node: str | None) -> HeldStop | None:
    """Return a failed stop that status output lists."""
    facts = (fact for fact in facts_about(store, "operation") if fact.action == "stop" and node in (None, fact.node))
    return next((HeldStop(fact.name, fact.node, fact.at, fact.proof) for fact in facts), None)
