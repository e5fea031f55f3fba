"""The parsers of configuration and inventory files, one module for each kind of file.

A module has `wants(path, head)`, which says by name and content whether it reads a file, and `settings(data)`, which
gives what it read and where it had to stop.  Where the name alone tells files apart (`RUNNING`, `DC`) a module has
`PARSERS` instead, a tuple of objects with these two functions.  Modules whose names begin with an underscore help.

    parser = find("etc/corosync/corosync.conf", head)
    if parser is not None:
        result = parser.settings(data)
"""

import importlib
import pkgutil
from functools import cache
from typing import NamedTuple

from pcmklog.common import automata
from pcmklog.model import ConfigParser, ConfigResult
from pcmklog.parsers.config._text import COPY, COROSYNC_OBJECTS

MARKS = (b"totem", b"/cluster")  # no configuration without one of them
BEFORE = b"\n\t\r\v\f "
FIRST = (b"totem {", b"<cluster ")


class Hints(NamedTuple):
    """Keywords that preselect files for a parser: one must be in the lower-case path or the first bytes."""

    path: tuple[str, ...] = ()
    head: tuple[bytes, ...] = ()


# These modules are imported only for a file with one of their hints.
HINTS = {
    "cib_xml": Hints(("cib.xml",), (b"<cib",)),
    "clock_files": Hints(("date", "time", "clock", "chronyc", "ntpq")),
    "cluster_conf": Hints(("cluster.conf",), (b"config_version",)),
    "cmap_dump": Hints((), (b") = ", *(f"{name}.".encode() for name in COROSYNC_OBJECTS))),
    "corosync_conf": Hints((".conf", ".d/"), (b"totem",)),
    "ha_cf": Hints(("ha.cf", "haresources"), (b"deadtime",)),
    "hostname": Hints(("name", "sysstats")),
    "hosts": Hints(("hosts",)),
    "localtime": Hints(("localtime",)),
    "marks": Hints(("dc", "running", "stopped", "members", "crm_node", "hb_uuid")),
    "pacemaker_env": Hints(("sysconfig", "default", "pacemaker.env", "sbd")),
    "packages": Hints(
        ("sysinfo", "rpm", "-debs", "dpkg", "package"),
        (b"Desired=", b"||/ ", b"ii  ", b".x86_64", b".i3", b".i4", b".i5", b".i6", b".noarch", b".aarch64", b".armv",
         b".ppc64", b".s390", b".ia64"),
    ),
}  # fmt: skip
PATH_HINTS = [(word.encode(), name) for name, hints in HINTS.items() for word in hints.path]
HEAD_HINTS = [(word, name) for name, hints in HINTS.items() for word in hints.head]


@cache
def _list_modules() -> list[str]:
    return sorted(module.name for module in pkgutil.iter_modules(__path__) if not module.name.startswith("_"))


@cache
def _build_hint_finders() -> tuple[automata.BytesFinder, automata.BytesFinder]:
    """Return the finders for paths and for first bytes, each of which finds the hints of all modules in one pass."""
    return automata.BytesFinder([word for word, _ in PATH_HINTS]), automata.BytesFinder(
        [word for word, _ in HEAD_HINTS]
    )


@cache
def _load_parsers(name: str) -> tuple[ConfigParser, ...]:
    module = importlib.import_module(f"{__name__}.{name}")
    return getattr(module, "PARSERS", (module,))


def is_backup_name(name: str) -> bool:
    """Return whether a file is named as the copies are that editors and packages leave."""
    return COPY.search(name) is not None


def load_parsers() -> tuple[ConfigParser, ...]:
    """Import and return all parsers of configuration files."""
    return tuple(parser for name in _list_modules() for parser in _load_parsers(name))


def find_parser(path: str, head: bytes) -> ConfigParser | None:
    """Return the parser for a file, given its `path` in the bundle and its first bytes, `head`."""
    in_path, in_head = _build_hint_finders()
    hinted = {PATH_HINTS[number][1] for number, _, _ in in_path.find_all(path.lower().encode(errors="replace"))}
    hinted |= {HEAD_HINTS[number][1] for number, _, _ in in_head.find_all(head)}
    for name in _list_modules():
        for parser in _load_parsers(name) if name in hinted or name not in HINTS else ():
            if parser.wants(path, head):
                return parser
    return None


def parse_pasted_config(data: bytes) -> ConfigResult | None:
    """Parse a corosync.conf or cluster.conf that is pasted into other text; None if there is none."""
    if not any(mark in data for mark in MARKS):
        return None
    found: ConfigResult | None = importlib.import_module("pcmklog.parsers.pasted.configuration").parse_pasted(data)
    return found


def cut_config_excerpt(text: bytes, most: int) -> bytes:
    """Return `most` bytes of a long text, from where a configuration file begins; empty if none does.

    The lines keep their numbers.
    """
    places = [at for mark in FIRST if (at := _begins_a_line(text, mark)) >= 0]
    if not places:
        return b""
    start = min(places)
    return b"\n" * text.count(b"\n", 0, start) + text[start : start + most]


def begins_in(text: bytes) -> bool:
    """Return whether a line of a text begins corosync.conf, cluster.conf or a CIB."""
    return any(_begins_a_line(text, mark) >= 0 for mark in (*FIRST, b"<cib "))


def _begins_a_line(text: bytes, mark: bytes) -> int:
    """Where the first line begins that has nothing but blanks before a mark; -1 without one."""
    at = text.find(mark)
    while at >= 0:
        if not at or text[at - 1] in BEFORE:  # in logs it stands in the middle of very many lines
            start = text.rfind(b"\n", 0, at) + 1
            if not text[start:at].strip():
                return start
        at = text.find(mark, at + 1)
    return -1
