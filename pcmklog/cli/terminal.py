"""What the terminal gets: text, colours where it shows them, and a pager."""

import os
import shutil
import signal
import sys
from collections.abc import Iterator
from contextlib import contextmanager

from pcmklog.model import PcmklogError

CLOSED = sys.stdout is None
"""Whether the caller has closed standard output (`>&-`)."""


def reopen_closed_streams() -> None:
    """Open the null device on any closed standard stream, so that no other file gets its descriptor."""
    while (number := os.open(os.devnull, os.O_RDWR)) <= 2:
        pass
    os.close(number)
    sys.stdout = sys.stdout or open(1, "w", encoding="utf-8", closefd=False)  # noqa: SIM115 - open to the end
    sys.stderr = sys.stderr or open(2, "w", encoding="utf-8", closefd=False)  # noqa: SIM115


def should_use_colour(wish: str = "auto") -> bool:
    """Return whether to print colours, going by `--color`, the environment and the terminal."""
    if wish != "auto":
        return wish == "always"
    if os.environ.get("NO_COLOR"):
        return False
    return bool(os.environ.get("FORCE_COLOR")) or (sys.stdout.isatty() and os.environ.get("TERM") != "dumb")


def get_terminal_width(otherwise: int) -> int:
    """Return the width of the terminal or the value of COLUMNS; `otherwise` if output is not a terminal."""
    return shutil.get_terminal_size((otherwise, 24)).columns if sys.stdout.isatty() else otherwise


def write_stdout(text: str | bytes) -> bool:
    """Write text or bytes to standard output; return False, and raise nothing, if the pipe was closed."""
    if CLOSED:
        raise PcmklogError("Standard output is closed: nothing can be written to it.")
    try:
        sys.stdout.buffer.write(text if isinstance(text, bytes) else text.encode("utf-8", "replace"))
        sys.stdout.flush()
    except BrokenPipeError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return False
    return True


@contextmanager
def use_pager() -> Iterator[None]:
    """Send standard output through the user's pager (PAGER, or else less) while the block runs, as git does.

    A pager that is missing, and output that goes to no terminal, change nothing.
    """
    command = os.environ.get("PAGER", "less")
    program = shutil.which((command.split() or [""])[0])
    if not sys.stdout.isatty() or not program or command == "cat" or os.environ.get("TERM") == "dumb":
        yield
        return
    import subprocess

    settings = {"LESS": "FRX", "LV": "-c"} | os.environ
    pager = subprocess.Popen(command, shell=True, stdin=subprocess.PIPE, env=settings)  # noqa: S602 - as the user has it
    assert pager.stdin is not None
    terminal = os.dup(sys.stdout.fileno())
    os.dup2(pager.stdin.fileno(), sys.stdout.fileno())
    pager.stdin.close()
    before = signal.signal(signal.SIGINT, signal.SIG_IGN)  # the pager stops its own searches with it
    try:
        yield
    finally:
        os.dup2(terminal, sys.stdout.fileno())  # closes the last way into the pager, which sees the end then
        os.close(terminal)
        pager.wait()
        signal.signal(signal.SIGINT, before)


def write_paged(text: str | bytes) -> None:
    """Write a complete answer to standard output, through the pager."""
    with use_pager():
        write_stdout(text)
