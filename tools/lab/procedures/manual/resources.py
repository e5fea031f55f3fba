"""Changes of the CIB. From pcs(8), crm(8) and cibadmin(8)."""

from dataclasses import replace

from tools.lab import network
from tools.lab.procedures.desk import KEY, Desk
from tools.lab.procedures.steps import Procedure, Step

UNIT = r"[Unit]\nDescription=Status page\n[Service]\nType=notify\nExecStart=haproxy -Ws -f /etc/haproxy/status.cfg\n"
SETTINGS = r"global\n maxconn 50\nfrontend status\n mode http\n timeout client 5s\n bind :8404\n monitor-uri /\n"
NAME = "status-page"
PRIMITIVE = (
    f'<primitive id="{NAME}" class="systemd" type="{NAME}"><operations>'
    f'<op id="{NAME}-monitor" name="monitor" interval="10s" timeout="100s"/></operations></primitive>'
)


def _install_unit(desk: Desk) -> Step:
    files = [f"printf '{UNIT}' > /lib/systemd/system/{NAME}.service", f"printf '{SETTINGS}' > /var/tmp/status.cfg"]
    return Step(f"install {NAME}", desk.nodes, [*files, "systemctl daemon-reload"])


def _configure(*nodes: str) -> Step:
    return Step(f"install status.cfg on {' and '.join(nodes)}", nodes, ["cp /var/tmp/status.cfg /etc/haproxy/"])


def _create(desk: Desk) -> Step:
    group = desk.service.group
    text = f"create the resource {NAME} in the group {group}"
    if desk.tool == "crmsh":
        primitive = f"primitive {NAME} systemd:{NAME} op monitor interval=10s timeout=100s meta target-role=Stopped"
        return desk.run(
            text,
            f"crm -F configure {primitive}",
            f"crm -F configure modgroup {group} add {NAME}",
            f"crm resource start {NAME}",
        )
    if desk.tool == "pcs":
        return desk.run(text, f"pcs resource create {NAME} systemd:{NAME} op monitor interval=10s --group {group}")
    return desk.run(
        text, f"""cibadmin --modify --scope resources --xml-text '<group id="{group}">{PRIMITIVE}</group>'"""
    )


def create_resource(desk: Desk) -> Procedure:
    """Creating a resource, with a move as a test."""
    group = desk.service.group
    away = next(node for node in desk.nodes if node != desk.homes[group])
    move = f"pcs resource move-with-constraint {group} {away}", f"crm resource move {group} {away}"
    clear = f"pcs resource clear {group}", f"crm resource clear {group}", f"crm_resource --clear -r {group}"
    steps = [
        _configure(*desk.nodes).allow(swap=1).allow_alone(),
        _create(desk),
        desk.choose(f"move {group} to {away}", *move, f"crm_resource --move -r {group} --node {away}"),
        desk.choose("clear the constraint of the move", *clear).allow(),
    ]
    return Procedure(steps, "moves", before=[_install_unit(desk)])


def rename_resource(desk: Desk) -> Procedure:
    """Renaming a resource."""
    old, new = desk.service.resource, f"{desk.service.group}-{desk.dice.choice(['main', 'server', 'prod'])}"
    text = f"rename {old} to {new}"
    rename = desk.edit_cib(text, f's/id="{old}/id="{new}/g')
    if desk.tool == "crmsh":
        rename = desk.run(text, f"crm -F configure rename {old} {new}")
    return Procedure(
        [desk.set_running(old, on=False).allow(), rename, desk.set_running(new, on=True).allow()], "planned"
    )


def regroup_resource(desk: Desk) -> Procedure:
    """Moving a resource to another group."""
    old, new, server = desk.service.group, desk.other_service.group, desk.other_service.resource
    text = f"move {NAME} from the group {old} to {new}, before {server}"
    keys = f's#<primitive id="{NAME}"(<[^p]|[^<])*</primitive>##'
    regroup = {
        "pcs": desk.run(text, f"pcs resource group add {new} {NAME} --before {server}"),
        "crmsh": desk.run(
            text,
            f"crm -F configure modgroup {old} remove {NAME}",
            f"crm -F configure modgroup {new} add {NAME} before {server}",
        ),
        "editor": desk.edit_cib(text, f'{keys}; s#<primitive id="{server}"#{PRIMITIVE}&#'),
    }[desk.tool]
    steps = [
        desk.set_running(NAME, on=False).allow(),
        _configure(*(node for node in desk.nodes if node != desk.homes[old])).allow().allow_alone(),
        regroup,
        desk.set_running(NAME, on=True).allow(drop=desk.tool != "editor"),
    ]
    return Procedure(steps, "planned", before=[_install_unit(desk), _configure(desk.homes[old]), _create(desk)])


def delete_resource(desk: Desk) -> Procedure:
    """Deleting a resource."""
    delete = (
        f"pcs resource delete {NAME}",
        f"crm configure delete {NAME}",
        f"crm_resource --delete -r {NAME} -t primitive",
    )
    remove = [f"systemctl stop {NAME}", f"rm /lib/systemd/system/{NAME}.service", "systemctl daemon-reload"]
    steps = [
        desk.set_running(NAME, on=False).allow(swap=2),
        desk.choose(f"delete the resource {NAME}", *delete).allow(),
        Step(f"uninstall {NAME}", desk.nodes, remove, then_s=12),
    ]
    return Procedure(steps, before=[_install_unit(desk), _configure(*desk.nodes), _create(desk)])


def restore_backup(desk: Desk) -> Procedure:
    """Taking a change back by restoring a backup."""
    path, service = "/root/cluster-backup", desk.service
    save, restore = desk.save_cib(path), [desk.load_cib(path)]
    if desk.uses_shortcuts:
        save = replace(save, commands=[f"pcs config backup {path} --force"])
        command = f"pcs config restore {path}.tar.bz2"
        unpack = Step("restore the backup on all nodes", [desk.here], [command], alone=[f"{command} --local"])
        restore = [desk.stop_all().allow(), unpack, desk.start_all().allow()]
    change = desk.choose(
        "try another migration-threshold",
        f"pcs resource meta {service.resource} migration-threshold=2",
        f"crm resource meta {service.resource} set migration-threshold 2",
        f"crm_resource -r {service.resource} --meta -p migration-threshold -v 2",
    )
    earlier, present = (
        desk.run("set the address", f"crm_resource -r {service.group}-ip -p ip -v {network.get_address(number)}")
        for number in (service.number + 20, service.number)
    )
    age = f"{service.group}-ip had another address"
    if desk.dice.random() < 0.5:
        earlier, present = (desk.set_running(service.group, on=on) for on in (False, True))
        age = f"{service.group} was disabled"
    steps = [replace(save, text=f"{save.text}, over an old backup in which {age}", drop=True), change, *restore]
    return Procedure(steps, "planned" if desk.uses_shortcuts else "none", before=[earlier, save, present])


def destroy_and_set_up(desk: Desk) -> Procedure:
    """Destroying the cluster and setting it up again."""
    path = "/root/cluster-saved"
    if desk.tool == "pcs":
        nodes = " ".join(f"{node} addr={desk.get_address(node)}" for node in desk.plan.nodes)
        destroy = "pcs cluster destroy --force"
        anew = [
            Step("destroy the cluster on all nodes", [desk.here], [f"{destroy} --all"], alone=[destroy]),
            desk.run("authenticate the nodes", f"pcs host auth {' '.join(desk.nodes)} -u hacluster -p hacluster"),
            desk.run("set the cluster up", f"pcs cluster setup {desk.plan.name} {nodes} totem token=10000"),
        ]
    else:
        anew = [
            Step(
                "delete the CIB on all nodes", desk.nodes, ["find /var/lib/pacemaker/cib -type f -delete"]
            ).allow_alone(),
            desk.run(f"make a new key on {desk.here}", "corosync-keygen"),
            desk.copy(KEY, desk.nodes[1:]).allow(),
        ]
    start = desk.start_all()
    if desk.tool == "crmsh":  # it takes "all" from the CIB
        start = replace(start, on=desk.nodes, commands=start.alone)
    steps = [desk.save_cib(path).allow(swap=1), desk.stop_all(), *anew, start, desk.load_cib(path).allow()]
    return Procedure(steps, "planned")
