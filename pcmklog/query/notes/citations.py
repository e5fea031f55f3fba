"""Check that a cited line has its quotation, and else find the line that has it."""

import re
from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate, takewhile
from math import inf

from pcmklog.common.automata import TextFinder
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.model import PcmklogError
from pcmklog.query.show.citations import MARKDOWN_ESCAPE, choose_file, resolve_citation
from pcmklog.query.show.files import StoredFile
from pcmklog.query.show.reader import FileReader, is_log, measure_indent
from pcmklog.report.notes.note_types import CheckedCitation
from pcmklog.report.privacy.secrets.patterns import HIDDEN
from pcmklog.report.wording import flatten_text, flatten_texts
from pcmklog.words import format_iso

QUOTES = "\"'`\u201c\u201d\u201e\u2018\u2019«»"
PLACE = compile_lazily(
    r"""[`*(\[]{0,3}(?P<place>[^"]{1,600}?:\d{1,12}(?:-\d{1,12})?)[`*)\]]{0,3}[:,.]?(?:\s|$|(?=["“]))"""
)
QUOTED = compile_lazily(rf"[-\u2013\u2014>: ]{{0,4}}(?:[\"“„«](.*)[\"”“»]|[{QUOTES}](.*)[{QUOTES}])(?P<remark>.*)")
MARK_FAMILIES = ('"“”„«»', "'\u2018\u2019", "`")
GAP = compile_lazily(rf"\[(?:\.\.\.|…)\]|\.\.\.|…|{re.escape(HIDDEN)}")
PROGRAM = compile_lazily(r"^([\w.()@/-]+): ")  # our lists leave out the pid and the level behind it
SETTING = compile_lazily(r"""([\w#.-]+)(?:=|: )([^\s"'…]+)""")
ATTRIBUTES = compile_lazily(r"""[\w-]+=[^\s"'…]+(?: [\w-]+=[^\s"'…]+)+""")
XML_FORMS = ('name="{0}"…value="{1}"', 'value="{1}"…name="{0}"', '{0}="{1}"')
SAME_SIGNS = str.maketrans(QUOTES + "\u2010\u2011", '"' * len(QUOTES) + "--")
MAX_SPAN, MAX_SECTION, BATCH_LINES = 50, 300, 5000
MEMBERSHIP_FILE = compile_lazily(r"(?:corosync|cluster)\.conf[^/]*$")
CIB_DIFF = compile_lazily(r"\b(?:cib|pacemaker-based)\b.*\s(?:Diff: |\+\+? |-- )")


class Quotation:
    """The words that a line should have; case, blanks and the kind of quotation marks do not count."""

    def __init__(self, text: str) -> None:
        readings = {PROGRAM.sub(r"\1…", reading) for reading in (text, MARKDOWN_ESCAPE.sub("", text))}
        if pair := SETTING.fullmatch(text):  # as our lists print what the CIB has in XML
            readings |= {form.format(*pair.groups()) for form in XML_FORMS}
        elif ATTRIBUTES.fullmatch(text):
            readings.add("…".join(f'{name}="{value}"' for name, value in SETTING.findall(text)))
        self._readings = [[*filter(None, map(_normalize, GAP.split(reading)))] for reading in sorted(readings)]
        self.word: str = max(re.findall(r"[^\W_]+", " ".join(self._readings[0])), key=len, default="")
        self.parts = {part for parts in self._readings for part in parts}

    def list_candidates(self, places: Mapping[str, set[int]]) -> set[int]:
        """Return the lines that have all parts, given the lines that have each."""
        readings = ([places.get(part, set()) for part in parts] for parts in self._readings if parts)
        return set[int]().union(*(set.intersection(*lines) for lines in readings))

    def is_in(self, line: str) -> bool:
        """Return whether a line has the parts between the ellipses, in their order."""
        return any(_has_in_order(_normalize(line), parts) for parts in self._readings)


@dataclass
class _Search:
    """A quotation that is not in its line, and the nearest line that has it so far."""

    citation: CheckedCitation
    quotation: Quotation
    source: int | None = None
    number: int = 0
    found: tuple[StoredFile, int] | None = None
    rank: tuple[float, float] = (inf, inf)  # of what was found

    def rank_line(self, order: int, file: StoredFile, number: int) -> tuple[float, float]:
        """Return a key that puts the cited file first, then the others in their order, and in each the nearest line."""
        return -1 if file.source.id == self.source else order, abs(number - self.number)

    def choose_line(
        self, order: int, file: StoredFile, first: int, lines: Sequence[str], places: Mapping[str, set[int]]
    ) -> None:
        """Take the best of some lines that has the quotation, if it is better than what was found."""
        if self.rank_line(order, file, max(first, self.number)) >= self.rank:
            return
        for number in sorted(self.quotation.list_candidates(places), key=lambda own: (abs(own - self.number), own)):
            if (rank := self.rank_line(order, file, number)) >= self.rank:
                break
            if self.quotation.is_in(lines[number - first]):
                self.found, self.rank = (file, number), rank


class _PartIndex:
    """Finds the parts of many quotations in one pass over a text."""

    def __init__(self, quotations: Sequence[Quotation]) -> None:
        self._parts = sorted({part for quotation in quotations for part in quotation.parts})
        self._by_part, self._by_word = TextFinder(self._parts), TextFinder([own.word for own in quotations])

    def locate_parts(self, first: int, lines: Sequence[str]) -> dict[str, set[int]]:
        """Return the numbers of the lines that have each part."""
        places: dict[str, set[int]] = defaultdict(set)
        if self._by_word.find_all("\n".join(lines).lower()):
            whole = "\n".join(flatten_texts(lines)).translate(SAME_SIGNS).lower()
            ends = [*accumulate(len(line) + 1 for line in whole.split("\n"))]
            for part, start, _ in self._by_part.find_all(whole):
                places[self._parts[part]].add(first + bisect_right(ends, start))
        return places


class CitationChecker:
    """Checks citations against the masked lines; for an author who `knows_secrets`, against the true ones too."""

    def __init__(self, reader: FileReader, files: Sequence[StoredFile], *, knows_secrets: bool) -> None:
        self._reader, self._store, self._files, self._knows_secrets = reader, reader.store, files, knows_secrets
        self._searches: list[_Search] = []

    def check(self, text: str) -> CheckedCitation | None:
        """Return the verdict on `FILE:LINE "quotation" remark`; None if the text is not of that form."""
        if not (place := PLACE.match(text)):
            return None
        for quote, remark in _split_quotation(text[place.end() :].strip().replace("\n", " ")):
            citation: CheckedCitation = {
                "source": place["place"], "quote": quote, "remark": remark.strip(" -\u2013\u2014:,."),
                "verified": False, "problem": "", "line": None, "at": None,
            }  # fmt: skip
            search = _Search(citation, Quotation(quote))
            try:
                self._read_cited(search)
            except PcmklogError as error:
                citation["problem"] = str(error)
            if citation["verified"] or citation["quote"] == HIDDEN:
                break
        self._searches += [search] if search.quotation.word and not citation["verified"] else []
        return citation

    def locate_quotations(self) -> None:
        """Add to each citation that failed where its quotation stands: in the cited file, or else in any other."""
        if self._searches:
            self._search_bundle()
        for search in self._searches:
            if search.found and self._read_if_quoted(search, *search.found) is not None:
                file, number = search.found
                search.citation["problem"] += f" It stands in {file.path}:{number + file.shown.first_line - 1}."
            else:
                search.citation["problem"] += " No other line has it."

    def _read_cited(self, search: _Search) -> None:
        """Fill in the line of a citation; raise PcmklogError with the reason if it does not have the quotation."""
        place = search.citation["source"]
        try:
            cited, matches = resolve_citation(self._files, place)
        except PcmklogError:
            if "\\" not in place:
                raise
            cited, matches = resolve_citation(self._files, re.sub(r"\\(?!_)", "/", place))  # a path of Windows
        file = choose_file(self._files, cited.name, matches)
        if refusal := self._reader.explain_refusal(file):
            search.citation["quote"] = HIDDEN
            raise PcmklogError(refusal)
        above = file.shown.first_line - 1
        first, last = (number - above for number in (cited.spans or [(0, 0)])[0])
        search.source, search.number = file.source.id, first
        if not 1 <= first <= file.shown.lines:
            raise PcmklogError(f"The file has no line {first + above}.")
        last = min(last, first + MAX_SPAN - 1, file.shown.lines)
        for number in range(first, max(last, self._find_section_end(file, first)) + 1):
            if (text := self._read_if_quoted(search, file, number)) is not None:
                line = {"node": file.node, "file": file.path, "line": number + above, "text": text}
                search.citation.update({"verified": True, "line": line, "at": format_iso(self._date(file, number))})
                return
        raise PcmklogError("That line does not have the quotation.")

    def _find_section_end(self, file: StoredFile, first: int) -> int:
        """Return the last line of the settings that begin at a line, because `evidence` cites them all by that line."""
        opening, *lines = self._store.quote_lines(file.source.id, first, min(first + MAX_SECTION, file.shown.lines))
        if MEMBERSHIP_FILE.search(file.path):
            section = takewhile(lambda line: not line.startswith("}"), lines)
        elif CIB_DIFF.search(opening):
            section = takewhile(CIB_DIFF.search, lines)
        elif opening.lstrip().startswith("<") and not is_log(file):
            section = takewhile(lambda line: measure_indent(line) > measure_indent(opening), lines)
        else:
            return first
        return first + len([*section])

    def _read_if_quoted(self, search: _Search, file: StoredFile, number: int) -> str | None:
        """Return the masked line if it has the quotation; one that has a secret of the line is replaced by it."""
        parts = self._store.find_line_parts(file.source.id, number)
        shown = " ".join(self._reader.read_lines(file, parts[0], parts[-1]))
        if search.quotation.is_in(shown):
            return shown
        true = " ".join(self._store.quote_lines(file.source.id, parts[0], parts[-1]))
        if not (self._knows_secrets and search.quotation.is_in(true)):
            return None
        search.citation["quote"] = shown
        return shown

    def _search_bundle(self) -> None:
        """Read each file at most once, the cited ones first, and look for all quotations at the same time."""
        index = _PartIndex([search.quotation for search in self._searches])
        cited = {search.source for search in self._searches}
        for order, file in sorted(enumerate(self._files), key=lambda pair: pair[1].source.id not in cited):
            searches = [own for own in self._searches if own.rank_line(order, file, own.number) < own.rank]
            if not searches or file.shown.link_to or self._reader.explain_refusal(file):
                continue
            for first, lines in self._read_batches(file):
                places = index.locate_parts(first, lines)
                for search in searches:
                    search.choose_line(order, file, first, lines, places)

    def _read_batches(self, file: StoredFile) -> Iterator[tuple[int, list[str]]]:
        for first in range(1, file.shown.lines + 1, BATCH_LINES):
            yield first, self._store.quote_lines(file.source.id, first, min(first + BATCH_LINES - 1, file.shown.lines))

    def _date(self, file: StoredFile, number: int) -> float | None:
        (text,) = self._store.raw_lines(file.source.id, number, number)
        is_binary = self._store.is_binary_journal(file.source.id)
        text = text.partition(" ")[2] if is_binary else text  # behind the priority
        return get_clock(self._store, file.node).read_time(text) if is_log(file) else None


def _split_quotation(text: str) -> Iterator[tuple[str, str]]:
    """Yield quotation and remark: parted at the last quotation mark, and then at the one that closes the first."""
    if not (quoted := QUOTED.fullmatch(text)):
        yield text, ""
        return
    start, end = quoted.span(2 if quoted[1] is None else 1)
    yield text[start:end], quoted["remark"]
    marks, depth = next(family for family in MARK_FAMILIES if text[start - 1] in family), 1
    for place in (place for place in range(start, end) if text[place] in marks):
        before, after = text[place - 1], text[place + 1]
        if place == start or (before in " =([" and after != " "):
            depth += 1
        elif not after.isalnum() and not (depth := depth - 1):
            yield text[start:place], text[place + 1 :]
            return


def _normalize(text: str) -> str:
    return flatten_text(text).translate(SAME_SIGNS).lower()


def _has_in_order(text: str, parts: Sequence[str]) -> bool:
    end = 0
    for part in parts:
        if (start := text.find(part, end)) < 0:
            return False
        end = start + len(part)
    return True
