"""Derive the state of a node from its `node_state`.  Source: determine_online_status in lib/pengine/unpack.c."""

from dataclasses import dataclass

from pcmklog.common.times import is_at_or_after
from pcmklog.parsers.cib.model import Cib, Node
from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.cib.values import BOOLEANS, parse_int


@dataclass(slots=True)
class NodeState:
    """The state of a node.  `unclean_because` completes "it is unclean because ..."; empty for a clean node."""

    name: str
    kind: str
    line: int
    is_online: bool = False
    is_pending: bool = False
    is_standby: bool = False
    is_in_maintenance: bool = False
    is_shutting_down: bool = False
    is_seen: bool = False  # a remote node that was not is clean again once its connection starts
    is_guest_lost: bool = False  # a guest node that is down while resources are active there
    unclean_because: str = ""
    standby_after: str = ""  # the resource whose failure put it in standby

    @property
    def state(self) -> str:
        """One of unclean, pending, offline, standby, maintenance and online, as crm_mon shows it."""
        if self.unclean_because:
            return "unclean"
        if self.is_pending:
            return "pending"
        if not self.is_online:
            return "offline"
        if self.is_standby:
            return "standby"
        return "maintenance" if self.is_in_maintenance else "online"

    def mark_unclean(self, because: str) -> None:
        self.unclean_because = self.unclean_because or because


def read_node_state(cib: Cib, node: Node) -> NodeState:
    """Return the state of a node before resource histories are read; they decide that of remote and guest nodes."""
    state = NodeState(node.name, node.kind, node.status.line if node.status else node.line)
    state.is_standby, state.is_in_maintenance = node.attributes.flag("standby"), node.attributes.flag("maintenance")
    state.is_shutting_down = node.attributes.text("shutdown", "0") != "0"
    if not cib.has_status:
        state.is_online = True
    elif node.kind != "cluster" or node.status is None:
        has_no_connection = node.kind == "remote" and node.name not in cib.resources
        fences_unseen = cib.is_fencing_enabled and cib.properties.flag("startup-fencing", default=True)
        if fences_unseen and node.kind in ("cluster", "remote") and not has_no_connection:
            state.mark_unclean("the cluster has not seen that node since startup")
    elif cib.is_fencing_enabled:
        _judge_with_fencing(cib, node, node.status, state)
        if state.is_online and not cib.has_quorum and cib.no_quorum_policy == "fence" and _has_lost_quorum(cib):
            state.mark_unclean("quorum is lost and no-quorum-policy requires fencing")
    else:
        is_member, is_up = _read_since(node.status, "in_ccm") > 0, _read_since(node.status, "crmd") > 0
        state.is_online = is_member and is_up and node.status.get("join") == "member"
        if is_member and not is_up and node.status.get("expected") == "member" and not state.is_shutting_down:
            state.mark_unclean("its controller is unexpectedly down")
    return state


def _has_lost_quorum(cib: Cib) -> bool:
    return parse_int(cib.root.get("no-quorum-panic")) != 0


def _read_since(status: Element, name: str) -> int:
    """Return since when `in_ccm` or `crmd` holds: 0 if it does not, 1 if it is a flag as before Pacemaker 2.1.7."""
    text = status.get(name).lower()
    return int(text == "online" or BOOLEANS.get(text, False)) or parse_int(text)


def _judge_with_fencing(cib: Cib, node: Node, status: Element, state: NodeState) -> None:  # noqa: C901 - one table
    member_since, is_up, join = _read_since(status, "in_ccm"), _read_since(status, "crmd") > 0, status.get("join")
    state.is_online = is_member = member_since > 0
    if state.is_shutting_down:
        state.is_online = is_up
    elif "in_ccm" not in status.attributes:
        state.mark_unclean("the cluster has not seen that node since startup")
    elif join == "banned":
        state.mark_unclean("the DC refused to let it join")
    elif node.attributes.flag("terminate") or node.attributes.number("terminate") > 0:
        if is_member or is_up or join != "down":
            state.mark_unclean("its terminate attribute requests fencing")
    elif status.get("expected", "down") == "down":
        timeout = cib.properties.seconds("node-pending-timeout")
        if timeout and member_since > 1 and not is_up and is_at_or_after(cib.now, member_since + timeout):
            state.mark_unclean("Pacemaker on that node did not join within node-pending-timeout")
        else:
            state.is_pending = is_member or is_up
    elif not is_member:
        state.mark_unclean("it left the membership unexpectedly")
    elif not is_up:
        state.mark_unclean("its controller is unexpectedly down")
    elif join in ("pending", "down"):
        state.is_pending = True
    elif join != "member":
        state.mark_unclean("its join state is not known")
