"""Changes of Corosync's settings. From corosync.conf(5), what its exec/cfg.c takes at a reload, pcs(8) and crm(8)."""

from dataclasses import replace

from tools.lab.procedures.desk import CONF, KEY, Desk
from tools.lab.procedures.manual.members import SET_TWO_NODE
from tools.lab.procedures.steps import Procedure, Step

SECOND_LINK = r"s/( *)ring0_addr: 10.20(\S*)\n/&\1ring1_addr: 10.21\2\n/g"
DEVICE = (
    r"s/two_node: 1/device {\n        model: net\n        votes: 1\n        net {\n            host: %s\n"
    r"            algorithm: ffsplit\n            tls: off\n        }\n    }/"
)


def add_link(desk: Desk) -> Procedure:
    """Adding a link."""
    addresses = " ".join(f"{node}={desk.get_address(node, 1)}" for node in desk.plan.nodes)
    steps = desk.change_conf("add link 1", SECOND_LINK, f"pcs cluster link add {addresses}")
    if desk.dice.random() < 0.5:
        return Procedure([*steps, *desk.try_restart()], "moves")
    return Procedure(steps)


def remove_link(desk: Desk) -> Procedure:
    """Removing a link."""
    before = [Step("add link 1", desk.nodes, [f"vi {CONF}"], SECOND_LINK), desk.run("reload", "corosync-cfgtool -R")]
    steps = desk.change_conf("remove link 1", r"s/ *ring1_addr: \S*\n//g", "pcs cluster link remove 1")
    down = Step("take eth1 down", desk.nodes, ["ip link set eth1 down"], then_s=15)
    return Procedure([*steps[:-1], replace(steps[-1], swap=1), down], before=before)


def change_key(desk: Desk) -> Procedure:
    """A new key for Corosync."""
    if desk.uses_shortcuts:
        return Procedure([desk.run("replace the key", "pcs cluster authkey corosync")])
    steps = [
        desk.run(f"make a new key on {desk.here}", "corosync-keygen"),
        desk.copy(KEY, desk.nodes[1:]).allow(swap=1),
    ]
    if desk.dice.random() < 0.4:
        return Procedure(desk.detach(*steps))
    return Procedure([*steps, desk.reload(), *desk.try_restart()], "moves")


def change_cipher(desk: Desk) -> Procedure:
    """Another cipher or hash for Corosync."""
    name, value = desk.dice.choice([("cipher", "aes128"), ("cipher", "aes192"), ("hash", "sha512")])
    change, keys = f"set crypto_{name} to {value}", rf"s/(crypto_{name}:) \w+/\1 {value}/"
    if desk.dice.random() < 0.4:
        return Procedure(desk.detach(*desk.edit_conf(change, keys)))
    steps = desk.change_conf(change, keys, f"pcs cluster config update crypto {name}={value}")
    return Procedure([*steps, *desk.try_restart()], "moves")


def change_token(desk: Desk) -> Procedure:
    """Another token timeout."""
    value = desk.dice.choice([12000, 15000, 20000, 30000])
    shortcut = f"pcs cluster config update totem token={value}"
    return Procedure(desk.change_conf(f"set the token to {value}", rf"s/token: \w+/token: {value}/", shortcut))


def add_quorum_device(desk: Desk) -> Procedure:
    """Adding a quorum device."""
    host, text = desk.spare, f"start corosync-qnetd on {desk.spare}"
    if desk.tool == "pcs":
        before = Step(
            "remove Debian's certificates",
            [host],
            ["rm -r /etc/corosync/qnetd/nssdb", "chown coroqnetd: /etc/corosync/qnetd"],
        )
        steps = [
            Step(f"set up corosync-qnetd on {host}", [host], ["pcs qdevice setup model net"]),
            Step(text, [host], ["pcs qdevice start net"], drop=True, swap=1),
            desk.run("add the quorum device", f"pcs quorum device add model net host={host} algorithm=ffsplit"),
        ]
    else:
        before = Step(
            "do without TLS", [host], ["""echo 'COROSYNC_QNETD_OPTIONS="-s off"' > /etc/default/corosync-qnetd"""]
        )
        daemon = Step("start corosync-qdevice on all nodes", desk.nodes, ["systemctl enable --now corosync-qdevice"])
        *work, end = desk.detach(*desk.edit_conf("replace two_node with the quorum device", DEVICE % host))
        steps = [
            Step(text, [host], ["systemctl enable --now corosync-qnetd"], drop=True),
            *work,
            *[daemon.allow().allow_alone()] * (desk.tool == "editor"),  # crmsh starts it with the cluster
            end,
        ]
    stop, start = desk.try_restart()
    if desk.tool == "editor":
        start = replace(start, commands=["systemctl start corosync corosync-qdevice pacemaker"])
    return Procedure([*steps, replace(stop, then_s=10), start], "moves", before=[before])


def remove_quorum_device(desk: Desk) -> Procedure:
    """Removing a quorum device."""
    adding = add_quorum_device(desk)
    if desk.tool == "pcs":
        steps = [desk.run("remove the quorum device", "pcs quorum device remove").allow(swap=1)]
    else:
        steps = desk.detach(
            Step("disable corosync-qdevice", desk.nodes, ["systemctl disable --now corosync-qdevice"]),
            Step("set two_node in corosync.conf", desk.nodes, [f"vi {CONF}"], SET_TWO_NODE, drop=True),
            *desk.edit_conf("remove the quorum device", r"s/ *device \{[^}]*\}\s*\}\n//"),
        )
    server = Step(f"stop corosync-qnetd on {desk.spare}", [desk.spare], ["systemctl disable --now corosync-qnetd"])
    return Procedure([*steps, server, *desk.try_restart()], "moves", before=[*adding.before, *adding.steps[:-2]])
