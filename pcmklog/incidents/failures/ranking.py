"""Find the lines that tell why something failed, without knowing the program that wrote them.

Only lines that are tied to the subject count.  One that reports trouble gets points for its tie, for being specific and
for coming first; it loses points if it only closes the failure, or if it is logged when all is well too.  What a node
logs day after day is no clue.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from math import inf
from typing import NamedTuple

from pcmklog.incidents.failures.agent_lines import is_of_agent, read_meaning
from pcmklog.incidents.failures.line_ties import (
    AGENT,
    Tie,
    TieFinder,
    find_boot_end,
    find_ties,
    is_of_cluster,
    load_vocabulary,
    names_any,
    read_tied_range,
    unwrap,
)
from pcmklog.incidents.failures.reasons import classify_reason, is_failed_launch, lacks_pid_file
from pcmklog.incidents.failures.subjects import AFTER_S, Subject, find_beginning, find_stems, load_results
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.ingest.files.records import is_filler
from pcmklog.model import Finding
from pcmklog.parsers import daemons
from pcmklog.parsers.cleanup.nul_bytes import is_cut_repeat
from pcmklog.parsers.long_messages import COMPLAINT, USAGE_BEGINS
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.meanings import LineMeaning
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.host.logs.routine import Routine, find_routine
from pcmklog.state.nodes.failed_starts import LAST_WORDS_S
from pcmklog.state.resources.agent_output import find_first_error, is_noise
from pcmklog.state.resources.operations import ROUNDING_S
from pcmklog.store import Store

# Points.
FOR_TIE = {Tie.WRITER: 3, Tie.NAMESAKE: 3, Tie.NAME: 2, Tie.PROCESS: 2, Tie.MACHINE: 1}
DURING_THE_RUN, KNOWN_REASON, TROUBLE_WORD, ERROR_LEVEL, SPECIFIC, FIRST_OF_ITS_PROGRAM = 2, 3, 1, 1, 1, 1
OWN_REASON = 7  # in place of all points for its content, if the file of the service words it
ONLY_A_WARNING, SUMMARY, ALREADY_TOLD = -2, -4, -2
IN_A_GOOD_RUN, IN_QUIET_TIMES = -8, -4
WRITERS = (Tie.WRITER, Tie.NAMESAKE)
MIN_CAUSE, MIN_CLUE = 6, 5
MAX_LINES = 3
MAX_OWN_LINES = 400
MAX_BEHIND = 3  # points by which a further line may lag the best
SAME_BOOT_S = 2.0  # after the last event of a boot, in which other programs may still have logged
QUIET_S = 900.0
LAGGING_S = 1.01  # a line of the failure may have the next whole second
MIN_RUNS = 3  # of a daemon that end with the same error
SURVIVED_S = 10.0  # for which a process has repeated an error that is not fatal
KILLED = "killed"  # the variant of findings on SIGKILL
ERROR_LEVELS = frozenset({"emerg", "alert", "crit", "error"})
FATAL_LEVELS = ERROR_LEVELS - {"error"}
FATAL = re.compile(r"(?i)\W?(?:fatal|panic)\b")
ROUTINE_LEVELS = frozenset({"notice", "info", "debug", "trace"})
LAUNCHERS = ("su: ", "runuser: ")  # after a warning they run the command all the same
RECORD_START = re.compile(r"\[?\d{4}[/-]\d\d[/-]\d\d[ T]\d\d:\d\d:\d\d[\d.,]*[]|]? ")
VARIABLE = re.compile(r"\b(?:0x)?[0-9a-f]{6,}\b|\d+")


class Telling(NamedTuple):
    """A line that stands out; `is_cause` if it is tied to a failed operation or process closely enough."""

    line: LogLine
    score: int
    is_cause: bool
    is_symptom: bool = False  # by its meaning
    has_reason: bool = False  # by its class, its meaning or its level
    is_fatal: bool = False  # a daemon gave up with it


def find_telling_lines(
    store: Store, subject: Subject, told: Collection[str], troubled: Sequence[float]
) -> list[Telling]:
    """Return the best one to three lines, the best first; none if no line stands out.

    `told` are the texts that findings quote already, `troubled` the times of all findings, which are not quiet.
    """
    ties, tied = _read_tied_lines(store, subject)
    recovery = _find_recovery(store, subject)
    tied = [(line, tie) for line, tie in tied if line.ts < recovery or classify_reason(line.message)]
    stopped = _find_stop_after_monitor(store, subject)
    tied = [(line, tie) for line, tie in tied if line.ts <= stopped or not _meets_old_copy(line)]
    meanings = _read_meanings(ties, tied) if subject.is_operation else {}
    tied = [(line, tie) for line, tie in tied if line not in meanings or meanings[line].means != "noise"]
    effects = _list_effects_of_recovery(store, subject, meanings)
    tied = [(line, tie) for line, tie in tied if line not in effects]
    candidates = [(line, tie) for line, tie in tied if reports_trouble(line) or _is_deciding(meanings.get(line))]
    own = [line for line, tie in tied if tie in WRITERS and subject.is_operation and _is_of_run(line, subject)]
    if not candidates and not own:
        return []
    usual = _read_usual(store, subject, ties, troubled)
    ranked = [*_rank(candidates, subject, usual, told, meanings)]
    namesakes = {line for line, tie in candidates if tie is Tie.NAMESAKE}
    if ties.knows_software or any(telling.is_cause and telling.line not in namesakes for telling in ranked):
        ranked = [telling._replace(is_cause=False) if telling.line in namesakes else telling for telling in ranked]
    ranked = _drop_conclusions(ranked)
    routine = find_routine(store, [clue.line for clue in ranked if not clue.is_cause], subject.since, troubled)
    best = _choose_best(telling for telling in ranked if telling.line not in routine)
    if any(one.is_cause or one.line in own for one in best) or find_systemd_stop(store, subject):
        return best
    new = [line for line in _choose_new(own, subject, usual) if not _is_told(line, told)]
    return [*best, *(Telling(line, MIN_CLUE, is_cause=False) for line in new)]


def list_own_lines(store: Store, subject: Subject) -> list[LogLine]:
    """Return the unwrapped lines tied to a subject from its begin to its result; of many, the first and last."""
    lines = [line for line, _ in _read_tied_lines(store, subject)[1] if _is_of_run(line, subject)]
    half = MAX_OWN_LINES // 2
    return lines if len(lines) <= MAX_OWN_LINES else lines[:half] + lines[-half:]


def find_systemd_stop(store: Store, subject: Subject) -> list[Telling]:
    """Return systemd's stop of a service just before its monitor failed; older releases log only its description."""
    finding = subject.finding
    if finding.operation != "monitor" or not subject.is_operation or not subject.agent:
        return []
    lines = read_lines(store, finding.node, subject.began, subject.until)
    stops = (line for line in lines if line.program == "systemd" and line.message.startswith("Stopping "))
    own = [line for line in stops if line.ts + 1 <= (finding.at or 0.0) and find_stems(line.message) & subject.agent]
    return [Telling(line, MIN_CAUSE, is_cause=True) for line in own[-1:]]


def find_agent_complaint(store: Store, resource: str, node: str | None, since: float, until: float) -> LogLine | None:
    """Return the last warning or error that the agent of a resource logged on a node."""
    return next(iter(list_agent_complaints(store, resource, node, since, until)), None)


def list_agent_complaints(store: Store, resource: str, node: str | None, since: float, until: float) -> list[LogLine]:
    """Return the warnings and errors that the agent of a resource logged on a node, the last first."""
    lines = (line for line in map(unwrap, read_lines(store, node, since, until)) if names_any(line.program, [resource]))
    return [line for line in reversed([*lines]) if line.level in (*ERROR_LEVELS, "warning")]


def is_foreign(line: LogLine) -> bool:
    """Return whether a line is not of the cluster's daemons, or is the output of an agent that they pass on."""
    return not is_of_cluster(unwrap(line))


def reports_trouble(line: LogLine) -> bool:
    """Return whether a line has the level of an error or a word for trouble."""
    line = unwrap(line)
    return line.program != "sudo" and (line.level in ERROR_LEVELS or _has_trouble_word(line.message))


def is_fatal(line: LogLine) -> bool:
    """Return whether a service, and not its agent, gave up with a line that is more than a summary."""
    is_grave = line.level in FATAL_LEVELS or FATAL.match(line.message) is not None
    is_own = is_grave and not (is_of_agent(line.program) or line.program == "systemd")
    return is_own and not load_vocabulary("summary").search(line.message)


def find_last_errors(lines: Iterable[LogLine]) -> set[str]:
    """Return the shapes of the errors that a daemon logged last in each of several short runs."""
    runs: dict[int, list[LogLine]] = {}
    for line in lines:
        if line.pid and line.level in ERROR_LEVELS:
            runs.setdefault(line.pid, []).append(line)
    ends = [{_shape(line) for line in own if own[-1].ts - line.ts <= LAST_WORDS_S} for own in runs.values()]
    return set.intersection(*ends[:MIN_RUNS]) if len(ends) >= MIN_RUNS else set()


def _read_meanings(ties: TieFinder, tied: Iterable[tuple[LogLine, Tie]]) -> dict[LogLine, LineMeaning]:
    """Return the meanings of the lines of an agent and its service; a general form needs a sign of trouble."""
    lines = (line for line, tie in tied if tie is not Tie.NAMESAKE)
    found = (
        (line, read_meaning(ties.software, line.message, is_of_agent=is_of_agent(line.program) and _may_be_error(line)))
        for line in lines
    )
    return {line: meaning for line, meaning in found if meaning}


def _may_be_error(line: LogLine) -> bool:
    return line.level in ERROR_LEVELS or (line.level not in (*ROUTINE_LEVELS, "warning") and reports_trouble(line))


def _is_deciding(meaning: LineMeaning | None) -> bool:
    return meaning is not None and meaning.is_deciding and not meaning.entry.get("is_likely")


def _is_decisive(meaning: LineMeaning | None) -> bool:
    """Return whether the file of a service has a line as a reason, whatever its level and its words."""
    if meaning is None or meaning.entry.get("is_likely") or meaning.entry.get("anywhere"):
        return False
    return meaning.is_own or (meaning.means == "refusal" and bool(meaning.software))


def _find_recovery(store: Store, subject: Subject) -> float:
    """Return from when on lines belong to the stop with which the cluster answered a failure."""
    finding, failed = subject.finding, subject.until - AFTER_S
    if not subject.is_operation or finding.operation == "stop":
        return inf
    stop = find_beginning(store, strip_instance(finding.resources[0]), "stop", finding.node, subject.until)
    return inf if stop is None or stop < failed else stop + LAGGING_S


def _list_effects_of_recovery(store: Store, subject: Subject, meanings: Mapping[LogLine, LineMeaning]) -> set[LogLine]:
    """Return the symptoms that a database logged once the cluster demoted or stopped it for a failed monitor."""
    finding, failed = subject.finding, subject.until - AFTER_S
    if finding.operation != "monitor" or not subject.software.is_database:
        return set()
    name = strip_instance(finding.resources[0])
    requests = (find_beginning(store, name, task, finding.node, subject.until) for task in ("demote", "stop"))
    began = min((ts for ts in requests if ts is not None and ts >= failed), default=inf)
    own = (line for line, meaning in meanings.items() if meaning.means == "symptom" and not is_of_agent(line.program))
    return {line for line in own if line.ts + (line.ts % 1 == 0) > began}


def _find_stop_after_monitor(store: Store, subject: Subject) -> float:
    """Return when the stop ended with which the cluster answered a failed monitor."""
    finding = subject.finding
    if not subject.is_operation or finding.operation != "monitor":
        return inf
    results = load_results(store).get_results(finding.resources[0], finding.node)
    return next((row.ts for row in results if row.task == "stop" and row.ts >= subject.until - AFTER_S), inf)


def _meets_old_copy(line: LogLine) -> bool:
    """Return whether an error is one that a restart gets from the copy before it, which the stop has missed."""
    reason = classify_reason(line.message)
    return reason is not None and reason.name == "address in use"


def _drop_conclusions(ranked: Sequence[Telling]) -> list[Telling]:
    """Return the lines without what an agent said once it could not run a command: it takes that for a failed test."""
    own = [one for one in ranked if is_of_agent(one.line.program)]
    launches = [one for one in own if one.is_cause and is_failed_launch(one.line.message)]
    since = min((one.line.ts for one in launches), default=inf) - LAGGING_S
    return [one for one in ranked if one in launches or one not in own or one.line.ts < since]


def _choose_best(ranked: Iterable[Telling]) -> list[Telling]:
    """Return the best line, and those of the same program that add nearly as much.

    A symptom comes last, unless it names what was missing and no other line has a reason: a change may have hit that.
    """
    ranked = [*ranked]
    has_reason = any(one.is_cause and one.has_reason and not one.is_symptom for one in ranked)

    def gives_way(telling: Telling) -> bool:
        return telling.is_symptom and (has_reason or not telling.has_reason)

    ordered = sorted(ranked, key=lambda one: (not one.is_cause, gives_way(one), -one.score, one.line.ts))
    single = [one.line.message for one in ordered if one.is_cause and "\\n" not in one.line.message]
    ordered = [one for one in ordered if not _joins_any(one.line.message, single)]
    if not ordered:
        return []
    best = ordered[0]
    same = (one for one in ordered[1:] if one.is_cause and _identify_writer(one.line) == _identify_writer(best.line))
    same = (one for one in same if not ("\\n" in one.line.message and best.line.message in one.line.message))
    lines = [best, *(one for one in same if one.score >= best.score - MAX_BEHIND)][:MAX_LINES]
    return sorted(lines, key=lambda one: (one.is_symptom != best.is_symptom, classify_reason(one.line.message) is None))


def _joins_any(output: str, lines: Iterable[str]) -> bool:
    """Return whether a message is a whole output, of which one of the lines gives the same reason."""
    reason = classify_reason(output) if "\\n" in output else None
    return reason is not None and any(line in output and classify_reason(line) == reason for line in lines)


def _rank(
    candidates: Sequence[tuple[LogLine, Tie]],
    subject: Subject,
    usual: Routine,
    told: Collection[str],
    meanings: Mapping[LogLine, LineMeaning],
) -> Iterable[Telling]:
    """Return the causes and clues among the lines that report trouble; of those with one shape, the best."""
    programs: set[str] = set()
    ranked: dict[str, Telling] = {}
    fatal = find_last_errors([line for line, _ in candidates if line.program == subject.finding.daemon])
    for line, tie in candidates:
        shape, is_told, during = _shape(line), _is_told(line, told), _is_of_run(line, subject)
        if is_told and not subject.is_operation:
            continue
        meaning = meanings.get(line)
        is_own = _is_decisive(meaning) and subject.finding.operation != "stop"  # that goes on anyway
        score = FOR_TIE[tie] + DURING_THE_RUN * during + _score_content(line, meaning) + ALREADY_TOLD * is_told
        score += _score_routine(line, usual)
        if score >= MIN_CLUE - FIRST_OF_ITS_PROGRAM and line.program not in programs:
            programs.add(line.program)
            score += FIRST_OF_ITS_PROGRAM
        can_be_cause = shape in fatal or is_own or _can_be_cause(line, tie, subject, usual)
        is_cause = score >= MIN_CAUSE and during and can_be_cause
        if (is_cause or (score >= MIN_CLUE and not is_told)) and (shape not in ranked or ranked[shape].score < score):
            has_reason = _is_deciding(meaning) or is_fatal(line) or classify_reason(line.message) is not None
            ranked[shape] = Telling(line, score, is_cause, _is_symptom(line, meaning, subject), has_reason)
    return ranked.values()


def _is_symptom(line: LogLine, meaning: LineMeaning | None, subject: Subject) -> bool:
    if meaning is not None:
        return meaning.means == "symptom"
    return subject.finding.operation == "monitor" and lacks_pid_file(line.message)


def _can_be_cause(line: LogLine, tie: Tie, subject: Subject, usual: Routine) -> bool:
    """Return whether a line of the run may be called the cause; a warning or an inferred process needs more."""
    if _is_warning(line) and (classify_reason(line.message) is None or line.message.startswith(LAUNCHERS)):
        return False
    if subject.is_operation:
        return tie is not Tie.PROCESS or usual.is_in_good_runs(_shape(line), line.program).is_no
    return tie is Tie.WRITER and bool(subject.finding.daemon) and classify_reason(line.message) is not None


def _choose_new(own: Iterable[LogLine], subject: Subject, usual: Routine) -> list[LogLine]:
    """Return what the service logged only in its failed run, whatever the words.

    That is where the run first differs from a good one, and the last line; a line that its level calls routine counts
    only if there is no other, and a good run to compare with.
    """
    lines = (line for line in own if not line.continues and not load_vocabulary("summary").search(line.message))
    new = [line for line in lines if not _score_routine(line, usual)]
    compared = new if subject.finding.operation != "monitor" else []
    known = [line for line in compared if usual.is_in_good_runs(_shape(line), line.program).is_no]
    chosen = [line for line in new if line.level not in ROUTINE_LEVELS] or known
    ends = [*(line for line in chosen[:1] if line in known), *chosen[-1:]]
    return [*{_shape(line): line for line in ends}.values()]


def _read_tied_lines(store: Store, subject: Subject) -> tuple[TieFinder, list[tuple[LogLine, Tie]]]:
    """Return the ties to a subject, and the lines that have one; of the cluster's, only errors and reasons."""
    lines = _read_range(store, subject)
    ties = find_ties(store, subject, lines)
    errors = {*_select_daemon_errors(store, subject.finding, lines)}
    foreign = (line for line in lines if not is_of_cluster(line) or line in errors or _passes_on_reason(line))
    whole = ((line, tie) for line in _drop_usage_texts(foreign) if (tie := ties.find(line)))
    tied = [(part, tie) for line, tie in whole for part in _split_output(line) if not is_noise(part.message)]
    if subject.finding.operation == "stop":  # a copy that was demoted has no primary to follow
        signs = (one for one in ties.software.replication.get("sign", ()) if one["shows"] == "behind")
        texts = [text for one in signs for text in one.get("lines", ())]
        tied = [(line, tie) for line, tie in tied if not any(text in line.message for text in texts)]
    messages = [line.message for line, _ in tied]
    return ties, [(line, tie) for line, tie in tied if not is_cut_repeat(line.message, messages)]


def _select_daemon_errors(store: Store, finding: Finding, lines: Iterable[LogLine]) -> Iterator[LogLine]:
    """Yield the errors of the process that failed.

    Only one of a known class counts if the process was killed from outside, has lived with that error for a while, or
    had logged its failure before.
    """
    own = [line for line in lines if line.program == finding.daemon and line.level in ERROR_LEVELS]
    own = [line for line in own if finding.pid is None or line.pid in (None, finding.pid, *finding.other_pids)]
    if not own:
        return
    stated = [event.text for event in store.known([at for at in finding.evidence[:1] if isinstance(at, int)]).values()]
    first = {(line.pid, _shape(line)): line.ts for line in reversed(own)}
    lasting = {_shape(line) for line in own if line.ts - first[line.pid, _shape(line)] > SURVIVED_S}
    ended: set[int | None] = set()
    for line in own:
        if load_vocabulary("closing").search(line.message) or _is_told(line, stated):
            ended.add(line.pid)
        is_idle = finding.variant == KILLED or line.pid in ended or _shape(line) in lasting
        if not load_vocabulary("survivable").search(line.message) and (not is_idle or classify_reason(line.message)):
            yield line


def _drop_usage_texts(lines: Iterable[LogLine]) -> Iterator[LogLine]:
    """Yield the lines without what an operation printed behind `usage:`, unless that is an error of its own."""
    begun: dict[str, float] = {}
    for line in lines:
        if line.level or not AGENT.fullmatch(line.program):
            yield line
            continue
        kept = []
        for text in line.message.split("\\n"):  # the controller may pass on all output as one line
            is_in_text = line.ts - begun.get(line.program, -inf) <= LAGGING_S
            if not is_in_text or COMPLAINT.match(text) or find_first_error([text]):
                kept.append(text)
            if USAGE_BEGINS.match(text):
                begun[line.program] = line.ts
        if kept:
            yield line._replace(message="\\n".join(kept))


def _split_output(line: LogLine) -> list[LogLine]:
    """Return the records of a program that an agent has joined into one line, by their timestamps."""
    parts = RECORD_START.split(line.message) if AGENT.fullmatch(line.program) else []
    if len(parts) <= MAX_LINES:
        return [line]
    levels = ("" if line.level in ERROR_LEVELS and not _has_trouble_word(part) else line.level for part in parts)
    return [line._replace(message=part.strip(), level=level) for part, level in zip(parts, levels, strict=True)]


def _passes_on_reason(line: LogLine) -> bool:
    """Return whether the executor tells why systemd refused a request."""
    is_refusal = line.message.startswith("DBus request for ") and daemons.get_role(line.program) == "executor"
    return is_refusal and classify_reason(line.message) is not None


def _read_range(store: Store, subject: Subject) -> list[LogLine]:
    """Return the lines of the subject's time range; somebody chose every line of an excerpt, so there all count."""
    if is_excerpt(store):
        lines = [line for line in read_lines(store, None, -inf, inf) if line.ts <= subject.until]
        return [unwrap(line) for line in lines if not is_filler(store, *line.proof)]
    node = subject.finding.node
    everywhere = not subject.is_operation and not subject.finding.daemon  # a fence agent runs on another node
    lines = read_tied_range(store, subject, None if everywhere else node, subject.since, subject.until)
    ended = find_boot_end(store, subject) if everywhere else inf
    own = (line for line in lines if line.node != node or line.ts <= ended + SAME_BOOT_S)
    return [line for line in own if _is_on_its_node(line, subject) or line.program.startswith("fence_")]


def _identify_writer(line: LogLine) -> str:
    """Return the program of a line; what an agent logs and what it prints have one writer."""
    return "agent" if AGENT.fullmatch(line.program) else line.program


def _is_told(line: LogLine, told: Collection[str]) -> bool:
    return any(text in line.message or line.message in text for text in told)


def _is_of_run(line: LogLine, subject: Subject) -> bool:
    return line.ts >= subject.began and _is_on_its_node(line, subject)


def _is_on_its_node(line: LogLine, subject: Subject) -> bool:
    finding = subject.finding
    return line.node is None or line.node == finding.node or (finding.node is None and line.node in finding.nodes)


@lru_cache(4096)
def _has_trouble_word(message: str) -> bool:
    plain = load_vocabulary("harmless").sub("", message)
    return load_vocabulary("trouble").search(plain) is not None or classify_reason(plain) is not None


def _score_content(line: LogLine, meaning: LineMeaning | None) -> int:
    message = line.message
    if _is_decisive(meaning):
        return OWN_REASON
    return (
        KNOWN_REASON * (classify_reason(message) is not None or _is_deciding(meaning))
        + TROUBLE_WORD * _has_trouble_word(message)
        + ERROR_LEVEL * (line.level in ERROR_LEVELS)
        + SPECIFIC * bool(load_vocabulary("specific").search(message))
        + SUMMARY * bool(load_vocabulary("summary").search(message))
        + ONLY_A_WARNING * _is_warning(line)
    )


def _score_routine(line: LogLine, usual: Routine) -> int:
    is_good = usual.is_in_good_runs(shape := _shape(line), line.program).is_yes
    return IN_A_GOOD_RUN if is_good else IN_QUIET_TIMES if usual.is_in_quiet_times(shape).is_yes else 0


def _is_warning(line: LogLine) -> bool:
    return line.level == "warning" or "warning:" in line.message[:40].lower()


def _read_usual(store: Store, subject: Subject, ties: TieFinder, troubled: Sequence[float]) -> Routine:
    if is_excerpt(store):
        return Routine()
    node, since = subject.finding.node, subject.since - QUIET_S
    good = [
        line
        for place, began, ended in subject.good_runs
        for line in read_tied_range(store, subject, place, began - ROUNDING_S, ended)
        if line.ts >= began or not reports_trouble(line)  # a failure may have come just before
    ]
    quiet: list[LogLine] = []
    before = max(subject.since, min(subject.since + SAME_BOOT_S, subject.finding.at or 0.0))
    if not any(since <= at < before for at in troubled):  # else the fault may have been there already
        quiet += read_lines(store, node, since, subject.since)
    if node and not subject.is_operation:  # an operation may fail on the peers for the same reason
        peers = (
            line for line in read_lines(store, None, subject.since, subject.until) if line.node not in (node, None)
        )
        quiet += (line for line in peers if ties.find(line) is not Tie.WRITER)
    return Routine(good={*map(_shape, good)}, programs={line.program for line in good}, quiet={*map(_shape, quiet)})


def _shape(line: LogLine) -> str:
    return VARIABLE.sub("0", line.message)
