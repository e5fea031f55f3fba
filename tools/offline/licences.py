"""Collect the licences of the conda packages and wheels in an environment."""

import json
import re
import shutil
from collections.abc import Iterable, Iterator
from importlib.metadata import Distribution, distributions
from pathlib import Path
from typing import NamedTuple

LICENCE_FILE = re.compile(r"(?i)licen[cs]e|copying|notice")
CODE_SUFFIXES = {".py", ".pyc", ".pyi"}
MAX_NAME_LENGTH = 80
"""Some wheels have the whole text in the field that should name the licence."""


class Package(NamedTuple):
    """A package, the name of its licence, and the texts by their path in it."""

    name: str
    version: str
    licence: str
    texts: dict[str, Path]


def list_conda_packages(prefix: Path) -> Iterator[Package]:
    """Yield the conda packages of an environment; most of their texts are in the package cache only."""
    for path in sorted((prefix / "conda-meta").glob("*.json")):
        record = json.loads(path.read_text("utf-8"))
        folder = Path(record["link"]["source"], "info", "licenses")
        texts = {str(text.relative_to(folder)): text for text in folder.rglob("*") if text.is_file()}
        texts |= {Path(name).name: prefix / name for name in record["files"] if name.startswith("share/licenses/")}
        yield Package(record["name"], record["version"], record.get("license", ""), texts)


def list_wheels(site_packages: Path) -> Iterator[Package]:
    """Yield the installed wheels, with the texts of what they bundle too."""
    for wheel in distributions(path=[str(site_packages)]):
        texts = {
            str(file): Path(str(file.locate()))
            for file in wheel.files or ()
            if LICENCE_FILE.search(str(file)) and file.suffix not in CODE_SUFFIXES and ".." not in file.parts
        }
        yield Package(wheel.name, wheel.version, _name_licence(wheel), texts)


def _name_licence(wheel: Distribution) -> str:
    stated = wheel.metadata.get("License-Expression") or wheel.metadata.get("License") or ""
    if stated and len(stated) <= MAX_NAME_LENGTH:
        return stated
    classifiers = wheel.metadata.get_all("Classifier") or ()
    return ", ".join(one.rpartition(" :: ")[2] for one in classifiers if one.startswith("License ::"))


def write_licences(packages: Iterable[Package], folder: Path) -> None:
    """Write CONTENTS.txt and a folder of texts for each package; ValueError for a package without any licence."""
    rows = []
    for package in sorted(packages, key=lambda one: one.name.lower()):
        if not package.licence and not package.texts:
            raise ValueError(f"{package.name} {package.version} states no licence.")
        for name, text in package.texts.items():
            target = folder / package.name / name
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(text, target)
        remark = "" if package.texts else " (the package has no text)"
        rows.append(f"{package.name:20} {package.version:14} {package.licence or 'see its text'}{remark}\n")
    folder.mkdir(exist_ok=True)
    (folder / "CONTENTS.txt").write_text("".join(rows), "utf-8")
