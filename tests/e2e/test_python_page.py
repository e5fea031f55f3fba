"""The examples of docs/reference/python.md print what it shows, and its tables of names and options are complete."""

import json
import re
import subprocess
import sys
from importlib import import_module

import pytest

from pcmklog import analyze
from tests.support.paths import ROOT

PAGE = (ROOT / "docs/reference/python.md").read_text("utf-8")
RUN_CELLS = """
import json, sys
from nbclient import NotebookClient
from nbformat.v4 import new_code_cell, new_notebook

notebook = new_notebook(cells=[new_code_cell(code) for code in json.load(sys.stdin)])
NotebookClient(notebook, kernel_name="python3", startup_timeout=300).execute()
print(json.dumps(["".join(output.get("text", repr(output)) for output in cell.outputs) for cell in notebook.cells]))
"""
"""Runs in a process of its own: the client leaves threads behind, beside which later analyses would not fork."""
HIDE_WIDGETS = "import sys; sys.modules['ipywidgets'] = None"


@pytest.mark.slow
def test_each_example_prints_what_the_page_shows_in_a_kernel_without_widgets(monkeypatch, tmp_path):
    for name in ("JUPYTER_DATA_DIR", "IPYTHONDIR"):
        monkeypatch.setenv(name, str(tmp_path))
    cells, outputs = zip(*re.findall(r"```python\n(.*?)```\n```text\n(.*?)```", PAGE, re.DOTALL), strict=True)
    assert len(cells) == PAGE.count("```python")
    done = subprocess.run(
        [sys.executable, "-c", RUN_CELLS],
        input=json.dumps([HIDE_WIDGETS, *cells]), cwd=ROOT, capture_output=True, encoding="utf-8", check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == ["", *outputs]


def test_the_listed_names_exist_and_include_all_of_analyze():
    rows = re.findall(r"^\| `(pcmklog\.[\w.]+)` \|(.*?)\|", PAGE, re.MULTILINE)
    listed = {(module, name) for module, cell in rows for name in re.findall(r"`(\w+)`", cell)}
    assert [pair for pair in listed if not hasattr(import_module(pair[0]), pair[1])] == []
    assert {name for module, name in listed if module == "pcmklog.analyze"} == {*analyze.__all__}


def test_every_option_is_described():
    table = PAGE.partition("## Options")[2].partition("\n## ")[0]
    cells = " ".join(re.findall(r"^\| (`.*?) \|", table, re.MULTILINE))
    assert {*re.findall(r"`(\w+)`", cells)} == analyze.Options.__optional_keys__
