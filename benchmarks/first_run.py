"""python -m benchmarks.first_run: the first analysis of a sample after `pip install`, against the next one.

A wheel of the working tree is installed into a new environment, and again before each round.
"""

import os
import shutil
import subprocess
import tempfile
import venv
from pathlib import Path

from benchmarks.measure import middle, run, show
from benchmarks.release import ROOT, SAMPLE, describe_ratios

ROUNDS = 7


def main() -> None:
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        os.environ["XDG_CACHE_HOME"] = str(folder / "cache")
        venv.create(folder, with_pip=True)
        pip = [folder / "bin/pip", "--quiet", "--disable-pip-version-check"]
        subprocess.run([*pip, "wheel", "--no-deps", "--wheel-dir", folder, ROOT], check=True)
        (wheel,) = folder.glob("*.whl")
        command = [str(folder / "bin/pcmklog"), "analyze", str(SAMPLE), "--output", str(folder / "out")]
        rounds = []
        for _ in range(ROUNDS):
            subprocess.run([*pip, "install", wheel], check=True)
            rounds.append((run(command), run(command)))
            subprocess.run([*pip, "uninstall", "--yes", "pcmklog"], check=True)
            for caches in folder.glob("lib/*/site-packages/pcmklog"):
                shutil.rmtree(caches)
    show("a later run", middle([later for _, later in rounds]))
    cpu = describe_ratios([first.cpu / later.cpu for first, later in rounds])
    wall = describe_ratios([first.wall / later.wall for first, later in rounds])
    show(f"the first; CPU {cpu}, wall {wall}", middle([first for first, _ in rounds]))


if __name__ == "__main__":
    main()
