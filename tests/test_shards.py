"""The jobs of the workflow together run each test once."""

import os
import re
import subprocess
import sys

import pytest

from tests.support.paths import ROOT
from tests.support.shards import Shard, parse_shard

FEW_MODULES = ("tests/lint/test_repository.py", "tests/common/test_lazy_regex.py")  # one for each of two shards


@pytest.mark.slow
@pytest.mark.parametrize("total", [1, 2, 4, 7])
def test_each_test_of_this_run_is_in_exactly_one_shard(request, total):
    shards = [Shard(number, total) for number in range(1, total + 1)]
    assert {sum(shard.has(item) for shard in shards) for item in request.session.items} == {1}


def collect_tests(*options):
    command = [sys.executable, "-m", "pytest", "--collect-only", *FEW_MODULES]
    environment = os.environ | {"PYTEST_ADDOPTS": "", "PYTHONHASHSEED": "random"}
    done = subprocess.run([*command, *options], cwd=ROOT, env=environment, capture_output=True, text=True, check=True)
    return sorted(line for line in done.stdout.splitlines() if "::" in line)


@pytest.mark.slow
def test_shards_in_separate_processes_add_up_to_the_whole():
    first, second = collect_tests("--shard=1/2"), collect_tests("--shard=2/2")
    assert sorted(first + second) == collect_tests()


def test_the_workflow_has_every_shard_and_the_checks():
    workflow = (ROOT / ".github/workflows/ci.yml").read_text("utf-8")
    checks, *shards = re.findall(r"(?m)^ +- (--.+)", workflow)
    assert checks == "--checks"
    assert shards == [f"--shard {number}/{len(shards)}" for number in range(1, len(shards) + 1)] != []


@pytest.mark.parametrize("text", ["", "2", "0/4", "5/4", "1/0", "1/2/3", "a/b"])
def test_a_wrong_shard_is_refused_before_any_work(text):
    with pytest.raises(pytest.UsageError):
        parse_shard(text)
    # Without a PATH, a script that went on could install and start nothing.
    command = ["/bin/bash", ROOT / ".ci/run", "--shard", text]
    done = subprocess.run(command, env={"PATH": os.devnull}, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1)
