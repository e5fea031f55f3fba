"""The processes that use a file or a port, from pasted output of `lsof` and `fuser`.

    less    3035 root  cwd    DIR  253:0       30  128 /srv/log
    nginx    812 root    6u  IPv4  21733      0t0  TCP *:8443 (LISTEN)
    /srv:                root     kernel mount /srv
                         ops        3035 ..c.. less
    8443/tcp:             812

Source: lsof(8), OUTPUT; fuser(1) of psmisc.
"""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.inventory.network import Lines

LSOF = compile_lazily(
    r"(?P<program>\S+) +(?P<pid>\d+) [^/]* "
    r"(?:(?:DIR|REG) [^/]*(?P<path>/\S*)|TCP \S*:(?P<port>\w+) \(LISTEN\)|UDP [^\s>]*:(?P<udp>\w+) *$)"
)
FUSER_NAME = compile_lazily(r"(?:(?P<path>/\S*)|(?P<port>\w+)/(?:tcp|udp)):(?P<rest>(?: .*)?)")
FUSER_ROW = compile_lazily(r"\S+ +(?:(?P<pid>\d+) [fF.][r.][c.][e.][mM.] (?P<program>\S+)|kernel (?P<part>\w+) \S+)")
FUSER_PID = compile_lazily(r"(\d+)[cefFrm]{0,5}")
KERNEL_PARTS = {"knfsd": "the NFS server", "swap": "a swap file"}  # `mount` is the file system itself


class User(NamedTuple):
    """A process with the path or port that it has open; plain `fuser` names no `program`, and the kernel no `pid`."""

    program: str
    pid: str
    name: str
    proof: Line


def parse_users(lines: Lines) -> Iterator[User]:
    """Yield the users that some lines list, among whatever else they have."""
    name = ""  # that fuser has printed last
    for proof, line in lines:
        text = line.strip()
        if found := FUSER_NAME.fullmatch(text):
            name, text = found["path"] or found["port"], found["rest"].strip()
        if name and (row := FUSER_ROW.fullmatch(text)):
            if program := row["program"] or KERNEL_PARTS.get(row["part"]):
                yield User(program, row["pid"] or "", name, proof)
        elif found and all(pids := [*map(FUSER_PID.fullmatch, text.split())]):
            yield from (User("", pid[1], name, proof) for pid in pids if pid)
        else:
            name = ""
            if row := LSOF.match(text):
                yield User(row["program"], row["pid"], row["path"] or row["port"] or row["udp"], proof)
