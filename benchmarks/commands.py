"""python -m benchmarks.commands DIRECTORY: every command, beside an earlier commit and what a user would do instead.

DIRECTORY contains the tar archives of one bundle.  The tasks in `commands.toml` use the command line, Python and the
server.  The versions and the alternative run in turns, so use an idle machine.
Each row gives the medians of the rounds.
"""

import argparse
import asyncio
import os
import re
import shutil
import tempfile
import time
import tomllib
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path
from shlex import quote
from typing import NamedTuple

from mcp import Client, StdioServerParameters

from benchmarks.measure import PYTHON, ROUNDS, Usage, middle, run
from benchmarks.peer_lnav import OURS
from benchmarks.release import ROOT, SAMPLE, checked_out

PYTHON_PRELUDE = """import os
from pathlib import Path
from pcmklog.analyze import *
from pcmklog.timeline import Wanted
bundle, database = Path(os.environ["BUNDLE"]), Path(os.environ["DATABASE"])
"""


class Task(NamedTuple):
    """An entry of `commands.toml`."""

    name: str
    command: str = ""
    python: str = ""
    tool: str = ""
    arguments: Mapping[str, str] = {}
    instead: str = ""
    is_cold: bool = False
    runs_once: bool = False
    is_new: bool = False


class Version(NamedTuple):
    """A directory that contains a version of the package, its cache and its saved database."""

    tree: Path

    def list_variables(self) -> dict[str, str]:
        return {"XDG_CACHE_HOME": str(self.tree / "cache"), "DATABASE": str(self.tree / "case.duckdb")}

    def run_python(self, arguments: str) -> Usage:
        variables = " ".join(f"{name}={quote(value)}" for name, value in self.list_variables().items())
        return run(f"export {variables}; cd {quote(str(self.tree))} && exec {quote(PYTHON)} {arguments}")


async def call_tool(task: Task, version: Version) -> Usage:
    """Return the elapsed time of a call to a server that has already opened the bundle."""
    words = ["-m", "pcmklog", "serve", os.environ["BUNDLE"]]
    variables = {**os.environ, **version.list_variables()}
    server = StdioServerParameters(command=PYTHON, args=words, cwd=version.tree, env=variables)
    arguments = {name: os.path.expandvars(value) for name, value in task.arguments.items()}
    async with Client(server) as client:
        await client.call_tool("explain", {"text": "FEN601"})  # the first call waits until the bundle is open
        began = time.monotonic()
        answer = await client.call_tool(task.tool, arguments)
        elapsed = time.monotonic() - began
    if answer.is_error:
        raise SystemExit(f"{task.name}: {answer.content}")
    return Usage(cpu=float("nan"), wall=elapsed, mb=float("nan"))


def run_task(task: Task, version: Version) -> Usage:
    if task.tool:
        return asyncio.run(call_tool(task, version))
    if task.python:
        return version.run_python(f"-c {quote(PYTHON_PRELUDE + task.python)}")
    if task.is_cold:
        version.run_python("-m pcmklog cache clear")
    if "--database" in task.command:
        Path(version.list_variables()["DATABASE"]).unlink(missing_ok=True)
    return version.run_python(f"-m pcmklog {task.command}")


def run_with_empty_output(measure: Callable[[], Usage]) -> Usage:
    with tempfile.TemporaryDirectory() as output:
        os.environ["OUTPUT"] = output
        return measure()


def measure_task(task: Task, versions: Mapping[str, Version], rounds: int) -> None:
    """Print a row for the working tree, followed by a row with the ratios for each other way to do the task."""
    ways = {name: partial(run_task, task, version) for name, version in versions.items()}
    if task.is_new:
        ways = {"now": ways["now"]}
    if task.instead:
        ways["instead"] = partial(run, task.instead)
    runs: dict[str, list[Usage]] = {name: [] for name in ways}
    for _ in range(1 if task.runs_once else rounds):
        for name, measure in ways.items():
            runs[name].append(run_with_empty_output(measure))
    ours = middle(runs.pop("now"))
    print(f"{task.name:32} {format_usage(ours)}", flush=True)
    for name, usages in runs.items():
        other = middle(usages)
        ratios = f"now takes {ours.wall / other.wall:.2f} of the time and {ours.cpu / other.cpu:.2f} of the CPU"
        print(f"  {name:30} {format_usage(other)}   {ratios}", flush=True)


def format_usage(usage: Usage) -> str:
    return f"{usage.wall:7.2f} s {usage.cpu:7.2f} CPU-s {usage.mb:6.0f} MB"


def parse_arguments() -> argparse.Namespace:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("directory", type=Path)
    arguments.add_argument("--against", metavar="COMMIT", help="also measure this commit")
    arguments.add_argument("--only", default="", metavar="REGEX", help="run only the tasks whose names match")
    arguments.add_argument("--rounds", type=int, default=ROUNDS)
    arguments.add_argument("--place", help="the FILE:LINE for `show`; the default is in the first sosreport")
    arguments.add_argument(
        "--patterns",
        nargs=3,
        default=["No such file|Permission denied", "done in 123[0-9] ms", r"Selected source 10\.0\.0\.1[0-4]"],
        help="regular expressions with a few hits, some hundreds and some thousands",
    )
    return arguments.parse_args()


def export_variables(wanted: argparse.Namespace) -> None:
    for name in ("PYTHONDONTWRITEBYTECODE", "PCMKLOG_NO_CACHE"):
        os.environ.pop(name, None)
    os.environ.update(zip(("FEW_HITS", "SOME_HITS", "MANY_HITS"), wanted.patterns, strict=True))
    first_sosreport = min(wanted.directory.iterdir()).name.partition(".tar")[0]
    place = wanted.place or f"{first_sosreport}/var/log/pacemaker/pacemaker.log:100"
    os.environ.update(BUNDLE=str(wanted.directory.absolute()), PLACE=place, LNAV_FORMATS=str(OURS))
    os.environ["UNPACK"] = 'for archive in "$BUNDLE"/*; do tar -xOf "$archive"; done'


def prepare_versions(commit: str | None, scratch: Path) -> dict[str, Version]:
    """Copy the working tree, because an edit would invalidate its cache, and check out the commit."""
    shutil.copytree(ROOT / "pcmklog", scratch / "now/pcmklog")
    trees = {"now": scratch / "now"}
    if commit:
        trees[commit] = checked_out(commit, scratch / "earlier")
    versions = {name: Version(tree) for name, tree in trees.items()}
    for version in versions.values():
        version.run_python("-m compileall -q pcmklog")
        version.run_python(f"-m pcmklog analyze {quote(str(SAMPLE))} --output warm-up")  # parses the tables
    return versions


def prepare_bundle(tasks: list[Task], version: Version) -> None:
    """Fill the cache, and save a database, unless the chosen tasks do that themselves or do not need it."""
    analysis = '-m pcmklog analyze "$BUNDLE" --format text --output -'
    if not tasks[0].is_cold:
        version.run_python(analysis)
    saves_database = any("--database" in task.command for task in tasks)
    if not saves_database and any("database" in task.python for task in tasks):
        version.run_python(f'{analysis} --database "$DATABASE"')


def main() -> None:
    wanted = parse_arguments()
    entries = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))["task"]
    tasks = [Task(**entry) for entry in entries if re.search(wanted.only, entry["name"])]
    if not tasks:
        raise SystemExit(f"No task matches {wanted.only}.")
    export_variables(wanted)
    with tempfile.TemporaryDirectory() as scratch:
        versions = prepare_versions(wanted.against, Path(scratch))
        for version in versions.values():
            prepare_bundle(tasks, version)
        for task in tasks:
            measure_task(task, versions, wanted.rounds)


if __name__ == "__main__":
    main()
