"""Print what the package logs on standard error."""

import logging
from collections.abc import Iterator
from contextlib import contextmanager


class _Formatter(logging.Formatter):
    def formatMessage(self, record: logging.LogRecord) -> str:  # noqa: N802 - the library's name
        from pcmklog.report.wording import flatten_text

        level = "" if record.levelno == logging.INFO else f"{record.levelname.lower()}: "
        return f"pcmklog: {level}{flatten_text(record.message)}"


@contextmanager
def print_warnings(*, debug: bool) -> Iterator[None]:
    """Print each warning as one line while the block runs; with `debug`, tracebacks too."""
    logger, handler = logging.getLogger("pcmklog"), logging.StreamHandler()
    handler.setFormatter(_Formatter())
    logger.setLevel(logging.DEBUG if debug else logging.WARNING)
    logger.addHandler(handler)
    try:
        yield
    finally:
        logger.removeHandler(handler)


@contextmanager
def print_typed_times() -> Iterator[None]:
    """Also print what each typed time was taken to mean, even with --quiet, so that no range shifts unseen."""
    logger = logging.getLogger("pcmklog.query.timeline.zone_hint")
    logger.setLevel(logging.INFO)
    try:
        yield
    finally:
        logger.setLevel(logging.NOTSET)
