"""Select the entries of the timeline that a report shows outside its incidents."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.period import find_period, find_places
from pcmklog.incidents.window import Window
from pcmklog.report.narrative.entries import write_report_rows
from pcmklog.report.narrative.types import EventLine
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.selection import fold_repeats, select_period

EPISODE_GAP_S = 120.0  # a longer pause separates two pieces of work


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
    return sorted(rows, key=lambda row: row["at"]) if len(stores) > 1 else rows


def _select_fencing_episodes(store: Store, entries: Sequence[Entry], reports: Sequence[IncidentReport]) -> list[Entry]:
    if not any(entry.is_fencing for entry in entries):
        return []
    covered: set[int] = set()
    for report in reports:
        if period := find_period(store, report):
            covered.update(find_places(entries, period.since, period.until))
    others = [entry for place, entry in enumerate(entries) if place not in covered]
    episodes = (episode for episode in _split_episodes(others) if any(entry.is_fencing for entry in episode))
    return [entry for episode in episodes for entry in episode]


def _split_episodes(entries: Sequence[Entry]) -> Iterator[list[Entry]]:
    episode: list[Entry] = []
    for entry in entries:
        if episode and entry.ts - episode[-1].ts > EPISODE_GAP_S:
            yield episode
            episode = []
        episode.append(entry)
    yield episode
