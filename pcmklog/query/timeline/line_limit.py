"""Stop the output of `pcmklog lines` after a number of lines, and say how to get the rest."""

from collections.abc import Iterable, Iterator
from itertools import islice

from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.words import local


class LineLimit:
    """Passes on the first lines.  It reads only one line more, because a bundle can have millions."""

    def __init__(self, count: int | None) -> None:
        self._count = count
        self._next: RawLine | None = None

    def apply(self, lines: Iterable[RawLine]) -> Iterator[RawLine]:
        """Yield the lines up to the limit."""
        rest = iter(lines)
        yield from islice(rest, self._count)
        self._next = next(rest, None)

    def describe_rest(self) -> str:
        """Return a line of advice if `apply` has left out any lines, and otherwise nothing."""
        if self._next is None:
            return ""
        time = local(self._next.ts, self._next.zone).isoformat(timespec="milliseconds").replace("+00:00", "Z")
        return (
            f"More lines match, starting at {time}. "
            f"To see them, raise `--limit {self._count}`, or narrow the selection.\n"
        )
