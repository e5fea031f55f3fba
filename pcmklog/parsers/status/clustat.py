"""Members and services of a cluster with rgmanager: `clustat`.

    Member Status: Quorate
     db1                                         1 Online, Local, rgmanager
     service:web                    (db1)                          failed

Also with `-v`, which gives an entry of several lines, and `-x`, which gives XML.

Source: rgmanager/src/utils/clustat.c of Red Hat's cluster 2 and 3.
"""

from collections.abc import Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine, find_time

TOOL = "clustat"
HOLDS = ()
BEGINS = compile_lazily(r"[ \t]*(?:Cluster Status for \S+ @ |Member Status: (?:Quorate|Inquorate)|<clustat )")
STATES = "started|starting|stopping|stopped|failed|disabled|recovering|recoverable|migrating|uninitialized|frozen"
ALONE = compile_lazily(
    rf"[ \t]*(?:(?:service|vm):\S+[ \t]+\(?[\w.-]+\)?[ \t]+(?:{STATES})(?:[ \t]+\[[A-Z]+\])?[ \t]*$"
    r"|[\w.-]+[ \t]{2,}\d{1,3} (?:Online, (?:Local|rgmanager)|Offline[ \t]*$)"
    r"|Service Name[ \t]+(?:Owner \(Last\)[ \t]+State|: (?:service|vm):)|<group name=\"[^\"]+\" state=\")"
)
ENTRY = compile_lazily(r"\s*(?P<key>Service Name|Current State|Last Owner) +: (?P<value>[^\s(]+)")
TAG = compile_lazily(r"\s*<(?P<tag>group|node|quorum) (?P<attributes>.*)/>")
ATTRIBUTE = compile_lazily(r'(\w+)="([^"]*)"')
HEAD = compile_lazily(r"\s*Cluster Status for (?P<cluster>\S+) @ (?P<at>.*)$")
QUORUM = compile_lazily(r"\s*Member Status: (?P<state>Quorate|Inquorate)")
# Cluster suite 4 has neither numbers of members nor sorts of services.
MEMBER = compile_lazily(r"\s*(?P<name>\S+)\s+(?:\d+\s+)?(?P<state>Online|Offline|Inactive)\b(?P<more>.*)$")
SERVICE = compile_lazily(
    rf"\s*(?P<name>\S+)\s+(?P<owner>\(?[\w.-]+\)?)\s+(?P<state>{STATES})(?:\s+\[(?P<flags>[A-Z]+)\])?\s*$"
)
FROZEN = "Z"  # the flag of a service that rgmanager neither checks nor recovers


def _listed(lines: Sequence[TextLine]) -> Iterator[TextLine]:
    """The lines, with services and members of the other forms as those of the table."""
    name, values = None, {}
    for line in lines:
        if entry := ENTRY.match(line.text):
            name = line if entry["key"] == "Service Name" else name
            values[entry["key"]] = entry["value"]
            if entry["key"] == "Last Owner" and name is not None:
                yield TextLine(
                    name.number, f"{values['Service Name']} ({values['Last Owner']}) {values.get('Current State')}"
                )
        elif tag := TAG.match(line.text):
            own = dict(ATTRIBUTE.findall(tag["attributes"]))
            if tag["tag"] == "group":
                owner = own.get("owner", "none")
                owner = f"({own.get('last_owner')})" if owner == "none" else owner
                flags = f" [{FROZEN}]" if "frozen" in own.get("flags_str", "") else ""
                yield TextLine(line.number, f"{own.get('name')} {owner} {own.get('state_str')}{flags}")
            elif tag["tag"] == "node":
                yield TextLine(line.number, f"{own.get('name')} 1 {'Online' if own.get('state') == '1' else 'Offline'}")
            else:
                state = "Quorate" if own.get("quorate") == "1" else "Inquorate"
                yield TextLine(line.number, f"Member Status: {state}")
        else:
            yield line


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse `clustat` output into facts on quorum, members and services."""
    found = Snapshot(TOOL, lines[0].number)
    for line in _listed(lines):
        if head := HEAD.match(line.text):
            found.cluster, found.at = head["cluster"], find_time(head["at"])
        elif quorum := QUORUM.match(line.text):
            found.add(line.number, "quorum", "", "yes" if quorum["state"] == "Quorate" else "no", said=quorum[0])
        elif service := SERVICE.match(line.text):
            state, owner = service["state"].replace("recoverable", "stopped"), service["owner"]
            last = owner.startswith("(")
            said = f"{state}, {'last owner' if last else 'owner'} {owner.strip('()')}"
            owner = "" if last or owner == "none" else owner
            reason = service["owner"].strip("()") if last and state == "failed" else ""
            if state == "frozen" or (state == "started" and FROZEN in (service["flags"] or "")):
                state = "unmanaged"
            found.add(line.number, "resource", service["name"], state, said=said, node=owner, reason=reason)
        elif member := MEMBER.match(line.text):
            state, said = member["state"].replace("Inactive", "Offline").lower(), f"{member['state']}{member['more']}"
            if "Quorum Disk" not in said:
                found.add(line.number, "node", member["name"], state, said=said)
            elif state == "offline":
                found.add(line.number, "quorum device", member["name"], "lost", said=said)
            if "Local" in member["more"]:
                found.host = member["name"]
    return found if found.facts else None
