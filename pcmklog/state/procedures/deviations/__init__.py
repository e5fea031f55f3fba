"""Find where a piece of work departed from its procedure.

A check rests on what the logs or the files show, and never on a missing command.  The entries of
incidents/catalogue/procedures.toml word its results, and say which harm each can do.
"""

from collections.abc import Callable, Iterable, Mapping

from pcmklog.state.procedures.deviations import cib, corosync, order
from pcmklog.state.procedures.deviations.inspection import Inspection
from pcmklog.state.procedures.model import Misstep

Check = Callable[[Inspection], Iterable[Misstep]]

CHECKS: Mapping[str, Check] = {
    "same-files": corosync.compare_files,
    "same-keys": corosync.compare_encryption,
    "keys-at-start": corosync.compare_keys_at_start,
    "device-answers": corosync.find_silent_device,
    "started": order.find_idle_nodes,
    "service-started": order.find_stopped_service,
    "loaded": corosync.find_early_reload,
    "stopped-first": corosync.find_running_retiree,
    "forgotten": cib.find_remains_of_node,
    "key-loaded": corosync.find_unloaded_key,
    "lost-resources": cib.find_lost_resources,
    "old-values": cib.find_old_values,
    "old-name": cib.find_old_name,
    "fenceable": cib.find_unlisted_node,
    "stopped-for-rename": cib.find_running_rename,
    "same-releases": order.find_nodes_not_upgraded,
    "one-at-a-time": order.find_overlap,
}
OF_ALL_WORK: tuple[Check, ...] = (order.find_early_end, order.find_open_steps)


def find_missteps(inspection: Inspection) -> list[Misstep]:
    """Return the deviations of a piece of work, the most telling first."""
    checks = *(CHECKS[name] for name in inspection.work.procedure.checks), *OF_ALL_WORK
    found: dict[tuple[str, ...], Misstep] = {}  # several witnesses of a step show the same deviation
    for misstep in (misstep for check in checks for misstep in check(inspection)):
        found.setdefault((misstep.kind, *misstep.values.values()), misstep)
    return [*found.values()]
