"""Whether a node that fell silent left anything that may say why."""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LEAD_UP_S, LOCAL_LOSS_REPORTS_S
from pcmklog.model import Finding
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.nodes.ends.pauses import find_pauses
from pcmklog.state.nodes.node_losses import find_node_losses
from pcmklog.store import Store

TRACES = (
    "kernel.panicked", "kernel.oops", "kernel.traced", "kernel.hardware_error", "kernel.hung_task", "kernel.io_error",
    "kernel.link_down", "kernel.oom_invoked", "kernel.oom_killed", "kernel.memory_short", "kernel.watchdog_closed",
    "kernel.watchdog_fired", "system.watchdog_fired", "corosync.watchdog_fired", "pve.watchdog_expired",
    "pve.watchdog_expiring", "sbd.latency", "sbd.unhealthy", "sbd.servant_outdated", "sbd.disk_failed", "sbd.rebooting",
    "sbd.message_received", "system.shutting_down", "pacemaker.messaging_lost", "totem.token_lost",
)  # fmt: skip
DRASTIC = compile_lazily(
    r"(?i)(?<!@)\b(?:sysrq|reboot|poweroff|halt|kexec|ipmitool|modprobe|insmod|rmmod|sysctl|p?kill|killall|fsfreeze)\b"
    r"|COMMAND=(?!/(?:usr/)?s?bin/)|COMMAND=\S*/(?:ba)?sh\b|Accepted \S+ for root\b"
)
"""What can end a machine at once; a site's script and root's shell can do anything."""
LAST_TRACE_S = 15.0  # before a loss, in which a command or any line of the kernel counts as a trace


def has_left_nothing(store: Store, fault: Finding) -> bool:
    """Return whether a fault is that its node fell silent, before any fencing and without a trace in its logs."""
    node, at = fault.node, fault.at
    if at is None or fault.resources or fault.daemon:
        return False
    onsets = (one.onset for one in find_node_losses(store) if one.node == node and one.onset)
    onset = next((one for one in onsets if abs((one.earliest or one.ts) - at) <= LOCAL_LOSS_REPORTS_S), None)
    if onset is None or onset.sign == "fencing":
        return False
    times = [event.ts for event in store.events(*TRACES, node=node)]
    times += (pause.ended for pause in find_pauses(store) if pause.node == node and not pause.is_short)
    if any(ts is None or at - LEAD_UP_S <= ts <= onset.latest for ts in times):
        return False
    last = read_lines(store, node, at - LAST_TRACE_S, at + LOCAL_LOSS_REPORTS_S)
    return not any(line.program == "kernel" or DRASTIC.search(line.message) for line in last)
