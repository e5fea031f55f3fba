"""Decide whether a report is about a storm of faults, in which not every incident and finding gets all its details.

In a storm, each search of the logs finds thousands of lines, and one search for each incident would cost their
product.  The findings, the incidents, the timeline and the totals are never limited.  A report on a single incident is
not a storm, so `--incident` gives the full account of any incident.
"""

from collections.abc import Iterable, Sequence, Sized
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pcmklog.incidents.incident import Incident
    from pcmklog.model import Finding

MAX_FINDINGS = 2000
"""Several incidents that together have more findings are a storm."""
DETAILED_FINDINGS = 500
"""In a storm, only so many findings have their own advice and the lines around their evidence."""
PAGE_LINES, PAGE_BYTES = 20_000, 4_000_000
"""In a storm, the HTML report embeds at most so much of the logs."""


def is_storm(findings_by_incident: Iterable[Sized]) -> bool:
    """Return whether the incidents of a report, each given by its findings, are a storm."""
    counts = [len(findings) for findings in findings_by_incident]
    return len(counts) > 1 and sum(counts) > MAX_FINDINGS


def select_abridged_incidents(incidents: Sequence[Incident]) -> set[str]:
    """Return the ids of the incidents that get no leads.  In a storm, these are all but the leading incident."""
    if not is_storm(incident.findings for incident in incidents):
        return set()
    return {incident.id for incident in incidents[1:]}


def select_abridged_findings(findings: Sequence[Finding], incidents: Sequence[Incident]) -> set[str]:
    """Return the ids of the findings that a report lists without their advice and the lines around their evidence.

    The incidents take turns, so that a large incident does not take all details from the others.  The findings outside
    the incidents count as one more incident.
    """
    if not is_storm(incident.findings for incident in incidents):
        return set()
    turns = {name: turn for incident in incidents for turn, name in enumerate(incident.findings)}
    outside = [finding.id for finding in findings if finding.id not in turns]
    turns.update((name, turn) for turn, name in enumerate(outside))
    ordered = sorted((finding.id for finding in findings), key=turns.__getitem__)
    return {*ordered[DETAILED_FINDINGS:]}
