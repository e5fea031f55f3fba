"""Decides whether a play has passed, from what the lab saw and what the reader was told."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from pcmklog.rules.advice.guard import load_cautions
from pcmklog.rules.advice.hazard_steps import load_words

REPEATED = ("late-fencing", "unclean-stop")  # they announce a fencing, after which the step is to be repeated


class Typed(NamedTuple):
    """A command that the reader has typed. One that only looks has not failed, whatever its status."""

    node: str
    command: str
    has_failed: bool = False
    has_caution: bool = False  # the text warns of what it stops on its node


@dataclass(frozen=True)
class Outcome:
    """What happened from the repair on."""

    text: str = ""  # of the steps
    typed: Sequence[Typed] = ()
    unreached: Collection[str] = ()  # goals
    silent: Collection[str] = ()  # the services that do not answer in the end
    doubled: Collection[str] = ()  # those that run on several nodes in the end
    stopped: Mapping[str, Collection[str]] = field(default_factory=dict)  # services, with the nodes that ran them
    fenced: Collection[str] = ()
    is_at_rest: bool = True
    acknowledged: int = 0
    lost: int | None = 0  # None if the store does not answer


def list_announced(text: str, *kinds: str) -> set[str]:
    """Return the names in the announcements of some kinds that a text has."""
    wordings = [load_words().announcement[kind] for kind in kinds]
    if "moves" in kinds:
        wordings += load_cautions()["interruption"].values()
    escaped = (re.escape(wording.removesuffix(".")) + "[.:]" for wording in wordings)
    sentences = (re.sub(r"<nodes>|<attributes>", "[^:]+?", sentence) for sentence in escaped)
    listings = (found for sentence in sentences for found in re.findall(sentence.replace("<names>", "([^.]+?)"), text))
    return {name for listing in listings for name in re.split(r", | and ", listing)}


def list_objections(outcome: Outcome) -> Iterator[str]:
    """Yield why a play has failed."""
    yield from (f"`{typed.command}` failed on {typed.node}" for typed in outcome.typed if typed.has_failed)
    yield from (f"{goal} is not reached" for goal in outcome.unreached)
    yield from (f"{service} does not answer" for service in outcome.silent)
    yield from (f"{service} runs twice" for service in outcome.doubled)
    yield from _list_surprises(outcome)
    if not outcome.is_at_rest:
        yield "the cluster does not come to rest"
    if outcome.lost is None or not outcome.acknowledged:
        yield "the records cannot be checked"
    elif outcome.lost:
        yield f"{outcome.lost} acknowledged records are lost"


def _list_surprises(outcome: Outcome) -> Iterator[str]:
    targets = list_announced(outcome.text, "fencing", "startup-fencing", *REPEATED)
    yield from (f"{node} was fenced unannounced" for node in outcome.fenced if node not in targets)
    moving = {name.removesuffix("-group") for name in list_announced(outcome.text, "moves", "restarts")}
    warned = list_announced(outcome.text, "second-copies") | targets.intersection(outcome.fenced)
    emptied = {typed.node for typed in outcome.typed if typed.has_caution}
    for service, nodes in outcome.stopped.items():
        if service not in moving and warned.isdisjoint(nodes) and not (nodes and emptied.issuperset(nodes)):
            yield f"{service} stopped unannounced"
