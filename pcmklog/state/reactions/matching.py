"""Find the options that `reactions.toml` lists for a reaction, and test them against what was measured."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache
from typing import NamedTuple, cast

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_record
from pcmklog.parsers.cib.values import parse_int
from pcmklog.parsers.options import Scope, load_options
from pcmklog.state.config.changes import WORD
from pcmklog.state.reactions.model import Decision, OptionValue, Reaction

LookUp = Callable[[Reaction, Scope, str], list[OptionValue]]
"""Returns the values that an option had for what a reaction is about."""
SETTING_TOLERANCE_S = 3.0  # by which a measured wait can be shorter than the setting that caused it
MIN_SHARE = 0.4  # of a wait, that an option has to account for


class Entry(NamedTuple):
    """An entry of `reactions.toml`, which describes the keys."""

    text: str = ""
    needs: str = ""
    weight: int = 0
    told_by: Sequence[str] = ()
    is_harm: bool = False
    is_surprise: bool = False
    is_wait: bool = False
    is_beside: bool = False
    is_fallback: bool = False
    unless_failed: bool = False
    needs_origin: bool = False
    on: Sequence[str] = ()
    options: Sequence[str] = ()
    also_default: bool = False
    values: Sequence[str] = ()
    test: str = ""
    context: Sequence[str] = ()
    operations: Sequence[str] = ()
    of_operation: str = ""
    of_all_devices: bool = False
    min_s: int = 0
    min_number: int = 0
    is_always_waited: bool = False


def _is_longer(setting: OptionValue) -> bool:
    return setting.seconds > (setting.option.parse_seconds(setting.default or "") or 0.0)


TESTS: Mapping[str, Callable[[OptionValue, Reaction], bool]] = {
    "": lambda *_: True,
    "longer": lambda setting, _: _is_longer(setting),
    "shorter": lambda setting, _: not _is_longer(setting),
    "lowered": lambda setting, _: 0 < parse_int(setting.value) < parse_int(setting.default or ""),
    "omits": lambda setting, reaction: reaction.node.lower() not in WORD.findall(setting.value.lower()),
    "fits": lambda setting, wait: MIN_SHARE * wait.seconds <= setting.seconds <= wait.seconds + SETTING_TOLERANCE_S,
    "dominates": lambda setting, wait: wait.seconds / 2 < setting.seconds <= wait.seconds + SETTING_TOLERANCE_S,
    "reached": lambda setting, wait: not wait.seconds or abs(setting.seconds - wait.seconds) <= SETTING_TOLERANCE_S,
    "exceeded": lambda setting, reaction: 0 < parse_int(setting.value) < reaction.number,
}


@cache
def load_entries() -> dict[str, Entry]:
    """Return the table of reactions."""
    table = packaged.table(__package__, "reactions.toml")
    return {name: read_record(Entry, entry, f"reactions.toml, [{name}]") for name, entry in table.items()}


@cache
def index_entries() -> dict[str, list[str]]:
    """Return the names of the entries for each kind of reaction."""
    index: dict[str, list[str]] = {}
    for name, entry in load_entries().items():
        for kind in entry.on:
            index.setdefault(kind, []).append(name)
    return index


def match_reaction(reaction: Reaction, look_up: LookUp) -> Iterator[Decision]:
    """Yield a decision for each entry that has an option which fits a reaction."""
    for name in index_entries().get(reaction.kind, ()):
        entry = load_entries()[name]
        if entry.operations and reaction.operation not in entry.operations:
            continue
        asked = reaction._replace(operation=entry.of_operation or reaction.operation)
        asked = asked._replace(other="") if entry.of_all_devices else asked
        fitting = _list_fitting(entry, asked, look_up) if reaction.number >= entry.min_number else ()
        settings = sorted(fitting, key=lambda setting: setting.option.is_common)
        if settings and entry.is_always_waited:
            asked = asked._replace(seconds=asked.seconds or max(setting.seconds for setting in settings))
        if settings and asked.seconds >= entry.min_s:
            yield Decision(asked, name, (*settings, *_list_unusual(entry.context, asked, look_up)))


def _list_fitting(entry: Entry, reaction: Reaction, look_up: LookUp) -> Iterator[OptionValue]:
    for setting in _list_values(entry.options, reaction, look_up):
        has_value = not entry.values or any(map(setting.equals, entry.values))
        is_usual = setting.is_default or (setting.default is None and setting.equals(setting.option.default))
        is_wanted = not is_usual or (entry.also_default and bool(setting.value))
        if has_value and is_wanted and TESTS[entry.test](setting, reaction):
            yield setting


def _list_unusual(options: Sequence[str], reaction: Reaction, look_up: LookUp) -> Iterator[OptionValue]:
    return (setting for setting in _list_values(options, reaction, look_up) if not setting.is_default)


def _list_values(options: Sequence[str], reaction: Reaction, look_up: LookUp) -> Iterator[OptionValue]:
    for scope, _, name in (option.partition(" ") for option in options):
        own = cast("Scope", scope)
        for each in _list_uncommon(own) if name == "*" else [name]:
            yield from look_up(reaction, own, each)


@cache
def _list_uncommon(scope: Scope) -> list[str]:
    return [name for name, option in load_options(scope).items() if not option.is_common]
