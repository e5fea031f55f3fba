"""Tell the copies of a message: syslog, the journal and a collector's extracts all have it."""

from collections import Counter
from collections.abc import Hashable

from pcmklog.common.lazy_regex import compile_lazily

TIME_AND_HOST = compile_lazily(r"(?:[A-Z][a-z]{2} +\d+ |[\d-]{10}T)[\d:.+Z-]+ \S+ (?=\S+: )")
"""What syslog and the journal write differently before the same message."""


class CopyCounter:
    """Counts lines that come in order of time.  A node's message of one second is new as often as one log has it."""

    def __init__(self) -> None:
        self._second: int | None = None
        self._counts: dict[tuple[str | None, str], Counter[Hashable]] = {}

    def add(self, log: Hashable, node: str | None, ts: float, text: str) -> bool:
        """Count a line, and return whether it is new."""
        if int(ts) != self._second:
            self._second, self._counts = int(ts), {}
        header = TIME_AND_HOST.match(text)
        seen = self._counts.setdefault((node, text[header.end() if header else 0 :]), Counter())
        is_new = seen[log] == max(seen.values(), default=0)
        seen[log] += 1
        return is_new
