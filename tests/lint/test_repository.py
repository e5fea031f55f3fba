"""What holds for the repository as a whole."""

import re
from pathlib import Path

import pytest

from tests.lint.tracked import TEXTS, TRACKED
from tests.support.paths import ROOT

# Words that this file must not hold itself are put together here.
UNFINISHED = ["TO" + "DO", "FIX" + "ME", "X" * 3, "Not" + "ImplementedError", "pragma: no " + "cover"]
REGISTRIES = ["py" + "pi.org", "python" + "hosted", "debian" + ".org", "npm" + "js"]
LARGEST = 3 << 20


def holding(expression, texts=None):
    search = re.compile(expression).search
    return sorted(name for name, text in (TEXTS if texts is None else texts).items() if search(text))


def test_there_are_files_to_look_at():
    assert {"README.md", "Makefile", "pyproject.toml", "LICENSE", ".ci/run", "pcmklog/model.py"} <= TEXTS.keys()


def test_no_path_of_a_machine_stands_in_a_file():
    here = [re.escape(f"{folder}/") for folder in {ROOT.parent, Path.home()} if len(folder.parts) > 2]
    assert holding("|".join([r"(?<![\w.])/(?:home|Users|work)/[a-z]", *here])) == []


def test_no_registry_is_named():
    assert holding("|".join(map(re.escape, REGISTRIES))) == []


def test_nothing_is_unfinished():
    code = {name: text for name, text in TEXTS.items() if name.endswith((".py", ".md", ".sql")) or name == "Makefile"}
    assert holding("|".join(rf"\b{re.escape(word)}\b" for word in UNFINISHED), code) == []


def test_no_test_module_imports_another():
    assert holding(r"(?m)^\s*(?:from|import) tests\b.*[. ]test_\w+") == []


def test_no_file_is_large():
    assert [path.name for path in TRACKED if path.stat().st_size > LARGEST] == []


@pytest.mark.parametrize("page", [name for name in TEXTS if name.endswith(".md")])
def test_the_links_of_a_page_lead_somewhere(page):
    links = re.findall(r"\]\((?!\w+:|#)([^)#\s]+)", TEXTS[page])
    assert [link for link in links if not ((ROOT / page).parent / link).exists()] == []


@pytest.mark.parametrize("page", [name for name in TEXTS if name.endswith(".md")])
def test_the_headings_that_a_page_links_to_exist(page):
    def list_anchors(path):
        headings = re.findall(r"(?m)^#+ (.*)", path.read_text("utf-8"))
        return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}

    own = ROOT / page
    links = set(re.findall(r"\]\(((?:[\w./-]+\.md)?)#([^)\s]+)", TEXTS[page]))
    anchors = {file: list_anchors(own.parent / file if file else own) for file in {file for file, _ in links}}
    assert [f"{file}#{anchor}" for file, anchor in links if anchor not in anchors[file]] == []


def test_what_is_made_here_is_ignored():
    ignored = TEXTS[".gitignore"].splitlines()
    assert {"__pycache__/", "/.venv/", "/reports/out/"} <= set(ignored)
    assert [path for path in TRACKED if {"__pycache__", ".venv"} & set(path.parts[len(ROOT.parts) :])] == []


def test_the_wheel_takes_the_data_of_the_package():
    """Hatchling leaves out what `.gitignore` names, so no data of the package may be named there."""
    assert not re.search(r"\.(toml|sql|j2|css|js|json|html)\b|messages|models|templates|assets", TEXTS[".gitignore"])
