"""Plays one episode on a new cluster, and writes its case."""

import os
import time
from pathlib import Path
from typing import Any

from tools.lab.cluster import Cluster
from tools.lab.machine import LabError, read_cpu_seconds, read_if_there, read_stalled_seconds
from tools.lab.node import Node, wait_until
from tools.lab.procedures.driver import STARVED
from tools.lab.sweep import stage
from tools.lab.sweep.catalogue import VARIANTS, VICTIM
from tools.lab.sweep.draw import Episode, write_json
from tools.lab.sweep.state import State, find_failed_step, find_missing_step, list_daemons, list_harm, measure_state

COMMANDS = {
    "start": "systemctl start --no-block corosync pacemaker",
    "stop": "systemctl stop --no-block pacemaker corosync",
    "boot": "systemctl reboot",
}
SETTLED_S, STUCK_S, LONGEST_S = 25, 100, 140
SILENT_S = 320  # a start that never began shows only in logs that go on
GLANCE_S, MEASURE_S = 3, 15
REBOOT_S, FENCED_BOOT_S = 3, 25  # the latter is longer than token and consensus
LOOP_BYTES, LOOP_CPU_S = 500_000, 25  # a daemon that respawns without end says nothing new after this
MOST_STALLED = 0.5


def play_episode(episode: Episode, cluster: Cluster, case: Path) -> None:
    """Start well, break one thing, start or stop, and record. Raise LabError if the lab has failed."""
    variant, victim = VARIANTS[episode.variant], cluster.nodes[1]
    group, nodes = victim.cgroup.parent, cluster.nodes if variant.is_cold else [victim]
    start_cluster(cluster)
    cpu = {"good start": read_cpu_seconds(group)}
    if episode.trigger != "stop":
        for node in reversed(nodes):
            node.sudo("systemctl stop pacemaker corosync")
            if node is victim:
                cluster.wait_until_up(stage.SERVICE)
    stage.erase_good_start(cluster, episode.good_start)
    began, stalled_before = time.time(), read_stalled_seconds(group)
    stage.inject_fault(victim, episode.fault)
    pull_trigger(nodes, episode.trigger)
    states = watch_cluster(cluster, episode.trigger)
    ended = time.time()
    stalled = (read_stalled_seconds(group) - stalled_before) / (ended - began)
    # The fault may be what holds up the Corosync of its own node.
    peer_logs = [read_if_there(node.upper / "var/log/syslog") for node in cluster.nodes if node is not victim]
    if stalled > MOST_STALLED or any(STARVED in log for log in peer_logs):
        raise LabError(f"The machine is too busy: the nodes waited for a CPU {stalled:.0%} of the time.")
    cpu |= {"fault": read_cpu_seconds(group) - cpu["good start"], "lab": time.process_time()}
    before_collector = sum(os.times()[:4])
    cluster.collect(variant.collector, also=[stage.DEFAULTS])
    cpu["collector"] = sum(os.times()[:4]) - before_collector
    costs = {"stalled": round(stalled, 2), "cpu_s": {part: round(seconds, 1) for part, seconds in cpu.items()}}
    times = {"began": round(began, 1), "ended": round(ended, 1)}
    write_json(case / "truth.json", build_truth(episode, cluster, states) | times | costs)


def start_cluster(cluster: Cluster) -> None:
    """Boot the cluster, and wait until the service runs where it should."""
    stage.prepare_cluster(cluster)
    for node in (*cluster.hosts, *cluster.nodes):
        node.boot_s = FENCED_BOOT_S
        node.power_on()
    cluster.watch(stage.SERVICE, stage.SERVICE_NUMBER, 80)  # a wait that costs the nodes nothing
    time.sleep(GLANCE_S)
    cluster.start()
    if not wait_until(lambda: not list_harm(measure_state(cluster), "start"), 60, GLANCE_S):
        raise LabError(f"The cluster is not well before the fault: {measure_state(cluster)}")


def pull_trigger(nodes: list[Node], trigger: str) -> None:
    """Have the operator start, stop or reboot nodes."""
    for node in nodes:
        if trigger == "boot":
            node.boot_s = REBOOT_S
        node.sudo(COMMANDS[trigger])
    if trigger == "boot" and not wait_until(lambda: all(node.boots > 1 for node in nodes), 150):
        raise LabError("A node has not rebooted.")
    for node in nodes:
        node.boot_s = FENCED_BOOT_S


def choose_patience(state: State, trigger: str) -> int:
    """Return for how many seconds a state has to last to count as the end."""
    if not find_missing_step(state, trigger):
        return SETTLED_S
    units = set(state.units.values())
    is_at_rest = state.units.get("pacemaker") in {"failed", "inactive"} and not units & {"activating", "deactivating"}
    if not is_at_rest or set(state.daemons) - {"corosync"} or state.nodes.get(VICTIM) in {"online", "unclean"}:
        return STUCK_S
    return SETTLED_S if "failed" in units or state.has_given_up or trigger == "stop" else SILENT_S


def is_looping(node: Node) -> bool:
    """Tell whether a node has logged or computed far more than starts and stops do."""
    has_flooded = any(log.stat().st_size > LOOP_BYTES for log in node.upper.glob("var/log/*/*.log"))
    return has_flooded or read_cpu_seconds(node.cgroup) > LOOP_CPU_S


def watch_cluster(cluster: Cluster, trigger: str) -> dict[float, State]:
    """Return each new state by its time, up to the end. Time in which the nodes wait for a CPU does not count."""
    victim = cluster.nodes[1]

    def read_clock() -> float:
        return time.monotonic() - read_stalled_seconds(victim.cgroup.parent)

    def has_changed() -> bool:
        return (list_daemons(victim), cluster.clients[stage.SERVICE].is_up) != (state.daemons, state.is_served)

    began = changed = read_clock()
    state = measure_state(cluster)
    states = {time.time(): state}
    while True:
        patience = choose_patience(state, trigger)
        left = min(changed + patience, began + max(LONGEST_S, patience)) - read_clock()
        if left <= 0 or (read_clock() - began > SETTLED_S and is_looping(victim)):
            break
        time.sleep(GLANCE_S)
        wait_until(has_changed, min(left, max(MEASURE_S, read_clock() - changed)) - GLANCE_S, every_s=1)
        if (now := measure_state(cluster)) != state:
            states[time.time()] = state = now
            changed = read_clock()
    if patience == SILENT_S:
        for node in cluster.nodes:
            if node.pid:
                node.sudo("crm_mon -1")
    return states


def build_truth(episode: Episode, cluster: Cluster, states: dict[float, State]) -> dict[str, Any]:
    """Return what was drawn, and what was measured."""
    fault, course = episode.fault, [*states.values()]
    harm = list_harm(course[-1], episode.trigger)
    return {
        "bundles": [bundle.name for bundle in cluster.bundles],
        "fault": fault.name,
        **{key: getattr(fault, key) for key in ("family", "group", "object", "way", "command")},
        **{key: getattr(episode, key) for key in ("seed", "is_aside", "variant", "trigger", "good_start")},
        "node": VICTIM,
        "step": find_failed_step(course, episode.trigger) if harm else None,
        "harm": harm,
        "signalled": (cluster.nodes[1].upper / "root/signalled").exists(),
        "end": course[-1]._asdict(),
        "states": [{"at": round(at, 1), **state._asdict()} for at, state in states.items()],
        "actions": [f"{action.at:.1f} {action.node or '-'} {action.text}" for action in cluster.journal.actions],
    }
