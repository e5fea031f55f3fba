"""The fingerprints of a saved database follow the package as it is today."""

import re

from pcmklog.database.fingerprints import AFTERWARDS, DERIVING, JUDGING, MIXED
from tests.support.paths import ROOT

PACKAGE = ROOT / "pcmklog"
IMPORT = re.compile(r"^\s*from pcmklog((?:\.\w+)*) import (\([^)]*\)|.*)", re.MULTILINE)


def part(path):
    """The name under which the fingerprints list a file."""
    names = path.relative_to(PACKAGE).parts
    return "/".join(names[: 2 if names[0] in MIXED else 1]).removesuffix(".py")


def test_every_listed_path_exists():
    assert [name for name in AFTERWARDS | DERIVING | JUDGING if not (PACKAGE / name).exists()] == []


def test_code_that_makes_tables_imports_nothing_that_the_fingerprints_leave_out():
    left_out = {name.removesuffix(".py") for name in AFTERWARDS - JUDGING}
    imported = {
        part(PACKAGE.joinpath(*module.split("."), name))
        for file in PACKAGE.rglob("*.py")
        if part(file) not in left_out
        for module, names in IMPORT.findall(file.read_text("utf-8"))
        for name in re.findall(r"\w+", names)
    }
    assert "model" in imported
    assert imported & left_out <= {"database/atomic_write"}  # for temporary folders
