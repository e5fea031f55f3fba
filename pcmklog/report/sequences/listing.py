"""The startups and shutdowns of a report as a list, with those that are missing: a node crashed, or did not start."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from pcmklog.parsers.daemons import get_role
from pcmklog.report import facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.report.sequences.comparison import compare_sequences
from pcmklog.report.sequences.faults import SLACK_S
from pcmklog.report.sequences.timing import TimedSequence

UNCLEAN_STOP, DAEMON_KILLED = "ORD109", "FRK203"
UNLOGGED_STARTS = ("CFG701", "CFG703", "CFG708", "FRK202", "ORD103", "ORD104", "ORD107", "ORD113")
SAME_START_S = 20.0
MAX_PROBLEMS = 2


class _Sign(NamedTuple):
    """A sign that a node ended without a shutdown, or did not start; a fencing has no `finding`."""

    at: str
    node: str
    words: str
    finding: str | None = None


def list_sequence_entries(walks: Sequence[TimedSequence], report: Report) -> list[dict[str, Any]]:
    """Return an entry for each of these sequences and each missing one, in order of time."""
    entries = [*_list_missing(report), *map(build_sequence_entry, walks)]
    return sorted(entries, key=lambda entry: entry["began"] or "")


def build_sequence_entry(walk: TimedSequence) -> dict[str, Any]:
    """Return what a list says of a sequence; `problem` has the first steps that went wrong."""
    rows = () if walk.well else compare_sequences([walk], {}).rows
    marked = [(step, cell) for step, (cell,) in rows if cell.mood != "ok"]
    faults = [(step, cell) for step, cell in marked if cell.is_fault][:MAX_PROBLEMS]
    return {
        **{key: walk.sequence.get(key) for key in ("id", "node", "kind", "stack", "began", "ended", "outcome")},
        "seconds": walk.length,
        "is_faulty": not walk.well,
        "problem": "; ".join(f"{step}: {cell.words}" for step, cell in faults or marked[:1]) or None,
        "findings": [fault["finding"] for fault in facts.get_rows(walk.sequence, "faults")],
    }


def _list_missing(report: Report) -> Iterator[dict[str, Any]]:
    """Yield at most one of each kind between two sequences of a node."""
    by_node: dict[object, list[Row]] = {}
    for row in facts.get_rows(report, "sequences"):
        by_node.setdefault(row.get("node"), []).append(row)
    groups: dict[tuple[str, str, int], list[_Sign]] = {}
    for kind, signs, is_unlisted in (
        ("shutdown", _list_abrupt_ends(report), _ends_running_node),
        ("startup", _list_failed_starts(report), _finds_stopped_node),
    ):
        for sign in sorted(signs, key=lambda sign: sign.at):
            own = by_node.get(sign.node, [])
            place = bisect_right(own, sign.at, key=lambda row: row.get("began") or "")
            if is_unlisted(sign, own[place - 1] if place else {}, own[place] if place < len(own) else {}):
                groups.setdefault((sign.node, kind, place), []).append(sign)
    for (node, kind, _), group in groups.items():
        yield {
            "id": None,
            "node": node,
            "kind": kind,
            "stack": None,
            "began": group[0].at,
            "ended": None,
            "outcome": "missing",
            "seconds": None,
            "is_faulty": True,
            "problem": "; ".join(dict.fromkeys(sign.words for sign in group)),
            "findings": [sign.finding for sign in group if sign.finding],
        }


def _finds_stopped_node(sign: _Sign, before: Row, after: Row) -> bool:
    """Return whether a start failed after a shutdown, and no startup accounts for it."""
    wait = wording.measure_seconds(sign.at, after.get("began"))
    return before.get("kind") == "shutdown" and (wait is None or wait > SAME_START_S)


def _list_failed_starts(report: Report) -> Iterator[_Sign]:
    for row in facts.get_rows(report, "findings"):
        if row.get("at") and row.get("node") and row.get("code") in UNLOGGED_STARTS:
            yield _Sign(row["at"], row["node"], "no daemon logged its start", row["id"])


def _ends_running_node(end: _Sign, before: Row, after: Row) -> bool:
    """Return whether no sequence accounts for an end; a node may outlive its fencing, or be back before the result."""
    if before.get("outcome") in ("killed", "crashed", "failed"):
        return False
    if before.get("kind") == "shutdown":  # if that was complete, it was of Pacemaker alone
        return bool(end.finding) and before.get("outcome") == "complete"
    if end.finding:
        return True
    since = wording.measure_seconds(before.get("ended"), end.at)
    return after.get("kind") != "shutdown" and (since is None or since > SLACK_S)


def _list_abrupt_ends(report: Report) -> Iterator[_Sign]:
    for row in facts.get_rows(report, "findings"):
        if not (row.get("at") and row.get("node")):
            continue
        if row.get("code") == UNCLEAN_STOP:
            words = "pacemakerd terminated" if row.get("variant") == "pacemakerd" else "node lost"
            yield _Sign(row["at"], row["node"], words, row["id"])
        elif row.get("code") == DAEMON_KILLED and get_role(row.get("daemon") or "") in ("messaging", "mcp", "remote"):
            yield _Sign(row["at"], row["node"], f"{row['daemon']} terminated", row["id"])
    for row in facts.get_rows(report, "fencing"):
        if row.get("outcome") == "succeeded" and row.get("action") != "on" and row.get("ended") and row.get("target"):
            yield _Sign(row["ended"], row["target"], "fenced")
