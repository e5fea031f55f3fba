"""Count the analyses of each test, and fail a run that has too many.

An analysis is one reading of a bundle by the pipeline.  It is counted in pytest's own processes and in the forks of the
fork server.  A new interpreter cannot be observed, so each one that runs pcmklog counts as one analysis.
"""

import os
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.support.analysis_log import append_line, log_analyses

PROPERTY = "analyses"
"""The key in `user_properties`, with which the workers send the inputs of a test's analyses to the main process."""
NEW_INTERPRETER = "a new interpreter"
LISTED_FILES = 10


class AnalysisCount:
    """The plugin that counts the analyses."""

    def __init__(self, limit: int | None) -> None:
        self._limit = limit
        self._count_by_file: Counter[str] = Counter()
        self._cleanup = ExitStack()
        self.log = Path(self._cleanup.enter_context(tempfile.TemporaryDirectory(prefix="pytest-")), "analyses")
        self.log.touch()

    def pytest_sessionstart(self) -> None:
        self._cleanup.enter_context(log_analyses(self.log))
        sys.addaudithook(self._log_new_interpreter)

    def pytest_unconfigure(self) -> None:
        self._cleanup.close()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_teardown(self, item: pytest.Item) -> Iterator[None]:
        try:
            return (yield)
        finally:
            item.user_properties.append((PROPERTY, self.log.read_text("ascii").splitlines()))
            self.log.write_bytes(b"")

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self._count_by_file[report.fspath] += len(dict(report.user_properties).get(PROPERTY, ()))

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if self._is_over_limit() and session.exitstatus == pytest.ExitCode.OK:
            session.exitstatus = pytest.ExitCode.TESTS_FAILED

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        total = self._count_by_file.total()
        if self._is_over_limit():
            terminalreporter.section(f"The tests ran {total} analyses, but the limit is {self._limit}", red=True)
            for file, count in self._count_by_file.most_common(LISTED_FILES):
                terminalreporter.line(f"{count:5} {file}")
            terminalreporter.line('See "The limit on analyses" in docs/contribute/testing.md.')
        elif self._limit is not None:
            terminalreporter.line(f"The tests ran {total} analyses, and the limit is {self._limit}.")
        elif total:
            terminalreporter.line(f"Analyses: {total}")

    def _is_over_limit(self) -> bool:
        return self._limit is not None and self._count_by_file.total() > self._limit

    def _log_new_interpreter(self, event: str, arguments: tuple) -> None:
        if event != "subprocess.Popen":
            return
        _, command, *_ = arguments
        program, *words = map(os.fsdecode, command)
        if Path(program).name == "pcmklog" or words[:2] == ["-m", "pcmklog"]:
            append_line(self.log, NEW_INTERPRETER)
