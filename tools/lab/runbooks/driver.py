"""Plays scenes side by side, each on a new cluster in a run of its own, and keeps the records."""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path
from typing import Any

from tools.lab.runbooks.record import FAILED, merge_records, read_record, write_record
from tools.lab.runbooks.scenes import Scene, load_scenes

RESULT = "play.json"
ATTEMPTS = 2  # to set a scene; a verdict is final


def play_scenes(scenes: Sequence[Scene], jobs: int, out: Path, further_command: str) -> int:
    """Print the verdicts as they come. Return 1 if a play has failed, and 2 if a scene could not be set."""
    status, pool = 0, ThreadPoolExecutor(jobs)
    launched = {pool.submit(_launch, scene, out, further_command): scene for scene in scenes}
    try:
        for future in as_completed(launched):
            scene, record = launched[future], future.result()
            if record is None:
                print(f"{scene.name}: not played, see {out / scene.name / 'log'}", flush=True)
                status = 2
                continue
            play = record["plays"][scene.title]
            print(f"{scene.name}: {'; '.join([play['verdict'], *play['objections']])}", flush=True)
            if play["verdict"] == FAILED:
                status = max(status, 1)
            if not further_command:
                titles = [other.title for other in load_scenes([scene.runbook])]
                write_record(scene.runbook, merge_records(read_record(scene.runbook), record, titles))
    finally:
        pool.shutdown(cancel_futures=True)
    return status


def _launch(scene: Scene, out: Path, further_command: str) -> dict[str, Any] | None:
    folder = out / scene.name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    command = ["setpriv", "--pdeathsig", "TERM", sys.executable, "-m", "tools.lab", "runbooks", scene.name]
    command += ["--single", f"--out={out}", f"--then={further_command}"]
    environment = os.environ | {"PCMKLOG_NO_CACHE": "1"}
    with (folder / "log").open("w") as log:
        for _ in range(ATTEMPTS):
            if subprocess.run(command, stdout=log, stderr=log, env=environment, check=False).returncode != 2:
                break
    return json.loads((folder / RESULT).read_text()) if (folder / RESULT).exists() else None
