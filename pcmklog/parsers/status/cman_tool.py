"""Members and votes as CMAN knows them: `cman_tool status` and `cman_tool nodes`.

    Quorum: 2 Activity blocked
    Node  Sts   Inc   Joined               Name
       2   X      0                        db2.example.com

Source: cman/cman_tool/main.c of Red Hat's cluster 2 and 3.
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine, read_pairs

TOOL = "cman_tool"
HOLDS = ()
ALONE = compile_lazily(r"[ \t]*\d+ {3}[MXd] +\d+ {2,}(?:\d{4}-\d\d-\d\d \d\d:\d\d:\d\d +)?[A-Za-z\d][\w.-]*[ \t]*$")
BEGINS = compile_lazily(r"(?:Version: \d+\.\d+\.\d+[ \t]*$|Node\s+Sts\s+Inc\s+Joined\s+Name|Membership state: )")
NODE = compile_lazily(
    r"\s*(?P<id>\d+)\s+(?P<state>[MXJd])\s+\d+\s+(?:\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\s+)?(?P<name>\S+)\s*$"
)
STATES = {"M": "online", "X": "offline", "J": "pending", "d": "disallowed"}


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse `cman_tool` output into facts on quorum and members."""
    known, found = read_pairs(lines), Snapshot(TOOL, lines[0].number)
    if "membership state" in known and "quorum" in known:
        found.cluster = known["cluster name"].text if "cluster name" in known else ""
        found.host = known["node name"].text if "node name" in known else ""
        votes = [known[name].text for name in ("total votes", "expected votes") if name in known]
        quorum = known["quorum"]
        state = "no" if "blocked" in quorum.text else "yes"
        found.add(quorum.number, "quorum", "", state, said=f"{' of '.join(votes)} votes" if votes else "")
    for line in lines:
        if (node := NODE.match(line.text)) and node["id"] != "0":
            found.add(line.number, "node", node["name"], STATES[node["state"]], said=node["state"])
        elif node and node["state"] == "X":  # the quorum disk has the id 0
            found.add(line.number, "quorum device", node["name"], "lost", said="offline")
    return found if found.facts else None
