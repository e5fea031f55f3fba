"""The operator's tool, and the steps that several procedures have."""

from collections.abc import Sequence
from dataclasses import replace
from random import Random

from tools.lab import network
from tools.lab.cluster import FIRST_NODE_NUMBER
from tools.lab.procedures.steps import Step
from tools.lab.trial.plan import Plan

TOOLS = ("pcs", "crmsh", "editor")
CONF = "/etc/corosync/corosync.conf"
KEY = "/etc/corosync/authkey"
REBOOT = "systemctl reboot"
POWER_OFF = "systemctl poweroff"
PDU_LOGIN = "rack7-spring"


class Desk:
    """The particulars of one episode. The operator sits `here`, and work on a single node is done to `target`."""

    def __init__(self, plan: Plan, spare: str, dice: Random, tool: str) -> None:
        self.plan, self.spare, self.dice, self.tool = plan, spare, dice, tool
        self.nodes = dice.sample(plan.nodes, len(plan.nodes))
        self.here, self.target = self.nodes[0], self.nodes[-1]
        self.starts_at_boot = dice.random() < 0.6
        self.uses_shortcuts = tool == "pcs" and dice.random() < 0.7  # one command edits, distributes and reloads
        self.service, self.other_service = dice.sample(plan.list_services(), 2)
        self.homes = {one.group: node for one, node in zip(plan.list_services(), plan.nodes, strict=False)}

    def get_address(self, node: str, link: int = 0) -> str:
        return network.get_address(FIRST_NODE_NUMBER + [*self.plan.nodes, self.spare].index(node), link)

    def choose(self, text: str, pcs: str, crmsh: str, editor: str, on: str = "") -> Step:
        """Return a step with the commands of the tool, one a line."""
        return Step(text, [on or self.here], (pcs, crmsh, editor)[TOOLS.index(self.tool)].splitlines())

    def run(self, text: str, *commands: str) -> Step:
        return Step(text, [self.here], commands)

    def set_standby(self, node: str, *, on: bool) -> Step:
        return self.choose(
            f"put {node} in standby" if on else f"take {node} out of standby",
            f"pcs node {'standby' if on else 'unstandby'} {node}",
            f"crm node {'standby' if on else 'online'} {node}",
            f"crm_standby --node {node} {'--update on' if on else '--delete'}",
            on=node,
        )

    def set_maintenance(self, *, on: bool) -> Step:
        return self.choose(
            f"switch maintenance mode {'on' if on else 'off'}",
            f"pcs property set maintenance-mode={str(on).lower()}",
            f"crm configure property maintenance-mode={str(on).lower()}",
            f"crm_attribute --name maintenance-mode {'--update true' if on else '--delete'}",
        )

    def set_running(self, resource: str, *, on: bool) -> Step:
        return self.choose(
            f"{'start' if on else 'stop'} the resource {resource}",
            f"pcs resource {'enable' if on else 'disable'} {resource}",
            f"crm resource {'start' if on else 'stop'} {resource}",
            f"crm_resource -r {resource} --meta -p target-role -v {'Started' if on else 'Stopped'}",
        )

    def stop(self, node: str) -> Step:
        units = "systemctl stop pacemaker\nsystemctl stop corosync"
        return self.choose(f"stop the cluster on {node}", "pcs cluster stop --force", "crm cluster stop", units, node)

    def start(self, node: str) -> Step:
        units = "systemctl start corosync\nsystemctl start pacemaker"
        return self.choose(f"start the cluster on {node}", "pcs cluster start", "crm cluster start", units, node)

    def stop_all(self) -> Step:
        return self._widen(self.stop(self.here), "stop")

    def start_all(self) -> Step:
        return self._widen(self.start(self.here), "start")

    def _widen(self, local: Step, verb: str) -> Step:
        step = replace(local, text=f"{verb} the cluster on all nodes", alone=local.commands)
        if self.tool == "editor":
            return replace(step, on=self.nodes)
        return replace(step, commands=[f"{self.tool[:3]} cluster {verb} --all"])

    def start_after_boot(self, node: str) -> list[Step]:
        return [] if self.starts_at_boot else [self.start(node).allow()]

    def try_restart(self) -> list[Step]:
        """Return the proof that a node comes back with the new settings."""
        return [self.stop(self.target), self.start(self.target)]

    def detach(self, *steps: Step) -> list[Step]:
        """Return steps that are taken while the cluster is stopped and its services run on."""
        before = [self.set_maintenance(on=True).allow(), self.stop_all()]
        return [*before, *steps, self.start_all(), self.set_maintenance(on=False).allow()]

    def set_fencing(self, text: str, **parameters: str) -> Step:
        return self.choose(
            text,
            "pcs stonith update fence-pdu " + " ".join(f"{name}='{value}'" for name, value in parameters.items()),
            "\n".join(f"crm resource param fence-pdu set {name} '{value}'" for name, value in parameters.items()),
            "\n".join(f"crm_resource -r fence-pdu -p {name} -v '{value}'" for name, value in parameters.items()),
        )

    def fence(self, node: str) -> Step:
        commands = f"pcs stonith fence {node}", f"crm -F node fence {node}", f"stonith_admin --reboot {node}"
        return replace(self.choose(f"fence {node} as a test", *commands), then_s=12)

    def forget(self, node: str) -> Step:
        plain = f"crm_node --force -R {node}"
        return self.choose(f"have Pacemaker forget {node}", f"pcs cluster node clear {node}", plain, plain)

    def copy(self, path: str, nodes: Sequence[str]) -> Step:
        text = f"copy {path.rpartition('/')[2]} to {' and '.join(nodes)}"
        return self.run(text, *(f"scp -p {path} {node}:{path}" for node in nodes))

    def edit_conf(self, change: str, keys: str, nodes: Sequence[str] = ()) -> list[Step]:
        """Return the steps that change corosync.conf on all nodes. The step that follows them can come too early."""
        nodes = nodes or self.nodes
        if self.tool == "editor":
            step = Step(f"{change} in corosync.conf on each node", nodes, [f"vi {CONF}"], keys, swap=1)
            return [step.allow_alone()]
        push = "pcs cluster sync" if self.tool == "pcs" else f"crm corosync push {' '.join(nodes[1:])}"
        return [
            Step(f"{change} in corosync.conf on {self.here}", [self.here], [f"vi {CONF}"], keys),
            self.run("copy corosync.conf to the other nodes", push).allow(swap=1),
        ]

    def reload(self) -> Step:
        step = self.choose(
            "reload Corosync", "pcs cluster reload corosync", "crm corosync reload", "corosync-cfgtool -R"
        )
        return replace(step, then_s=15, drop=True)

    def change_conf(self, change: str, keys: str, shortcut: str) -> list[Step]:
        """Return the steps that change corosync.conf in a running cluster."""
        return [self.run(change, shortcut)] if self.uses_shortcuts else [*self.edit_conf(change, keys), self.reload()]

    def save_cib(self, path: str) -> Step:
        return self.choose(
            f"save the configuration as {path}",
            f"pcs cluster cib {path}",
            f"crm configure save {path}",
            f"sh -c 'cibadmin --query --scope configuration > {path}'",
        )

    def load_cib(self, path: str) -> Step:
        return self.choose(
            f"replace the configuration with {path}",
            f"pcs cluster cib-push {path} --config",
            f"crm -F configure load replace {path}",
            f"cibadmin --replace --scope configuration --xml-file {path}",
        )

    def edit_cib(self, text: str, keys: str) -> Step:
        path = "/root/edit.xml"
        return Step(
            text, [self.here], [*self.save_cib(path).commands, f"vi {path}", *self.load_cib(path).commands], keys
        )
