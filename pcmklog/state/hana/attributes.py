"""Turn the history of SAP HANA's attributes, and what its agent logs of them, into readings of hosts and sites."""

from bisect import bisect_right
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import keep_dated_events
from pcmklog.common.windows import OPERATION_S
from pcmklog.database.rows import group_rows
from pcmklog.model import Event, Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import find_software, list_agents
from pcmklog.state.attributes.history import merge_witnesses, read_history
from pcmklog.state.attributes.refusals import parse_assignment
from pcmklog.state.attributes.witnesses import Assignment, Listing, list_attrd_names, read_cib, read_status_output
from pcmklog.state.host.commands.logged import read_commands
from pcmklog.state.placement.history import Input, load_cib
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.status.status_facts import group_by_snapshot
from pcmklog.store import Query, Store, once

HOST, SITE, GLOBAL = "host", "site", "global"
CONTROLLER = compile_lazily(r"SAPHana(?!Top|Fil)")  # how the vendors' guides name the resource of these agents
ATTRIBUTE = compile_lazily(
    r"hana_(?P<sid>[a-z0-9]{3})_(?:site_(?P<of_site>[A-Za-z]+)_(?P<site>.+)|glob_(?P<of_all>\w+)|(?P<of_host>\w+))"
    r"|lpa_(?P<lpa>[a-z0-9]{3})_lpt|master-(?P<resource>.+)"
)
SID_IN_NAME = compile_lazily(r"_([A-Z][A-Z0-9]{2})_(?:HDB)?\d\d")
NAMES = compile_lazily(r"(?:hana_|lpa_|master-.*SAPHana).*")
REGISTERED = "registered"  # the key of a reading that only ends a `registration`
KINDS = ("hana.hook_read", "hana.poll_read", "hana.secondary_judged", "hana.registration_awaited")
CONFIGURED = Query(
    requires="setting:cib.xml | setting:scheduler input",
    sql="""
select distinct i.value as id from setting t join setting i
  on i.source = t.source and i.path = replace(t.path, '.type', '.id')
where list_contains(?, t.value) and t.path like 'primitive[%].type'
""",
)


class Reading(NamedTuple):
    """The value of an attribute; it is empty if the attribute is not set.

    `scope` says whether the `owner` is a host, a site or the whole system.  `sid` is empty if the source does not name
    it.  `key` is the name without these; `sync_state` is called `srPoll`, as in SAPHanaSR-angi.
    """

    sid: str
    scope: str
    owner: str
    key: str
    value: str
    proof: int | Line
    name: str = ""  # as its source calls it
    is_first: bool = False  # it was not set before


class Update(NamedTuple):
    """The readings of one moment.  A `tool` shows all at once; `is_live` unless that is an input of the scheduler."""

    ts: float | None
    readings: tuple[Reading, ...]
    tool: str = ""
    is_live: bool = False
    is_read: bool = False  # an agent logged what it found, and changed nothing


@once
def list_resources(store: Store) -> frozenset[str]:
    """Return the resources that the CIB or status output show to control a HANA database."""
    facts = (fact for own in group_by_snapshot(store) for fact in own if fact.subject == "resource")
    shown = (strip_instance(fact.name) for fact in facts if find_software(fact.action).provides == "hana")
    return frozenset((*shown, *(row.id for row in store.rows(CONFIGURED, list_agents("hana")))))


def is_database(store: Store, resource: str) -> bool:
    """Return whether a resource controls a HANA database, by its agent or its name."""
    return CONTROLLER.search(resource) is not None or strip_instance(resource) in list_resources(store)


def parse_reading(name: str, value: str, node: str | None, proof: int | Line) -> Reading | None:
    """Return an attribute of a node or of the cluster as a reading; None if it is none of HANA.

    >>> parse_reading("hana_ha1_site_srHook_WEST", "SOK", None, 1)[:5]
    ('ha1', 'site', 'WEST', 'srHook', 'SOK')
    """
    found = ATTRIBUTE.fullmatch(name)
    if found is None:
        return None
    sid = (found["sid"] or found["lpa"] or "").replace("sid", "")  # SAP reserves that name, and we use it for none
    key = found["of_site"] or found["of_all"] or found["of_host"] or ("lpt" if found["lpa"] else "score")
    scope, owner = (SITE, found["site"]) if found["site"] else (GLOBAL, "") if found["of_all"] else (HOST, node or "")
    sid = guess_sid(name) if found["resource"] else sid
    if scope == HOST and not owner:
        return None
    return Reading(sid, scope, owner, key.replace("sync_state", "srPoll"), value, proof, key)


def guess_sid(resource: str) -> str:
    """Return the SID in the name of a resource, in lower case; empty if it has none."""
    return found[1].lower() if (found := SID_IN_NAME.search(resource)) else ""


def list_updates(store: Store, cibs: Iterable[Input]) -> list[Update]:
    """Return what the bundle and these of its CIBs say, oldest first; what has no time comes last."""
    listings = [*read_status_output(store), *filter(None, (_add_lost_nodes(store, one) for one in cibs))]
    updates = [*_read_agent_lines(store)]
    updates += (Update(one.ts, _keep(store, one.values), one.tool, one.is_live) for one in listings)
    if updates or any(map(NAMES.fullmatch, list_attrd_names(store))):
        changes = merge_witnesses([*read_history(store, NAMES.pattern).changes, *_read_hook_calls(store)]).changes
        updates[:0] = (Update(one.ts, _keep(store, [one])) for one in changes)
    return sorted((one for one in updates if one.readings), key=lambda one: inf if one.ts is None else one.ts)


def _keep(store: Store, values: Iterable[Assignment]) -> tuple[Reading, ...]:
    """Return the readings among attributes; promotion scores may be those of other resources."""
    own = (one for one in values if not one.name.startswith("master-") or is_database(store, one.name[7:]))
    readings = ((one, parse_reading(one.name, one.value, one.node, one.proof)) for one in own)
    return tuple(reading._replace(is_first=one.old == "") for one, reading in readings if reading)


def _add_lost_nodes(store: Store, source: Input) -> Listing | None:
    """Return the values of a CIB, and for each host that is offline the attribute by which SAP's tools show that."""
    if (listing := read_cib(store, source)) is None or (cib := load_cib(store, source.source)) is None:
        return None
    lost = (
        one._replace(name=f"hana_{found['sid']}_node_state", value="offline", proof=Line(source.source, status.line))
        for one in listing.values
        if (found := ATTRIBUTE.fullmatch(one.name)) and found["of_host"] == "site" and one.node
        if (status := cib.nodes[one.node].status) and status.get("crmd") in ("offline", "0")
    )
    return listing._replace(values=(*listing.values, *lost))


def _read_agent_lines(store: Store) -> Iterator[Update]:
    events = [*store.events(*KINDS)] if store.has(*KINDS) else []
    for ts, own in groupby(events, lambda event: event.ts):
        yield Update(ts, tuple(one for event in own for one in _read_agent_line(event)), is_read=True)
    yield from _list_registrations(store, [event for event in events if event.kind == "hana.registration_awaited"])


def _list_registrations(store: Store, waits: Sequence[Event]) -> Iterator[Update]:
    """Yield the promotion, or the start without a new wait, that shows a wait for a registration to be over."""
    for node, own in group_rows(keep_dated_events(waits), "node").items():
        times = sorted(wait.ts for wait in own)
        for row in read_witnesses(store).operations:
            if row.node == node and row.ok and row.task in ("start", "promote") and is_database(store, row.resource):
                place = bisect_right(times, row.ts)
                if place and (row.task == "promote" or row.ts - times[place - 1] > OPERATION_S):
                    yield Update(row.ts, (Reading(guess_sid(row.resource), HOST, node, REGISTERED, "", row.event, ""),))


def _read_agent_line(event: Event) -> Iterator[Reading]:
    """Yield what an agent read or decided.  Where it names no site, only a secondary has the values that count."""
    fields, node = event.fields, event.node or ""
    sid, value = fields.get("sid") or guess_sid(event.daemon or ""), fields.get("value", "").strip()
    if event.kind == "hana.registration_awaited":
        yield Reading(sid, HOST, node, "registration", "WAITING4REG", event.id, "clone_state")
    elif event.kind == "hana.secondary_judged":
        yield Reading(sid, HOST, node, "verdict", value, event.id, "sync status")
    elif (site := fields.get("site", "")) or value != "PRIM":
        hook = Reading(sid, SITE if site else GLOBAL, site, "srHook", value, event.id, "srHook")
        poll = hook._replace(key="srPoll", name="srPoll" if "fallback" in event.text else "sync_state")
        if event.kind == "hana.poll_read":
            yield poll
        elif value in ("", "SWAIT"):
            yield hook
        else:  # the agent does not read the poll then, so what it last logged of that is out of date
            yield from (hook, poll._replace(value=""))


def _read_hook_calls(store: Store) -> Iterator[Assignment]:
    """Yield the properties that sudo let a hook set; a system log has no other witness of them."""
    calls = (parse_assignment(command) for command in read_commands(store) if "hana_" in command.text)
    return (one for one in calls if one and one.name.startswith("hana_") and not one.node)
