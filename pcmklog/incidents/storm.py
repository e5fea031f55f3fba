"""Decide whether a report is about a storm of faults, in which not every incident and finding gets all its details.

In a storm, each search of the logs finds thousands of lines, and one search for each incident would cost their
product.  The findings, the incidents, the timeline and the totals are never limited.  A report on a single incident is
not a storm, so `--incident` gives the full account of any incident.
"""

from __future__ import annotations

from collections.abc import Iterable, Sized

MAX_FINDINGS = 2000
"""Several incidents that together have more findings are a storm."""
FINDINGS_WITH_CONTEXT = 500
"""In a storm, only so many of the first findings have the lines around their evidence."""
PAGE_LINES, PAGE_BYTES = 20_000, 4_000_000
"""In a storm, the HTML report embeds at most so much of the logs."""


def is_storm(findings_by_incident: Iterable[Sized]) -> bool:
    """Return whether the incidents of a report, each given by its findings, are a storm."""
    counts = [len(findings) for findings in findings_by_incident]
    return len(counts) > 1 and sum(counts) > MAX_FINDINGS
