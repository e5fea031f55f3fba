"""Units of the cluster that a command masked or disabled, and the starts that this prevented.

systemd logs nothing about a unit that it leaves out of a boot, so only the command shows it.
"""

from collections.abc import Iterator
from math import inf
from typing import NamedTuple

from pcmklog.state.history.change import Change
from pcmklog.state.host.actions.activities import read_effects
from pcmklog.state.nodes.run_index import list_started_runs
from pcmklog.store import Store

ROLES = {"corosync": "messaging", "pacemaker": "mcp"}
UNDONE_BY = {"masked": "unmasked", "disabled": "enabled"}


class SwitchOff(NamedTuple):
    """A command that masked or disabled a unit; when another undid that, and when its daemon next started."""

    change: Change
    undone: float
    started: float


def list_switch_offs(store: Store, kind: str) -> Iterator[SwitchOff]:
    """Yield the commands by which Corosync or Pacemaker was "masked" or "disabled"; a time that never came is inf."""
    own = [change for change in read_effects(store) if change.target in ROLES and change.detail != "runtime"]
    for change in (change for change in own if change.kind == kind and change.node):
        undoing = (UNDONE_BY[kind], change.target, change.node)
        undos = (other.ts for other in own if (other.kind, other.target, other.node) == undoing)
        starts = (run.began for run in list_started_runs(store, ROLES[change.target]) if run.node == change.node)
        yield SwitchOff(
            change,
            *(min((at for at in times if at is not None and at > change.ts), default=inf) for times in (undos, starts)),
        )


def find_standing_mask(store: Store, node: str) -> Change | None:
    """Return the command by which a unit of the cluster is still masked on a node when the logs end."""
    masks = (mask for mask in list_switch_offs(store, "masked") if mask.change.node == node)
    return next((mask.change for mask in masks if min(mask.undone, mask.started) == inf), None)
