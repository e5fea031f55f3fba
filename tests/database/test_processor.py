"""On a processor for which a library was not built, one sentence says so instead of "Illegal instruction".

`make lowest` runs the libraries of the extra `old-cpu` on such a processor.
"""

import os
import platform
import subprocess
import sys

import duckdb
import pytest

from tests.support.paths import ROOT

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(platform.machine() != "x86_64", reason="emulates older processors for this Python"),
    pytest.mark.needs("qemu-x86_64"),
]
BUNDLE = ROOT / "sample_logs/rules/FEN601/bad"


def emulate(processor, *arguments):
    """Run Python on a model of processor; `check=off` keeps qemu quiet about features that it cannot emulate."""
    command = ["qemu-x86_64", "-cpu", f"{processor},check=off", sys.executable, *arguments]
    variables = os.environ | {"PYTHONPATH": str(ROOT)}
    return subprocess.run(command, capture_output=True, text=True, check=False, env=variables, timeout=300)


@pytest.mark.skipif(duckdb.__version__ < "2", reason="DuckDB 1 runs there")
@pytest.mark.parametrize(
    ("processor", "arguments"),
    [
        ("IvyBridge", ["-m", "pcmklog", "analyze", BUNDLE]),
        ("kvm64", ["-m", "pcmklog", "sql", BUNDLE, "from findings"]),
        ("Nehalem", ["-c", "from pcmklog.notebook import Analysis"]),
    ],
)
def test_an_old_processor_gets_one_sentence_with_the_way_out(processor, arguments):
    done = emulate(processor, *arguments)
    assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1)
    assert "AVX2" in done.stderr
    assert "'.[old-cpu]'" in done.stderr


def test_a_processor_with_avx2_is_not_refused():
    done = emulate("Haswell", "-c", "import pcmklog, duckdb; print(duckdb.sql('select 6 * 7').fetchall())")
    assert (done.returncode, done.stdout, done.stderr) == (0, "[(42,)]\n", "")
