"""Log each analysis to a file, which forked processes can write to as well."""

from contextlib import AbstractContextManager
from importlib import import_module
from pathlib import Path
from unittest.mock import patch


def log_analyses(log: Path) -> AbstractContextManager:
    """Append a line with the inputs whenever the pipeline reads a bundle."""
    pipeline = import_module("pcmklog.pipeline")  # the fork server must set up its environment before this import
    open_bundle = pipeline.open_bundle

    def open_and_log(paths, *arguments, **options):
        append_line(log, ascii([*map(str, paths)]))
        return open_bundle(paths, *arguments, **options)

    return patch.object(pipeline, "open_bundle", open_and_log)


def append_line(log: Path, line: str) -> None:
    with log.open("a", encoding="ascii") as file:
        print(line, file=file)
