"""The quorum device: `corosync-qdevice-tool -s` on a node, `corosync-qnetd-tool -l` and `-s` on its server.

    QNetd host:             192.0.2.9:5403
    State:                  Connect failed

Source: qdevices/qdevice-net-ipc-cmd.c and qdevices/qnetd-ipc-cmd.c of corosync-qdevice.
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine

TOOL = "corosync-qdevice-tool"
SERVER = "corosync-qnetd-tool"
HOLDS = ()
BEGINS = compile_lazily(r'[ \t]*(?:Qdevice(?:-net)? information\b|QNetd (?:host|address):\s|Cluster "[^"]+":[ \t]*$)')
STATE = compile_lazily(r"\s*State:\s+(?P<state>Connect(?:ing| failed)|Disconnected)\b")
CLUSTER = compile_lazily(r'\s*Cluster "(?P<name>[^"]+)"')
NODE = compile_lazily(r"\s*Node ID (?P<id>\d+):")
NO_VOTE = compile_lazily(r"\s*Vote:\s+(?:NACK\b|.*\(NACK\))")
NO_POLL = compile_lazily(r"\s*Poll timer running:\s+Yes\s*$")  # with the vote, `(cast vote)` follows
NOBODY = compile_lazily(r"\s*Connected clients:\s+0\b")


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse quorum device status into facts on the connection to its server and on whether a node gets the vote."""
    found, node = Snapshot(TOOL, lines[0].number), ""
    for line in lines:
        if state := STATE.match(line.text):
            found.add(line.number, "quorum device", "", "lost", said=line.text, reason=state["state"])
        elif cluster := CLUSTER.match(line.text):
            found.tool, found.cluster = SERVER, cluster["name"]
        elif client := NODE.match(line.text):
            node = f"node {client['id']}"
        elif NO_VOTE.match(line.text):
            found.add(line.number, "quorum device", "", "no vote", said=line.text, node=node)
        elif NOBODY.match(line.text):
            found.tool = SERVER
            found.add(line.number, "quorum device", "", "unused", said=line.text)
    if not found.facts and (polling := next((line for line in lines if NO_POLL.match(line.text)), None)):
        found.add(polling.number, "quorum device", "", "withheld", said=polling.text)
    return found if found.facts else None
