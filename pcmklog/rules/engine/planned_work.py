"""Lower to information what a procedure brings with it: the codes under `normal` in state/procedures/procedures.toml.

Beside any other fault in the time of the work they stay faults, because they may have led to it.
"""

from collections.abc import Sequence
from dataclasses import replace
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.model import LINK_TEST, Finding
from pcmklog.rules.engine.causes import is_fault, is_remark, load_graph
from pcmklog.state.nodes.run_index import find_running_pacemaker
from pcmklog.state.planned import has_lost_service
from pcmklog.state.procedures.model import STEP_REACTION_S, Procedure, Work
from pcmklog.state.procedures.witnesses.links import LINK_CUT
from pcmklog.state.procedures.work import list_work
from pcmklog.state.resources.tables import NO_SERVICES, date_by_request, list_outages
from pcmklog.store import Store

QUORUM_STOP_S = 10.0  # from a loss of quorum to the stops
PLANNED = "That was planned: it is part of the work at that time."


def demote_planned_work(store: Store, findings: Sequence[Finding]) -> list[Finding]:
    """Return the findings; those that are normal for the work of their time are lowered."""
    if not any(map(is_fault, findings)):
        return [*findings]
    # A test of a link is often followed at once by a test of fencing, whose findings are then no other faults.
    link_tests = [work for work in list_work(store) if work.select(LINK_CUT)]
    others = [work for work in list_work(store) if not work.select(LINK_CUT)]
    return _demote(store, _demote(store, findings, others), link_tests)


def _demote(store: Store, findings: Sequence[Finding], works: Sequence[Work]) -> list[Finding]:
    faults, planned = [*filter(is_fault, findings)], dict[int, Finding]()
    for work in works:
        near = [fault for fault in faults if _is_during(fault, work)]
        normal = {id(fault): _lower(store, fault, work) for fault in near if _is_normal(store, fault, work)}
        if all(id(fault) in normal or is_remark(fault) for fault in near):
            planned |= normal
    return [planned.get(id(finding), finding) for finding in findings]


def _still_halts(store: Store, fault: Finding) -> bool:
    """Return whether a node lost its quorum, runs on, and the services that it stopped then are still down."""
    if fault.code not in load_graph().halting or fault.at is None or fault.names_end:
        return False
    down = (date_by_request(row) for row in list_outages(store) if row.ended is None and row.form not in NO_SERVICES)
    has_stopped = any(
        row.source == fault.node and -SAME_MOMENT_S <= row.began - fault.at <= QUORUM_STOP_S for row in down
    )
    return has_stopped and find_running_pacemaker(store, fault.node, "mcp") is not None


def _lower(store: Store, fault: Finding, work: Work) -> Finding:
    """A fencing that took a service down stays a warning: a test and a slip look the same."""
    if any(has_lost_service(store, step.ts, step.last_seen) for step in work.select("fence")):
        return replace(fault, severity="warning")
    variant = LINK_TEST if work.select(LINK_CUT) else fault.variant
    return replace(fault, severity="info", title=f"{fault.title} {PLANNED}", variant=variant)


def list_normal_codes(procedure: Procedure) -> list[str]:
    """Return the codes that a procedure brings with it."""
    return [code for name in procedure.normal for code in (getattr(load_graph(), name) if name.islower() else [name])]


def _is_normal(store: Store, fault: Finding, work: Work) -> bool:
    """Return whether the procedure brings a fault with it, on a node that it is for, and has ended it."""
    if work.select(LINK_CUT) and not _is_only_tested_link(fault, work):
        return False
    nodes = {mark.node for mark in work.marks}
    is_own = "" in nodes or fault.node is None or not nodes.isdisjoint((fault.node, *fault.nodes))
    is_over = (fault.until or -inf) <= work.ended + STEP_REACTION_S and all(mark.until != inf for mark in work.marks)
    is_right = all(misstep.kind not in work.procedure.unless for misstep in work.missteps)
    is_expected = fault.code in list_normal_codes(work.procedure) and is_own and is_right
    return is_expected and is_over and not _still_halts(store, fault)


def _is_only_tested_link(fault: Finding, work: Work) -> bool:
    """Return whether a finding begins and ends within tests of links, and says nothing more than that links fell."""
    if fault.at is None or fault.variant or fault.is_of_line:
        return False
    return all(any(cut.covers(at) for cut in work.marks) for at in (fault.at, fault.until or fault.at))


def _is_during(finding: Finding, work: Work) -> bool:
    """Return whether a finding began then; the end of a quiet node is dated by its last line, however old."""
    if finding.at is None:
        return False
    since, until = work.began - SAME_MOMENT_S, work.ended + STEP_REACTION_S
    if since <= finding.at <= until:
        return True
    has_ended_then = since <= (finding.until or finding.at) <= until
    return has_ended_then and any(step.node == finding.node for step in work.select("fence"))
