"""What a scheduled job does: by its command, and by the scripts and unit files that the bundle has."""

import posixpath
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.history.change import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.actions.jobs import JobRun, read_job_runs
from pcmklog.state.host.commands.effects import list_script_effects
from pcmklog.state.host.peers.peer_files import MAX_FILE_BYTES, FileLine, read_etc_files
from pcmklog.store import Row, Store, once

PROGRAM_FILE = compile_lazily(r"(?:^|[/!])((?:etc|usr|opt|root|home|srv)/[^!]+)$")
CALLED = compile_lazily(r"(?:^|[;&|({] *|\b(?:(?:ba|da)?sh|nice|run-parts)(?: -\S+)* )(/[\w./+-]+)")
EXEC_START = compile_lazily(r"ExecStart(?:Pre|Post)?=[-+!@:]*(.+)")
UNIT_FOLDER = "/etc/systemd/system"
KNOWN_UNITS = {"systemd-tmpfiles-clean.service": "systemd-tmpfiles --clean"}
MAX_JOBS = 50  # the latest different ones
MAX_LINES = 500  # of a script


class JobEffect(NamedTuple):
    """An effect of a job, whose activity is the line that has it; `file` holds that line, if the bundle has it."""

    effect: Change
    job: str
    file: str


def list_last_runs(store: Store, node: str | None, since: float, until: float) -> list[JobRun]:
    """Return the last run of each job that began on a node in a time range, or is known to have run in it."""
    runs = (run for run in read_job_runs(store, since, until) if run.node == node)
    return [*{run.name: run for run in runs if (run.ended or run.began) >= since}.values()][-MAX_JOBS:]


def list_job_effects(store: Store, run: JobRun) -> Iterator[JobEffect]:
    """Yield what the lines of a job do if they all run and succeed."""
    for file, line in list_job_lines(store, run):
        activity = Activity(run.began, run.node, "job", "", line, run.proof, run.user, run.ended)
        if effects := list_script_effects(activity):
            place = file or find_crontab(store, run)
            text = f"the job {run.name} ran; {file} has: {line}" if file else f"a job ran: {line}"
            activity = activity._replace(text=f"the job in {place} ran: {line}" if place and not file else text)
            yield from (JobEffect(one._replace(activity=activity), run.name, place) for one in effects)


def list_job_lines(store: Store, run: JobRun) -> Iterator[tuple[str, str]]:
    """Yield the command lines of a job, each with its script or unit file; the logged command has none."""
    commands = [("", f"run-parts /etc/{run.name}" if run.kind == "anacron" else run.name)]
    if run.kind in ("timer", "oneshot"):
        unit = f"{run.name.removesuffix('.service')}.service"
        file = f"{UNIT_FOLDER}/{unit}"
        starts = filter(None, map(EXEC_START.match, _read_file(store, run.node, file)))
        commands = [(file, found[1]) for found in starts] or [("", KNOWN_UNITS.get(unit, ""))]
    yield from commands
    called = {path for _, command in commands for path in CALLED.findall(command)}
    prefixes = tuple(called)
    for node, path in _index_files(store):
        if node == run.node and path.startswith(prefixes) and not called.isdisjoint((path, posixpath.dirname(path))):
            yield from ((path, line) for line in _read_file(store, node, path))


def list_unit_commands(store: Store, node: str | None, unit: str) -> list[FileLine]:
    """Return the Exec lines of a unit of the site, if the bundle has its file."""
    path = f"{UNIT_FOLDER}/{unit}"
    return [line for line in read_etc_files(store, node, path.__eq__).get(path, ()) if line.text.startswith("Exec")]


def find_crontab(store: Store, run: JobRun) -> str:
    """Return the file under /etc that starts a job of cron; empty if the bundle has none."""
    files = read_etc_files(store, run.node, lambda path: path.startswith(("/etc/cron.d/", "/etc/crontab")))
    command = " ".join(run.name.split())
    return next((path for path, lines in files.items() if any(one.text.endswith(command) for one in lines)), "")


def _read_file(store: Store, node: str, path: str) -> list[str]:
    source = _index_files(store).get((node, path))
    text = "\n".join(store.raw_lines(source.id, 1, min(source.lines, MAX_LINES))) if source else ""
    lines = map(str.strip, text.replace("\\\n", " ").splitlines())
    return [line for line in lines if line and not line.startswith("#")]


@once
def _index_files(store: Store) -> Mapping[tuple[str, str], Row]:
    small = (row for row in store.sources if row.role in ("text", "config") and row.bytes <= MAX_FILE_BYTES)
    return {(row.node, f"/{found[1]}"): row for row in small if (found := PROGRAM_FILE.search(row.path))}
