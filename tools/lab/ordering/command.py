"""The command `ordering`."""

import argparse
import json
import math
import shutil
import sys
import zlib
from collections import Counter
from dataclasses import asdict, replace
from pathlib import Path

from tools.lab import runs
from tools.lab.machine import HOME, LabError
from tools.lab.ordering import stage
from tools.lab.ordering.draw import draw_episode
from tools.lab.ordering.episode import UNITS, Episode, load_episode, load_fixes
from tools.lab.ordering.play import play_episode
from tools.lab.parallel import Play, play_side_by_side
from tools.lab.sweep.draw import write_json

BUSY_SHARE = 0.35  # these episodes tolerate more waiting for a CPU than those of the sweep
WORK = ".lab"  # the directory for draws, logs and the recordings that are not cases


def add_ordering(parser: argparse.ArgumentParser) -> None:
    """Give the command `ordering` its arguments."""
    parser.add_argument("seed", type=int, help="draws the episodes")
    chosen = parser.add_mutually_exclusive_group()
    chosen.add_argument("--episodes", type=int, default=17, help="record the episodes 1 to N (%(default)s)")
    chosen.add_argument("--numbers", type=int, nargs="+", metavar="N", help="record these episodes")
    chosen.add_argument("--files", type=Path, nargs="+", metavar="FILE", help="record the episodes of these TOML files")
    parser.add_argument("--guests", action="store_true", help="draw the providers that need a kernel")
    parser.add_argument("--fix", action="store_true", help="after the fault, apply the episode's fixes and reboot")
    parser.add_argument("--fix-file", type=Path, metavar="FILE", help="do the same with the fixes of this TOML file")
    parser.add_argument("--jobs", type=int, default=6, help="how many clusters run side by side (%(default)s)")
    parser.add_argument("--minutes", type=float, default=math.inf, help="end all episodes after this time")
    parser.add_argument("--list", action="store_true", help="print the episodes, and record none")
    parser.add_argument("--out", type=Path, default=HOME / "cases/ordering", help="for the cases (%(default)s)")
    parser.add_argument("--draw", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    parser.set_defaults(handle=run_ordering)


def choose_episodes(options: argparse.Namespace) -> list[Episode]:
    """Return the episodes that the options ask for."""
    for name in ("episodes", "minutes", "jobs"):
        if not getattr(options, name) > 0:
            raise LabError(f"--{name} must be more than 0.")
    if options.files:
        episodes = [load_episode(path) for path in options.files]
    else:
        numbers = options.numbers or range(1, options.episodes + 1)
        episodes = [draw_episode(options.seed, number, guests=options.guests) for number in numbers]
    if len({episode.name for episode in episodes}) < len(episodes):
        raise LabError("Two episodes have the same name.")
    if options.fix_file:
        fixes = load_fixes(options.fix_file)
        episodes = [replace(episode, fixes=fixes) for episode in episodes]
    return episodes


def run_ordering(options: argparse.Namespace) -> int:
    """Record the episodes that the directory lacks, and print a summary."""
    if options.draw:
        return run_episode(options)
    episodes, out = choose_episodes(options), options.out.resolve()
    if options.list:
        for episode in episodes:
            fixes = ", ".join(fix.name for fix in episode.fixes)
            print(episode.name, episode.mechanism, episode.provider, episode.victim, episode.unit, fixes, sep="\t")
        return 0
    (out / WORK).mkdir(parents=True, exist_ok=True)
    print(f"The cases go to {out}, and their progress to {WORK} in it.", flush=True)
    plays = []
    for episode in episodes:
        if not (out / episode.name).exists():
            draw = out / WORK / f"{episode.name}.json"
            write_json(draw, asdict(episode))
            arguments = ["ordering", str(options.seed), "--draw", str(draw)]
            if options.fix or options.fix_file:
                arguments.append("--fix")
            plays.append(Play(episode.name, arguments, draw.with_suffix(".log")))
    play_side_by_side(iter(plays), "ordering", options.jobs, options.minutes, BUSY_SHARE)
    results = Counter(report_result(episode, out) for episode in episodes)
    print(", ".join(f"{count} {result}" for result, count in sorted(results.items())))
    return 0 if set(results) <= {"faulty", "healthy"} else 2


def report_result(episode: Episode, out: Path) -> str:
    """Print the fix tests of an episode, and return what became of the episode."""
    path = out / episode.name / "truth.json"
    if not path.exists():
        return "not as intended" if (out / WORK / f"{episode.name}.unintended").exists() else "not recorded"
    for test in json.loads(path.read_text()).get("fix_tests", []):
        print(f"{episode.name}: the fix {test['name']!r} {'succeeded' if test['succeeded'] else 'did not help'}.")
    return "healthy" if episode.healthy else "faulty"


def run_episode(options: argparse.Namespace) -> int:
    """Launch a run, and record the episode inside it. Only a complete episode that went as intended becomes a case."""
    draw: Path = options.draw
    episode = load_episode(draw)
    if (case := draw.parents[1] / episode.name).exists():  # another command has recorded it in the meantime
        return 0
    name, setup = f"ordering-{zlib.crc32(bytes(draw)):x}", stage.build_setup(episode)
    if not options.inside:
        return runs.launch(name, setup, [*sys.argv[1:], "--inside"])
    unfinished, unintended = draw.with_suffix(".case"), draw.with_suffix(".unintended")
    for directory in (unfinished, unintended):
        shutil.rmtree(directory, ignore_errors=True)
    cluster = runs.create_cluster(name, setup, unfinished)
    try:
        truth = play_episode(episode, cluster, unfinished, tests_fixes=options.fix)
    except LabError:
        cluster.pack_logs("discarded", [UNITS])  # these logs show the author of an episode what went wrong
        raise
    unfinished.rename(unintended if truth["harmed"] == episode.healthy else case)
    return 0
