"""The pytest plugin that records the time and the lines of each test.

Work that tests share is recorded under a name of its own.  Otherwise, the first test that needs a result would seem
expensive and valuable, and all later ones would seem free.
"""

import marshal
import os
import pickle
import sys
import time
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import cast

import numpy as np
import pytest

from tests.support import shared
from tests.support.analysis_count import PROPERTY
from tools.select_tests import probe
from tools.select_tests.records import SUFFIX, MeasuredTest, Work, list_modules, pack_lines


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the option that names the directory for the records."""
    parser.addoption("--measure-into", type=Path, metavar="DIR", help="record the time and the lines of each test")


def pytest_configure(config: pytest.Config) -> None:
    """Measure in the processes that run tests."""
    only_distributes = config.getoption("numprocesses") and not hasattr(config, "workerinput")
    if not only_distributes:
        config.pluginmanager.register(Recorder(config.getoption("--measure-into").resolve()))


@dataclass
class OpenWork:
    """Work that has not ended yet."""

    name: str
    hits: np.ndarray
    seconds: float = 0.0
    uses: set[str] = field(default_factory=set)

    def close(self) -> Work:
        """Return the record."""
        return Work(self.name, self.seconds, pack_lines(self.hits.tobytes()), frozenset(self.uses))


class Recorder:
    """Attributes the time and the lines to the innermost piece of work."""

    def __init__(self, folder: Path) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        name = f"{time.time_ns()}-{os.getpid()}"
        self._records = folder / f"{name}{SUFFIX}"
        self._hits = _start_probe(folder / f"{name}.hits")
        self._open: list[OpenWork] = []
        self._since = time.perf_counter()
        self._fixtures: dict[str, str] = {}  # the name of the work for each fixture that is set up
        shared.observe = self._measure_shared

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_protocol(self, item: pytest.Function) -> Generator[None, object, object]:
        """Record a test with its set-up and its teardown."""
        with self._measure(item.nodeid) as work:
            result = yield
        work.uses |= {self._fixtures[name] for name in item.fixturenames if name in self._fixtures}
        analyses = cast("list[str]", dict(item.user_properties)[PROPERTY])
        self._write(MeasuredTest(work.close(), analyses))
        return result

    @pytest.hookimpl(wrapper=True)
    def pytest_fixture_setup(
        self, fixturedef: pytest.FixtureDef[object], request: pytest.FixtureRequest
    ) -> Generator[None, object, object]:
        """Record a fixture that several tests can use."""
        if fixturedef.scope == "function":
            self._fixtures.pop(fixturedef.argname, None)
            return (yield)
        name = f"fixture {request.node.nodeid} {fixturedef.argname} {getattr(request, 'param_index', 0)}"
        self._fixtures[fixturedef.argname] = name
        with self._measure_shared(name):
            return (yield)

    @contextmanager
    def _measure_shared(self, name: str) -> Iterator[None]:
        with self._measure(name) as work:
            yield
        self._write(work.close())

    @contextmanager
    def _measure(self, name: str) -> Iterator[OpenWork]:
        self._attribute()
        if self._open:
            self._open[-1].uses.add(name)
        self._open.append(OpenWork(name, np.zeros_like(self._hits)))
        try:
            yield self._open[-1]
        finally:
            self._attribute()
            self._open.pop()

    def _attribute(self) -> None:
        """Give everything since the last call to the innermost work, and make the probe report each line again."""
        if self._open:
            self._open[-1].hits |= self._hits
            self._open[-1].seconds += time.perf_counter() - self._since
        self._hits[:] = 0
        sys.monitoring.restart_events()
        self._since = time.perf_counter()

    def _write(self, record: Work | MeasuredTest) -> None:
        with self._records.open("ab") as file:
            file.write(pickle.dumps(record))


def _start_probe(path: Path) -> np.ndarray:
    modules = dict(list_modules())
    offsets = {str(module): positions.start for module, positions in modules.items()}
    Path(f"{path}{probe.OFFSETS_SUFFIX}").write_bytes(marshal.dumps(offsets))
    path.write_bytes(bytes(sum(map(len, modules.values()))))
    os.environ[probe.HITS_VARIABLE] = str(path)
    return np.frombuffer(probe.start(), np.uint8)
