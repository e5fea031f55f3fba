"""Read the lines that are tied to a failure, and tell which of them report trouble."""

import re
from collections.abc import Collection, Iterable, Iterator
from functools import cache, lru_cache
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_MOMENT_S, SURVIVAL_S
from pcmklog.incidents.failures.agent_lines import is_of_agent
from pcmklog.incidents.failures.line_ties import (
    AGENT,
    FAILED_LAUNCH,
    Tie,
    TieFinder,
    find_boot_end,
    find_ties,
    is_of_cluster,
    load_vocabulary,
    read_tied_range,
    unwrap,
)
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import Subject
from pcmklog.ingest.files.excerpts import is_excerpt, is_filler
from pcmklog.model import Finding
from pcmklog.parsers import daemons
from pcmklog.parsers.cleanup.nul_bytes import is_cut_repeat
from pcmklog.parsers.long_messages import COMPLAINT, USAGE_BEGINS
from pcmklog.parsers.software.facts import clear_with_user_software
from pcmklog.parsers.trouble_words import ERROR_WORDS
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.resources.complaints import find_first_error, is_noise
from pcmklog.state.status.pasted import drop_status_lines
from pcmklog.store import Store

MAX_UNSPLIT = 3  # records in one line of an agent
NEXT_SECOND_S = 1.01  # a line of the failure may have the next whole second
KILLED = "killed"  # the variant of findings on SIGKILL
ERROR_LEVELS = frozenset({"emerg", "alert", "crit", "error"})
FATAL_LEVELS = ERROR_LEVELS - {"error"}
ROUTINE_LEVELS = frozenset({"notice", "info", "debug", "trace"})
FATAL = compile_lazily(r"(?i)\W?(?:fatal|panic)\b")
RECORD_START = compile_lazily(r"\[?\d{4}[/-]\d\d[/-]\d\d[ T]\d\d:\d\d:\d\d[\d.,]*[]|]? ")
VARIABLE = compile_lazily(r"\b(?:0x)?[0-9a-f]{6,}\b|\d+")


def read_tied_lines(store: Store, subject: Subject) -> tuple[TieFinder, list[tuple[LogLine, Tie]]]:
    """Return the ties to a subject, and the lines that have one; of the cluster's, only errors and reasons."""
    lines = _read_range(store, subject)
    ties = find_ties(store, subject, lines)
    errors = {*_select_daemon_errors(store, subject.finding, lines)}
    foreign = (line for line in lines if not is_of_cluster(line) or line in errors or _passes_on_reason(line))
    whole = ((line, tie) for line in _drop_usage_texts(foreign) if (tie := ties.find(line)))
    tied = [(part, tie) for line, tie in whole for part in _split_output(line) if not is_noise(part.message)]
    messages = [line.message for line, _ in tied]
    return ties, [(line, tie) for line, tie in tied if not is_cut_repeat(line.message, messages)]


def reports_trouble(line: LogLine) -> bool:
    """Return whether a line has the level of an error or a word for trouble, and is no routine hint."""
    line = unwrap(line)
    is_trouble = line.program != "sudo" and (line.level in ERROR_LEVELS or has_trouble_word(line.message))
    return is_trouble and not is_hint(line.message)


def is_hint(message: str) -> bool:
    """Return whether a message is only the routine advice that a program appends to another message."""
    return "\\n" not in message and load_vocabulary("hints", re.NOFLAG).search(message) is not None


def is_fatal(line: LogLine) -> bool:
    """Return whether a service, and not its agent, gave up with a line that is more than a summary."""
    is_grave = line.level in FATAL_LEVELS or FATAL.match(line.message) is not None
    is_own = is_grave and not (is_of_agent(line.program) or line.program == "systemd")
    return is_own and not load_vocabulary("summary").search(line.message)


def is_warning(line: LogLine) -> bool:
    """Return whether a line is a warning, by its level or its first words."""
    return line.level == "warning" or "warning:" in line.message[:40].lower()


@clear_with_user_software
@lru_cache(4096)
def has_trouble_word(message: str) -> bool:
    """Return whether a message has a word for trouble, or a class of errors."""
    plain = load_vocabulary("harmless").sub("", message)
    return _compile_trouble().search(plain.lower()) is not None or classify_reason(plain) is not None


@cache
def _compile_trouble() -> re.Pattern[str]:
    """Return the pattern for a text in lower case, which is several times as quick as ignoring the case."""
    return re.compile(f"{ERROR_WORDS}|{load_vocabulary('trouble').pattern}")


def is_quoted(line: LogLine, told: Collection[str]) -> bool:
    """Return whether one of the texts is a line, or a part of it."""
    return any(text in line.message or line.message in text for text in told)


def is_of_run(line: LogLine, subject: Subject) -> bool:
    """Return whether a line is from the node of a subject, and not older than its begin."""
    return line.ts >= subject.began and _is_on_its_node(line, subject)


def shape_line(line: LogLine) -> str:
    """Return the message of a line without its numbers."""
    return _shape_message(line.message)


@lru_cache(4096)
def _shape_message(message: str) -> str:
    return VARIABLE.sub("0", message)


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
    first = {(line.pid, shape_line(line)): line.ts for line in reversed(own)}
    lasting = {shape_line(line) for line in own if line.ts - first[line.pid, shape_line(line)] > SURVIVAL_S}
    ended: set[int | None] = set()
    for line in own:
        if load_vocabulary("closing").search(line.message) or is_quoted(line, stated):
            ended.add(line.pid)
        is_idle = finding.variant == KILLED or line.pid in ended or shape_line(line) in lasting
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
            is_in_text = line.ts - begun.get(line.program, -inf) <= NEXT_SECOND_S
            if not is_in_text or COMPLAINT.match(text) or find_first_error([text]):
                kept.append(text)
            if USAGE_BEGINS.match(text):
                begun[line.program] = line.ts
        if kept:
            yield line._replace(message="\\n".join(kept))


def _split_output(line: LogLine) -> list[LogLine]:
    """Return the records of a program that an agent has joined into one line, by their timestamps."""
    parts = RECORD_START.split(line.message) if AGENT.fullmatch(line.program) else []
    if len(parts) <= MAX_UNSPLIT:
        return [line]
    levels = ("" if line.level in ERROR_LEVELS and not has_trouble_word(part) else line.level for part in parts)
    return [line._replace(message=part.strip(), level=level) for part, level in zip(parts, levels, strict=True)]


def _passes_on_reason(line: LogLine) -> bool:
    """Return whether the executor says why systemd refused a request, or the fencer why it could not run an agent."""
    role = daemons.get_role(line.program)
    if role == "fencer":  # "No such file" may mean the agent or its interpreter, so this error has no class
        return line.message.startswith(FAILED_LAUNCH)
    is_refusal = role == "executor" and line.message.startswith("DBus request for ")
    return is_refusal and classify_reason(line.message) is not None


def _read_range(store: Store, subject: Subject) -> list[LogLine]:
    """Return the lines of the subject's time range; somebody chose every line of an excerpt, so there all count."""
    if is_excerpt(store):
        lines = [line for line in read_lines(store, None, -inf, inf) if line.ts <= subject.until]
        return [unwrap(line) for line in drop_status_lines(store, lines) if not is_filler(store, *line.proof)]
    node = subject.finding.node
    everywhere = not subject.is_operation and not subject.finding.daemon  # a fence agent runs on another node
    lines = read_tied_range(store, subject, None if everywhere else node, subject.since, subject.until)
    ended = find_boot_end(store, subject) if everywhere else inf
    own = (line for line in lines if line.node != node or line.ts <= ended + SAME_MOMENT_S)
    return [line for line in own if _is_on_its_node(line, subject) or line.program.startswith("fence_")]


def _is_on_its_node(line: LogLine, subject: Subject) -> bool:
    finding = subject.finding
    return line.node is None or line.node == finding.node or (finding.node is None and line.node in finding.nodes)
