"""Was it slow, or stuck?  Look inside an operation that timed out for the service's own progress."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import BASELINE_S, ROUNDING_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.timeouts import (
    TIMEOUT_SHORTFALL_S,
    Timeout,
    advise_timeout,
    find_configured_timeout,
    find_timeout,
    list_configured,
)
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded, OperationWasSlow, conclude
from pcmklog.incidents.failures.line_ties import AGENT, unwrap
from pcmklog.incidents.failures.ranking import list_own_lines
from pcmklog.incidents.failures.tied_lines import reports_trouble
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.host.logs.programs import is_kind
from pcmklog.state.resources.failures import Failure as FailedOperation
from pcmklog.state.resources.failures import find_failures

MIN_STEPS = 3
LONGEST_PAUSE = 0.5  # of the timeout, between two steps and after the last
FACTOR = 3  # by which the timeout is to be raised
WAITING = compile_lazily(
    r"(?i)\b(?:wait\w*|retr(?:y|ies|ying)|try(?:ing)? again|attempt|reconnect\w*|sleep\w*|not (?:yet )?ready"
    r"|still|pending|blocked|stuck|stalled|keep-?alive|heartbeat|ping)\b"
)
PASSING = compile_lazily(r"\d+:\d\d(?::\d\d)?[\d.]*|\d[\d.]* ?(?:m?s|sec\w*|min\w*)\b|(?i:\bpid)\W{1,2}\d+")
"""What changes from line to line without any work: times, durations and process ids."""
ANNOUNCED_WAIT = compile_lazily(r"(?i)\bwait(?:ing)?(?: for| up to| at most)* (\d{1,6}) ?(?:s|secs?|seconds)\b")
NUMBER = compile_lazily(r"\d+")


def select_progress(
    lines: Sequence[LogLine], began: float, ended: float, usual: Iterable[LogLine] = ()
) -> list[LogLine]:
    """Return the lines with which a service went on working until its operation was killed; none if it stood still.

    A line that repeats, reports trouble or tells of waiting is no progress; neither is what the agent says, what
    the service logs as `usual`, or what one process after the other logs as it starts.
    """
    ordinary = {NUMBER.sub("0", line.message) for line in usual}
    steps: dict[str, LogLine] = {}
    for line in lines:
        is_service = _is_of_service(line)
        is_idle = reports_trouble(line) or WAITING.search(line.message) or NUMBER.sub("0", line.message) in ordinary
        if is_service and began <= line.ts < ended and not is_idle:
            steps.setdefault(PASSING.sub("", line.message), line)
    times = [began, *(line.ts for line in steps.values()), ended]
    is_steady = all(later - earlier <= (ended - began) * LONGEST_PAUSE for earlier, later in pairwise(times))
    return [*steps.values()] if is_steady and len(steps) >= MIN_STEPS else []


def find_longer_wait(lines: Sequence[LogLine], began: float, ended: float) -> LogLine | None:
    """Return the line in which a service announces a wait that is longer than all the time that its operation had."""
    for line in lines:
        match = ANNOUNCED_WAIT.search(line.message)
        if match and _is_of_service(line) and began <= line.ts < ended and int(match[1]) > ended - began:
            return line
    return None


def list_slow_operations(failed: Failure) -> Iterator[Suspect]:
    """Yield that the timeout of an operation is too short, if the service made progress to the end."""
    case, subject, finding = failed.case, failed.subject, failed.finding
    if not subject.is_operation or finding.operation == "monitor" or failed.has_spoken:
        return  # during a monitor, a service logs its ordinary work
    evidence = set(finding.evidence)
    failure = next((one for one in find_failures(case.store) if one.timed_out and evidence & set(one.events)), None)
    timeout = find_timeout(case, failure) if failure else None
    if failure is None or failure.ts is None or timeout is None:
        return
    began = failure.ts - timeout.seconds - ROUNDING_S
    was_running = failure.task != "start"  # before a start there may be another that got as far
    usual = map(unwrap, read_lines(case.store, failure.node, began - BASELINE_S, began)) if was_running else ()
    lines = list_own_lines(case.store, subject)
    steps = select_progress(lines, began, failure.ts, usual)
    if not steps:
        own = [line for line in lines if _is_of_service(line) and line.ts < failure.ts - ROUNDING_S]
        if failure.task == "stop" and (wait := find_longer_wait(own, began, failure.ts)):
            announced = max(map(int, ANNOUNCED_WAIT.findall(wait.message)))
            remedy = _advise_longer(failed, failure, timeout, "stop-waits-longer", 2 * announced)
            yield _blame_line(failed, "stop-waits-longer", wait, timeout.seconds, remedy)
        else:
            yield from _judge_silence(failed, failure, own, timeout)
        return
    last = steps[-1]
    claim = OperationWasSlow(
        resource=failed.name,
        operation=failure.task,
        seconds=timeout.seconds,
        program=last.program,
        quote=last.message,
        **cite("inferred", last.proof, last.ts, last.node),
    )
    yield Suspect(PROVEN, [claim], [_advise_longer(failed, failure, timeout, "raise-timeout")])


def _advise_longer(
    failed: Failure, failure: FailedOperation, timeout: Timeout, entry: str, seconds: float | None = None
) -> Remedy:
    """Return the step that raises a timeout to some seconds or by a factor, unless it has been raised since."""
    present = find_configured_timeout(failed.case, failure)
    if present and present.seconds > timeout.seconds + TIMEOUT_SHORTFALL_S:
        return make_remedy("raised-timeout", failed.finding)
    defined = list_configured(failed.case, failure, None)
    wanted = Timeout(seconds or timeout.seconds * FACTOR, defined[0].id if len(defined) == 1 else "")
    return advise_timeout(entry, failed.finding, failure.task, wanted, may_add=failed.cib is not None and not defined)


def _judge_silence(
    failed: Failure, failure: FailedOperation, own: Sequence[LogLine], timeout: Timeout
) -> Iterator[Suspect]:
    """Yield what the last of a service's `own` lines suggests, if they show no progress."""
    work = failed.subject.software.wordings.get("last_work") if failure.task == "stop" else None
    seconds = timeout.seconds
    announced = [line for line in own if not line.continues][-1:]
    if work and announced and work in announced[0].message:
        remedy = _advise_longer(failed, failure, timeout, "stop-unfinished")
        yield _blame_line(failed, "stop-unfinished", announced[0], seconds, remedy)
    elif not any(reports_trouble(line) or WAITING.search(line.message) for line in own[-1:]):
        support = cite("inferred", None, failure.ts, failure.node)
        doubt = conclude(
            "SlowOrStuck", support, resource=failed.name, operation=failure.task, seconds=seconds, has_logged=bool(own)
        )
        remedy = _advise_longer(failed, failure, timeout, "time-operation" if own else "check-progress")
        yield Suspect(POSSIBLE, [doubt], [remedy])


def _blame_line(failed: Failure, kind: str, line: LogLine, seconds: float, remedy: Remedy) -> Suspect:
    """Return that a stop ran out of time in the work or the wait that its service had announced."""
    values = {"resource": failed.name, "seconds": str(round(seconds)), "quote": line.message.rstrip(".")}
    support = cite("inferred", line.proof, line.ts, line.node)
    claim = Concluded(kind=kind, values=tuple(values.items()), **support)
    return Suspect(PROVEN, [claim], [remedy], gives_way=True)


def _is_of_service(line: LogLine) -> bool:
    return not AGENT.fullmatch(line.program) and not is_kind(line.program, "supervisors")
