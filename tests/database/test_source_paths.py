"""The index of paths selects what the expression alone would."""

import re

import pytest

from pcmklog.database.rows import make_row
from pcmklog.database.source_paths import PathIndex

PATHS = (
    "n1/etc/hosts",
    "n1/x.et",
    "c/y",
    "n2.tar!ETC/Hosts",
    "n1/var/log/\u017far01",
    "\u0130\u0130/a",
    "n2/etc/etc/fstab",
    "sar",
)
ROWS = [make_row(id=number, path=path) for number, path in enumerate(PATHS)]


@pytest.mark.parametrize("expression", ["etc/", "(?i)(?:^|[/!])etc/hosts$", "(?i)sar", "hosts|fstab", ".", "none"])
def test_it_selects_the_rows_that_match_in_their_order(expression):
    pattern = re.compile(expression)
    assert PathIndex(ROWS).select(pattern) == [row for row in ROWS if pattern.search(row.path)]


def test_no_files_give_no_rows():
    assert PathIndex([]).select(re.compile(".*")) == []
