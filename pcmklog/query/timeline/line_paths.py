"""Give log lines the short file names that `pcmklog show` and the citations in notes accept."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cache

from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.query.show.types import BundleFile
from pcmklog.report.paths import list_short_paths


def shorten_paths(lines: Iterable[RawLine], files: Sequence[BundleFile]) -> Iterator[RawLine]:
    """Yield each line with the shortest name that identifies its file among `files`."""

    @cache
    def shorten(path: str) -> str:
        return next((found["short"] for found in list_short_paths(files, [path])), path)

    return (line._replace(file=shorten(line.file)) for line in lines)
