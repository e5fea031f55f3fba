"""The files of a measurement."""

import pickle
import zlib
from collections.abc import Iterable, Iterator
from functools import reduce
from operator import or_
from pathlib import Path
from typing import NamedTuple

import numpy as np

ROOT = Path(__file__).resolve().parents[2]
SUFFIX = ".records"

type Lines = int
"""A set of lines, with one bit for each line of the package in the order of `list_modules`."""


class Work(NamedTuple):
    """What a test, a shared result or a fixture that outlives a test costs and covers by itself."""

    name: str
    seconds: float
    packed_lines: bytes
    uses: frozenset[str]  # the names of shared results and fixtures

    def unpack_lines(self) -> Lines:
        """Return the lines that ran."""
        return int.from_bytes(zlib.decompress(self.packed_lines))


class MeasuredTest(NamedTuple):
    """A test with the inputs of the analyses that ran during it."""

    work: Work
    analyses: list[str]


def pack_lines(hits: bytes) -> bytes:
    """Compress the bytes of the probe."""
    return zlib.compress(np.packbits(np.frombuffer(hits, np.uint8)).tobytes(), 1)


def list_modules() -> Iterator[tuple[Path, range]]:
    """Yield each module of the package with the positions of its lines, beginning with line 0."""
    start = 0
    for module in sorted((ROOT / "pcmklog").rglob("*.py")):
        stop = start + module.read_bytes().count(b"\n") + 1
        yield module, range(start, stop)
        start = stop


def read_records(folder: Path) -> Iterator[Work | MeasuredTest]:
    """Yield the records of all workers.  Those of a later run follow those of an earlier one."""
    for path in sorted(folder.glob(f"*{SUFFIX}")):
        with path.open("rb") as file:
            while file.peek(1):
                yield pickle.load(file)  # noqa: S301 - written by the plugin


class Measurement:
    """The records of one or more runs on the same source of the package."""

    def __init__(self, records: Iterable[Work | MeasuredTest]) -> None:
        self.tests: dict[str, MeasuredTest] = {}
        self._works: dict[str, Work] = {}
        for record in records:
            if isinstance(record, MeasuredTest):
                self.tests[record.work.name] = record
                self._works[record.work.name] = record.work
            elif self._is_computation(record):
                self._works[record.name] = record
        self.seconds = {name: work.seconds for name, work in self._works.items()}
        self.needs = {test: self._list_needs(test) for test in self.tests}
        """For each test, its own name and the names of all work that it uses."""
        self.lines = {
            test: _unite(self._works[name].unpack_lines() for name in self.needs[test]) for test in self.tests
        }
        """For each test, its lines with those of the work that it uses."""

    def count_lines(self) -> int:
        """Return how many lines the tests cover together."""
        return _unite(self.lines.values()).bit_count()

    def _is_computation(self, work: Work) -> bool:
        """Tell the computation of a shared result from its later uses, which run fewer lines."""
        known = self._works.get(work.name)
        return known is None or _measure_size(work) > _measure_size(known)

    def _list_needs(self, name: str) -> set[str]:
        return {name}.union(*map(self._list_needs, self._works[name].uses))


def _measure_size(work: Work) -> tuple[int, int, float]:
    return work.unpack_lines().bit_count(), len(work.uses), work.seconds


def _unite(sets: Iterable[Lines]) -> Lines:
    return reduce(or_, sets, 0)
