"""The command `sweep`."""

import argparse
import math
import shutil
import sys
import zlib
from pathlib import Path

from tools.lab import runs
from tools.lab.machine import HOME, LabError
from tools.lab.sweep import driver, stage
from tools.lab.sweep.catalogue import FAMILIES, VARIANTS, Fault
from tools.lab.sweep.draw import HEALTHY, list_pool, list_variants, load_episode
from tools.lab.sweep.play import play_episode
from tools.lab.trees import build_tree


def add_sweep(parser: argparse.ArgumentParser) -> None:
    """Give the command `sweep` its arguments."""
    parser.add_argument("seed", type=int, help="sets a fifth of the faults aside, and draws the episodes")
    parser.add_argument("--aside", action="store_true", help="play the faults that are set aside")
    parser.add_argument("--episodes", type=int, default=50, help="how many the folder is to have (%(default)s)")
    parser.add_argument("--harmful", type=int, metavar="N", help="end sooner, when N of all kinds have done harm")
    parser.add_argument("--minutes", type=float, default=math.inf, help="end all plays after this time")
    parser.add_argument("--jobs", type=int, default=6, help="how many clusters run side by side (%(default)s)")
    parser.add_argument("--only", nargs="+", metavar="NAME", help="a family, FAMILY.GROUP, a fault, or `healthy`")
    parser.add_argument("--skip", type=Path, metavar="FILE", help="faults that are not to be drawn, one a line")
    parser.add_argument("--variants", nargs="+", default=[*VARIANTS], choices=VARIANTS, help="draw from these")
    parser.add_argument("--list", action="store_true", help="print the faults, and play none")
    parser.add_argument("--out", type=Path, default=HOME / "cases/sweep", help="for open/ and aside/ (%(default)s)")
    parser.add_argument("--draw", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    parser.set_defaults(handle=run_sweep)


def choose_faults(options: argparse.Namespace) -> list[Fault]:
    """Return the faults that the options allow."""
    faults = list_pool(options.seed, aside=options.aside)
    if options.only:
        named = [(fault, {fault.family, f"{fault.family}.{fault.group}", fault.name}) for fault in (*faults, HEALTHY)]
        if unknown := set(options.only).difference(*(names for _, names in named)):
            raise LabError(f"{min(unknown)!r} names none of the faults that --list prints.")
        faults = [fault for fault, names in named if names.intersection(options.only)]
    try:
        skipped = options.skip.read_text(errors="replace").splitlines() if options.skip else []
    except OSError as error:
        raise LabError(f"{options.skip} cannot be read: {error.strerror}.") from None
    faults = [fault for fault in faults if fault.name not in skipped and list_variants(fault, options.variants)]
    if not faults:
        raise LabError("No fault fits these options.")
    return faults


def run_sweep(options: argparse.Namespace) -> int:
    """Play the episodes that the folder lacks, and print what it has."""
    if options.draw:
        return run_episode(options.draw, is_inside=options.inside)
    for name in ("episodes", "harmful", "minutes", "jobs"):
        if (value := getattr(options, name)) is not None and not value > 0:
            raise LabError(f"--{name} must be more than 0.")
    faults = choose_faults(options)
    if options.list:
        print("\n".join(f"{fault.family}.{fault.group}\t{fault.name}" for fault in faults))
        return 0
    driver.check_seed(options.out, options.seed)
    folder = options.out.resolve() / ("aside" if options.aside else "open")
    print(f"The cases go to {folder}, and their progress to .lab in it.", flush=True)
    goal = (options.episodes, options.harmful)
    sweep = driver.Sweep(options.seed, options.aside, folder, faults, options.variants, *goal)
    failed = driver.play_sweep(sweep, options.jobs, options.minutes)
    counts = driver.count_episodes(folder)
    print(", ".join(f"{counts[kind]} {kind}" for kind in ("harmful", "harmless", "healthy", "healthy but harmed")))
    print("Of the harmful:", ", ".join(f"{counts[kind]} {kind}" for kind in (*FAMILIES, "without a good start")))
    return 2 if failed or counts["healthy but harmed"] else 0


def run_episode(draw: Path, *, is_inside: bool) -> int:
    """Launch a run; inside it, play the episode. Only a finished one leaves a case."""
    episode = load_episode(draw)
    name, setup = f"sweep-{episode.name}-{zlib.crc32(bytes(draw)):x}", stage.build_setup(episode)
    unfinished = draw.with_suffix(".case")
    if not is_inside:
        if episode.fault.older:
            build_tree(stage.OLDER_SUITE)
        return runs.launch(name, setup, [*sys.argv[1:], "--inside"])
    shutil.rmtree(unfinished, ignore_errors=True)
    play_episode(episode, runs.create_cluster(name, setup, unfinished), unfinished)
    unfinished.rename(draw.parents[1] / episode.name)
    return 0
