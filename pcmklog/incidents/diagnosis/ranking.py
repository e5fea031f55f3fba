"""Find the lines that tell why something failed, without knowing the program that wrote them.

A line that reports trouble gets points for being tied to the subject, for being specific and for coming first; it
loses points if it only closes the failure, or if it is logged when all is well too.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from functools import cache
from math import inf
from typing import NamedTuple

from pcmklog import packaged
from pcmklog.incidents.diagnosis.reasons import classify_reason
from pcmklog.incidents.diagnosis.subjects import Subject, find_stems
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.parsers import daemons
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.store import Store

# Points.
SAME_PROGRAM, NAMES_IT, DURING_THE_RUN = 3, 2, 2
KNOWN_REASON, TROUBLE_WORD, ERROR_LEVEL, SPECIFIC, FIRST_OF_ITS_PROGRAM = 3, 1, 1, 1, 1
ONLY_A_WARNING, SUMMARY, ALREADY_TOLD = -2, -4, -2
IN_A_GOOD_RUN, IN_QUIET_TIMES = -8, -4
MIN_CAUSE, MIN_CLUE = 6, 5
MAX_LINES = 3
MAX_BEHIND = 3  # points by which a further line may lag the best
SAME_BOOT_S = 2.0  # after the last event of a boot, in which other programs may still have logged
QUIET_S = 900.0
ERROR_LEVELS = frozenset({"emerg", "alert", "crit", "error"})
CLUSTER_FAMILIES = frozenset({"pacemaker", "corosync", "cman", "heartbeat", "sbd"})
VARIABLE = re.compile(r"\b(?:0x)?[0-9a-f]{6,}\b|\d+")
AGENT_PREFIX = re.compile(r"(?:ocf-exit-reason:|\d{4}-\d\d-\d\d[ T][\d:.,]+ (?:[A-Z]+: )?(?:\d+ +)?)")


class Telling(NamedTuple):
    """A line that stands out; `is_cause` if it is tied to a failed operation or process closely enough."""

    line: LogLine
    score: int
    is_cause: bool
    is_tied: bool


def find_telling_lines(
    store: Store, subject: Subject, told: Collection[str], troubled: Sequence[float]
) -> list[Telling]:
    """Return the best one to three lines, the best first; none if no line stands out.

    `told` are the texts that findings quote already, `troubled` the times of all findings, which are not quiet.
    """
    candidates = [line for line in map(_unwrap, _read_candidates(store, subject)) if _is_candidate(line, subject)]
    if not candidates:
        return []
    good, quiet = _read_usual_shapes(store, subject, troubled)
    programs: set[str] = set()
    ranked: dict[str, Telling] = {}
    for line in candidates:
        shape, is_told = _shape(line), any(text in line.message or line.message in text for text in told)
        if is_told and not subject.is_operation:
            continue
        tie, during = _score_tie(line, subject), line.ts >= subject.began and _is_on_its_node(line, subject)
        score = tie + DURING_THE_RUN * during + _score_content(line) + ALREADY_TOLD * is_told
        score += IN_A_GOOD_RUN if shape in good else IN_QUIET_TIMES if shape in quiet else 0
        if score >= MIN_CLUE - FIRST_OF_ITS_PROGRAM and line.program not in programs:
            programs.add(line.program)
            score += FIRST_OF_ITS_PROGRAM
        has_reason = classify_reason(line.message) is not None
        is_cause = score >= MIN_CAUSE and during and _can_be_cause(subject, tied=bool(tie), has_reason=has_reason)
        is_clue = score >= MIN_CLUE and not is_told and (tie or _is_near(line, subject))
        if (is_cause or is_clue) and (shape not in ranked or ranked[shape].score < score):
            ranked[shape] = Telling(line, score, is_cause, bool(tie))
    return _choose_best(ranked.values())


def find_systemd_stop(store: Store, subject: Subject) -> list[Telling]:
    """Return systemd's stop of a service just before its monitor failed; older releases log only its description."""
    finding = subject.finding
    if finding.operation != "monitor" or not subject.is_operation or not subject.agent:
        return []
    lines = read_lines(store, finding.node, subject.began, subject.until)
    stops = (line for line in lines if line.program == "systemd" and line.message.startswith("Stopping "))
    own = [line for line in stops if line.ts + 1 <= (finding.at or 0.0) and find_stems(line.message) & subject.agent]
    return [Telling(line, MIN_CAUSE, is_cause=True, is_tied=True) for line in own[-1:]]


def find_agent_complaint(store: Store, resource: str, node: str | None, since: float, until: float) -> LogLine | None:
    """Return the last warning or error that the agent of a resource logged on a node."""
    lines = (
        line for line in map(_unwrap, read_lines(store, node, since, until)) if _names_any(line.program, [resource])
    )
    return next((line for line in reversed([*lines]) if line.level in (*ERROR_LEVELS, "warning")), None)


def is_foreign(line: LogLine) -> bool:
    """Return whether a line is not of the cluster's daemons, or is the output of an agent that they pass on."""
    return not _is_of_cluster(_unwrap(line))


def reports_trouble(line: LogLine) -> bool:
    """Return whether a line has the level of an error or a word for trouble."""
    line = _unwrap(line)
    return line.program != "sudo" and (line.level in ERROR_LEVELS or _has_trouble_word(line.message))


def _choose_best(ranked: Iterable[Telling]) -> list[Telling]:
    """Return the best line, and those of the same program that add nearly as much."""
    ordered = sorted(ranked, key=lambda one: (not one.is_cause, -one.score, one.line.ts))
    if not ordered:
        return []
    best = ordered[0]
    same = (one for one in ordered[1:] if one.is_cause and one.line.program == best.line.program)
    return [best, *(one for one in same if one.score >= best.score - MAX_BEHIND)][:MAX_LINES]


def _is_near(line: LogLine, subject: Subject) -> bool:
    """Return whether a line without a tie may be a clue: an error of the last minutes, or anything of the run."""
    return line.ts >= (subject.since if line.level in ERROR_LEVELS else subject.began)


def _can_be_cause(subject: Subject, *, tied: bool, has_reason: bool) -> bool:
    """Return whether a line of the run may be called the cause; in the seconds of a start, a plain reason is enough."""
    if subject.is_operation:
        return tied or (has_reason and subject.until - subject.began < 60)
    return tied and has_reason and bool(subject.finding.daemon)


def _read_candidates(store: Store, subject: Subject) -> list[LogLine]:
    """Return the lines of the subject's time range; somebody chose every line of an excerpt, so there all count."""
    if is_excerpt(store):
        return [line for line in read_lines(store, None, -inf, inf) if line.ts <= subject.until]
    everywhere = not subject.is_operation and not subject.finding.daemon  # a fence agent runs on another node
    lines = read_lines(store, None if everywhere else subject.finding.node, subject.since, subject.until)
    node, at = subject.finding.node, subject.finding.at or 0.0
    boots = (row for row in store.table("boot") if row.node == node and row.last is not None and row.ts > at)
    ended = min((row.last for row in boots), default=inf) if everywhere else inf  # later lines are of the next boot
    own = (line for line in lines if line.node != node or line.ts <= ended + SAME_BOOT_S)
    return [line for line in own if _is_on_its_node(line, subject) or "fence_" in line.program + line.message]


def _unwrap(line: LogLine) -> LogLine:
    """Return what an agent printed as its own line, where a daemon of the cluster passes it on."""
    relayed = _vocabulary("relayed").match(line.message) if _is_of_cluster(line) else None
    if relayed is None:
        return line
    text = relayed["text"].strip()
    level = "error" if text.startswith("ocf-exit-reason:") or " ERROR: " in text else ""
    prefix = AGENT_PREFIX.match(text)
    program = re.sub(r"[\[@].*", "", relayed["from"])
    return line._replace(program=program, pid=None, level=level, message=text[prefix.end() :] if prefix else text)


def _is_candidate(line: LogLine, subject: Subject) -> bool:
    if _is_of_cluster(line) and not (line.program == subject.finding.daemon and line.level in ERROR_LEVELS):
        return False  # the catalogue and the rules read these
    return line.program != "sudo" and (line.level in ERROR_LEVELS or _has_trouble_word(line.message))


def _is_of_cluster(line: LogLine) -> bool:
    return daemons.get_family(line.program) in CLUSTER_FAMILIES and bool(daemons.get_role(line.program))


def _is_on_its_node(line: LogLine, subject: Subject) -> bool:
    finding = subject.finding
    return line.node is None or line.node == finding.node or (finding.node is None and line.node in finding.nodes)


def _has_trouble_word(message: str) -> bool:
    plain = _vocabulary("harmless").sub("", message)
    return _vocabulary("trouble").search(plain) is not None or classify_reason(plain) is not None


def _score_tie(line: LogLine, subject: Subject) -> int:
    finding = subject.finding
    if not subject.is_operation:
        if finding.daemon:
            return SAME_PROGRAM * (line.program == finding.daemon or (line.pid is not None and line.pid == finding.pid))
        return SAME_PROGRAM * line.program.startswith("fence_")
    folders = line.file.rpartition("/log/")[2] if "/log/" in line.file else ""
    stems = find_stems(f"{line.program} {folders}")
    if _names_any(line.program, subject.names) or any(
        ours.startswith(theirs) or theirs.startswith(ours) for ours in subject.programs for theirs in stems
    ):
        return SAME_PROGRAM
    return NAMES_IT * (_names_any(line.message, subject.names) or bool(find_stems(line.message) & subject.programs))


def _names_any(text: str, names: Iterable[str]) -> bool:
    """Return whether a text has one of the names as a whole word, or as the resource of an operation."""
    words = "|".join(re.escape(name) for name in names if name in text)
    return bool(words) and re.search(rf"(?:(?<![\w.-])|(?=:))(?:{words})(?:(?![\w-])|_[a-z_]+_\d)", text) is not None


def _score_content(line: LogLine) -> int:
    message = line.message
    return (
        KNOWN_REASON * (classify_reason(message) is not None)
        + TROUBLE_WORD * _has_trouble_word(message)
        + ERROR_LEVEL * (line.level in ERROR_LEVELS)
        + SPECIFIC * bool(_vocabulary("specific").search(message))
        + SUMMARY * bool(_vocabulary("summary").search(message))
        + ONLY_A_WARNING * (line.level == "warning" or "warning:" in message[:40].lower())
    )


def _read_usual_shapes(store: Store, subject: Subject, troubled: Sequence[float]) -> tuple[set[str], set[str]]:
    """Return the shapes of the lines of good runs, and of those of the quiet time before or of the peers."""
    if is_excerpt(store):
        return set(), set()
    node, since = subject.finding.node, subject.since - QUIET_S
    good = {_shape(_unwrap(line)) for run in subject.good_runs for line in read_lines(store, *run)}
    usual: list[LogLine] = []
    if not any(since <= at < subject.since for at in troubled):  # else the fault may have been there already
        usual += read_lines(store, node, since, subject.since)
    if node and not subject.is_operation:  # an operation may fail on the peers for the same reason
        peers = (
            line for line in read_lines(store, None, subject.since, subject.until) if line.node not in (node, None)
        )
        usual += (line for line in peers if not _score_tie(line, subject))
    return good, {_shape(line) for line in usual}


def _shape(line: LogLine) -> str:
    return VARIABLE.sub("0", line.message)


@cache
def _vocabulary(key: str) -> re.Pattern[str]:
    patterns = packaged.table("pcmklog.incidents.diagnosis", "vocabulary.toml")[key]
    return re.compile(patterns if isinstance(patterns, str) else "|".join(patterns), re.IGNORECASE)
