"""Evidence as it stands in the logs: the lines around it, the proof marked, within a budget of bytes."""

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row

LINE = 700
"""Longer lines are cut; the file and line number say where the rest is."""

EVIDENCE = 40
"""More proof than this for one finding convinces nobody."""


class ExcerptLine(NamedTuple):
    """A line of a log excerpt, or a gap if `number` is None.

    `proof` marks evidence, and `origin` says where its message comes from.
    """

    number: int | None
    text: str
    proof: bool
    origin: str = ""


class Excerpt(NamedTuple):
    """Some lines of one log file."""

    file: str
    node: str | None
    lines: tuple[ExcerptLine, ...]


def list_excerpts(report: Report, finding: Row, *, context: bool = True) -> list[Excerpt]:
    """Return the log excerpts for a finding: its evidence, with surrounding lines where the report has them."""
    around = (facts.get_section(report, "context").get(str(finding.get("id"))) or ()) if context else ()
    shown = [_context(piece, finding) for piece in around]
    held = {(piece.file, line.number) for piece in shown for line in piece.lines}
    proof = list(finding.get("evidence") or ())[:EVIDENCE]
    bare = [row for row in proof if (str(row.get("file")), row.get("line")) not in held]
    origins = facts.get_section(report, "origins").get(str(finding.get("id"))) or ()
    known = {(row.get("file"), row.get("line")): origin for row, origin in zip(proof, origins, strict=False)}
    return [_with_origins(piece, known) for piece in [*shown, *_bare(bare)]]


def _with_origins(piece: Excerpt, known: Mapping[tuple[Any, Any], str]) -> Excerpt:
    lines = (
        line._replace(origin=origin) if (origin := known.get((piece.file, line.number))) else line
        for line in piece.lines
    )
    return piece._replace(lines=tuple(lines))


def estimate_html_bytes(pieces: list[Excerpt]) -> int:
    """Estimate how many bytes the excerpts take in a page, including markup and escapes."""
    return sum(
        60 + len(line.text) + len(line.origin) + 5 * _escapes(line.text) for piece in pieces for line in piece.lines
    )


def _context(piece: Row, finding: Row) -> Excerpt:
    marked = set(piece.get("marked") or ())
    file, first = str(piece.get("file")), int(piece.get("first_line") or 1)
    marked |= {row.get("line") for row in finding.get("evidence") or () if row.get("file") == file}
    lines = enumerate(piece.get("lines") or (), first)
    return Excerpt(
        file,
        piece.get("node"),
        tuple(ExcerptLine(number, truncate_line(text), number in marked) for number, text in lines),
    )


def _bare(proof: list[Row]) -> Iterator[Excerpt]:
    """Group lines of proof by file, in the order of the file, with gaps."""
    by_file: dict[str, list[Row]] = {}
    for row in proof:
        by_file.setdefault(str(row.get("file")), []).append(row)
    for file, found in by_file.items():
        yield Excerpt(file, found[0].get("node"), tuple(_with_gaps(found)))


def _with_gaps(found: list[Row]) -> Iterator[ExcerptLine]:
    before: int | None = None
    for number, text in sorted({(int(row.get("line") or 0), str(row.get("text") or "")) for row in found}):
        if before is not None and number > before + 1:
            yield ExcerptLine(None, "", proof=False)
        yield ExcerptLine(number, truncate_line(text), proof=True)
        before = number


def truncate_line(text: str) -> str:
    """Shorten a raw log line that is too long for a page, and note how many characters were cut."""
    text = wording.escape_controls(text.rstrip("\r\n"))
    return text if len(text) <= LINE else f"{text[:LINE]} … ({len(text) - LINE:,} more characters)"


def _escapes(text: str) -> int:
    return sum(map(text.count, "<>&'\""))
