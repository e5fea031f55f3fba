"""What is kept from one command to the next changes no result, and has nothing of a bundle."""

import os
import re
import shutil
import subprocess
import sys
import tomllib
from importlib.metadata import packages_distributions

import pytest

from pcmklog.common import packaged
from tests.support.paths import ROOT

pytestmark = pytest.mark.slow

NO_CACHES = shutil.ignore_patterns("__pycache__")
LINE = "zebra7| Nov  2 10:15:0{} okapi9 corosync[5]:   [TOTEM ] A processor failed, forming new configuration.\n"
SECRET = "zebra7| Nov  2 10:15:09 okapi9 sudo[7]: COMMAND=/usr/sbin/pcs stonith update st passwd=Tapir+4711x\n"  # noqa: S105


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    return tmp_path / "cache" / "pcmklog"


def test_a_table_is_made_again_when_its_state_changes(tmp_path, home):
    made = iter(range(9)).__next__
    assert [packaged.load_cached(tmp_path / "a.table", state, made) for state in "aabb"] == [0, 0, 1, 1]
    assert not home.exists()


@pytest.mark.usefixtures("home")
def test_what_is_derived_from_files_is_made_again_when_one_changes(tmp_path):
    made, files = iter(range(9)).__next__, [tmp_path / "a.py", tmp_path / "b.toml"]
    for file in files:
        file.touch()
    assert [packaged.derive_cached(files, ".words", made) for _ in range(2)] == [0, 0]
    files[1].write_text("word")
    assert packaged.derive_cached(files, ".words", made) == 1


def test_the_cache_of_the_user_has_what_the_package_cannot_keep(tmp_path, home):
    made, nowhere = iter(range(9)).__next__, tmp_path / "no" / "folder" / "a.table"
    assert [packaged.load_cached(nowhere, "a", made) for _ in range(2)] == [0, 0]
    (file,) = home.iterdir()
    file.write_bytes(file.read_bytes()[:-2])
    assert [packaged.load_cached(nowhere, "a", made) for _ in range(2)] == [1, 1]


def test_the_cache_of_another_user_is_neither_read_nor_written(tmp_path, home, monkeypatch):
    made, nowhere = iter(range(9)).__next__, tmp_path / "no" / "folder" / "a.table"
    packaged.load_cached(nowhere, "a", made)
    before = [file.read_bytes() for file in home.iterdir()]
    monkeypatch.setattr(os, "geteuid", lambda: os.getuid() + 1)
    assert packaged.load_cached(nowhere, "a", made) == 1
    assert [file.read_bytes() for file in home.iterdir()] == before


def test_a_cache_file_with_any_flipped_bit_is_made_anew(tmp_path, home):
    nowhere, table = tmp_path / "no" / "folder" / "a.table", {"kinds": ["node.lost", 7]}
    packaged.load_cached(nowhere, "a", table.copy)
    (file,) = home.iterdir()
    intact = file.read_bytes()
    for bit in reversed(range(8 * len(intact))):
        damaged = bytearray(intact)
        damaged[bit // 8] ^= 1 << bit % 8
        file.write_bytes(damaged)
        assert packaged.load_cached(nowhere, "a", table.copy) == table
        assert packaged.load_cached(nowhere, "a", dict) == table  # from the file again


def test_a_second_command_says_the_same_and_no_word_of_the_bundle_is_kept(tmp_path, home, run):
    shutil.copytree(ROOT / "pcmklog", tmp_path / "pcmklog", ignore=NO_CACHES)
    (tmp_path / "log").write_text("".join(map(LINE.format, range(5))) + SECRET)
    how = {"cwd": tmp_path, "env": os.environ | {"PYTHONDONTWRITEBYTECODE": "1"}}
    first, second = (run("analyze", "log", "--redact", "--format", "json", "-o", "-", **how) for _ in range(2))
    assert "MEM401" in first.stdout
    assert (second.stdout, second.stderr) == (first.stdout, "")
    assert {".table", ".catalog"} <= {file.suffix for file in home.iterdir()}
    assert not re.search(rb"(?i)zebra|okapi|tapir", b"".join(file.read_bytes() for file in home.iterdir()))


def test_damaged_caches_change_nothing_in_the_page(tmp_path, home, run):
    shutil.copytree(ROOT / "pcmklog", tmp_path / "pcmklog", ignore=NO_CACHES)
    (temporary := tmp_path / "tmp").mkdir()
    variables = {"PYTHONDONTWRITEBYTECODE": "1", "TMPDIR": str(temporary)}
    how = {"cwd": tmp_path, "env": os.environ | variables}
    arguments = ("analyze", ROOT / "sample_logs/rules/FEN601/bad", "--format", "html", "-o", "-")
    first = run(*arguments, **how)
    assert [*temporary.iterdir()] == []
    assert ".template" in {file.suffix for file in home.iterdir()}
    for file in home.iterdir():
        file.write_bytes(file.read_bytes().replace(b"<section", b"<sectiom"))
    second = run(*arguments, **how)
    assert "<section" in first.stdout
    assert (second.stdout, second.stderr) == (first.stdout, "")


@pytest.fixture(scope="module")
def installed(tmp_path_factory):
    """The package as a wheel has it, built from a fresh clone; `imports` are those of the build."""
    folder = tmp_path_factory.mktemp("installed")
    shutil.copytree(ROOT / "pcmklog", folder / "pcmklog", copy_function=shutil.copy, ignore=NO_CACHES)
    command = [sys.executable, "-B", "-Ximporttime", "-m", "tools.precompile", f"pcmklog/common/{packaged.PRECOMPILED}"]
    variables = os.environ | {"PYTHONPATH": str(ROOT), "XDG_CACHE_HOME": str(folder / "cache")}
    with (folder / "imports").open("w") as imports:
        subprocess.run(command, cwd=folder, env=variables, stderr=imports, check=True)
    return folder


def test_the_build_requires_each_library_that_precompiling_imports(installed):
    required = tomllib.loads((ROOT / "pyproject.toml").read_text())["build-system"]["requires"]
    imported = {*re.findall(r"\| +(\w+)$", (installed / "imports").read_text().partition("| site\n")[2], re.MULTILINE)}
    libraries = (imported & packages_distributions().keys()) - {"pcmklog", "markupsafe"}  # that comes with Jinja
    assert "jinja2" in libraries
    assert libraries <= {re.match(r"\w+", name)[0] for name in required}


def test_the_first_run_of_a_wheel_parses_nothing_and_compiles_only_the_matcher(installed, home, run):
    """The matcher depends on the processor, so a wheel cannot contain it."""
    arguments = ("analyze", ROOT / "sample_logs/rules/FEN601/bad", "--format", "html", "-o", "-")
    first = run(*arguments, cwd=installed, env=os.environ | {"PYTHONDONTWRITEBYTECODE": "1"})
    assert [file.suffix for file in home.glob("*")] == [".automaton"]
    assert "<section" in first.stdout
    assert first.stdout == run(*arguments).stdout


def test_an_edited_table_or_a_damaged_file_of_a_wheel_is_not_taken_from_it(installed, home):
    def read_table():
        script = "from pcmklog.common import packaged; print(packaged.table('pcmklog.rules.engine', 'causes.toml'))"
        return subprocess.check_output([sys.executable, "-B", "-c", script], cwd=installed, text=True)

    table, precompiled = (
        installed / "pcmklog/rules/engine/causes.toml",
        installed / "pcmklog/common" / packaged.PRECOMPILED,
    )
    before, intact = read_table(), {file: file.read_bytes() for file in (table, precompiled)}
    try:
        table.write_bytes(b"edited = true\n" + intact[table])
        assert "edited" in read_table()
        table.write_bytes(intact[table])
        precompiled.write_bytes(intact[precompiled].replace(b"RSC802", b"RSC902"))
        assert read_table() == before
        assert [file.suffix for file in home.iterdir()] == [".table"]
    finally:
        for file, content in intact.items():
            file.write_bytes(content)
