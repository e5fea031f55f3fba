"""The guests and nodes that Proxmox HA manages: `ha-manager status`.

    quorum OK
    master pve1 (active, Wed Jan  7 09:17:50 2026)
    lrm pve3 (old timestamp - dead?, Wed Jan  7 09:12:02 2026)
    service vm:101 (pve3, fence)

Source: src/PVE/API2/HA/Status.pm and src/PVE/HA/Tools.pm of pve-ha-manager.
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine, find_time

TOOL = "ha-manager status"
HOLDS = ()
ALONE = compile_lazily(r"[ \t]*service (?:vm|ct):\d+ \([\w.-]+, [a-z_ ]+\)")
BEGINS = compile_lazily(
    r"[ \t]*(?:quorum (?:OK[ \t]*$|No quorum on node ')"
    r"|(?:master|lrm) [\w.-]+ \([a-z][^()]*, [A-Z][a-z]{2} [A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d \d{4}\))"
)
QUORUM = compile_lazily(r"\s*quorum (?:(?P<ok>OK)|No quorum on node '(?P<node>[^']+)')")
MANAGER = compile_lazily(r"\s*(?P<role>master|lrm) (?P<node>[\w.-]+) \((?P<state>[^()]*?)(?:, (?P<at>[A-Z][^()]*))?\)")
SERVICE = compile_lazily(r"\s*service (?P<name>\S+) \((?P<node>[\w.-]+), (?P<state>[\w ]+)\)")
MAINTENANCE = ("maintenance", "disarm")
STATES = {
    "error": "failed",
    "recovery": "stopped",
    "stopped": "disabled",
    "disabled": "disabled",
    "ignored": "unmanaged",
}
"""States of guests in the words of other tools: HA stops one only when somebody wants it."""


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse Proxmox's `ha-manager status` into facts on quorum, the managers of the nodes and the guests.

    A manager that no longer writes its state is that of a node that is off, or of one that is being fenced.
    """
    found = Snapshot(TOOL, lines[0].number)
    services = [(line.number, service) for line in lines if (service := SERVICE.match(line.text))]
    fenced = {service["node"] for _, service in services if service["state"] == "fence"}
    for line in lines:
        if quorum := QUORUM.match(line.text):
            found.host = quorum["node"] or ""
            found.add(line.number, "quorum", "", "yes" if quorum["ok"] else "no", said=line.text.strip())
        elif manager := MANAGER.match(line.text):
            at = find_time(manager["at"] or "")
            if manager["role"] == "master":
                found.dc = manager["node"]
            if at is not None and (found.at is None or at.local > found.at.local):
                found.at = at
            if manager["role"] == "lrm":
                state = _node_state(manager["state"], fenced=manager["node"] in fenced)
                found.add(line.number, "node", manager["node"], state, said=manager["state"])
    listed = {fact.name for fact in found.facts if fact.subject == "node"}
    for number, service in services:
        if service["state"] == "fence" and service["node"] not in listed:
            found.add(number, "node", service["node"], "unclean", said=service[0].strip())
        state, node = STATES.get(service["state"], "started"), service["node"]
        found.add(
            number, "resource", service["name"], state, said=f"{service['state']}, {node}",
            node="" if state in ("failed", "stopped") else node, reason=node if state == "failed" else "",
        )  # fmt: skip
    return found if found.facts else None


def _node_state(said: str, *, fenced: bool) -> str:
    if fenced:
        return "unclean"
    if said.startswith(MAINTENANCE):
        return "maintenance"
    return "offline" if "dead" in said else "online"
