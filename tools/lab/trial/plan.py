"""The cluster that a seed stands for."""

import tomllib
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from random import Random
from typing import Literal, NamedTuple

from tools.lab.collectors import Collector
from tools.lab.guest.image import SYSTEM
from tools.lab.setup import Setup

CHOICES = tomllib.loads(Path(__file__).with_name("choices.toml").read_text())
SITE_LIFE_CHANCE = 0.3  # beside a database, whose agent takes much CPU itself
OLDER_SUITES = {"trixie": "bookworm"}


class Service(NamedTuple):
    """A group of an address and a server, with the things that a fault can touch."""

    group: str
    resource: str
    number: int  # the last of its address
    port: int
    process: str
    config: str
    stop: str  # the command that stops it behind the cluster's back
    typos: Sequence[str] = ()
    needed_file: str = ""  # it does not start if this has the mode 0600
    unit: str = ""
    small_volume: str = ""  # it does not start if this is full
    mount: str = ""
    volume_group: str = ""
    promotable: str = ""  # the resource that has a primary: the server, or its disk

    def list_members(self) -> list[str]:
        """Return the resources of the group, in their order."""
        storage = [f"{self.group}-vg"] * bool(self.volume_group) + [f"{self.group}-fs"] * bool(self.mount)
        copies = [f"{self.promotable}-clone", self.promotable] * bool(self.promotable)
        return [*dict.fromkeys([*copies, *storage, f"{self.group}-ip", self.resource])]


@dataclass(frozen=True)
class Database:
    """A replicated database, which is the only service of its trial."""

    name: str
    mode: str
    placement: str  # "ping", "health" or "none"
    moves_at_first_failure: bool


@dataclass(frozen=True)
class Plan:
    """The choices that hold for a whole trial."""

    seed: int
    name: str
    kind: Literal["container", "guest"]
    nodes: Sequence[str]
    suite: str
    services: Sequence[str]
    zone: str
    collector: Collector
    has_rhel_network: bool  # NetworkManager and firewalld
    has_dated_history: bool
    old_history: Sequence[str]
    database: Database | None = None
    has_site_life: bool = True  # and Ansible; on containers

    def list_services(self) -> list[Service]:
        return [Service(**CHOICES["service"][name]) for name in self.services]

    def build_setup(self) -> Setup:
        if self.kind == "guest":
            return Setup(self.name, self.nodes, self.suite, token_ms=15_000, timezone=self.zone, kind="guest")
        site_seed = self.seed if self.has_site_life else None
        return Setup(self.name, self.nodes, self.suite, token_ms=10_000, timezone=self.zone, site_seed=site_seed)


def choose_plan(seed: int, *, on_guests: bool = False) -> Plan:
    """Return the plan of a seed. Guests are slow and have one suite and one collector, so it chooses less for them."""
    dice = Random(f"{seed} plan")
    return Plan(
        seed=seed,
        name=f"{'guests' if on_guests else 'trial'}{seed}",
        kind="guest" if on_guests else "container",
        nodes=dice.choice(CHOICES["node_names"])[: 2 if on_guests else dice.choice(CHOICES["sizes"])],
        suite=SYSTEM["suite"] if on_guests else dice.choice(CHOICES["suites"]),
        services=CHOICES["guest_services"] if on_guests else dice.choice(CHOICES["service_pairs"]),
        zone=dice.choice(CHOICES["zones"]),
        collector="tar" if on_guests else dice.choice(CHOICES["collectors"]),
        has_rhel_network=not on_guests and dice.random() < 0.4,
        has_dated_history=dice.random() < 0.5,
        old_history=dice.sample(CHOICES["old_history"], dice.choice([0, 4, 6])),
    )


def choose_database_plan(seed: int, name: str) -> Plan:
    """Return the plan of a seed for a pair of nodes with a replicated database."""
    plan, choices = choose_plan(seed, on_guests=name == "drbd"), CHOICES["database"][name]
    dice = Random(f"{seed} {name}")
    return replace(
        plan,
        name=f"{name}{seed}",
        nodes=plan.nodes[:2],
        suite=plan.suite if plan.kind == "guest" else "trixie",  # on bookworm, pgsql cannot set its promotion score
        services=[f"{name}-pair"],
        collector="tar",  # the others leave out the database's log
        has_rhel_network=False,
        database=Database(
            name, *(dice.choice(choices[key]) for key in ("modes", "placements", "moves_at_first_failure"))
        ),
        has_site_life=dice.random() < SITE_LIFE_CHANCE,
    )
