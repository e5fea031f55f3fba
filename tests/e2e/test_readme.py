"""Every command is in the table of the README, and its example works as it stands there."""

import os
import pkgutil
import re
import shlex
import shutil

import pytest

from pcmklog.cli import commands
from tests.support.paths import ROOT

BUNDLES = ROOT / "sample_logs/bundles"
TABLE = (ROOT / "README.md").read_text("utf-8").split("\n## Commands\n")[1].split("\n## ")[0]
EXAMPLES = [shlex.split(example) for example in re.findall(r"^\| `pcmklog (.+?)` \|", TABLE, re.MULTILINE)]


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """A folder with the files that the examples name."""
    found = tmp_path_factory.mktemp("readme")
    (found / "cases").mkdir()
    shutil.copy(BUNDLES / "corosync3-killed-and-fenced.tar.gz", found / "customer.tar.gz")
    shutil.copy(BUNDLES / "corosync3-healthy.tar.gz", found / "healthy.tar.gz")
    shutil.copy(BUNDLES / "corosync3-healthy.tar.gz", found / "cases")
    return found


def test_every_command_has_an_example():
    names = {module.name for module in pkgutil.iter_modules(commands.__path__)}
    assert {words[0] for words in EXAMPLES} - {"customer.tar.gz"} == names - {"analyze"}


@pytest.mark.parametrize("words", EXAMPLES, ids=lambda words: words[0])
def test_an_example_works(run, folder, words):
    follows = words == ["watch"]  # the logs of this machine; here it gets some that end
    more = {"input": (ROOT / "sample_logs/rules/ORD101/bad/node2/corosync.log").read_text("utf-8")} if follows else {}
    own = {"PYTHONPATH": str(ROOT), "HOME": str(folder)}
    done = run(*words, *(["-"] if follows else []), cwd=folder, env=os.environ | own, **more)
    assert done.returncode in (0, 1)
    assert done.stdout or follows
    assert "error" not in done.stderr
