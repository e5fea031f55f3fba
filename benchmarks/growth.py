"""python -m benchmarks.growth [WHAT ...] [--size N] [--times 4]: does the cost of an analysis grow with its data only?

Each of `SETS` is made small, and so many times as large; both are analysed, page and JSON included, in one process
each, whose stack is looked at each 4 ms of CPU.  What grew by more than the data is named, function by function.
"""

import argparse
import json
import re
import resource
import signal
import subprocess
import sys
import tarfile
import tempfile
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import datetime, timedelta
from itertools import chain, cycle, product
from pathlib import Path
from time import process_time
from types import FrameType
from typing import NamedTuple

from benchmarks.measure import PYTHON
from benchmarks.month import make_month
from pcmklog.analyze import analyze
from pcmklog.report import write_reports
from pcmklog.report.output.writer import OutputWriter

SAMPLE = Path(__file__).parent.parent / "sample_logs" / "bundles" / "corosync3-killed-and-fenced.tar.gz"
SOSREPORT = SAMPLE.parent.parent / "lab/placement/still_standby/sosreport-pollux-2026-12-26-vmkiqfs.tar.xz"
YEAR = 2026
APART = timedelta(minutes=10)  # from one telling of the story to the next
STAMP = re.compile(r"^(\w{3} [ \d]\d \d\d:\d\d:\d\d)")
PID = re.compile(r"\[(\d+)\]")
RING = re.compile(r"\((\w+)\.([0-9a-f]+)\)")
CHATTER = "{at} {node} sshd[{n}]: Accepted publickey for deploy from 192.0.2.7 port {n} ssh2\n"
UNKNOWN = "{at} {node} pacemaker-controld[{n}]:  error: What nobody has heard of yet went wrong in part {n}\n"
ALLOWED = 1.25  # more than the data: what a function costs is known to a tenth at best
LEAST = 0.04  # of the time of the larger analysis
INTERVAL = 0.004
BUSY = (
    "crmd[71]: notice: State transition S_IDLE -> S_POLICY_ENGINE",
    "pengine[70]: notice: Calculated transition {n}, saving inputs in pe-input-{n}.bz2",
    "crmd[71]: notice: Initiating start operation job{job}_start_0 on {node}",
    "lrmd[68]: info: executing - rsc:job{job} action:start call_id:{n}",
    "crmd[71]: notice: Result of start operation for job{job} on {node}: ok",
    "attrd[69]: notice: Setting load[{node}]: {job} -> {n}",
    "crmd[71]: notice: Initiating stop operation job{job}_stop_0 on {node}",
    "lrmd[68]: info: executing - rsc:job{job} action:stop call_id:{n}",
    "crmd[71]: notice: Result of stop operation for job{job} on {node}: ok",
    "crmd[71]: notice: State transition S_TRANSITION_ENGINE -> S_IDLE",
)
SMALL_FILES = {
    "sys/devices/virtual/block/dm-{folder}/queue/limit{n}": "{n}\n",
    "proc/{folder}/task/{n}/status": "Name:\tworker{n}\nState:\tS (sleeping)\nPid:\t{n}\nVmRSS:\t  {n} kB\n",
    "etc/shop{folder}/part{n}.conf": "# Settings of part {n}\n[main]\nenabled = 1\nspool = /var/spool/part{n}\n",
    "usr/lib/systemd/system/part{n}.service": "[Unit]\nDescription=Part {n}\n\n[Service]\nExecStart=/bin/part {n}\n",
    "sos_commands/block/udevadm_info_.dev.dm-{n}": "P: /devices/virtual/block/dm-{n}\nN: dm-{n}\nE: MINOR={n}\n",
}
Texts = dict[Path, list[str]]
Tree = Mapping[Path, Iterable[str]]


def story(sample: Path = SAMPLE) -> Texts:
    """The files of a sample."""
    with tarfile.open(sample) as archive:
        files = {Path(member.name): archive.extractfile(member) for member in archive if member.isfile()}
        return {
            path: file.read().decode(errors="surrogateescape").splitlines(keepends=True)
            for path, file in files.items()
            if file
        }


def later(line: str, times: int) -> str:
    """A line of the story as it reads when that is told again: another time, other processes and rings."""
    if found := STAMP.match(line):
        moment = datetime.strptime(f"{YEAR} {found[1]}", "%Y %b %d %H:%M:%S") + times * APART  # noqa: DTZ007
        line = f"{moment:%b} {moment.day:2} {moment:%H:%M:%S}{line[found.end() :]}"
    line = PID.sub(lambda pid: f"[{int(pid[1]) + 200 * times}]", line, count=1)
    return RING.sub(lambda ring: f"({ring[1]}.{int(ring[2], 16) + 256 * times:x})", line)


def incidents(size: int, told: Texts | None = None) -> Tree:
    """The story so many times, one after the other."""
    return {
        path: lines if "etc" in path.parts else (later(line, n) for n, line in product(range(size), lines))
        for path, lines in (told or story()).items()
    }


def added(size: int, *forms: str) -> Tree:
    """The story, and so many thousand lines more on each node, one a second behind it, of each form in turn."""

    def more(node: str) -> Iterator[str]:
        for n in range(1000 * size):
            at = datetime(YEAR, 11, 22, 8) + timedelta(seconds=n)  # noqa: DTZ001
            job = f"{node[-1]}{n // len(forms) % 10}"
            yield forms[n % len(forms)].format(at=f"{at:%b %d %H:%M:%S}", node=node, n=n % 30000, job=job)

    return {path: chain(lines, more(path.parts[1]) if path.name == "syslog" else ()) for path, lines in story().items()}


def nodes(size: int) -> Texts:
    """The story with so many nodes more, each of which tells what the second one does."""
    found = story()
    more = {name: f"pcmk-{name}" for name in range(4, 4 + size)}
    listed = [f"node {{\nring0_addr: 10.20.0.{20 + n}\nname: {name}\nnodeid: {n}\n}}\n" for n, name in more.items()]
    for path, lines in list(found.items()):
        if path.name == "corosync.conf":
            lines[lines.index("nodelist {\n") + 1 : 0] = listed
    for path, lines in list(found.items()):
        if "pcmk-2" in path.parts:
            for name in more.values():
                found[Path(*(name if part == "pcmk-2" else part for part in path.parts))] = [
                    line if path.name == "corosync.conf" else line.replace("pcmk-2", name) for line in lines
                ]
    return found


def add_small_files(count: int) -> Texts:
    """A sosreport with so many small files more, all different."""
    found = story(SOSREPORT)
    root = next(iter(found)).parts[0]
    for n, (path, text) in zip(range(count), cycle(SMALL_FILES.items())):
        found[Path(root, path.format(n=n, folder=n // 100))] = [text.format(n=n)]
    return found


SETS: dict[str, tuple[int, Callable[[int], Tree]]] = {
    "incidents": (10, incidents),
    "month": (50, make_month),
    "lines": (100, lambda size: added(size, CHATTER)),
    "unexplained": (5, lambda size: added(size, UNKNOWN)),
    "events": (20, lambda size: added(size, *(f"{{at}} {{node}} {line}\n" for line in BUSY))),
    "nodes": (8, lambda size: incidents(6, nodes(size - 3))),
    "cluster": (8, lambda size: incidents(20, nodes(size - 3))),
    "files": (1, add_small_files),
}
TIMES = {"files": 30_000}  # where the larger one is not four times the smaller


class Cost(NamedTuple):
    """CPU seconds of an analysis, peak megabytes, its incidents, and the share of each function with what it calls."""

    cpu: float
    mb: float
    incidents: int
    functions: dict[str, float]


def profile(bundle: Path, folder: Path) -> Cost:
    """The cost of an analysis in this process."""
    seen: defaultdict[str, float] = defaultdict(float)

    def look(_number: int, frame: FrameType | None) -> None:
        names = set()
        while frame:
            module = frame.f_globals.get("__name__", "")
            if module.startswith("pcmklog"):
                names.add(f"{module}.{frame.f_code.co_qualname}")
            frame = frame.f_back
        spent = process_time() - seen[""]  # Python has one signal for all that came during a statement of DuckDB
        for name in (*names, ""):
            seen[name] += spent

    signal.signal(signal.SIGPROF, look)
    signal.setitimer(signal.ITIMER_PROF, INTERVAL, INTERVAL)
    report = analyze([bundle], jobs=1)
    write_reports(report, ["html", "json"], folder / "report", OutputWriter())
    signal.setitimer(signal.ITIMER_PROF, 0)
    used = resource.getrusage(resource.RUSAGE_SELF)
    cpu = used.ru_utime + used.ru_stime
    functions = {name: spent for name, spent in seen.items() if name}
    return Cost(cpu, used.ru_maxrss / 1024, len(report["incidents"]), functions)


def measured(tree: Tree) -> Cost:
    """The same in a process of its own."""
    with tempfile.TemporaryDirectory() as folder:
        bundle = Path(folder) / "bundle"
        for path, lines in tree.items():
            (bundle / path).parent.mkdir(parents=True, exist_ok=True)
            with (bundle / path).open("w", encoding="utf-8", errors="surrogateescape") as file:
                file.writelines(lines)
        done = subprocess.run(
            [PYTHON, "-m", "benchmarks.growth", "--profile", str(bundle), folder], stdout=subprocess.PIPE, check=True
        )
    return Cost(*json.loads(done.stdout))


def outgrown(small: Cost, large: Cost, times: int) -> Iterator[tuple[str, float, float]]:
    """The functions that cost more than their data grew by, and matter; not who only calls them."""
    for name, cost in sorted(large.functions.items(), key=lambda item: -item[1]):
        before = max(small.functions.get(name, 0.0), INTERVAL)
        if cost > LEAST * large.cpu and cost > ALLOWED * times * before:
            yield name, before, cost


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("what", nargs="*", help=f"any of {', '.join(SETS)}; all when none is named")
    arguments.add_argument("--size", type=int, help="of the smaller: tellings, faults, thousand lines, nodes, files")
    arguments.add_argument("--times", type=int)
    arguments.add_argument("--profile", nargs=2, type=Path, help=argparse.SUPPRESS)
    wanted = arguments.parse_args()
    if wanted.profile:
        json.dump(profile(*wanted.profile), sys.stdout)
        return
    for what in wanted.what or SETS:
        size, make = SETS[what]
        size, times = wanted.size or size, wanted.times or TIMES.get(what, 4)
        small, large = measured(make(size)), measured(make(size * times))
        print(
            f"{what}: {size} -> {size * times}: {small.cpu:.1f} -> {large.cpu:.1f} CPU-s "
            f"(x {large.cpu / small.cpu:.1f}), {small.mb:.0f} -> {large.mb:.0f} MB, "
            f"{small.incidents} -> {large.incidents} incidents",
            flush=True,
        )
        for name, before, cost in outgrown(small, large, times):
            print(f"  {cost:8.2f} CPU-s, x {cost / before:5.1f}  {name}", flush=True)


if __name__ == "__main__":
    main()
