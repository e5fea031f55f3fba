"""What fails in a changed configuration, and did not fail before."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import replace
from graphlib import CycleError, TopologicalSorter

from pcmklog.parsers.cib.model import Cib
from pcmklog.parsers.cib.values import PROMOTED
from pcmklog.rules.checks.fencing import judge_nodes, report_answer
from pcmklog.rules.checks.run import run_checks
from pcmklog.rules.checks.setup import Setup, Trap
from pcmklog.state.placement.history import explain_cib
from pcmklog.state.placement.needs import map_predecessors
from pcmklog.state.resources.blocked import list_blocked
from pcmklog.words import listing

Defects = Mapping[tuple[str, ...], Trap]
"""The failures of a setup, each under the name of its check and what it is about.

The key has no value of a setting: a timeout that is raised, but not enough, is the same failure.
"""


def list_defects(setup: Setup) -> Defects:
    """Return the failed checks, the services that the configuration gives no node, and what Pacemaker rejects."""
    found: dict[tuple[str, ...], Trap] = {
        (result.name, trap.values.get("node", ""), trap.values.get("resource", "")): trap
        for result in run_checks(setup)
        for trap in result.traps
        if result.name != "fence-targets"  # it is skipped while there is no device; each node is judged below
    }
    for option in filter(None, (config.conflict for config in setup.corosync_configs)):
        found["votes", option] = Trap(f"Corosync refuses to start with {option} beside a quorum device.")
    if setup.placement:
        for node, answer in judge_nodes(setup).items():
            if answer.is_bad:
                found["fence-targets", node, answer.outcome] = report_answer(setup, node, answer)
        for find in (_find_order_cycle, _find_equal_operations, _find_blocked):
            found.update(find(setup.cib))
    return found


def _find_blocked(cib: Cib) -> Iterator[tuple[tuple[str, ...], Trap]]:
    """Failures and absent nodes are left out: the other steps of the advice deal with them."""
    placement = explain_cib(replace(cib, has_status=False, has_quorum=True))
    for name, role in list_blocked(placement):
        trap = Trap(f"{name} cannot be {role.lower()}: {placement.chain(name, role)[0].text}.")
        yield ("placement", name, role), trap
        yield ("placement", name, PROMOTED), trap  # what cannot start cannot be promoted


def _find_order_cycle(cib: Cib) -> Iterator[tuple[tuple[str, ...], Trap]]:
    starts = [order for order in cib.orders if order.first_action == order.then_action == "start"]
    try:
        TopologicalSorter(map_predecessors(replace(cib, orders=starts))).prepare()
    except CycleError as error:
        yield ("order-cycle",), Trap(f"{listing(sorted(set(error.args[1])))} wait for each other to start.")


def _find_equal_operations(cib: Cib) -> Iterator[tuple[tuple[str, ...], Trap]]:
    """The scheduler runs neither of two such operations (pacemaker 2.1.5: pcmk_sched_recurring.c, is_op_dup)."""
    for name, resource in cib.resources.items():
        counts = Counter((op.name, op.interval_ms) for op in resource.operations if op.interval_ms)
        if max(counts.values(), default=0) > 1:
            yield ("equal-operations", name), Trap(f"{name} has two monitors with one interval, and neither runs.")
