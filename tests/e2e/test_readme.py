"""Every command is in the table of the manual, and its example works as it stands there and in the README."""

import os
import pkgutil
import re
import shlex
import shutil

import pytest

from pcmklog.cli import commands
from tests.support.paths import ROOT

BUNDLES = ROOT / "sample_logs/bundles"
TABLE = (ROOT / "docs/use/usage.md").read_text("utf-8").split("\n## Commands\n")[1].split("\n## ")[0]
# The exit status of each example and what it prints, for the sample in which Corosync died on pcmk-3.
EXPECTED = {
    "customer.tar.gz": (1, r"\A`pcmk-3` was fenced"),
    "evidence": (0, r"# Unusual .*\n1\. "),
    "notes": (0, r"## f\d+ \[FEN601 on pcmk-3 at "),
    "ask": (0, r"The question: Why was node\d fenced\?"),
    "serve": (0, r"\A\Z"),  # without a client it ends silently; tests/cli/test_serve.py has one
    "sequences": (0, r"pcmk-3 +shutdown +07:00:00 +missing"),
    "timeline": (0, r"pcmk-3 +The node was fenced"),
    "lines": (0, r"07:00:00\S* pcmk-3 \S+/pacemaker\.log:689: "),
    "show": (0, r"> +689  .*07:00:00"),
    "whois": (0, r"Addresses +10\.20\.0\.23"),
    "why": (0, r"move\s+`vip`\s+from\s+`pcmk-3`\s+to\s+`pcmk-1`"),
    "check": (0, r"(?i)not checked"),
    "transition": (0, r"start vip on pcmk-3: ok"),
    "sql": (0, r"i1 +critical .*pcmk-3 was fenced"),
    "compare": (1, r"Findings only in A\n(?: .*\n)* +FEN601"),
    "export": (0, r"case\.pftrace"),
    "redact": (0, r"clean\.tar\.gz.*\n(?:.*\n)*.*3 node"),
    "watch": (0, r"critical: Pacemaker lost its connection to Corosync on node2"),
    "fleet": (0, r"\b1 bundles? added"),
    "explain": (0, r"reports +child\.forked"),
    "rules": (0, r"ORD101 messaging-stopped-under-pacemaker"),
    "cache": (0, r"No bundle is cached|\d bundles?, [\d.]+ MB"),
    "man": (0, r"\.TH PCMKLOG 1"),
}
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


def test_the_readme_has_eight_of_these_examples():
    shown = re.findall(r"(?m)^\| `pcmklog (.+?)` \|", (ROOT / "README.md").read_text("utf-8"))
    assert [shlex.split(example) in EXAMPLES for example in shown] == [True] * 8


@pytest.mark.slow
@pytest.mark.parametrize("words", EXAMPLES, ids=lambda words: words[0])
@pytest.mark.usefixtures("read_once")
def test_an_example_works(run, folder, words):
    follows = words == ["watch"]  # the logs of this machine; here it gets some that end
    more = {"input": (ROOT / "sample_logs/rules/ORD101/bad/node2/pacemaker.log").read_text("utf-8")} if follows else {}
    more = {"input": ""} if words[0] == "serve" else more
    own = {"PYTHONPATH": str(ROOT)}
    # A new interpreter for each: a command that forgets an import would work in a preloaded one.
    done = run(
        *words,
        *(["-", "--since", "2000-01-01"] if follows else []),
        cwd=folder,
        env=os.environ | own,
        fresh=True,
        **more,
    )
    status, printed = EXPECTED[words[0]]
    assert done.returncode == status
    assert re.search(printed, done.stdout)
    if "-o" in words:
        assert (folder / words[words.index("-o") + 1]).stat().st_size > 1000
    assert "error" not in done.stderr
