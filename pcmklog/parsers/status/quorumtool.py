"""Votes and members as Corosync counts them: `corosync-quorumtool`, `pvecm status`, `pcs quorum status`.

    Quorate:          No
    Quorum:           2 Activity blocked
    0x00000001          1 db1 (local)

Source: tools/corosync-quorumtool.c of Corosync 1.4, 2.4 and 3.1.
"""

import re
from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine, find_time, read_pairs

TOOL = "corosync-quorumtool"
HOLDS = ()
ALONE = compile_lazily(
    r"[ \t]*(?:(?:Votequorum|Membership) information[ \t]*$|(?:Expected|Total) votes: +\d"
    r"|Quorum: +\d+ +Activity blocked|Nodeid +Votes +(?:Qdevice +)?Name[ \t]*$)"
)
BEGINS = compile_lazily(r"[ \t]*(?:Cluster information[ \t]*$|Quorum information[ \t]*$|Quorate:\s+(?:Yes|No)\b)")
MEMBER = compile_lazily(
    r"\s*(?:0x[\da-f]{8}|\d+)\s+(?P<votes>\d+|NW)\s+(?:(?P<device>[A-Z]+(?:,[A-Z]+)*)\s+)?"
    r"(?P<name>[^\s(]+(?: \[[^\]]+\])?)(?P<local> \(local\))?\s*$"
)
DEVICE = compile_lazily(r"\s*(?:0x0{8}|0)\s+(?P<cast>\d{1,9})\s+\S+(?: \(votes (?P<votes>\d{1,9})\))?\s*$")
NEEDED = compile_lazily(r"\d{1,9}\b")
MOVING = ("LastManStanding", "AutoTieBreaker")  # with these flags more than the votes decides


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
    members = [
        (line, member)
        for line in lines
        if (member := MEMBER.match(line.text)) and member["name"].lower() != "qdevice" and not DEVICE.match(line.text)
    ]
    for line, member in members:
        found.add(line.number, "node", member["name"], "online", said="member")
        if member["local"]:
            found.host = member["name"]
    if flagged := [(line, member) for line, member in members if member["device"]]:
        _read_votes(found, lines, flagged)
    return found if found.facts else None


def _read_votes(found: Snapshot, lines: Sequence[TextLine], members: Sequence[tuple[TextLine, re.Match[str]]]) -> None:
    """Add the first member that lacks the vote of the quorum device and, if there is one, all votes and flags."""
    devices = ((line, row["votes"] or row["cast"]) for line in lines if (row := DEVICE.match(line.text)))
    device = next(devices, None)
    flags = [{*member["device"].split(",")} for _, member in members]
    if device is None and all(own == {"NR"} for own in flags):  # pcs asks for this column without any device too
        return
    if any(own >= {"V", "MW"} for own in flags):  # with master_wins, one vote makes the whole partition quorate
        flags = [own - {"NV"} for own in flags]
    is_weightless = device is not None and device[1] == "0"
    lacking = (pair for pair, own in zip(members, flags, strict=True) if is_weightless or own & {"NR", "NA", "NV"})
    if (first := next(lacking, None)) is None:
        return
    found.add(first[0].number, "quorum device", "", "no vote", said=first[0].text, node=first[1]["name"])
    for line, member in members:
        votes = member["votes"] if NEEDED.fullmatch(member["votes"]) else "0"
        found.add(line.number, "votes", "member", votes, said=member["device"], node=member["name"])
    if device:
        found.add(device[0].number, "votes", "device", device[1], said=device[0].text)
    known = read_pairs(lines)
    is_moving = "flags" in known and any(flag in known["flags"].text for flag in MOVING)
    if "quorum" in known and not is_moving and (needed := NEEDED.match(known["quorum"].text)):
        found.add(known["quorum"].number, "votes", "quorum", needed[0])
