"""Ask whom an error concerns: this resource, this node and this run, and not a time in which all is well.

A class of errors, the meaning of an agent's line and a known problem each read only the words of a line.  So they get
their lines from here.  An objection needs a witness: where the logs show no other run, a line counts as the failure's.
"""

from collections.abc import Iterator, Mapping, Sequence
from enum import Enum, auto
from functools import cached_property
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_at_or_after
from pcmklog.common.windows import BASELINE_S, LONGEST_SEARCH_S, OUTPUT_DELAY_S, ROUNDING_S, SAME_MOMENT_S
from pcmklog.incidents.failures.agent_lines import is_of_agent, read_meaning
from pcmklog.incidents.failures.line_ties import AGENT, Tie, load_vocabulary, read_tied_range
from pcmklog.incidents.failures.reasons import OF_WHOLE_NODE, classify_reason, is_failed_launch, is_unrun_command
from pcmklog.incidents.failures.subjects import Subject, find_beginning, find_false_starts, load_results
from pcmklog.incidents.failures.tied_lines import (
    ERROR_LEVELS,
    NEXT_SECOND_S,
    ROUTINE_LEVELS,
    is_fatal,
    is_of_run,
    is_warning,
    read_tied_lines,
    reports_trouble,
    shape_line,
)
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.meanings import LineMeaning
from pcmklog.state.fact import Fact
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.host.logs.routine import Routine
from pcmklog.state.resources.complaints import find_first_error, is_from_success
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.operations import select_operations
from pcmklog.store import Store

LOG_JITTER_S = 0.005  # by which two programs that log with fractions of a second may overtake each other
MONITOR_PAUSE_S = 3.0  # the least time without a line between two runs of a recurring monitor
MAX_OUTPUT = 400
OUTPUT = "stage = 'output' and list_contains(?, resource) and ts between ? and ?"
RESULTS = "stage = 'result' and kind <> 'resource.cancelled' and resource = ? and node = ? and ts between ? and ?"
RELAYED_TASK = compile_lazily(r"_(?P<task>start|stop|monitor|[a-z]+mote)_(?P<interval>\d+)$")
OF_WHOLE_SERVICE = (*OF_WHOLE_NODE, "damaged data", "address in use", "address missing")
"""The classes of errors that harm a service whoever met them, and although it went on."""


class Objection(Enum):
    """Why a line that is tied to a failure may not be its reason; with the first four it is not even a clue."""

    NOISE = auto()  # its agent is known to log it when all is well
    RECOVERY = auto()  # it comes from the stop or the restart that followed
    CONCLUSION = auto()  # the agent could not run a command, and took that for a failed test
    CLIENT = auto()  # it is about the request of a client
    OTHER_RESOURCE = auto()  # the agent of another resource wrote it
    OTHER_RUN = auto()  # the agent wrote it in an earlier operation that went well, such as a probe
    SURVIVED = auto()  # its process went on
    BLIND_PROBE = auto()  # the probe went on without a file that its tests need
    GOOD_RUN = auto()  # such a line also came in a good run, before good monitors, or on a healthy peer
    QUIET_TIMES = auto()  # it also came in the time before, which does not show that it is harmless


class AgentRun(NamedTuple):
    """The time in which an agent may have written the lines of one operation."""

    task: str
    began: float
    ended: float
    is_good: bool
    is_coarse: bool  # its result has whole seconds

    def covers(self, line: LogLine) -> bool:
        """Return whether a line may be of it: by its time, and by the operation that relayed output names."""
        if named := RELAYED_TASK.search(line.program):  # it is logged beside the result
            task = "probe" if named.group("task", "interval") == ("monitor", "0") else named["task"]
            return task == self.task and self.began <= line.ts <= self.ended + NEXT_SECOND_S
        slack_s = NEXT_SECOND_S if self.is_coarse or line.ts % 1 == 0 else LOG_JITTER_S
        return self.began - slack_s <= line.ts <= self.ended + slack_s


class Concern:
    """The lines that are tied to a subject, and what speaks against each; `troubled` are the times of all faults."""

    def __init__(self, store: Store, subject: Subject, troubled: Sequence[float] = ()) -> None:
        self.subject, self._store, self._troubled = subject, store, troubled
        self.ties, self._tied = read_tied_lines(store, subject)
        self._finding, self._failed = subject.finding, subject.until - OUTPUT_DELAY_S
        self._span = subject.since - NEXT_SECOND_S, subject.until + OUTPUT_DELAY_S
        self._resource = strip_instance(self._finding.resources[0]) if subject.is_operation else ""

    def list_lines(self) -> list[tuple[LogLine, Tie]]:
        """Return the tied lines that may at least be clues."""
        return [(line, tie) for line, tie in self._tied if not self._find_irrelevance(line)]

    def list_own_lines(self) -> list[LogLine]:
        """Return the tied lines without the errors that concern something else."""
        errors = (one for one in self._tied if reports_trouble(one[0]))
        foreign = {line for line, tie in errors if self._find_irrelevance(line) or self._find_other_owner(line, tie)}
        return [line for line, _ in self._tied if line not in foreign]

    def find_objection(self, line: LogLine, tie: Tie) -> Objection | None:
        """Return the strongest objection to a tied line; None if nothing speaks against it."""
        if objection := self._find_irrelevance(line) or self._find_other_owner(line, tie):
            return objection
        is_old = self._usual.is_in_quiet_times(shape_line(line)).is_yes
        if self.is_in_good_runs(line).is_yes or self._is_tolerated(line, is_old=is_old):
            return Objection.GOOD_RUN
        return Objection.QUIET_TIMES if is_old else None

    def rejects(self, text: str) -> bool:
        """Return whether a quotation is known only from lines that are not the reason of the failure."""
        own = [(line, tie) for line, tie in self._tied if text and line.message and _is_same_text(text, line.message)]
        return bool(own) and all(self.find_objection(*one) not in (None, Objection.QUIET_TIMES) for one in own)

    def is_in_good_runs(self, line: LogLine) -> Fact:
        """Answer whether a good run of the operation has a line of this shape."""
        return self._usual.is_in_good_runs(shape_line(line), line.program)

    @cached_property
    def meanings(self) -> Mapping[LogLine, LineMeaning]:
        """The meanings of the lines of an agent and its service."""
        lines = (line for line, tie in self._tied if tie is not Tie.NAMESAKE and self.subject.is_operation)
        return {line: meaning for line in lines if (meaning := self._read_meaning(line))}

    def _read_meaning(self, line: LogLine) -> LineMeaning | None:
        """Return the meaning of a line; a general form needs an error of an agent, unless it is that of noise."""
        software, is_agent = self.ties.software, is_of_agent(line.program)
        meaning = read_meaning(software, line.message, is_of_agent=is_agent and _may_be_error(line))
        if meaning is None and is_agent and not _may_be_error(line) and reports_trouble(line):
            general = read_meaning(software, line.message)
            return general if general and general.means == "noise" else None
        return meaning

    # ------------------------------------------------------------------ this resource, and this run?

    def _find_irrelevance(self, line: LogLine) -> Objection | None:
        if not self.subject.is_operation:
            return None
        if (meaning := self.meanings.get(line)) and meaning.means == "noise":
            return None if line in self._probe_lacks else Objection.NOISE
        if self._is_of_recovery(line, meaning):
            return Objection.RECOVERY
        if self._is_conclusion(line):
            return Objection.CONCLUSION
        return Objection.CLIENT if self._is_about_client(line) else None

    def _find_other_owner(self, line: LogLine, tie: Tie) -> Objection | None:
        if not self.subject.is_operation:
            return None
        if tie is Tie.NAME and AGENT.fullmatch(line.program):
            return Objection.OTHER_RESOURCE
        if self._find_good_run(line) or line in self._good_monitor_lines:
            return Objection.OTHER_RUN
        if self._is_blind_probe(line):
            return Objection.BLIND_PROBE
        return Objection.SURVIVED if self._is_survived(line) else None

    def _is_of_recovery(self, line: LogLine, meaning: LineMeaning | None) -> bool:
        """Return whether a line comes from what the cluster did about the failure.

        A service may log its reason late, so an error of a known class still counts, unless the recovery led to it.
        """
        if self._finding.operation == "stop":  # a copy that was demoted has no primary to follow
            signs = (one for one in self.ties.software.replication.get("sign", ()) if one["shows"] == "behind")
            return any(text in line.message for one in signs for text in one.get("lines", ()))
        if (run := self._find_good_run(line)) and run.began >= self._failed - NEXT_SECOND_S and run.task == "stop":
            return True
        is_late = line.ts >= self._requests["stop"] + NEXT_SECOND_S
        if is_late or line.ts > self._stopped:
            reason = classify_reason(line.message)
            meets_old_copy = reason is not None and reason.name == "address in use" and line.ts > self._stopped
            if meets_old_copy or (is_late and reason is None):
                return True
        is_symptom = meaning is not None and meaning.means == "symptom" and not is_of_agent(line.program)
        if not (is_symptom and self._finding.operation == "monitor" and self.subject.software.is_database):
            return False
        return line.ts + (line.ts % 1 == 0) > min(self._requests.values())

    @cached_property
    def _requests(self) -> Mapping[str, float]:
        """When the cluster answered the failure with a demotion, and with a stop."""
        node, until = self._finding.node, self.subject.until
        found = {task: find_beginning(self._store, self._resource, task, node, until) for task in ("demote", "stop")}
        return {task: inf if ts is None or ts < self._failed else ts for task, ts in found.items()}

    @cached_property
    def _stopped(self) -> float:
        """When the stop after a failed monitor ended."""
        if self._finding.operation != "monitor":
            return inf
        results = load_results(self._store).get_results(self._finding.resources[0], self._finding.node)
        return next((row.ts for row in results if row.task == "stop" and row.ts >= self._failed), inf)

    def _find_good_run(self, line: LogLine) -> AgentRun | None:
        """Return the operation that went well in which the agent wrote a line, unless a failed one may have it."""
        if not self._is_of_own_agent(line):
            return None
        runs = [run for run in self._runs if run.covers(line)]  # its pid may be that of `logger`, and tells nothing
        return runs[-1] if runs and all(run.is_good for run in runs) else None

    def _is_of_own_agent(self, line: LogLine) -> bool:
        agent = AGENT.fullmatch(line.program)
        return agent is not None and strip_instance(agent["resource"] or agent["owner"]) == self._resource

    @cached_property
    def _runs(self) -> list[AgentRun]:
        """The operations of the resource on its node around the failure; none if that has no result of its own."""
        store, node, runs = self._store, self._finding.node, []
        for row in select_operations(store, RESULTS, self._resource, node, *self._span):
            is_failure = row.task == self._finding.operation and abs(row.ts - self._failed) <= NEXT_SECOND_S
            is_absent = row.task == "probe" and row.result == "not running"
            is_good = (row.ok or is_absent) and not is_failure and row.event not in find_false_starts(store)
            began = None if row.task == "monitor" else find_beginning(store, self._resource, row.task, node, row.ts)
            if not is_good or began is not None:
                runs.append(AgentRun(row.task, -inf if began is None else began, row.ts, is_good, row.is_coarse))
        return runs if any(not run.is_good for run in runs) else []

    @cached_property
    def _good_monitor_lines(self) -> set[LogLine]:
        """What the agent logged in the runs of a recurring monitor before the one that failed; those have no result."""
        if self._finding.operation != "monitor" or not self._runs or is_excerpt(self._store):
            return set()
        results = select_operations(self._store, RESULTS, self._resource, self._finding.node, *self._span)
        failures = [row for row in results if not row.ok and row.ts <= self._failed + NEXT_SECOND_S]
        if not failures or failures[0].ts < self._failed - NEXT_SECOND_S or failures[0].timed_out:
            return set()
        pause_s = max(MONITOR_PAUSE_S, (failures[0].interval or 0.0) - NEXT_SECOND_S)
        own = [line for line, _ in self._tied if line.pid and line.ts <= self._failed and self._is_of_own_agent(line)]
        ends = {line.pid: line.ts for line in own}
        last = min((line.ts for line in own if line.pid == own[-1].pid), default=-inf)
        return {line for line in own if ends[line.pid] < last - pause_s and not self._harms_service(line)}

    def _is_about_client(self, line: LogLine) -> bool:
        """Return whether a server complains of one client, at a time at which the agent complains of nothing."""
        client = load_vocabulary("client").search(line.message)
        is_of_client = client["address"] not in self.subject.names if client else self._is_refused_login(line)
        if is_of_agent(line.program) or not is_of_client or self._harms_service(line):
            return False
        if self.subject.is_unit:  # systemd checks the process, and sends no request
            return True
        is_near = abs(line.ts - self._failed) <= NEXT_SECOND_S * 2  # the agent may connect to the address of its node
        return not (is_near or any(abs(line.ts - ts) <= NEXT_SECOND_S for ts in self._agent_errors))

    def _is_refused_login(self, line: LogLine) -> bool:
        """Return whether a running database refused a login; it need not say from where."""
        is_serving = self._finding.operation == "monitor" and self.subject.software.is_database
        return is_serving and (reason := classify_reason(line.message)) is not None and reason.name == "login refused"

    @cached_property
    def _agent_errors(self) -> list[float]:
        return [line.ts for line, _ in self._tied if self._is_of_own_agent(line) and reports_trouble(line)]

    def _is_conclusion(self, line: LogLine) -> bool:
        """Return whether the agent said a line after a command did not run; its output has no time of its own."""
        if not self._is_of_own_agent(line) or _reports_unrun_command(line):
            return False
        return any(
            line.ts >= one.ts - NEXT_SECOND_S or RELAYED_TASK.search(one.program) for one in self._unrun_commands
        )

    @cached_property
    def _unrun_commands(self) -> list[LogLine]:
        """The lines of the failed run on a command that could not be executed, unless that is usual."""
        lines = (one for one in self._tied if self._is_of_own_agent(one[0]) and _reports_unrun_command(one[0]))
        return [line for line, tie in lines if is_of_run(line, self.subject) and not self.find_objection(line, tie)]

    def _is_blind_probe(self, line: LogLine) -> bool:
        """Return whether a line is a lack that the failed probe put up with, or an error without a class after it."""
        if not (self._probe_lacks and self._is_of_own_agent(line)):
            return False
        return line in self._probe_lacks or (line.ts >= self._probe_lacks[0].ts and not classify_reason(line.message))

    @cached_property
    def _probe_lacks(self) -> list[LogLine]:
        """The files that a probe missed before it failed; one that goes well may miss them too."""
        noise = (line for line, meaning in self.meanings.items() if meaning.means == "noise")
        own = (line for line in noise if self._finding.operation == "probe" and self._is_of_own_agent(line))
        return [line for line in own if classify_reason(line.message) and "probe" in line.message]

    def _is_survived(self, line: LogLine) -> bool:
        """Return whether a process completed its startup after a line, or worked on between a warning and an error."""
        if not reports_trouble(line) or is_fatal(line) or self._harms_service(line):
            return False
        writer = line.program, line.pid
        ready, worked_on = self._progress.get(writer, (-1, -1))
        return self._places[line] < max(ready, worked_on if is_warning(line) else -1)

    @cached_property
    def _places(self) -> Mapping[LogLine, int]:
        return {line: place for place, (line, _) in enumerate(self._tied)}

    @cached_property
    def _progress(self) -> Mapping[tuple[str, int | None], tuple[int, int]]:
        """For each process, the place of the line that calls it ready, and of its last work before its first error."""
        ready, worked, failed = dict[tuple[str, int | None], int](), dict[tuple[str, int | None], int](), set()
        for place, (line, _) in enumerate(self._tied):
            writer = line.program, line.pid
            if line.ts > self._failed or line.program == "systemd":
                continue
            if line.level in ERROR_LEVELS:
                failed.add(writer)
            elif load_vocabulary("ready").search(line.message) and not reports_trouble(line):
                ready[writer] = place
            elif line.level in ROUTINE_LEVELS and writer not in failed and not reports_trouble(line):
                worked[writer] = place
        return {one: (ready.get(one, -1), worked.get(one, -1) if one in failed else -1) for one in {*ready, *failed}}

    def _harms_service(self, line: LogLine) -> bool:
        """Return whether an error is a reason whenever it comes: by its class, or by the file of the service."""
        reason = classify_reason(line.message)
        return (reason is not None and reason.name in OF_WHOLE_SERVICE) or is_decisive(self.meanings.get(line))

    # ------------------------------------------------------------------ also when all is well?

    def _is_tolerated(self, line: LogLine, *, is_old: bool) -> bool:
        """Return whether an error came with good monitors, on a healthy peer, or in a good operation of the agent."""
        if not (self.subject.is_operation and reports_trouble(line)) or is_excerpt(self._store):
            return False
        if is_fatal(line) or self._harms_service(line) or not self._runs:
            return False
        if is_of_agent(line.program):  # what a probe rightly misses may be just what the start lacks
            return not (line.level or classify_reason(line.message)) and shape_line(line) in self._good_output
        if is_old and self._finding.operation == "monitor":
            return True
        times = self._lines_of_healthy_peers.get((line.program, shape_line(line)), ())
        return line.program not in ("kernel", "systemd") and any(ts != line.ts for ts in times)  # else a shared log

    @cached_property
    def _good_output(self) -> set[str]:
        """The shapes of what the agent printed in the operations around the failure that went well."""
        printed = (line for line, _ in self._tied if not line.level and not find_first_error([line.message]))
        return {shape_line(line) for line in printed if self._find_good_run(line)}

    @cached_property
    def _lines_of_healthy_peers(self) -> Mapping[tuple[str, str], Sequence[float]]:
        """When the nodes on which the resource never failed logged each shape, by program."""
        failures = (one for one in find_failures(self._store) if strip_instance(one.rsc) == self._resource)
        failed = {None, self._finding.node, *(one.node for one in failures)}
        found: dict[tuple[str, str], list[float]] = {}
        for node in (row.name for row in self._store.table("node") if row.name not in failed):
            for line in read_lines(self._store, node, self.subject.since, self.subject.until):
                if line.node == node and reports_trouble(line):
                    found.setdefault((line.program, shape_line(line)), []).append(line.ts)
        return found

    def _may_precede(self, line: LogLine, began: float) -> bool:
        """Return whether a line may be older than a good run, which can begin in the same second as the failure."""
        is_in_second_of_failure = line.node == self._finding.node and line.ts == self._failed // 1
        return line.ts < began or is_in_second_of_failure

    @cached_property
    def _usual(self) -> Routine:
        if is_excerpt(self._store):
            return Routine()
        good = [
            line
            for place, began, ended in self.subject.good_runs
            for line in read_tied_range(self._store, self.subject, place, began - ROUNDING_S, ended)
            if not (reports_trouble(line) and self._may_precede(line, began))  # a failure may have come just before
        ]
        shapes = {*map(shape_line, (*good, *self._good_monitor_lines))}
        quiet = {*map(shape_line, self._list_quiet())}
        return Routine(good=shapes, programs={line.program for line in good}, quiet=quiet)

    def _list_quiet(self) -> Iterator[LogLine]:
        """Yield the lines of the time before, if no fault was there, and those of the peers of a daemon or a node."""
        store, subject, node = self._store, self.subject, self._finding.node
        since = subject.since - BASELINE_S
        before = max(subject.since, min(subject.since + SAME_MOMENT_S, subject.finding.at))
        if not any(since <= at < before for at in self._troubled):  # else the fault may have been there already
            yield from read_lines(store, node, since, subject.since)
        if node and not subject.is_operation:  # an operation may fail on the peers for the same reason
            lines = read_lines(store, None, subject.since, subject.until)
            yield from (one for one in lines if one.node not in (node, None) and self.ties.find(one) is not Tie.WRITER)


def is_decisive(meaning: LineMeaning | None) -> bool:
    """Return whether the file of a service has a line as a reason, whatever its level and its words."""
    if meaning is None or meaning.entry.get("is_likely") or meaning.entry.get("anywhere"):
        return False
    return meaning.is_own or (meaning.means == "refusal" and bool(meaning.software))


def list_failed_output(store: Store, finding: Finding, since: float, until: float) -> list[int]:
    """Return the events of what the agent of a finding wrote to stderr, but not also in an operation that succeeded."""
    names = sorted({*map(strip_instance, finding.resources)})
    if not (names and store.has("process.said")):
        return []
    rows = select_operations(store, OUTPUT, names, until - LONGEST_SEARCH_S, until)
    own = [*store.known([row.event for row in rows if finding.node in (None, row.node)][-MAX_OUTPUT:]).values()]
    usual = {one.fields.get("text") for one in own if finding.operation and is_from_success(store, one)}
    return sorted(one.id for one in own if is_at_or_after(one.ts, since) and one.fields.get("text") not in usual)


def _is_same_text(quotation: str, message: str) -> bool:
    """Return whether a quotation is a part of a message, or the whole line that has it."""
    return quotation in message or quotation.removesuffix("]").rstrip().endswith(message)


def _reports_unrun_command(line: LogLine) -> bool:
    return is_unrun_command(line.message) or is_failed_launch(line.message)


def _may_be_error(line: LogLine) -> bool:
    return line.level in ERROR_LEVELS or (line.level not in (*ROUTINE_LEVELS, "warning") and reports_trouble(line))
