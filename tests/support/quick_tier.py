"""The tier of `make test`, which pytest runs with `--quick`.

Nearly all the time of the suite goes into analyses and commands.  A guard therefore stops each test at the moment it
opens a store or starts a process, and counts it as left to `make test-all`.  Tests with the marker `quick` are exempt.
Without `--quick`, this plugin is not registered, so no test can be stopped.
"""

import re
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import wraps
from multiprocessing.process import BaseProcess
from pathlib import Path
from unittest.mock import patch

import pytest

from pcmklog.database.store import Store
from tests.support.forkserver import ForkServer
from tests.support.omitted_samples import IS_SOURCE_ARCHIVE, asks_for_omitted_sample

LEFT_OUT = "left to `make test-all`"
OPENS_STORE, STARTS_PROCESS = "opens a store", "starts a process"
NEEDS_SAMPLE = "needs a sample that the source archive omits"
PROCESS_EVENTS = frozenset({"subprocess.Popen", "os.fork", "os.forkpty", "os.posix_spawn", "os.system"})
"""The audit events that Python raises before it starts a process."""
ALL_SLOW = re.compile(r"^pytestmark = .*\bpytest\.mark\.slow\b", re.MULTILINE)


class Stopped(pytest.skip.Exception):
    """Ends a test that is too expensive for this tier.  `except Exception` does not catch it."""


class QuickTier:
    """The plugin that selects the quick tests and stops the others."""

    def __init__(self) -> None:
        self._is_guarding = False
        self._reason = ""  # why the current test was stopped
        self._stopped_fixtures: list[tuple[pytest.FixtureDef, pytest.FixtureRequest]] = []
        self._patches = ExitStack()

    def pytest_configure(self, config: pytest.Config) -> None:
        # A stopped test can leave a file open, and the warning would fail whichever test runs when it is freed.
        # `make test-all` still treats this warning as an error.
        config.addinivalue_line("filterwarnings", "ignore::ResourceWarning")

    def pytest_sessionstart(self) -> None:
        sys.addaudithook(self._audit)
        self._guard_method(Store, "__init__", OPENS_STORE)
        self._guard_method(ForkServer, "_start", STARTS_PROCESS)
        # `multiprocessing` starts new interpreters without an audit event.
        self._guard_method(BaseProcess, "start", STARTS_PROCESS)

    def pytest_sessionfinish(self) -> None:
        self._patches.close()

    def pytest_ignore_collect(self, collection_path: Path) -> bool | None:
        """Do not import the files that have only slow tests, nor the large libraries that they need."""
        if not collection_path.match("test_*.py"):
            return None
        return True if ALL_SLOW.search(collection_path.read_text("utf-8")) else None

    @pytest.hookimpl(wrapper=True)
    def pytest_make_collect_report(self, collector: pytest.Collector):
        """Leave out a whole module if it opens a store or starts a process while it is imported."""
        self._reason = ""
        with self._guarding(isinstance(collector, pytest.Module)):
            report = yield
        if self._reason:
            report.outcome, report.result = "skipped", []
            report.longrepr = (str(collector.path), 1, f"{LEFT_OUT}: importing this module {self._reason}")
        return report

    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> None:
        config.hook.pytest_deselected(items=[item for item in items if _is_slow(item)])
        items[:] = [item for item in items if not _is_slow(item)]

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_setup(self, item: pytest.Item):
        self._reason = ""
        if _is_exempt(item):
            self._forget_stopped_fixtures()
        with self._guarding(not _is_exempt(item)):
            return (yield)

    @pytest.hookimpl(wrapper=True)
    def pytest_fixture_setup(self, fixturedef: pytest.FixtureDef, request: pytest.FixtureRequest):
        try:
            return (yield)
        finally:
            if self._reason and fixturedef.scope != "function":
                self._stopped_fixtures.append((fixturedef, request))

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_call(self, item: pytest.Item):
        with self._guarding(not _is_exempt(item)):
            return (yield)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_makereport(self, item: pytest.Item, call: pytest.CallInfo):
        """Count a stopped test as left out, even if it caught the exception and then passed or failed."""
        report = yield
        if call.excinfo and isinstance(call.excinfo.value, Stopped):  # pytest repeats the exception of a fixture
            self._reason = call.excinfo.value.msg
        if self._reason and call.when != "teardown":
            report.outcome, report.is_left_out = "skipped", True
            report.longrepr = (str(item.path), 1, self._reason)
        return report

    @pytest.hookimpl(tryfirst=True)
    def pytest_report_teststatus(self, report: pytest.TestReport) -> tuple[str, str, str] | None:
        """Keep the stopped tests apart from those that lack a tool, which are listed one by one."""
        if getattr(report, "is_left_out", False):
            return LEFT_OUT, "", "STOPPED"
        return None

    def _forget_stopped_fixtures(self) -> None:
        """Make pytest set up these fixtures again; it would otherwise repeat their exception for an exempt test."""
        while self._stopped_fixtures:
            fixture, request = self._stopped_fixtures.pop()
            fixture.finish(request)

    @contextmanager
    def _guarding(self, is_guarding: bool) -> Iterator[None]:  # noqa: FBT001 - the only argument
        self._is_guarding = is_guarding
        try:
            yield
        finally:
            self._is_guarding = False

    def _guard_method(self, owner: type, name: str, reason: str) -> None:
        method: Callable = getattr(owner, name)

        @wraps(method)
        def guarded(*arguments, **options):
            self._stop(reason)
            return method(*arguments, **options)

        self._patches.enter_context(patch.object(owner, name, guarded))

    def _audit(self, event: str, arguments: tuple) -> None:
        if event in PROCESS_EVENTS:
            self._stop(STARTS_PROCESS)
        elif IS_SOURCE_ARCHIVE and asks_for_omitted_sample(event, arguments):
            self._stop(NEEDS_SAMPLE)

    def _stop(self, reason: str) -> None:
        if self._is_guarding:
            self._reason = reason
            raise Stopped(reason, allow_module_level=True)


def _is_exempt(item: pytest.Item) -> bool:
    return item.get_closest_marker("quick") is not None


def _is_slow(item: pytest.Item) -> bool:
    return item.get_closest_marker("slow") is not None
