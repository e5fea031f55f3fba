"""Who held the memory of a node when the OOM killer ran, from the kernel's table of tasks.

    314659 pages RAM
    191991 pages reserved
    [  pid  ]   uid  tgid total_vm      rss pgtables_bytes swapents oom_score_adj name
    [   1449]     0  1449    19499    17969   180224        0             0 sales-export

The columns differ between releases, and the size of a page between machines, so only shares are told.  The process
that invoked the OOM killer only asked for memory next, and its victim may be small too.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from pathlib import PurePosixPath
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import group_rows
from pcmklog.model import Line
from pcmklog.state.host.actions.jobs import JobRun, read_job_runs
from pcmklog.state.host.logs.lines import read_line_at, read_lines
from pcmklog.store import Store

UPTIME = compile_lazily(r"^\[ *\d+\.\d+\] ?(?:\[ *[TC]\d+\] ?)?")
PAGES = compile_lazily(r"(\d{1,15}) pages (RAM|reserved)$")
ROW = compile_lazily(r"\[ *(pid|\d{1,9}) *\] +(.+)")
OOM_REPORT_S = 30.0  # that the kernel's report may take before the kill
NAME_LENGTH = 15  # to which the kernel cuts the name of a program
JOB_SHARE = 0.1  # of the memory, below which a job is too small to be blamed
LARGE_SHARE = 0.3  # the same for any other program
SHARED_FROM = 1.25  # a table that adds up to so much of the memory counts shared pages many times
CHILD_PIDS, NAMED_PIDS = 20, 1000  # after that of a job, which its child has; and one with the name of its command


class Task(NamedTuple):
    """A row of the table; `share` is its resident part of the usable memory, which is the RAM that is not reserved."""

    program: str
    pid: int
    share: float
    proof: Line


class Holder(NamedTuple):
    """The processes of one program, with the row of the largest and the job that started them."""

    program: str
    share: float
    proof: Line
    job: JobRun | None = None


def read_holders(store: Store, node: str, killed: float) -> list[Holder]:
    """Return who held memory at the time of a kill, the largest first; nobody if the logs lack the table."""
    lines = read_lines(store, node, killed - OOM_REPORT_S, killed + SAME_MOMENT_S)
    tasks = parse_tasks((line.message, line.proof) for line in lines if line.program == "kernel")
    runs = [run for run in read_job_runs(store, killed - SAME_MOMENT_S, killed) if run.node == node] if tasks else []
    return list_holders(tasks, {run: _read_pid(store, run) for run in runs})


def _read_pid(store: Store, run: JobRun) -> int | None:
    line = read_line_at(store, run.proof, run.began, run.node) if run.kind == "cron" else None
    return line.pid if line else None


def parse_tasks(lines: Iterable[tuple[str, Line]]) -> list[Task]:
    """Return the tasks in the kernel's lines, each as it was first listed."""
    pages = {"RAM": 0, "reserved": 0}
    columns: list[str] = []
    tasks: dict[int, Task] = {}
    for message, proof in lines:
        text = UPTIME.sub("", message).strip()
        if count := PAGES.match(text):
            pages[count[2]] = int(count[1])
        elif (row := ROW.match(text)) and row[1] == "pid":
            columns = row[2].split()
        elif row and (usable := pages["RAM"] - pages["reserved"]) > 0:
            cells = dict(zip(columns, row[2].split(maxsplit=len(columns) - 1), strict=False))
            if "name" in cells and re.fullmatch(r"\d{1,15}", cells.get("rss", "")):
                tasks.setdefault(int(row[1]), Task(cells["name"], int(row[1]), int(cells["rss"]) / usable, proof))
    return [*tasks.values()]


def list_holders(tasks: Sequence[Task], jobs: Mapping[JobRun, int | None]) -> list[Holder]:
    """Add up the tasks by program and job; `jobs` are those that ran, with their process ids where known."""
    listed = {task.pid for task in tasks}
    alive = {run: pid for run, pid in jobs.items() if pid is None or pid in listed}
    is_shared = sum(task.share for task in tasks) >= SHARED_FROM
    each = (Holder(task.program, task.share, task.proof, _find_job(task, alive)) for task in tasks)
    holders: list[Holder] = []
    for own in group_rows(each, "program", "job").values():
        largest = max(own, key=lambda one: one.share)
        holders.append(largest if is_shared else largest._replace(share=min(1.0, sum(one.share for one in own))))
    return sorted(holders, key=lambda one: -one.share)


def _find_job(task: Task, jobs: Mapping[JobRun, int | None]) -> JobRun | None:
    """Return the only job that has the name of a task, or else the only one that was forked just before it."""
    earlier = (run for run, pid in jobs.items() if pid is None or 0 <= task.pid - pid <= NAMED_PIDS)
    named = [run for run in earlier if _name_program(run) == task.program]
    found = named or [run for run, pid in jobs.items() if pid is not None and 0 <= task.pid - pid <= CHILD_PIDS]
    return found[0] if len(found) == 1 else None


def _name_program(run: JobRun) -> str:
    return PurePosixPath(run.name.partition(" ")[0]).name.removesuffix(".service")[:NAME_LENGTH]


def select_driver(holders: Sequence[Holder]) -> Holder | None:
    """Return who is large enough to have used the memory up; a job comes first, since the others ran without it."""
    jobs = [one for one in holders if one.job and one.share >= JOB_SHARE]
    return next(iter(jobs or [one for one in holders if one.share >= LARGE_SHARE]), None)
