"""Small logs of memberships, fencing and resources on three nodes."""

from tests.support.logs import COROSYNC_START, corosync, pacemaker_start, text

MEMBERS = {"node1": "1", "node2": "2", "node3": "3"}


def daemon(at, name, said, node="node1", level="notice"):
    """One line of pacemaker.log."""
    return (at, f"{node} pacemaker-{name}  [65] (main) \t{level}: {said}")


def ring(at, node, number, members):
    """A membership with its list, as Corosync 3 logs it."""
    ids = " ".join(MEMBERS[name] for name in members)
    lines = [
        (0.0, f"[TOTEM ] A new membership (1.{number}) was formed. Members"),
        (0.01, f"[QUORUM] Members[{len(members)}]: {ids}"),
    ]
    return corosync(at, lines, node)


CONF = "totem {\n version: 2\n}\nnodelist {\n" + "".join(
    f" node {{\n  name: {name}\n  nodeid: {nodeid}\n  ring0_addr: 192.0.2.{nodeid}\n }}\n"
    for name, nodeid in MEMBERS.items()
) + "}\nquorum {\n provider: corosync_votequorum\n}\n"  # fmt: skip
PRIMARY = "[QUORUM] This node is within the primary component and will provide service."


def files(logs, conf=CONF):
    """A bundle with a corosync.log or pacemaker.log for each node."""
    found = {}
    for node in {line[1].split(" ")[1] if line[1].startswith("[") else line[1].split(" ")[0] for line in logs}:
        own = [line for line in logs if f" {node} " in f" {line[1]}"[: len(node) + 12]]
        found[f"{node}/corosync.log"] = text([line for line in own if line[1].startswith("[")])
        found[f"{node}/pacemaker.log"] = text([line for line in own if not line[1].startswith("[")])
        found[f"{node}/corosync.conf"] = conf
    return {name: content for name, content in found.items() if content}


LATE = [daemon(90, "attrd", "Shutting down", node) for node in ("node1", "node2")]


def healthy():
    every = ["node1", "node2"]
    logs = []
    for node in every:
        logs += corosync(0, COROSYNC_START, node) + ring(1, node, 9, every) + corosync(1.02, [(0, PRIMARY)], node)
        logs += [*pacemaker_start(2, node=node), daemon(23, "controld", "Set DC to node1 (3.16.1)", node)]
    return logs


def fenced():
    """node2 is lost and fenced by node1; vip moves."""
    said = [
        (60.1, "schedulerd", "Cluster node node2 will be fenced: peer is no longer part of the cluster"),
        (60.1, "schedulerd", "Actions: Fence (reboot) node2 'peer is no longer part of the cluster'"),
        (60.1, "schedulerd", "Actions: Move       vip     ( node2 -> node1 )"),
        (60.1, "schedulerd", "Calculated transition 7 (with warnings), saving inputs in /var/lib/pe-warn-1.bz2"),
        (60.2, "fenced", "Client pacemaker-controld.65 wants to fence (reboot) node2 using any device"),
        (60.2, "fenced", "Requesting peer fencing (reboot) targeting node2 | id=154d0bb0 state=querying"),
        (62.0, "fenced", "Operation 'reboot' [213] targeting node2 using f-pdu returned 0 | call 8 from x"),
        (62.1, "fenced", "Operation 'reboot' targeting node2 by node1 for x.65@node1: OK (complete) | id=154d0bb0"),
        (62.5, "controld", "Result of start operation for vip on node1: ok | rc=0 call=9 key=vip_start_0"),
    ]  # fmt: skip
    return [*healthy(), *ring(60, "node1", "d", ["node1"]), *(daemon(at, who, line) for at, who, line in said)]


def started(at, node, task="start", rsc="vip"):
    return daemon(
        at, "controld", f"Result of {task} operation for {rsc} on {node}: ok | rc=0 call=9 key={rsc}_{task}_0", node
    )
