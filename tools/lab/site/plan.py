"""What happens at a site, and in which order. It depends on the seed and the names of the nodes alone."""

import itertools
import tomllib
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from random import Random
from typing import Any, Literal, NamedTuple

LIFE = tomllib.loads(Path(__file__).with_name("life.toml").read_text())

Stream = Literal["routine", "changes"]
STREAMS: tuple[Stream, ...] = ("routine", "changes")


class Event(NamedTuple):
    """One thing that happens after a pause."""

    pause_s: float
    node: str
    kind: str  # a key of a `round` in life.toml
    entry: Any  # of the list that has this name


def build_dice(seed: int, purpose: str) -> Random:
    """Return random numbers that no other purpose draws from."""
    return Random(f"{seed} {purpose}")  # noqa: S311 (they must be the same in each run)


def choose_job(seed: int) -> Mapping[str, str]:
    """Return the job that fails at this site."""
    jobs: list[dict[str, str]] = LIFE["job"]
    return build_dice(seed, "job").choice(jobs)


def plan_events(seed: int, stream: Stream, nodes: Sequence[str]) -> Iterator[Event]:
    """Yield the events of a stream without end. An entry comes again when all others of its kind have come."""
    dice = build_dice(seed, stream)
    counts = LIFE[stream]["round"]
    entries = {}
    for kind in counts:
        known = LIFE["logins"].get(kind) or LIFE[kind]
        entries[kind] = itertools.cycle(
            dice.sample(known, LIFE["chatter_per_site"] if kind == "chatter" else len(known))
        )
    kinds = [kind for kind, count in counts.items() for _ in range(count)]
    while True:
        for kind in dice.sample(kinds, len(kinds)):
            entry = next(entries[kind])
            if kind == "chatter":
                text = entry["text"].format(number=dice.randrange(100, 10_000), token=dice.randbytes(6).hex())
                entry = entry | {"text": text}
            yield Event(dice.uniform(*LIFE[stream]["pause_s"]), dice.choice(nodes), kind, entry)
