"""python -m benchmarks.statements [CODE ...] [--times 12]: which rules ask the database once for each finding?

The faulty sample of each code is told so many times in a row, and all rules look at it.  A statement that was run
more than half as often costs time in proportion to findings and events.
"""

from __future__ import annotations

import argparse
import sys
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from unittest import mock

import duckdb

from benchmarks.rules import repeat
from pcmklog.bundle import open_bundle
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.read import read_bundle
from pcmklog.model import Given
from pcmklog.pipeline import derive
from pcmklog.rule import rules
from pcmklog.store import Store

SAMPLES = Path(__file__).parent.parent / "sample_logs" / "rules"
SILENCE = 1800.0  # seconds between two tellings, which are one episode for no rule
BEGIN = 70  # letters of a statement that tell it


def asked(sample: Path, times: int) -> tuple[int, Counter[tuple[str, str]]]:
    """How many findings a repeated sample has, and how often each statement was run, by rule and text."""
    store, catalog = Store(), Catalog.load()
    read_bundle(open_bundle([sample]), store, catalog)
    repeat(store, times, SILENCE)
    derive(store, catalog, Given(zones={"": "UTC"}))
    seen: Counter[tuple[str, str]] = Counter()
    run, found = store._run, 0  # noqa: SLF001 - what is cached or skipped does not count
    for rule in rules():

        def noted(query: str, values: Sequence[object] = (), code: str = rule.code) -> duckdb.DuckDBPyConnection:
            seen[code, " ".join(str(query).split())[:BEGIN]] += 1
            return run(query, values)

        with mock.patch.object(store, "_run", noted):
            found += len(list(rule.findings(store)))
    return found, seen


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("codes", nargs="*")
    arguments.add_argument("--times", type=int, default=12)
    told = arguments.parse_args()
    for sample in sorted(SAMPLES.glob("*/bad")):
        if told.codes and sample.parent.name not in told.codes:
            continue
        found, seen = asked(sample, told.times)
        print(f"{sample.parent.name}: {found} findings, {seen.total()} statements", flush=True)
        for (code, query), often in seen.most_common():
            if often > told.times / 2:
                print(f"  {often:5} {code}  {query}", flush=True)


if __name__ == "__main__":
    sys.exit(main())
