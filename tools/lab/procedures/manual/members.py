"""Changes of the nodes. From corosync.conf(5), "Managing Nodes" in Pacemaker Administration 2.0, and pcs(8).

A new name follows the list under `node rename-cib` in the newest pcs(8), with an editor where ours lacks the command.
Corosync refuses a new address at a reload, so the cluster is stopped for it.
"""

from dataclasses import replace

from tools.lab.procedures.desk import CONF, KEY, Desk
from tools.lab.procedures.steps import Procedure, Step

SET_TWO_NODE = r"s/corosync_votequorum\n/&    two_node: 1\n/"
ADDRESS_UNIT = r"[Unit]\nDescription=Raise network interfaces\nBefore=corosync.service\n[Service]\nType=oneshot\n"


def add_node(desk: Desk) -> Procedure:
    """Adding a node."""
    new, address = desk.spare, desk.get_address(desk.spare)
    if desk.uses_shortcuts:
        steps = [desk.run(f"add {new}", f"pcs cluster node add {new} addr={address}")]
    else:
        entry = rf"    node {{\n        name: {new}\n        nodeid: 3\n        ring0_addr: {address}\n    }}\n"
        steps = [
            *desk.edit_conf(f"add {new}", rf"s/\}}\n\nquorum/{entry}&/; s/ *two_node: 1\n//"),
            desk.reload(),
            *[desk.copy(CONF, [new]).allow()] * (desk.tool != "pcs"),
            desk.copy(KEY, [new]).allow(swap=1),
        ]
    fencing = desk.set_fencing(f"add {new} to the fence device", pcmk_host_list=" ".join([*desk.plan.nodes, new]))
    # Pacemaker fences a node that it knows and has never seen, so the fence device learns of it after its start.
    is_tested = desk.dice.random() < 0.4
    steps += [desk.start(new).allow(drop=not is_tested), fencing.allow()]
    if is_tested:
        return Procedure([*steps, desk.fence(new), desk.start(new)], joins=new, fences=new)
    return Procedure(steps, joins=new)


def remove_node(desk: Desk) -> Procedure:
    """Removing a node."""
    *rest, old = desk.nodes
    if desk.uses_shortcuts:
        steps = [desk.set_standby(old, on=True).allow(), desk.run(f"remove {old}", f"pcs cluster node remove {old}")]
    else:
        edits = desk.edit_conf(f"remove {old}", rf"s/ *node \{{\s*name: {old}\n[^}}]*\}}\n//; {SET_TWO_NODE}", rest)
        steps = [
            Step(f"disable the cluster on {old}", [old], ["systemctl disable corosync pacemaker"]),
            desk.stop(old).allow(),
            *edits,
            desk.reload(),
            desk.forget(old).allow(),
        ]
    fencing = desk.set_fencing(f"remove {old} from the fence device", pcmk_host_list=" ".join(rest))
    return Procedure([*steps, fencing], "moves", leaves=old)


def rename_node(desk: Desk) -> Procedure:
    """Renaming a node."""
    old, new = desk.target, desk.dice.choice(["hn-204", "osprey", "dc2-srv5"])

    def list_standby(nodes: list[str], *, on: bool) -> list[str]:
        return [str(desk.set_standby(node, on=on).commands[0]) for node in nodes]

    hosts = " ".join([*desk.nodes[:-1], new])
    rename = [f"hostname {new}", "vi /etc/hostname", "systemctl restart rsyslog"]
    steps = [
        Step(f"add {new} to /etc/hosts", desk.nodes, ["vi /etc/hosts"], rf"s/ {old}\n/ {new}&/"),
        desk.set_fencing(f"tell the fence device of {new}", pcmk_host_list=hosts, pcmk_host_map=f"{new}:{old}").allow(),
        desk.run("put all nodes in standby", *list_standby(desk.nodes, on=True)).allow(),
        desk.stop_all(),
        Step(f"change the host name of {old} to {new}", [old], rename, f"s/{old}/{new}/"),
        *[desk.run(f"authenticate {new}", f"pcs host auth {new} -u hacluster -p hacluster")] * (desk.tool == "pcs"),
        *desk.edit_conf(f"rename {old} to {new}", f"s/name: {old}/name: {new}/"),
        desk.start_all()
        if desk.tool != "crmsh"
        else replace(desk.start_all(), on=desk.nodes, commands=["crm cluster start"]),
    ]
    if old in desk.homes.values():
        steps.append(desk.edit_cib(f"name {new} in the constraints", rf's/(node="|50: ){old}/\1{new}/g').allow())
    steps.append(desk.run("take all nodes out of standby", *list_standby(hosts.split(), on=False)).allow())
    return Procedure(steps, "planned", renames={old: new})


def readdress_node(desk: Desk) -> Procedure:
    """Giving a node another address."""
    node, old = desk.target, desk.get_address(desk.target)
    new = f"{old}{desk.dice.randrange(10)}"
    change = [f"ip address add {new}/24 dev eth0", f"ip address del {old}/24 dev eth0"]
    script, unit = "/etc/eth0.conf", "/etc/systemd/system/eth0.service"  # for the next boot
    persist = [
        f"echo '# eth0' > {script}",
        rf"printf '{ADDRESS_UNIT}ExecStart=sh {script}\n' > {unit}",
        "systemctl add-wants multi-user.target eth0.service",
    ]
    text = f"change the address of {node} to {new}"
    shortcut = desk.run(f"{text} in corosync.conf", f"pcs cluster link update 0 {node}={new}").allow(swap=1)
    steps = [
        desk.stop_all().allow(),
        Step(f"{text} on eth0", [node], [f"vi {script}", *change], f"s|$|{'; '.join(change)}|", drop=True),
        Step(f"{text} in /etc/hosts", desk.nodes, ["vi /etc/hosts"], f"s/{old}/{new}/"),
        *([shortcut] if desk.uses_shortcuts else desk.edit_conf(text, f"s/{old}/{new}/")),
        desk.start_all(),
    ]
    return Procedure(steps, "planned", before=[Step("configure eth0 at boot", [node], persist)])
