"""What is kept from one command to the next changes no result, and has nothing of a bundle."""

import os
import re
import shutil
import sys

import pytest

from pcmklog import expressions, methods, packaged
from pcmklog.parsers import formats
from pcmklog.reading.catalog import Catalog
from tests.support.paths import ROOT

LINE = "zebra7| Nov  2 10:15:0{} okapi9 corosync[5]:   [TOTEM ] A processor failed, forming new configuration.\n"
SECRET = "zebra7| Nov  2 10:15:09 okapi9 sudo[7]: COMMAND=/usr/sbin/pcs stonith update st passwd=Tapir+4711x\n"  # noqa: S105


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    return tmp_path / "cache" / "pcmklog"


def test_a_table_is_made_again_when_its_state_changes(tmp_path, home):
    made = iter(range(9)).__next__
    assert [packaged.remembered(tmp_path / "a.table", state, made) for state in "aabb"] == [0, 0, 1, 1]
    assert not home.exists()


def test_the_cache_of_the_user_has_what_the_package_cannot_keep(tmp_path, home):
    made, nowhere = iter(range(9)).__next__, tmp_path / "no" / "folder" / "a.table"
    assert [packaged.remembered(nowhere, "a", made) for _ in range(2)] == [0, 0]
    (file,) = home.iterdir()
    file.write_bytes(file.read_bytes()[:-2])
    assert [packaged.remembered(nowhere, "a", made) for _ in range(2)] == [1, 1]


def test_the_cache_of_another_user_is_neither_read_nor_written(tmp_path, home, monkeypatch):
    made, nowhere = iter(range(9)).__next__, tmp_path / "no" / "folder" / "a.table"
    packaged.remembered(nowhere, "a", made)
    before = [file.read_bytes() for file in home.iterdir()]
    monkeypatch.setattr(os, "geteuid", lambda: os.getuid() + 1)
    assert packaged.remembered(nowhere, "a", made) == 1
    assert [file.read_bytes() for file in home.iterdir()] == before


@pytest.mark.usefixtures("home")
def test_kept_expressions_are_those_that_python_compiles(tmp_path, monkeypatch):
    wanted = [re.compile("(?i)(?P<a>\u00e4+)(b)"), *(form.HEADER for form in formats())]
    wanted += [template.pattern for template in Catalog.load().templates[::40]]
    first = expressions.Kept(tmp_path / "a.programs")
    with monkeypatch.context() as patch:
        patch.setattr(first.compiler, "compile", first.compile)
        re.purge()
        assert [expressions.constant(one.pattern, one.flags) for one in wanted] == wanted
    first.save()
    with monkeypatch.context() as patch:
        patch.delattr(first.compiler, "_code")  # nothing can be compiled now
        second = expressions.Kept(tmp_path / "a.programs")
        found = [second.compile(one.pattern, one.flags) for one in wanted]
    assert [(one, one.groups, one.groupindex) for one in found] == [(one, one.groups, one.groupindex) for one in wanted]
    assert found[0].match("\u00c4B").groupdict() == {"a": "\u00c4"}


def test_a_second_command_says_the_same_and_no_word_of_the_bundle_is_kept(tmp_path, home, run):
    shutil.copytree(ROOT / "pcmklog", tmp_path / "pcmklog", ignore=shutil.ignore_patterns("__pycache__"))
    (tmp_path / "log").write_text("".join(map(LINE.format, range(5))) + SECRET)
    how = {"cwd": tmp_path, "env": os.environ | {"PYTHONDONTWRITEBYTECODE": "1"}}
    first, second = (run("analyze", "log", "--redact", "--format", "json", "-o", "-", **how) for _ in range(2))
    assert "MEM401" in first.stdout
    assert (second.stdout, second.stderr) == (first.stdout, "")
    assert {".programs", ".methods"} <= {file.suffix for file in home.iterdir()}
    assert not re.search(rb"(?i)zebra|okapi|tapir", b"".join(file.read_bytes() for file in home.iterdir()))


@pytest.mark.usefixtures("home")
def test_kept_methods_are_those_that_python_compiles(tmp_path, monkeypatch):
    asked = "lambda a, b: (b, a)", "<string>", "eval"
    first = methods.Kept(tmp_path / "a.methods")
    first.compile(*asked)
    first.save()
    monkeypatch.setattr(methods, "compile", None, raising=False)  # nothing can be compiled now
    assert methods.Kept(tmp_path / "a.methods").compile(*asked) == compile(*asked)
