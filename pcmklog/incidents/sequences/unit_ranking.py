"""Rank the units that were starting or stopping at a failure by how likely it is that the failure concerns them.

The ranking only decides which units get a row of their own in the step table. It asserts nothing, so weak signals count
too, and the points only matter relative to each other.

For example, resource `app` fails to start during a boot while `vault.service` and `logrotate.service` are starting.
`vault.service` ranks first if the error mentions its port, or if it was up during each successful start of `app`.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from functools import cached_property
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import QUIET_MARGIN_S, ROUNDING_S
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.moves.statements import find_lines
from pcmklog.incidents.causes.questions import Case, WhyFailed
from pcmklog.incidents.causes.suspects.ordering.attempts import list_failed_beginnings
from pcmklog.incidents.causes.suspects.ordering.lacks import UsedThing, list_lacks, list_used_things, load_lacks
from pcmklog.incidents.causes.suspects.ordering.victims import FIRST_USE_S, Victim, describe_link, describe_victim
from pcmklog.incidents.failures.ranking import list_own_lines
from pcmklog.incidents.failures.subjects import describe_subject, find_beginning, is_operation
from pcmklog.incidents.failures.successes import list_operation_successes
from pcmklog.incidents.failures.tied_lines import reports_trouble
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.sequence_steps import TASKS, find_sequence
from pcmklog.state.host.boots.unit_order import PACEMAKER
from pcmklog.state.host.boots.unit_survey import list_unit_programs
from pcmklog.state.host.boots.unit_times import SequenceUnits, UnitTimes
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.store import Store

MAX_RUNS = 4  # good operations that are compared, the nearest first
STEM_LENGTH = 5
COMMON_WORDS = compile_lazily(
    r"start|stop|fail|error|serv|system|daemon|cluster|exit|time|status|resource|(?:the|for|and|not|with|from|was"
    r"|could|cannot|after|usr|s?bin|lib|var|etc|run|srv|opt|log|ocf|local|info|true|false)$"
)
PROVIDER = compile_lazily(
    r"(?i)database|\bdb\b|sql|redis|cache|queue|\bmq\b|broker|messag|mesh|licen[cs]|store|vault|token|ident|\bidm|ldap|sssd|kerberos|auth"
    r"|account|director|\block|registr|coordinat|discover|\bapi\b|backend|session|\bhsm\b|provision|config"
)
"""Words for what services commonly need, in addition to those of `lacks.toml`."""
HOUSEKEEPING = compile_lazily(
    r"(?i)backup|monitor|metric|exporter|telemetr|statist|inventor|scan|virus|malware|complian|audit|report|update"
    r"|upgrade|patch|clean|prune|rotat|\btrim|motd|banner|shipp|forwarder|collector|snmp|nrpe|zabbix|nagios|sensor"
    r"|\bcpu|power|print|firmware|hardware|\bipmi|\blldp|\bsmart|puppet|\bsalt|\bchef|ansible"
)


class GoodRun(NamedTuple):
    """A time in which the resource started or stopped well, with the units of that boot or shutdown."""

    units: SequenceUnits
    began: float
    ended: float


def find_victim(store: Store, incident: IncidentReport, node: str, resource: str, at: float) -> Victim | None:
    """Return what the diagnosis knows of the failure of a resource, or of the cluster software, nearest to a time."""
    on_node = [found for found in incident.findings if found.node == node and found.at is not None]
    if resource:
        on_node = [found for found in on_node if is_operation(found) and strip_instance(found.resources[0]) == resource]
    finding = min(on_node, key=lambda found: (found.severity == "info", abs((found.at or at) - at)), default=None)
    if finding is None or (subject := describe_subject(store, finding)) is None:
        return None
    case = Case(store, incident.incident, {found.id: found for found in incident.findings})
    failure = Failure(case, WhyFailed(subject, (*find_lines(case, subject),)))
    if victim := describe_victim(failure):
        return victim
    if not resource:
        return describe_link(failure, node, at)
    things = list_used_things(failure, failure.errors)
    return Victim(failure, resource, PACEMAKER, node, at, things, list_lacks(failure.errors))


class UnitRanking:
    """Weighs the units of a `failing` boot or shutdown, in which the failed operation began at `failing.at`."""

    def __init__(
        self, failing: SequenceUnits, good: Sequence[SequenceUnits], resource: str, victim: Victim | None
    ) -> None:
        self.store, self.node = failing.store, failing.sequence.node
        self.failing, self.good, self.resource, self.victim = failing, good, resource, victim
        self.ties = {tie.unit.key: tie for tie in victim.list_ties()} if victim else {}

    def rank(self, names: Sequence[str]) -> list[str]:
        """Return the units that matter, the most relevant one first."""
        kept = [name for name in names if not self.failing.steps[name].is_base_system or self._is_unusual(name)]
        words = {name: _list_stems(" ".join(self._list_texts(name))) for name in kept}
        counts = Counter(word for stems in words.values() for word in stems)

        def weigh(name: str) -> float:
            # A word that many units share says little about each of them.
            shared = sum(1 / counts[word] for word in words[name] & self._failure_words)
            return 3 * min(shared, 2) + sum(self._weigh_texts(name)) + sum(self._weigh_order(name))

        return sorted(kept, key=weigh, reverse=True)

    def find_shared_thing(self, name: str) -> UsedThing | None:
        """Return the path or address that both a unit and the failure mention."""
        tie = self.ties.get(name)
        return tie.thing if tie and tie.is_shown and tie.provided_name and tie.thing.kind != "device" else None

    def _is_unusual(self, name: str) -> bool:
        """Return whether a unit of the operating system is worth ranking.

        These are the session or scope in which the resource runs, and units that were up in each good sequence.
        """
        if name in self._started_with_resource:
            return name.endswith(".scope") or name.startswith("Session ")
        times = self.failing.times[name]
        if self.failing.is_startup and times.first > self.failing.at and times.began:
            return False  # the last jobs of a boot wait for any slow unit
        shares = [self._measure_share(name, run) for run in self._same_moments if name in run.units.times]
        return bool(shares) and min(shares) == 1 and not self.failing.steps[name].is_scheduled

    def _weigh_texts(self, name: str) -> Iterator[float]:
        """Yield the points for what a unit provides, according to its name, description, file and messages."""
        if tie := self.ties.get(name):
            yield 8 if tie.thing.is_in_error else 5
        title, *others = self._list_texts(name)
        if _list_stems(title) & self._failure_words:
            yield 1
        for text, weight in ((title, 1), (" ".join(others), 0.5)):
            if self.victim and any(re.search(lack.words, text, re.IGNORECASE) for lack in self.victim.lacks):
                yield 2 * weight
            if PROVIDER.search(text) or any(
                re.search(lack.words, text, re.IGNORECASE) for lack in load_lacks().values()
            ):
                yield 1.5 * weight
            if HOUSEKEEPING.search(text):
                yield -2 * weight
        if not self._answering_programs.isdisjoint(list_unit_programs(self.store, self.node, name)):
            yield 2.5

    def _weigh_order(self, name: str) -> Iterator[float]:
        """Yield the points for whether a unit was up at the failure, and during the operations that succeeded."""
        times = self.failing.times[name]
        # A resource that has once worked without a unit does not need it.  A monitor may just not have run then.
        weight = 3 if self.victim and self.victim.failure.operation == "monitor" else 10
        yield weight * min((self._measure_share(name, run) for run in self._good_runs), default=0)
        yield 2 * min((self._measure_share(name, run) for run in self._same_moments), default=0)
        if name in self._started_with_resource:
            yield 6
        # Either the unit reported readiness too early, or somebody has added the order since the failure.
        if self.failing.is_ordered(name) or any(_is_awaited(run.units, name) for run in self._good_runs):
            yield 3
        changed = times.ready or times.done or inf
        if self.failing.is_startup:
            yield from self._weigh_start(times, changed)
        else:
            yield from self._weigh_stop(times, changed)

    def _weigh_start(self, times: UnitTimes, up_at: float) -> Iterator[float]:
        if any(began > up_at + ROUNDING_S for began in self._failed_beginnings):
            yield -8  # the operation failed even when the unit was up
        if times.has_failed or up_at < self._first_complaint:
            yield -1.5
        if times.first > self.failing.at:
            yield -1
        yield 0.5 / (1 + abs(up_at - self.failing.at) / 30)  # nearness breaks ties, and counts half after 30 seconds

    def _weigh_stop(self, times: UnitTimes, down_at: float) -> Iterator[float]:
        if times.began is None:
            yield -2  # without a process or a command, its stop changes almost nothing
        # A service may refuse its clients from the beginning of a stop that is still under way.
        gone_at = down_at if down_at <= self._first_complaint else times.first
        delay = self._first_complaint - gone_at
        if delay >= -ROUNDING_S / 2:
            yield 3 / (1 + max(delay, 0))  # the sooner the first error followed, the more points

    def _list_texts(self, name: str) -> list[str]:
        """Return the name and description of a unit as one text, followed by its settings and messages."""
        surveyed = self.failing.surveyed.get(name)
        title = f"{name.removesuffix('.service').replace('-', ' ')} {self.failing.steps[name].description}"
        return [title, *(text.text for text in (surveyed.texts if surveyed else ()) if text.origin != "description")]

    def _measure_share(self, name: str, run: GoodRun) -> float:
        """Return the share of a good run, from 0 to 1, in which a unit was up."""
        if self.failing.times[name].ready:
            run.units.add_readiness(name)
        if (times := run.units.times.get(name)) is None:
            return 0.75  # it probably came before the logger, or went after it
        changed = inf if times.has_failed and self.failing.is_startup else times.ready or times.done or inf
        elapsed = min(max((changed - run.began) / max(run.ended - run.began, 0.001), 0), 1)
        return 1 - elapsed if self.failing.is_startup else elapsed

    def _list_runs(self, task: str) -> list[tuple[str, float, float]]:
        """Return the node, beginning and end of the nearest good operations of the resource."""
        successes = [one for one in list_operation_successes(self.store, self.resource, task) if one.at > -inf]
        nearest = sorted(successes, key=lambda success: abs(success.at - self.failing.at))
        return [
            (node, find_beginning(self.store, self.resource, task, node, ended) or ended, ended)
            for ended, node in nearest[: 4 * MAX_RUNS]
        ]

    @cached_property
    def _good_runs(self) -> list[GoodRun]:
        """The good operations in other boots or shutdowns, and those that followed the failure in the same boot."""
        failing, runs = self.failing, []
        for node, began, ended in self._list_runs(TASKS[failing.sequence.kind]):
            if node == self.node and failing.since <= ended <= failing.until:
                runs += [GoodRun(failing, began, ended)] if failing.is_startup and began > failing.at else []
            elif len(runs) < MAX_RUNS and (sequence := find_sequence(self.store, node, ended, failing.sequence.kind)):
                runs.append(GoodRun(SequenceUnits(self.store, sequence, began), began, ended))
        return runs

    @cached_property
    def _same_moments(self) -> list[GoodRun]:
        """For each good sequence, the resource's operation, or else the moment that corresponds to the failure."""
        runs = {run.units.sequence.id: run for run in self._good_runs}
        moments = ((units, units.sequence.began + self.failing.at - self.failing.sequence.began) for units in self.good)
        return [runs.get(units.sequence.id, GoodRun(units, at, at)) for units, at in moments]

    @cached_property
    def _started_with_resource(self) -> set[str]:
        """The units that appeared during the last start of a resource that is now stopped, such as a login session."""
        starts = [run for run in self._list_runs("start") if run[0] == self.node and run[2] < self.failing.at]
        if self.failing.is_startup or not starts:
            return set()
        steps = read_unit_changes(self.store, *starts[0], with_mounts=True)
        # A service or a mount with a longer start merely happened to finish then.
        return {step.name for step in steps if step.action == "starting" or not step.name.endswith(".service")}

    @cached_property
    def _answering_programs(self) -> set[str]:
        """The programs that broke their silence while the resource was starting."""
        programs: set[str] = set()
        for node, began, ended in self._list_runs("start")[:MAX_RUNS]:
            lines = read_lines(self.store, node, began - QUIET_MARGIN_S, ended)
            programs |= {line.program for line in lines} - {line.program for line in lines if line.ts < began}
        return programs

    @cached_property
    def _failed_beginnings(self) -> list[float]:
        failure = self.victim.failure if self.victim and self.resource else None
        return [began for began in list_failed_beginnings(failure) if began <= self.failing.until] if failure else []

    @cached_property
    def _first_complaint(self) -> float:
        """When the resource or its service first showed that something was missing."""
        if self.victim is None:
            return self.failing.at
        failure = self.victim.failure
        complaints = [line.ts for line in list_own_lines(self.store, failure.subject) if reports_trouble(line)]
        if failure.result and failure.result.timed_out:  # it probably hung from its beginning
            complaints.append(self.failing.at + FIRST_USE_S)
        return min([self.victim.at, *complaints])

    @cached_property
    def _failure_words(self) -> set[str]:
        texts = [self.resource]
        if self.victim:
            failure = self.victim.failure
            texts += (failure.subject.agent_name, *failure.errors, *(thing.value for thing in self.victim.things))
            texts += (line.message for line in list_own_lines(self.store, failure.subject))
            if resource := failure.resource:
                texts += (f"{name} {resource.parameters.text(name)}" for name in resource.parameters)
        return _list_stems(" ".join(texts))


def _is_awaited(units: SequenceUnits, name: str) -> bool:
    """Return whether systemd turned to Pacemaker directly after a slow unit, or to a unit directly after Pacemaker."""
    first, then = units.times.get(name), units.times.get(PACEMAKER)
    if not units.is_startup:
        first, then = then, first
    if first is None or then is None or first.done is None:
        return False
    return first.done - first.first > ROUNDING_S and 0 <= then.first - first.done <= ROUNDING_S


def _list_stems(text: str) -> set[str]:
    """Return the beginnings of the distinctive words of a text."""
    words = re.findall(r"[a-z]{3,}|\d{4,5}", text.lower())
    return {word[:STEM_LENGTH] for word in words if not COMMON_WORDS.match(word)}
