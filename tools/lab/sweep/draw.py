"""Sets a fifth of the faults aside, and draws episodes."""

import json
from collections.abc import Collection, Sequence
from pathlib import Path
from typing import NamedTuple

from tools.lab.site.plan import build_dice
from tools.lab.sweep.catalogue import FAMILIES, VARIANTS, Fault, list_faults

ASIDE_SHARE = 0.2
HEALTHY_EVERY = 13
HEALTHY = Fault("healthy", "healthy", "nothing", "is broken", "true", triggers=("start", "boot", "stop"))
# Whose logs keep the good start before the fault. The length shares no factor with the number of families.
GOOD_STARTS = ("all", "all", "peers", "all", "all", "none", "all")


class Episode(NamedTuple):
    """What is drawn for one play."""

    seed: int
    number: int
    is_aside: bool
    fault: Fault
    trigger: str
    variant: str
    good_start: str

    @property
    def name(self) -> str:
        return f"{'a' if self.is_aside else 'o'}{self.number:03}"


def is_set_aside(fault: Fault, seed: int) -> bool:
    """Tell whether a fault is kept for a trial. Other entries of the catalogue have no part in that."""
    return build_dice(seed, fault.name).random() < ASIDE_SHARE


def list_pool(seed: int, *, aside: bool) -> list[Fault]:
    """Return the faults that are set aside, or the open ones."""
    return [fault for fault in list_faults() if is_set_aside(fault, seed) == aside]


def list_variants(fault: Fault, allowed: Collection[str]) -> list[str]:
    """Return those of the allowed variants in which a fault can be played."""
    if fault.variants:
        return [name for name in fault.variants if name in allowed]
    needs_running_node = set(fault.triggers) == {"stop"}
    return [
        name
        for name, variant in VARIANTS.items()
        if name in allowed and variant.weight and fault.suite in {None, variant.suite}
        if not (variant.is_cold and needs_running_node)
    ]


def draw_episode(
    seed: int, number: int, faults: Sequence[Fault], variants: Collection[str], *, aside: bool
) -> Episode | None:
    """Draw a group of the family whose turn it is, a fault of it, and a variant. Return None if no fault fits."""
    dice = build_dice(seed, f"episode {number} {aside}")
    fitting = [fault for fault in faults if list_variants(fault, variants)]
    if not fitting:
        return None
    if number % HEALTHY_EVERY == 0 and list_variants(HEALTHY, variants):
        fitting = [HEALTHY]
    family = [fault for fault in fitting if fault.family == FAMILIES[number % len(FAMILIES)]] or fitting
    weights = {(fault.family, fault.group): fault.weight for fault in family}
    (group,) = dice.choices([*weights], [*weights.values()])
    fault = dice.choice([fault for fault in family if (fault.family, fault.group) == group])
    names = list_variants(fault, variants)
    (variant,) = dice.choices(names, [VARIANTS[name].weight or 1 for name in names])
    triggers = [trigger for trigger in fault.triggers if trigger != "stop" or not VARIANTS[variant].is_cold]
    return Episode(seed, number, aside, fault, dice.choice(triggers), variant, GOOD_STARTS[number % len(GOOD_STARTS)])


def write_json(path: Path, content: object) -> None:
    """Write a file whole or not at all."""
    draft = path.with_suffix(".draft")
    draft.write_text(json.dumps(content, indent=1) + "\n")
    draft.replace(path)


def save_episode(episode: Episode, path: Path) -> None:
    """Keep a draw, so that it is played as drawn even if the catalogue changes."""
    write_json(path, episode._asdict() | {"fault": episode.fault._asdict()})


def load_episode(path: Path) -> Episode:
    """Read what `save_episode` wrote."""
    fields = json.loads(path.read_text())
    return Episode(**fields | {"fault": Fault(**fields["fault"])})
