"""Divide the tests among machines, so that those of the same samples can still share their analyses."""

import re
import zlib
from functools import cache
from pathlib import Path
from typing import NamedTuple

import pytest

from tests.support.paths import ROOT

SAMPLE_GROUPS = (
    re.compile(r'["/]trials["/]'),
    re.compile(r'["/]rules/[A-Z*{]|sample_logs\W+rules|RULE_SAMPLES|rule_samples|list_samples'),
    re.compile(r'["/](lab|daemons|ordering|procedures)/|/ "(lab|daemons|ordering|procedures)"'),
    re.compile(r'["/]bundles["/]'),
)
"""How a test module names folders of `sample_logs/`; the first match counts."""


class Shard(NamedTuple):
    """One of `total` parts of the tests, counted from 1."""

    number: int
    total: int

    def has(self, item: pytest.Item) -> bool:
        """Return whether a test runs here.  That depends on neither the machine nor the other tests."""
        group = 0 if item.get_closest_marker("corpus") else _find_group(item.path)
        return group % self.total + 1 == self.number


def parse_shard(text: str) -> Shard:
    """Read `K/N`."""
    found = re.fullmatch(r"([0-9]+)/([0-9]+)", text)
    if not found or not 1 <= int(found[1]) <= int(found[2]):
        raise pytest.UsageError(f"--shard takes K/N with K from 1 to N, not {text!r}")
    return Shard(int(found[1]), int(found[2]))


@cache
def _find_group(module: Path) -> int:
    """Return the number of the samples that a module names, or else a hash of its path."""
    source = module.read_text("utf-8")
    for number, pattern in enumerate(SAMPLE_GROUPS, 1):
        if pattern.search(source):
            return number
    return zlib.crc32(module.resolve().relative_to(ROOT).as_posix().encode())
