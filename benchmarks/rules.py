"""python -m benchmarks.rules [BUNDLE | DATABASE]: derived tables and rules over a bundle of about a million events.

The bundle is read once and its raw events are kept; what is measured is the CPU time of each stage and each rule after
that, in one process.  `--keep FILE` keeps the raw events for the next time; `--times N` tells the story of the bundle N
times in a row, which makes a million events of a smaller one.
"""

from __future__ import annotations

import argparse
import resource
import sys
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import TypeVar

from benchmarks.make_bundle import make
from pcmklog.bundle import open_bundle
from pcmklog.database import saved
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.read import read_bundle
from pcmklog.model import Finding, Given
from pcmklog.pipeline import derive
from pcmklog.rule import rules
from pcmklog.rules.engine import causes
from pcmklog.store import Store

SIZE = 1 << 30
# From one telling of the story to the next: some silence, and whole seconds.
SPAN = """
select max(line) as lines, ceil(max(far) + ?) as seconds
from (select line, max(local) over (partition by year) - min(local) over (partition by year) as far from raw_event)
"""
MOST = 20  # lines of the table
STAGES = ("snapshots", "nodes", "clusters", "dating", "facts", "names", "clock", "releases", "sequences", "state")
Result = TypeVar("Result")


def cpu() -> float:
    used = resource.getrusage(resource.RUSAGE_SELF)
    return used.ru_utime + used.ru_stime


def timed(costs: dict[str, float], name: str, work: Callable[[], Result]) -> Result:
    began = cpu()
    result = work()
    costs[name] = cpu() - began
    print(f"{name:12} {costs[name]:8.2f} CPU-s", file=sys.stderr, flush=True)
    return result


def raw(bundle: Path, database: Path) -> Path:
    """A database of the raw events alone."""
    store = Store()
    opened = open_bundle([bundle])
    read_bundle(opened, store, Catalog.load())
    saved.save_database(store, opened, database)
    return database


def repeat(store: Store, times: int, silence: float = 60) -> None:
    """The story so many times, one after the other, in the same files."""
    span = store.one(SPAN, silence)
    assert span is not None
    store.execute("create temp table again as from raw_event")
    is_view = store.rows("select 1 from duckdb_views() where view_name = 'raw_event'")
    store.execute(f"drop {'view' if is_view else 'table'} raw_event")
    store.execute(
        "create table raw_event as select again.* replace (line + n * ? as line, local + n * ? as local) "
        "from again, range(?) t(n) order by source, line",
        span.lines, span.seconds, times,
    )  # fmt: skip


def measure(database: Path, times: int = 1) -> None:
    store, catalog = Store(), Catalog.load()
    if saved.attach_database(store, database, anew=True).use is saved.ReuseLevel.TEXT:
        sys.exit(f"{database} was read by other code: read the bundle again.")
    if times > 1:
        repeat(store, times)
    stages: dict[str, float] = {}
    before = [cpu()]

    def done() -> None:
        before.append(cpu())
        stages[STAGES[len(stages)]] = before[-1] - before[-2]

    # The seconds since 1970 in the text of a later telling are those of the first: they prove no zone.
    derive(store, catalog, Given(zones={"": "UTC"} if times > 1 else {}), done)
    costs: dict[str, float] = {}
    found: list[Finding] = []
    for rule in rules():
        found += timed(costs, rule.code, partial(list, rule.findings(store)))
    timed(stages, "causes", lambda: causes.link_findings(causes.number_findings(found)))
    events = store.one("select count(*) as raw, (select count(*) from event) as events from raw_event")
    print(f"{events.raw:,} lines recognised, {events.events:,} events, {len(found):,} findings")
    print(f"peak memory {resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024:,.0f} MB")
    print(f"tables {sum(stages.values()):.2f} CPU-s, rules {sum(costs.values()):.2f} CPU-s; the most costly:")
    for name, seconds in sorted((stages | costs).items(), key=lambda cost: -cost[1])[:MOST]:
        print(f"{name:12} {seconds:8.2f} CPU-s")


def main() -> None:
    arguments = argparse.ArgumentParser()
    arguments.add_argument("bundle", nargs="?", type=Path)
    arguments.add_argument("--keep", type=Path)
    arguments.add_argument("--times", type=int, default=1)
    told = arguments.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        path = told.bundle
        if path is None:
            path = make(Path(folder) / "made", SIZE)
        if not saved.is_saved_database(path):
            path = raw(path, told.keep or Path(folder) / "raw.duckdb")
        measure(path, told.times)


if __name__ == "__main__":
    sys.exit(main())
