"""Markers, what is skipped without a tool or the corpus, and the fixtures that run the command and the browser."""

import gc
import os
import subprocess
import sys
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from itertools import chain
from pathlib import Path
from unittest.mock import patch

import pytest

from pcmklog.__main__ import GC_THRESHOLD
from pcmklog.query.cache.folder import open_folder
from pcmklog.query.cache.session import NOTICE_GIVEN, CacheSession
from tests.support.analysis_count import AnalysisCount
from tests.support.browser import Browser, PageActions, Reader
from tests.support.ci_selection import Selection, load_selection
from tests.support.duckdb_pool import reuse_instances
from tests.support.forkserver import ForkServer
from tests.support.patching import OTHER_PATCHES, WatchedMonkeyPatch
from tests.support.paths import ROOT, corpus_folder
from tests.support.quick_tier import QuickTier
from tests.support.requirements import find_tool
from tests.support.shards import Shard, parse_shard
from tests.support.shared import get_shared_folder, share_in, suspend_sharing

Run = Callable[..., "subprocess.CompletedProcess[str]"]

MARKERS = (
    "also_in_firefox: runs twice, with the fixture `reader` in Chromium and in Firefox",
    "browser: needs Chromium; every test that uses the fixture `browser` has it",
    "corpus: needs the labelled bundles that PCMKLOG_CORPUS names",
    "needs(*tools): needs these programs or libraries, such as lnav, journalctl or libarchive",
    "quick: runs in `make test` although it opens a store or starts a process",
    "slow: `make test` does not start it; only needed for a test that takes long without a store or a process",
)
SHARD = pytest.StashKey[Shard]()
SELECTION = pytest.StashKey[Selection]()
ANALYSIS_COUNT = pytest.StashKey[AnalysisCount]()
PRELOAD = {name: os.environ[name] for name in {"LD_PRELOAD", "MALLOC_CONF", "DUCKDB_JE_MALLOC_CONF"} & {*os.environ}}
"""The faster allocators of the Makefile: for workers and the fork server; new processes run as they do for users."""


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--quick", action="store_true", help="stop the tests that open a store or start a process")
    parser.addoption("--ci-selection", action="store_true", help="run only the tests of CI, and limit their analyses")
    parser.addoption("--require-tools", action="store_true", help="fail instead of skip where a tool is missing")
    parser.addoption("--shard", metavar="K/N", help="run only the Kth of N parts of the tests")


def pytest_configure(config: pytest.Config) -> None:
    gc.set_threshold(GC_THRESHOLD)  # nearly all that collection makes stays to the end
    os.environ["PCMKLOG_NO_CACHE"] = "1"  # the tests of the cache turn it on, in a home of their own
    for marker in MARKERS:
        config.addinivalue_line("markers", marker)
    if (folder := corpus_folder()) and not any(folder.glob("*/*/expect.json")):
        raise pytest.UsageError(f"PCMKLOG_CORPUS names {folder}, which holds no labelled bundles")
    if config.getoption("--quick"):
        config.pluginmanager.register(QuickTier())
    max_analyses = None
    if config.getoption("--ci-selection"):
        config.stash[SELECTION] = load_selection(config.rootpath)
        max_analyses = config.stash[SELECTION].max_analyses
    config.stash[ANALYSIS_COUNT] = AnalysisCount(max_analyses)
    config.pluginmanager.register(config.stash[ANALYSIS_COUNT])
    if (shard := config.getoption("--shard")) is not None:
        config.stash[SHARD] = parse_shard(shard)
    if is_worker(config):
        for name in PRELOAD:
            del os.environ[name]


def is_worker(config: pytest.Config) -> bool:
    """Return whether this process is one of those among which xdist shares out the tests."""
    return hasattr(config, "workerinput")


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector):
    """Let every second worker begin with the last file: in a fresh clone, each finds half of them compiled."""
    report = yield
    if isinstance(collector, pytest.Directory) and int(os.environ.get("PYTEST_XDIST_WORKER", "gw0")[2:]) % 2:
        report.result.reverse()
    return report


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if metafunc.definition.get_closest_marker("also_in_firefox"):
        browsers = [pytest.param(name, marks=pytest.mark.needs(name)) for name in ("chromium", "firefox")]
        metafunc.parametrize("reader", browsers, indirect=True)


def pytest_itemcollected(item: pytest.Item) -> None:
    fixtures = getattr(item, "fixturenames", ())
    if "browser" in fixtures:
        item.add_marker("browser")
        item.add_marker(pytest.mark.needs("chromium"))
    if "browser" in fixtures or item.get_closest_marker("corpus"):
        item.add_marker("slow")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Keep the wanted tests.  Start with the files that have the most slow ones, so that the workers end together."""
    for key in (SELECTION, SHARD):
        if wanted := config.stash.get(key, None):
            config.hook.pytest_deselected(items=[item for item in items if not wanted.has(item)])
            items[:] = filter(wanted.has, items)
    if is_worker(config):
        tests = Counter(item.path for item in items)
        slow = Counter(item.path for item in items if item.get_closest_marker("slow"))
        items.sort(key=lambda item: item.path)
        items.sort(key=lambda item: (not item.get_closest_marker("corpus"), -slow[item.path], -tests[item.path]))


def pytest_collection_finish() -> None:
    """Thousands of tests and their modules stay to the end: the collector need not walk them again and again."""
    gc.freeze()
    gc.set_threshold(50_000)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    gc.collect(1)  # frees the DuckDB of the last test: a store that was not closed is in a cycle with its results
    if item.get_closest_marker("corpus") and corpus_folder() is None:
        pytest.skip("needs the labelled bundles: set PCMKLOG_CORPUS")
    if missing := [tool for marker in item.iter_markers("needs") for tool in marker.args if not find_tool(tool)]:
        give_up = pytest.fail if item.config.getoption("--require-tools") else pytest.skip
        give_up(f"needs {' and '.join(missing)}")


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    """With `--durations`, also list the slowest files: most time goes into many short tests."""
    if (count := config.getoption("--durations")) is None:
        return
    seconds = Counter()
    for report in chain.from_iterable(terminalreporter.stats.values()):
        if isinstance(report, pytest.TestReport):
            seconds[report.fspath] += report.duration
    terminalreporter.section(f"slowest files, of {seconds.total():.0f}s in all")
    for file, duration in seconds.most_common(count or None):
        terminalreporter.line(f"{duration:7.1f}s {file}")


@pytest.fixture(scope="session")
def run_folder(pytestconfig: pytest.Config, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The temporary folder of this run, in which those of the workers lie side by side."""
    own = tmp_path_factory.getbasetemp()
    return own.parent if is_worker(pytestconfig) else own


@pytest.fixture(scope="session", autouse=True)
def share_results(run_folder: Path) -> Iterator[None]:
    with share_in(run_folder / "shared-results"):
        yield


@pytest.fixture
def monkeypatch(monkeypatch: pytest.MonkeyPatch) -> Iterator[WatchedMonkeyPatch]:
    """From its first patch on, a test neither gets nor leaves a shared result."""
    with ExitStack() as stack:
        yield WatchedMonkeyPatch(monkeypatch, lambda: stack.enter_context(suspend_sharing()))


@pytest.fixture(scope="module", autouse=True)
def isolate_other_patches(request: pytest.FixtureRequest) -> Iterator[None]:
    """Share nothing with a module whose patches cannot be watched."""
    with ExitStack() as stack:
        if OTHER_PATCHES.search(request.path.read_text("utf-8")):
            stack.enter_context(suspend_sharing())
        yield


@pytest.fixture
def read_once(run_folder: Path, request: pytest.FixtureRequest) -> Iterator[CacheSession | None]:
    """Turn on a cache of analyses that the whole run shares; commands find it, and functions take it as `cache`.

    Not for tests that are about reading.  For one that may patch, the cache stays off.
    """
    if "monkeypatch" in request.fixturenames or not get_shared_folder():
        yield None
        return
    with patch.dict(os.environ, HOME=str(run_folder)):
        del os.environ["PCMKLOG_NO_CACHE"]
        os.environ.pop("XDG_CACHE_HOME", None)
        (open_folder(create=True) / NOTICE_GIVEN).touch()
        with CacheSession() as session:
            yield session


@pytest.fixture(scope="session", autouse=True)
def reuse_duckdb() -> Iterator[None]:
    with reuse_instances():
        yield


@pytest.fixture(scope="module", autouse=True)
def restore_environment() -> Iterator[None]:
    """Undo what libraries set: after Dask's PYTHONHASHSEED, `run` would start a new interpreter for each command."""
    with patch.dict(os.environ):
        yield


@pytest.fixture(scope="session")
def root() -> Path:
    """The repository."""
    return ROOT


@pytest.fixture(scope="session")
def browser(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    """Chromium, started once."""
    with closing(Browser(find_tool("chromium"), tmp_path_factory.mktemp("browser"))) as started:
        yield started


@pytest.fixture(scope="session")
def reading_browser(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Reader]:
    with closing(Reader(find_tool("chromium"), tmp_path_factory.mktemp("reader"))) as started:
        yield started


@pytest.fixture(scope="session")
def reading_firefox(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PageActions]:
    from tests.support.firefox import FirefoxReader  # noqa: PLC0415 - few runs need its WebSocket client

    with closing(FirefoxReader(find_tool("firefox"), tmp_path_factory.mktemp("firefox"))) as started:
        yield started


@pytest.fixture
def reader(request: pytest.FixtureRequest) -> Iterator[Reader]:
    """A browser in real time, by default Chromium; the test fails if a page writes to its console."""
    is_firefox = getattr(request, "param", "chromium") == "firefox"
    started = request.getfixturevalue("reading_firefox" if is_firefox else "reading_browser")
    yield started
    assert started.leave() == ""


@pytest.fixture(scope="session")
def fork_server(pytestconfig: pytest.Config) -> Iterator[ForkServer]:
    """The process that has loaded the package, and forks for each command."""
    with closing(ForkServer(os.environ | PRELOAD, pytestconfig.stash[ANALYSIS_COUNT].log)) as server:
        yield server


@pytest.fixture(scope="session")
def run(fork_server: ForkServer) -> Run:
    """`run("analyze", path, ...)` is the command line in a process of its own, whose output is text.

    It takes the options of `subprocess.run`.  The process is forked from a preloaded one where that makes no
    difference; `fresh=True` asks for a new interpreter, for tests of what is imported or cached at startup.
    """

    def run(
        *arguments: object, timeout: float = 120, fresh: bool = False, **options
    ) -> subprocess.CompletedProcess[str]:
        words = [*map(str, arguments)]
        if not fresh and fork_server.accepts(**options):
            return fork_server.run(words, timeout=timeout, **options)
        command = [sys.executable, "-m", "pcmklog", *words]
        return subprocess.run(command, capture_output=True, encoding="utf-8", timeout=timeout, check=False, **options)

    return run


@pytest.fixture
def allow_internal_errors():
    """For tests that let a part of the analysis raise."""


@pytest.fixture(autouse=True)
def _refuse_internal_errors(request, caplog):
    """An analysis goes on after one of its parts has raised; a test must not pass for that."""
    yield
    if "allow_internal_errors" not in request.fixturenames:
        records = (*caplog.get_records("setup"), *caplog.get_records("call"))
        assert [record.getMessage() for record in records if record.name == "pcmklog.database.internal_errors"] == []
