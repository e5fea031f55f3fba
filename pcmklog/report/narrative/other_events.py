"""Select the entries of the timeline that a report shows outside its incidents."""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence

from pcmklog.common.windows import COMMAND_EFFECT_S
from pcmklog.incidents.grouping.period import find_period, find_places
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window
from pcmklog.report.narrative.entries import write_report_rows
from pcmklog.report.narrative.nouns import add_noun
from pcmklog.report.narrative.types import EventLine
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, load_kinds
from pcmklog.timeline.joins import JOINS
from pcmklog.timeline.selection import fold_repeats, select_period

WORK_GAP_S = 120.0  # a longer pause separates two pieces of work


def list_other_events(
    stores: Mapping[str | None, Store], reports: Sequence[IncidentReport], window: Window | None
) -> list[EventLine]:
    """Return all events of a bundle without an incident, or else the other episodes in which a node was fenced.

    `stores` are those of the clusters by name.
    """
    rows: list[EventLine] = []
    for name, store in stores.items():
        entries = [entry for entry in read_timeline(store) if not entry.is_routine]
        if window:
            entries = select_period(entries, window.since, window.until)
        if reports:
            own_reports = [report for report in reports if report.cluster == name]
            entries = _select_fencing_episodes(store, entries, own_reports)
        rows += write_report_rows(store, [*fold_repeats(entries)])
    for row in rows:
        add_noun(row)
    return sorted(rows, key=lambda row: row["at"]) if len(stores) > 1 else rows


def _select_fencing_episodes(store: Store, entries: Sequence[Entry], reports: Sequence[IncidentReport]) -> list[Entry]:
    if not any(entry.is_fencing for entry in entries):
        return []
    covered: set[int] = set()
    for report in reports:
        if period := find_period(store, report):
            covered.update(find_places(entries, period.since, period.until))
    places: set[int] = set()
    for place, entry in enumerate(entries):
        if entry.is_fencing and place not in covered:
            places.add(place)
            places.update(_find_lead(entries, entry, _walk(entries, place, -1, covered)))
            places.update(_find_recovery(entries, entry, _walk(entries, place, 1, covered)))
    return [entries[place] for place in sorted(places)]


def _walk(entries: Sequence[Entry], start: int, step: int, covered: Container[int]) -> Iterator[int]:
    """Yield the places before or after an entry, up to a long pause or the period of an incident."""
    for place in range(start + step, len(entries) if step > 0 else -1, step):
        if place in covered or abs(entries[place].ts - entries[place - step].ts) > WORK_GAP_S:
            return
        yield place


def _find_lead(entries: Sequence[Entry], fencing: Entry, earlier: Iterable[int]) -> Iterator[int]:
    """Yield the places of the failures and decisions that led to a fencing operation, and of the command for it."""
    since = fencing.ts
    for place in earlier:
        entry, kind = entries[place], load_kinds()[entries[place].kind]
        if kind.subject == "administration":
            if since - entry.ts <= COMMAND_EFFECT_S:
                yield place
            return
        if kind.milestone == "up" or entry.kind in (*JOINS, "booted", "service-started"):
            return
        since = entry.ts
        yield place


def _find_recovery(entries: Sequence[Entry], fencing: Entry, later: Iterable[int]) -> Iterator[int]:
    """Yield the places of the events until a fenced node has returned, and of the recoveries that directly follow."""
    has_returned = False
    for place in later:
        entry = entries[place]
        if has_returned and load_kinds()[entry.kind].milestone != "up":
            return
        has_returned = has_returned or (entry.kind in JOINS and entry.node == fencing.node)
        yield place
