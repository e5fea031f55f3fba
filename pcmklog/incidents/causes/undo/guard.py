"""Choose between a step with a command and one in words."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from pcmklog.incidents.catalogue import Remedy, get_step, make_remedy
from pcmklog.model import Finding
from pcmklog.rules.advice.arguments import is_valid
from pcmklog.rules.advice.render import GOAL, REFERENCE, parse_reference
from pcmklog.rules.advice.table import load_commands
from pcmklog.words import PLACEHOLDER, fill_placeholders


class Undo(NamedTuple):
    """Entries of the remedies: one says in `words` what to restore, and the `exact` one, if any, has the command."""

    words: str
    exact: str = ""
    values: Mapping[str, str] = {}


def is_exact(undo: Undo, values: Mapping[str, str]) -> bool:
    """Return whether an undo has a command, and all that this needs."""
    return bool(undo.exact) and not any(_list_unusable(get_step(undo.exact), {**values, **undo.values}))


def make_undo(undo: Undo, about: str | Finding, values: Mapping[str, str]) -> Remedy:
    """Return the exact step if all its arguments are known and fit into a command; else the one in words."""
    values = {**values, **undo.values}
    remedy = make_remedy(undo.words, about, values)
    if is_exact(undo, values):
        return replace(remedy, step=get_step(undo.exact))
    if any(_list_unusable(remedy.step, values)):
        sentences = GOAL.sub("", REFERENCE.sub("", remedy.step)).splitlines()
        words = " ".join(f"{sentence.rstrip(':.')}." for sentence in sentences if sentence)
        return replace(remedy, step="\n".join((words, *GOAL.findall(remedy.step))))
    return remedy


def _list_unusable(step: str, values: Mapping[str, str]) -> Iterator[str]:
    """Yield the placeholders that would stay in the commands of a step."""
    for reference in map(parse_reference, REFERENCE.findall(step)):
        for name in PLACEHOLDER.findall(" ".join(load_commands()[reference.name].default.run)):
            value = fill_placeholders(reference.arguments.get(name, f"<{name}>"), lambda key: values.get(key, ""))
            if not is_valid(name, value):
                yield name
