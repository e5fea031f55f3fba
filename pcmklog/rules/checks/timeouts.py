"""Timeouts of Corosync, sbd and fencing that depend on each other."""

from math import ceil

from pcmklog.common.windows import SYSTEMD_START_TIMEOUT_S
from pcmklog.parsers.options import get_option
from pcmklog.rules.checks.setup import Number, Setup, Trap, Traps, UndecidedError, join_proofs, locate_row, parse_span
from pcmklog.state.config.properties import is_off, is_on

MARGIN = 1.2


def check_consensus(setup: Setup) -> Traps:
    """Find a consensus timeout that is too short for more than two nodes."""
    consensus, token = setup.read_corosync("totem.consensus", 0), setup.token_ms
    nodes = len(setup.corosync.nodes or setup.cluster_nodes)  # the CIB can have entries that Corosync does not count
    if nodes <= 2:
        return None
    # The token grows with each node.  Vendors' tools keep the factor for the token as written, which is a remark.
    least = round(MARGIN * setup.read_corosync("totem.token", token.value / MARGIN).value)
    if not consensus.value or consensus.value >= max(least, token.value):
        return []
    text = f"consensus is {consensus} ms and the token timeout {token} ms, with {nodes} nodes."
    values = {"value": str(ceil(MARGIN * token.value))}
    return [Trap(text, join_proofs([consensus, token]), values=values, is_remark=consensus.value >= least)]


def check_sbd_fencing_timeout(setup: Setup) -> Traps:
    """Find sbd devices whose fencing times out before the message has been waited for."""
    if not setup.sbd_devices:
        return None
    msgwait = max(setup.read_sbd_header("msgwait"))
    default = get_option("cluster", "stonith-timeout").get_default_seconds()
    general = setup.read_seconds(setup.cib.properties.get("stonith-timeout"), default)
    parameter = "pcmk_off_timeout" if setup.cib.fences_by_power_off else "pcmk_reboot_timeout"
    traps = []
    for device in setup.sbd_devices:
        own = setup.read_seconds(device.parameters.get(parameter), 0)
        timeout, name = (own, parameter) if own.value else (general, "the fencing timeout")
        if timeout.value < int(MARGIN * msgwait.value):
            text = f"For {device.id}, {name} is {timeout} s and msgwait {msgwait} s."
            values = {"seconds": str(ceil(2 * msgwait.value))}
            traps.append(Trap(text, join_proofs([timeout, msgwait]), (device.id,), values))
    return traps


def check_sbd_msgwait(setup: Setup) -> Traps:
    """Find disks on which a node counts as fenced before its watchdog has surely reset it."""
    if not setup.has_sbd_disk:
        return None
    disks = zip(setup.read_sbd_header("msgwait"), setup.read_sbd_header("watchdog"), strict=False)
    return [
        Trap(f"msgwait is {msgwait} s and watchdog {watchdog} s.", join_proofs([msgwait, watchdog]))
        for msgwait, watchdog in disks
        if msgwait.value < 2 * watchdog.value
    ]


def check_watchdog_fencing(setup: Setup) -> Traps:
    """Find that the cluster waits too briefly for the watchdog of a lost node."""
    waited = setup.watchdog_fencing
    if waited.value <= 0:  # below 0 Pacemaker takes twice the watchdog's timeout
        return None if waited.value == 0 else []
    watchdog = max(_read_watchdog_timeouts(setup))
    if waited.value >= 2 * watchdog.value:
        return []
    effect = "Pacemaker exits at its start" if waited.value < watchdog.value else "that leaves little margin"
    text = f"The cluster waits {waited} s for a watchdog of {watchdog} s (SBD_WATCHDOG_TIMEOUT): {effect}."
    return [Trap(text, join_proofs([waited, watchdog]), values={"seconds": str(ceil(2 * watchdog.value))})]


def check_qdevice_sync(setup: Setup) -> Traps:
    """Find that sbd without a disk distrusts the quorum, because the quorum device may answer too late."""
    if not setup.watchdog_fencing.value or setup.has_sbd_disk or not setup.has_qdevice:
        return None
    sync = setup.read_corosync("quorum.device.sync_timeout", int(get_option("quorum", "sync_timeout").default))
    watchdog = min(_read_watchdog_timeouts(setup))
    if sync.value // 1000 <= watchdog.value:
        return []
    text = f"SBD_WATCHDOG_TIMEOUT is {watchdog} s and sync_timeout of the quorum device {sync.value / 1000:g} s."
    return [Trap(text, join_proofs([watchdog, sync]), values={"seconds": str(ceil(sync.value / 1000) + 5)})]


def check_sbd_start_delay(setup: Setup) -> Traps:
    """Find a start delay below sbd's own.  Whether one is needed, or a longer one, depends on the time of a boot."""
    if not (delays := _read_start_delays(setup)):
        if setup.placement is None or not (setup.sbd_devices or setup.watchdog_fencing.value):
            return None
        proofs = tuple(line for row in setup.list_sbd_settings("SBD_DELAY_START") for line in locate_row(row))
        text = "sbd starts at once (no SBD_DELAY_START); a node that boots quickly can be back before its fencing ends."
        return [Trap(text, proofs, cause="none", is_remark=True)]
    token, wait = setup.token_ms.value, _read_fencing_wait(setup)
    membership = (token + setup.read_corosync("totem.consensus", MARGIN * token).value) / 1000
    random = (setup.read_seconds(one.parameters.get("pcmk_delay_max"), 0).value for one in setup.sbd_devices)
    needed = int(membership + max(random, default=0) + wait)
    delay = min(delays)
    if delay.value >= needed:
        return []
    text = f"SBD_DELAY_START delays the start by {delay} s, and a fencing can take {needed} s."
    return [Trap(text, delay.proofs, values={"seconds": str(needed)}, is_remark=delay.value >= wait)]


def check_sbd_start_timeout(setup: Setup) -> Traps:
    """Find that systemd gives up on sbd during its start delay."""
    if not (delays := _read_start_delays(setup)):
        return None
    delay = max(delays)
    needed = int(MARGIN * delay.value)
    if needed <= SYSTEMD_START_TIMEOUT_S:
        return []
    written = setup.search_sbd_output(r"\s*Timeout(?:Start)?U?Sec=(.+)")
    if not written:
        raise UndecidedError(f"the start timeout of sbd.service is not in the bundle; it should be {needed} s or more")
    timeout = max(Number(parse_span(text) or float("inf"), (line,)) for text, line in written)  # 0 is no limit
    if timeout.value >= needed:
        return []
    text = f"SBD_DELAY_START delays the start by {delay} s, and sbd.service may take {timeout} s."
    return [Trap(text, join_proofs([delay, timeout]), values={"seconds": str(needed)})]


def _read_watchdog_timeouts(setup: Setup) -> list[Number]:
    rows = setup.list_sbd_settings("SBD_WATCHDOG_TIMEOUT")
    default = get_option("sbd", "SBD_WATCHDOG_TIMEOUT").get_default_seconds()
    return [Number(parse_span(row.value) or default, locate_row(row)) for row in rows] or [Number(default)]


def _read_fencing_wait(setup: Setup) -> float:
    """Return how long the others wait for a node to reset itself, which is also sbd's delay for `yes`."""
    if setup.has_sbd_disk:
        return max(setup.read_sbd_header("msgwait")).value
    return 2 * max(_read_watchdog_timeouts(setup)).value


def _read_start_delays(setup: Setup) -> list[Number]:
    """Return the nodes' start delays; none if sbd is not used or starts at once."""
    if not setup.has_sbd_disk and not setup.watchdog_fencing.value:
        return []
    rows = [row for row in setup.list_sbd_settings("SBD_DELAY_START") if not is_off(row)]
    seconds = (_read_fencing_wait(setup) if is_on(row) else parse_span(row.value) for row in rows)
    return [Number(value, locate_row(row)) for row, value in zip(rows, seconds, strict=True) if value]
