r"""Processes and mounts, from `ps`, `mount` and /proc/mounts.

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
