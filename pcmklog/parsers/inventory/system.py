r"""Processes, mounts and the users of files and ports, from `ps`, `mount`, /proc/mounts, `lsof` and `fuser`.

  PID TTY      STAT   TIME COMMAND
  110 ?        Ss     0:00  \_ /usr/lib/pacemaker/pacemaker-based
/dev/drbd0 on /srv type xfs (rw,relatime)
/dev/drbd0 /srv xfs rw,relatime 0 0
"""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.inventory.network import Lines

PROCESS_HEADERS = (["TIME", "COMMAND"], ["TIME", "CMD"])  # top has `TIME+`, and no arguments
MOUNTS = (
    compile_lazily(r"(\S+) on (/.*?) type (\S+) \((\S*)\)"),
    compile_lazily(r"(\S+) (/\S*) (\S+) (r[ow]\S*) \d+ \d+$"),
)

LSOF = compile_lazily(
    r"(?P<program>\S+) +(?P<pid>\d+) [^/]* "
    r"(?:(?:DIR|REG) [^/]*(?P<path>/\S*)|TCP \S*:(?P<port>\w+) \(LISTEN\)|UDP [^\s>]*:(?P<udp>\w+) *$)"
)
FUSER_NAME = compile_lazily(r"(?:(?P<path>/\S*)|(?P<port>\w+)/(?:tcp|udp)):(?P<rest>(?: .*)?)")
FUSER_ROW = compile_lazily(r"\S+ +(?:(?P<pid>\d+) [fF.][r.][c.][e.][mM.] (?P<program>\S+)|kernel (?P<part>\w+) \S+)")
FUSER_PID = compile_lazily(r"(\d+)[cefFrm]{0,5}")
KERNEL_PARTS = {"knfsd": "the NFS server", "swap": "a swap file"}  # `mount` is the file system itself


class Process(NamedTuple):
    """A process with its command line; `user` is empty if the list has no such column."""

    pid: int
    user: str
    command: str
    proof: Line

    @property
    def program(self) -> str:
        """The name of the program, without its folder."""
        return self.command.split()[0].rpartition("/")[2].rstrip(":")


class Mount(NamedTuple):
    """A mounted file system."""

    device: str
    path: str
    type: str
    options: tuple[str, ...]
    proof: Line


def parse_processes(lines: Lines) -> Iterator[Process]:
    """Yield the processes of the tables of `ps` that end with the command line; not the kernel's threads."""
    header: list[str] = []
    for proof, text in lines:
        words = text.split(None, len(header) - 1) if header else []
        if not text.strip() or text.startswith(("+ ", "#")):  # how the collectors begin the next command
            header = []
        elif "PID" in (names := text.split()) and names[-2:] in PROCESS_HEADERS:
            header = [] if "STARTED" in names else names  # a column of several words
        elif header and len(words) == len(header):
            row = dict(zip(header, words, strict=True))
            command = words[-1].lstrip("|\\_ ").rstrip()
            if row["PID"].isdecimal() and len(row["PID"]) < 10 and command and not command.startswith("["):
                yield Process(int(row["PID"]), row.get("USER") or row.get("UID", ""), command, proof)


def parse_mounts(lines: Lines) -> Iterator[Mount]:
    """Yield the mounts in the output of `mount` or in /proc/mounts."""
    for proof, text in lines:
        if found := MOUNTS[0].match(text) or MOUNTS[1].match(text):
            yield Mount(found[1], found[2].replace("\\040", " "), found[3], tuple(found[4].split(",")), proof)


# The processes that use a file or a port, from pasted output of `lsof` and `fuser`.
#
#     less    3035 root  cwd    DIR  253:0       30  128 /srv/log
#     nginx    812 root    6u  IPv4  21733      0t0  TCP *:8443 (LISTEN)
#     /srv:                root     kernel mount /srv
#                          ops        3035 ..c.. less
#     8443/tcp:             812
#
# Source: lsof(8), OUTPUT; fuser(1) of psmisc.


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
