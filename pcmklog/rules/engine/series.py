"""Make a finding from a series of log lines that report the same fault."""

from collections.abc import Sequence

from pcmklog.model import Event, Finding
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.store import Row


def report_series(
    node: str | None, title: str, lines: Sequence[Event | Row], max_evidence: int = MAX_REPEATS
) -> Finding:
    """Return a finding that lasts from the first line to the last one, and cites the first lines.

    The lines are events, or rows with an `id` and a `ts`, in chronological order.
    """
    first, last = lines[0].ts, lines[-1].ts
    evidence = tuple(line.id for line in lines[:max_evidence])
    return Finding(node, title, at=first, until=last if last != first else None, evidence=evidence)
