"""Replay the operation history of one resource on one node.  Source: unpack_rsc_op in lib/pengine/unpack.c."""

from dataclasses import dataclass, field
from functools import cmp_to_key
from itertools import zip_longest
from typing import NamedTuple

from pcmklog.parsers.cib.expressions import Context
from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.cib.resources import read_operation_defaults
from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.cib.values import PROMOTED, STARTED, STOPPED, parse_int

# Values of rc-code, from the OCF standard
OK, INVALID_PARAMETER, UNIMPLEMENTED, NO_PRIVILEGES, NOT_INSTALLED, NOT_CONFIGURED = 0, 2, 3, 4, 5, 6
NOT_RUNNING, RUNNING_PROMOTED, FAILED_PROMOTED = 7, 8, 9
DEGRADED = {190: OK, 191: RUNNING_PROMOTED}
RESULTS = {
    0: "ok", 1: "error", 2: "invalid parameter", 3: "unimplemented", 4: "insufficient privileges", 5: "not installed",
    6: "not configured", 7: "not running", 8: "promoted", 9: "failed while promoted",
}  # fmt: skip
# Values of op-status, from enum pcmk_exec_status
PENDING, DONE, CANCELLED, TIMED_OUT, ERROR, HARD, FATAL, NO_AGENT, NOT_CONNECTED = -1, 0, 1, 2, 4, 5, 6, 7, 8
NO_FENCE_DEVICE, NO_SECRETS = 10, 11
STATUS_RESULTS = {
    TIMED_OUT: "timed out", NO_AGENT: "not installed", NOT_CONNECTED: "no connection to the executor",
    NO_FENCE_DEVICE: "no fence device", NO_SECRETS: "CIB secrets unavailable",
}  # fmt: skip
ROLE_AFTER = {"start": STARTED, "migrate_from": STARTED, "stop": STOPPED, "promote": PROMOTED, "demote": STARTED}
ACTIONS = frozenset({*ROLE_AFTER, "monitor", "migrate_to", "asyncmon"})
# From the mildest to the most severe; a later success ends only those in TRANSIENT_POLICIES.
POLICIES_BY_SEVERITY = (
    "ignore", "demote", "restart", "reset-remote", "restart-container", "migrate", "block", "stop", "standby", "fence",
)  # fmt: skip
TRANSIENT_POLICIES = frozenset({"demote", "restart", "reset-remote", "restart-container", "block"})


class Entry(NamedTuple):
    """An `lrm_rsc_op`; `expected` is the result that the scheduler expected."""

    element: Element
    action: str
    interval_ms: int
    rc: int
    status: int
    expected: int
    call: int
    at: int

    @property
    def is_probe(self) -> bool:
        return self.action == "monitor" and not self.interval_ms

    @property
    def name(self) -> str:
        return "probe" if self.is_probe else self.action

    @property
    def result(self) -> str:
        return STATUS_RESULTS.get(self.status) or RESULTS.get(self.rc, f"exit status {self.rc}")


class Failure(NamedTuple):
    """A failed operation that has not expired.  `bars` is `node`, `all` or empty: where the result forbids a start."""

    resource: str
    node: str
    entry: Entry
    on_fail: str
    bars: str = ""


@dataclass(slots=True)
class Instance:
    """A resource on one node after its history: `on_fail` is the recovery that is still due."""

    resource: Resource
    node: str
    line: int
    role: str = STOPPED
    on_fail: str = "ignore"
    failures: list[Failure] = field(default_factory=list)
    is_blocked: bool = False  # the cluster may not recover it
    is_pending: bool = False
    migration: Entry | None = None  # its half of a live migration that may be unfinished

    @property
    def is_active(self) -> bool:
        return self.role != STOPPED


class Circumstances(NamedTuple):
    """What the replay needs to know besides the history.  Entries up to `expired_until` have expired."""

    is_managed: bool
    can_fence: bool
    is_node_up: bool
    expired_until: float


def read_entries(history: Element) -> list[Entry]:
    """Return the entries that can change the state of a resource, oldest first."""
    entries = []
    for element in history.children:
        get = element.attributes.get
        status, key = parse_int(get("op-status", ""), CANCELLED), get("transition-key", "").split(":")
        if get("operation") in ACTIONS and status != CANCELLED:
            expected = parse_int(key[2], -1) if len(key) > 3 else -1
            numbers = parse_int(get("call-id", ""), -1), parse_int(get("last-rc-change", ""))
            interval_ms, rc = parse_int(get("interval", "")), parse_int(get("rc-code", ""))
            entries.append(Entry(element, get("operation", ""), interval_ms, rc, status, expected, *numbers))
    entries.reverse()  # as in Pacemaker, of two equal entries the one that stands first counts as newer
    return sorted(entries, key=cmp_to_key(_compare_entries))


def _compare_entries(one: Entry, other: Entry) -> int:
    """Order by call; a pending entry has none, and is ordered by its transition or else comes last."""
    if one.call >= 0 and other.call >= 0:
        return one.call - other.call or one.at - other.at
    a, b = (entry.element.get("transition-key").split(":") for entry in (one, other))
    if one.call != other.call and len(a) == len(b) > 3 and a[3] == b[3] and a[1] != b[1]:
        return parse_int(a[1]) - parse_int(b[1])
    return (one.call < 0) - (other.call < 0)


def replay(cib: Cib, instance: Instance, entries: list[Entry], given: Circumstances) -> None:
    """Apply the entries of a history to a new instance."""
    for entry, following in zip_longest(entries, entries[1:]):
        if following and entry.call >= 0 and entry[1:] == following[1:]:
            continue  # a failure is recorded twice: as the last operation and as the last failure
        rc = DEGRADED.get(entry.rc, entry.rc)
        if entry.status == PENDING:
            _apply_pending(instance, entry)
        elif _is_success(entry, rc, given):
            _apply_success(instance, entry, rc)
        elif not 0 < entry.at <= given.expired_until or (entry.interval_ms and not given.is_node_up):
            _apply_failure(cib, instance, entry, given)


def _is_success(entry: Entry, rc: int, given: Circumstances) -> bool:
    if entry.status not in (DONE, ERROR):
        return False
    if entry.is_probe and rc in (OK, NOT_RUNNING, RUNNING_PROMOTED):
        return True
    if rc == NOT_RUNNING and not given.is_managed:
        return True
    # Histories of Pacemaker 1.0 may lack the expected result.
    return rc == entry.expected if entry.expected >= 0 else rc in (OK, RUNNING_PROMOTED) and entry.status == DONE


def _apply_pending(instance: Instance, entry: Entry) -> None:
    last = instance.failures[-1].entry if instance.failures else None
    if last and (last.action, last.interval_ms) == (entry.action, entry.interval_ms) and last.at >= entry.at > 0:
        return
    if entry.action in ("start", "promote"):
        instance.role, instance.is_pending = ROLE_AFTER[entry.action], True


def _apply_success(instance: Instance, entry: Entry, rc: int) -> None:
    if entry.action == "migrate_to":
        instance.migration = entry
    if rc == NOT_RUNNING:
        instance.role, instance.on_fail = STOPPED, "ignore"
        return
    if entry.action in ROLE_AFTER:
        instance.role = ROLE_AFTER[entry.action]
        ends_failure = entry.action != "demote" or instance.on_fail == "demote"
    else:
        instance.role = PROMOTED if rc == RUNNING_PROMOTED or instance.role == PROMOTED else STARTED
        last = instance.failures[-1].entry if instance.failures else None
        ends_failure = last is not None and (last.action, last.interval_ms) == ("monitor", entry.interval_ms)
        ends_failure = ends_failure and entry.action == "monitor"
    waits = instance.on_fail == "reset-remote" and instance.resource.parameters.seconds("reconnect_interval")
    if ends_failure and instance.on_fail in TRANSIENT_POLICIES and not waits:
        instance.on_fail = "ignore"


def _apply_failure(cib: Cib, instance: Instance, entry: Entry, given: Circumstances) -> None:
    resource, bars = instance.resource, _find_barred_nodes(entry)
    is_absent = entry.is_probe and (entry.rc in (NOT_INSTALLED, INVALID_PARAMETER) or entry.status == NO_AGENT)
    if is_absent:  # such a probe says that the resource is not running and cannot run here
        instance.role, instance.on_fail = STOPPED, "ignore"
        instance.failures.append(Failure(resource.id, instance.node, entry, "restart", "node"))
        return
    policy = _find_policy(cib, resource, entry, given)
    if entry.action == "stop" and bars == "node" and not given.can_fence:
        instance.is_blocked = True
    if policy == "ignore" and entry.status == NO_AGENT:
        policy = "migrate"
    if policy == "ignore" or (policy, entry.action) == ("restart-container", "stop"):
        _apply_success(instance, entry, entry.expected)
        bars = ""
    else:
        instance.migration = entry if entry.action.startswith("migrate") else instance.migration
        instance.role = _find_role_after_failure(instance, entry, policy)
    instance.on_fail = max(instance.on_fail, policy, key=POLICIES_BY_SEVERITY.index)
    instance.failures.append(Failure(resource.id, instance.node, entry, policy, bars))


def _find_barred_nodes(entry: Entry) -> str:
    rc = entry.rc if entry.status in (DONE, ERROR) else None
    if rc == NOT_CONFIGURED or entry.status == FATAL:
        return "all"
    is_hard = rc in (INVALID_PARAMETER, NO_PRIVILEGES, NOT_INSTALLED) or (rc == UNIMPLEMENTED and not entry.interval_ms)
    return "node" if is_hard or entry.status in (HARD, NO_AGENT, NO_FENCE_DEVICE, NO_SECRETS) else ""


def _find_role_after_failure(instance: Instance, entry: Entry, policy: str) -> str:
    if entry.action == "demote":
        return PROMOTED if policy == "block" else STARTED
    says_promoted = entry.rc in (RUNNING_PROMOTED, FAILED_PROMOTED) and entry.status in (DONE, ERROR)
    return PROMOTED if says_promoted or instance.role == PROMOTED or entry.action == "promote" else STARTED


def _find_policy(cib: Cib, resource: Resource, entry: Entry, given: Circumstances) -> str:
    """Return how a failure is recovered: the operation's on-fail, or the default.  Source: lib/pengine/pe_actions.c."""
    policy = _find_configured_policy(cib, resource, entry)
    resets_node = resource.is_connection and not resource.container and entry.name not in ("probe", "start")
    if (policy == "fence" and not cib.is_fencing_enabled) or (resets_node and not given.is_managed):
        return "stop"
    if policy in POLICIES_BY_SEVERITY and policy != "restart-container":
        return policy
    if resource.container:
        return "restart-container"
    if resets_node:
        return "reset-remote"
    if entry.action == "stop":
        return "fence" if cib.is_fencing_enabled else "block"
    return "restart"


def _find_configured_policy(cib: Cib, resource: Resource, entry: Entry) -> str:
    key = entry.action, entry.interval_ms
    operation = next((op for op in resource.operations if (op.name, op.interval_ms) == key), None)
    if operation is None:
        defaults = read_operation_defaults(cib, Context(cib.now, resource=resource, operation=key))
        policy = defaults.text("on-fail").lower()
    else:
        policy = operation.on_fail
    if entry.action == "demote" and not policy:
        monitors = (op for op in resource.operations if op.role == PROMOTED and op.interval_ms and op.enabled)
        policy = next((op.on_fail for op in monitors if op.on_fail), "")
    may_demote = entry.action == "promote" or (operation and operation.role == PROMOTED and entry.interval_ms)
    if (policy == "demote" and not may_demote) or (entry.action == "stop" and policy in ("standby", "stop")):
        return ""
    return "ignore" if policy == "nothing" else policy
