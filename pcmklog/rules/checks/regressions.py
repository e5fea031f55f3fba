"""What fails in a changed configuration, and did not fail before."""

from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from graphlib import CycleError, TopologicalSorter
from itertools import product

from pcmklog.parsers.cib.model import Cib
from pcmklog.parsers.cib.values import PROMOTED
from pcmklog.rules.checks.colocations import list_confined_clones, list_untied_primaries, map_promotion_followers
from pcmklog.rules.checks.fencing import judge_nodes, report_answer
from pcmklog.rules.checks.run import Result, run_checks
from pcmklog.rules.checks.setup import Setup, Trap
from pcmklog.state.placement.history import explain_cib
from pcmklog.state.placement.needs import Graph, collect_reachable, map_predecessors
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
        for trap in _list_traps(result)
        if result.name != "fence-targets"  # it is skipped while there is no device; each node is judged below
    }
    for option in filter(None, (config.conflict for config in setup.corosync_configs)):
        found["votes", option] = Trap(f"Corosync refuses to start with {option} beside a quorum device.")
    if setup.placement:
        for node, answer in judge_nodes(setup).items():
            if answer.is_bad:
                found["fence-targets", node, answer.outcome] = report_answer(setup, node, answer)
        for find in (_find_order_cycles, _find_equal_operations, _find_blocked, _find_confined):
            found.update(find(setup.cib))
    return found


def _list_traps(result: Result) -> list[Trap]:
    """A disabled resource without a monitor gets only a remark, but enabling it does not create that defect."""
    return [*result.traps, *result.remarks] if result.name == "monitors" else [*result.traps]


def _find_blocked(cib: Cib) -> Iterator[tuple[tuple[str, ...], Trap]]:
    """Failures and absent nodes are left out: the other steps of the advice deal with them."""
    placement = explain_cib(replace(cib, has_status=False, has_quorum=True))
    for name, role in list_blocked(placement):
        trap = Trap(f"{name} cannot be {role.lower()}: {placement.chain(name, role)[0].text}.")
        yield ("placement", name, role), trap
        yield ("placement", name, PROMOTED), trap  # what cannot start cannot be promoted
    for name in placement.resources:
        if cib.resources[name].is_cloned and len(placement.open_nodes(name)) <= 1:  # none to one is no new defect
            yield ("one-open-node", name), _report_single_node(name)


def _find_confined(cib: Cib) -> Iterator[tuple[tuple[str, ...], Trap]]:
    for name in list_confined_clones(cib):
        yield ("confined-clone", name), _report_single_node(name)
    for name, first, second in list_untied_primaries(cib):
        text = f"{name} has to run with both {first} and {second}, but no colocation keeps these two on one node."
        yield ("untied-primaries", name), Trap(text)


def _report_single_node(name: str) -> Trap:
    return Trap(f"{name} runs on one node only, although it is a clone.")


def _find_order_cycles(cib: Cib) -> Iterator[tuple[tuple[str, ...], Trap]]:
    """Yield each action that waits for itself, so that a cycle which is there already hides no new one."""
    waits = _map_waits(cib)
    sorter = TopologicalSorter(waits)
    with suppress(CycleError):  # the sorter still returns all that no cycle holds up
        sorter.prepare()
    stuck = set(waits)
    while ready := sorter.get_ready():
        stuck.difference_update(ready)
        sorter.done(*ready)
    awaited = {action: collect_reachable(waits, action) for action in sorted(stuck)}
    for action, earlier in awaited.items():
        cycle = [other for other in earlier & stuck if action in awaited[other]]
        if len(cycle) > 1 or action in waits[action]:
            names = listing(sorted({other.partition(" ")[2] for other in cycle}))
            yield ("order-cycle", action), Trap(f"{names} wait for each other to start.")


def _map_waits(cib: Cib) -> Graph:
    """Return for each action, such as "promote db", the starts and promotions that have to come before it.

    What follows a promoted instance has no node until the clone has started, and its agent has set a promotion score.
    """
    in_groups = map_predecessors(replace(cib, orders=[]))
    pairs = [(f"start {first}", f"start {then}") for then, earlier in in_groups.items() for first in earlier]
    pairs += ((f"start {name}", f"promote {name}") for name in cib.resources)
    for primary, followers in map_promotion_followers(cib).items():
        pairs += ((f"start {primary}", f"start {name}") for name in followers)
    for order in cib.orders:
        if {order.first_action, order.then_action} <= {"start", "promote"}:
            firsts = (f"{order.first_action} {unit}" for name in order.first for unit in cib.units(name))
            pairs += product(firsts, (f"{order.then_action} {unit}" for unit in cib.units(order.then)))
    waits: dict[str, set[str]] = {}
    for first, then in pairs:
        waits.setdefault(then, set()).add(first)
    return waits


def _find_equal_operations(cib: Cib) -> Iterator[tuple[tuple[str, ...], Trap]]:
    """The scheduler runs neither of two such operations (pacemaker 2.1.5: pcmk_sched_recurring.c, is_op_dup)."""
    for name, resource in cib.resources.items():
        counts = Counter((op.name, op.interval_ms) for op in resource.operations if op.interval_ms)
        if max(counts.values(), default=0) > 1:
            yield ("equal-operations", name), Trap(f"{name} has two monitors with one interval, and neither runs.")
