"""Standard input, named pipes and `<(command)` of a shell, which can be read once and have no name of a file."""

import os
import stat
from collections.abc import Callable
from pathlib import Path

from pcmklog.bundle.streams import ReadError, Stream
from pcmklog.common.lazy_regex import compile_lazily

STANDARD = {"-", "/dev/stdin", "/dev/fd/0", "/proc/self/fd/0"}
OPENED = compile_lazily(r"/(?:dev|proc/self)/fd/(\d+)$")


def is_pipe(path: Path) -> bool:
    """Return whether a path is standard input, a pipe or a socket; raise OSError if it does not exist."""
    return str(path) in STANDARD or stat.S_ISFIFO(path.stat().st_mode) or stat.S_ISSOCK(path.stat().st_mode)


def name_pipe(path: Path) -> str:
    """Return the name of a pipe in reports, such as `stdin`; "" for an ordinary path.

    >>> name_pipe(Path("-")), name_pipe(Path("/dev/fd/63")), name_pipe(Path("case.tar"))
    ('stdin', 'pipe63', '')
    """
    if str(path) in STANDARD:
        return "stdin"
    opened = OPENED.match(str(path))
    return f"pipe{opened[1]}" if opened else ""


def is_terminal(path: Path) -> bool:
    """Return whether a path is standard input and that is a terminal."""
    return str(path) in STANDARD and os.isatty(0)


def open_pipe(path: Path, count: Callable[[int], None]) -> Stream:
    """Open a pipe or standard input as a stream, waiting for a writer."""
    # Standard input may be a socket, which no path opens.
    descriptor = os.dup(0) if str(path) in STANDARD else os.open(path, os.O_RDONLY | os.O_CLOEXEC)

    class Pipe(Stream):
        def close(self) -> None:
            if not self.closed:
                os.close(descriptor)
            super().close()

    def pull(size: int) -> bytes:
        try:
            data = os.read(descriptor, size)
        except OSError as error:
            raise ReadError(error) from error
        count(len(data))
        return data

    return Pipe(pull)
