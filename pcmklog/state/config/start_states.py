"""The standby that Pacemaker sets itself when a node joins, and the variable of its environment that asks for it."""

from typing import TYPE_CHECKING, NamedTuple

from pcmklog.model import DatedEvent, Line
from pcmklog.state.config.origins import find_origin
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.state.placement.reasons import Reason

JOINED = "join.state_forced"
VARIABLE = "PCMK_node_start_state"
START_STATE_WRITE_S = 3.0  # from the controller's line to its change of the CIB


class StandbySetting(NamedTuple):
    """The assignment in a node's file; `path` is that on the node if the bundle shows it, else that in the bundle."""

    path: str
    text: str
    line: Line


def find_forced_standby(store: Store, reason: Reason, before: float) -> DatedEvent | None:
    """Return the line with which a controller set the standby of a reason, unless somebody has set it since."""
    if reason.kind != "standby" or not reason.ids:
        return None
    own = [one for one in store.dated_events(JOINED) if one.fields["node"] == reason.node and one.ts <= before]
    last = max(own, key=lambda one: one.ts, default=None)
    if last is None or last.fields["state"].lower() != "standby":
        return None
    change = find_origin(store, reason.ids, before - START_STATE_WRITE_S)
    return None if change and change.by_hand and change.ts > last.ts + START_STATE_WRITE_S else last


def list_standby_settings(store: Store) -> dict[str, StandbySetting]:
    """Return by node the last assignment of its file, if that makes it join in standby."""
    from pcmklog.state.host.peers.peer_files import UNDER_ETC  # noqa: PLC0415 - most bundles have no such standby

    sources = {row.id: row for row in store.sources}
    rows = sorted(store.settings("pacemaker.env", VARIABLE), key=lambda row: row.line)
    found = {}
    for row in {row.source: row for row in rows}.values():
        source = sources[row.source]
        if source.node and row.value.lower() == "standby":
            path = f"/{at[1]}" if (at := UNDER_ETC.search(source.path)) else source.path
            found[source.node] = StandbySetting(path, f"{VARIABLE}={row.value}", Line(row.source, row.line))
    return found
