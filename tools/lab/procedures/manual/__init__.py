"""The procedures. Each is a function from a Desk to its steps, and each module names its sources."""

from collections.abc import Callable
from typing import NamedTuple

from tools.lab.procedures.desk import Desk
from tools.lab.procedures.manual import corosync, members, resources, routine, upgrades
from tools.lab.procedures.steps import Procedure
from tools.lab.trial.plan import Plan


class Entry(NamedTuple):
    """A procedure, and the cluster that it needs."""

    write: Callable[[Desk], Procedure]
    size: int | None = None
    suite: str | None = None

    def fits(self, plan: Plan) -> bool:
        return self.size in {None, len(plan.nodes)} and self.suite in {None, plan.suite}


ENTRIES = (
    Entry(routine.standby_and_reboot),
    Entry(routine.stop_and_start_all),
    Entry(routine.maintenance),
    Entry(routine.maintenance_with_restart),
    Entry(routine.fencing_test),
    Entry(upgrades.rolling_upgrade, suite="bookworm"),
    Entry(upgrades.shutdown_upgrade, suite="bookworm"),
    Entry(upgrades.detached_upgrade, suite="bookworm"),
    Entry(members.add_node, size=2),
    Entry(members.remove_node, size=3),
    Entry(members.rename_node),
    Entry(members.readdress_node),
    Entry(corosync.add_link),
    Entry(corosync.remove_link),
    Entry(corosync.change_key),
    Entry(corosync.change_cipher),
    Entry(corosync.change_token),
    Entry(corosync.add_quorum_device, size=2),
    Entry(corosync.remove_quorum_device, size=2),
    Entry(resources.create_resource),
    Entry(resources.rename_resource),
    Entry(resources.regroup_resource),
    Entry(resources.delete_resource),
    Entry(resources.restore_backup),
    Entry(resources.destroy_and_set_up),
)
PROCEDURES = {entry.write.__name__: entry for entry in ENTRIES}
