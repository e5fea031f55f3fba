"""python -m benchmarks.release COMMIT ... [--bundle FILE]: the whole command against earlier commits, in turns.

The sample is written as page and JSON.  Another bundle, a tar archive, is read by `--jobs` processes (0: one for each
core) and written as JSON, with `--page` as a page too; beside the commits stands its floor, `tar -xO | wc -l`.  The
first run of each, which fills the caches, does not count.  `--beside` names a second bundle, which is read in the same
way in the same turns.

With `--one-core` the commands of a round share one core instead of taking turns.  Their ratios of CPU time then hold to
a hundredth on a machine whose speed changes; wall times mean nothing.
"""

import argparse
import os
import subprocess
import sys
import tempfile
from functools import partial
from pathlib import Path
from shlex import join, quote
from statistics import median

from benchmarks.measure import PYTHON, measure_total_memory, middle, run, run_on_one_core, show

ROOT = Path(__file__).parent.parent
SAMPLE = ROOT / "sample_logs" / "bundles" / "corosync3-killed-and-fenced.tar.gz"


def checked_out(commit: str, folder: Path, packages: tuple[str, ...] = ("pcmklog",)) -> Path:
    """The folder, with the packages as they were."""
    folder.mkdir()
    pack, unpack = ["git", "archive", commit, *packages], ["tar", "-x"]
    subprocess.run(unpack, input=subprocess.check_output(pack, cwd=ROOT), cwd=folder, check=True)
    return folder


def write_command(tree: Path, bundle: Path, options: list[str], cache: str = "") -> str:
    """The line for the shell with which the package in a folder analyses a bundle, with an empty `cache`."""
    analyse = [PYTHON, "-m", "pcmklog", "analyze", str(bundle.absolute()), "--format", "json", *options]
    setup = f"unset PCMKLOG_NO_CACHE; export XDG_CACHE_HOME=$(mktemp -d {quote(cache)}/XXXXXX); " if cache else ""
    return f"{setup}cd {quote(str(tree))} && exec {join(analyse)}"


def describe_ratios(ratios: list[float]) -> str:
    """Return their median and their range."""
    return f"x {median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})"


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("commits", nargs="*")
    arguments.add_argument("--bundle", type=Path)
    arguments.add_argument("--beside", type=Path)
    arguments.add_argument("--one-core", action="store_true")
    arguments.add_argument("--cache", action="store_true", help="write the cache, beginning with an empty one")
    arguments.add_argument("--page", action="store_true")
    arguments.add_argument("--jobs", default="1")
    arguments.add_argument("--rounds", type=int, default=9)
    wanted = arguments.parse_args()
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # an installed package has its bytecode
    with tempfile.TemporaryDirectory() as folder:
        options = ["--jobs", wanted.jobs, *(["--format", "html"] if wanted.page or not wanted.bundle else [])]
        trees = {"now": ROOT} | {name: checked_out(name, Path(folder, str(n))) for n, name in enumerate(wanted.commits)}
        runs = {name: (tree, wanted.bundle or SAMPLE) for name, tree in trees.items()}
        runs |= {wanted.beside.name: (ROOT, wanted.beside)} if wanted.beside else {}
        commands = {
            name: write_command(*run_, [*options, "--output", f"{folder}/out{number}"], folder if wanted.cache else "")
            for number, (name, run_) in enumerate(runs.items())
        }
        if wanted.bundle:
            commands["floor"] = f"tar -xOf {quote(str(wanted.bundle))} | wc -l"
        run_all = run_on_one_core if wanted.one_core else partial(map, run)
        rounds = [dict(zip(commands, run_all([*commands.values()]), strict=True)) for _ in range(wanted.rounds + 1)][1:]
        if wanted.jobs != "1" and sys.platform == "linux":
            print(f"now, all processes together: {measure_total_memory(commands['now']):.0f} MB")
    for name in commands:
        cpu = describe_ratios([each["now"].cpu / each[name].cpu for each in rounds])
        wall = describe_ratios([each["now"].wall / each[name].wall for each in rounds])
        said = f"{name}; now CPU {cpu}, wall {wall}"
        show(name if name == "now" else said, middle([each[name] for each in rounds]))


if __name__ == "__main__":
    main()
