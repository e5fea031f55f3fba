"""The links between the nodes: `corosync-cfgtool -s` and `-n`.

    RING ID 0
            id      = 10.0.0.1
            status  = Marking ringid 0 interface 10.0.0.1 FAULTY
    LINK ID 0 udp
            status:
                    nodeid:          2:     disconnected

Source: tools/corosync-cfgtool.c of Corosync 1.4, 2.4, 3.0 and 3.1.
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine

TOOL = "corosync-cfgtool"
HOLDS = ()
ALONE = compile_lazily(
    r"[ \t]*(?:(?:RING|LINK) ID \d+|LINK: \d+ \S+ \(|status[ \t]*=.*\bFAULTY|nodeid: \d+ (?:un)?reachable"
    r"|nodeid:?[ \t]*\d+:[ \t]*(?:(?:dis)?connected|link enabled:))"
)
BEGINS = compile_lazily(r"(?:Printing (?:ring|link) status\.|Local node ID \d+)")
LINK = compile_lazily(r"\s*(?:RING|LINK) ID (?P<link>\d+)")
FAULTY = compile_lazily(r"\s*status\s*=\s*(?P<said>.*FAULTY.*)$")
PEER = compile_lazily(
    r"\s*(?:nodeid:?|node)\s*(?P<node>\d+):\s*"
    r"(?P<said>connected|disconnected|link enabled:[01]\s+link connected:(?P<up>[01]))"
)
REACHED = compile_lazily(r"\s*nodeid:\s*(?P<node>\d+)\s+(?:un)?reachable")
BRIEF = compile_lazily(
    r"\s*status\s*=\s*[0-3n?]*1[0-3n?]*\s*$"
)  # of each node: 1 enabled, 2 connected, 3 both, n itself
LOOPBACK = compile_lazily(r"\s*(?:addr|id)\s*=\s*(?P<said>127\.\S+|::1)\s*$")
WAY = compile_lazily(r"\s*LINK: (?P<link>\d+) \S+ \([^)]*\) ?(?P<said>.*)$")


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse `corosync-cfgtool` output into one fact for each link and peer."""
    found, link, peer = Snapshot(TOOL, lines[0].number), "", ""
    for line in lines:
        if ring := LINK.match(line.text):
            link = ring["link"]
        elif faulty := FAULTY.match(line.text):
            found.add(line.number, "link", link, "faulty", said=faulty["said"])
        elif BRIEF.match(line.text):
            found.add(line.number, "link", link, "down", said=line.text)
        elif loopback := LOOPBACK.match(line.text):
            found.add(line.number, "link", link, "local", said=loopback["said"])
        elif state := PEER.match(line.text):
            down = state["up"] == "0" or state["said"] == "disconnected"
            found.add(line.number, "link", link, "down" if down else "up", said=state["said"], node=state["node"])
        elif reached := REACHED.match(line.text):
            peer = reached["node"]
            if "unreachable" in line.text:
                found.add(line.number, "link", "", "down", said=line.text, node=peer)
        elif way := WAY.match(line.text):
            up = "connected" in way["said"].split()
            found.add(line.number, "link", way["link"], "up" if up else "down", said=way["said"], node=peer)
    return found
