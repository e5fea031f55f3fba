"""Pack the report's raw lines for the page: JSON columns, compressed with zlib and written as Base64."""

from __future__ import annotations

import base64
import json
import zlib
from datetime import UTC, datetime
from json.encoder import encode_basestring_ascii
from typing import NamedTuple

import numpy as np

from pcmklog.report import facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.words import listing

MAX_PACKED_BYTES = 1_100_000
MAX_CHARACTERS = 2000  # of a line
NAMES = ("nodes", "daemons", "levels", "files")
AS_THEY_ARE, AS_DIFFERENCES = ("file", "node", "daemon", "level", "mark"), ("at", "line")  # columns of numbers
NAMED_RANGES = 4
COPIES = "Identical lines of several files are shown once."
SAMPLED_RUN, SAMPLED_SHARE = 700, 10  # lines in a row; of how many such runs one is in a sample
LEVEL = 4  # of zlib: 6 makes logs a tenth smaller in twice the time


class PackedLines(NamedTuple):
    """The compressed log lines that are embedded in the page, with their counts and time ranges.

    `ranges` are in milliseconds since 1970 and have `total` lines, and about `not_scanned` more.
    Every line nearer to a finding than `complete_ms` is embedded; that is None if all are.  If it `is_reduced`, the
    lines of applications do not count.
    """

    data: str
    lines: int
    total: int
    not_scanned: int
    ranges: list[list[int]]
    complete_ms: int | None
    is_reduced: bool = False

    def describe(self) -> str:
        """Say which lines the page has, and so what a search covers."""
        spans = [
            wording.format_short_range(_format_iso(since), _format_iso(until))
            for since, until in self.ranges[:NAMED_RANGES]
        ]
        if len(self.ranges) > NAMED_RANGES:
            spans.append(wording.format_count(len(self.ranges) - NAMED_RANGES, "later time range"))
        whose = "of the cluster, the system and the evidence" if self.is_reduced else "that the bundle's logs have"
        where = f"{whose} for {listing(spans)} ({wording.get_zone_name()})"
        if self.complete_ms is None:
            return f"This view covers all {wording.format_count(self.total, 'line')} {where}. {COPIES}"
        seconds = self.complete_ms // 100 / 10
        near = f"every line less than {seconds:g} s from a finding" if seconds else "the lines nearest to the findings"
        total = f"about {self.total + self.not_scanned:,}" if self.not_scanned else f"the {self.total:,}"
        among = f" among {self.total:,} that were looked at" if self.not_scanned else ""
        return (
            f"This view covers only {self.lines:,} of {total} lines {where}, to limit the size of the page: "
            f"{near}, and beyond these the rare lines and some examples of the frequent ones{among}. {COPIES}"
        )


def pack_lines(report: Report) -> PackedLines | None:
    """Compress as many raw log lines as fit the size budget; return None if the report has none."""
    raw = facts.get_section(report, "raw_lines")
    if not raw:
        return None
    texts = [*map(encode_basestring_ascii, map(_shorten, raw["texts"]))]
    raw = {**raw, **{name: np.array(raw[name]) for name in (*AS_THEY_ARE, *AS_DIFFERENCES)}}
    count, evidence = _estimate_count(raw, texts), _find_evidence(report)
    while len(data := _compress(raw, texts, _sort_by_file(raw, count), evidence)) > MAX_PACKED_BYTES:
        count = count * MAX_PACKED_BYTES // len(data) * 19 // 20
    missing = [distance for distance in (raw["complete_ms"], *raw["distance_ms"][count:]) if distance is not None]
    is_reduced = bool(facts.get_section(report, "applications").get("only_evidence"))
    return PackedLines(
        data, count, raw["total"], raw["not_scanned"], raw["ranges"], min(missing, default=None), is_reduced
    )


def _format_iso(ms: int) -> str:
    return datetime.fromtimestamp(ms / 1000, UTC).isoformat()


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


def _estimate_count(raw: Row, texts: list[str]) -> int:
    """Return how many lines may fit, from the size of a sample: compressing too many would be in vain."""
    if len(texts) < SAMPLED_SHARE * SAMPLED_RUN * 4:
        return len(texts)
    order = _sort_by_file(raw, len(texts))
    sample = order[np.arange(len(order)) // SAMPLED_RUN % SAMPLED_SHARE == SAMPLED_SHARE // 2]
    fitting = len(sample) * MAX_PACKED_BYTES // len(_compress(raw, texts, sample, {}))
    return len(texts) if fitting > len(texts) * 19 // 20 else fitting * 19 // 20


def _sort_by_file(raw: Row, count: int) -> np.ndarray:
    """Return the first `count` rows in the order of their files, where neighbours are most alike."""
    return np.lexsort((raw["line"][:count], raw["file"][:count]))


def _compress(raw: Row, texts: list[str], order: np.ndarray, evidence: dict[str, dict[int, str]]) -> str:
    """Return the lines of the rows `order`; `texts` are JSON."""
    columns = {name: raw[name][order].tolist() for name in AS_THEY_ARE}
    columns |= {name: np.diff(raw[name][order], prepend=0).tolist() for name in AS_DIFFERENCES}
    columns |= {name: [wording.escape_controls(value) for value in raw[name]] for name in NAMES}
    others = json.dumps(columns | {"evidence": evidence}, separators=(",", ":")).removesuffix("}")
    listed = ",".join([texts[row] for row in order.tolist()])
    return base64.b64encode(zlib.compress(f'{others},"texts":[{listed}]}}'.encode(), LEVEL)).decode()
