"""Archives that were split to fit a mail or an upload: `x.tar.gz.part1`, `x.7z.001`, `x.tar.aa`; joined in their order.

The last part of a zip keeps its name: `x.z01`, `x.z02`, `x.zip`.

Rotated logs have numbers too (`messages.1`): only what begins as an archive, and goes on as none, was split.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from contextlib import closing
from pathlib import Path

from pcmklog.bundle import decode
from pcmklog.bundle.containers.foreign import detect_libarchive_format
from pcmklog.bundle.containers.tars import is_tar
from pcmklog.bundle.containers.zips import is_zip
from pcmklog.bundle.files import is_text
from pcmklog.bundle.streams import ReadError, Stream
from pcmklog.common.lazy_regex import compile_lazily

PART = compile_lazily(
    r"^(?P<stem>.+?)(?:[._-]?part[._-]?(?P<part>\d{1,4})|[._-](?P<number>\d{1,4})|[._-]?(?P<letters>[a-z]{2}))$"
)
VOLUME = compile_lazily(r"^(?P<stem>.+)\.z(?P<number>\d\d)$", re.IGNORECASE)
CALLED_PART = compile_lazily(r"(?:[._-]\d{1,4}|part\d{1,4}|[._-]a[a-z]|parta[a-z]|\.z\d\d|\.zip)$", re.IGNORECASE)
FIRST_PART = compile_lazily(r"(?:\.0*1|part0*1|part[_-]?aa|\.aa|\.z01)$", re.IGNORECASE)
LOWEST_NUMBER = compile_lazily(r"(?:[._tzZ-]0*[01]|a[ab])$", re.MULTILINE)
"""Ends the name of each part with the number 0 or 1; most folders have none."""
ALONE = "Only the first part of a split archive was found: put the others beside it"
LOOKED_AT = 1 << 12
LAST = 1 << 20  # the number of a last part, which has none in its name
Open = Callable[[], Stream]


def is_archive_header(head: bytes) -> bool:
    """Return whether these first bytes are those of an archive or a compressed file."""
    return (
        decode.detect_codec(head) is not None
        or is_tar(head)
        or is_zip(head)
        or detect_libarchive_format(head) is not None
    )


def is_part_name(name: str) -> bool:
    """Return whether a file name looks like that of a part of a split archive."""
    return CALLED_PART.search(name) is not None


def is_first_part(name: str, head: bytes) -> bool:
    """Return whether a file is the first part of a split archive, judging by its name and first bytes."""
    return FIRST_PART.search(name) is not None and is_archive_header(head)


def parse_part_name(name: str) -> tuple[str, int] | None:
    """Parse the name of a part of a split archive into the archive's name and the part's number, or None.

    >>> [parse_part_name(name) for name in ("case.tar.gz.part2", "case.7z.001", "case.tar.ab", "xaa")]
    [('case.tar.gz', 2), ('case.7z', 1), ('case.tar', 1), ('x', 0)]
    >>> parse_part_name("case.z02")
    ('case.zip', 2)
    """
    if volume := VOLUME.match(name):
        return f"{volume['stem']}.zip", int(volume["number"])
    found = PART.match(name)
    if found is None:
        return None
    if found["letters"] is None:
        return found["stem"], int(found["part"] or found["number"])
    number = 0
    for letter in found["letters"]:
        number = number * 26 + ord(letter) - ord("a")
    return found["stem"], number


def group_split_archives(names: Iterable[str], head: Callable[[str], bytes]) -> dict[str, list[str]]:
    """Map the name of each split archive to its parts in order; `head` returns the first bytes of a file.

    Parts that stand alone, or that have a gap, are no such archive.
    """
    groups: dict[str, dict[int, str]] = defaultdict(dict)
    known = set(names)
    if not LOWEST_NUMBER.search("\n".join(known)):
        return {}
    for name in known:
        if found := parse_part_name(name):
            groups[found[0]][found[1]] = name
            if VOLUME.match(name) and found[0] in known:
                groups[found[0]][LAST] = found[0]
    whole = {}
    for stem, numbered in groups.items():
        if last := numbered.pop(LAST, ""):
            numbered[max(numbered) + 1] = last
        order = sorted(numbered)
        if len(order) > 1 and order[0] in (0, 1) and order[-1] - order[0] == len(order) - 1:
            parts = [numbered[number] for number in order]
            if _are_parts(stem, parts, head):
                whole[stem] = parts
    return whole


def list_sibling_parts(path: Path) -> list[Path]:
    """Return a file and those in its folder that may be parts of the same split archive."""
    stems = {path.name, *(found[:1] if (found := parse_part_name(path.name)) else ())}
    try:
        return [other for other in path.parent.iterdir() if stems & {other.name, _stem(other.name)}]
    except PermissionError:  # a folder may allow to open its files, but not to list them
        return [path]


def _stem(name: str) -> str:
    found = parse_part_name(name)
    return found[0] if found else ""


def _are_parts(stem: str, names: Sequence[str], head: Callable[[str], bytes]) -> bool:
    """Return whether numbered files are one archive, and not several archives or rotated logs."""
    first = head(names[0])
    if not is_archive_header(first):
        return False
    later = [head(name) for name in names[1:]]
    is_plain_tar = is_tar(first) and (stem.lower().endswith(".tar") or names[0].endswith("aa"))
    if is_plain_tar:  # a part can begin with the text of a log, or by chance with the header of a file
        return not all(map(is_archive_header, later))
    return not any(map(_is_whole, later))


def _is_whole(head: bytes) -> bool:
    return not head or is_archive_header(head) or is_text(head)


class JoinedStream(Stream):
    """The parts of a split archive as one stream; each is opened when it is reached."""

    def __init__(self, parts: Sequence[Open]) -> None:
        super().__init__(self._next)
        self._waiting = iter(parts)
        self._now: Stream | None = None

    def close(self) -> None:
        if self._now is not None:
            self._now.close()
        super().close()

    def _next(self, size: int) -> bytes:
        while True:
            if self._now is None:
                opens = next(self._waiting, None)
                if opens is None:
                    return b""
                try:
                    self._now = opens()
                except OSError as error:
                    raise ReadError(error) from error
            if data := self._now.read(size):
                return data
            with closing(self._now) as ended:
                self._now = None
                if ended.failure:
                    raise ended.failure
