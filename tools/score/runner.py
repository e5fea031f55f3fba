"""Runs pcmklog on a bundle, as the command that the variable PCMKLOG names, else this one."""

import json
import os
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from pcmklog.analyze import Report
from pcmklog.report import render, use_report_zone
from pcmklog.report.text import summary
from tools.score.cases import Json, ScoreError

TIMEOUT_S = 900
SCREEN_COLUMNS = 80
ANALYSED = (0, 1)  # the exit statuses without and with faults

Run = Callable[..., "subprocess.CompletedProcess[str]"]
"""Runs pcmklog with these arguments, and the keywords `env` and `timeout`."""


@dataclass(frozen=True)
class Output:
    """What an analysis wrote."""

    report: Json
    screen: str
    postmortem: str
    is_refused: bool = False
    page: str = ""


def run_for_report(bundles: Sequence[Path]) -> Json:
    """Run the command and return its JSON report; raise ScoreError if there is none."""
    done = _run_command(bundles, "--format", "json", "--output", "-")
    if done.returncode not in ANALYSED:
        raise ScoreError(f"exit {done.returncode}: {done.stderr.strip()[-200:]}")
    try:
        report: Json = json.loads(done.stdout)
    except ValueError as error:
        raise ScoreError(f"no JSON: {error}") from error
    return report


def run_for_output(bundles: Sequence[Path]) -> Output:
    """Run the command and return its report, screen and post-mortem."""
    with tempfile.TemporaryDirectory() as folder:
        done = _run_command(bundles, "--format", "json", "--format", "postmortem", "--output", folder)
        report: Json = next((json.loads(path.read_text("utf-8")) for path in Path(folder).glob("*.json")), {})
        postmortem = "".join(path.read_text("utf-8") for path in Path(folder).glob("*.md"))
    screen = "\n".join(line for line in done.stdout.splitlines() if not line.startswith("Report:"))
    return Output(report, screen, postmortem, is_refused=done.returncode not in ANALYSED)


def run_for_all_formats(
    bundles: Sequence[Path], options: Sequence[str], folder: Path, run: Run | None = None
) -> Output:
    """Return the report, complete text, ticket and page of one run, which is made unless the folder has it."""
    screen = folder / "screen.txt"
    if not screen.exists():
        # The texts are compared with the JSON, whose times are always in UTC.
        formats = ("-f", "json", "-f", "md", "-f", "html", "-f", "text", "--display-tz", "utc")
        try:
            done = _run_command(bundles, *options, *formats, "--output", str(folder), run=run)
        except (OSError, subprocess.TimeoutExpired) as error:
            raise ScoreError(f"no report for {folder.name}: {error}") from error
        if done.returncode not in ANALYSED or not any(folder.glob("*.json")):
            raise ScoreError(f"no report for {folder.name}: exit {done.returncode}: {done.stderr.strip()[-200:]}")
        next(folder.glob("*.txt")).rename(screen)  # the summary has the details of only one incident
    report, postmortem, page = (
        "".join(path.read_text("utf-8") for path in folder.glob(pattern)) for pattern in ("*.json", "*.md", "*.html")
    )
    return Output(json.loads(report), screen.read_text("utf-8"), postmortem, page=page)


def run_for_timeline(bundles: Sequence[Path], run: Run | None = None) -> list[Json]:
    """Return the entries that `pcmklog timeline` prints; raise ScoreError if it fails."""
    try:
        done = _run_command(bundles, "--format", "json", run=run, command="timeline")
    except (OSError, subprocess.TimeoutExpired) as error:
        raise ScoreError(f"no timeline: {error}") from error
    if done.returncode:
        raise ScoreError(f"no timeline: exit {done.returncode}: {done.stderr.strip()[-200:]}")
    entries: list[Json] = json.loads(done.stdout)["entries"]
    return entries


def render_output(report: Report) -> Output:
    """Return the same as `run_for_output`, for a report that was made in this process."""
    with use_report_zone(report):
        screen = summary.render_summary(report, SCREEN_COLUMNS)
    return Output(report, screen, render(report, "postmortem"))


def _run_command(
    bundles: Sequence[Path], *options: str, run: Run | None = None, command: str = "analyze"
) -> subprocess.CompletedProcess[str]:
    env = {**os.environ, "COLUMNS": str(SCREEN_COLUMNS), "PCMKLOG_NO_CACHE": "1"}
    return (run or _run_program)(command, *bundles, *options, env=env, timeout=TIMEOUT_S)


def _run_program(*arguments: str | Path, env: dict[str, str], timeout: float) -> subprocess.CompletedProcess[str]:
    program = shlex.split(os.environ.get("PCMKLOG", "")) or [sys.executable, "-m", "pcmklog"]
    return subprocess.run(
        [*program, *arguments],
        env=env,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        timeout=timeout,
        check=False,
    )
