"""Find the lines that tell why something failed, without knowing the program that wrote them.

Only lines that concern the subject count; `concern.py` says which.  One that reports trouble gets points for its tie,
for being specific and for coming first; it loses points if it only closes the failure, or if it is logged when all is
well too.  What a node logs day after day is no clue.
"""

from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from pcmklog.incidents.failures.concern import Concern, Objection, is_decisive
from pcmklog.incidents.failures.line_ties import (
    AGENT,
    Tie,
    is_of_cluster,
    load_vocabulary,
    names_any,
    unwrap,
)
from pcmklog.incidents.failures.reasons import classify_reason, lacks_pid_file
from pcmklog.incidents.failures.subjects import Subject, find_stems
from pcmklog.incidents.failures.tied_lines import (
    ERROR_LEVELS,
    ROUTINE_LEVELS,
    has_trouble_word,
    is_fatal,
    is_of_run,
    is_quoted,
    is_warning,
    reports_trouble,
    shape_line,
)
from pcmklog.parsers.software.meanings import LineMeaning
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.host.logs.routine import find_routine
from pcmklog.state.sequences.failed_starts import LAST_WORDS_S
from pcmklog.store import Store

# Points.
FOR_TIE = {Tie.WRITER: 3, Tie.NAMESAKE: 3, Tie.NAME: 2, Tie.PROCESS: 2, Tie.MACHINE: 1}
DURING_THE_RUN, KNOWN_REASON, TROUBLE_WORD, ERROR_LEVEL, SPECIFIC, FIRST_OF_ITS_PROGRAM = 2, 3, 1, 1, 1, 1
OWN_REASON = 7  # in place of all points for its content, if the file of the service words it
ONLY_A_WARNING, SUMMARY, ALREADY_TOLD = -2, -4, -2
FOR_OBJECTION = {Objection.GOOD_RUN: -8, Objection.QUIET_TIMES: -4}
"""These only cost points; with any other objection, a line that gives a reason is a clue at most."""
WRITERS = (Tie.WRITER, Tie.NAMESAKE)
MIN_CAUSE, MIN_CLUE = 6, 5
MAX_LINES = 3
MAX_OWN_LINES = 400
MAX_BEHIND = 3  # points by which a further line may lag the best
MIN_RUNS = 3  # of a daemon that end with the same error
LAUNCHERS = ("su: ", "runuser: ")  # after a warning they run the command all the same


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
    concern = Concern(store, subject, troubled)
    tied, meanings = concern.list_lines(), concern.meanings
    candidates = [(line, tie) for line, tie in tied if reports_trouble(line) or _is_deciding(meanings.get(line))]
    own = [line for line, tie in tied if tie in WRITERS and subject.is_operation and is_of_run(line, subject)]
    if not candidates and not own:
        return []
    ranked = [*_rank(candidates, concern, told)]
    namesakes = {line for line, tie in candidates if tie is Tie.NAMESAKE}
    if concern.ties.knows_software or any(telling.is_cause and telling.line not in namesakes for telling in ranked):
        ranked = [telling._replace(is_cause=False) if telling.line in namesakes else telling for telling in ranked]
    routine = find_routine(store, [clue.line for clue in ranked if not clue.is_cause], subject.since, troubled)
    best = _choose_best(telling for telling in ranked if telling.line not in routine)
    if any(one.is_cause or one.line in own for one in best) or find_systemd_stop(store, subject):
        return best
    new = [line for line in _choose_new(own, concern) if not is_quoted(line, told)]
    return [*best, *(Telling(line, MIN_CLUE, is_cause=False) for line in new)]


def list_own_lines(store: Store, subject: Subject) -> list[LogLine]:
    """Return the unwrapped lines of a subject from its begin to its result; of many, the first and last."""
    lines = [line for line in Concern(store, subject).list_own_lines() if is_of_run(line, subject)]
    half = MAX_OWN_LINES // 2
    return lines if len(lines) <= MAX_OWN_LINES else lines[:half] + lines[-half:]


def find_systemd_stop(store: Store, subject: Subject) -> list[Telling]:
    """Return systemd's stop of a service just before its monitor failed; older releases log only its description."""
    finding = subject.finding
    if finding.operation != "monitor" or not subject.is_operation or not subject.agent:
        return []
    lines = read_lines(store, finding.node, subject.began, subject.until)
    stops = (line for line in lines if line.program == "systemd" and line.message.startswith("Stopping "))
    own = [line for line in stops if line.ts + 1 <= finding.at and find_stems(line.message) & subject.agent]
    return [Telling(line, MIN_CAUSE, is_cause=True) for line in own[-1:]]


def list_agent_complaints(store: Store, resource: str, node: str | None, since: float, until: float) -> list[LogLine]:
    """Return the warnings and errors that the agent of a resource logged on a node, the last first."""
    lines = (line for line in map(unwrap, read_lines(store, node, since, until)) if names_any(line.program, [resource]))
    return [line for line in reversed([*lines]) if line.level in (*ERROR_LEVELS, "warning")]


def is_foreign(line: LogLine) -> bool:
    """Return whether a line is not of the cluster's daemons, or is the output of an agent that they pass on."""
    return not is_of_cluster(unwrap(line))


def find_last_errors(lines: Iterable[LogLine]) -> set[str]:
    """Return the shapes of the errors that a daemon logged last in each of several short runs."""
    runs: dict[int, list[LogLine]] = {}
    for line in lines:
        if line.pid and line.level in ERROR_LEVELS:
            runs.setdefault(line.pid, []).append(line)
    ends = [{shape_line(line) for line in own if own[-1].ts - line.ts <= LAST_WORDS_S} for own in runs.values()]
    return set.intersection(*ends[:MIN_RUNS]) if len(ends) >= MIN_RUNS else set()


def _is_deciding(meaning: LineMeaning | None) -> bool:
    return meaning is not None and meaning.is_deciding and not meaning.entry.get("is_likely")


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


def _rank(candidates: Sequence[tuple[LogLine, Tie]], concern: Concern, told: Collection[str]) -> Iterable[Telling]:
    """Return the causes and clues among the lines that report trouble; of those with one shape, the best."""
    subject, programs = concern.subject, set[str]()
    ranked: dict[str, Telling] = {}
    fatal = find_last_errors([line for line, _ in candidates if line.program == subject.finding.daemon])
    for line, tie in candidates:
        shape, is_told, during = shape_line(line), is_quoted(line, told), is_of_run(line, subject)
        if is_told and not subject.is_operation:
            continue
        meaning, objection = concern.meanings.get(line), concern.find_objection(line, tie)
        is_own = is_decisive(meaning) and subject.finding.operation != "stop"  # that goes on anyway
        score = FOR_TIE[tie] + DURING_THE_RUN * during + _score_content(line, meaning) + ALREADY_TOLD * is_told
        score += FOR_OBJECTION.get(objection, 0) if objection else 0
        is_barred = objection is not None and objection not in FOR_OBJECTION
        if score >= MIN_CLUE - FIRST_OF_ITS_PROGRAM and line.program not in programs and not is_barred:
            programs.add(line.program)
            score += FIRST_OF_ITS_PROGRAM
        can_be_cause = shape in fatal or is_own or _can_be_cause(line, tie, concern)
        is_cause = score >= MIN_CAUSE and during and can_be_cause and not is_barred
        is_better = shape not in ranked or (ranked[shape].is_cause, ranked[shape].score) < (is_cause, score)
        has_reason = _is_deciding(meaning) or is_fatal(line) or classify_reason(line.message) is not None
        is_clue = score >= MIN_CLUE and not is_told and (has_reason or not is_barred)
        if (is_cause or is_clue) and is_better:
            ranked[shape] = Telling(line, score, is_cause, _is_symptom(line, meaning, subject), has_reason)
    return ranked.values()


def _is_symptom(line: LogLine, meaning: LineMeaning | None, subject: Subject) -> bool:
    if meaning is not None:
        return meaning.means == "symptom"
    return subject.finding.operation == "monitor" and lacks_pid_file(line.message)


def _can_be_cause(line: LogLine, tie: Tie, concern: Concern) -> bool:
    """Return whether a line of the run may be called the cause; a warning or an inferred process needs more."""
    if is_warning(line) and (classify_reason(line.message) is None or line.message.startswith(LAUNCHERS)):
        return False
    if concern.subject.is_operation:
        return tie is not Tie.PROCESS or concern.is_in_good_runs(line).is_no
    return tie is Tie.WRITER and bool(concern.subject.finding.daemon) and classify_reason(line.message) is not None


def _choose_new(own: Iterable[LogLine], concern: Concern) -> list[LogLine]:
    """Return what the service logged only in its failed run, whatever the words.

    That is where the run first differs from a good one, and the last line; a line that its level calls routine counts
    only if there is no other, and a good run to compare with.
    """
    lines = (line for line in own if not line.continues and not load_vocabulary("summary").search(line.message))
    new = [line for line in lines if not concern.find_objection(line, Tie.WRITER)]
    compared = new if concern.subject.finding.operation != "monitor" else []
    known = [line for line in compared if concern.is_in_good_runs(line).is_no]
    chosen = [line for line in new if line.level not in ROUTINE_LEVELS] or known
    ends = [*(line for line in chosen[:1] if line in known), *chosen[-1:]]
    return [*{shape_line(line): line for line in ends}.values()]


def _identify_writer(line: LogLine) -> str:
    """Return the program of a line; what an agent logs and what it prints have one writer."""
    return "agent" if AGENT.fullmatch(line.program) else line.program


def _score_content(line: LogLine, meaning: LineMeaning | None) -> int:
    message = line.message
    if is_decisive(meaning):
        return OWN_REASON
    return (
        KNOWN_REASON * (classify_reason(message) is not None or _is_deciding(meaning))
        + TROUBLE_WORD * has_trouble_word(message)
        + ERROR_LEVEL * (line.level in ERROR_LEVELS)
        + SPECIFIC * bool(load_vocabulary("specific").search(message))
        + SUMMARY * bool(load_vocabulary("summary").search(message))
        + ONLY_A_WARNING * is_warning(line)
    )
