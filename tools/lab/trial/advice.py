"""Tries pcmklog's advice on the live cluster, as a reader would who pastes every command in its order."""

import json
import os
import re
import shlex
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from typing import Any

from tools.lab.cluster import Cluster
from tools.lab.machine import LabError
from tools.lab.node import wait_until
from tools.lab.trial.moments import list_further_paths
from tools.lab.trial.play import Play
from tools.lab.trial.recorder import Recorder
from tools.lab.trial.repair import settle
from tools.steps import Advised, parse_step

PLACEHOLDER = re.compile(r"<[\w -]+>")
COMMAND_S = 60


def place_commands(step: str, nodes: Sequence[str]) -> Iterator[Advised]:
    """Yield the commands of a step. One with a value to fill in, or for a node id, has no nodes."""
    for one in parse_step(step, nodes):
        yield one._replace(nodes=[name for name in one.nodes if name in nodes and not PLACEHOLDER.search(one.command)])


def ask_for_steps(cluster: Cluster, since: float) -> list[str]:
    """Return what pcmklog advises for the incidents from a time on, given the bundle of now."""
    (bundle,) = cluster.pack_logs(f"{cluster.setup.name}-now", list_further_paths(cluster))
    program = shlex.split(os.environ.get("PCMKLOG", "")) or [sys.executable, "-m", "pcmklog"]
    options = ["--since", f"{datetime.fromtimestamp(since, UTC):%F %T} +00:00", "--format", "json", "--output", "-"]
    environment = os.environ | {"PCMKLOG_NO_CACHE": "1"}
    done = subprocess.run(
        [*program, "analyze", str(bundle), *options], capture_output=True, env=environment, check=False
    )
    bundle.unlink()
    if done.returncode not in {0, 1} or not done.stdout:
        raise LabError(f"pcmklog gave no report: {done.stderr.decode(errors='replace')[-400:]}")
    postmortem = json.loads(done.stdout)["postmortem"]
    return [*dict.fromkeys(step for part in postmortem["incidents"] or [postmortem] for step in part["actions"])]


def try_advice(play: Play, recorder: Recorder, since: float) -> dict[str, Any]:
    """Run the advised commands, and return them with what came of them."""
    cluster = play.cluster
    steps = ask_for_steps(cluster, since)
    served = {name: len(client.outages) for name, client in cluster.clients.items() if client.is_up}
    boots = {node: node.boots for node in cluster.nodes if recorder.has_all_daemons(node)}
    was_there = is_cause_there(play)
    result = run_steps(play, steps)
    if result["commands"]:
        time.sleep(5)
        settle(play)
        wait_until(recorder.is_whole, 15)
    waiting = [client for name, client in cluster.clients.items() if name not in served]
    harmed = [name for name, count in served.items() if len(cluster.clients[name].outages) > count]
    harmed += [node.name for node, boot in boots.items() if node.boots > boot or not recorder.has_all_daemons(node)]
    is_there = is_cause_there(play) if was_there else None
    return result | {
        "came_back": all(client.is_up for client in waiting) if waiting else None,
        "cause_gone": None if is_there is None else not is_there,
        "harmed": harmed,
    }


def run_steps(play: Play, steps: Sequence[str]) -> dict[str, Any]:
    """Return the commands that were run, and those that could not be."""
    nodes = {node.name: node for node in sorted(play.cluster.nodes, key=lambda node: not node.is_joined())}
    commands, skipped = [], []
    for advised in (one for step in steps for one in place_commands(step, list(nodes))):
        running = [nodes[name] for name in advised.nodes if nodes[name].pid]
        skipped += [] if running else [advised.command]
        for node in running:
            has_succeeded = play.run("advice", [node], f"timeout {COMMAND_S} bash -c {shlex.quote(advised.command)}")
            outcome = {"status": int(not has_succeeded), "has_caution": advised.has_caution}
            commands.append({"node": node.name, "command": advised.command, **outcome})
    return {"steps": steps, "commands": commands, "skipped": skipped}


def is_cause_there(play: Play) -> bool | None:
    """Tell whether the injected change is still in force; None if that cannot be checked."""
    try:
        return any(not node.try_run(check).returncode for node, check in play.checks) if play.checks else None
    except LabError:  # the node is off
        return None
