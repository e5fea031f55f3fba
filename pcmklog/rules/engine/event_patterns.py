"""Read the `[[event]]` entries of a rule's table: patterns over the entries of the timeline.

`docs/contribute/writing-rules.md` describes the keys, and `events.py` applies the patterns.
"""

from collections.abc import Collection, Mapping
from typing import NamedTuple

from pcmklog.common.windows import WINDOWS
from pcmklog.model import SEVERITIES
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.rules.engine.strict_toml import Section
from pcmklog.timeline.entry import Details, Entry, load_kinds
from pcmklog.words import duration, listing

TITLE_FIELDS = ("node", "time", "times", *Details._fields)
PLACES = ("same-node", "peer", "any-node")


class Selector(NamedTuple):
    """The entries of some `kinds`, if each of these `details` matches its regular expression."""

    kinds: tuple[str, ...]
    details: Mapping[str, str]

    def matches(self, entry: Entry) -> bool:
        """Return whether an entry has one of the kinds and all the details."""
        if entry.kind not in self.kinds:
            return False
        return all(compile_pattern(regex).search(spell_detail(entry, name)) for name, regex in self.details.items())


class Neighbour(NamedTuple):
    """Another entry that must exist, or must not exist, shortly before or after the selected entry.

    `on` is one of `PLACES`, and says which node the other entry must concern.
    """

    selector: Selector
    on: str
    within_s: float
    is_earlier: bool
    is_required: bool


class TimelinePattern(NamedTuple):
    """An `[[event]]` entry: which entries of the timeline show a fault, and what the finding says."""

    selector: Selector
    title: str
    neighbours: tuple[Neighbour, ...] = ()
    with_routine: bool = False
    fold_s: float | None = None
    severity: str | None = None
    variant: str = ""
    extra: tuple[str, ...] = ()
    says_why: bool = False


def spell_detail(entry: Entry, name: str) -> str:
    """Return a detail of an entry as it appears in a title, or the empty string if the entry lacks it."""
    value = getattr(entry.details, name)
    if value is None:
        return ""
    if name == "seconds":
        return duration(value)
    return listing(value) if isinstance(value, tuple) else str(value)


def read_event_pattern(section: Section) -> TimelinePattern:
    """Return the pattern of an `[[event]]` entry; raise PcmklogError for a missing or invalid key."""
    section.require("kinds", "title")
    extra = section.strings("extra")
    _refuse_unknown_details(section, "extra", extra)
    return TimelinePattern(
        selector=_read_selector(section),
        title=section.template("title", TITLE_FIELDS),
        neighbours=(
            *_read_neighbours(section, "preceded_by", is_earlier=True, is_required=True),
            *_read_neighbours(section, "followed_by", is_earlier=False, is_required=True),
            *_read_neighbours(section, "unless_preceded_by", is_earlier=True, is_required=False),
            *_read_neighbours(section, "unless_followed_by", is_earlier=False, is_required=False),
        ),
        with_routine=section.flag("with_routine"),
        fold_s=_read_window(section, "fold_within") if "fold_within" in section.data else None,
        severity=section.choice("severity", SEVERITIES) or None,
        variant=section.get("variant", ""),
        extra=extra,
        says_why=section.flag("says_why"),
    )


def _read_neighbours(section: Section, key: str, *, is_earlier: bool, is_required: bool) -> list[Neighbour]:
    neighbours = []
    for other in section.entries(key):
        other.require("kinds", "within")
        selector, place = _read_selector(other), other.choice("on", PLACES, "same-node")
        neighbours.append(Neighbour(selector, place, _read_window(other, "within"), is_earlier, is_required))
    return neighbours


def _read_selector(section: Section) -> Selector:
    kinds, details = section.strings("kinds"), section.regexes("details")
    for kind in kinds if section.thorough else ():
        if kind not in load_kinds():
            raise section.error(f"`{kind}` is not a kind of timeline entry{_suggest(kind, load_kinds())}")
    _refuse_unknown_details(section, "details", tuple(details))
    return Selector(kinds, details)


def _refuse_unknown_details(section: Section, key: str, names: tuple[str, ...]) -> None:
    for name in names:
        if name not in Details._fields:
            raise section.error(f"`{key}` has the unknown detail `{name}`{_suggest(name, Details._fields)}")


def _read_window(section: Section, key: str) -> float:
    """Return a length of time, which is given in seconds or as the name of a window in `common/windows.py`."""
    if isinstance(section.data[key], str):
        name = section.get(key, "")
        if name not in WINDOWS:
            raise section.error(
                f"`{key}` has the unknown time window `{name}`. Write a number of seconds without quotes or a unit, "
                f"as in `{key} = 30`, or the name of a time window{_suggest_similar(name, WINDOWS)}"
            )
        return WINDOWS[name]
    seconds = section.get(key, 0.0)
    if not seconds > 0:  # this also refuses `nan`
        raise section.error(f"`{key}` must be a positive number of seconds or the name of a time window")
    return seconds


def _suggest(name: str, known: Collection[str]) -> str:
    """Return the end of an error message, with the name that was probably meant or else with all known names."""
    return _suggest_similar(name, known) or f". The known names are {', '.join(known)}"


def _suggest_similar(name: str, known: Collection[str]) -> str:
    """Return the end of an error message, with the name that was probably meant; "" if no name is similar."""
    from difflib import get_close_matches  # noqa: PLC0415 - needed only after a mistake

    if similar := get_close_matches(name, known, 1):
        return f". The most similar name is `{similar[0]}`"
    return ""
