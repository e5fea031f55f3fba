"""The sections of multipath.conf, `multipath -t` and `multipathd show config`, and which of them holds for a map.

Source: multipath-tools 0.9.9 libmultipath/propsel.c (select_no_path_retry), libmultipath/config.c (find_hwe).
"""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.cib.constraints import RISKY_PATTERN
from pcmklog.parsers.inventory.network import Lines
from pcmklog.parsers.inventory.storage import MultipathMap

OPENING = compile_lazily(r"\s*(\w+)\s*\{")
ASSIGNMENT = compile_lazily(r'\s*(\w+)\s+("[^"]*"|[^\s#!]+)')
PRECEDENCE = ("multipath", "overrides", "device", "defaults")  # of two sections with one name, the later holds
MAX_MODEL_LENGTH = 40


class Option(NamedTuple):
    """The value of a key, and its line."""

    value: str
    proof: Line


class Section(NamedTuple):
    """A section with its own options, by their keys."""

    name: str
    options: dict[str, Option]

    def get_value(self, key: str) -> str:
        """Return the value of an option; empty if it is not set."""
        return self.options[key].value if key in self.options else ""


def parse_sections(lines: Lines) -> Iterator[Section]:
    """Yield the sections of all depths, each at its end."""
    opened: list[Section] = []
    for proof, text in lines:
        if found := OPENING.match(text):
            opened.append(Section(found[1], {}))
        elif opened and (found := ASSIGNMENT.match(text)):
            opened[-1].options[found[1]] = Option(found[2].strip('"'), proof)
        elif opened and text.lstrip().startswith("}"):
            yield opened.pop()
    yield from opened


def find_path_retry(sections: Sequence[Section], name: str, listed: MultipathMap | None) -> Option | None:
    """Return the `no_path_retry` of a map; None if it is not set, or if the sections that may hold for it disagree."""
    setting = (one for one in reversed(sections) if one.name in PRECEDENCE and "no_path_retry" in one.options)
    possible: list[Option] = []
    for section in sorted(setting, key=lambda one: PRECEDENCE.index(one.name)):
        if (holds := _holds_for(section, name, listed)) is not False:
            possible.append(section.options["no_path_retry"])
        if holds:
            break
    return possible[0] if len({option.value for option in possible}) == 1 else None


def _holds_for(section: Section, name: str, listed: MultipathMap | None) -> bool | None:
    """Return whether a section is about a map; None if that is not known."""
    if section.name == "multipath":
        wwid, alias = section.get_value("wwid"), section.get_value("alias")
        return wwid == listed.wwid if listed else name in (wwid, alias) or (False if alias else None)
    if section.name != "device":
        return True
    if listed is None or not listed.vendor:
        return None
    fits = {_fits(section.get_value("vendor"), listed.vendor), _fits(section.get_value("product"), listed.product)}
    if False in fits:
        return False
    return None if None in fits or "revision" in section.options else True


def _fits(pattern: str, text: str) -> bool | None:
    try:
        return None if RISKY_PATTERN.search(pattern) else bool(re.search(pattern, text[:MAX_MODEL_LENGTH]))
    except re.error, RecursionError, OverflowError:
        return None
