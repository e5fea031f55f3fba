"""Makes the faults of faults.toml, which describes the keys."""

import shlex
import tomllib
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from tools.lab.machine import LabError
from tools.lab.node import Node
from tools.lab.runbooks.stage import Stage


@dataclass(frozen=True)
class Fault:
    """An entry of faults.toml."""

    prepare: str = ""
    operate: Sequence[str] = ()
    lab: str = ""
    wait: str = ""
    logged: str = ""
    repair: str = ""
    is_stuck: bool = False


def load_faults() -> dict[str, Fault]:
    """Return the faults by name."""
    table = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())
    return {name: Fault(**keys) for name, keys in table.items()}


def make_fault(stage: Stage, line: str) -> None:
    """Make the fault `NAME NODE...`, wait until it shows, and leave its repair with the stage."""
    name, *names = line.split()
    fault, nodes = load_faults()[name], [stage.machines[node] for node in names] or [stage.alpha]
    for node in nodes:
        _inject(stage, fault, node)
    for node in nodes:
        if fault.wait:
            stage.wait_for(node, fault.wait)
        if pattern := fault.logged.replace("<node>", node.name):
            stage.wait_for(stage.alpha, f"grep -Eq {shlex.quote(pattern)} /var/log/syslog")
    if not stage.settle(but_for=names if fault.is_stuck else ()):
        raise LabError(f"The cluster does not come to rest after {name}.")


def _inject(stage: Stage, fault: Fault, node: Node) -> None:
    if fault.prepare:
        node.run(fault.prepare)
    for command in fault.operate:
        stage.operate(node, command.replace("<node>", node.name))
    if fault.lab == "cut-power":
        node.cut_power()
    elif fault.lab == "power-on":
        node.power_on()
    elif fault.lab == "hide-switch":
        stage.cluster.power_switch.set_reachable(reachable=False)
        stage.repairs.append(partial(stage.cluster.power_switch.set_reachable, reachable=True))
    if fault.repair:
        stage.repairs.append(lambda: node.pid and node.run(fault.repair))
