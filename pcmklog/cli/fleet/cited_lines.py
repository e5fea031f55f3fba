"""Find the lines of a bundle that are like those which the notes of archived incidents cite."""

import json
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from typing import TypedDict

from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.raw_lines import RawLine, iterate_rows
from pcmklog.query.examined import Examined
from pcmklog.report.notes.note_types import CheckedCitation
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.privacy.secrets.patterns import HIDDEN
from pcmklog.report.wording import format_log_line
from pcmklog.state.host.logs.all_lines import read_all_lines

CITED_AFTER_S = 60  # after an incident, in which the cited lines are searched for
CITED_BEFORE_S = 3600  # before an incident, in which the cited lines are searched for
MIN_WORDS, MIN_SHARE = 3, 0.7
TOKEN = compile_lazily(r"[\w/]+")
LETTERS = compile_lazily(r"[^\W\d_]+")
DATE = compile_lazily(r"\b(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec) +\d")

SimilarLines = dict[tuple[str, str], list[str]]
"""By archived bundle and incident, a masked line with its place for each citation that has one like it."""


class LinePattern(TypedDict):
    """The words of a cited line, and those of them that were quoted."""

    words: list[str]
    quoted: list[str]


def make_patterns(citations: Iterable[CheckedCitation], names: Collection[str]) -> list[LinePattern]:
    """Return the patterns of verified log lines, without the `names` that another cluster would not have."""
    named = "|".join(map(re.escape, sorted(filter(None, names), key=len, reverse=True)))
    ignored = re.compile(rf"(?i){re.escape(HIDDEN)}|(?<![a-z0-9])(?:{named})(?![a-z0-9])")
    patterns: list[LinePattern] = []
    for citation in citations:
        if citation["line"] and citation["at"]:
            words = _split_words(ignored.sub(" ", citation["line"]["text"]))
            quoted = words & _split_words(citation["quote"]) or words
            pattern = LinePattern(words=sorted(words), quoted=sorted(quoted))
            if len(words) >= MIN_WORDS and pattern not in patterns:
                patterns.append(pattern)
    return patterns


def find_similar_lines(archive: Archive, done: Examined, incident: str) -> SimilarLines:
    """Search the logs around an incident for all patterns of an archive."""
    with archive.reading(tables=["incidents"]) as database:
        rows = fetch_rows(database, "select bundle, id, to_json(unnest(cited)) as pattern from incidents")
    own = next((one for one in done.incidents if one.id == incident), None)
    if not rows or own is None or own.began is None:
        return {}
    batches = read_all_lines(done.store, own.began - CITED_BEFORE_S, (own.ended or own.began) + CITED_AFTER_S, ())
    lines = (line for batch in batches for line in iterate_rows(batch, done.store.zone))
    clean = Redactor(done.store)
    patterns = [*{row["pattern"] for row in rows}]  # many notes cite the same kind of line
    texts = {
        patterns[index]: f"{clean.text(line.file)}:{line.line}: {format_log_line(clean.text(line.text))}"
        for index, line in _match_lines([*map(json.loads, patterns)], lines).items()
    }
    found: SimilarLines = {}
    for row in rows:
        if row["pattern"] in texts:
            found.setdefault((row["bundle"], row["id"]), []).append(texts[row["pattern"]])
    return found


def _match_lines(patterns: Sequence[LinePattern], lines: Iterable[RawLine]) -> dict[int, RawLine]:
    """Return by a pattern's index the first line with all its quoted words and most of the others."""
    by_longest: dict[str, set[int]] = defaultdict(set)
    for index, pattern in enumerate(patterns):
        by_longest[max(pattern["quoted"], key=len)].add(index)
    found: dict[int, RawLine] = {}
    for line in lines:
        words = set(LETTERS.findall(line.text.lower()))
        for longest in by_longest.keys() & words:
            matched = {index for index in by_longest[longest] if _is_match(patterns[index], words)}
            by_longest[longest] -= matched
            found |= dict.fromkeys(matched, line)
        if len(found) == len(patterns):
            break
    return found


def _is_match(pattern: LinePattern, words: set[str]) -> bool:
    wanted = pattern["words"]
    return words.issuperset(pattern["quoted"]) and len(words.intersection(wanted)) >= MIN_SHARE * len(wanted)


def _split_words(text: str) -> set[str]:
    """Return the words in lower case, without dates, paths and what has a digit."""
    tokens = TOKEN.findall(re.sub(r"/[\w./-]+", " ", DATE.sub("0", text.lower())))
    return {word for token in tokens for word in token.split("_") if word.isalpha()}
