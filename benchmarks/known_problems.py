"""python -m benchmarks.known_problems [BUNDLE]: the analysis of a sample with all known problems, and with none."""

import os
import shutil
import sys
import tempfile
from pathlib import Path
from shlex import join, quote

from benchmarks.measure import PYTHON, middle, run, show
from benchmarks.release import SAMPLE, checked_out, describe_ratios

ROUNDS = 9


def main() -> None:
    bundle = Path(sys.argv[1]).absolute() if sys.argv[1:] else SAMPLE
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # an installed package has its bytecode
    with tempfile.TemporaryDirectory() as folder:
        trees = [checked_out("HEAD", Path(folder, name)) for name in ("all", "none")]
        for product in (trees[1] / "pcmklog/rules/known/problems").iterdir():
            shutil.rmtree(product)
        analyse = join([PYTHON, "-m", "pcmklog", "analyze", str(bundle), "--output", f"{folder}/out"])
        rounds = [[run(f"cd {quote(str(tree))} && exec {analyse}") for tree in trees] for _ in range(ROUNDS + 1)][1:]
    ratios = describe_ratios([with_all.cpu / with_none.cpu for with_all, with_none in rounds])
    show(f"all known problems; CPU {ratios}", middle([with_all for with_all, _ in rounds]))


if __name__ == "__main__":
    main()
