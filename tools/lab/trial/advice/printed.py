"""Gets the steps that pcmklog prints for a bundle, together with the effects that the steps declare.

The analysis runs in a process of its own, so that it cannot delay the clients of a trial.
"""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import NamedTuple

from tools.lab.machine import LabError
from tools.steps import parse_step

NOT_A_WORD = re.compile(r"\W+")


class PrintedStep(NamedTuple):
    """One of the recommended actions."""

    text: str
    stage: str  # hazard, repair, runbook, goal (in the place of a withheld runbook) or follow_up
    changing_commands: Sequence[str] = ()
    has_manual_change: bool = False  # a sentence asks for a change and gives no command for it
    is_safe: bool = True  # it forces no operation and discards no data


def select_printed(texts: Iterable[str], printed: str) -> list[str]:
    """Return the texts that a summary shows, in its order. Line breaks and punctuation do not matter."""
    letters = NOT_A_WORD.sub("", printed)
    positions = {text: letters.rfind(NOT_A_WORD.sub("", text)) for text in texts}
    return sorted((text for text in positions if positions[text] >= 0), key=lambda text: (positions[text], text))


def list_printed_steps(bundle: Path, since: float) -> list[PrintedStep]:
    """Analyse a bundle, and return the steps for the incidents from a time on, in their printed order."""
    from pcmklog import pipeline  # noqa: PLC0415 (the lab itself works without pcmklog's libraries)
    from pcmklog.report.text import summary  # noqa: PLC0415
    from pcmklog.timeline import Wanted  # noqa: PLC0415

    window = Wanted(since=f"{datetime.fromtimestamp(since, UTC):%F %T} +00:00")
    examined = pipeline.explain(pipeline.examine([bundle], window=window, jobs=1))
    actions = {action.step.text: action for incident in examined.reports or () for action in incident.plan.actions}
    report = pipeline.assemble_report(examined, clean=None)
    postmortem = report["postmortem"]
    parts = [*postmortem["incidents"], *postmortem["planned_work"], postmortem]
    steps = []
    for text in select_printed({text for part in parts for text in part["actions"]}, summary.render_summary(report)):
        if action := actions.get(text):
            changes = [command for command, _, _ in action.step.changes]
            commands = [command for command in changes if command]
            steps.append(PrintedStep(text, action.stage.name.lower(), commands, "" in changes, action.step.is_safe))
        else:  # it completes planned work, for which the report has only the text
            commands = [advised.command for advised in parse_step(text, ())]
            steps.append(PrintedStep(text, "runbook" if commands else "goal", commands))
    return steps


def ask_for_steps(bundle: Path, since: float) -> list[PrintedStep]:
    """Return the result of `list_printed_steps` from another process."""
    command = [sys.executable, "-m", __name__, str(bundle), str(since)]
    done = subprocess.run(command, capture_output=True, env=os.environ | {"PCMKLOG_NO_CACHE": "1"}, check=False)
    if done.returncode:
        raise LabError(f"pcmklog gave no report: {done.stderr.decode(errors='replace')[-400:]}")
    return [PrintedStep(*fields) for fields in json.loads(done.stdout)]


if __name__ == "__main__":
    print(json.dumps(list_printed_steps(Path(sys.argv[1]), float(sys.argv[2]))))
