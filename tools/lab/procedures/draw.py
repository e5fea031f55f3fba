"""What a seed stands for: the clusters, and the episodes of each."""

import math
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from random import Random
from typing import NamedTuple

from tools.lab.machine import LabError
from tools.lab.procedures.desk import TOOLS, Desk
from tools.lab.procedures.manual import PROCEDURES
from tools.lab.procedures.steps import Deviation, Procedure, list_deviations
from tools.lab.setup import Setup
from tools.lab.trial.plan import CHOICES, Plan, choose_plan

SHAPES = ((2, "bookworm"), (3, "trixie"), (2, "trixie"), (3, "bookworm"), (2, "bookworm"), (2, "trixie"))
CLUSTER_NAMES = ("prod", "backoffice", "edge", "core-ha")


class Card(NamedTuple):
    """What is fixed of an episode, however often it has to be played."""

    name: str
    procedure: str
    is_right: bool
    is_logged: bool


class Episode(NamedTuple):
    """A card with its particulars."""

    card: Card
    desk: Desk
    procedure: Procedure
    deviation: Deviation | None


class Series(NamedTuple):
    """A cluster and its episodes."""

    run: str
    plan: Plan
    spare: str
    cards: list[Card]
    tools: Sequence[str] = TOOLS

    def build_setup(self) -> Setup:
        return replace(self.plan.build_setup(), hosts=[self.spare])

    def list_open(self, out: Path) -> list[Card]:
        return [card for card in self.cards if not (out / card.name / "truth.json").exists()]

    def draw_episode(self, card: Card, attempt: int = 0) -> Episode:
        """Return the tool, the particulars and the mistake. A single command of pcs leaves no room for one."""
        dice = Random(f"{card.name} {attempt}")
        tool = dice.choice(self.tools)
        while True:
            desk = Desk(self.plan, self.spare, dice, tool)
            procedure = PROCEDURES[card.procedure].write(desk)
            if card.is_right:
                return Episode(card, desk, procedure, None)
            if deviations := list_deviations(procedure.steps):
                return Episode(card, desk, procedure, dice.choice(deviations))


def draw_cluster(seed: int, index: int) -> Series:
    """Return a cluster without episodes. Four in a row have both sizes and both suites."""
    dice = Random(f"{seed} cluster {index}")
    size, suite = SHAPES[(seed + index) % len(SHAPES)]
    names = dice.choice(CHOICES["node_names"])
    # PostgreSQL's data would not outlive an upgrade.
    pairs = [pair for pair in CHOICES["service_pairs"] if suite == "trixie" or "postgres" not in pair]
    plan = replace(
        choose_plan(seed),
        name=dice.choice(CLUSTER_NAMES),
        nodes=names[:size],
        suite=suite,
        services=dice.choice(pairs),
        zone=dice.choice(CHOICES["zones"]),
        has_site_life=False,
    )
    return Series(f"procedures{seed}-{index}", plan, names[size], [])


def draw_batch(seed: int, episodes: int, clusters: int, only: Sequence[str] = (), right: float = 0.45) -> list[Series]:
    """Deal episodes to clusters. No procedure comes twice before all have come that fit a cluster."""
    if episodes < 1 or clusters < 1 or not 0 <= right <= 1:
        raise LabError("--episodes and --clusters must be 1 or more, and --right between 0 and 1.")
    dice, batch = Random(f"{seed} deck"), [draw_cluster(seed, index) for index in range(clusters)]
    fitting = {name: [one for one in batch if PROCEDURES[name].fits(one.plan)] for name in only or PROCEDURES}
    names = [name for name, found in fitting.items() if found]
    if only and len(names) < len(fitting):
        raise LabError("No cluster of this seed fits one of these procedures; take --clusters 4.")
    deck = [name for _ in range(math.ceil(episodes / len(names))) for name in dice.sample(names, len(names))]
    order = dice.sample(range(episodes), episodes)
    rights, logged = order[: round(right * episodes)], order[seed % 2 :: 2]
    for at in sorted(range(episodes), key=lambda at: len(fitting[deck[at]])):
        series = min(fitting[deck[at]], key=lambda one: len(one.cards))
        series.cards.append(Card(f"{seed}-{at + 1:02}", deck[at], at in rights, at in logged))
    return batch
