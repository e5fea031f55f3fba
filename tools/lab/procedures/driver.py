"""Plays the episodes of one cluster, and writes a case for each."""

import json
import time
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from tools.lab import collectors
from tools.lab.cluster import Cluster
from tools.lab.machine import LabError, read_if_there
from tools.lab.node import Node
from tools.lab.procedures import harm
from tools.lab.procedures.draw import Episode, Series
from tools.lab.procedures.manual import PROCEDURES
from tools.lab.procedures.player import Player, format_time
from tools.lab.procedures.stage import Stage
from tools.lab.trial.driver import classify_end

ATTEMPTS = 3
LEAD_IN_S = 12
AFTERMATH_S = 26  # token and consensus, and a little more
STARVED = "Corosync main process was not scheduled"


def play_series(series: Series, cluster: Cluster, out: Path) -> None:
    """Record the episodes that `out` lacks. One in which the lab fails is noted, and drawn again."""
    stage = Stage(cluster, series.plan)
    stage.set_up()
    for card in series.list_open(out):
        earlier = len([*out.glob(f".lab/{card.name}-*.discarded")])
        for attempt in range(earlier, earlier + ATTEMPTS):
            episode = series.draw_episode(card, attempt)
            title = f"{card.name}: {card.procedure} with {episode.desk.tool} on {series.plan.suite}"
            cluster.journal.add(None, title)
            try:
                record_episode(stage, episode, out / card.name)
                break
            except LabError as error:
                cluster.journal.add(None, f"discarded: {error}")
                name = f"{card.name}-{attempt}"
                (out / f".lab/{name}.discarded").write_text(f"{title}: {error}\n")
                collectors.pack_folders([*stage.machines.values()], name, (), stage.work, out / ".lab")


def count_results(seed: int, out: Path) -> dict[str, int]:
    """Return how many episodes of a seed were right, harmless, harmful and discarded."""
    counts = Counter(json.loads(path.read_text())["result"] for path in out.glob(f"{seed}-*/truth.json"))
    counts["discarded"] = len([*out.glob(f".lab/{seed}-*.discarded")])
    return {result: counts[result] for result in ("right", "harmless", "harmful", "discarded")}


def prepare_episode(stage: Stage, episode: Episode) -> list[Node]:
    """Bring about a healthy cluster with empty logs, and return the machines that take part."""
    desk, procedure = episode.desk, episode.procedure
    used = {*desk.nodes, *(name for step in procedure.steps for name in step.on)}
    machines = [node for name, node in stage.machines.items() if name in used]
    stage.reset(desk, machines)
    for step in procedure.before:
        Player(stage, is_logged=False).take(step, must_succeed=True)
    amiss = [*harm.judge_end({desk.here: harm.inspect_node(stage.machines[desk.here])}, [desk.here])]
    services = stage.plan.list_services()
    are_home = all(stage.recorder.find_host(one) is stage.machines[desk.homes[one.group]] for one in services)
    if amiss or not are_home or not stage.is_served():
        raise LabError(f"The cluster is not as it should be before the episode: {amiss}")
    stage.rotate_logs()
    return machines


def record_episode(stage: Stage, episode: Episode, case: Path) -> None:
    """Play an episode and write its case. Raise LabError if the lab has failed."""
    machines, deviation = prepare_episode(stage, episode), episode.deviation
    since, first_state = time.time(), len(stage.recorder.states) - 1
    time.sleep(LEAD_IN_S)
    player, began = Player(stage, is_logged=episode.card.is_logged), time.time()
    for at, step in enumerate(deviation.steps if deviation else episode.procedure.steps):
        player.take(step, must_succeed=not deviation or at < deviation.position)
    ended = time.time()
    time.sleep(AFTERMATH_S)
    stage.settle(45)
    measured = measure(stage, episode, machines, since, first_state)
    if any(STARVED in read_if_there(node.upper / "var/log/syslog") for node in machines):
        raise LabError("Corosync got no CPU.")
    if measured["harm"] and not deviation:
        raise LabError(f"Done right, it did harm: {measured['harm']}")
    case.mkdir(exist_ok=True)
    # Nobody sends the logs of the quorum device's host.
    sent = [node for node in machines if node.name in {*stage.plan.nodes, episode.procedure.joins}]
    times = {"logs_from": since, "began": began, "ended": ended, "collected": time.time()}
    (bundle,) = collectors.pack_folders(sent, f"{stage.plan.name}-logs", (), stage.work, case)
    truth = {
        "bundle": bundle.name,
        "result": "harmful" if measured["harm"] else "harmless" if deviation else "right",
        **describe(episode),
        **{name: format_time(at) for name, at in times.items()},
        "actions": player.actions,
        **measured,
    }
    (case / "draft").write_text(json.dumps(truth, indent=1) + "\n")
    (case / "draft").replace(case / "truth.json")


def describe(episode: Episode) -> dict[str, Any]:
    """Return what was drawn."""
    card, desk, procedure, deviation = episode
    return {
        "procedure": card.procedure,
        "title": PROCEDURES[card.procedure].write.__doc__,
        "tool": desk.tool,
        "logged": card.is_logged,
        "deviation": deviation.text if deviation else None,
        "deviation_kind": deviation.kind if deviation else None,
        "right_steps": [step.text for step in procedure.steps],
        "expected": {key: getattr(procedure, key) for key in ("downtime", "joins", "leaves", "fences", "renames")},
        "cluster": {
            **{key: getattr(desk.plan, key) for key in ("name", "nodes", "suite", "zone")},
            "starts_at_boot": desk.starts_at_boot,
            "groups": {one.group: one.list_members() for one in desk.plan.list_services()},
        },
    }


def measure(stage: Stage, episode: Episode, machines: Sequence[Node], since: float, first_state: int) -> dict[str, Any]:
    """Return what the clients, the power switch and the recorder saw, the state at the end, and the harm."""
    cluster, procedure = stage.cluster, episode.procedure
    end = {node.name: harm.inspect_node(node) for node in machines}
    members = [name for name in (*stage.plan.nodes, procedure.joins) if name and name != procedure.leaves]
    outages = [one for client in cluster.clients.values() for one in client.outages if one.began >= since]
    fencings = [one for one in cluster.power_switch.fencings if one.at >= since]
    states = stage.recorder.states[first_state:]
    course = harm.judge_course(procedure, outages, [str(one.node) for one in fencings], states)
    ends = sorted((at, node.name, why) for node in machines for at, why in node.ends if at >= since)
    return {
        "harm": [
            {"kind": kind, "text": text} for kind, text in dict.fromkeys([*course, *harm.judge_end(end, members)])
        ],
        "differs_at_end": harm.list_differences(end, members),
        "outages": [
            {"service": one.service, "from": format_time(one.began), "until": format_time(one.ended)} for one in outages
        ],
        "fencings": [{"at": format_time(one.at), "node": one.node, "by": one.text.split()[-1]} for one in fencings],
        "ends": [{"at": format_time(at), "node": name, "how": classify_end(why)} for at, name, why in ends],
        "end": end,
        "states": [*shorten_states(states, [*end], since)],
    }


def shorten_states(states: Sequence[dict[str, Any]], names: Sequence[str], since: float) -> list[dict[str, Any]]:
    """Return each change of a machine's power, daemons, members and services."""
    changes = []
    last: dict[str, Any] = {}
    for state in states:
        for name in names:
            seen = state["nodes"][name] or {}
            now = {"on": bool(seen), **{key: seen.get(key) for key in ("daemons", "members", "runs")}}
            if now != last.get(name):
                last[name] = now
                changes.append({"at": format_time(max(since, state["at"])), "node": name, **now})
    return changes
