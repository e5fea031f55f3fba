"""The checks and the launcher of the offline archive; `make offline` itself tries the whole archive on a sample."""

import json
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from tests.support.paths import ROOT
from tools.offline.licences import Package, list_conda_packages, list_wheels, write_licences
from tools.offline.pins import check_pinned, collect_versions, list_requirements, read_pins, write_pins
from tools.offline.symbols import find_unmet_needs

linux_only = pytest.mark.skipif(sys.platform != "linux", reason="the archive is for Linux")


@linux_only
def test_a_binary_for_a_newer_glibc_is_named(tmp_path):
    shutil.copy("/bin/sh", tmp_path / "program")
    (tmp_path / "text").write_text("no binary")
    assert [text for text in find_unmet_needs(tmp_path, (2, 0)) if text.startswith("program needs glibc 2.")]
    assert not [text for text in find_unmet_needs(tmp_path, (2, 999)) if "glibc" in text]


@linux_only
def test_a_library_that_is_neither_glibc_nor_in_the_archive_is_named(tmp_path):
    pydantic_core = pytest.importorskip("pydantic_core")  # written in Rust, so it needs libgcc
    (library,) = (ROOT / pydantic_core.__file__).parent.glob("*.so")
    shutil.copy(library, tmp_path / "module.so")
    unmet = "module.so needs libgcc_s.so.1, which is not in the archive."
    assert list(find_unmet_needs(tmp_path, (2, 999))) == [unmet]
    (tmp_path / "libgcc_s.so.1").touch()
    assert list(find_unmet_needs(tmp_path, (2, 999))) == []


def test_the_licences_of_conda_packages_and_wheels_are_collected(tmp_path):
    files = {
        "cache/info/licenses/COPYING": "text of zlib",
        "env/conda-meta/zlib-1-0.json": json.dumps(
            {"name": "zlib", "version": "1", "license": "Zlib", "files": [], "link": {"source": f"{tmp_path}/cache"}}
        ),
        "site/six-2.dist-info/METADATA": "Name: six\nVersion: 2\nClassifier: License :: OSI Approved :: MIT License\n",
        "site/six-2.dist-info/RECORD": "six/LICENSE.txt,,\nsix/license.py,,\n",
        "site/six/LICENSE.txt": "text of six",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    out = tmp_path / "licences"
    write_licences([*list_conda_packages(tmp_path / "env"), *list_wheels(tmp_path / "site")], out)
    assert (out / "CONTENTS.txt").read_text().split() == ["six", "2", "MIT", "License", "zlib", "1", "Zlib"]
    assert (out / "six/six/LICENSE.txt").read_text() == "text of six"
    assert (out / "zlib/COPYING").read_text() == "text of zlib"


def test_a_package_without_a_licence_ends_the_build(tmp_path):
    with pytest.raises(ValueError, match="odd 1 states no licence"):
        write_licences([Package("odd", "1", "", {})], tmp_path)


def test_the_pins_meet_the_requirements_of_the_project() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]
    groups = {"wheels": project["dependencies"], "old-cpu": project["optional-dependencies"]["old-cpu"]}
    for group, requirements in groups.items():
        pinned = {canonicalize_name(name): version for name, version in read_pins()[group].items()}
        for requirement in map(Requirement, requirements):
            assert pinned[canonicalize_name(requirement.name)] in requirement.specifier, requirement


def test_renewed_pins_have_every_package_but_ours(tmp_path: Path) -> None:
    installed = collect_versions({"wheels": [Package("Ruamel.yaml", "1.0", "", {}), Package("pcmklog", "9", "", {})]})
    write_pins(installed, tmp_path / "pins.toml")
    pins = read_pins(tmp_path / "pins.toml")
    check_pinned(installed, pins)
    assert list_requirements(pins, "wheels") == ["ruamel.yaml==1.0"]


def test_a_package_that_is_not_pinned_ends_the_build() -> None:
    with pytest.raises(ValueError, match=r"Not pinned: six 2, new 1\."):
        check_pinned({"wheels": {"six": "2", "new": "1", "rich": "3"}}, {"wheels": {"six": "1", "rich": "3"}})


@linux_only
def test_the_launcher_finds_its_python_through_a_link_and_ignores_the_current_folder(tmp_path):
    home = tmp_path / "with space"
    (home / "python/bin").mkdir(parents=True)
    shutil.copy(ROOT / "tools/offline/pcmklog", home)
    (home / "python/bin/python3").write_text(f'#!/bin/sh\nexec "{sys.executable}" "$@"\n')
    (home / "python/bin/python3").chmod(0o755)
    (tmp_path / "link").symlink_to(home / "pcmklog")
    (tmp_path / "pcmklog.py").write_text("print('of the bundle')")
    done = subprocess.run([tmp_path / "link", "--version"], cwd=tmp_path, capture_output=True, text=True, check=True)
    assert done.stdout.startswith("pcmklog ")
