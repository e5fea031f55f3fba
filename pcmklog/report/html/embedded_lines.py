"""Pack the page's lines and files as one table: JSON columns, compressed with zlib and written as Base64."""

import base64
import json
import zlib
from collections.abc import Iterator, Sequence
from itertools import accumulate
from typing import Any, NamedTuple

import numpy as np

from pcmklog.report import facts, wording
from pcmklog.report.data.lines.messages import count_header_words, group_like_messages
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.words import listing

MAX_CHARACTERS = 2000  # of a line
NAMED = ("file", "node", "daemon", "level")  # columns of positions in a list of names
NUMBERS = (*NAMED, "at", "turn", "coarse", "line", "header", "meaning", "mark", "like", "routine", "original")
NO_LINES: Row = {
    **{name: [] for name in (*NUMBERS, *(f"{name}s" for name in NAMED), "texts", "distance_ms", "cited", "ranges")},
    "meanings": [{"sentence": ""}] * 2,
    "total": 0,
    "not_scanned": 0,
    "complete_ms": None,
    "is_whole": True,
}
NAMED_RANGES = 4
SAMPLED_RUN, SAMPLED_SHARE = 700, 10  # lines in a row; of how many such runs one is in a sample
LEVEL = 4  # of zlib: 6 makes logs a tenth smaller in twice the time

RECOGNISED = 1  # the meaning of a line of which no more is known
ONLY_MESSAGE = -1  # in place of the words of a header


class Scope(NamedTuple):
    """Which log lines the page has.

    `ranges` are in milliseconds since 1970 and have `total` lines, and about `not_scanned` more.  They are all the time
    if it `is_whole`.  Every line nearer to a finding than `complete_ms` is embedded; that is None if all are.  If it
    `is_reduced`, the lines of applications do not count.
    """

    lines: int
    total: int
    not_scanned: int
    ranges: list[list[int]]
    complete_ms: int | None
    is_whole: bool
    is_reduced: bool
    anchor: str  # to what lines are near

    @property
    def is_complete(self) -> bool:
        """Whether no line was left out for the size of the page."""
        return self.is_whole and self.complete_ms is None

    def describe(self) -> str:
        """Say which lines the page has, and so what a search covers."""
        spans = [wording.format_short_range(*map(wording.format_epoch_ms, one)) for one in self.ranges[:NAMED_RANGES]]
        if not spans:
            return "This page has no log lines with a time, except recognised or cited ones."
        if len(self.ranges) > NAMED_RANGES:
            spans.append(wording.format_count(len(self.ranges) - NAMED_RANGES, "later time range"))
        whose = "of the cluster, the system and the evidence" if self.is_reduced else "that the bundle's logs have"
        if self.is_complete:
            return f"A search covers all {wording.format_count(self.total, 'line')} {whose}."
        where = f"{whose} for {listing(spans)} ({wording.get_zone_name()})"
        rest = "Of all other lines it covers only cited ones, and the most severe of the recognised messages."
        if self.complete_ms is None:
            return f"A search covers the {wording.format_count(self.total, 'line')} {where}. {rest}"
        seconds = self.complete_ms // 100 / 10
        near = f"every line less than {seconds:,g} s from" if seconds else "the lines nearest to"
        total = f"about {self.total + self.not_scanned:,}" if self.not_scanned else f"the {self.total:,}"
        among = f" among {self.total:,} that were looked at" if self.not_scanned else ""
        return (
            f"A search covers only {self.lines:,} of {total} lines {where}, to limit the size of the page: "
            f"{near} {self.anchor}, and beyond these the rare lines and some examples of the frequent ones{among}. "
            f"{rest}"
        )


class PackedLines(NamedTuple):
    """The compressed table, and which log lines are in it."""

    data: str
    scope: Scope


def pack_lines(report: Report, max_bytes: int, more: Row | None = None) -> PackedLines:
    """Compress the files, the keys of `more`, and as many log lines as fit; the cited ones always stay."""
    raw = facts.get_section(report, "raw_lines") or NO_LINES
    raw = {**raw, **{name: np.array(raw[name], np.int64) for name in (*NUMBERS, "cited")}}
    count = _estimate_count(raw, max_bytes)
    while True:
        order = _sort_by_file(raw, count)
        scope = _find_scope(report, raw, order)
        data = _compress({**_build_table(report, raw, order, scope), **(more or {})})
        if len(data) <= max_bytes or not count:
            return PackedLines(data, scope)
        count = count * max(max_bytes, 0) // len(data) * 19 // 20


def _find_scope(report: Report, raw: Row, order: np.ndarray) -> Scope:
    missing = np.delete(raw["distance_ms"], order).tolist()
    return Scope(
        len(order),
        raw["total"],
        raw["not_scanned"],
        raw["ranges"],
        min(missing if raw["complete_ms"] is None else [raw["complete_ms"], *missing], default=None),
        raw["is_whole"] and bool(raw["total"]),
        bool(facts.get_section(report, "applications").get("only_evidence")),
        "a finding" if facts.get_rows(report, "incidents") else "the end of the logs",
    )


def _build_table(report: Report, raw: Row, order: np.ndarray, scope: Scope) -> Row:
    columns = _select_rows(raw, order)
    added = _list_added_rows(report, with_events=not scope.is_complete)
    shared = {file for file, _ in added}
    for row in order[np.array([file in shared for file in raw["files"]], bool)[raw["file"][order]]].tolist():
        added.pop((raw["files"][raw["file"].item(row)], raw["line"].item(row)), None)
    _append_rows(columns, [*added.values()])
    documents = [
        {key: wording.escape_controls(value) for key, value in row.items() if value and isinstance(value, str)}
        for row in facts.get_rows(report, "documents")
    ]
    return columns | {
        **{f"{name}s": [*map(wording.escape_controls, columns[f"{name}s"])] for name in NAMED},
        "meanings": [wording.escape_controls(row["sentence"]) for row in raw["meanings"]],
        "evidence": _find_evidence(report),
        "documents": documents,
        "scope": scope.describe(),
        "isComplete": scope.is_complete and not scope.is_reduced,
    }


def _shorten(text: str) -> str:
    """Cut a long line.  The script makes invisible characters visible, for the rows that it shows only."""
    return text if len(text) <= MAX_CHARACTERS else f"{text[:MAX_CHARACTERS]} … (cut)"


def _find_evidence(report: Report) -> dict[str, dict[int, str]]:
    """Return by file and line the finding that cites it; for a line of a diagnosis, the root of its incident."""
    citing = [(row.get("id"), row) for row in facts.get_rows(report, "findings")]
    for incident in facts.get_rows(report, "incidents"):
        citing += [
            (incident.get("root"), one)
            for one in facts.get_rows(facts.get_section(incident, "diagnosis"), "statements")
        ]
    found: dict[str, dict[int, str]] = {}
    for name, row in citing:
        for line in facts.get_rows(row, "evidence"):
            found.setdefault(wording.escape_controls(str(line.get("file"))), {}).setdefault(
                line.get("line") or 0, str(name)
            )
    return found


def _estimate_count(raw: Row, max_bytes: int) -> int:
    """Return how many lines may fit, from the size of a sample: compressing too many would be in vain."""
    total = len(raw["texts"])
    if total < SAMPLED_SHARE * SAMPLED_RUN * 4 or sum(map(len, raw["texts"])) < 2 * max_bytes:
        return total
    sample = _sort_by_file(raw, total)[np.arange(total) // SAMPLED_RUN % SAMPLED_SHARE == SAMPLED_SHARE // 2]
    fitting = len(sample) * max(max_bytes, 0) // len(_compress(_select_rows(raw, sample)))
    return total if fitting > total * 19 // 20 else fitting * 19 // 20


def _sort_by_file(raw: Row, count: int) -> np.ndarray:
    """Return the first `count` rows and the cited ones in the order of their files, where neighbours are most alike."""
    rows = np.concatenate([np.arange(count), raw["cited"][raw["cited"] >= count]])
    return np.asarray(rows[np.lexsort((raw["line"][rows], raw["file"][rows]))])


def _select_rows(raw: Row, order: np.ndarray) -> dict[str, Any]:
    positions = np.full(len(raw["texts"]) + 1, -1)  # the last one is for rows without an original
    positions[order] = np.arange(len(order))
    return {
        **{name: raw[name][order].tolist() for name in NUMBERS},
        **{f"{name}s": raw[f"{name}s"] for name in NAMED},
        "original": positions[raw["original"][order]].tolist(),
        "texts": [_shorten(raw["texts"][row]) for row in order.tolist()],
    }


def _append_rows(columns: dict[str, Any], rows: Sequence[AddedRow]) -> None:
    first = len(columns["texts"])
    for name in NAMED:
        names = columns[f"{name}s"]
        names = columns[f"{name}s"] = [*names, *sorted({getattr(row, name) for row in rows} - {*names})]
        positions = {value: position for position, value in enumerate(names)}
        columns[name] += [positions[getattr(row, name)] for row in rows]
    for name in ("at", "coarse", "line", "header", "meaning"):
        columns[name] += [getattr(row, name) for row in rows]
    for name in ("turn", "mark", "routine"):
        columns[name] += [0] * len(rows)
    places: dict[tuple[str | None, int], int] = {(row.file, row.line): at for at, row in enumerate(rows, first)}
    columns["original"] += [places.get((row.same_as, row.line), -1) for row in rows]
    unused = max(columns["like"], default=0) + 1
    columns["like"] += (group_like_messages((row.daemon, row.text) for row in rows) + unused).tolist()
    columns["texts"] += [_shorten(row.text) for row in rows]
    columns["times"] = {at: row.times for at, row in enumerate(rows, first) if row.times > 1}


def _compress(table: Row) -> str:
    """Return the table as text; times and line numbers become differences, which are mostly equal."""
    steps = {name: np.diff(table[name], prepend=0).tolist() for name in ("at", "line")}
    text = json.dumps({**table, **steps}, separators=(",", ":"), check_circular=False)
    return base64.b64encode(zlib.compress(text.encode(), LEVEL)).decode()


class AddedRow(NamedTuple):
    """A line with the columns of the raw lines; `at` is 0 without a time, and `same_as` the file of its original."""

    file: str
    line: int
    text: str
    node: str = ""
    at: int = 0
    daemon: str = ""
    level: str = ""
    header: int = 0
    meaning: int = 0
    same_as: str | None = None
    times: int = 1
    coarse: int = 0


def _list_added_rows(report: Report, *, with_events: bool) -> dict[tuple[str, int], AddedRow]:
    """Return the rows by their files and line numbers."""
    rows = {(row.file, row.line): row for row in _list_event_rows(report)} if with_events else {}
    for document in facts.get_rows(report, "documents"):
        name, node, same_as = document["name"], document["node"] or "", document.get("same_as")
        for number, text in zip(document["numbers"], document["lines"], strict=True):
            if event := rows.get((name, number)):
                rows[name, number] = event._replace(text=text, header=count_header_words(text, event.text))
            else:
                rows[name, number] = AddedRow(name, number, text, node, same_as=same_as)
    return rows


def _list_event_rows(report: Report) -> Iterator[AddedRow]:
    """Yield the recognised messages of the whole time; repetitions within half a minute are one."""
    events = facts.get_section(report, "events")
    if not events.get("rows"):
        return
    numbers = {name: [*map(int, text.split())] for name, text in events["columns"].items()}
    for row, at in enumerate(accumulate(numbers["at"])):
        named = {name: events[f"{name}s"][numbers[name][row]] for name in ("file", "text", "node", "daemon", "level")}
        yield AddedRow(
            line=numbers["line"][row],
            at=events["first"] + at,
            header=ONLY_MESSAGE,
            meaning=RECOGNISED,
            times=events["times"].get(str(row), 1),
            coarse=numbers["coarse"][row],
            **named,
        )
