"""Block devices and their users, from `lsblk`, `multipath -ll`, `losetup -a`, /proc/swaps, exports and `lsof`.

sdb               8:16   0  512M  0 disk
`-mpatha        253:0    0  512M  0 mpath /srv
mpatha (360000000000000000e00000000010002) dm-0 IET,VIRTUAL-DISK
size=512M features='1 queue_if_no_path' hwhandler='0' wp=rw
/dev/loop0: [2064]:131 (/srv/disk.img)
/srv/swapfile   file   65532   0   -2
/srv/home       192.0.2.0/24(rw,sync)
less    3035 root  cwd    DIR  253:0       30  128 /srv/log
"""

from collections.abc import Collection, Iterator
from itertools import takewhile
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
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
