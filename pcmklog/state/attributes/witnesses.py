"""Read the values of attributes, properties and tickets from each kind of source, in one form."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.cib.values import parse_bool
from pcmklog.state.attributes.properties import list_changes
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.updates.edit import Edit
from pcmklog.state.placement.history import SCHEDULER_INPUT, Input, load_cib
from pcmklog.state.status.status_facts import group_by_snapshot
from pcmklog.store import Query, Store, once

CIB = "the CIB"
CLUSTER = ""
"""The `node` of a property or a ticket."""
TICKET, GRANTED, REVOKED = "ticket:", "granted", "revoked"
"""A ticket has this prefix in its name, and one of these values."""
UNSET = ("(unset)", "(null)")
NAMES = Query("select distinct fields->>'name' as name from event where kind = 'attrd.set'", requires="attrd.set")
SETTINGS = Query(
    requires="attrd.set",
    sql="""
select id, ts, fields->>'name' as name, fields->>'node' as node, fields->>'old' as old, fields->>'new' as new from event
where kind = 'attrd.set' and list_contains(?::varchar[], fields->>'name') order by ts, id
""",
)
ABORTS = Query(
    requires="transition.aborted",
    sql=r"""
select id, ts, text from event
where kind = 'transition.aborted' and ts is not null and regexp_matches(text, 'aborted by (status|nodes)-')
order by ts, id
""",
)
# pacemaker 1.1.13 to 3.0: abort_transition_graph in te_utils.c
ABORTED = compile_lazily(r"aborted by (?:status|nodes)-(\d+)-\S+(?: doing \w+|,) ([^\s=]+)=(\S*): ")


class Assignment(NamedTuple):
    """The value of an attribute of a `node`, or of the `CLUSTER`; it is empty if the attribute is not set.

    `old` is the value before, if the witness has that.
    """

    ts: float | None
    name: str
    node: str
    value: str
    proof: int | Line
    old: str | None = None


class Listing(NamedTuple):
    """The values that a `tool` showed at one moment; it `is_live` unless that is an input of the scheduler."""

    ts: float | None
    values: tuple[Assignment, ...]
    tool: str
    is_live: bool


@once
def list_attrd_names(store: Store) -> list[str]:
    """Return the attributes whose values attrd has logged."""
    return [row.name for row in store.rows(NAMES)]


def read_attrd(store: Store, names: Collection[str]) -> Iterator[Assignment]:
    """Yield the values of these attributes, once for each node that logged them."""
    for row in store.rows(SETTINGS, sorted(names)) if names else ():
        old, new = ("" if one in UNSET else one for one in (row.old, row.new))
        yield Assignment(row.ts, row.name, row.node, new, row.id, old)


@once
def read_other_logs(store: Store) -> list[Assignment]:
    """Return the node attributes in updates of the CIB and in the controller's aborts, and booth's tickets."""
    nodes = {key: node.name for node in store.table("node") for key in (node.nodeid, node.name) if key}
    return [*_read_updates(store, nodes), *_read_aborts(store, nodes), *_read_tickets(store)]


@once
def read_agent_reports(store: Store) -> list[Assignment]:
    """Return the values that an agent logged before it tried to set them; a node that is cut off sets only its own."""
    found = []
    for event in store.events("agent.copy_reported"):
        old, _, new = event.fields["change"].removesuffix(".").partition("->")
        found.append(
            Assignment(event.ts, f"{event.fields['rsc']}-data-status", event.fields["node"], new, event.id, old)
        )
    return [report for report in found if report.ts is not None]


def read_properties(store: Store, names: Iterable[str]) -> Iterator[Assignment]:
    """Yield the dated changes of these properties of the cluster."""
    for name in names:
        dated = (one for one in list_changes(store, name) if one.ts > -inf)
        yield from (Assignment(one.ts, name, CLUSTER, one.value or "", one.proof) for one in dated)


def _read_updates(store: Store, nodes: Mapping[str, str]) -> Iterator[Assignment]:
    for update in list_updates(store):
        for edit in (one for one in update.edits if "/nodes/" in one.path):
            for pair in (one for one in (edit, *edit.inside) if one.tag == "nvpair" and one.how != "unset"):
                steps, name = dict(pair.steps), _name_pair(pair)
                node = nodes.get(steps.get("node", ""))
                value = "" if edit.how == "removed" else pair.values.get("value")
                if name and node is not None and value is not None and "utilization" not in steps:
                    yield Assignment(update.ts, name, node, value, Line(update.source, pair.line or update.line))


def _name_pair(pair: Edit) -> str:
    """Return the name of an nvpair; an update of its value has only the id, which tools make from set and name."""
    return pair.values.get("name") or pair.id.removeprefix(f"{pair.steps[-2:][0][1]}-")


def _read_aborts(store: Store, nodes: Mapping[str, str]) -> Iterator[Assignment]:
    for row in store.rows(ABORTS):
        if (found := ABORTED.search(row.text)) and found[1] in nodes:
            yield Assignment(row.ts, found[2], nodes[found[1]], found[3], row.id)


def _read_tickets(store: Store) -> Iterator[Assignment]:
    for event in store.events("ticket.granted", "ticket.lost"):
        value = GRANTED if event.kind == "ticket.granted" else REVOKED
        yield Assignment(event.ts, TICKET + event.fields.get("ticket", ""), CLUSTER, value, event.id)


def read_cib(store: Store, source: Input) -> Listing | None:
    """Return all values in a CIB; None if it has no status or cannot be read."""
    cib = load_cib(store, source.source) if source.has_status else None
    if cib is None:
        return None
    ts = source.ts if source.is_exact else None
    owners = [(CLUSTER, cib.properties), *((name, node.attributes) for name, node in cib.nodes.items())]
    values = [
        Assignment(ts, name, node, one.value, Line(source.source, one.line))
        for node, own in owners
        for name, one in own.items()
    ]
    for ticket in cib.root.find_all("status", "tickets", "ticket_state"):
        value = GRANTED if parse_bool(ticket.get("granted")) else REVOKED
        values.append(Assignment(ts, TICKET + ticket.id, CLUSTER, value, Line(source.source, ticket.line)))
    return Listing(ts, (*values,), CIB, source.kind != SCHEDULER_INPUT)


def read_status_output(store: Store) -> Iterator[Listing]:
    """Yield the attributes that each run of a status command showed."""
    for facts in group_by_snapshot(store):
        shown = (one for one in facts if one.subject == "attribute")
        if values := tuple(Assignment(one.taken, one.name, one.node or CLUSTER, one.said, one.proof) for one in shown):
            yield Listing(facts[0].taken, values, facts[0].tool, is_live=True)
