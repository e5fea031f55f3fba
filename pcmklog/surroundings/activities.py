"""What people and tools did on the nodes: commands, logins, package changes."""

from __future__ import annotations

import re
from typing import NamedTuple

from pcmklog.model import Line
from pcmklog.store import Store
from pcmklog.surroundings.lines import read_lines

SUDO = re.compile(r"(\S+) : .*?COMMAND=(?:\S*/)?(.+)")


class Activity(NamedTuple):
    """Something that was done: `kind` is command, login, package, denial, boot, power or cloud.

    `text` says it in a clause (`ops ran: systemctl start apache2`); `subject` is the command, package or path alone.
    """

    ts: float
    node: str | None
    kind: str
    text: str
    subject: str
    proof: Line


def read_activities(store: Store, since: float, until: float) -> list[Activity]:
    """Return the activities of all nodes in a time range, in order of time."""
    lines = (line for line in read_lines(store, None, since, until) if line.program == "sudo")
    return [
        Activity(line.ts, line.node, "command", f"{found[1]} ran: {found[2]}", found[2], line.proof)
        for line in lines
        if (found := SUDO.match(line.message))
    ]
