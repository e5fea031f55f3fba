"""python -m benchmarks.case COMMIT BUNDLE TIME RESOURCE FILE:LINE: the commands of a case, against an earlier commit.

Each round begins with an empty cache, and runs each command with both versions in turns.  The first round, which
compiles the code, does not count; it compares the answers with those of COMMIT and with those without the cache.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from shlex import join, quote
from statistics import median

from benchmarks.measure import PYTHON, measure_total_memory, run
from benchmarks.release import ROOT, checked_out, describe_ratios


def list_commands(bundle: str, time: str, resource: str, line: str, output: str) -> dict[str, list[str]]:
    """Return the arguments of the commands by name, in the order of the work."""
    return {
        "analyze": ["analyze", bundle, "--output", output],
        "analyze --around": ["analyze", bundle, "--around", time, "--format", "text", "--output", "-"],
        "evidence": ["evidence", bundle],
        "timeline": ["timeline", bundle, "--around", time],
        "why": ["why", bundle, resource, "--at", time],
        "show": ["show", bundle, line],
        "lines": ["lines", bundle, "--around", time],
    }


def write_line(tree: Path, words: list[str]) -> str:
    return f"cd {quote(str(tree))} && exec {join([PYTHON, '-m', 'pcmklog', *words])}"


def read_answer(tree: Path, words: list[str]) -> bytes:
    return subprocess.run(["/bin/sh", "-c", write_line(tree, words)], capture_output=True, check=False).stdout


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    for name in ("commit", "bundle", "time", "resource", "line"):
        arguments.add_argument(name)
    arguments.add_argument("--rounds", type=int, default=3)
    wanted = arguments.parse_args()
    for name in ("PYTHONDONTWRITEBYTECODE", "PCMKLOG_NO_CACHE"):
        os.environ.pop(name, None)
    with tempfile.TemporaryDirectory() as folder:
        os.environ["XDG_CACHE_HOME"] = f"{folder}/cache"
        earlier, clear = checked_out(wanted.commit, Path(folder, "earlier")), write_line(ROOT, ["cache", "clear"])
        bundle = str(Path(wanted.bundle).absolute())
        commands = list_commands(bundle, wanted.time, wanted.resource, wanted.line, f"{folder}/out")
        for name, words in commands.items():
            if (answer := read_answer(ROOT, words)) != read_answer(ROOT, [*words, "--no-cache"]):
                sys.exit(f"{name}: the answer is another without the cache")
            if answer != read_answer(earlier, words):
                print(f"{name}: the answer is not that of {wanted.commit}")
        rounds = []
        for _ in range(wanted.rounds):
            run(clear)
            pairs = [[run(write_line(tree, words)).wall for tree in (ROOT, earlier)] for words in commands.values()]
            rounds.append([*pairs, [*map(sum, zip(*pairs, strict=True))]])
        for name, pairs in zip([*commands, "all"], zip(*rounds, strict=True), strict=True):
            now, before = map(median, zip(*pairs, strict=True))
            print(f"{name:18} {now:6.1f} s, against {before:6.1f} s: {describe_ratios([a / b for a, b in pairs])}")
        if sys.platform == "linux":
            run(clear)
            print(f"analyze, all processes: {measure_total_memory(write_line(ROOT, commands['analyze'])):.0f} MB")


if __name__ == "__main__":
    main()
