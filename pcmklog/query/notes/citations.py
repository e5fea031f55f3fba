"""Check that a cited line has its quotation, and else find the line that has it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from math import inf

from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.model import PcmklogError
from pcmklog.query.show.citations import MARKDOWN_ESCAPE, choose_file, resolve_citation
from pcmklog.query.show.files import StoredFile
from pcmklog.query.show.reader import FileReader, is_log
from pcmklog.report.postmortem.types import CheckedCitation
from pcmklog.report.privacy.masking import HIDDEN
from pcmklog.report.wording import flatten_text
from pcmklog.words import format_iso

QUOTES = "\"'`\u201c\u201d\u201e\u2018\u2019«»"
PLACE = re.compile(r"""[`*(\[]{0,3}(?P<place>[^"]{1,600}?:\d{1,12}(?:-\d{1,12})?)[`*)\]]{0,3}[:,.]?(?:\s|$|(?=["“]))""")
QUOTED = re.compile(rf"[-\u2013\u2014>: ]{{0,4}}(?:[\"“„«](.*)[\"”“»]|[{QUOTES}](.*)[{QUOTES}])(?P<remark>.*)")
GAP = re.compile(rf"\[(?:\.\.\.|…)\]|\.\.\.|…|{re.escape(HIDDEN)}")
PROGRAM = re.compile(r"^([\w.()@/-]+): ")  # our lists leave out the pid and the level behind it
SAME_SIGNS = str.maketrans(QUOTES + "\u2010\u2011", '"' * len(QUOTES) + "--")
MAX_SPAN, BATCH_LINES = 50, 5000


class Quotation:
    """The words that a line should have; case, blanks and the kind of quotation marks do not count."""

    def __init__(self, text: str) -> None:
        readings = {PROGRAM.sub(r"\1…", reading) for reading in (text, MARKDOWN_ESCAPE.sub("", text))}
        self._readings = [[*filter(None, map(_normalize, GAP.split(reading)))] for reading in sorted(readings)]
        self.word: str = max(re.findall(r"[^\W_]+", " ".join(self._readings[0])), key=len, default="")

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


class CitationChecker:
    """Checks citations against the masked lines; for an author who `knows_secrets`, against the true ones too."""

    def __init__(self, reader: FileReader, files: Sequence[StoredFile], *, knows_secrets: bool) -> None:
        self._reader, self._store, self._files, self._knows_secrets = reader, reader.store, files, knows_secrets
        self._searches: list[_Search] = []

    def check(self, text: str) -> CheckedCitation | None:
        """Return the verdict on `FILE:LINE "quotation" remark`; None if the text is not of that form."""
        if not (place := PLACE.match(text)):
            return None
        rest = text[place.end() :].strip().replace("\n", " ")
        quoted = QUOTED.fullmatch(rest)
        quote, remark = (quoted[1] or quoted[2] or "", quoted["remark"]) if quoted else (rest, "")
        citation: CheckedCitation = {
            "source": place["place"], "quote": quote, "remark": remark.strip(" -\u2013\u2014:,."), "verified": False,
            "problem": "", "line": None, "at": None,
        }  # fmt: skip
        search = _Search(citation, Quotation(quote))
        try:
            self._read_cited(search)
        except PcmklogError as error:
            citation["problem"] = str(error)
            self._searches += [search] if search.quotation.word else []
        return citation

    def locate_quotations(self) -> None:
        """Add to each citation that failed where its quotation stands: in the cited file, or else in any other."""
        files = [file for file in self._files if not file.shown.link_to] if self._searches else []
        for is_cited in (True, False):
            for file in files:
                own = [s for s in self._searches if not s.found and (s.source == file.source.id) == is_cited]
                if own and not self._reader.explain_refusal(file):
                    self._search_file(file, own)
        for search in self._searches:
            if search.found and self._read_if_quoted(search, *search.found) is not None:
                file, number = search.found
                search.citation["problem"] += f" It stands in {file.path}:{number + file.shown.first_line - 1}."
            else:
                search.citation["problem"] += " No other line has it."

    def _read_cited(self, search: _Search) -> None:
        """Fill in the line of a citation; raise PcmklogError with the reason if it does not have the quotation."""
        cited, matches = resolve_citation(self._files, search.citation["source"])
        file = choose_file(self._files, cited.name, matches)
        if refusal := self._reader.explain_refusal(file):
            search.citation["quote"] = HIDDEN
            raise PcmklogError(refusal)
        above = file.shown.first_line - 1
        first, last = (number - above for number in (cited.spans or [(0, 0)])[0])
        search.source, search.number = file.source.id, first
        if not 1 <= first <= file.shown.lines:
            raise PcmklogError(f"The file has no line {first + above}.")
        for number in range(first, min(last, first + MAX_SPAN - 1, file.shown.lines) + 1):
            if (text := self._read_if_quoted(search, file, number)) is not None:
                line = {"node": file.node, "file": file.path, "line": number + above, "text": text}
                search.citation.update({"verified": True, "line": line, "at": format_iso(self._date(file, number))})
                return
        raise PcmklogError("That line does not have the quotation.")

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

    def _search_file(self, file: StoredFile, searches: Sequence[_Search]) -> None:
        for first, lines in self._read_batches(file):
            whole = "\n".join(lines).lower()
            for search in (search for search in searches if search.quotation.word in whole):
                for number, line in enumerate(lines, first):
                    best = abs(search.found[1] - search.number) if search.found else inf
                    if abs(number - search.number) >= best:
                        break
                    if search.quotation.word in line.lower() and search.quotation.is_in(line):
                        search.found = file, number

    def _read_batches(self, file: StoredFile) -> Iterator[tuple[int, list[str]]]:
        for first in range(1, file.shown.lines + 1, BATCH_LINES):
            yield first, self._store.quote_lines(file.source.id, first, min(first + BATCH_LINES - 1, file.shown.lines))

    def _date(self, file: StoredFile, number: int) -> float | None:
        (text,) = self._store.raw_lines(file.source.id, number, number)
        is_binary = self._store.is_binary_journal(file.source.id)
        text = text.partition(" ")[2] if is_binary else text  # behind the priority
        return get_clock(self._store, file.node).read_time(text) if is_log(file) else None


def _normalize(text: str) -> str:
    return flatten_text(text).translate(SAME_SIGNS).lower()


def _has_in_order(text: str, parts: Sequence[str]) -> bool:
    end = 0
    for part in parts:
        if (start := text.find(part, end)) < 0:
            return False
        end = start + len(part)
    return True
