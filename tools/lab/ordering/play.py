"""Runs one episode on a new cluster, and writes its case."""

import os
import re
import time
from collections.abc import Callable
from dataclasses import asdict
from pathlib import Path
from typing import Any, cast

from tools.lab import network
from tools.lab.client import Client
from tools.lab.cluster import Cluster
from tools.lab.collectors import Collector
from tools.lab.guest.node import Guest
from tools.lab.machine import LabError, read_cpu_seconds, read_if_there, read_stalled_seconds
from tools.lab.node import wait_until
from tools.lab.ordering import stage
from tools.lab.ordering.episode import REBOOT, UNITS, Episode, Fix
from tools.lab.ordering.state import State, measure_state
from tools.lab.procedures.driver import STARVED
from tools.lab.scenario import Scenario, write_case
from tools.lab.sweep.draw import write_json
from tools.lab.sweep.play import MOST_STALLED, REBOOT_S
from tools.lab.sweep.stage import SERVICE_NUMBER, erase_good_start
from tools.lab.truth import Truth

FENCED_BOOT_S = 20  # longer than the token and consensus timeouts together
FIRST_START_S, PATIENCE_S, GLANCE_S, SHUTDOWN_S = 10, 40, 3, 150
GUEST_FACTOR = 6  # guests are this much slower
TRUTH_KEYS = ("provider", "unit", "thing", "decoys", "victim", "mechanism", "phase", "healthy", "history", "collector")


class Player:
    """Takes the cluster through the steps of an episode."""

    def __init__(self, episode: Episode, cluster: Cluster) -> None:
        self.episode, self.cluster, self.node = episode, cluster, cluster.nodes[-1]
        self.slowness = GUEST_FACTOR if episode.guests else 1

    def wait_for(self, is_final: Callable[[State], bool], since: float, longest_s: float = PATIENCE_S) -> State:
        """Return the first state that is final, or the last one. Time spent waiting for a CPU does not count."""

        def read_clock() -> float:
            return time.monotonic() - read_stalled_seconds(self.node.cgroup.parent)

        end = read_clock() + longest_s * self.slowness
        while True:
            state = measure_state(self.episode, self.cluster, since)
            if is_final(state) or read_clock() > end:
                return state
            time.sleep(GLANCE_S * self.slowness)

    def observe(self, since: float) -> State:
        """Wait until the slow units have finished and the outcome is clear."""
        time.sleep(self.episode.settle_s)
        return self.wait_for(lambda state: state.is_complete or state.has_failed, since)

    def power_on(self) -> None:
        for machine in (*self.cluster.hosts, *self.cluster.nodes):
            machine.boot_s = FENCED_BOOT_S
            machine.power_on()
        self.cluster.start_site()
        if self.episode.port:
            service, address = self.episode.resources[-1].id, network.get_address(SERVICE_NUMBER)
            self.cluster.clients[service] = Client(service, address, self.episode.port, self.cluster.journal)

    def start_well(self) -> None:
        """Boot the cluster without the fault, and do the operator's earlier work."""
        self.power_on()
        time.sleep(FIRST_START_S)
        self.require_health()
        for command in self.episode.earlier:
            self.node.sudo(command)
            self.require_health()
        time.sleep(GLANCE_S)
        if self.episode.history == "erased":
            erase_good_start(self.cluster, kept_on="none")

    def require_health(self) -> None:
        state = self.wait_for(lambda state: state.is_complete, 0, 2 * PATIENCE_S)
        if state.list_harm():
            raise LabError(f"The cluster is not healthy before the fault: {state}")

    def reboot(self, *, may_be_fenced: bool) -> None:
        """Have the operator reboot the affected node, and return when its next boot begins."""
        node, boots = self.node, self.node.boots
        node.boot_s = FENCED_BOOT_S if may_be_fenced else REBOOT_S
        node.sudo(REBOOT)
        if not wait_until(lambda: node.boots > boots, SHUTDOWN_S * self.slowness):
            raise LabError(f"{node.name} has not rebooted.")
        node.boot_s = FENCED_BOOT_S

    def pull_trigger(self) -> None:
        episode = self.episode
        for command in stage.fill_for_node(episode.trigger, episode, self.node.name):
            if command == REBOOT:
                self.reboot(may_be_fenced=episode.phase == "shutdown" and not episode.healthy)
            elif episode.trigger_logged:
                self.node.sudo(command)
            else:
                self.node.run(command)

    def recover(self) -> bool:
        """Have the operator clean up or start things manually, and return whether that worked."""
        since = time.time()
        for command in stage.fill_for_node(self.episode.recovery, self.episode, self.node.name):
            self.node.sudo(command)
        time.sleep(GLANCE_S)
        return not self.wait_for(lambda state: not state.list_harm(), since).list_harm()

    def try_fix(self, fix: Fix, number: int) -> dict[str, Any]:
        """Apply a fix to the recovered cluster, reboot the node under the same conditions, and return the result."""
        if measure_state(self.episode, self.cluster, time.time()).list_harm() and not self.recover():
            raise LabError(f"The cluster has not recovered, so the fix {fix.name!r} cannot be tested.")
        since = time.time()
        stage.apply_fix(self.episode, self.cluster, fix)
        if REBOOT not in self.episode.trigger:
            self.reboot(may_be_fenced=False)
            self.observe(since)
        self.pull_trigger()
        harm = self.observe(since).list_harm()
        (bundle,) = self.cluster.pack_logs(f"after-fix-{number}", [UNITS])
        return {**asdict(fix), "succeeded": not harm, "harm": harm, "bundle": bundle.name}

    def read_syslogs(self) -> str:
        paths = [
            node.syslog if isinstance(node, Guest) else node.upper / "var/log/syslog" for node in self.cluster.nodes
        ]
        return "".join(map(read_if_there, paths))


def play_episode(episode: Episode, cluster: Cluster, case: Path, *, tests_fixes: bool) -> dict[str, Any]:
    """Record an episode and return its truth. Raise LabError if the recording cannot be trusted."""
    player, group, began = Player(episode, cluster), cluster.nodes[0].cgroup.parent, time.time()
    stage.prepare_cluster(episode, cluster)
    if episode.history == "none":
        stage.inject_fault(episode, player.node)
        triggered = time.time()
        player.power_on()
    else:
        player.start_well()
        stage.inject_fault(episode, player.node)
        triggered = time.time()
        player.pull_trigger()
    state = player.observe(triggered)
    harm = state.list_harm()
    measured = {"triggered": round(triggered, 1), "harmed": bool(harm), "harm": harm, "state": state._asdict()}
    measured["recovered"] = player.recover() if harm and episode.recovers and episode.recovery else None
    stalled = read_stalled_seconds(group) / (time.time() - began)
    # A guest is pinned to one processor, so it waits much of the time even when its Corosync is on time.
    has_waited_too_long = stalled > MOST_STALLED and not episode.guests
    if has_waited_too_long or STARVED in player.read_syslogs():
        raise LabError(f"The machine is too busy: the nodes waited for a CPU {stalled:.0%} of the time.")
    measured["dropped_jobs"] = sorted(set(re.findall(r"Job (\S+)/start deleted", player.read_syslogs())))
    time.sleep(GLANCE_S)
    cluster.collect(cast("Collector", episode.collector), also=episode.also)
    write_expectation(episode, cluster, case)
    if tests_fixes and harm:
        measured["fix_tests"] = [player.try_fix(fix, number) for number, fix in enumerate(episode.fixes, 1)]
    measured |= {"stalled": round(stalled, 2), "cpu_s": round(read_cpu_seconds(group) + sum(os.times()[:4]), 1)}
    truth = describe_episode(episode) | measured
    write_json(case / "truth.json", truth)
    return truth


def describe_episode(episode: Episode) -> dict[str, Any]:
    """Return the keys of truth.json that are known before the episode runs."""
    truth = {key: getattr(episode, key) for key in TRUTH_KEYS}
    truth |= {
        "node": episode.nodes[-1],
        "resources": {resource.id: resource.agent for resource in episode.resources},
        "suite": episode.suite,
        "has_unit_files": episode.guests or episode.collector == "sos" or UNITS in episode.also,
        "trigger_logged": episode.trigger_logged,
        "fix": asdict(episode.fixes[-1]) if episode.fixes else None,
        **episode.details,
    }
    return dict(stage.fill_for_node(truth, episode, episode.nodes[-1]))


def write_expectation(episode: Episode, cluster: Cluster, case: Path) -> None:
    """Write expect.json and record.json as for a scenario."""
    cause = stage.fill_for_node(episode.cause, episode, episode.nodes[-1])
    truth = Truth(episode.question, cause, cause_texts=[episode.unit.removesuffix(".service")])
    if episode.healthy:
        truth = Truth(episode.question, cause, kind="healthy")
    write_case(Scenario(episode.name, cause, cluster.setup, truth, lambda _: None), cluster, case, since=0)
