"""Select the entries of the timeline that concern the subject of a question."""

from collections.abc import Collection
from math import inf

from pcmklog.query.why.chains import Json
from pcmklog.report.narrative.entries import write_report_rows
from pcmklog.report.paths import list_cited_files, list_short_paths
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.selection import fold_repeats, is_about, select_period

MAX_ROWS = 12


def add_timeline(answer: Json, store: Store, names: Collection[str], until: float | None) -> None:
    """Add the last events up to a time: of a node, of a service and its resources, or without names of the cluster."""
    entries = select_period(read_timeline(store), -inf, inf if until is None else until)
    rows = [*fold_repeats([entry for entry in entries if not entry.is_routine and _concerns(entry, names)])]
    answer["timeline"] = write_report_rows(store, rows[-MAX_ROWS:])
    answer["short_paths"] = [*list_short_paths(store.sources, list_cited_files(answer["timeline"]))]
    if len(rows) > MAX_ROWS:
        answer["notes"].append(
            f"The timeline has the last {MAX_ROWS} of {len(rows):,} events. To list all, run `pcmklog timeline`."
        )


def _concerns(entry: Entry, names: Collection[str]) -> bool:
    if not names or is_about(entry, names):
        return True
    words = " ".join((entry.details.command, *entry.details.changes)).replace(":", " ").replace("=", " ").split()
    return any(word in names for word in words)
