"""Corosync or CMAN was running, but Pacemaker was not started on that node.

## What it finds
A node whose Corosync or CMAN expects a separate pacemakerd (`ver: 1`, CMAN, Corosync 2 and later) and ran for at
least a minute, or until the end of the log, without any attempt to start Pacemaker, while Pacemaker ran on other
members. Also a Pacemaker that was started more than five minutes after Corosync, or was left out by a boot
because it had just been disabled, or although the boot before had started it. Not reported: a Pacemaker that was
started and failed, or was stopped on request, and a node without a log in which Pacemaker would appear.

Also a node on which not even Corosync was started: by a boot, although the boot before or that of a peer did so or the
logs show the cluster on that node at no time, or within a minute of a `systemctl start`. A unit whose start has not
ended is named. A start that systemd deleted to break an ordering cycle is always reported.

## Why it matters
The node is a member and has a vote, but it runs no resources. The other nodes wait for it in elections.

## What to do
1. @goal node-runs form=pacemaker
2. Enable Pacemaker on <node>, so that it starts at each boot:
   @enable-service unit=pacemaker
3. [reads] If it was enabled and did not run, check for a failed dependency; Pacemaker itself logs nothing about that:
   @show-service unit=pacemaker
4. [changes] After a change of the plugin from `ver: 0` to `ver: 1`, Pacemaker is a separate service and must be
   enabled.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf

from pcmklog.common.times import is_after, unknown_first
from pcmklog.common.windows import BOOT_TO_CLUSTER_S
from pcmklog.database.near import index_by_time
from pcmklog.database.rows import add_columns, coalesce, make_row
from pcmklog.model import Event, Finding, Line
from pcmklog.rule import rule
from pcmklog.state.divergence.jobs import STACK_UNITS, list_new_units
from pcmklog.state.divergence.missed_starts import (
    MissedStart,
    find_end_of_system_log,
    find_start_command,
    list_missed_starts,
    list_unfinished_units,
)
from pcmklog.state.host.actions.activities import read_activities, read_effects
from pcmklog.state.host.boots.boot_spans import BootSpan, list_boot_spans
from pcmklog.state.host.boots.unit_names import describe_unit
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.collected.inventory import find_inventory
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.nodes.left_out import BOOTS
from pcmklog.state.nodes.run_index import RunIndex, list_started_runs, make_run_lookup
from pcmklog.state.nodes.switched_off import find_standing_mask
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.state.sequences.failed_starts import find_failed_start
from pcmklog.state.sequences.readiness import is_pacemaker_seen_by_peer
from pcmklog.state.sequences.units import name_service
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration, listing

PACEMAKER = ("mcp", "cib", "controller", "fencer", "executor", "attrd")
ENABLED, DISABLED, MASKED, UNMASKED = "enabled", "disabled", "masked", "unmasked"  # effects of commands
WITHOUT_PACEMAKER_S = 60.0  # a longer time without Pacemaker is not just a pause between two commands
WITHOUT_PACEMAKER_AT_END_S = 30.0  # the same if the log, or Corosync itself, ends before Pacemaker starts
WITHOUT_DISABLED_PACEMAKER_S = 15.0  # the same if Pacemaker had been disabled
LEFT_OUT_BY_COMMAND_S = 3.0  # the same if a command left Pacemaker out and the logs end, as an idle node is silent
MANY = 3  # messages that nobody took
TICK = 1e-6  # seconds; no stamp tells less
FORGOTTEN_START_S = 300.0  # a start of Pacemaker that comes later still counts as forgotten
PEERS = """
select id, node, began, ended from life
where role in ('mcp', 'controller') and how not in ('refused', 'failed', 'unknown')
"""
_peers = make_run_lookup(PEERS)
COVERED = """
with spoken as (
  select distinct s.node, regexp_extract(s.path, '[^/!]+$') as name
  from raw_event r join source s on s.id = r.source join daemon d on d.name = r.daemon
  where d.role in ('mcp', 'controller', 'cib')
)
select 1 from source own join spoken on spoken.name = regexp_extract(own.path, '[^/!]+$')
where own.node = ? and own.parsed > 0 and spoken.node <> own.node
limit 1
"""
# Where the node's own log ends soon, a peer that tells which processes of the node run would have seen its Pacemaker.
TOLD = Query(
    requires="node.status | join.offer_skipped | plugin.member_new",
    sql="""
select id, fields->>'node' as node, ts from event
where node <> (fields->>'node') and kind in ('node.status', 'join.offer_skipped', 'plugin.member_new')
""",
)
_told = index_by_time(TOLD)
SIGNS = Query(
    requires="plugin.mcp_mode | plugin.send_failed | join.offer_skipped",
    sql="""
select id, if(kind = 'join.offer_skipped', fields->>'node', node) as node, ts,
  case kind when 'plugin.mcp_mode' then 0 when 'join.offer_skipped' then 1 else 2 end as rank
from event where kind in ('plugin.mcp_mode', 'plugin.send_failed', 'join.offer_skipped')
""",
)
_signs = index_by_time(SIGNS)


# Where the logs of no peer are there, the messages of a peer's Pacemaker tell, which nobody takes from the plugin.
UNTAKEN = """
select count(*) as n, min(ts) as first, max(ts) as last from event
where node = ? and kind = 'plugin.send_failed' and text like '%local.%' and ts between ? and ?
"""


@rule("ORD104", "pacemaker-never-started", "error", reads=("corosync.started", "corosync.synced", "plugin.mcp_mode"))
def pacemaker_never_started(store: Store) -> Iterator[Finding]:
    """Report nodes that ran Corosync without Pacemaker while their peers ran both."""
    findings = [*_list_long_omissions(store)]
    yield from findings
    yield from _list_dropped_starts(store, findings)


def _list_dropped_starts(store: Store, reported: Sequence[Finding]) -> Iterator[Finding]:
    """Yield the starts that systemd deleted to break an ordering cycle, however soon somebody made up for them."""
    known = [(finding.node, finding.at or inf) for finding in reported]
    for event in store.events("unit.job_deleted"):
        unit, node, at = event.fields.get("unit"), event.node, event.ts
        if unit not in STACK_UNITS or node is None or at is None or event.pid not in (None, 1):
            continue
        if not any(other == node and -LEFT_OUT_BY_COMMAND_S <= ts - at <= BOOT_TO_CLUSTER_S for other, ts in known):
            known.append((node, at))
            yield _report_dropped_start(store, node, at, event)


def _report_dropped_start(store: Store, node: str, at: float, deletion: Event) -> Finding:
    starts = (run.began for run in read_runs(store) if (run.node, run.role) == (node, "mcp") and run.began)
    started = min((ts for ts in starts if ts > at), default=None)
    is_of_both = deletion.fields["unit"] == "corosync.service"
    subject = "Corosync and Pacemaker were" if is_of_both else "Pacemaker was"
    return Finding(
        node,
        f"{subject} not started on {node} during the boot at {clock(at)}.",
        at=at,
        until=started,
        evidence=(deletion.id,),
        variant="both-skipped" if is_of_both else "skipped-at-boot",
    )


def _list_long_omissions(store: Store) -> Iterator[Finding]:
    yield from (_add_omission(store, _report_missed_start(start)) for start in list_missed_starts(store))
    for run in _waiting(store):
        until = run.until if run.pacemaker is None else run.pacemaker
        alone = until - run.up
        needed = _choose_limit(store, run, alone)
        if alone < needed:
            continue
        peers = [*_ran(store, run.node, until - needed / 2, until - 1)]
        if _unknown(store, run, until, needed) or _was_tried(store, run):
            continue
        if peers and store.one(COVERED, run.node) is not None:
            yield _add_omission(store, _finding(store, run, until, f"although it was running on {listing(peers)}"))
        elif not peers and run.stack == "plugin-v1" and run.pacemaker is None:
            untaken = store.one(UNTAKEN, run.node, run.up, until)
            if untaken is not None and untaken.n >= MANY and untaken.last - untaken.first >= needed:
                yield _finding(store, run, until, "although another node runs it")


def _choose_limit(store: Store, run: Row, alone: float) -> float:
    """Return how long Corosync must have run without Pacemaker for that to be reported."""
    needed = (
        FORGOTTEN_START_S
        if run.pacemaker is not None
        else WITHOUT_PACEMAKER_AT_END_S
        if run.until == run.ended or run.ended is None
        else WITHOUT_PACEMAKER_S
    )
    if WITHOUT_DISABLED_PACEMAKER_S <= alone < needed and (
        _was_switched_off(store, run) or _find_better_boot(store, run)
    ):
        needed = WITHOUT_DISABLED_PACEMAKER_S
    if LEFT_OUT_BY_COMMAND_S <= alone < needed and _is_left_alone(store, run):
        needed = LEFT_OUT_BY_COMMAND_S
    return needed


def _report_missed_start(start: MissedStart) -> Finding:
    lead = f"Corosync and Pacemaker were not started on {start.node}"
    finding = Finding(start.node, lead, at=start.at, evidence=(start.proof,))
    if start.awaited:
        return _add_wait(finding, lead, start.awaited)
    if start.occasion == "command":
        title = f"{lead}, although a start command was run at {clock(start.at)}."
        return replace(finding, title=title, variant="command-in-vain", extra={"unit": "corosync"})
    model = "in the previous boot" if start.model == start.node else f"in the boot of {start.model}"
    rest = f"unlike {model}" if start.model else "and the node has stayed out of the cluster"
    return replace(finding, title=f"{lead} during the boot at {clock(start.at)}, {rest}.", variant="both-skipped")


def _add_omission(store: Store, finding: Finding) -> Finding:
    """Return the finding on a boot that left the cluster out, with the units that were new in it."""
    node, at = finding.node or "", finding.at or inf
    boots = (
        list_boot_spans(store, node, at - LEFT_OUT_BY_COMMAND_S)
        if finding.variant in ("both-skipped", "skipped-at-boot")
        else ()
    )
    boot = next((boot for boot in boots if boot.is_exact and boot.began <= at), None)
    if boot is None:
        return finding
    since = max((own.ended for own in list_boot_spans(store, node, until=boot.began) if own.is_exact), default=inf)
    effects = (effect for effect in read_effects(store) if (effect.node, effect.kind) == (node, ENABLED))
    if enabled := listing(effect.target for effect in effects if since < effect.ts < at):
        return replace(finding, title=f"{finding.title} Between these boots, a command enabled {enabled}.")
    if 0 < len(units := list_new_units(store, node, boot)) <= MANY:
        return replace(finding, title=f"{finding.title} Unlike the previous boot, this boot included {listing(units)}.")
    return finding


def _add_wait(finding: Finding, lead: str, awaited: Sequence[UnitChange]) -> Finding:
    units = listing(describe_unit(change.name) for change in awaited)
    return replace(
        finding,
        title=f"{lead}. systemd was still waiting for {units}, which began to start at {clock(awaited[0].ts)}.",
        evidence=tuple(dict.fromkeys((*(change.proof for change in awaited), *finding.evidence))),
        variant="boot-waits",
        extra={"awaited": units},
    )


def _was_tried(store: Store, run: Row) -> bool:
    """Return whether systemd ran a Pacemaker that failed before it had logged its start."""
    starts = (event for event in store.events("unit.started", node=run.node) if name_service(event) == "Pacemaker")
    has_started = run.pacemaker is None and any(run.began - 1 <= (event.ts or inf) <= run.until for event in starts)
    return has_started and find_failed_start(store, run.node, run.began - 1, run.until) is not None


def _is_left_alone(store: Store, run: Row) -> bool:
    """Return whether the logs end with a Corosync that a command, or a boot after one, started without Pacemaker."""
    if run.pacemaker is not None or run.ended is not None or run.stack != "corosync":
        return False
    acts = [
        act.subject
        for act in read_activities(store, run.began - LEFT_OUT_BY_COMMAND_S, run.until)
        if act.node == run.node
    ]
    is_typed = any(is_command_of_kind(act, "starts_corosync") and "restart" not in act for act in acts)
    return (is_typed and not any("pacemaker" in act for act in acts)) or _was_switched_off(store, run)


def _was_switched_off(store: Store, run: Row) -> bool:
    """Return whether a Pacemaker was disabled between its last start and a boot, or had to be enabled again."""
    starts = (unknown_first(one.began) for one in read_runs(store) if one.node == run.node and one.role == "mcp")
    if (last := max((at for at in starts if at < run.up), default=None)) is None:
        return False
    own = [one for one in read_effects(store) if (one.target, one.node) == ("pacemaker", run.node)]
    earlier = [one for one in own if one.kind in (ENABLED, DISABLED, MASKED, UNMASKED) and last < one.ts < run.up]
    if earlier and earlier[-1].kind == MASKED and earlier[-1].detail != "runtime":
        return True
    if earlier and earlier[-1].kind == DISABLED:
        return any(
            one.ts is not None and earlier[-1].ts < one.ts <= run.up + WITHOUT_DISABLED_PACEMAKER_S
            for one in store.events(*BOOTS, node=run.node)
        )
    return any(
        one.kind == ENABLED and run.up <= one.ts <= coalesce(run.pacemaker, -inf) + WITHOUT_PACEMAKER_S for one in own
    )


def _find_better_boot(store: Store, run: Row) -> BootSpan | None:
    """Return the boot before that of a Corosync, if only the earlier one tried to start Pacemaker too."""
    boots = [boot for boot in list_boot_spans(store, run.node) if boot.is_exact and boot.began <= run.began]
    if len(boots) < 2 or not run.began <= boots[-1].ended < coalesce(run.pacemaker, inf) - LEFT_OUT_BY_COMMAND_S:
        return None
    before, own = boots[-2:]
    starts = (start.began or inf for start in list_started_runs(store, "mcp") if start.node == run.node)
    if not any(before.began <= at <= before.ended + LEFT_OUT_BY_COMMAND_S for at in starts) or _was_switched_off(
        store, run
    ):
        return None
    changes = read_unit_changes(store, run.node, own.began, own.ended)
    return None if any(change.name.lower().startswith("pacemaker") for change in changes) else before


def _describe_boot(run: Row) -> str:
    later = f". It was started {duration(run.pacemaker - run.up)} later" if run.pacemaker else ""
    lead = f"Pacemaker was not started on {run.node} during the boot at {clock(run.up)}"
    return f"{lead}, unlike in the previous boot{later}."


def _ran(store: Store, node: str, begun: float, until: float) -> Iterator[str]:
    """The other nodes whose Pacemaker ran from one time to another."""
    for peer in _peers(store).nodes:
        run = _peers(store).find_first(peer, until - TICK)
        if peer != node and run is not None and not is_after(run.began, begun):
            yield peer


def _unknown(store: Store, run: Row, until: float, needed: float) -> bool:
    """Whether its Pacemaker was seen by a peer, or could have begun where neither its log nor a peer's shows it."""
    ends = not find_coverage(store).covers(run.up, needed, run.node)
    return is_pacemaker_seen_by_peer(store, run.node, run.began, until) or (
        run.ended is None and run.pacemaker is None and ends and not _told(store).has(run.node, run.began - 2, until)
    )


def _finding(store: Store, run: Row, until: float, meanwhile: str) -> Finding:
    how = "was not started" if run.pacemaker is None else f"was started only after {duration(until - run.up)}"
    name = "CMAN" if run.stack == "cman" else "Corosync"
    open_end = run.pacemaker is None and run.ended is None

    after = f". {name} has been running since {clock(run.up)}" if open_end else f". {name} started at {clock(run.up)}"
    own = [event for event in (run.ready_event, run.began_event) if event is not None]
    said = _signs(store).between([run.node], run.began - 1, until + 1)
    signs = [row.id for row in sorted(said, key=lambda row: row.rank)[:15]]
    lines = [Line(row.source, row.line) for row in store.settings("corosync.conf", "service[%].ver", run.node)]
    title = f"Pacemaker {how} on {run.node}, {meanwhile}{after}."
    if _is_left_alone(store, run) and not _was_switched_off(store, run):
        title = f"Pacemaker was not started on {run.node}. Only Corosync was started manually at {clock(run.began)}."
    mask = find_standing_mask(store, run.node)
    is_masked = mask is not None and mask.target == "pacemaker" and mask.ts < run.up
    variant = "unit-masked" if is_masked else "" if _may_be_disabled(store, run) else "by-hand"
    if not is_masked and _find_better_boot(store, run):
        title, variant = _describe_boot(run), "skipped-at-boot"
    elif open_end and not variant and _is_first_boot(store, run):
        variant = "skipped-at-boot"
    finding = Finding(
        run.node,
        title,
        at=run.up,
        until=until,
        evidence=(*signs, *own, *lines),
        severity=None if run.pacemaker is None else "warning",
        variant=variant,
    )
    is_open = open_end and variant in ("", "by-hand") and not _is_left_alone(store, run)
    return _add_obstacle(store, run, finding) if is_open and not _was_switched_off(store, run) else finding


def _add_obstacle(store: Store, run: Row, finding: Finding) -> Finding:
    """Return the finding with the unit that systemd waits for, or with the command that it did not carry out."""
    lead = f"Pacemaker was not started on {run.node}"
    if awaited := list_unfinished_units(store, run.node, run.began):
        return _add_wait(finding, lead, awaited)
    act = find_start_command(store, run.node, run.began - WITHOUT_DISABLED_PACEMAKER_S, run.until)
    if act and "pacemaker" in act.subject:
        title = f"{lead}, although a start command was run at {clock(act.ts)}."
        proofs = act.proof, *finding.evidence
        return replace(finding, title=title, evidence=proofs, variant="command-in-vain", extra={"unit": "pacemaker"})
    if last := find_end_of_system_log(store, run.node, run.began):
        title = f"{lead} at boot. The system log ends before that boot, so syslog may not have started either."
        return replace(finding, title=title, evidence=(last.proof, *finding.evidence), variant="syslog-awaited")
    return finding


def _is_first_boot(store: Store, run: Row) -> bool:
    """Return whether a finished boot started Corosync, on a node of whose Pacemaker the logs show nothing."""
    if any(start.node == run.node for start in read_runs(store) if start.role in PACEMAKER):
        return False
    return any(boot.is_exact and boot.began <= run.began <= boot.ended for boot in list_boot_spans(store, run.node))


def _may_be_disabled(store: Store, run: Row) -> bool:
    """Return whether a boot may have left Pacemaker out: not if it is enabled, or Corosync was restarted by hand."""
    if _was_switched_off(store, run):
        return True
    if any(one.unit == "pacemaker.service" for one in find_inventory(store, run.node, -inf).enabled_units or ()):
        return False
    if _is_left_alone(store, run):
        return False
    boots = [event.ts for event in store.events(*BOOTS, node=run.node) if event.ts is not None]
    return run.stack != "corosync" or not boots or any(0 <= run.began - ts <= BOOT_TO_CLUSTER_S for ts in boots)


def _waiting(store: Store) -> Iterator[Row]:
    """The lives of a Corosync that does not start Pacemaker itself, with when `pacemaker` first ran beside each."""
    last = find_coverage(store).find_end()
    daemons = RunIndex(
        make_row(id=run.id, node=run.node, began=run.began, ended=ended, first=coalesce(run.began, run.last, -inf))
        for run in read_runs(store)
        if run.role in PACEMAKER and (ended := coalesce(run.ended, run.last, run.began)) is not None
    )
    for run in list_started_runs(store, "messaging"):
        if run.began is not None and run.stack in ("plugin-v1", "cman", "corosync"):
            beside = daemons.list_running(run.node, run.began - 1, coalesce(run.ended, inf))
            first = min((one.first for one in beside), default=None)
            yield add_columns(run, up=coalesce(run.ready, run.began), until=coalesce(run.ended, last), pacemaker=first)
