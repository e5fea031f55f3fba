"""Storage that a boot may bring too late, or that a stop may be unable to release.

These are remarks: a drop-in may exist without being in the bundle, and a holder may be gone by the next stop.
"""

from collections.abc import Iterator
from math import inf

from pcmklog.parsers.inventory.storage import find_path_retry
from pcmklog.rules.checks.lucky_orders import avoid_cycle, is_ordered
from pcmklog.rules.checks.setup import Setup, Trap, Traps, UndecidedError
from pcmklog.state.host.boots.unit_jobs import Phase, read_unit_jobs
from pcmklog.state.host.collected.outputs import find_outputs
from pcmklog.state.storage import listings
from pcmklog.state.storage.absences import list_carriers, map_manual_targets
from pcmklog.state.storage.changes import list_storage_changes
from pcmklog.state.storage.gaps import FROM_HOST, LATE_DEVICE_S, SAME_LOGIN_S
from pcmklog.state.storage.holders import list_standing_holders
from pcmklog.state.storage.logins import find_shared_disk, find_unwaiting_unit, is_disk_awaited
from pcmklog.state.storage.providers import DEVICE_SETTLING_S, select_provider
from pcmklog.state.storage.stacks import Stack, collect_map_names, list_stacks

HOLDERS = {"loop": "loop device", "swap": "swap area", "export": "NFS export", "mount": "mount"}


def check_storage_order(setup: Setup) -> Traps:
    """Find iSCSI logins that are manual or not waited for, and file systems of the cluster that a boot mounts too."""
    traps: dict[str, Trap] = {}
    for node in setup.node_names:
        for trap in _list_unordered_logins(setup, node):
            if traps.setdefault(trap.values["unit"], trap).cause == "" and trap.cause:  # its advice goes further
                traps[trap.values["unit"]] = trap
        for stack in list_stacks(setup.store, setup.cib, node):
            for trap in _list_manual_logins(setup, node, stack):
                traps.setdefault(f"{trap.values['node']} {trap.values['name']}", trap)
            for proof, entry in listings.list_boot_mounts(setup.store, node):
                if stack.has_disk and entry.directory == stack.mount_point:
                    text = f"/etc/fstab of {node} mounts {stack.title} at boot, although {stack.resource} manages it."
                    traps[text] = Trap(text, (proof,), (stack.resource,), {"node": node}, cause="fstab", is_remark=True)
    if not traps and not setup.store.has("kernel.booted"):
        raise UndecidedError("the log of a boot, with the lines of the kernel, is not in the bundle")
    return [*traps.values()]


def check_storage_release(setup: Setup) -> Traps:
    """Find what holds the cluster's storage beside its resources, and maps that queue I/O without a limit."""
    store, traps = setup.store, dict[object, Trap]()
    for node in setup.node_names:
        stacks = list_stacks(store, setup.cib, node)
        for stack in stacks:
            for holder in list_standing_holders(store, setup.cib, node, stack):
                thing = f"the {HOLDERS[holder.kind]} {holder.name}"
                text = (
                    f"On {node}, {thing} uses {stack.title} and is no resource: the stop of {stack.resource} may fail."
                )
                values = {"node": node, "resource": stack.resource, "thing": thing}
                traps.setdefault(thing, Trap(text, (holder.proof,), (stack.resource,), values, is_remark=True))
        for trap in _list_endless_queues(setup, node, stacks):
            traps.setdefault(trap.cause, trap)
    if (
        not traps
        and not any(find_outputs(store, listings.USES["loop"]))
        and not any(find_outputs(store, listings.USES["swap"]))
    ):
        raise UndecidedError("a list of loop devices or swap areas is not in the bundle")
    return [*traps.values()]


def _list_unordered_logins(setup: Setup, node: str) -> Iterator[Trap]:
    """Yield the unit of the node's last login, if a part of the cluster's storage came with that."""
    store = setup.store
    arrivals = [change for change in list_storage_changes(store, node) if change.has_come]
    for login in [change for change in arrivals if change.layer == "session"][-2:]:
        job = select_provider(
            read_unit_jobs(store, Phase("boot", node, login.ts - LATE_DEVICE_S, login.ts + LATE_DEVICE_S)), login.ts
        )
        near = {
            (one.layer, one.name)
            for one in arrivals
            if -DEVICE_SETTLING_S <= one.ts - login.ts <= SAME_LOGIN_S and one.layer in FROM_HOST
        }
        stack = next(
            (stack for stack in list_stacks(store, setup.cib, node, login.ts + LATE_DEVICE_S) if stack.parts & near),
            None,
        )
        if stack and (unit := find_unwaiting_unit(store, node, login.ts)) and not is_disk_awaited(store, node, unit):
            text = (
                f"{stack.resource} stands on iSCSI, and {unit} may end on {node} before the login is complete; "
                "the bundle shows no unit that lets Pacemaker wait for the disk."
            )
            disk = find_shared_disk(store, setup.cib, stack.resource)
            values = {"unit": unit, "resource": stack.resource, "shared disk": disk}
            trap = Trap(text, (login.event,), (stack.resource,), values, cause="unawaited", is_remark=True)
            yield avoid_cycle(store, trap, node, unit)
        elif (
            job and stack and not (is_ordered(store, node, unit := job.step.unit) or is_disk_awaited(store, node, unit))
        ):
            text = (
                f"{stack.resource} stands on iSCSI, to which {unit} logs in on {node}; "
                "the bundle shows no drop-in that orders Pacemaker after that."
            )
            trap = Trap(text, (login.event,), (stack.resource,), {"unit": unit}, is_remark=True)
            yield avoid_cycle(store, trap, node, unit)


def _list_manual_logins(setup: Setup, node: str, stack: Stack) -> Iterator[Trap]:
    """Yield the nodes that would not log in at boot to a target on which a stack stands on this node."""
    logins = (change for change in list_carriers(setup.store, node, stack, inf) if change.layer == "session")
    for login in () if setup.cib.list_providing("iscsi-session") else logins:  # the cluster logs in itself
        for other in setup.node_names:
            if proof := map_manual_targets(setup.store, other).get(login.name):
                text = f"{stack.resource} stands on {login.name}, to which {other} does not log in at boot."
                values = {"node": other, "name": login.name}
                yield Trap(text, (proof,), (stack.resource,), values, cause="manual", is_remark=True)


def _list_endless_queues(setup: Setup, node: str, stacks: list[Stack]) -> Iterator[Trap]:
    maps = collect_map_names(setup.store, node)
    listed = {one.name: one for one in listings.list_multipath_maps(setup.store, node)}
    sections = listings.list_multipath_sections(setup.store, node) if maps and stacks else []
    for stack in stacks:
        for name in sorted(maps & stack.list_names("map")):
            retry = find_path_retry(sections, name, listed.get(name))
            if retry and retry.value == "queue" and (name not in listed or listed[name].queues):
                text = (
                    f"multipath on {node} has no_path_retry queue. If that holds for {name} ({stack.title}) and all "
                    f"paths fail, the stop of {stack.resource} hangs, and the node is fenced."
                )
                values = {"resource": stack.resource, "name": name}
                yield Trap(text, (retry.proof,), (stack.resource,), values, cause="queue", is_remark=True)
