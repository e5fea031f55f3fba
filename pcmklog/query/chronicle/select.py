"""Select the rows of the timeline for a time range, some nodes and some names."""

import re
from collections.abc import Sequence
from fnmatch import fnmatchcase
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.model import PcmklogError
from pcmklog.query.timeline.entries import resolve_time_range, take_incident_as_time
from pcmklog.query.timeline.fields import make_name_pattern
from pcmklog.report.data.paths import list_cited_files, list_short_paths
from pcmklog.report.data.postmortem.types import ShortPath
from pcmklog.report.narrative.entries import spell_prose, word_entry, write_entry_lines
from pcmklog.report.narrative.types import EventLine
from pcmklog.store import Store
from pcmklog.timeline import Wanted
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.selection import FoldedEntry, fold_repeats, is_about, select_period
from pcmklog.words import Zone

if TYPE_CHECKING:
    from pcmklog.query.examined import Examined
    from pcmklog.query.quick_open import SavedAnalysis


class Chronicle(NamedTuple):
    """The selected rows of a bundle whose logs cover the time from `since` to `until`."""

    bundle: str
    nodes: Sequence[str]
    since: float
    until: float
    rows: list[EventLine]
    short_paths: list[ShortPath]
    names: Sequence[str]  # that the rows were selected by
    zone: Zone


def select_chronicle(done: Examined | SavedAnalysis, wanted: Wanted, *, folds_repeats: bool = False) -> Chronicle:
    """Return the wanted rows; raise PcmklogError for an invalid time range or an unknown node."""
    if wanted.filters_messages:
        raise PcmklogError("The entries of the timeline cannot be filtered by daemon, severity or message text.")
    store = done.store
    if not store.rows("select 1 from event where ts is not null limit 1"):
        raise PcmklogError("No cluster message in this input has a timestamp, so it has no timeline.")
    wanted = take_incident_as_time(store, done.incidents, wanted)
    since, until = resolve_time_range(store, done.findings, wanted, done.incidents, of_all_lines=True)
    nodes = _resolve_nodes(store, wanted.nodes)
    # An estimate or a change of a package can lie outside the times of the cluster's own lines.
    period = (since if wanted.since or wanted.around else -inf), (until if wanted.until or wanted.around else inf)
    rows: list[EventLine] = []
    for cluster in [part.store for part in done.parts] or [store]:
        entries = select_period(read_timeline(cluster), *period)
        if wanted.nodes:
            entries = [entry for entry in entries if entry.node is None or is_about(entry, nodes)]
        if wanted.about:
            entries = [entry for entry in entries if _mentions(entry, wanted.about)]
        rows += write_entry_lines(cluster, [*fold_repeats(entries)] if folds_repeats else [*map(FoldedEntry, entries)])
    if done.parts:
        rows.sort(key=lambda row: row["at"])
    short_paths = [*list_short_paths(store.sources, list_cited_files(rows))]
    return Chronicle(done.bundle.name, nodes, since, until, rows, short_paths, wanted.about, store.zone)


def _resolve_nodes(store: Store, patterns: Sequence[str]) -> list[str]:
    every = sorted(node.name for node in store.table("node"))
    chosen = set()
    for pattern in patterns:
        matching = {node for node in every if fnmatchcase(node.lower(), pattern.lower())}
        if not matching and "*" not in pattern:
            raise PcmklogError(f"There is no node {pattern}; the nodes are {', '.join(every) or 'not known'}.")
        chosen |= matching
    return sorted(chosen) if patterns else every


def _mentions(entry: Entry, names: Sequence[str]) -> bool:
    """Return whether an entry is about one of the names, or its sentence has one of them as a word."""
    if is_about(entry, names):
        return True
    text = f"{entry.node or ''} {spell_prose(word_entry(entry))}"
    return re.search(make_name_pattern(names), text, re.IGNORECASE) is not None
