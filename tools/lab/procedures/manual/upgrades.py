"""The three ways of "Upgrading Cluster Software" in Pacemaker Administration, from 2.1 to 3.0."""

from dataclasses import replace

from tools.lab.procedures.desk import POWER_OFF, Desk
from tools.lab.procedures.steps import Deed, Procedure, Step

NEW_SYSTEM = (POWER_OFF, Deed.SWAP_SYSTEM, Deed.POWER_ON)
# Pacemaker 3 ends with 78 at a mere warning, too.
VERIFY = "crm_verify --xml-file /var/lib/pacemaker/cib/cib.xml || test $? = 78"


def rolling_upgrade(desk: Desk) -> Procedure:
    """A rolling upgrade."""
    steps = []
    for node in desk.nodes:
        steps += [desk.set_standby(node, on=True), desk.stop(node).allow(drop=node == desk.here)]
        if node == desk.target:  # if this is forgotten, the old release is started again
            steps += [Step(f"upgrade {node}", [node], NEW_SYSTEM, drop=True), desk.start(node)]
        else:
            steps += [Step(f"upgrade {node}", [node], NEW_SYSTEM)]
            steps += [desk.run("check the configuration", VERIFY)] * (node == desk.here) + desk.start_after_boot(node)
        steps += [desk.set_standby(node, on=False).allow(swap=int(node != desk.target))]
    return Procedure(steps, "moves")


def shutdown_upgrade(desk: Desk) -> Procedure:
    """An upgrade with a complete shutdown of the cluster."""
    desk.starts_at_boot = False
    steps = [
        desk.stop_all().allow(),
        Step("upgrade all nodes", desk.nodes, NEW_SYSTEM).allow_alone(),
        Step("check the configuration", desk.nodes, [VERIFY]),
        desk.start_all().allow(),
    ]
    return Procedure(steps, "planned")


def detached_upgrade(desk: Desk) -> Procedure:
    """An upgrade by detaching and reattaching the services."""
    upgrade = Step("upgrade the packages on all nodes", desk.nodes, [Deed.SWAP_PACKAGES]).allow_alone()
    begin, stop, *work, end = desk.detach(upgrade, desk.run("check the configuration", VERIFY))
    end = replace(end, commands=["crm_attribute --name maintenance-mode --delete"])  # pcs and crmsh are still old
    libraries = Step("upgrade the libraries", desk.nodes, [Deed.SWAP_LIBRARIES])
    return Procedure([begin, stop, *work, end], before=[libraries])
