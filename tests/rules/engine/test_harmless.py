"""The pastes of `harmless.txt`: the faults of each (or `nothing`), then its lines.  They are model-written."""

from pathlib import Path

import pytest

from pcmklog.ingest.files.excerpts import MAX_EXCERPT_LINES
from pcmklog.rules.engine.patterns import ERROR_LEVELS
from pcmklog.rules.engine.suppress import load_excuses
from pcmklog.rules.engine.tables import packaged_tables
from tests.support.catalog import CATALOG
from tests.support.few_lines import cases, told

HOURS = 24  # each paste has one of its own


def batches():
    """As many pastes at once as still count as an excerpt."""
    batch = []
    for expected, *lines in cases(Path(__file__).with_name("harmless.txt").read_text()):
        if len(batch) == HOURS or sum(len(other) for _, other in batch) + len(lines) > MAX_EXCERPT_LINES:
            yield batch
            batch = []
        batch.append((expected, lines))
    yield batch


@pytest.mark.slow
@pytest.mark.parametrize("batch", [*batches()])
def test_only_what_failed_is_accused(batch, tmp_path):
    found = (", ".join(sorted(got)) or "nothing" for got in told(tmp_path, [lines for _, lines in batch]))
    assert [(got, case) for case, got in zip(batch, found, strict=True) if got != case[0]] == []


def test_the_table_names_kinds_that_exist():
    entries = (entry for table in packaged_tables().values() for entry in table.lines)
    stated = {kind for entry in entries if entry.scope != "any" for kind in entry.pattern.kinds}
    errors = {
        message.kind for message in CATALOG.templates if message.level in ERROR_LEVELS
    }  # else listed as unexplained
    for excuse in load_excuses():
        assert excuse.pattern.kinds <= stated | errors
        assert {kind for context in (*excuse.needs_any, excuse.unless_near) for kind in context.lines} <= CATALOG.kinds
