"""Find the file and the lines that a citation such as `a1/messages:88213` means."""

import re
from collections.abc import Sequence
from difflib import get_close_matches
from typing import NamedTuple, NoReturn

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.query.show.files import StoredFile
from pcmklog.report.data.paths import match_paths, split_path
from pcmklog.words import list_first

SPAN = r"\d{1,18}(?:-\d{1,18})?"
CITATION = compile_lazily(rf"(?P<name>.+?):(?P<lines>{SPAN}(?:(?:, ?| and ){SPAN})*)[:,.]?")
LINE_BREAK = compile_lazily(r"\s*\n\s*")  # a narrow terminal wraps a long path
MARKDOWN_ESCAPE = compile_lazily(r"\\(?=[^A-Za-z0-9\s])")
MAX_CANDIDATES, MAX_NEAREST = 8, 3
MAX_COMPARED_CHARS = 200
LIST_HINT = "`pcmklog show BUNDLE` lists the files"


class Citation(NamedTuple):
    """The end of a path, and the first and last number of each span of lines behind it."""

    name: str
    spans: tuple[tuple[int, int], ...] = ()


def parse_citation(text: str) -> Citation:
    """Parse `FILE`, `FILE:LINE`, `FILE:FROM-TO` or `FILE:3, 5 and 8`.

    >>> parse_citation("a1/messages:7-9")
    Citation(name='a1/messages', spans=((7, 9),))
    """
    text = LINE_BREAK.sub("", text).strip("` ")
    if (found := CITATION.fullmatch(text)) is None:
        return Citation(text)
    ends = (span.split("-") for span in re.findall(SPAN, found["lines"]))
    return Citation(found["name"], tuple((int(numbers[0]), int(numbers[-1])) for numbers in ends))


def list_readings(text: str) -> list[Citation]:
    """Return what a citation may mean, the most likely reading first.  A name may also end like a line number."""
    return [*dict.fromkeys((parse_citation(text), parse_citation(MARKDOWN_ESCAPE.sub("", text)), Citation(text)))]


def match_citation(files: Sequence[StoredFile], text: str) -> tuple[Citation, list[StoredFile]] | None:
    """Return the first reading of a citation that matches any files, with those files."""
    for reading in list_readings(text):
        if matches := _match_files(files, split_path(reading.name)):
            return reading, matches
    return None


def resolve_citation(files: Sequence[StoredFile], text: str) -> tuple[Citation, list[StoredFile]]:
    """Return the citation and all files that it may mean; raise PcmklogError if there is none."""
    if found := match_citation(files, text):
        return found
    citation = parse_citation(text)
    name, colon, rest = text.rpartition(":")
    if colon and not citation.spans and _match_files(files, split_path(name)):
        raise PcmklogError(f"`{rest}` is no line: write {name}:12 or {name}:12-20.")
    nearest = _find_nearest(files, split_path(citation.name))
    hint = f"the nearest {'names are' if len(nearest) > 1 else 'name is'} {list_first(nearest, MAX_NEAREST)}"
    raise PcmklogError(f"The bundle has no file {citation.name or 'without a name'}; {hint if nearest else LIST_HINT}.")


def choose_file(files: Sequence[StoredFile], name: str, matches: Sequence[StoredFile]) -> StoredFile:
    """Return the one file among the matches, which may be links to it; else raise PcmklogError with their names."""
    if len({file.source.id for file in matches}) > 1:
        raise_ambiguity(files, name, matches)
    return matches[0]


def raise_ambiguity(files: Sequence[StoredFile], name: str, matches: Sequence[StoredFile]) -> NoReturn:
    """Raise the PcmklogError that names the files that a name may mean."""
    names = [shorten_path(files, file) for file in matches[:MAX_CANDIDATES]]
    names += [""] * (len(matches) - len(names))
    raise PcmklogError(f"{name} matches several files: {list_first(names, MAX_CANDIDATES)}.")


def _match_files(files: Sequence[StoredFile], wanted: list[str]) -> list[StoredFile]:
    """Match the names as they are shown, which with `--redact` are stand-ins, and then the true ones."""
    if not wanted:
        return []
    named = [file for file in files if file.path.endswith(wanted[-1]) or file.shown.path.endswith(wanted[-1])]
    return match_paths(named, wanted, lambda file: (file.shown.path, file.shown.node)) or match_paths(
        named, wanted, lambda file: (file.path, file.node)
    )


def _find_nearest(files: Sequence[StoredFile], wanted: list[str]) -> list[str]:
    """Return the files with the most similar names, and of those the ones in the most similar folders."""
    if not wanted:
        return []
    names = [file.shown.path.replace("!", "/").rpartition("/")[2] for file in files]
    similar = get_close_matches(wanted[-1][:MAX_COMPARED_CHARS], {*names}, MAX_NEAREST)
    if wanted[-1] in similar:
        similar = [wanted[-1]]
    candidates = [(similar.index(name), file) for name, file in zip(names, files, strict=True) if name in similar]
    folders = {*wanted[:-1]}
    candidates.sort(key=lambda pair: (-len(folders & {pair[1].shown.node, *split_path(pair[1].shown.path)}), pair[0]))
    return [shorten_path(files, file) for _, file in candidates[:MAX_NEAREST]]


def shorten_path(files: Sequence[StoredFile], file: StoredFile) -> str:
    """Return the shortest end of a path, with a folder if it has one, that means this file alone."""
    parts = split_path(file.shown.path)
    named = [other for other in files if other.shown.path.endswith(parts[-1])]
    ends = (parts[-count:] for count in range(2, len(parts)))
    return next(("/".join(end) for end in ends if _match_files(named, end) == [file]), file.shown.path)
