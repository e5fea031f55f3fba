"""Votes and members as Corosync counts them: `corosync-quorumtool`, `pvecm status`, `pcs quorum status`.

    Quorate:          No
    Quorum:           2 Activity blocked
    0x00000001          1 db1 (local)

Source: tools/corosync-quorumtool.c of Corosync 1.4, 2.4 and 3.1.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from pcmklog.parsers.status._snapshot import Snapshot, TextLine, find_time, read_pairs

TOOL = "corosync-quorumtool"
HOLDS = ()
ALONE = re.compile(
    r"[ \t]*(?:(?:Votequorum|Membership) information[ \t]*$|(?:Expected|Total) votes: +\d"
    r"|Quorum: +\d+ +Activity blocked|Nodeid +Votes +(?:Qdevice +)?Name[ \t]*$)"
)
BEGINS = re.compile(r"[ \t]*(?:Cluster information[ \t]*$|Quorum information[ \t]*$|Quorate:\s+(?:Yes|No)\b)")
MEMBER = re.compile(
    r"\s*(?:0x[\da-f]{8}|\d+)\s+(?:\d+|NW)\s+(?:(?P<device>[A-Z]+(?:,[A-Z]+)*)\s+)?"
    r"(?P<name>[^\s(]+(?: \[[^\]]+\])?)(?P<local> \(local\))?\s*$"
)


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse `corosync-quorumtool` output into facts on quorum, votes and members."""
    known = read_pairs(lines)
    quorate = known.get("quorate") or known.get("quorum")
    cluster = known.get("name") if "cluster information" in lines[0].text.lower() else None
    found = Snapshot("pvecm status" if cluster else TOOL, lines[0].number)
    found.at = find_time(known["date"].text) if "date" in known else None
    found.cluster = cluster.text if cluster else ""
    votes = [known[name].text for name in ("total votes", "expected votes") if name in known]
    if quorate is not None:
        lost = "blocked" in quorate.text or quorate.text.lower().startswith("no")
        said = f"{' of '.join(votes)} votes" if votes else ""
        found.add(quorate.number, "quorum", "", "no" if lost else "yes", said=said)
    denied = False
    for line in lines:
        member = MEMBER.match(line.text)
        if member and member["name"].lower() != "qdevice":
            found.add(line.number, "node", member["name"], "online", said="member")
            if member["local"]:
                found.host = member["name"]
            if member["device"] and {"NA", "NV"} & {*member["device"].split(",")} and not denied:
                denied = True
                found.add(line.number, "quorum device", "", "no vote", said=line.text, node=member["name"])
    return found if found.facts else None
