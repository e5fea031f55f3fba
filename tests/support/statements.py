"""Count the statements that each rule runs for a sample whose story is repeated."""

from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from unittest import mock

import duckdb

from benchmarks.repetition import repeat
from pcmklog.bundle import open_bundle
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.read import read_bundle
from pcmklog.model import Given
from pcmklog.pipeline import derive
from pcmklog.rule import rules
from pcmklog.store import Store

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
