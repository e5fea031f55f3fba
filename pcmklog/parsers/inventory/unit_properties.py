"""The properties that order and bind systemd's units: from unit files, `systemctl show` and `systemd-analyze dump`.

    [Unit]                    Id=db.service                -> Unit db.service:
    After=a.service b.mount   After=a.service b.mount          After: a.service (origin-file)

Source: systemd.syntax(7), systemd.unit(5) and the dump of systemd 252; its shell_maybe_quote for the lists of `show`.
"""

from collections.abc import Iterator
from itertools import groupby
from typing import NamedTuple

from pcmklog.parsers.inventory.network import Lines

NAMES = ("After", "Before", "Wants", "Requires", "BindsTo", "PartOf", "Description", "ActiveState")
DUMPED_NAMES = {name: name for name in NAMES} | {"Unit Active State": "ActiveState"}


class UnitProperty(NamedTuple):
    """One assignment; the value of a dependency has names of units with blanks between them."""

    unit: str
    name: str
    value: str


def parse_unit_file(unit: str, lines: Lines) -> Iterator[UnitProperty]:
    """Yield the properties in the section [Unit].  An empty assignment removes no dependency."""
    section = ""
    parts: list[str] = []
    for _, raw in lines:
        if (text := raw.strip()).startswith(("#", ";")):
            continue
        parts.append(text.removesuffix("\\"))
        if text.endswith("\\"):
            continue
        name, _, value = map(str.strip, " ".join(parts).partition("="))
        parts = []
        if name.startswith("["):
            section = name
        elif section == "[Unit]" and name in NAMES:
            yield UnitProperty(unit, name, value)


def parse_shown_units(lines: Lines) -> Iterator[UnitProperty]:
    """Yield the properties in the output of `systemctl show`: a paragraph for each unit, in any order of its lines."""
    for _, paragraph in groupby(lines, lambda line: bool(line[1].strip())):
        rows = [text.partition("=") for _, text in paragraph if text.startswith(("Id=", *NAMES))]
        unit = next((value for name, _, value in rows if name == "Id"), "")
        for name, _, value in rows:
            if unit and name in NAMES:  # in a list, a name with a backslash is quoted as for a shell
                yield UnitProperty(unit, name, value.replace('"', "").replace("\\\\", "\\"))


def parse_dumped_units(lines: Lines) -> Iterator[UnitProperty]:
    """Yield the properties in the output of `systemd-analyze dump`."""
    unit = ""
    for _, text in lines:
        label, _, value = text.strip().partition(": ")
        if label.startswith(("-> Unit ", "→ Unit ")):
            unit = label.split()[-1].removesuffix(":")
        elif unit and (name := DUMPED_NAMES.get(label)):
            yield UnitProperty(unit, name, value if name == "Description" else value.partition(" ")[0])
