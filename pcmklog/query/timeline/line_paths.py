"""Give log lines the short file names that `pcmklog show` and the citations in notes accept."""

from collections.abc import Iterable, Iterator
from functools import cache

from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.query.show.files import find_paths_ending_with, list_files
from pcmklog.query.show.types import BundleFile
from pcmklog.report.data.paths import list_short_paths, split_path
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.store import Store


def shorten_paths(store: Store, lines: Iterable[RawLine], clean: Redactor | None) -> Iterator[RawLine]:
    """Yield each line with the shortest name that identifies its file; `clean` was applied to the lines."""

    def list_shown(only: list[str] | None) -> list[BundleFile]:
        return [file.shown for file in list_files(store, {}, clean.texts if clean else list, only)]

    every_file = list_shown(None) if clean and clean.replaces_names else []

    @cache
    def shorten(path: str) -> str:
        files = every_file or list_shown(find_paths_ending_with(store, split_path(path)[-1:]))
        return next((found["short"] for found in list_short_paths(files, [path])), path)

    return (line._replace(file=shorten(line.file)) for line in lines)
