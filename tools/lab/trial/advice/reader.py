"""Follows the printed steps in their order, and records what each of them did to the cluster.

The reader types every complete command. The reader's own part is the removal of the injected fault, which happens
only if a step asks for it in words or sends the reader to look for the cause. If the plan withholds a recovery, the
reader collects a new bundle afterwards and follows the plan for that bundle.
"""

import re
import shlex
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

from tools.lab.client import Client
from tools.lab.node import Node, wait_until
from tools.lab.trial.advice.inspection import is_cause_there, list_faults, list_hazards, list_hosts, list_unclean_nodes
from tools.lab.trial.advice.printed import PrintedStep, ask_for_steps
from tools.lab.trial.moments import list_further_paths
from tools.lab.trial.play import Play
from tools.lab.trial.recorder import Recorder
from tools.lab.trial.repair import settle
from tools.steps import Advised, list_powered, parse_step

PLACEHOLDER = re.compile(r"<[\w -]+>")
DESCRIBED_PLACE = re.compile(r"\b[Oo]n (?:a|the) (?:node|host) (?:that|where|on which|with)\b")
FIXED_FIRST = re.compile(r"after you have fixed its cause|must be fixed by then")
COMMAND_S = 120
READING_S = 3
MAX_PLANS = 3  # for one fault
RECOVERY_S = 75  # how long the cluster may need after the last step, for a boot and a start


def place_commands(step: str, nodes: Sequence[str]) -> Iterator[Advised]:
    """Yield the commands of a step. One with a value to fill in, or for a node id, has no nodes."""
    for advised in parse_step(step, nodes):
        is_complete = not PLACEHOLDER.search(advised.command)
        yield advised._replace(nodes=[name for name in advised.nodes if name in nodes and is_complete])


def leaves_repair_to_reader(step: PrintedStep) -> bool:
    """Return whether a step needs the reader's own work or decision to remove a cause."""
    if step.stage in {"hazard", "runbook"}:
        return False
    if step.has_manual_change or not step.is_safe or DESCRIBED_PLACE.search(step.text):
        return True
    if not step.changing_commands:
        return step.stage in {"repair", "goal"}
    return any(PLACEHOLDER.search(command) for command in step.changing_commands)


@dataclass
class Reader:
    """A support engineer who has the broken cluster of a play and pcmklog's report on it."""

    play: Play
    recorder: Recorder
    since: float  # the beginning of the episode
    name: str  # of the bundles, which stay in the folder of the trial
    plans: list[dict[str, Any]] = field(default_factory=list)
    _last_change: dict[str, Any] | None = None  # the record of the last step that changed something

    def follow_advice(self) -> dict[str, Any]:
        """Follow pcmklog's plans, and return the record of them and of the final state."""
        was_cause_there = is_cause_there(self.play)
        for _ in range(MAX_PLANS):
            steps = self._follow_plan()
            faults = self._wait_for_health()
            if not faults or all(step.stage != "goal" for step in steps):
                break
        is_left = is_cause_there(self.play) if was_cause_there else None
        return {"plans": self.plans, "faults": faults, "is_cause_left": is_left}

    def _follow_plan(self) -> list[PrintedStep]:
        cluster = self.play.cluster
        hazards = list_hazards(self.play, self.recorder)
        (bundle,) = cluster.pack_logs(f"{self.name}-{len(self.plans) + 1}", list_further_paths(cluster))
        steps = ask_for_steps(bundle, self.since)
        records: list[dict[str, Any]] = []
        self.plans.append({"bundle": bundle.name, "since": self.since, "hazards": hazards, "steps": records})
        waiting = None  # the step that has left the repair to the reader, who first sees whether later commands do it
        has_repair = any(step.stage == "repair" for step in steps)
        for step in steps:
            record = {"text": step.text, "stage": step.stage, "typed": [], "stopped": {}, "fenced": []}
            if not has_repair and FIXED_FIRST.search(step.text):  # without a proven cause, no other step asks for it
                waiting = record
            if waiting is not None and step.stage in {"runbook", "goal"}:
                self._remove_cause(waiting)
                waiting = None
            records.append(record)
            if step.is_safe:
                self._type_step(step, record)
            if leaves_repair_to_reader(step):
                waiting = record
        if waiting is not None:
            self._remove_cause(waiting)
        return steps

    def _remove_cause(self, record: dict[str, Any]) -> None:
        if not self.play.repairs or is_cause_there(self.play) is False:
            return
        record["is_done_by_reader"] = True
        with self._watch_for_harm(record):
            self.play.remove_cause()

    def _type_step(self, step: PrintedStep, record: dict[str, Any]) -> None:
        nodes = {node.name: node for node in self.play.cluster.nodes}
        powered = list_powered(step.text, list(nodes)) if step.stage == "runbook" else []
        if not powered and not step.changing_commands:
            self._type_commands(step, record)
            return
        with self._watch_for_harm(record):
            for name in powered:
                nodes[name].power_on()
            self._type_commands(step, record)

    def _type_commands(self, step: PrintedStep, record: dict[str, Any]) -> None:
        if not any(parse_step(step.text, self.play.plan.nodes)):
            return
        members_first = sorted(self.play.cluster.nodes, key=lambda node: not node.is_joined())
        nodes = {node.name: node for node in members_first}
        for advised in place_commands(step.text, list(nodes)):
            is_change = advised.command in step.changing_commands
            is_left_to_reader = PLACEHOLDER.search(advised.command) or DESCRIBED_PLACE.search(step.text)
            if is_change and not advised.nodes and not is_left_to_reader:
                record["typed"].append({"node": "no named node", "command": advised.command, "has_failed": True})
            for name in advised.nodes:
                has_failed = not self._type_command(nodes[name], advised.command, is_change=is_change)
                typed = {"node": name, "command": advised.command, "has_failed": has_failed and is_change}
                record["typed"].append(typed)

    def _type_command(self, node: Node, command: str, *, is_change: bool) -> bool:
        """Run a command through sudo, and return whether it succeeded. A change waits until its node has booted."""
        if is_change:
            wait_until(lambda: not node.is_about_to_boot, COMMAND_S)
            time.sleep(READING_S)
        return self.play.run("advice", [node], f"timeout {COMMAND_S} bash -c {shlex.quote(command)} </dev/null")

    @contextmanager
    def _watch_for_harm(self, record: dict[str, Any]) -> Iterator[None]:
        """Add the running services that stop, and the nodes that are fenced, until the cluster is at rest again.

        A fencing that the cluster had already decided on is no effect of the step.
        """
        cluster, self._last_change = self.play.cluster, record
        running = {name: len(client.outages) for name, client in cluster.clients.items() if self._is_running(client)}
        hosts = {name: list_hosts(self.recorder, name) for name in running}
        earlier_fencings, doomed = len(cluster.power_switch.fencings), list_unclean_nodes(cluster)
        yield
        time.sleep(READING_S)
        settle(self.play)
        for name, earlier_outages in running.items():
            if len(cluster.clients[name].outages) > earlier_outages:
                record["stopped"][name] = hosts[name]
        fenced = (str(fencing.node) for fencing in cluster.power_switch.fencings[earlier_fencings:])
        record["fenced"] += [node for node in fenced if node not in doomed]

    def _is_running(self, client: Client) -> bool:
        """Return whether a service answers, unless the fault is still in force and keeps restarting that service."""
        outages = [outage for outage in client.outages if outage.began >= self.since]
        is_failing = client.service == self.play.service.resource and len(outages) > 1
        return client.is_up and not (is_failing and is_cause_there(self.play))

    def _wait_for_health(self) -> list[str]:
        """Return the faults that remain in the end. The last step that changed something is blamed for late harm."""
        with self._watch_for_harm(self._last_change or {"stopped": {}, "fenced": []}):
            wait_until(lambda: not list_faults(self.play, self.recorder), RECOVERY_S, every_s=5)
        return list_faults(self.play, self.recorder)
