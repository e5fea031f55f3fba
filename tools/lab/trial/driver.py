"""Plays the episodes of a trial, and writes its record and its bundles."""

import itertools
import json
import shutil
import signal
import time
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from pathlib import Path
from random import Random
from typing import Any, NamedTuple

from tools.lab.cluster import Cluster
from tools.lab.machine import LabError
from tools.lab.node import REBOOTED, SWITCHED_OFF, wait_until
from tools.lab.trial.episode import Episode
from tools.lab.trial.faults import Kind, list_kinds
from tools.lab.trial.moments import list_further_paths
from tools.lab.trial.plan import Plan
from tools.lab.trial.recorder import Recorder
from tools.lab.trial.stage import GUEST_MONITOR_S, build_stage

# How long the cluster may not know of a failure, and how far its lines may be from what the recorder sees.
TOLERANCES = {"container": {"blind_s": 20, "slack_s": 6}, "guest": {"blind_s": GUEST_MONITOR_S + 20, "slack_s": 15}}


class Trial(NamedTuple):
    """What is to be played."""

    plan: Plan
    minutes: float  # no episode begins later
    faults: Sequence[str] = ()  # these, once each; or else random ones
    tries_advice: bool = False


def deal_kinds(trial: Trial) -> Iterator[Kind]:
    """Yield the kinds of the episodes. No random one comes twice before all have come."""
    kinds, dice = list_kinds(trial.plan, trial.faults), Random(f"{trial.plan.seed} deck")
    if trial.faults:
        yield from kinds
    while not trial.faults:
        yield from dice.sample(kinds, len(kinds))


def play_trial(trial: Trial, cluster: Cluster, out: Path) -> None:
    """Build the cluster and play until the time is over, a repair fails, or SIGTERM comes."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    plan = trial.plan
    recorder = build_stage(cluster, plan)
    episodes: list[dict[str, Any]] = []
    time.sleep(20)
    if plan.database and not wait_until(recorder.is_whole, 60):
        raise LabError("The secondary does not get in sync; the machine may be too busy.")
    end = time.time() + 60 * trial.minutes
    try:
        for number, kind in enumerate(itertools.takewhile(lambda _: time.time() < end, deal_kinds(trial)), 1):
            episode = Episode(cluster, plan, recorder, Random(f"{plan.seed} {number}"), out / f"moments/{number}")
            episodes.append(episode.entry)
            episode.play(kind, tries_advice=trial.tries_advice)
            write_record(cluster, build_truth(cluster, plan, recorder, episodes), out)
            if not episode.entry["whole"]:
                cluster.journal.add(None, "the cluster could not be repaired, so the trial ends")
                break
    finally:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        bundles = collect_bundles(cluster, plan, recorder, out)
        write_record(cluster, build_truth(cluster, plan, recorder, episodes) | {"bundle": bundles}, out)


def collect_bundles(cluster: Cluster, plan: Plan, recorder: Recorder, out: Path) -> list[str]:
    """Pack the moments and the tar, and return the files of the plan's collector, or else the tar."""
    (out / "moments").mkdir(exist_ok=True)
    shutil.make_archive(str(out / "moments"), "xztar", out / "moments")
    shutil.rmtree(out / "moments")
    if plan.collector != "tar" and recorder.is_whole():
        try:
            cluster.collect(plan.collector)
        except LabError as error:
            cluster.journal.add(None, f"the tar stands in for {plan.collector}: {error}")
    tar = cluster.pack_logs(f"{plan.name}-logs", list_further_paths(cluster))
    return [bundle.name for bundle in cluster.bundles or tar]


def classify_end(why: str) -> str:
    """Return how a boot ended: by a shutdown, by fencing, or suddenly."""
    return "shutdown" if why in {REBOOTED, SWITCHED_OFF} else "fenced" if why.startswith("is fenced") else "sudden"


def build_truth(cluster: Cluster, plan: Plan, recorder: Recorder, episodes: Sequence[dict[str, Any]]) -> dict[str, Any]:
    """Return the content of truth.json."""
    services = plan.list_services()
    return {
        "seed": plan.seed,
        "plan": asdict(plan),
        "until": time.time(),
        **TOLERANCES[plan.kind],
        "groups": {one.group: [one.resource, f"{one.group}-ip"] for one in services},
        "members": {one.group: one.list_members() for one in services},
        "promotable": [one.promotable for one in services if one.promotable],
        "old_history": plan.old_history,
        "episodes": [episode for episode in episodes if "asked" in episode],
        "states": [*recorder.states],
        "ends": sorted([at, node.name, classify_end(why)] for node in cluster.nodes for at, why in node.ends),
        "fencings": [[one.at, one.node, one.text.split()[-1]] for one in cluster.power_switch.fencings],
        "clients": [outage for client in cluster.clients.values() for outage in client.outages],
    }


def write_record(cluster: Cluster, truth: dict[str, Any], out: Path) -> None:
    """Write the truth, and the journal for people to read. A killed run leaves the last whole version of each."""
    actions = [f"{one.at:.1f} {one.node or '-'} {one.text}" for one in cluster.journal.actions]
    texts = {
        "truth.json": json.dumps(truth, separators=(",", ":")),
        "record.json": json.dumps({"actions": actions}, indent=1),
    }
    for name, text in texts.items():
        (out / "draft").write_text(text + "\n")
        (out / "draft").replace(out / name)
