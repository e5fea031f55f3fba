"""What the sources of suspects know of a failure, be it that of a resource, a daemon, a link or a node."""

from collections.abc import Sequence
from dataclasses import replace
from functools import cached_property
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.causes.questions import Case, WhyFailed
from pcmklog.incidents.causes.timeouts import find_interval
from pcmklog.incidents.claims.base import Support, cite
from pcmklog.incidents.failures import footprints
from pcmklog.incidents.failures.agent_lines import find_agent_name, guess_software, is_of_agent, read_meaning
from pcmklog.incidents.failures.concern import Concern
from pcmklog.incidents.failures.errors import Error, describe_error
from pcmklog.incidents.failures.footprints import Need
from pcmklog.incidents.failures.harm import Harm, Kind, Success
from pcmklog.incidents.failures.line_ties import load_vocabulary
from pcmklog.incidents.failures.ranking import Telling
from pcmklog.incidents.failures.reasons import classify_reason, is_failed_launch
from pcmklog.incidents.failures.successes import find_good_peer, list_daemon_successes, list_operation_successes
from pcmklog.incidents.failures.tied_lines import ERROR_LEVELS
from pcmklog.model import Event, Finding, Line
from pcmklog.parsers import daemons
from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import Software, find_software
from pcmklog.parsers.software.meanings import LineMeaning
from pcmklog.rules.advice.arguments import Arguments, EvidenceEvents
from pcmklog.state.config.properties import find_maintenance
from pcmklog.state.placement.history import find_input
from pcmklog.state.resources import failures
from pcmklog.store import Store

NOT_TRIED = ("unit.dependency_failed", "unit.job_failed", "unit.job_deleted")
FAILED_STARTS = ("unit.start_failed", "unit.dependency_failed", "corosync.config_error", "corosync.start_failed")


class Failure:
    """A failure with its errors, its needs and its history; each is looked up when a source first asks.

    It `has_spoken` if the first of its `errors` says why it failed.
    """

    def __init__(self, case: Case, question: WhyFailed, *, has_spoken: bool = False) -> None:
        self.case, self.store = case, case.store
        self.subject, self.lines, self.has_spoken = question.subject, question.lines, has_spoken or question.has_cause
        self.finding, self.is_operation = self.subject.finding, self.subject.is_operation
        self.node, self.at, self.operation = self.finding.node, self.finding.at, self.finding.operation

    @cached_property
    def events(self) -> list[Event]:
        """The events that prove its finding."""
        return [*self.store.known({proof for proof in self.finding.evidence if isinstance(proof, int)}).values()]

    @cached_property
    def unit(self) -> str | None:
        """The daemon of the cluster that failed, by its unit."""
        is_of_daemon = not self.finding.resources and self.finding.severity != "info" and self.node
        return _name_failed_unit(self.finding, self._own_events) if is_of_daemon else None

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

    def cite_element(self, element: str) -> Support:
        """Return the support of an element of that configuration."""
        saved = find_input(self.store, self.at) or find_input(self.store)
        line = self.cib.line_of(element) if self.cib else 0
        return cite("inferred", Line(saved.source, line or 1) if saved else None, None, self.node)

    @cached_property
    def resource(self) -> Resource | None:
        """The definition of the resource that failed."""
        return self.cib.resources.get(self.name) if self.is_operation and self.cib else None

    @cached_property
    def mounts(self) -> list[footprints.Mount]:
        """The file systems that the cluster mounts."""
        return footprints.list_mounts(self.cib) if self.is_operation and self.cib else []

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
            return [*said, self._quote] if self._quote is not None else said
        own = (event for event in self._own_events if not event.kind.startswith("unit.") and self.unit)
        logged = [event.text for event in own if event.level in ERROR_LEVELS or event.kind == "process.fork_failed"]
        return [*said, *logged] if self.has_spoken else [*logged, *said]

    @cached_property
    def _quote(self) -> str | None:
        """The words in the finding of its operation, unless they are a conclusion or concern something else."""
        quote = self.finding.quote
        if self.has_spoken and self.lines and is_failed_launch(self.lines[0].line.message):
            return None
        is_own = not quote or any(told.is_cause and quote in told.line.message for told in self.lines)
        return quote if is_own or not Concern(self.store, self.subject).rejects(quote) else ""

    @cached_property
    def error(self) -> Error:
        """The things that its errors name."""
        return describe_error(self.subject, self.errors, self.lines[0].line.ts if self.lines else None)

    @cached_property
    def utterances(self) -> list[Utterance]:
        """Those of its errors that have a meaning."""
        agent = self.resource.agent if self.resource else self.subject.agent_name
        if not self.is_operation:
            return []
        return list_utterances(self.store, replace(self.finding, quote=self._quote or ""), self.lines, agent)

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
    def last_good_monitor(self) -> float | None:
        """The earliest time at which the last good monitor before a failed one may have run."""
        is_monitor = self.operation == "monitor" and self.result
        if not (is_monitor and self.result):
            return None
        interval_s = find_interval(self.case, self.result) + ROUNDING_S
        paused = find_maintenance(self.store, self.at - interval_s)  # no monitor runs then
        return (paused.ts if paused else self.at) - interval_s

    @cached_property
    def good_peer(self) -> str | None:
        """Another node on which it has worked."""
        if not (self.unit and self.is_failed_start):
            return find_good_peer(self.store, self.subject)
        return next((one.node for one in self._starts if one.node != self.node), None)

    @cached_property
    def outline(self) -> Harm:
        """Its harm with the times and places at which it started well, but without needs and errors."""
        kind: Kind = "start" if self.operation in ("start", "promote", "probe") or self.is_failed_start else "run"
        return Harm(
            kind=kind,
            name=self.name or "The cluster",
            nodes=(self.node or "",),
            at=self.at,
            alive=self.last_good_monitor,
            successes=self._starts,
        )

    def list_starts(self, node: str | None) -> list[float]:
        """Return when it had started before it failed, on a node or on any; without a time if before the logs."""
        return [one.at for one in self._starts if node in (None, one.node) and one.at < self.at]

    @cached_property
    def _starts(self) -> list[Success]:
        if self.unit:
            return list_daemon_successes(self.store, self.unit, "start", self.case.by_id.values())
        return list_operation_successes(self.store, self.name, "start")

    @cached_property
    def _own_events(self) -> list[Event]:
        return [event for event in self.events if event.node == self.node]


def _name_failed_unit(finding: Finding, events: Sequence[Event]) -> str | None:
    """Return the daemon that failed, by its unit; that of a failed dependency, and not the one that waited for it."""
    failed = [one for one in events if one.kind.startswith("unit.") and one.kind not in NOT_TRIED]
    units = (one.fields.get("unit", "").removesuffix(".service") for one in failed)
    writers = (one.daemon for one in events if one.level in ERROR_LEVELS or one.kind in FAILED_STARTS)
    programs = (name for one in (finding.daemon, *writers) if one for name in (one, daemons.get_family(one)))
    return next((name for name in (*units, *programs) if name in footprints.load_footprints()["daemon"]), None)


# ---------------------------------------------------------------------- lines with a meaning
# The lines of a failed operation that have a meaning, with the agent that they belong to.


class Utterance(NamedTuple):
    """A line of an `agent` or of its service, or the reason that the cluster recorded for the result."""

    text: str
    meaning: LineMeaning
    agent: str
    proof: int | Line | None
    at: float | None

    @property
    def software(self) -> Software:
        """What the file of the agent says."""
        return find_software(self.agent)


def list_utterances(store: Store, finding: Finding, lines: Sequence[Telling], agent: str = "") -> list[Utterance]:
    """Return what has a meaning other than noise, the most telling first; the `agent` is looked up unless given."""
    own = [one.line for one in lines if one.is_cause]
    said = [(line.message, is_of_agent(line.program), line.proof, line.ts) for line in own]
    agent = agent or find_agent_name([*(line.program for line in own), finding.quote])
    agent = agent or Arguments(EvidenceEvents(store, [finding]), finding).get("agent") or ""
    software = find_software(agent) if agent or not finding.quote else guess_software(finding.quote)
    is_wording = not load_vocabulary("results").search(finding.quote)  # else it is the cluster's name of a result
    quoted = [(finding.quote, is_wording, next(iter(finding.evidence), None), finding.at)] if finding.quote else []
    return [
        Utterance(text, meaning, agent or software.name, proof, at)
        for text, is_agent, proof, at in (*said, *quoted)
        if (meaning := read_meaning(software, text, is_of_agent=is_agent)) and meaning.means != "noise"
    ]
