"""One episode: a fault and what misleads, the moment at which a customer would ask, the repair, and a quiet time."""

import time
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from typing import Any

from tools.lab.cluster import Cluster
from tools.lab.machine import LabError
from tools.lab.trial.advice.reader import Reader
from tools.lab.trial.faults import KINDS, Kind
from tools.lab.trial.moments import keep_moment
from tools.lab.trial.plan import CHOICES, Plan, Service
from tools.lab.trial.play import Play
from tools.lab.trial.recorder import Recorder
from tools.lab.trial.repair import repair_in_vain, restore_cluster, settle

DECOY_CHANCE, SECOND_FAULT_CHANCE, FAILED_REPAIR_CHANCE = 0.4, 0.25, 0.35
SECOND_FAULTS = ("kill_server", "stop_server_by_hand", "remove_address")  # they need no repair of their own
QUIET_S = (32, 42)
LEAD_S = 12  # the incident of a lost node begins at its last line


@dataclass
class Episode:
    """An episode and its `entry` in the record, which is complete also if playing it breaks off."""

    cluster: Cluster
    plan: Plan
    recorder: Recorder
    dice: Random
    folder: Path  # for the files of its moment; its name is the episode's number
    entry: dict[str, Any] = field(default_factory=dict)

    def play(self, kind: Kind, *, tries_advice: bool) -> None:
        self.cluster.journal.add(None, f"episode {self.folder.name}: {kind.name}")
        self.entry |= {"number": int(self.folder.name), "began": keep_moment(self.cluster), "faults": [], "whole": None}
        try:
            play = self._break_cluster(kind)
            self._measure_loss("asked")
            self.entry["asked"] = keep_moment(self.cluster, self.folder)
            if tries_advice:
                reader = Reader(play, self.recorder, self.entry["began"]["at"] - LEAD_S, f"asked-{self.folder.name}")
                self.entry["advice"] = reader.follow_advice()
                self._measure_loss("advised")
            if restore_cluster(play, self.recorder):
                self.entry["whole"] = time.time()
                self._measure_loss("repaired")
                time.sleep(self.dice.uniform(*QUIET_S))
        finally:
            self.entry["ended"] = time.time()
            outages = (one for client in self.cluster.clients.values() for one in client.outages)
            self.entry["outages"] = [one for one in outages if one.began >= self.entry["began"]["at"]]
            if "asked" not in self.entry:
                for fault in self.entry["faults"]:
                    fault["error"] = "The run was interrupted."
                self.entry["asked"] = keep_moment(self.cluster, self.folder)
                self.entry["ended"] = time.time()

    def _measure_loss(self, moment: str) -> None:
        """Note what the primary of a database lacks. What it lacks after the repair counts in no later episode."""
        if self.recorder.copies:
            found = self.recorder.copies.measure_loss(is_final=moment == "repaired")
            self.entry.setdefault("data", {})[moment] = found
            count = "an unknown number of" if found["lost"] is None else sum(one["records"] for one in found["lost"])
            self.cluster.journal.add(None, f"{moment}: {count} acknowledged records are lost")

    def _break_cluster(self, kind: Kind) -> Play:
        has_decoy, has_second, has_failed_repair = (
            self.dice.random() < chance for chance in (DECOY_CHANCE, SECOND_FAULT_CHANCE, FAILED_REPAIR_CHANCE)
        )
        play = self._inject(kind, self.dice.choice(kind.list_services(self.plan)), has_decoy=has_decoy)
        if has_second and kind.family != "orderly" and not self.plan.database:
            self._add_second_fault(play)
        time.sleep(kind.wait_s * (2 if kind.on == "database" and self.plan.kind == "guest" else 1))
        settle(play, 5 if kind.family in {"network", "power"} else 45)  # these may never come to rest
        if self.plan.database:  # an agent may choose the next primary only at a later monitor
            self.cluster.wait_until_up(play.service.resource, 20)
        if has_failed_repair and play.checks and not self.recorder.is_whole():
            repair_in_vain(play, self.recorder)
        return play

    def _add_second_fault(self, first: Play) -> None:
        (other,) = (service for service in self.plan.list_services() if service != first.service)
        kind = self.dice.choice([KINDS[name] for name in SECOND_FAULTS if KINDS[name].list_services(self.plan)])
        host = self.recorder.find_host(other)
        leaving = [node for _, node in first.entry["shutdowns"]]  # there, the first fault would hide the second
        leaving += first.entry["nodes"] if first.entry["family"] not in {"service", "storage"} else []
        if host and host.name not in leaving and self.cluster.clients[other.resource].is_up:
            self._inject(kind, other, has_decoy=False)

    def _inject(self, kind: Kind, service: Service, *, has_decoy: bool) -> Play:
        active = self.recorder.find_host(service) or self.cluster.nodes[0]
        play = Play(self.cluster, self.plan, self.dice, service, active)
        play.entry |= {"kind": kind.name, "family": kind.family}
        self.entry["faults"].append(play.entry)
        if has_decoy:
            decoy = kind.decoy or self.dice.choice(CHOICES["decoys"])
            play.run(
                "decoy", [play.active, play.spare], decoy.format(service=service, number=self.dice.randint(10, 30))
            )
            time.sleep(2)
        try:
            kind.inject(play)
        except LabError as error:
            play.entry["error"] = str(error)
            self.cluster.journal.add(None, f"{kind.name} broke off: {error}")
        return play
