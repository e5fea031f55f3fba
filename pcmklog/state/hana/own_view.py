"""What SAP HANA's own tools showed when a sosreport was made.

    HA1_00_status            hdbdaemon, HDB Daemon, GRAY, Stopped, , , 4711     sapcontrol -function GetProcessList
    HA1_00_landscapeConfig   overall host status: error                         landscapeHostConfiguration.py
    HA1_replicainfo          - ReplicationStatus : ReplicationStatus_Active     hdbcons "replication info"

Source of the names: sos, sos/report/plugins/saphana.py.  The lines are as in published outputs; SAP's code is closed.
"""

from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.state.host.collected.outputs import CommandOutput, NumberedLines, number_lines
from pcmklog.state.status.status_facts import STATUS_ROUND_S, group_by_snapshot
from pcmklog.store import Row, Store, once

FOLDER = "sos_commands/saphana/"
HANA_OUTPUT = CommandOutput(
    compile_lazily(FOLDER + r"(?P<sid>[A-Z][A-Z0-9]{2})_(?:\d\d_(?:status|landscapeConfig)|replicainfo)$")
)
DOWN = compile_lazily(r"(?P<host>hdbdaemon, [^,]*, GRAY, Stopped)|overall host status: error")
STATUS = compile_lazily(r"[ -]*ReplicationStatus *: *ReplicationStatus_(\w+)")
DETAILS = compile_lazily(r"[ -]*ReplicationStatusDetails *: *(\S.{0,120})")


class OwnView(NamedTuple):
    """A fault that HANA reports on a node; `quote` is in its words."""

    sid: str
    node: str | None
    fault: Literal["host-down", "site-down", "not-in-sync"]
    quote: str
    proof: Line


@once
def list_own_views(store: Store) -> list[OwnView]:
    """Return the faults in the sosreports that no later status output outdates."""
    views = []
    for source in store.sources:
        if FOLDER in source.path and source.role != "binary" and (name := HANA_OUTPUT.path.search(source.path)):
            view = parse_view(name["sid"].lower(), source.node, number_lines(store, source))
            views += [view] if view and not _is_outdated(store, source) else []
    return views


def parse_view(sid: str, node: str | None, lines: NumberedLines) -> OwnView | None:
    """Return the fault in one output.  Of several replications one that is active suffices: a third site may lag."""
    for line, text in lines:
        if down := DOWN.match(text):
            return OwnView(sid, node, "host-down" if down["host"] else "site-down", down[0], line)
    states = [(line, found[1]) for line, text in lines if (found := STATUS.match(text))]
    is_primary = any("Primary Statistics" in text or "Primary Information" in text for _, text in lines)
    if not states or not is_primary or any(state == "Active" for _, state in states):
        return None
    details = next((f": {found[1].strip()}" for _, text in lines if (found := DETAILS.match(text))), "")
    return OwnView(sid, node, "not-in-sync", f"ReplicationStatus {states[0][1]}{details}", states[0][0])


def _is_outdated(store: Store, source: Row) -> bool:
    """The time of a sosreport is that of its own status output."""
    root = source.path.partition(FOLDER)[0]
    beside = {row.id for row in store.sources if row.path.startswith(f"{root}sos_commands/")}
    times = [(facts[0].taken, facts[0].proof.source) for facts in group_by_snapshot(store) if facts[0].taken]
    own = [taken for taken, place in times if place in beside]
    return bool(own) and max(times)[0] - max(own) > STATUS_ROUND_S
