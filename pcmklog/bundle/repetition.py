"""Stop unpacking a file that repeats the same lines without end.

The expansion ratio alone cannot tell such a file from a real message storm, which may also compress a thousand times.
In a real log the clock advances, so new lines keep coming.
"""

from pcmklog.bundle.limits import Limits, UnpackBudget
from pcmklog.bundle.streams import LimitError, Stream

PROBE_BYTES = 1 << 16
LINE_BYTES = 128  # a longer line counts as several


class RepetitionGuard:
    """Guards against decompression bombs: stops a highly compressed stream that repeats lines without end."""

    def __init__(self, source: Stream, limits: Limits, budget: UnpackBudget) -> None:
        self._source = source
        self._limits = limits
        self._budget = budget
        self._known_lines: set[bytes] = set()
        self._repeated_lines = self._repeated_bytes = 0
        self._packed_before = budget.packed_before

    def pull(self, size: int) -> bytes:
        """Return up to `size` bytes; raise LimitError at the limit `repeats`."""
        data = self._source.read(size)
        if not self._repeats_known_lines(data):
            self._repeated_lines = self._repeated_bytes = 0
            self._packed_before = self._budget.packed_before
            return data
        self._repeated_lines += max(data.count(b"\n"), len(data) // LINE_BYTES)
        self._repeated_bytes += len(data)
        packed = self._budget.packed - self._packed_before
        if self._repeated_lines > self._limits.repeats and self._repeated_bytes > packed * self._limits.expansion:
            raise LimitError(
                f"It unpacks to the same lines more than {self._limits.repeats:,} times in a row (limit `repeats`); "
                "the rest was left out."
            )
        return data

    def _repeats_known_lines(self, data: bytes) -> bool:
        """Return whether the data have whole lines, and none that is new."""
        end = data.rfind(b"\n")
        start = data.rfind(b"\n", 0, max(end, 0))
        # An ordinary log pays only for this search: its last line does not stand at the beginning too.
        if start < 0 or data.find(data[start : end + 1], 0, min(start + 1, PROBE_BYTES)) < 0:
            return False
        lines = set(data[data.find(b"\n") + 1 : end].split(b"\n"))
        if lines <= self._known_lines:
            return True
        self._known_lines = lines
        return False
