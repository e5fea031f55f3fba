"""Block devices and their users, from `lsblk`, `multipath -ll`, `losetup -a`, /proc/swaps, exports and `lsof`.

The configuration of multipath is parsed here too.

sdb               8:16   0  512M  0 disk
`-mpatha        253:0    0  512M  0 mpath /srv
mpatha (360000000000000000e00000000010002) dm-0 IET,VIRTUAL-DISK
size=512M features='1 queue_if_no_path' hwhandler='0' wp=rw
/dev/loop0: [2064]:131 (/srv/disk.img)
/srv/swapfile   file   65532   0   -2
/srv/home       192.0.2.0/24(rw,sync)
less    3035 root  cwd    DIR  253:0       30  128 /srv/log
"""

import re
from collections.abc import Collection, Iterator, Sequence
from itertools import takewhile
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.cib.constraints import RISKY_PATTERN
from pcmklog.parsers.inventory.network import Lines

TREE_ROW = compile_lazily(r"(\W*)(\w\S*)(?: \(dm-\d+\))? (.*)")
DEFAULT_COLUMNS = ("MAJ:MIN", "RM", "SIZE", "RO", "TYPE")
NEVER_EMPTY = frozenset({*DEFAULT_COLUMNS, "KNAME", "PATH"})
MAP = compile_lazily(r"(\S+)(?: \((\S+)\))? (dm-\d+) (?:([^,#]*),(.*))?")  # without a path, the array is `##,##`
FEATURES = compile_lazily(r"size=\S+ features='([^']*)'")
USES = {
    "loop": compile_lazily(r"/dev/(?P<name>loop\d+): \[\w*\]:\d* \((?P<path>/.*?)(?: \(deleted\))?\)(?:,|$)"),
    "swap": compile_lazily(r"(?P<name>(?P<path>/\S+))\s+(?:file|partition)\s+\d"),
    "export": compile_lazily(r"(?P<name>(?P<path>/\S*))(?:\s+\S*\(|\s*$)"),
    "process": compile_lazily(r"(?P<name>\S+) +\d+ [^/]* (?:DIR|REG) [^/]*(?P<path>/\S*)"),
}

OPENING = compile_lazily(r"\s*(\w+)\s*\{")
ASSIGNMENT = compile_lazily(r'\s*(\w+)\s+("[^"]*"|[^\s#!]+)')
PRECEDENCE = ("multipath", "overrides", "device", "defaults")  # of two sections with one name, the later holds
MAX_MODEL_LENGTH = 40


class BlockDevice(NamedTuple):
    """A row of `lsblk`; `below` has the name and type of each device that it stands on, the disk first."""

    name: str
    type: str
    below: tuple[tuple[str, str], ...]


class MultipathMap(NamedTuple):
    """A map with its other names; one that `queues` keeps I/O waiting while it has no path."""

    name: str
    wwid: str
    kernel_name: str
    queues: bool
    proof: Line
    vendor: str = ""
    product: str = ""


class PathUse(NamedTuple):
    """A loop device, swap area, export or program, with the path that it keeps open."""

    name: str
    path: str
    proof: Line


def parse_block_devices(lines: Lines, maps: Collection[str] = ()) -> Iterator[BlockDevice]:
    """Yield the rows of `lsblk` that have a device number; a device comes once for each of its paths.

    Without the column TYPE, only disks and maps get a type: the known `maps`, and what udev shows to stand on a path.
    """
    above: dict[int, tuple[str, str]] = {}
    columns: tuple[str, ...] = DEFAULT_COLUMNS
    is_path = False
    for row in filter(None, (TREE_ROW.match(text) for _, text in lines)):
        indent, name, words = len(row[1]), row[2], row[3].split()
        cells = dict(zip(columns, words, strict=False))
        if name == "NAME":  # after a cell that may be empty, the words cannot be counted
            columns = tuple(takewhile(NEVER_EMPTY.__contains__, words))
        elif ":" in cells.get("MAJ:MIN", ""):
            above = {depth: device for depth, device in above.items() if depth < indent}
            is_path = is_path if above else "mpath_member" in words
            is_map = name in maps or (is_path and len(above) == 1 and cells.get("KNAME", "").startswith("dm-"))
            kind = cells.get("TYPE") or ("mpath" if is_map else "" if above else "disk")
            yield BlockDevice(name, kind, tuple(above.values()))
            above[indent] = name, kind


def parse_multipath_maps(lines: Lines) -> Iterator[MultipathMap]:
    """Yield the maps of `multipath -ll`."""
    head = None
    for proof, text in lines:
        if head and (features := FEATURES.match(text)):
            name, wwid, device, vendor, product = map(str.strip, head.groups(""))
            yield MultipathMap(name, wwid or name, device, "queue_if_no_path" in features[1], proof, vendor, product)
        head = MAP.match(text)


def parse_path_uses(kind: str, lines: Lines) -> Iterator[PathUse]:
    """Yield the rows of the listing of one of the kinds of `USES`."""
    for proof, text in lines:
        if found := USES[kind].match(text):
            yield PathUse(found["name"], found["path"], proof)


# The sections of multipath.conf, `multipath -t` and `multipathd show config`, and which of them holds for a map.
#
# Source: multipath-tools 0.9.9 libmultipath/propsel.c (select_no_path_retry), libmultipath/config.c (find_hwe).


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
    fits = {
        _fits_model(section.get_value("vendor"), listed.vendor),
        _fits_model(section.get_value("product"), listed.product),
    }
    if False in fits:
        return False
    return None if None in fits or "revision" in section.options else True


def _fits_model(pattern: str, text: str) -> bool | None:
    try:
        return None if RISKY_PATTERN.search(pattern) else bool(re.search(pattern, text[:MAX_MODEL_LENGTH]))
    except re.error, RecursionError, OverflowError:
        return None
