"""The startups and shutdowns of a report as a list, with those that are missing: a node crashed, or did not start."""

from collections.abc import Sequence
from typing import Any

from pcmklog.report import facts
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.sequences.comparison import compare_sequences
from pcmklog.report.sequences.timing import TimedSequence

MAX_PROBLEMS = 2
MAX_ON_PAGE = 120


def select_sequences(sequences: Sequence[Row], most: int = MAX_ON_PAGE) -> list[Row]:
    """Return at most so many sequences, in their order.  The faulty ones get room first, and then the latest."""
    ranked = sorted(range(len(sequences)), key=lambda place: _rank(sequences[place], place))
    return [sequences[place] for place in sorted(ranked[:most])]


def _rank(sequence: Row, place: int) -> tuple[bool, int]:
    return (False, place) if facts.is_faulty_sequence(sequence) else (True, -place)


def list_sequence_entries(walks: Sequence[TimedSequence], report: Report) -> list[dict[str, Any]]:
    """Return an entry for each of these sequences and each missing one, in order of time."""
    missing = map(_build_missing_entry, facts.get_rows(report, "missing_sequences"))
    entries = [*missing, *map(build_sequence_entry, walks)]
    return sorted(entries, key=lambda entry: entry["began"] or "")


def build_sequence_entry(walk: TimedSequence) -> dict[str, Any]:
    """Return what a list says of a sequence; `problem` has the first steps that went wrong."""
    rows = () if walk.well else compare_sequences([walk]).rows
    marked = [(step, cell) for step, (cell,) in rows if cell.mood != "ok"]
    faults = [(step, cell) for step, cell in marked if cell.is_fault][:MAX_PROBLEMS]
    return {
        **{key: walk.sequence.get(key) for key in ("id", "node", "kind", "stack", "began", "ended", "outcome")},
        "seconds": walk.length,
        "is_faulty": not walk.well,
        "problem": "; ".join(f"{step}: {cell.words}" for step, cell in faults or marked[:1]) or None,
        "findings": [fault["finding"] for fault in facts.get_rows(walk.sequence, "faults")],
    }


def _build_missing_entry(row: Row) -> dict[str, Any]:
    return {
        "id": None,
        "node": row["node"],
        "kind": row["kind"],
        "stack": None,
        "began": row["began"],
        "ended": None,
        "outcome": "missing",
        "seconds": None,
        "is_faulty": True,
        "problem": "; ".join(row["signs"]),
        "findings": row["findings"],
    }
