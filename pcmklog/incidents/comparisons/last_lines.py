"""Read what a program, its agent and its unit logged last, and compare those lines with the lines of a good run."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from difflib import SequenceMatcher
from functools import lru_cache
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LAST_MOMENTS_S, OUTPUT_DELAY_S, ROUNDING_S
from pcmklog.incidents.comparisons.new import BOOT_MARKS
from pcmklog.incidents.failures.concern import RELAYED_TASK, Concern
from pcmklog.incidents.failures.line_ties import AGENT, Tie, is_of_cluster
from pcmklog.incidents.failures.subjects import Subject, find_beginning
from pcmklog.incidents.failures.tied_lines import is_fatal, read_tied_lines, reports_trouble
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.timestamps.finder import find_timestamp
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.host.logs.programs import is_kind
from pcmklog.store import Store

MAX_LAST_LINES = 6
MAX_EARLIER_ERRORS = 2  # that take the place of last lines, because the first error often explains the later ones
MAX_AGENT_LINES = 3  # next to lines of the program, which a talkative agent would otherwise displace
MAX_FINAL_LINES = 3  # of a lost node, whatever they say
MAX_CONTEXT = 2  # usual lines before the first new one
MAX_COMPARED = 200  # different messages of each run
MENTIONED_PID = compile_lazily(r"\bpid[ =:]{1,2}(\d+)\b", re.IGNORECASE)
STOP_BEGINS = compile_lazily(r"Running stop |Stopping ")
UNIT_RESULT = compile_lazily(
    r"^Failed to start |Failed with result '(?:exit-code|signal|core-dump)'|code=exited,? status=1(?:/FAILURE)?$"
    r"|entered failed state|^\S+ failed\.$|: Consumed |^Start(?:ing|ed) "
)
"""With these messages, systemd only repeats that a unit started or failed, without saying how."""
MAX_COMPARED_CHARS = 400  # characters of a message
MAX_PREFIX = 24  # characters before a program's own timestamp, such as its process ID
LEAST_SIMILARITY = 0.8  # the share of words that two versions of a program keep when they reword a message
ANY_TIME = 4e9  # only the place of a timestamp matters, not its year
PROCESS_PREFIX = compile_lazily(r"^[\]:\s]*(?:(?:[A-Z]{3,4} )?\[(?:[\d:-]+|[pt]id [^]]+)\]:? |\d+(?:#\d+)?:? (?=\D))*")
"""What follows a program's own timestamp, such as `UTC [4711] `, `[pid 4711] ` or `4711#0: `."""
WORD = compile_lazily(r"[a-z]+")
NUMBER = compile_lazily(r"\b(?:0x)?[0-9a-f]*\d[0-9a-f]*\b")
TOKEN = compile_lazily(r"[^\s,;()\[\]]+")
STABLE_VALUE = compile_lazily(r"\d+\.\d+\.\d|(?<![\w:])/[\w.-]+/|[\w.-]+:\d{2,5}\b(?!:)")
"""A version, an address, a path or a host with its port."""
STABLE_NAME = compile_lazily(r"(?i)\W*(?:version|release|port|uid|gid|user|group|mode|role|limit|max\w*|format)\b")
"""The names of values that stay the same from one run to the next, unlike counters and durations."""
TEMPORARY = compile_lazily(r"\btmp[/.]|/proc/\d|\d{5,}|[0-9a-f]{8}|/pe-[a-z]+-\d|/cib-\d+\.raw")
"""A value that is different in each run, such as `/tmp/x`, `/proc/412`, a hash or `/pe-input-7`."""


class ComparedLine(NamedTuple):
    """A line of a failed run.  It `is_new` if a good run is known, and logged nothing similar."""

    line: LogLine
    is_new: bool = False


def read_run(store: Store, subject: Subject, node: str, since: float, until: float) -> list[LogLine]:
    """Return the lines that the programs of a subject logged in another of their runs."""
    if not subject.is_operation:
        return [line for line in read_lines(store, node, since, until) if _is_of_daemon(line, subject)]
    run = replace(subject, finding=replace(subject.finding, node=node), since=since, began=since, until=until)
    return _select_own(read_tied_lines(store, run)[1])


def read_failed_run(store: Store, subject: Subject) -> list[LogLine]:
    """Return the lines of a failed operation or daemon, without those of the recovery that followed."""
    if not subject.is_operation:
        finding = subject.finding
        lines = read_run(store, subject, finding.node or "", subject.since, subject.until)
        # A daemon is respawned at once, and the lines of its successor say nothing about the failure.  An earlier line
        # with another PID is no such sign, because Corosync forks during its startup.
        earlier = {line.pid for line in lines if line.ts < int(subject.until - OUTPUT_DELAY_S)}
        failed_pids = {finding.pid, None, *earlier}
        return [
            line for line in lines if finding.pid is None or line.program != finding.daemon or line.pid in failed_pids
        ]
    lines = [line for line in _select_own(Concern(store, subject).list_lines()) if not _is_of_probe(line, subject)]
    return lines if subject.finding.operation == "stop" else _drop_recovery(store, subject, lines)


def _is_of_probe(line: LogLine, subject: Subject) -> bool:
    """Return whether Pacemaker relayed a line from the probe that preceded a failed start or stop."""
    return line.program.endswith("_monitor_0") and subject.finding.operation in ("start", "stop")


def _drop_recovery(store: Store, subject: Subject, lines: Sequence[LogLine]) -> list[LogLine]:
    """Return the lines without those of the stop with which the cluster answered the failure."""
    finding, failed = subject.finding, subject.until - OUTPUT_DELAY_S
    stop = find_beginning(store, strip_instance(finding.resources[0]), "stop", finding.node, subject.until)
    has_stopped, kept = False, []
    for line in lines:
        # In a log with whole seconds, the first line of the stop can appear to precede the request.
        is_announcement = line.ts > failed - ROUNDING_S and STOP_BEGINS.match(line.message) is not None
        has_stopped = has_stopped or is_announcement or (stop is not None and failed <= stop <= line.ts)
        is_relayed = RELAYED_TASK.search(line.program) is not None and "_stop_" not in line.program
        if is_relayed or not has_stopped:  # Pacemaker logs an operation's output after its result
            kept.append(line)
    return kept


def list_lines_of_lost_node(store: Store, last: LogLine) -> list[ComparedLine]:
    """Return the very last lines of any program on a node, after the errors of its last seconds."""
    logged = read_lines(store, last.node, last.ts - LAST_MOMENTS_S, last.ts)
    details = {line for line in logged if is_of_cluster(line) and line.level in ("info", "debug", "trace")}
    relevant = (
        line for line in logged if line.node and line not in details and not line.message.startswith(BOOT_MARKS)
    )
    lines = _drop_repeats(relevant)
    errors = [line for line in lines[:-MAX_FINAL_LINES] if reports_trouble(line) and not only_repeats_result(line)]
    return [ComparedLine(line) for line in (*errors, *lines[-MAX_FINAL_LINES:])][-MAX_LAST_LINES:]


def list_lines_of_cut_off_node(store: Store, node: str, at: float) -> list[ComparedLine]:
    """Return what programs other than the cluster and systemd logged on a node around the loss of contact."""
    lines = read_lines(store, node, at - LAST_MOMENTS_S, at + OUTPUT_DELAY_S)
    others = [line for line in lines if line.node and not (is_of_cluster(line) or is_kind(line.program, "supervisors"))]
    return select_last_lines(others)


def _select_own(tied: Iterable[tuple[LogLine, Tie]]) -> list[LogLine]:
    """Return the lines of the program and its agent, and what systemd or the kernel logged about the program."""
    return [line for line, tie in tied if tie is not Tie.NAME or _is_of_supervisor(line)]


def _is_of_supervisor(line: LogLine) -> bool:
    is_before_exec = line.program.startswith("(")  # systemd's child process logs as `(program)`
    return is_before_exec or is_kind(line.program, "supervisors") or is_of_cluster(line)


def _is_of_daemon(line: LogLine, subject: Subject) -> bool:
    daemon = subject.finding.daemon
    if line.program == daemon:
        return line.level not in ("debug", "trace")
    is_supervised = is_kind(line.program, "supervisors") and daemon in line.message
    return is_supervised or mentions_pid(line, subject.finding.pid)


def mentions_pid(line: LogLine, pid: int | None) -> bool:
    """Return whether a program outside the cluster refers to a process by its ID."""
    return str(pid) in MENTIONED_PID.findall(line.message) and not is_of_cluster(line)


def select_last_lines(lines: Sequence[LogLine], good: Sequence[LogLine] = ()) -> list[ComparedLine]:
    """Return at most `MAX_LAST_LINES` different messages from the end, and mark those that the `good` run lacks.

    Earlier errors take the place of the oldest of these lines. Without such errors, the result begins shortly before
    the first marked line.
    """
    distinct = _drop_repeats(lines)
    informative = [line for line in distinct if not only_repeats_result(line)] or distinct
    usual = _drop_repeats(good)
    compared = [ComparedLine(line, bool(usual) and _find_similar(line, usual) is None) for line in informative]
    compared = _limit_agent_lines(compared)
    earlier, last = compared[:-MAX_LAST_LINES], compared[-MAX_LAST_LINES:]
    errors = [entry for entry in earlier if reports_trouble(entry.line) and (entry.is_new or not usual)]
    if errors:
        fatal = next((entry for entry in errors[1:] if is_fatal(entry.line)), None)
        chosen = [errors[0], fatal] if fatal else errors[:MAX_EARLIER_ERRORS]
        return [*chosen, *last[len(chosen) :]]
    first_new = next((place for place, entry in enumerate(last) if entry.is_new), 0)
    return last[max(first_new - MAX_CONTEXT, 0) :]


def _limit_agent_lines(lines: list[ComparedLine]) -> list[ComparedLine]:
    """Return the lines with only the last errors of the agent, if the program's own lines need the room."""
    of_agent = [entry for entry in lines if AGENT.fullmatch(entry.line.program)]
    room = max(MAX_AGENT_LINES, MAX_LAST_LINES - (len(lines) - len(of_agent)))
    if len(of_agent) == len(lines) or len(of_agent) <= room:
        return lines
    # Errors are kept in preference to other lines, and then new lines in preference to usual ones.
    surplus = sorted(of_agent, key=lambda entry: (reports_trouble(entry.line), entry.is_new))[:-room]
    return [entry for entry in lines if entry not in surplus]


def only_repeats_result(line: LogLine) -> bool:
    """Return whether systemd only repeats in a line that a unit started or failed."""
    return line.program == "systemd" and UNIT_RESULT.search(line.message) is not None


def _drop_repeats(lines: Iterable[LogLine]) -> list[LogLine]:
    """Return the last occurrence of each message.  Pacemaker repeats an agent's error without its level."""
    last: dict[tuple[str, ...], LogLine] = {}
    for line in lines:
        words = list_message_words(line.message)
        key = words[1:] if words[:1] in (("error",), ("warning",), ("info",)) else words
        is_relayed = key in last and not line.pid and AGENT.fullmatch(line.program)
        if key and not is_relayed:
            last.pop(key, None)
            last[key] = line
    distinct = [*last.values()]
    half = MAX_COMPARED // 2  # of a long run, the beginning and the end are kept
    return [*distinct[:half], *distinct[half:][-half:]]


def _find_similar(line: LogLine, others: Iterable[LogLine]) -> LogLine | None:
    """Return the most similar line.  One word can turn a success into an error, so both must agree in that."""
    rated = ((measure_similarity(line.message, other.message), other) for other in others)
    similar = [(ratio, other) for ratio, other in rated if ratio and reports_trouble(other) == reports_trouble(line)]
    return max(similar, key=lambda pair: pair[0])[1] if similar else None


def pair_other_values(lines: Sequence[LogLine], good: Sequence[LogLine]) -> list[tuple[LogLine, LogLine]]:
    """Return the lines that the good run logged with another value, each with that line of the good run."""
    usual = _drop_repeats(good)
    pairs: dict[tuple[str, str], tuple[LogLine, LogLine]] = {}
    for line in _drop_repeats(lines):
        similar = _find_similar(line, usual)
        if similar is None or (values := find_other_value(line.message, similar.message)) is None:
            continue
        # A program may log one message for each of several addresses or files, in any order.
        if not any(values[0] in other.message for other in good):
            pairs.setdefault(values, (line, similar))
    return [*pairs.values()]


# ---------------------------------------------------------------------- similar messages
# Decide whether two runs of a program logged the same message, and find the value in which the messages differ.


def strip_prefix(message: str) -> str:
    """Return a message without the timestamp and the process ID with which some programs begin it.

    >>> strip_prefix("1646:M 09 Jan 2027 16:31:18.769 # Server initialized")
    '# Server initialized'
    """
    stamp = find_timestamp(message, ANY_TIME)
    if stamp is not None and stamp.start <= MAX_PREFIX and len(message[: stamp.start].split()) <= 1:
        message = message[stamp.end :]
    return PROCESS_PREFIX.sub("", message)


@lru_cache(4096)
def list_message_words(message: str) -> tuple[str, ...]:
    """Return the words of a message without its prefix and its numbers.

    >>> list_message_words("[77] Loaded 12 keys in 0.003 seconds")
    ('loaded', 'keys', 'in', 'seconds')
    """
    return tuple(WORD.findall(NUMBER.sub(" ", strip_prefix(message[:MAX_COMPARED_CHARS]).lower())))


def measure_similarity(message: str, other: str) -> float:
    """Return the share of words that two messages have in common, or 0 if they are different messages.

    >>> measure_similarity("Loaded 12 keys", "Loaded 7 keys"), measure_similarity("Loaded 12 keys", "Lost 12 keys")
    (1.0, 0.0)
    """
    words, other_words = list_message_words(message), list_message_words(other)
    if words == other_words:
        return 1.0
    matcher = SequenceMatcher(None, words, other_words, autojunk=False)
    if matcher.real_quick_ratio() < LEAST_SIMILARITY or matcher.quick_ratio() < LEAST_SIMILARITY:
        return 0.0
    ratio = matcher.ratio()
    return ratio if ratio >= LEAST_SIMILARITY else 0.0


def find_other_value(message: str, other: str) -> tuple[str, str] | None:
    """Return the first value that differs between two forms of one message, each with the word before it.

    Counters, durations and process IDs differ in every run, so they do not count.

    >>> find_other_value("Redis version=7.0.15, pid=16", "Redis version=8.0.2, pid=9")
    ('Redis version=7.0.15', 'Redis version=8.0.2')
    >>> find_other_value("Loaded 12 keys in 0.003 seconds", "Loaded 7 keys in 0.001 seconds") is None
    True
    >>> find_other_value("from /var/lib/pengine/pe-input-1.bz2", "from /var/lib/pengine/pe-input-0.bz2") is None
    True
    """
    tokens, other_tokens = (TOKEN.findall(strip_prefix(text[:MAX_COMPARED_CHARS])) for text in (message, other))
    if len(tokens) != len(other_tokens):
        return None
    for place, (token, other_token) in enumerate(zip(tokens, other_tokens, strict=True)):
        previous = tokens[place - 1] if place else ""
        if token != other_token and _is_stable(previous, token) and _is_stable(previous, other_token):
            first = max(place - 1, 0)
            return " ".join(tokens[first : place + 1]), " ".join(other_tokens[first : place + 1])
    return None


def _is_stable(previous: str, token: str) -> bool:
    if STABLE_NAME.match(token if "=" in token else previous):
        return True
    return STABLE_VALUE.search(token) is not None and TEMPORARY.search(token) is None
