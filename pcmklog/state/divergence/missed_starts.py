"""Starts of the cluster that systemd never made."""

from collections.abc import Iterator
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import EARLY_BOOT_LINES_S, REBOOT_S, ROUNDING_S
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Line
from pcmklog.state.host.actions.activities import Activity, read_activities
from pcmklog.state.host.boots.boot_spans import BootSpan, list_boot_spans
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.nodes.switched_off import UNDONE_BY, list_switch_offs
from pcmklog.state.sequences.attempts import map_attempts
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.state.sequences.units import identify_unit, name_service
from pcmklog.store import Store

MISSED_START_S = 60.0  # after which a start is no longer just slow


class MissedStart(NamedTuple):
    """A start that is still missing when the logs end; a boot of the node `model`, if any, did start the cluster."""

    node: str
    occasion: Literal["boot", "command"]
    at: float
    proof: int | Line
    model: str = ""
    awaited: tuple[UnitChange, ...] = ()


def list_missed_starts(store: Store) -> Iterator[MissedStart]:
    """Yield at most one for each node, unless a logged command or a failed dependency has kept the cluster off."""
    last: dict[str, float] = {}
    for run in read_runs(store):
        end = inf if run.how == "running" else run.last or run.began or -inf
        last[run.node] = max(last.get(run.node, -inf), end)
    for node in (row.name for row in store.table("node") if last.get(row.name) != inf and row.stack != "remote"):
        state = find_node_states(store).get(node)
        if state and state.state not in ("booted", "stopped"):
            continue
        since = max([last.get(node, -inf), *(sign.at for sign in map_attempts(store).get(node, ()))])
        if not _is_kept_off(store, node, since):
            yield from filter(None, [_find_missed_boot(store, node, since) or _find_vain_command(store, node, since)])


def list_unfinished_units(store: Store, node: str, at: float) -> tuple[UnitChange, ...]:
    """Return the units whose start began with the boot or command of that time, and has not ended in the logs."""
    if any(boot.is_exact for boot in list_boot_spans(store, node, at - EARLY_BOOT_LINES_S)) or not _goes_on(store, at):
        return ()
    changes = read_unit_changes(store, node, at - EARLY_BOOT_LINES_S, inf, with_mounts=True)
    stopped = max((step.ts for step in changes if step.action == "stopped" and step.ts < at), default=-inf)
    ended = {change.name for change in changes if change.action != "starting" and change.ts > stopped}
    begun = (
        change for change in changes if stopped < change.ts <= at + EARLY_BOOT_LINES_S and change.name not in ended
    )
    return tuple(change for change in begun if not (change.is_base_system or identify_unit(change.name)))


def find_end_of_system_log(store: Store, node: str, started: float) -> UnitChange | None:
    """Return the last line of systemd, if it is of the shutdown before a boot in which Corosync `started`."""
    changes = read_unit_changes(store, node, started - REBOOT_S, inf)
    is_shutdown = bool(changes) and changes[-1].ts < started and find_host_shutdown(store, node, changes[-1].ts)
    return changes[-1] if is_shutdown else None


def find_start_command(store: Store, node: str, since: float, until: float) -> Activity | None:
    """Return the first start of the cluster that was typed on a node; other tools than systemctl may mean another."""
    own = (act for act in read_activities(store, since, until) if (act.node, act.kind) == (node, "command"))
    typed = (act for act in own if act.subject.startswith("systemctl "))
    return next((act for act in typed if is_command_of_kind(act.subject, "starts_cluster")), None)


def _is_kept_off(store: Store, node: str, since: float) -> bool:
    refusals = store.events("unit.dependency_failed", node=node)
    if any((event.ts or -inf) >= since and name_service(event) for event in refusals):
        return True
    offs = (off for kind in UNDONE_BY for off in list_switch_offs(store, kind))
    return any(off.change.node == node and off.undone > since for off in offs)


def _find_missed_boot(store: Store, node: str, since: float) -> MissedStart | None:
    finished = [boot for boot in list_boot_spans(store, node, since) if boot.is_exact and boot.began > since]
    is_unseen = since == -inf and _is_configured(store, node) and not is_excerpt(store)  # nothing else would tell it
    for boot in finished[-1:]:
        model = _find_model(store, node, boot.began)
        if model or (is_unseen and _goes_on(store, boot.ended)):
            is_logged = bool(read_unit_changes(store, node, boot.began, boot.ended + ROUNDING_S))
            return MissedStart(node, "boot", boot.ended, boot.event, model) if is_logged else None
    for event in [*store.events("syslog.started", node=node)][-1:]:
        if event.ts and event.ts > since:
            awaited, model = list_unfinished_units(store, node, event.ts), _find_model(store, node, event.ts)
            if awaited and (model or is_unseen):
                return MissedStart(node, "boot", event.ts, awaited[0].proof, model, awaited)
    return None


def _find_model(store: Store, node: str, before: float) -> str:
    """Return the node if its boot before started the cluster; without such a boot, a peer whose last one did."""
    if earlier := [boot for boot in list_boot_spans(store, node, until=before) if boot.is_exact]:
        return node if _has_started(store, node, earlier[-1]) else ""
    for peer in sorted(map_attempts(store).keys() - {node}):
        boots = [boot for boot in list_boot_spans(store, peer) if boot.is_exact]
        if boots and _has_started(store, peer, boots[-1]) and _is_configured(store, node):
            return peer
    return ""


def _is_configured(store: Store, node: str) -> bool:
    return any(row.value == node for row in store.settings("corosync.conf", "nodelist.node[%].name"))


def _has_started(store: Store, node: str, boot: BootSpan) -> bool:
    signs = map_attempts(store).get(node, ())
    return any(sign.kind == "startup" and boot.began <= sign.at <= boot.ended for sign in signs)


def _find_vain_command(store: Store, node: str, since: float) -> MissedStart | None:
    """Return a typed start, if the bundle has the lines of systemd."""
    act = find_start_command(store, node, since, inf)
    if act is None or not _goes_on(store, act.ts) or find_coverage(store).list_gaps(node, act.ts):
        return None
    is_logged = bool(read_unit_changes(store, node, since - MISSED_START_S, inf))
    if is_logged or any(line.program == "systemd" for line in read_lines(store, node, act.ts - MISSED_START_S, act.ts)):
        return MissedStart(node, "command", act.ts, act.proof, awaited=list_unfinished_units(store, node, act.ts))
    return None


def _goes_on(store: Store, at: float) -> bool:
    return (find_coverage(store).find_end() or -inf) >= at + MISSED_START_S
