"""python -m benchmarks.full_size COMMIT FOLDER: two sosreports of a real size, against a commit, tar and lnav.

Those of three faults are made in FOLDER, unless they are there.  The commands run in turns with all cores, on an idle
machine.  It fails if the findings, causes or steps differ.
"""

from __future__ import annotations

import argparse
import shutil
import sys
from pathlib import Path
from shlex import quote

from benchmarks.case import write_line
from benchmarks.make_sosreports import Amounts, make_sosreports
from benchmarks.measure import Usage, paired, run, show, show_pair
from benchmarks.peer_lnav import OURS
from benchmarks.sosreports import build_parser, prepare_trees, read_answer

FAULTS = ("reset", "standby", "old-deletion")
LOGS = "*/var/log/messages* */var/log/pacemaker/* */var/log/corosync/*"


def measure_peers(archives: Path, folder: Path) -> dict[str, Usage]:
    """Return what it takes to count the lines of the archives, and to unpack them and index their logs with lnav."""
    each = f"for archive in {quote(str(archives))}/*; do"
    peers = {"tar -xO | wc -l": run(f'{each} tar -xOf "$archive"; done | wc -l')}
    if shutil.which("lnav"):
        folder.mkdir()
        index = f"HOME=$PWD lnav -I {quote(str(OURS))} -n -c ':switch-to-view db' $(ls {LOGS})"
        peers["tar -x, then lnav"] = run(f'cd {quote(str(folder))} && {each} tar -xf "$archive"; done && {index}')
    else:
        print("lnav is not installed (Debian: apt-get install lnav).")
    return peers


def parse_arguments() -> argparse.Namespace:
    arguments = build_parser(__doc__)
    arguments.add_argument("--fault", choices=FAULTS, help="only this one")
    return arguments.parse_args()


def main() -> None:
    wanted = parse_arguments()
    faults = [wanted.fault] if wanted.fault else FAULTS
    with prepare_trees(wanted) as (commit, inputs, *trees):
        for fault in faults:
            if not (inputs / fault).exists():
                make_sosreports(inputs / fault, Amounts(), fault=fault)

        def write_pair(*words: str) -> tuple[str, str]:
            ours, other = (
                f"export XDG_CACHE_HOME={quote(str(one))}/cache; {write_line(one, [*words])}" for one in trees
            )
            return ours, other

        make_sosreports(warm_up := trees[0].parent / "warm-up", Amounts().scale(0.02))
        for command in write_pair("analyze", str(warm_up), "--output", "out", "--no-cache"):
            run(command)  # compiles the code and the automaton
        small = write_pair("analyze", str(inputs / "bare"), "--output", "out", "--no-cache")
        show_pair("a small sosreport", paired(*small, rounds=5), commit)
        differing = []
        for fault in faults:
            first, before = map(run, write_pair("analyze", str(inputs / fault), "--output", "out"))
            ratio = Usage(*(ours / other for ours, other in zip(first, before, strict=True)))
            show_pair(f"first analysis, {fault}", (first, before, ratio), commit)
            ours, other = (read_answer(tree / f"out/{fault}.json") for tree in trees)
            differing += [f"The answer on {fault} is not that of {commit}:\n{ours}\n{other}"] if ours != other else []
        evidence = write_pair("evidence", str(inputs / faults[-1]))
        run(evidence[0])
        show_pair("a repeated evidence", paired(*evidence), commit)
        for name, usage in measure_peers(inputs / faults[-1], trees[0].parent / "unpacked").items():
            show(f"{name}; we take {first.wall / usage.wall:.2f} times as long", usage)
    if differing:
        sys.exit("\n".join(differing))


if __name__ == "__main__":
    main()
