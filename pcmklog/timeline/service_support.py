"""Cite the lines that show the names and nodes in the entries about services.

The line that dates an outage is often one of systemd, of the service itself or of the membership.  It names no
resource, and Pacemaker's lines about operations name no group.
"""

import re
from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.model import Line
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.operations import CHANGING_TASKS, NO_EVENT
from pcmklog.state.resources.tables import Outage, date_by_request, list_runs
from pcmklog.state.resources.tracker import ORDERED_START_S
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry

STOP_SIGNS = ("operation", "slow stop")
FAILURE_SIGNS = ("monitor", "last words")
OPERATION_SUFFIX = rf"_(?:{'|'.join(CHANGING_TASKS)}|monitor|notify|reload)_\d+"


def support_beginning(store: Store, entry: Entry, outage: Outage) -> Entry:
    """Return the beginning of an outage with the lines which show that the resource stopped running on that node."""
    first = outage.members[0]
    if outage.sign in FAILURE_SIGNS:
        # A monitor that fails in another way, such as by a timeout, does not show that the service had ended.
        is_inferred = outage.sign == "monitor" and outage.began_event not in _select_found_stopped(store)
        return entry.add_support(outage.began_event)._replace(is_inferred=is_inferred)
    if outage.sign not in STOP_SIGNS:  # the lines show what happened to the node, where the resource had been started
        start = _index_starts(store).last(f"{first.resource} {first.source}", outage.latest)
        return entry.add_support(start.id if start else None)._replace(is_inferred=True)
    entry = entry.add_support(outage.began_event)
    if entry.details.operation:  # the sentence states only the request
        return entry
    task = "demote" if first.role == "promoted" else "stop"
    since, until = date_by_request(first).began - ROUNDING_S, coalesce(first.ended, inf)
    result = _index_successes(store).first(f"{first.resource} {first.source} {task}", since, until)
    return entry.add_support(result.id) if result else entry._replace(is_inferred=True)


def support_end(store: Store, entry: Entry, outage: Outage) -> Entry:
    """Return the end of an outage with Pacemaker's result, which names the resource and the node.

    If several instances of a clone return together, another instance than that on the entry's node can date the end.
    """
    entry = entry.add_support(outage.ended_event)
    last = next(member for member in outage.members if member.ended == outage.ended)
    place = f"{last.resource} {entry.node}"
    starts = _index_starts(store).between([place], entry.ts - ROUNDING_S, entry.ts + ORDERED_START_S)
    if starts and all(start.id != outage.ended_event for start in starts):
        return entry.add_support(starts[0].id)
    return entry


@once
def _select_found_stopped(store: Store) -> set[int]:
    return {row.event for row in read_witnesses(store).operations if row.result == "not running"}


@once
def _index_starts(store: Store) -> TimeIndex:
    runs = (run for run in list_runs(store) if run.since_event is not None)
    return TimeIndex(make_row(id=run.since_event, node=f"{run.resource} {run.node}", ts=run.since) for run in runs)


@once
def _index_successes(store: Store) -> TimeIndex:
    """Return the successful stops and demotions, by resource, node and operation."""
    rows = (row for row in read_witnesses(store).operations if row.task in ("stop", "demote") and row.ok)
    return TimeIndex(
        make_row(id=row.event, node=f"{row.resource} {row.node} {row.task}", ts=row.ts)
        for row in rows
        if row.event != NO_EVENT
    )


def support_names(store: Store, entries: Sequence[Entry]) -> Iterator[Entry]:
    """Yield the entries.  If no cited message has the name of a service, the entry also cites its definition."""
    cited = [[proof for proof in (*entry.proofs, *entry.support) if isinstance(proof, int)] for entry in entries]
    events = store.known({event for own in cited for event in own})
    for entry, own in zip(entries, cited, strict=True):
        name = entry.details.resource or entry.details.service
        if any(_has_name(events[event].text, name) for event in own if event in events):
            yield entry
        elif definition := _map_definitions(store).get(name):
            yield entry.add_support(definition)
        else:
            yield entry._replace(is_inferred=True)


def _has_name(text: str, name: str) -> bool:
    """Return whether a message names a resource.

    >>> _has_name("Operation web_start_0: ok", "web"), _has_name("Operation web_ip_start_0: ok", "web")
    (True, False)
    """
    return re.search(rf"(?<![\w-]){re.escape(name)}(?:{OPERATION_SUFFIX})?(?![\w-])", text) is not None


@once
def _map_definitions(store: Store) -> dict[str, Line]:
    """Return the line that defines each resource, group and clone in the newest CIB."""
    newest = find_input(store)
    cib = load_cib(store, newest.source) if newest else None
    if newest is None or cib is None:
        return {}
    return {name: Line(newest.source, resource.line) for name, resource in cib.resources.items() if resource.line}
