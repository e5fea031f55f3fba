"""List the findings with their log lines, for the details of a ticket.  Findings with the same code share a section."""

from collections.abc import Iterable, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import shorten
from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import (
    Block,
    Items,
    ListedLine,
    Listing,
    Piece,
    Text,
    join_texts,
    list_texts,
    make_paragraphs,
    make_part,
    make_section,
    plain,
    shorten_plainly,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data import finding_order as order
from pcmklog.report.data.finding_order import LinkedFinding
from pcmklog.report.facts import Row
from pcmklog.report.narrative import headings
from pcmklog.report.parts import actions
from pcmklog.report.parts.evidence_context import truncate_line
from pcmklog.report.parts.guidance import count_omitted

MAX_LINES, MAX_PLACES = 3, 4  # that are quoted, and that are only cited
MAX_REPEATS, MAX_CAUSES, MAX_MINOR_CODES = 4, 4, 12
LINE_LENGTH, PATH_LENGTH = 240, 160
TITLE_LENGTH = 2000  # only a title that quotes a runaway log line is longer
STEP_NUMBER = compile_lazily(r"(?m)^(\d+)\. ")

Group = Sequence[LinkedFinding]


class FindingList:
    """The findings by code: the first faults, the other warnings and errors, and the minor findings."""

    def __init__(self, writer: Writer) -> None:
        first: list[LinkedFinding] = []
        others: list[LinkedFinding] = []
        minor: list[LinkedFinding] = []
        for chain in order.list_causal_chains(writer.report):
            for entry in chain.entries:
                if chain.rank and not entry.depth:
                    first.append(entry)
                elif facts.get_severity(entry.finding) == "info":
                    minor.append(entry)
                else:
                    others.append(entry)
        self._writer = writer
        self._first, self._others, self._minor = map(_group_by_code, (first, others, minor))

    def count_codes(self) -> int:
        """Return how many codes the list has."""
        return len(self._first) + len(self._others) + len(self._minor)

    def write_sections(self, max_codes: int) -> list[Block]:
        """Return the sections on the most important codes, and how many codes are omitted."""
        first = self._first[:max_codes]
        others = self._others[: max_codes - len(first)]
        minor = self._minor[: min(max_codes - len(first) - len(others), MAX_MINOR_CODES)]
        heading = "Consequences and other findings" if first else headings.FINDINGS
        return [
            *make_section("First faults", self._write_groups(first, has_advice=True)),
            *make_section(heading, self._write_groups(others, has_advice=False)),
            *make_section(headings.ALSO_NOTED, list_texts(map(_describe_minor, minor))),
            *count_omitted(self.count_codes() - len(first) - len(others) - len(minor), "finding code"),
        ]

    def _write_groups(self, groups: Iterable[Group], *, has_advice: bool) -> list[Block]:
        return [block for group in groups for block in _write_group(self._writer, group, has_advice=has_advice)]


def _group_by_code(entries: Iterable[LinkedFinding]) -> list[Group]:
    groups: dict[object, list[LinkedFinding]] = {}
    for entry in entries:
        groups.setdefault(entry.finding.get("code"), []).append(entry)
    return [*groups.values()]


def _write_group(writer: Writer, group: Group, *, has_advice: bool) -> list[Block]:
    """Return the section on one code: the first finding with its evidence, and a line for each further one."""
    first, *repeats = (entry.finding for entry in group)
    count = f" ({len(group)} of them)" if repeats else ""
    heading = [Piece(f"{first.get('id')} {first.get('code')}{count}: "), *_write_title(first)]
    lines = [[Piece("again: "), *_describe_finding(finding)] for finding in repeats[:MAX_REPEATS]]
    if omitted := len(repeats[MAX_REPEATS:]):
        lines.append([Piece(f"and {omitted} more like it")])
    blocks = [*_write_circumstances(group[0]), *list_texts(lines)]
    if has_advice:
        blocks += [*writer.write_step(first.get("explanation") or ""), *_write_advice(writer, first)]
    return make_section(heading, [*blocks, *_write_evidence(first)])


def _write_title(finding: Row) -> Text:
    return shorten_plainly(finding.get("title") or "", TITLE_LENGTH)


def _write_circumstances(entry: LinkedFinding) -> list[Block]:
    """Return the severity of a finding, its nodes, its time and its causes."""
    finding = entry.finding
    text = [Piece("on "), *shorten_plainly(facts.format_finding_nodes(finding), 120)]
    if at := finding.get("at"):
        text.append(Piece(f", {wording.format_time_range(at, finding.get('until') or at)}"))
    if codes := [str(cause.get("code")) for cause in entry.causes[:MAX_CAUSES]]:
        text.append(Piece(f"; caused by {', '.join(codes)}"))
    return make_part(facts.get_severity(finding), make_paragraphs(text))


def _write_advice(writer: Writer, finding: Row) -> list[Block]:
    """Return the advice of a finding, in which each numbered step begins on a line of its own."""
    opening, *numbered = STEP_NUMBER.split(facts.get_advice(finding))
    numbers, steps = numbered[::2], numbered[1::2]
    blocks = writer.write_step(opening)
    if steps:
        blocks.append(Items([writer.write_step(step) for step in steps], first_number=int(numbers[0])))
    return [*make_paragraphs(plain(actions.HEADING), tone="strong"), *blocks] if blocks else []


def _write_evidence(finding: Row) -> list[Block]:
    """Return the strongest lines in the order of their files, and the citations of the others."""
    lines = facts.get_rows(finding, "evidence")
    if not lines:
        return []
    files = [line.get("file") for line in lines[:MAX_LINES]]
    quoted = sorted(lines[:MAX_LINES], key=lambda line: (files.index(line.get("file")), line.get("line") or 0))
    blocks: list[Block] = [Listing([*map(_list_line, quoted)])]
    if others := lines[MAX_LINES:]:
        citations = join_texts(*([cite_line(line)] for line in others[:MAX_PLACES]), separator=", ")
        rest = count_rest(len(others) - MAX_PLACES)
        blocks += make_paragraphs([Piece("Also "), *citations, Piece(f"{rest}.")])
    return blocks


def _list_line(line: Row) -> ListedLine:
    return ListedLine(cite_line(line), "", shorten(truncate_line(str(line.get("text") or "")), LINE_LENGTH))


def _describe_finding(finding: Row) -> Text:
    """Return a finding on one line, with the citation of its first line."""
    opening = Piece(f"{finding.get('id')} {finding.get('code')} {wording.format_second(finding.get('at'))}: ")
    return add_first_citation([opening, *_write_title(finding)], finding)


def _describe_minor(group: Group) -> Text:
    """Return the findings of one code on one line."""
    first, *repeats = (entry.finding for entry in group)
    if not repeats:
        return _describe_finding(first)
    places = [
        [
            Piece(f"{finding.get('id')} {wording.format_second(finding.get('at'), first.get('at'))} on "),
            *shorten_plainly(facts.format_finding_nodes(finding), 60),
        ]
        for finding in repeats[:MAX_REPEATS]
    ]
    rest = plain(count_rest(len(repeats) - MAX_REPEATS))
    return [*_describe_finding(first), Piece("; again "), *join_texts(*places, separator=", "), *rest]


def cite_line(line: Row) -> Piece:
    """Return the citation of a line.  Of a very long path, it has only the end."""
    place = facts.format_location(line)
    return Piece(place if len(place) <= PATH_LENGTH else f"…{place[-PATH_LENGTH:]}", "citation", line)


def add_first_citation(text: Text, row: Row) -> Text:
    """Return a text with the citation of a row's first line of evidence, if it has any."""
    line = facts.get_first_evidence(row)
    return [*text, Piece(" ("), cite_line(line), Piece(")")] if line else text


def count_rest(count: int) -> str:
    """Return the end of an enumeration that omits some items."""
    return f" and {count} more" if count > 0 else ""
