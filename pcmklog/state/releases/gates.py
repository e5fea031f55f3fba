"""The version gates of `compatibility.toml`, the refusals at them, and the upgrade or restore before a refusal."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cache
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.table_keys import read_records
from pcmklog.common.windows import COMMAND_EFFECT_S, OUTPUT_DELAY_S, ROUNDING_S
from pcmklog.database.near import index_by_time
from pcmklog.model import Event, Finding
from pcmklog.state.host.actions.activities import Activity, read_activities
from pcmklog.state.host.actions.packages import read_package_changes
from pcmklog.state.releases.compatibility import load_table
from pcmklog.store import Store, once

Compared = Literal["feature_set", "schema", "request"]

# The daemons are clients too, and so is a peer that sends its CIB; only these tools bring XML from outside.
_results = index_by_time(r"""
select id, node, ts, regexp_extract(text, 'origin=([^/]+)/', 1) as origin,
  regexp_extract(text, 'origin=[^/]+/(\w+)', 1) as tool
from event
where text like 'Completed cib\_%' escape '\' and regexp_matches(text, 'rc=-\d+, origin=[^/]+/(cibadmin|crm_shadow)/')
  and text not like 'Completed cib_query%'
""")

RELEASE_ACTION_S = 30 * 86400.0  # from an action to a failure with which it is reported
UPGRADES_SCHEMA = compile_lazily(r"\bcibadmin\b.* (?:--upgrade|-u)\b|\bcib-upgrade\b|\bconfigure upgrade\b")
RESTORES_CIB = compile_lazily(
    r"^(?:\S*/)?(?:cp|mv|install|rsync|scp)\s.*\s/var/lib/(?:pacemaker/cib|heartbeat/crm)(?:/|/cib\.xml)?$"
    r"|\bpcs config restore\b"
)


class Gate(NamedTuple):
    """A place where a component refuses another one because of a version. The table explains the fields."""

    name: str
    repository: str
    file: str
    function: str
    versions: str
    kinds: Sequence[str]
    text: str = ""
    rules: Sequence[str] = ()
    variant: str | None = None
    compares: Compared | None = None
    cause: str = ""
    is_tolerated: bool = False
    is_ambiguous: bool = False
    packages: Sequence[str] = ("pacemaker", "pacemaker-remote")


class Refusal(NamedTuple):
    """An event at a gate, with the versions and names that its message states."""

    gate: Gate
    event: Event
    values: Mapping[str, str]


@cache
def load_gates() -> list[Gate]:
    """Return all gates, in the order in which they are tried."""
    return read_records(Gate, load_table(), "gate", "compatibility.toml")


def select_gates(rule: str, compares: Compared | None = None) -> list[Gate]:
    """Return the gates that a rule reports, or only those of them that compare one kind of value."""
    return [gate for gate in load_gates() if rule in gate.rules and compares in (None, gate.compares)]


def list_kinds(gates: Iterable[Gate]) -> tuple[str, ...]:
    """Return the kinds of events that show a refusal at these gates."""
    return tuple(dict.fromkeys(kind for gate in gates for kind in gate.kinds))


def list_refusals(store: Store, gates: Sequence[Gate]) -> list[Refusal]:
    """Return the refusals at these gates, in order of time."""
    return [*_match_events(store.events(*list_kinds(gates)), gates)]


def find_refusal(store: Store, finding: Finding) -> Refusal | None:
    """Return the refusal that a finding cites, or the one that a tool printed during its failed operation."""
    if finding.operation and finding.resources:
        return _find_refused_tool(store, finding)
    gates = [gate for gate in select_gates(finding.code) if gate.variant in (None, finding.variant)]
    if not gates:
        return None
    events = store.known([proof for proof in finding.evidence if isinstance(proof, int)])
    refusals = _match_events((events[number] for number in sorted(events)), gates)
    return min(refusals, key=lambda refusal: refusal.gate.is_ambiguous, default=None)


def _find_refused_tool(store: Store, finding: Finding) -> Refusal | None:
    """Return the most detailed refusal in the output of a failed operation."""
    if finding.at is None:
        return None
    task = "monitor" if finding.operation == "probe" else finding.operation
    refusals = _index_refused_tools(store).get((finding.node, f"{finding.resources[0].partition(':')[0]}_{task}"), [])
    near = (one for one in refusals if one.event.ts is not None and abs(one.event.ts - finding.at) <= OUTPUT_DELAY_S)
    return min(near, key=lambda refusal: load_gates().index(refusal.gate), default=None)


@once
def _index_refused_tools(store: Store) -> dict[tuple[str | None, str], list[Refusal]]:
    """Return the refusals in the output of agents, by the node on which the agent ran and by `RESOURCE_TASK`."""
    index: dict[tuple[str | None, str], list[Refusal]] = {}
    for refusal in list_refusals(store, [gate for gate in load_gates() if not gate.rules]):
        node = refusal.values.get("node", refusal.event.node)
        is_of_remote_node = node != refusal.event.node
        if refusal.gate.is_ambiguous and not is_of_remote_node:
            continue
        index.setdefault((node, refusal.values.get("op_key", "").rpartition("_")[0]), []).append(refusal)
    return index


def _match_events(events: Iterable[Event], gates: Sequence[Gate]) -> Iterator[Refusal]:
    for event in events:
        for gate in gates:
            if event.kind in gate.kinds and (match := re.search(gate.text, event.text)):
                groups = {name: value for name, value in match.groupdict().items() if value}
                yield Refusal(gate, event, {**event.fields, **groups})
                break


class RefusedChange(NamedTuple):
    """The request of a tool on the node `origin`, with the line of its result."""

    origin: str
    tool: str
    event: int


def find_refused_change(store: Store, node: str | None, at: float | None) -> RefusedChange | None:
    """Return the request that an error of a node's CIB manager was about, if a tool had made it."""
    if node is None or at is None or not (rows := _results(store).between([node], at, at + ROUNDING_S)):
        return None
    return RefusedChange(node if rows[0].origin == "local" else rows[0].origin, rows[0].tool, rows[0].id)


def find_package_change(store: Store, names: Collection[str], at: float) -> Activity | None:
    """Return the last recent change of the version of one of these packages, on any node."""
    changes = read_package_changes(store, at - RELEASE_ACTION_S, at)
    own = (one for one in changes if one.subject in names and one.new_version not in ("", one.old_version))
    return max(own, key=lambda change: change.ts, default=None)


def find_schema_upgrade(store: Store, at: float) -> tuple[Event, Activity | None] | None:
    """Return the last accepted request to upgrade the schema, with the command that made it if that was logged."""
    requests = [one for one in store.dated_events("cib.upgraded") if "node" in one.fields and one.ts <= at]
    if not requests:
        return None
    origin, requested = requests[-1].fields["node"], requests[-1].ts
    return requests[-1], _find_command(store, UPGRADES_SCHEMA, origin, requested - COMMAND_EFFECT_S, requested + 1)


def find_cib_restore(store: Store, node: str | None, at: float) -> Activity | None:
    """Return the last recent command that replaced the CIB file of a node."""
    return _find_command(store, RESTORES_CIB, node, at - RELEASE_ACTION_S, at)


def _find_command(
    store: Store, pattern: re.Pattern[str], node: str | None, since: float, until: float
) -> Activity | None:
    commands = (one for one in reversed(read_activities(store, since, until)) if one.kind == "command")
    return next((one for one in commands if one.node == node and pattern.search(one.subject)), None)
