"""What the sources of suspects know of a failure, be it that of a resource, a daemon, a link or a node."""

from __future__ import annotations

from functools import cached_property
from math import inf

from pcmklog.incidents.diagnosis.questions import SLACK_S, Case, WhyFailed
from pcmklog.incidents.diagnosis.timeouts import find_interval
from pcmklog.incidents.failures import footprints
from pcmklog.incidents.failures.errors import Error, describe_error
from pcmklog.incidents.failures.footprints import Need
from pcmklog.incidents.failures.history import (
    FAILED_STARTS,
    Breakdown,
    find_good_peer,
    find_last_start,
    name_failed_unit,
    trace_daemon,
    trace_resource,
)
from pcmklog.incidents.failures.ranking import ERROR_LEVELS
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.model import Event
from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.resources import failures
from pcmklog.state.resources.tables import list_runs


class Failure:
    """A failure with its errors, its needs and its history; each is looked up when a source first asks.

    It `has_spoken` if the first of its `errors` says why it failed.
    """

    def __init__(self, case: Case, question: WhyFailed, *, has_spoken: bool = False) -> None:
        self.case, self.store = case, case.store
        self.subject, self.lines, self.has_spoken = question.subject, question.lines, has_spoken or question.has_cause
        self.finding, self.is_operation = self.subject.finding, self.subject.is_operation
        self.node, self.at, self.operation = self.finding.node, self.finding.at or 0.0, self.finding.operation

    @cached_property
    def events(self) -> list[Event]:
        """The events that prove its finding."""
        return [*self.store.known({proof for proof in self.finding.evidence if isinstance(proof, int)}).values()]

    @cached_property
    def unit(self) -> str | None:
        """The daemon of the cluster that failed, by its unit."""
        is_of_daemon = not self.finding.resources and self.finding.severity != "info" and self.node
        return name_failed_unit(self.finding, self._own_events) if is_of_daemon else None

    @property
    def is_failed_start(self) -> bool:
        """Whether a daemon did not come up."""
        return bool(self.unit) and any(event.kind in FAILED_STARTS for event in self._own_events)

    @cached_property
    def name(self) -> str:
        """The resource or the daemon that failed; empty for a node or a link."""
        if self.is_operation:
            return strip_instance(self.finding.resources[0])
        return str(footprints.load_footprints()["daemon"][self.unit]["title"]) if self.unit else ""

    @cached_property
    def cib(self) -> Cib | None:
        """The configuration of that time."""
        return self.case.load_cib(self.at)

    @cached_property
    def resource(self) -> Resource | None:
        """The definition of the resource that failed."""
        return self.cib.resources.get(self.name) if self.is_operation and self.cib else None

    @cached_property
    def result(self) -> failures.Failure | None:
        """The result of the failed operation."""
        own = (row for row in failures.find_failures(self.store) if set(row.events) & set(self.finding.evidence))
        return next(own, None) if self.is_operation else None

    @cached_property
    def errors(self) -> list[str]:
        """What it said, the most telling first."""
        said = [telling.line.message for telling in self.lines]
        if self.is_operation:
            return [*said, self.finding.quote]
        own = (event for event in self._own_events if not event.kind.startswith("unit.") and self.unit)
        logged = [event.text for event in own if event.level in ERROR_LEVELS]
        return [*said, *logged] if self.has_spoken else [*logged, *said]

    @cached_property
    def error(self) -> Error:
        """The things that its errors name."""
        return describe_error(self.subject, self.errors, self.lines[0].line.ts if self.lines else None)

    @cached_property
    def reason(self) -> str | None:
        """The class of the reason that it gave."""
        return found.name if self.has_spoken and (found := classify_reason(self.errors[0])) else None

    @cached_property
    def needs(self) -> list[Need]:
        """What it needs on its node."""
        if self.resource:
            return [*footprints.list_resource_needs(self.store, self.resource, self.node)]
        return [*footprints.list_daemon_needs(self.store, self.unit, self.node)] if self.unit else []

    @cached_property
    def breakdown(self) -> Breakdown | None:
        """How it went from its last good start to its first failure; None if it has never worked."""
        if self.is_operation:
            return trace_resource(self.store, self.finding, self.errors, has_spoken=self.has_spoken)
        return (
            trace_daemon(self.store, self.finding, self.unit, self.errors)
            if self.unit and self.is_failed_start
            else None
        )

    @cached_property
    def last_good_monitor(self) -> float | None:
        """The earliest time at which the last good monitor before a failed one may have run."""
        is_monitor = self.operation == "monitor" and self.result
        return self.at - find_interval(self.case, self.result) - SLACK_S if is_monitor and self.result else None

    @cached_property
    def good_peer(self) -> str | None:
        """Another node on which it has worked."""
        if not (self.unit and self.is_failed_start):
            return find_good_peer(self.store, self.subject)
        peers = (row.name for row in self.store.table("node") if row.name != self.node)
        return next((peer for peer in peers if find_last_start(self.store, self.unit, peer, -inf, inf) > -inf), None)

    def list_starts(self, node: str | None) -> list[float]:
        """Return when it had started before it failed, on a node or on any; without a time if before the logs."""
        if self.unit:
            return [find_last_start(self.store, self.unit, self.node or "", -inf, self.at)]
        runs = (run for run in list_runs(self.store) if run.resource == self.name and node in (None, run.node))
        return [began for run in runs if (began := run.since or -inf) < self.subject.began]

    @cached_property
    def _own_events(self) -> list[Event]:
        return [event for event in self.events if event.node == self.node]
