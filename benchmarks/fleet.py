"""python -m benchmarks.fleet [BUNDLES]: made bundles into an archive, by one worker and by two, and questions to it.

The bundles are the samples of the project with other names of nodes and at other times.  A Dask scheduler and its
workers run beside the command, as they would on other machines; one worker gets a third of the bundles.  Questions are
also asked of archives whose rows stand for up to 100,000 bundles.
"""

import json
import re
import subprocess
import sys
import tarfile
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from datetime import timedelta
from itertools import cycle, islice
from pathlib import Path
from statistics import median

from distributed import Client

from benchmarks.fleet_size import multiply_archive
from benchmarks.measure import PYTHON, run
from pcmklog.cli.fleet.archive import Archive, fetch_rows
from tests.support.restamp import Clock, rewritten

SAMPLES = sorted((Path(__file__).parent.parent / "sample_logs" / "bundles").iterdir())
NODE = re.compile(rb"\b(pcmk-|node|rh7-|el6-)([a-z0-9])\b")
TABLES = ("bundles", "nodes", "incidents", "findings", "startups", "settings")
ASKED = {
    "findings by code": "select code, count(*) from findings group by code",
    "one customer's fenced nodes": "select f.title from findings f join bundles b using (bundle) "
    "where b.customer is null and f.code = 'FEN601' order by f.time desc limit 100",
}


def made(folder: Path, count: int, first: int = 0) -> None:
    """So many bundles, with numbers from the first on."""
    for number, sample in enumerate(islice(cycle(SAMPLES), count), first):
        seconds = timedelta(days=number % 400, hours=number % 24).total_seconds()
        with tempfile.TemporaryDirectory() as work, tarfile.open(folder / f"case-{number:05}.tar.gz", "w:gz") as tar:
            names = {name: Clock(lambda at, seconds=seconds: at - seconds) for name in _nodes(sample)}
            bundle = rewritten(sample, Path(work), names)
            for path in sorted(path for path in bundle.rglob("*") if path.is_file()):
                path.write_bytes(NODE.sub(rb"\g<1>%d\g<2>" % number, path.read_bytes()))
                name = NODE.sub(rb"\g<1>%d\g<2>" % number, str(path.relative_to(bundle)).encode()).decode()
                tar.add(path, name)


def _nodes(sample: Path) -> list[str]:
    with tarfile.open(sample) as tar:
        return sorted(
            {found[0] for name in tar.getnames() if (found := re.search(r"\b(?:pcmk-|node|rh7-|el6-)\w\b", name))}
        )


@contextmanager
def scheduler(folder: Path, workers: int) -> Iterator[str]:
    """The address of a scheduler with so many workers, which are there already."""
    said = folder / f"scheduler{workers}.json"
    dask = [PYTHON, "-m", "dask"]
    local = ["--host", "127.0.0.1", "--no-dashboard"]
    commands = (
        [*dask, "scheduler", *local, "--port", "0", "--scheduler-file", str(said)],
        [*dask, "worker", *local, "--scheduler-file", str(said), "--nworkers", str(workers), "--nthreads", "1"],
    )
    with ExitStack() as stack:
        for command in commands:
            process = stack.enter_context(
                subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            )
            stack.callback(process.terminate)
        with Client(scheduler_file=str(said), timeout="30s") as client:
            client.wait_for_workers(workers, timeout=60)
        yield json.loads(said.read_text("utf-8"))["address"]


def contents(archive: Archive, bundles: Archive) -> list[list[tuple[object, ...]]]:
    """All rows of an archive on the bundles that another has, but for the moment when they were added."""
    with archive.connect() as database:
        database.execute("create temp table wanted (name text)")
        with bundles.connect() as other:
            database.executemany("insert into wanted values (?)", other.execute("select name from bundles").fetchall())
        return [
            database.execute(
                f"select t.* {'exclude (added)' if table == 'bundles' else ''} from {table} t "
                "where bundle in (select bundle from bundles join wanted using (name)) order by all"
            ).fetchall()
            for table in TABLES
        ]


def main() -> None:
    count = int(sys.argv[1]) if len(sys.argv) > 1 else 100
    rates = {}
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for part, share in (("third", count // 3), ("rest", count - count // 3)):
            (folder / "cases" / part).mkdir(parents=True)
            made(folder / "cases" / part, share, first=0 if part == "third" else count // 3)
        for workers, cases, some in ((1, folder / "cases" / "third", count // 3), (2, folder / "cases", count)):
            archive = folder / f"archive{workers}"
            with scheduler(folder, workers) as address:
                command = [PYTHON, "-m", "pcmklog", "fleet", "add", str(cases), "--into", str(archive), "--quiet"]
                used = run([*command, "--scheduler", address])
            rates[workers] = 60 * some / used.wall
            print(f"{f'{some} bundles, {workers} worker(s)':48} {rates[workers]:8.1f} bundles a minute", flush=True)
        print(f"{'two workers against twice one':48} {rates[2] / rates[1] / 2:8.2f}")
        alone, archive = Archive(folder / "archive1"), Archive(folder / "archive2")
        print(f"{'both archives have the same rows':48} {contents(alone, alone) == contents(archive, alone)!s:>8}")
        size = sum(path.stat().st_size for path in archive.folder.rglob("*.parquet"))
        print(f"{'archive':48} {size / count / 1024:8.1f} KiB a bundle")
        for bundles in (100, 1_000, 10_000, 100_000):
            big = multiply_archive(archive, folder / f"grown{bundles}", bundles)
            for what, question in ASKED.items():
                print(f"{f'{bundles} bundles: {what}':48} {_seconds(lambda q=question, a=big: _ask(a, q)):8.3f} s")


def _ask(archive: Archive, question: str) -> None:
    with archive.connect() as database:
        fetch_rows(database, question)


def _seconds(what: Callable[[], object]) -> float:
    taken = []
    for _ in range(3):
        began = time.monotonic()
        what()
        taken.append(time.monotonic() - began)
    return median(taken)


if __name__ == "__main__":
    main()
