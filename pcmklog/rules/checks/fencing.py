"""Whether each node can be fenced, and only one of two that lose each other."""

from collections import defaultdict

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.rules.checks.faults import Fault
from pcmklog.rules.checks.fence_devices import Device, has_watchdog_fencing
from pcmklog.rules.checks.fenceable import Answer, is_two_node, judge_fencing
from pcmklog.rules.checks.setup import CMAN_NODE, Setup, Trap, Traps, UndecidedError, locate_row
from pcmklog.store import Row
from pcmklog.words import listing

DEFINED = compile_lazily(r"cluster\.fencedevices\.fencedevice\[\d+\]\.name")
USED = compile_lazily(r"(?P<method>(?P<node>.+)\.fence\.method\[\d+\])\.device\[\d+\]\.name")


def check_fencing_enabled(setup: Setup) -> Traps:
    """Find that fencing is off, or has nothing to fence with."""
    properties = setup.cib.properties
    if not setup.cib.is_fencing_enabled:
        switch = properties["stonith-enabled"]
        return [Trap("Fencing is disabled.", setup.locate(switch.id), (switch.id,), is_change=True)]
    if not setup.primitives or _has_device(setup):
        return []
    if not has_watchdog_fencing(setup.cib):
        return [Trap("Fencing is enabled, but there is no enabled fence device and no watchdog fencing.")]
    ids = properties.ids("have-watchdog")
    text = "Fencing is enabled, but there is no enabled fence device, and no sbd for watchdog fencing."
    return [Trap(text, setup.locate(*ids), ids)]


def _has_device(setup: Setup) -> bool:
    has_sbd = setup.cib.properties.flag("have-watchdog")
    return any(not one.unused_because and (has_sbd or one.kind != "watchdog") for one in setup.devices.values())


def check_fence_targets(setup: Setup) -> Traps:
    """Find the nodes that the others could not fence, if all of them were up."""
    faults = [one for one in (*setup.faults, *setup.minor_faults) if one.kind != "quorum device"]
    if setup.placement is None and (setup.has_rgmanager or any(not one.is_minor for one in faults)):
        configured = _check_cman_fencing(setup) if setup.has_rgmanager else []
        return configured + [_report_fault(one, is_remark=one.is_minor) for one in faults]
    if not setup.cib.is_fencing_enabled or not _has_device(setup):
        return None
    if not (answers := judge_nodes(setup)):
        if setup.cib.nodes:
            return None
        raise UndecidedError("the CIB lists no nodes")
    traps = [report_answer(setup, node, answer) for node, answer in answers.items() if answer.is_bad]
    if not traps and (unknown := [answer.text for answer in answers.values() if answer.outcome == "unknown"]):
        raise UndecidedError(unknown[0])
    named = {fault for answer in answers.values() for fault in answer.faults}
    uses_sbd = any(one.kind in ("sbd", "watchdog") for one in setup.devices.values())
    others = (one for one in faults if one not in named and (uses_sbd or one.kind not in ("disk", "watchdog")))
    return traps + [_report_fault(one, is_remark=True) for one in others]


def judge_nodes(setup: Setup) -> dict[str, Answer]:
    """Return the answer for each node that has a peer."""
    members = [node.name for node in setup.cib.nodes.values() if node.kind == "cluster"]
    targets = [node.name for node in setup.cib.nodes.values() if node.kind in ("cluster", "remote")]
    return {node: judge_fencing(setup, node, members) for node in targets if members not in ([], [node])}


def report_answer(setup: Setup, node: str, answer: Answer) -> Trap:
    """Return the trap for a node that cannot be fenced."""
    lead = {"unsafe": f"{node} would count as fenced while it may still run: ", "blocked": f"{node} cannot be fenced: "}
    text = ("" if answer.cause == "unlisted" else lead.get(answer.outcome, f"If {node} is lost, ")) + f"{answer.text}."
    if answer.faults:
        return _report_fault(answer.faults[0])._replace(text=text, ids=answer.ids)
    proofs = setup.locate(*answer.ids)
    return Trap(text, proofs, answer.ids, {"node": node}, cause=answer.cause, is_change=answer.cause == "barred")


def _report_fault(fault: Fault, *, is_remark: bool = False) -> Trap:
    values = {"node": fault.node or "", "sbd disk" if fault.kind == "disk" else "fence device": fault.subject}
    text = f"T{fault.text[1:]}." if fault.text.startswith("the ") else f"{fault.text}."
    return Trap(text, fault.proofs, values=values, cause=f"{fault.kind} fault", is_remark=is_remark)


def check_sbd_watchdog(setup: Setup) -> Traps:
    """Find that the cluster relies on sbd, which does not run or is told to use no watchdog."""
    properties, waits = setup.cib.properties, has_watchdog_fencing(setup.cib)
    if not waits and not setup.sbd_devices:
        return None
    if waits and not properties.flag("have-watchdog", default=True):
        ids = properties.ids("have-watchdog", "stonith-watchdog-timeout")
        text = "Watchdog fencing is set, but the DC found no sbd (have-watchdog=false); Pacemaker exits on such a node."
        return [Trap(text, setup.locate(*ids), ids, cause="no sbd")]
    rows = [row for row in setup.list_sbd_settings("SBD_WATCHDOG_DEV") if row.value == "/dev/null"]
    traps = [Trap("SBD_WATCHDOG_DEV is /dev/null, so sbd uses no watchdog.", locate_row(row)) for row in rows]
    return traps + [_report_fault(one) for one in setup.faults if one.kind == "watchdog"]


def check_quorum_device(setup: Setup) -> Traps:
    """Find that the quorum device does not vote."""
    traps = [_report_fault(one) for one in setup.faults if one.kind == "quorum device"]
    if traps or not setup.has_qdevice:
        return traps or None
    if not setup.store.has("event", "snapshot"):
        raise UndecidedError("the bundle has neither logs nor the output of `corosync-quorumtool`")
    return []


def check_fence_race(setup: Setup) -> Traps:
    """Find that two nodes, each of which stays quorate alone, would fence each other at the same moment."""
    is_powered = any(one.kind in ("power", "sbd") and not one.unused_because for one in setup.devices.values())
    if len(setup.cluster_nodes) != 2 or not setup.cib.is_fencing_enabled or not is_powered:
        return None
    if setup.cib.no_quorum_policy != "ignore" and (setup.has_qdevice or not is_two_node(setup)):
        return None
    answers = judge_nodes(setup)
    nodes = [node for node in setup.cluster_nodes if node in answers and not answers[node].is_bad]
    if len(nodes) != 2:
        return None
    first, second = (_sort_by_delay(node, answers[node]) for node in nodes)
    racing = [(first[delay], second[delay]) for delay in first if delay is not None and delay in second]
    if len(answers[nodes[0]].ways) > 1:  # of several devices that ask their agents, each may be for one node only
        racing = [(a, b) for a, b in racing if a != b or len(a) > 1 or a[0][-1].targets is not None]
    if not racing:
        return [] if first and second else None
    text = "Neither of the two nodes has a fencing delay that would let it win a fence race"
    if setup.read_seconds(setup.cib.properties.get("priority-fencing-delay"), 0).value:
        if any(one.meta.text("priority", "0") != "0" for one in setup.cib.resources.values()):
            return []
        text += ": priority-fencing-delay is set, but no resource has a priority"
    sides = [dict.fromkeys(one.id for pair in racing for way in pair[side] for one in way) for side in (0, 1)]
    ids, cause = tuple(sides[0] | sides[1]), "shared" if sides[0].keys() & sides[1].keys() else ""
    values = {"fence device": ids[0], "node": nodes[0]}
    return [Trap(f"{text} ({', '.join(ids)}).", setup.locate(*ids), ids, values, cause=cause)]


def _sort_by_delay(node: str, answer: Answer) -> dict[int | None, list[tuple[Device, ...]]]:
    """Return the ways to switch a node off by the seconds that they wait; None where chance or a test decides."""
    found = defaultdict(list)
    for way in (way for way in answer.ways if any(one.kind in ("power", "sbd") for one in way)):
        delays = [one.read_delay(node) for one in way]
        is_open = any(one.kind == "test" for one in way) or any(delay.is_random for delay in delays)
        found[None if is_open else sum(delay.fixed_s for delay in delays)].append(way)
    return found


def _check_cman_fencing(setup: Setup) -> list[Trap]:
    """Find the nodes without a fence method whose devices are all defined; one that has another gets a remark."""
    rows = setup.cluster_conf
    if any(error.source == rows[0].source for error in setup.store.table("config_error")):
        raise UndecidedError("cluster.conf cannot be read to its end")
    defined = {row.value for row in rows if DEFINED.fullmatch(row.path)}
    methods: dict[str, dict[str, list[Row]]] = defaultdict(lambda: defaultdict(list))
    for row in rows:
        if used := USED.fullmatch(row.path):
            methods[used["node"]][used["method"]].append(row)
    traps = []
    for node in (row for row in rows if CMAN_NODE.fullmatch(row.path)):
        own = methods[node.path.removesuffix(".name")].values()
        undefined = [device for method in own for device in method if device.value not in defined]
        values = {"node": node.value}
        if not own:
            text = f"{node.value} cannot be fenced: it has no fence method with a device."
            traps.append(Trap(text, locate_row(node), values=values, cause="no method"))
        elif undefined:
            has_other = any(all(device.value in defined for device in method) for method in own)
            lead = f"A fence method of {node.value} fails" if has_other else f"{node.value} cannot be fenced"
            text = f"{lead}: cluster.conf does not define {listing(dict.fromkeys(one.value for one in undefined))}."
            traps.append(Trap(text, locate_row(undefined[0]), values=values, cause="undefined", is_remark=has_other))
    return traps
