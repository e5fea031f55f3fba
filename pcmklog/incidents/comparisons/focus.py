"""Say what the lists are about: the moments of harm, the nodes, and the times in which all was well."""

from bisect import bisect_right
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from math import inf, log2
from typing import NamedTuple

from pcmklog.common.spans import Span, merge_spans
from pcmklog.common.times import is_at_or_after, unknown_first
from pcmklog.common.windows import LEAD_UP_S, OUTPUT_DELAY_S
from pcmklog.incidents.failures.harm import Failed
from pcmklog.incidents.failures.subjects import Subject, describe_subject, is_operation
from pcmklog.incidents.failures.successes import identify_other_fault, list_failures
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.window import find_with_causes
from pcmklog.model import SEVERITIES, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import is_aside
from pcmklog.state.nodes.absences import Absence
from pcmklog.store import Row, Store

MAX_FINDINGS, MAX_OUTAGES, MAX_LASTING = 8, 4, 2  # whose times are moments
LONGEST_UNCERTAINTY_S = 600.0  # between the bounds of an outage's begin
DOUBLINGS = 10  # nearness ends after so many doublings of that distance
NEARNESS_UNIT_S = 10.0  # the distance from a failure at which the score for nearness begins to fall
FOR_OTHER_MOMENT, FOR_OTHER_NODE, JUST_AFTER = 0.85, 0.75, 0.4


class Moment(NamedTuple):
    """A symptom on a node, or on any; what failed at `at` had been going on since `began`."""

    began: float
    at: float
    node: str | None = None


@dataclass(frozen=True)
class Focus:
    """An incident or a span of time.

    `moments` are in order of time, and `until` is the end of all that belongs to it.  `findings` are its most telling
    ones, and `subjects` describe their failed operations and processes.  `resources` are those that they name,
    and `victims` the others that went down.  `troubled` are the times of other incidents, and `earlier` the moments
    of older faults that still lasted, whose findings count too.  `failures` are the first ones on each node of what
    matters most, and `quotes` the errors that the findings or the diagnosis cite.
    """

    moments: tuple[Moment, ...]
    until: float
    nodes: frozenset[str] = frozenset()
    findings: tuple[Finding, ...] = ()
    subjects: tuple[Subject, ...] = ()
    resources: tuple[str, ...] = ()
    victims: tuple[str, ...] = ()
    absences: tuple[Absence, ...] = ()
    troubled: tuple[Span, ...] = ()
    earlier: tuple[Moment, ...] = ()
    failures: tuple[Failed, ...] = ()
    quotes: tuple[str, ...] = ()
    title: str = ""  # of the first finding

    @cached_property
    def onset(self) -> float:
        """The time of the first symptom."""
        return self.moments[0].at

    @cached_property
    def windows(self) -> list[Span]:
        """The time ranges around the moments, in order."""
        return merge_spans((moment.began - LEAD_UP_S, moment.at + OUTPUT_DELAY_S) for moment in self.moments)

    @cached_property
    def since(self) -> float:
        """The end of the quiet time."""
        return self.windows[0][0]

    @cached_property
    def last_symptom(self) -> float:
        """The time after which nothing can be a cause."""
        return max(moment.at for moment in self.moments) + OUTPUT_DELAY_S

    def was_well(self, ts: float) -> bool:
        """Return whether a time lies before the first failure, and in no other incident."""
        place = bisect_right(self._unquiet, (ts, inf))
        return ts < self.moments[0].began and not (place and ts <= self._unquiet[place - 1][1])

    @cached_property
    def _unquiet(self) -> list[Span]:
        return merge_spans((began - NEARNESS_UNIT_S, ended + NEARNESS_UNIT_S) for began, ended in self.troubled)

    def rate_nearness(self, ts: float, node: str | None = None) -> float:
        """Return 1 for what happened in a failure, less for what came before it, and little for what came after."""
        best = 0.0
        for moment in (*self.earlier, *self.moments):
            if ts <= moment.at + 1:
                nearness = 1 - log2(1 + max(moment.began - ts, 0) / NEARNESS_UNIT_S) / DOUBLINGS
            else:
                nearness = JUST_AFTER / (1 + (ts - moment.at) / NEARNESS_UNIT_S)
            nearness *= FOR_OTHER_NODE if node and moment.node not in (None, node) else 1
            best = max(best, nearness * (1 if abs(moment.at - self.onset) <= 1 else FOR_OTHER_MOMENT))
        return best


def focus_on_incident(
    store: Store, incident: Incident, findings: Sequence[Finding], incidents: Sequence[Incident] = ()
) -> Focus | None:
    """Return the focus on an incident, given all findings and incidents of its cluster; None if it has no time."""
    by_id = {finding.id: finding for finding in findings}
    own = [by_id[name] for name in incident.findings if name in by_id]
    chosen = _choose_findings(incident, own)
    subjects = [subject for finding in chosen if (subject := describe_subject(store, finding))]
    outages = sorted(incident.outages, key=lambda row: row.began)
    ordered = _list_moments(subjects, outages)
    if not ordered:
        return None
    lasting = _list_lasting(ordered[0].at, incident, by_id, incidents)
    failed = dict.fromkeys(strip_instance(name) for finding in chosen for name in finding.resources)
    focus = Focus(
        tuple(ordered),
        max(unknown_first(incident.recovered or incident.ended), ordered[-1].at) + OUTPUT_DELAY_S,
        frozenset((*incident.nodes, *filter(None, (finding.node for finding in lasting)))),
        (*chosen, *lasting),
        tuple(subject for subject in subjects if subject.is_operation or subject.finding.daemon),
        tuple(failed),
        tuple(dict.fromkeys(row.resource for row in outages if row.resource not in failed)),
        tuple(absence for absence in incident.absences if not absence.is_planned),
        _list_spans(other for other in incidents if other.id != incident.id),
        tuple(Moment(finding.at, finding.at, finding.node) for finding in lasting if finding.at is not None),
    )
    return _add_failures(store, focus, by_id.get(incident.root), by_id.get(incident.headline), own)


def _list_moments(subjects: Iterable[Subject], outages: Sequence[Row]) -> list[Moment]:
    moments = {*map(_locate_failure, subjects), *map(_locate_outage, outages[:MAX_OUTAGES])}
    return sorted(moments, key=lambda moment: (moment.at, moment.began, moment.node or ""))


def _list_spans(incidents: Iterable[Incident]) -> tuple[Span, ...]:
    return tuple((incident.began, incident.ended) for incident in incidents if incident.began and incident.ended)


def _add_failures(
    store: Store, focus: Focus, root: Finding | None, headline: Finding | None, findings: Sequence[Finding]
) -> Focus:
    if root is None:
        return focus
    failures = list_failures(store, (headline, root), findings, identify_other_fault(root))
    quotes = (finding.quote for finding in findings if finding.quote and finding.severity != "info")
    return replace(focus, failures=tuple(failures), quotes=tuple(quotes), title=root.title)


def _choose_findings(incident: Incident, findings: Iterable[Finding]) -> list[Finding]:
    """Return the root, the headline and the gravest others; of those that are alike, the first."""

    def rank(finding: Finding) -> tuple[bool, int]:
        return finding.id not in (incident.root, incident.headline), -SEVERITIES.index(finding.severity or "info")

    kinds: dict[object, Finding] = {}
    for finding in sorted(findings, key=rank):
        if kinds and is_aside(finding):  # the crash of another program is a lead, and no moment of harm
            continue
        kinds.setdefault((finding.code, finding.node, finding.resources, finding.operation), finding)
    return [*kinds.values()][:MAX_FINDINGS]


def _list_lasting(
    onset: float, incident: Incident, by_id: Mapping[str, Finding], incidents: Iterable[Incident]
) -> list[Finding]:
    """Return the latest faults from before an incident that led to it, or from which the cluster had not recovered."""
    unmended = (
        other.root for other in incidents if other.is_open or is_at_or_after(other.recovered or other.ended, onset)
    )
    names = {*unmended, *find_with_causes(incident.findings, by_id)} - {*incident.findings}
    earlier = [by_id[name] for name in names if name in by_id and unknown_first(by_id[name].at) < onset]
    return sorted(earlier, key=lambda finding: (unknown_first(finding.at), finding.id))[-MAX_LASTING:]


def _locate_outage(outage: Row) -> Moment:
    is_bounded = outage.earliest is not None and outage.began - outage.earliest <= LONGEST_UNCERTAINTY_S
    return Moment(outage.earliest if is_bounded else outage.began, max(outage.began, outage.latest), outage.source)


def focus_on_span(
    since: float, until: float, incidents: Iterable[Incident] = (), findings: Sequence[Finding] = ()
) -> Focus:
    """Return the focus on a time range, whose middle counts most; the `findings` have no time of their own."""
    middle = (since + until) / 2
    moments = (
        Moment(middle, middle),
        Moment(min(since + LEAD_UP_S, middle + 2), max(middle + 2, until - OUTPUT_DELAY_S)),
    )
    nodes = frozenset(filter(None, (node for finding in findings for node in (finding.node, *finding.nodes))))
    resources = tuple(dict.fromkeys(name for finding in findings for name in finding.resources))
    troubled = tuple(span for span in _list_spans(incidents) if span[1] < since)
    return Focus(moments, until, nodes, tuple(findings), resources=resources, troubled=troubled)


def _locate_failure(subject: Subject) -> Moment:
    finding = subject.finding
    at = subject.until - OUTPUT_DELAY_S if is_operation(finding) else finding.at or subject.until
    has_run = is_operation(finding) and finding.operation != "monitor"
    return Moment(min(subject.began, at) if has_run else at, at, finding.node)
