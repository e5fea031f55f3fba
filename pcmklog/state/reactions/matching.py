"""Find the options that `reactions.toml` lists for a reaction, and test them against what was measured."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import cache
from typing import Any, cast

from pcmklog import packaged
from pcmklog.parsers.cib.values import parse_int
from pcmklog.parsers.options import Scope, load_options
from pcmklog.state.config.changes import WORD
from pcmklog.state.reactions.model import Decision, OptionValue, Reaction

Entry = Mapping[str, Any]
LookUp = Callable[[Reaction, Scope, str], list[OptionValue]]
"""Returns the values that an option had for what a reaction is about."""
SLACK_S = 3.0
MIN_SHARE = 0.4  # of a wait, that an option has to account for


def _is_longer(setting: OptionValue) -> bool:
    return setting.seconds > (setting.option.parse_seconds(setting.default or "") or 0.0)


TESTS: Mapping[str, Callable[[OptionValue, Reaction], bool]] = {
    "": lambda *_: True,
    "longer": lambda setting, _: _is_longer(setting),
    "shorter": lambda setting, _: not _is_longer(setting),
    "lowered": lambda setting, _: 0 < parse_int(setting.value) < parse_int(setting.default or ""),
    "omits": lambda setting, reaction: reaction.node.lower() not in WORD.findall(setting.value.lower()),
    "fits": lambda setting, wait: MIN_SHARE * wait.seconds <= setting.seconds <= wait.seconds + SLACK_S,
    "dominates": lambda setting, wait: wait.seconds / 2 < setting.seconds <= wait.seconds + SLACK_S,
    "reached": lambda setting, wait: not wait.seconds or abs(setting.seconds - wait.seconds) <= SLACK_S,
    "exceeded": lambda setting, reaction: 0 < parse_int(setting.value) < reaction.number,
}


@cache
def load_entries() -> dict[str, Entry]:
    """Return the table of reactions."""
    return packaged.table(__package__, "reactions.toml")


@cache
def index_entries() -> dict[str, list[str]]:
    """Return the names of the entries for each kind of reaction."""
    index: dict[str, list[str]] = {}
    for name, entry in load_entries().items():
        for kind in entry.get("on", ()):
            index.setdefault(kind, []).append(name)
    return index


def match_reaction(reaction: Reaction, look_up: LookUp) -> Iterator[Decision]:
    """Yield a decision for each entry that has an option which fits a reaction."""
    for name in index_entries().get(reaction.kind, ()):
        entry = load_entries()[name]
        if reaction.operation not in entry.get("operations", [reaction.operation]):
            continue
        asked = reaction._replace(operation=entry.get("of_operation", reaction.operation))
        asked = asked._replace(other="") if entry.get("of_all_devices") else asked
        fitting = _list_fitting(entry, asked, look_up) if reaction.number >= entry.get("min_number", 0) else ()
        settings = sorted(fitting, key=lambda setting: setting.option.is_common)
        if settings and entry.get("is_always_waited"):
            asked = asked._replace(seconds=asked.seconds or max(setting.seconds for setting in settings))
        if settings and asked.seconds >= entry.get("min_s", 0):
            yield Decision(asked, name, (*settings, *_list_unusual(entry.get("context", ()), asked, look_up)))


def _list_fitting(entry: Entry, reaction: Reaction, look_up: LookUp) -> Iterator[OptionValue]:
    for setting in _list_values(entry["options"], reaction, look_up):
        has_value = "values" not in entry or any(map(setting.equals, entry["values"]))
        is_usual = setting.is_default or (setting.default is None and setting.equals(setting.option.default))
        is_wanted = not is_usual or (entry.get("also_default") and bool(setting.value))
        if has_value and is_wanted and TESTS[entry.get("test", "")](setting, reaction):
            yield setting


def _list_unusual(options: list[str], reaction: Reaction, look_up: LookUp) -> Iterator[OptionValue]:
    return (setting for setting in _list_values(options, reaction, look_up) if not setting.is_default)


def _list_values(options: list[str], reaction: Reaction, look_up: LookUp) -> Iterator[OptionValue]:
    for scope, _, name in (option.partition(" ") for option in options):
        own = cast("Scope", scope)
        for each in _list_uncommon(own) if name == "*" else [name]:
            yield from look_up(reaction, own, each)


@cache
def _list_uncommon(scope: Scope) -> list[str]:
    return [name for name, option in load_options(scope).items() if not option.is_common]
