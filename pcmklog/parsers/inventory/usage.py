"""Mounted and full file systems and the errors of interfaces, from `df`, `ip -s link` and `netstat -i`.

Source: the output of coreutils 9.1, iproute2 6.1 and net-tools 2.10.
"""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.inventory.network import Lines

USAGE = compile_lazily(r" ([0-9]{1,3})% +(/.*)")
IMAGE = compile_lazily(r"/dev/(?:loop|sr)\d|(?:snapfuse|composefs|efivarfs)\s|\S+ +(?:squashfs|iso9660|udf) ")
"""File systems that are always full."""
LINK = compile_lazily(r"\d+: ([^\s:@]+)\S*: <")
COUNT = compile_lazily(r"[0-9]{1,20}")


class FullFileSystem(NamedTuple):
    """A mount point that has used all its `resource`: space or inodes."""

    path: str
    resource: str
    proof: Line


class InterfaceErrors(NamedTuple):
    """The counters of an interface in one `direction`, RX or TX."""

    name: str
    direction: str
    packets: int
    errors: int
    proof: Line


def parse_full_file_systems(lines: Lines) -> Iterator[FullFileSystem]:
    """Yield the rows of `df` that have 100 %; it rounds up, so a little may be left."""
    resource = ""
    for proof, text in lines:
        if text.startswith("Filesystem "):
            resource = "inodes" if "IUse%" in text else "space"
        elif resource and (row := USAGE.search(text)) and int(row[1]) >= 100 and not IMAGE.match(text):
            yield FullFileSystem(row[2].rstrip(), resource, proof)


def parse_mounted_devices(lines: Lines) -> Iterator[tuple[str, str]]:
    """Yield the device and the mount point in each row of `df`, which gives a long device name a line of its own."""
    device: str | None = None
    for _, text in lines:
        if text.startswith("Filesystem "):
            device = ""
        elif device is not None and text.strip():
            device = device if text[0].isspace() else text.split()[0]
            if device and (row := USAGE.search(text)):
                yield device, row[2].rstrip()


def parse_interface_errors(lines: Lines) -> Iterator[InterfaceErrors]:
    """Yield the counters.  Dropped packets are no errors: those of unknown protocols are among them."""
    name = ""
    header: list[str] = []
    for proof, text in lines:
        words = text.split()
        if link := LINK.match(text):
            name, header = link[1], []
        elif words[:1] in (["RX:"], ["TX:"], ["Iface"]):
            header = words
        elif header[:1] == ["Iface"] and len(words) == len(header):
            row = dict(zip(header, words, strict=True))
            for direction in ("RX", "TX"):
                counts = row.get(f"{direction}-OK", ""), row.get(f"{direction}-ERR", "")
                yield from _make_errors(words[0], direction, *counts, proof)
        elif header[:1] in (["RX:"], ["TX:"]):
            row = dict(zip(header[1:], words, strict=False))
            yield from _make_errors(name, header[0][:2], row.get("packets", ""), row.get("errors", ""), proof)
            header = []
        elif not words or text.startswith(("+ ", "#")):  # how the collectors begin the next command
            header = []


def _make_errors(name: str, direction: str, packets: str, errors: str, proof: Line) -> Iterator[InterfaceErrors]:
    if name and COUNT.fullmatch(packets) and COUNT.fullmatch(errors):
        yield InterfaceErrors(name, direction, int(packets), int(errors), proof)
