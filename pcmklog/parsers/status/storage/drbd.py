"""The copies of DRBD resources: `drbdadm status`, `/proc/drbd` and `drbd-overview`.

    r0 role:Secondary
      disk:Diskless quorum:no
      db2 connection:StandAlone
     0: cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown C r-----
     1:r1/0  StandAlone Secondary/Unknown UpToDate/DUnknown

Sources: user/v9/drbdsetup.c of drbd-utils, drbd/drbd_proc.c of DRBD 8.4.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine

TOOL = "drbdadm status"
HOLDS = (TOOL,)  # the lines of nodes look like those of resources
BEGINS = compile_lazily(
    r"[ \t]*(?:[\w.-]+ (?:node-id:\d+ )?role:(?:Primary|Secondary)\b|\d{1,4}: cs:[A-Z]\w+"
    r"|\d{1,4}:[\w./-]+ +(?:Connected|StandAlone|WFConnection)\S* +\w+/\w+ +\w+/\w+)"
)
NAMED = compile_lazily(r"\s*(?P<name>[\w.-]+) (?:[\w-]+:\S+ ?)+$")
ON_A_LINE = compile_lazily(
    r"\s*(?P<minor>\d+):(?P<name>[\w./-]*) +(?:cs:)?(?P<connection>[A-Z]\w+)\S* +(?:ro:|st:)?\w+/\w+"
    r" +(?:ds:)?(?P<disk>\w+)/(?P<peer>\w+)(?: +[ABC])?(?: +(?P<flags>[rs][\w-]{3,}))?"
)
VALUE = compile_lazily(r"(?<![\w-])(?P<key>[a-z][\w-]*):(?P<value>[\w.,%-]+)")
CUT_OFF = ("Connecting", "WFConnection", "Unconnected", "Timeout", "BrokenPipe", "NetworkFailure", "ProtocolError")


@dataclass
class _Copy:
    """What a node says of its copy of a resource."""

    line: int
    name: str
    said: list[str] = field(default_factory=list)
    disks: list[str] = field(default_factory=list)
    peer_disks: list[str] = field(default_factory=list)
    connections: dict[str, str] = field(default_factory=dict)
    client: bool = False
    quorum: bool = True
    suspended: str = ""
    device: str = ""
    depth: int = 0  # blanks before its name

    def add(self, key: str, value: str, peer: str) -> None:
        """Takes a value of the output, which is the peer's below its name."""
        if key == "disk" and not peer:
            self.disks.append(value)
        elif key in ("peer-disk", "disk"):
            self.peer_disks.append(value)
        elif key == "connection" and peer:
            self.connections[peer] = value
        elif key == "client":
            self.client = value == "yes"
        elif key == "quorum":
            self.quorum = self.quorum and value != "no"
        elif key == "suspended" and value != "no":
            self.suspended = value

    def state(self) -> str:
        """One word for it, of several the gravest."""
        without = [disk for disk in self.disks if disk in ("Diskless", "Failed")]
        if not self.quorum or "quorum" in self.suspended:
            return "no quorum"
        if self.suspended:
            return "suspended"
        if without and not self.client and "UpToDate" not in self.peer_disks:
            return "no data"
        if "Failed" in without or (without and self.device):  # DRBD 8 has no diskless clients
            return "no disk"
        if "StandAlone" in self.connections.values():
            return "standalone"
        return "cut off" if any(one in CUT_OFF for one in self.connections.values()) else "connected"


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse DRBD status into one fact for each resource, whose `reason` lists the disconnected peers."""
    found = Snapshot(TOOL, lines[0].number)
    for copy in (*_listed(lines), *_on_a_line(lines)):
        state = copy.state()
        lost = ("StandAlone",) if state == "standalone" else ("StandAlone", *CUT_OFF)
        apart = [peer for peer, connection in copy.connections.items() if connection in lost]
        found.add(
            copy.line,
            "replica",
            copy.name,
            state,
            said=" ".join(dict.fromkeys(copy.said)),
            reason=" ".join(apart),
            action=copy.device,
        )
    if any(": cs:" in line.text for line in lines):
        found.tool = "/proc/drbd"
    elif any(fact.action for fact in found.facts):
        found.tool = "drbd-overview"
    return found if found.facts else None


def _listed(lines: Sequence[TextLine]) -> Iterator[_Copy]:
    """Resources with their disks, and the connected nodes below; only a resource has disks of its own."""
    copy, peer = None, ""
    for number, line in enumerate(lines):
        values = [(match["key"], match["value"]) for match in VALUE.finditer(line.text)]
        if named := NAMED.match(line.text):
            below = next((one.text.split() for one in lines[number + 1 :] if one.text.strip()), [""])
            depth = len(line.text) - len(line.text.lstrip())
            own = any(word.startswith(("disk:", "volume:", "write-ordering:")) for word in below)
            if own and not _of_peer(below) and not (copy and depth > copy.depth):  # early releases call both `disk:`
                if copy is not None:
                    yield copy
                copy, peer = _Copy(line.number, named["name"], depth=depth), ""
            else:
                peer = named["name"]
        if copy is not None:
            for key, value in values:
                copy.add(key, value, peer)
                if not peer and key in ("disk", "quorum", "suspended"):
                    copy.said.append(f"{key}:{value}")
                elif key == "connection":
                    copy.said.append(f"{peer}:{value}")
    if copy is not None:
        yield copy


def _of_peer(words: Sequence[str]) -> bool:
    return any(word.startswith(("peer-disk:", "replication:")) for word in words)


def _on_a_line(lines: Sequence[TextLine]) -> Iterator[_Copy]:
    for line in lines:
        if (match := ON_A_LINE.match(line.text)) and match["connection"] != "Unconfigured":
            device = f"drbd{match['minor']}"
            name = match["name"].partition("/")[0] or device
            copy = _Copy(line.number, name, device=device, disks=[match["disk"]], peer_disks=[match["peer"]])
            copy.connections[""] = match["connection"]  # nobody says to whom
            copy.suspended = "yes" if (match["flags"] or "").startswith("s") else ""
            copy.said = [match["connection"], f"{match['disk']}/{match['peer']}"]
            yield copy
