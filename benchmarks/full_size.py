"""python -m benchmarks.full_size COMMIT FOLDER: two sosreports of a real size, against a commit, tar and lnav.

The inputs are those of `benchmarks.sosreports`.  The commands run in turns with all cores, on an idle machine.
"""

from __future__ import annotations

import argparse
import os
import shutil
import sys
import tempfile
from pathlib import Path
from shlex import quote

from benchmarks.case import write_line
from benchmarks.measure import Usage, paired, run, show, show_pair
from benchmarks.peer_lnav import OURS
from benchmarks.release import ROOT, checked_out
from benchmarks.sosreports import make_inputs, read_answer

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


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("commit")
    arguments.add_argument("folder", type=Path)
    wanted = arguments.parse_args()
    make_inputs(inputs := wanted.folder.absolute())
    for name in ("PYTHONDONTWRITEBYTECODE", "PCMKLOG_NO_CACHE"):
        os.environ.pop(name, None)
    with tempfile.TemporaryDirectory() as folder:
        trees = now, _ = Path(folder, "now"), checked_out(wanted.commit, Path(folder, "earlier"))
        shutil.copytree(ROOT / "pcmklog", now / "pcmklog")  # an edit meanwhile would void the cache

        def write_pair(*words: str) -> tuple[str, str]:
            ours, other = (
                f"export XDG_CACHE_HOME={quote(str(one))}/cache; {write_line(one, [*words])}" for one in trees
            )
            return ours, other

        small = write_pair("analyze", str(inputs / "bare"), "--output", "bare", "--no-cache")
        run(small[0])  # compiles the code
        show_pair("a small sosreport", paired(*small, rounds=5), wanted.commit)
        first, before = map(run, write_pair("analyze", str(inputs / "full"), "--output", "full"))
        ratio = Usage(*(ours / other for ours, other in zip(first, before, strict=True)))
        show_pair("first analysis", (first, before, ratio), wanted.commit)
        evidence = write_pair("evidence", str(inputs / "full"))
        run(evidence[0])
        show_pair("a repeated evidence", paired(*evidence), wanted.commit)
        for name, usage in measure_peers(inputs / "full", Path(folder, "unpacked")).items():
            show(name, usage)
        answers = [read_answer(tree / "full/full.json") for tree in trees]
    if answers[0] != answers[1]:
        sys.exit(f"The answer is not that of {wanted.commit}:\n{answers[0]}\n{answers[1]}")


if __name__ == "__main__":
    main()
