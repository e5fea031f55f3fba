"""The kernel's lines on the state of DRBD, in one form for its releases.

8.3 names the device (`block drbd0`).  8.4 names the resource for the connection (`drbd r0`), and the device for all
else.  9 names the resource, and where they apply the device and the peer (`drbd r0/0 drbd0 node2`).
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.model import Event
from pcmklog.state.replication.config import read_resources
from pcmklog.store import Store, once

KINDS = (
    "drbd.connection", "drbd.connection_failed", "drbd.role", "drbd.disk", "drbd.generation_started",
    "drbd.changes_counted", "drbd.copies_compared", "drbd.split_brain", "drbd.split_brain_handled",
    "drbd.split_brain_resolved", "drbd.quorum_lost", "drbd.quorum_kept",
)  # fmt: skip
PREFIX = compile_lazily(
    r"\b(?:(?:drbd|d-con) (?P<resource>[^\s:/]+)(?:/\d+ (?P<volume>drbd\d+))?(?: (?P<peer>[^\s:]+))?"
    r"|(?P<device>drbd\d+))$"
)
CHANGE = compile_lazily(r"([\w-]+)\( (\S+) -> ([^\s)]+) ?\)")


class DrbdLine(NamedTuple):
    """A dated line; `changes` has the old and the new value of `role`, `conn` and so on."""

    event: Event
    node: str
    ts: float
    resource: str
    device: str
    peer: str
    changes: Mapping[str, tuple[str, str]]

    def get_old(self, name: str) -> str:
        """Return the value that a state had before this line; empty if it did not change."""
        return self.changes.get(name, ("", ""))[0]

    def get_new(self, name: str) -> str:
        """Return the value to which a state changed; empty if it did not."""
        return self.changes.get(name, ("", ""))[1]


@once
def read_lines(store: Store) -> list[DrbdLine]:
    """Return the lines in order of time.  A device whose resource is not known stands for it."""
    lines = [line for event in store.events(*KINDS) if (line := _parse_line(event))]
    owners = _infer_owners(lines)
    owners |= {device: name for name, one in read_resources(store).items() for device in one.devices}
    return [line._replace(resource=line.resource or owners.get(line.device, line.device)) for line in lines]


def _parse_line(event: Event) -> DrbdLine | None:
    found = PREFIX.search(event.fields.get("device", ""))
    if found is None or event.node is None or event.ts is None:
        return None
    changes = {name: (old, new) for name, old, new in CHANGE.findall(event.text)}
    names = found.groupdict("")
    device = names["volume"] or names["device"]
    return DrbdLine(event, event.node, event.ts, names["resource"], device, names["peer"], changes)


def _infer_owners(lines: Sequence[DrbdLine]) -> dict[str, str]:
    """Return the resource of each device of 8.4: the only one, or the only one that had just connected."""
    resources = {line.resource for line in lines if line.resource}
    devices = {line.device for line in lines if not line.resource}
    if len(resources) == len(devices) == 1:
        return {devices.pop(): resources.pop()}
    owners: dict[str, str] = {}
    connected: dict[str, float] = {}
    for line in lines:
        if line.resource and line.get_new("conn") == "WFReportParams":
            connected[line.resource] = line.ts
        elif not line.resource and line.event.kind == "drbd.copies_compared":
            recent = [name for name, ts in connected.items() if line.ts - ts <= SAME_MOMENT_S]
            if len(recent) == 1:
                owners[line.device] = recent[0]
    return owners
