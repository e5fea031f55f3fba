"""Work that leaves the cluster as it was. From pcs(8), crm(8), and the upgrades of Pacemaker Administration."""

from tools.lab.procedures.desk import PDU_LOGIN, POWER_OFF, REBOOT, Desk
from tools.lab.procedures.steps import Deed, Procedure, Step


def standby_and_reboot(desk: Desk) -> Procedure:
    """Standby and reboot, of one node or of two in turn."""
    steps = []
    nodes = desk.nodes[: desk.dice.choice([1, 2, 2])]
    for node in nodes:
        steps += [
            desk.set_standby(node, on=True).allow(),
            Step(f"reboot {node}", [node], [REBOOT]),
            *desk.start_after_boot(node),
            desk.set_standby(node, on=False).allow(swap=int(node != nodes[-1])),
        ]
    return Procedure(steps, "moves")


def stop_and_start_all(desk: Desk) -> Procedure:
    """Stop and start of all nodes."""
    if desk.dice.random() < 0.5:
        return Procedure([desk.stop_all(), desk.start_all().allow()], "planned")
    steps = [
        desk.stop_all().allow(),
        Step("shut all nodes down", desk.nodes, [POWER_OFF], then_s=10),
        Step("switch all nodes on", desk.nodes, [Deed.POWER_ON]).allow_alone(),
    ]
    return Procedure(steps if desk.starts_at_boot else [*steps, desk.start_all().allow()], "planned")


def maintenance(desk: Desk) -> Procedure:
    """Work on a service by hand, in maintenance mode."""
    service = desk.service if desk.service.unit else desk.other_service
    unit, home = service.unit, desk.homes[service.group]
    begin, end = desk.set_maintenance(on=True), desk.set_maintenance(on=False)
    if desk.dice.random() < 0.3:
        plain = f"crm_attribute --node {home} --name maintenance"
        on = f"pcs node maintenance {home}", f"crm node maintenance {home}", f"{plain} --update on"
        off = f"pcs node unmaintenance {home}", f"crm node ready {home}", f"{plain} --delete"
        begin, end = desk.choose(f"put {home} in maintenance", *on), desk.choose(f"end the maintenance of {home}", *off)
    steps = [
        begin.allow(swap=1),
        Step(f"stop {unit} by hand", [home], [f"systemctl stop {unit}"], then_s=20),
        Step(f"start {unit} by hand", [home], [f"systemctl start {unit}"], drop=True, swap=1),
        end.allow(),
    ]
    return Procedure(steps, "planned")


def maintenance_with_restart(desk: Desk) -> Procedure:
    """A restart of Corosync and Pacemaker in maintenance mode."""
    if desk.dice.random() < 0.5:
        return Procedure(desk.detach())
    node = desk.homes[desk.service.group]
    restart = [desk.stop(node), desk.start(node).allow(swap=1)]
    return Procedure([desk.set_maintenance(on=True).allow(swap=1), *restart, desk.set_maintenance(on=False).allow()])


def fencing_test(desk: Desk) -> Procedure:
    """A test of fencing."""
    steps = [desk.fence(desk.target), *desk.start_after_boot(desk.target)]
    if desk.dice.random() < 0.5:
        steps[:0] = [
            Step("give the power switch a new password", [desk.here], [Deed.NEW_PDU_LOGIN]),
            desk.set_fencing("give the fence device the new password", password=PDU_LOGIN).allow(swap=1),
        ]
    return Procedure(steps, "planned", fences=desk.target)
