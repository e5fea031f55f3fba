"""A helper process changes no answer, whatever becomes of it."""

import os
import subprocess
import sys

import pytest

from pcmklog.ingest.files.workers import count_processors
from tests.support.paths import SAMPLES

SCRIPT = """
import os
from pcmklog.query.helper import compute_beside
from pcmklog.store import Store
store = Store()
store.tune_for_queries()
store.connection.execute("set threads = {threads}")
with compute_beside(store, lambda: store.results.get("x", lambda: {work})):
    pass
print(store.results.get("x", lambda: "computed here"))
assert store.connection.execute("select current_setting('threads')").fetchall() == [({threads},)]
"""


@pytest.mark.slow
@pytest.mark.skipif(count_processors() < 2, reason="a helper needs a second core")
@pytest.mark.parametrize(
    ("work", "result"),
    [
        ("store.one('select 7 as n')", "Row(n=7)"),
        ("1 / 0", "computed here"),
        ("os.kill(os.getpid(), 9)", "computed here"),
    ],
)
@pytest.mark.parametrize("threads", [1, 2])
def test_its_results_arrive_or_are_computed_here(work, result, threads):
    command = [sys.executable, "-c", SCRIPT.format(work=work, threads=threads)]
    environment = os.environ | {"OPENBLAS_NUM_THREADS": "1"}
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=True)
    assert (done.stdout, done.stderr) == (f"{result}\n", "")


@pytest.mark.slow
def test_the_page_is_the_same_with_and_without_helpers(run):
    bundle = SAMPLES / "trials/trio/trio-logs.tar.xz"
    pages = {run("analyze", bundle, "-f", "html", "-o", "-", "--jobs", jobs, fresh=True).stdout for jobs in (1, 2)}
    assert [len(page) > 1_000_000 for page in pages] == [True]
