"""The checks of a cluster in which CMAN's own daemon fences, by the devices in cluster.conf."""

from collections import defaultdict

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.rules.checks.setup import CMAN_NODE, Setup, Trap, UndecidedError, locate_row
from pcmklog.store import Row
from pcmklog.words import listing

DEFINED = compile_lazily(r"cluster\.fencedevices\.fencedevice\[\d+\]\.name")
USED = compile_lazily(r"(?P<method>(?P<node>.+)\.fence\.method\[\d+\])\.device\[\d+\]\.name")


def check_cman_fencing(setup: Setup) -> list[Trap]:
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
