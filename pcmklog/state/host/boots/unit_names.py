"""Find the unit that a message of systemd is about.

On RHEL and SLES, systemd logs the description of a unit instead of its name (`StatusUnitFormat=`).  The name then
comes from the node's unit files, its `systemctl` outputs and its neighbouring messages in all boots, and otherwise from
those of the other nodes.  A description that belongs to several units, even in different boots, stays without a name.

Source: src/core/job.c, unit.c, service.c, mount.c and unit-printf.c of systemd 219, 239, 252 and 254.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import Event
from pcmklog.parsers.inventory.packaged_units import CLUSTER_UNITS, match_unit
from pcmklog.parsers.inventory.unit_properties import UNIT_NAME, expand_specifiers, name_mount, name_template
from pcmklog.state.host.boots.unit_order import read_unit_properties
from pcmklog.store import Query, Row, Store, once

CONTROLLED = compile_lazily(r"Cluster Controlled (\S*[^\s.])")  # how Pacemaker describes the unit of a resource
# Login sessions, such as "session-12.scope" or "Session 12 of user root", are left out of the queries.
OF_SESSION = r"\bsession-\w+\.scope|\bSession \w+ of [Uu]ser "
INSTANCE = compile_lazily(r"[^/!]+@[^/!]+\.service")
LABEL = "concat_ws(' - ', fields->>'unit', fields->>'description')"
"""What a message calls its unit.  The templates also split a description that contains a dash into these fields."""
NAMED_EVENTS = f"""(
  select e.*, coalesce(n.unit, fields->>'unit', rtrim(fields->>'description', '.')) as unit from event e
  left join (select unnest(?::varchar[]) as node, unnest(?::varchar[]) as label, unnest(?::varchar[]) as unit) n
    on n.node = e.node and n.label = {LABEL}
  where starts_with(kind, 'unit.')
)"""  # noqa: S608 - of constants
"""The events of units with the additional column `unit`: the name, or else the description.

`list_name_columns` returns the parameters of this subquery.
"""
LABELS = Query(
    requires="unit.*",
    sql=f"""
select node, {LABEL} as label, bool_and(contains(kind, 'mount')) as is_mount from event
where starts_with(kind, 'unit.') and not regexp_matches(text, ?) group by all
""",  # noqa: S608 - of constants
)
# Each message about the end of a job, with the unit that the adjacent message shows to have ended or failed.  For
# example, "db.service: Succeeded." directly before "Stopped Stock database." reveals the name for that description.
# $1 is the longest time between the two, and $2 is `OF_SESSION`.  A systemd with another PID than 1 belongs to a user.
NEIGHBOURS = f"""
with message as (
  select node, ts, id, kind, w.source, {LABEL} as label from event e join witness w on w.event = e.id and w.rank = 1
  where (starts_with(kind, 'unit.') or kind = 'systemd.target_reached') and kind <> 'unit.process_remains'
    and coalesce(pid, 1) = 1
), placed as (
  select node, kind, label, ts, source, lag(message) over log as earlier, lead(message) over log as later,
    bool_or(kind = 'unit.deactivated') over (partition by node) as logs_clean_ends
  from message window log as (partition by node order by ts, id)
)
select node, kind, label, logs_clean_ends, count(*) as times,
  if(earlier.source = source and ts - earlier.ts <= $1 and earlier.kind = 'unit.deactivated', earlier.label, '') ended,
  if(earlier.source = source and ts - earlier.ts <= $1 and earlier.kind = 'unit.failed', earlier.label, '') failed,
  if(later.source = source and later.ts - ts <= $1 and later.kind = 'unit.failed', later.label, '') failed_next
from placed where kind in ('unit.stopped', 'unit.unmounted', 'unit.finished', 'unit.started', 'unit.start_failed')
  and not regexp_matches(label, $2)
group by all
"""  # noqa: S608 - of constants

Description = tuple[str | None, str, str]
"""A node, a description, and a unit that has this description on the node."""


def name_event_unit(store: Store, event: Event) -> str:
    """Return the name of the unit that an event is about, or an empty text if the name is unknown."""
    label = " - ".join(filter(None, (event.fields.get("unit"), event.fields.get("description"))))
    return map_unit_names(store).get((event.node, label)) or parse_label(label)[0]


def map_descriptions(store: Store, node: str) -> dict[str, str]:
    """Return the unit of each description that a node logged without a name, as far as it is known."""
    return {parse_label(label)[1]: unit for (logger, label), unit in map_unit_names(store).items() if logger == node}


def insert_unit_name(message: str, names: Mapping[str, str]) -> str:
    """Return a message about a job as systemd words it with both names.  It is for matching, and must not be quoted.

    >>> insert_unit_name("Stopping Orders API...", {"Orders API": "api.service"})
    'Stopping api.service - Orders API...'
    """
    verb, _, label = message.partition(" ")
    unit = names.get(label.rstrip("."))
    return f"{verb} {unit} - {label}" if unit else message


def describe_unit(name: str) -> str:
    """Return how a text refers to a unit: by its name, or else with its description in quotation marks."""
    return name if UNIT_NAME.fullmatch(name) else f'the unit "{name}"'


def list_name_columns(store: Store) -> tuple[list[str | None], list[str], list[str]]:
    """Return the parameters of `NAMED_EVENTS`."""
    names = map_unit_names(store)
    return [node for node, _ in names], [label for _, label in names], [*names.values()]


@lru_cache(1024)  # a timer repeats the same lines thousands of times
def parse_label(label: str) -> tuple[str, str]:
    """Return the name and the description of a unit, as far as the text of one message shows them.

    >>> parse_label("db.service - Stock - main."), parse_label("Stock - main..."), parse_label("Cluster Controlled db.")
    (('db.service', 'Stock - main'), ('', 'Stock - main'), ('db.service', 'Cluster Controlled db'))
    """
    text = label.rstrip(".").removesuffix(" with error").removeprefix("(with error) ")
    unit, _, description = text.partition(" - ")
    if UNIT_NAME.fullmatch(unit):
        return unit, description
    if controlled := CONTROLLED.fullmatch(text):
        return controlled[1] if UNIT_NAME.fullmatch(controlled[1]) else f"{controlled[1]}.service", text
    return "", text


@once
def map_unit_names(store: Store) -> Mapping[tuple[str | None, str], str]:
    """Return the unit by node and label, for each label that does not begin with the name and whose unit is known."""
    labels = store.rows(LABELS, OF_SESSION)
    described = [row for row in labels if row.label and not UNIT_NAME.fullmatch(row.label.partition(" - ")[0])]
    texts = [parse_label(row.label) for row in described]
    lacks_names = any(not unit and not description.startswith("target ") for unit, description in texts)
    known = KnownDescriptions(_list_descriptions(store, labels) if lacks_names else ())
    names = {}
    for row, (unit, description) in zip(described, texts, strict=True):
        if name := unit or known.find_unit(row.node, description, is_mount=row.is_mount):
            names[row.node, row.label] = name
    return names


class KnownDescriptions:
    """The units that have each description on each node.  What belongs to no node counts for all nodes."""

    def __init__(self, descriptions: Iterable[Description]) -> None:
        self._units: dict[str, dict[str | None, set[str]]] = defaultdict(lambda: defaultdict(set))
        self._described: set[tuple[str | None, str]] = set()
        for node, description, unit in descriptions:
            if description and not CONTROLLED.fullmatch(description):
                self._units[description.rstrip(".")][node].add(unit)
                self._described.add((node, unit))

    def find_unit(self, node: str | None, description: str, *, is_mount: bool = False) -> str:
        """Return the only unit that has a description, or an empty text."""
        by_node = self._units.get(description, {})
        of_node = {*by_node.get(node, ()), *by_node.get(None, ())}
        units = of_node or {unit for of_peer in by_node.values() for unit in of_peer}
        if not units and is_mount and description.startswith("/"):  # the default description of a mount
            return name_mount(description)
        if not units:
            return match_unit(description, CLUSTER_UNITS)
        unit, *others = units
        is_template = "@." in unit  # all of its instances have this description
        is_described_differently = not of_node and (node, unit) in self._described
        return "" if others or is_template or is_described_differently else unit


def _list_descriptions(store: Store, labels: Collection[Row]) -> Iterator[Description]:
    logged = [(row.node, *parse_label(row.label)) for row in labels]
    yield from ((node, description, unit) for node, unit, description in logged if unit)
    yield from _list_declared(store, [unit for _, unit, _ in logged])
    for row in store.rows(NEIGHBOURS, ROUNDING_S, OF_SESSION):
        unit, description = parse_label(row.label)
        if not unit and not description.startswith("target ") and (neighbour := _find_neighbour(row)):
            yield row.node, description, neighbour


def _list_declared(store: Store, logged_units: Iterable[str]) -> Iterator[Description]:
    """Yield each description in a unit file, a drop-in or an output of systemctl.

    An overridden description counts too, because the logs may be older than the drop-in.  A template is expanded only
    for the instances that the bundle shows, because "Backup %i" also matches the descriptions of unrelated units.
    """
    instances: dict[str, set[str]] = defaultdict(set)
    in_paths = (unit for source in store.find_sources(INSTANCE) for unit in INSTANCE.findall(source.path))
    for unit in (*logged_units, *in_paths):
        instances[name_template(unit)].add(unit)
    for source, properties in read_unit_properties(store):
        for found in (found for found in properties if found.name == "Description"):
            for unit in {found.unit, *instances.get(found.unit, ())}:
                yield source.node, expand_specifiers(found.value, unit), unit


def _find_neighbour(end: Row) -> str:
    """Return the unit whose end systemd logged together with the end of a job, or an empty text."""
    if end.kind == "unit.start_failed":
        # The failure of the unit precedes that of its job in systemd 239 and later, and follows it in 219.
        units = {end.failed, end.failed_next} - {""}
        unit = units.pop() if len(units) == 1 else ""
    elif end.kind in ("unit.stopped", "unit.unmounted"):
        # An old systemd logs no name for a clean stop, so the preceding failure may be that of another unit.
        unit = end.ended or (end.failed if end.logs_clean_ends else "")
    else:
        # A unit that stays active logs no end, so another unit may have ended just before it by chance.
        unit = end.ended if end.times > 1 else ""
    suffixes = (".mount",) if end.kind == "unit.unmounted" else (".service", ".timer", ".path")
    return unit if unit.endswith(suffixes) else ""
