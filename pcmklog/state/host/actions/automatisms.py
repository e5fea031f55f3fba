"""What asks for a stop without a person: a job, a package's scripts, or a program that announces it."""

from collections.abc import Iterator
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ROUNDING_S
from pcmklog.ingest.shapes.records import split_known_header
from pcmklog.model import Line
from pcmklog.parsers import daemons
from pcmklog.state.host.actions.job_effects import find_crontab, list_job_lines
from pcmklog.state.host.actions.jobs import JobRun, read_job_runs
from pcmklog.state.host.actions.packages import read_package_changes
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import changes_cluster
from pcmklog.state.host.logs.search import find_in_system_logs, select_system_chunks
from pcmklog.store import Store

ANNOUNCED_S = 10.0  # from a program's line to the stop that it announces
PACKAGE_SCRIPT_S = 60.0  # from the line about a package to the restart by its scripts
JOB_TO_STOP_S = 10.0  # from the begin of a job whose end is not logged to a stop that may be its own
MARKS = (b"orosync", b"acemaker")
STACK = compile_lazily(r"(?i)\b(?:corosync|pacemaker)\b(?![-/]|\.(?:log|conf))")
STOPS = compile_lazily(r"(?i)\b(?:restart|stop)(?:p?ing)?\b|state=(?:restarted|stopped)")
MANAGES = compile_lazily(r"\b(?:systemctl|service|invoke-rc\.d) |/etc/init\.d/")
RESTARTS_ANY = compile_lazily(r"\bneedrestart\b|\b(?:restart|stop) +\"?\$")
BYSTANDERS = compile_lazily(r"(?i)systemd|sudo|cron|audit|kernel|corosync|pacemaker|pcs|crm|sbd|(?:ba)?sh$")


class Automatism(NamedTuple):
    """What asked for a stop; `text` says so in a clause, and `place` is where it is changed.

    Of a `running` job it is only known that it ran at that time.
    """

    origin: Literal["job", "package", "program", "running"]
    name: str
    place: str
    text: str
    ts: float
    proofs: tuple[Line, ...]


def find_stack_stopper(store: Store, node: str, at: float) -> Automatism | None:
    """Return what began the shutdown of a node's Pacemaker at a time, by the best evidence."""
    jobs, said = _list_running_jobs(store, node, at), _find_announcement(store, node, at)
    for job in jobs:
        lines = [line for _, line in list_job_lines(store, job)]
        is_in_loop = any(map(STACK.search, lines)) and any(map(RESTARTS_ANY.search, lines))
        if is_in_loop or any(map(_stops_stack, lines)) or (said and said.name in job.name):
            found = _describe_job(store, job, "stopped the cluster software")
            text = f"{found.text}; {said.text}" if said else found.text
            return found._replace(text=text, proofs=(*(said.proofs if said else ()), *found.proofs))
    for one in read_package_changes(store, at - PACKAGE_SCRIPT_S, at + ROUNDING_S):
        if one.node == node and one.kind == "package" and STACK.fullmatch(one.subject):
            text = f"the {one.text}, and Pacemaker was stopped with that"
            return Automatism("package", one.subject, one.subject, text, one.ts, (one.proof,))
    running = (_describe_job(store, job, "was running")._replace(origin="running") for job in jobs)
    return said or next((one for one, job in zip(running, jobs, strict=True) if _is_near(job, at)), None)


def find_changing_job(store: Store, node: str, at: float, names: set[str]) -> Automatism | None:
    """Return the job that ran on a node at a time, and has a command that changes the cluster and one of the names."""
    for job in _list_running_jobs(store, node, at):
        for _, line in list_job_lines(store, job):
            if changes_cluster(line) and ("standby" in line or not names.isdisjoint(line.split())):
                return _describe_job(store, job, f'ran "{line}"')
    return None


def _stops_stack(line: str) -> bool:
    is_by_unit = all(pattern.search(line) for pattern in (MANAGES, STACK, STOPS))
    return is_by_unit or is_command_of_kind(line, "reboots", "stops_cluster")


def _is_near(job: JobRun, at: float) -> bool:
    return job.ended is not None or at - job.began <= JOB_TO_STOP_S


def _list_running_jobs(store: Store, node: str, at: float) -> list[JobRun]:
    """Return the jobs that may have been running, the latest first."""
    return [job for job in reversed(read_job_runs(store, at - ROUNDING_S, at + ROUNDING_S)) if job.node == node]


def _describe_job(store: Store, job: JobRun, deed: str) -> Automatism:
    crontab = find_crontab(store, job)
    place = f"{job.name} (started by {crontab})" if crontab else job.name
    return Automatism("job", job.name, place, f"the job {place} {deed}", job.began, (job.proof,))


def _find_announcement(store: Store, node: str, at: float) -> Automatism | None:
    return max(_list_announcements(store, node, at), key=lambda one: one.ts, default=None)


def _list_announcements(store: Store, node: str, at: float) -> Iterator[Automatism]:
    """Yield the lines of other programs that speak of a stop or restart of the cluster software just before a time."""
    since, until = at - ANNOUNCED_S, at + ROUNDING_S
    for hit in find_in_system_logs(store, select_system_chunks(store, since, until, [node]), MARKS):
        record = split_known_header(hit.text.encode()) if hit.node == node and since <= int(hit.ts) <= at else None
        if not record or not record.program or BYSTANDERS.match(record.program) or daemons.get_role(record.program):
            continue
        if STACK.search(record.message) and STOPS.search(record.message):
            text = f'{record.program} logged "{record.message.strip()}"'
            yield Automatism("program", record.program, record.program, text, hit.ts, (hit.proof,))
