"""One fault in the making: its random particulars, the means to make it, and its entry in the record."""

import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import PurePosixPath
from random import Random
from typing import Any, Literal

from tools.lab.cluster import Cluster
from tools.lab.machine import LabError
from tools.lab.node import Node, wait_until
from tools.lab.playbooks import Task
from tools.lab.trial.databases.engine import Engine, Server
from tools.lab.trial.databases.engines import make_engine
from tools.lab.trial.plan import Plan, Service
from tools.lab.trial.recorder import COMM_LENGTH

Role = Literal["inject", "trigger", "decoy", "heal", "failed repair", "advice"]
Way = Literal["sudo", "shell", "ansible", "unseen"]  # "unseen" stands for a crash


class Play:
    """What the function of a fault acts through.

    `repairs` remove the cause, and `recoveries` then bring back what it stopped. Both run in the reverse order of
    their registration.
    """

    def __init__(self, cluster: Cluster, plan: Plan, dice: Random, service: Service, active: Node) -> None:
        self.cluster, self.plan, self.service, self.pick = cluster, plan, service, dice.choice
        self.active = active  # where the service runs
        self.others = [node for node in cluster.nodes if node is not active]
        self.spare = dice.choice(self.others)
        self.victim = dice.choice([active, active, self.spare])
        self.targets = dice.choice([[self.spare], cluster.nodes])  # of a fault that waits for the next start
        has_ansible = plan.kind == "container" and plan.has_site_life
        ways: list[Way] = ["sudo", "sudo", "shell", "ansible"] if has_ansible else ["sudo", "shell"]
        self.way = dice.choice(ways)
        self.entry: dict[str, Any] = {"group": service.group, "at": time.time()}
        self.entry |= {"names": [], "nodes": [], "shutdowns": [], "acts": []}
        self.repairs: list[Callable[[], object]] = []
        self.recoveries: list[Callable[[], object]] = []
        self.repairs_on_primary: list[Callable[[Node], object]] = []  # they wait until a database has one
        self.checks: list[tuple[Node, str]] = []  # commands that succeed while the cause is there

    @property
    def engine(self) -> Engine:
        """The database of the plan. Its primary is `active`."""
        return make_engine(self.cluster, self.plan)

    @property
    def server(self) -> Server:
        """The database of the plan, for a fault that fits only those that replicate by themselves."""
        engine = self.engine
        assert isinstance(engine, Server)
        return engine

    def name(self, *patterns: str, traces: Sequence[str] | None = None, on: Node | None = None) -> None:
        """Say what a right cause names, and how a bundle shows it if in other words; both as regular expressions."""
        self.entry["names"] += patterns
        if traces is not None:
            self.entry["traces"] = list(traces)
        if on:
            self.entry["nodes"].append(on.name)

    def run(
        self, role: Role, nodes: Sequence[Node], command: str, task: Task | None = None, way: Way | None = None
    ) -> bool:
        """Run a command, or its Ansible task, and tell whether it succeeded."""
        way = way or (self.way if role in {"inject", "decoy"} else "sudo")
        names = [node.name for node in nodes]
        act: dict[str, Any] = {"role": role, "nodes": names, "way": way, "command": command, "at": time.time()}
        self.entry["acts"].append(act)
        if role == "inject":
            self.entry["nodes"] = sorted({*self.entry["nodes"], *names})
        try:
            if way == "ansible":
                act["task"] = task or {"shell": command}
                self.cluster.run_playbook(act["task"], on=nodes, user="ops" if self.pick([0, 1]) else "root")
            for node in nodes if way != "ansible" else ():
                if way == "shell":
                    self.cluster.type_as_root(node, command)
                elif (done := (node.sudo if way == "sudo" else node.try_run)(command)).returncode:
                    act["error"] = f"status {done.returncode}: {done.stdout[-200:]}"
        except (LabError, BrokenPipeError) as error:  # a node may be cut off or fenced at any moment
            act["error"] = str(error)[-200:]
        finally:
            act["until"] = time.time()
        return "error" not in act

    def inject(
        self, nodes: Sequence[Node], command: str, undo: str = "", check: str = "", task: Task | None = None
    ) -> None:
        """Make a change. `undo` repairs it, and `check` succeeds as long as it is in force."""
        if undo:
            self.repair_with(nodes, undo)
        self.checks += [(node, check) for node in nodes if check]
        if not self.run("inject", nodes, command, task) or (check and nodes[0].try_run(check).returncode):
            raise LabError(f"`{command}` had no effect. {self.entry['acts'][-1].get('error', '')}")

    def inject_unseen(self, nodes: Sequence[Node], command: str, undo: str = "", check: str = "") -> None:
        """Make a change that stands for something which nobody typed, so that no log has the command."""
        self.way = "unseen"
        self.inject(nodes, command, undo, check)

    def inject_unit(self, node: Node, name: str, text: str) -> None:
        """Put a unit or a drop-in into /etc/systemd/system, and have systemd read it."""
        path = PurePosixPath("/etc/systemd/system", name)
        node.write(f"/var/tmp/{path.name}", text)
        node.run(f"mkdir -p {path.parent}")
        self.repair_with([node], "systemctl daemon-reload")
        task = {"copy": {"dest": str(path), "content": text}}
        self.inject(
            [node], f"cp /var/tmp/{path.name} {path}", f"rm -f {path}", f"cmp /var/tmp/{path.name} {path}", task
        )
        self.run("inject", [node], "systemctl daemon-reload", way="sudo")

    def repair_with(self, nodes: Sequence[Node], command: str) -> None:
        """Have a command run at the repair, when its nodes are on."""

        def repair() -> None:
            for node in nodes:
                wait_until(lambda: node.pid, 30)  # noqa: B023 (it is called at once)
                node.power_on()
            self.run("heal", nodes, command)

        self.repairs.append(repair)

    def remove_cause(self) -> None:
        """Run the repairs that have not run yet."""
        while self.repairs:
            self.repairs.pop()()

    def restart_after_repair(self, node: Node) -> None:
        """Have the cluster services of a node restarted once the cause is removed."""
        for command in ("restart --no-block", "reset-failed"):
            self.recoveries.append(partial(self.run, "heal", [node], f"systemctl {command} corosync pacemaker"))

    def send_signal(self, node: Node, process: str, signal: str) -> None:
        """Signal a process, half of the time unseen. Without the command, "the cause is not in the logs" is true."""
        pid = node.run(f"pgrep -o -x {process[:COMM_LENGTH]}").strip()
        if self.pick([True, False]):
            self.way = "unseen"
        self.name(command := rf"kill -{signal} {pid}\b", traces=[command])
        self.inject([node], f"kill -{signal} {pid}")

    def move_service(self) -> None:
        """Have the service leave its node in an orderly way, which brings a waiting fault to light."""
        time.sleep(self.pick(range(3, 13)))
        group, active, spare = self.service.group, self.active.name, self.spare.name
        ways = [(f"crm_resource --move -r {group} -N {spare}", f"crm_resource --clear -r {group}")]
        if self.plan.kind == "container":
            ways += [(f"crm resource move {group} {spare}", f"crm resource clear {group}")]
            ways += [(f"pcs node standby {active}", f"pcs node unstandby {active}")] * (len(self.others) == 1)
        there, back = self.pick(ways)
        self.recoveries.append(lambda: self.configure_when_possible(back))
        self.run("trigger", [self.spare], there)

    def configure_when_possible(self, command: str) -> None:
        """Change the cluster's configuration as a repair, on a node that has joined."""
        nodes = [self.spare, *self.cluster.nodes]
        for _ in range(12):
            if (node := next((one for one in nodes if one.is_joined()), None)) and self.run("heal", [node], command):
                return
            time.sleep(5)

    def shut_down(self, node: Node, command: str) -> None:
        """Ask for an orderly stop of a node or of its cluster services."""
        self.entry["shutdowns"].append([time.time(), node.name])
        self.run("trigger", [node], command)

    def reboot(self, node: Node) -> None:
        """Reboot a node in an orderly way, and wait until its next boot begins."""
        boots = node.boots
        time.sleep(self.pick(range(2, 8)))
        self.shut_down(node, "systemctl reboot")
        wait_until(lambda: node.boots > boots, 150)

    def restart_cluster(self, node: Node) -> None:
        """Bring a fault to light that waits for the next start of a node's cluster services."""
        self.restart_after_repair(node)
        if self.pick([True, False]):
            self.reboot(node)
        else:
            self.shut_down(node, "systemctl stop pacemaker corosync")
            self.run("trigger", [node], "systemctl start --no-block pacemaker")
