"""The plays by their names, and the course that they share."""

import json
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from tools.lab.cluster import Cluster
from tools.lab.machine import LabError
from tools.lab.plays import stories
from tools.lab.plays.judge import Judge, describe_records
from tools.lab.plays.pair import PATIENCE_S, Pair, configure_database
from tools.lab.plays.records import install_reader
from tools.lab.scenario import write_record
from tools.lab.setup import Setup
from tools.lab.trial.databases.engine import Server
from tools.lab.trial.databases.engines import make_engine
from tools.lab.trial.databases.stage import install_volumes
from tools.lab.trial.plan import Database, Plan, choose_database_plan

NODES = ("db-frankfurt1", "db-frankfurt2", "db-frankfurt3")  # long names leave less room on a screen


class Play(NamedTuple):
    """A story, and the cluster to which it happens."""

    story: Callable[[Pair], None]
    database: str
    mode: str
    size: int = 2

    def build_plan(self) -> Plan:
        return replace(
            choose_database_plan(0, self.database),
            name="shop",
            nodes=NODES[: self.size],
            zone="Etc/UTC",
            database=Database(self.database, self.mode, "none", moves_at_first_failure=self.database == "pgsql"),
            has_site_life=False,
        )

    def build_setup(self) -> Setup:
        return replace(self.build_plan().build_setup(), hosts=["scratch"])


# A name does not tell the story, so that a reader has only the screen to go by.
PLAYS = {
    "redis-1": Play(stories.cut_off_primary, "redis", "snapshots", size=3),
    "redis-2": Play(stories.take_over_by_hand, "redis", "append-only"),
    "redis-3": Play(stories.fail_back, "redis", "snapshots"),
    "redis-4": Play(stories.crash_with_old_snapshot, "redis", "snapshots"),
    "pgsql-1": Play(stories.cut_off_primary, "pgsql", "async", size=3),
    "pgsql-2": Play(stories.take_over_by_hand, "pgsql", "sync"),
    "pgsql-3": Play(stories.fail_back, "pgsql", "sync"),
    "pgsql-4": Play(stories.crash_and_force_promotion, "pgsql", "sync"),
}


def perform_play(play: Play, cluster: Cluster, out: Path) -> Judge:
    """Play the story on a new cluster, write the bundle and what each copy holds, and return the judge."""
    pair = start_pair(play, cluster)
    play.story(pair)
    pair.writer.stop()
    judge = Judge(pair)
    for name, records in judge.held.items():
        cluster.journal.add(name, f"holds {describe_records(records)}")
    if judge.held[pair.first.name] == judge.held[pair.second.name]:
        raise LabError("The copies do not differ.")
    cluster.collect("tar", pair.first if pair.is_primary(pair.first) else pair.second)
    (out / "held.json").write_text(json.dumps({name: sorted(held) for name, held in judge.held.items()}) + "\n")
    write_record(play.story.__doc__ or "", cluster, out, since=0)
    pair.first.boot_s = pair.second.boot_s  # if it is fenced again, it boots
    return judge


def start_pair(play: Play, cluster: Cluster) -> Pair:
    """Boot the machines, and return when the client writes and the secondary is in sync."""
    server = make_engine(cluster, play.build_plan())
    assert isinstance(server, Server)
    install_volumes(cluster)
    install_reader(*cluster.hosts)
    cluster.join_s = PATIENCE_S
    cluster.start()
    configure_database(server)
    pair = Pair(server)
    pair.wait_for_sync(pair.second)
    return pair
