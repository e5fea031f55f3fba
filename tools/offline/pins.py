"""Read, check and write the versions of the packages in the offline archive."""

import tomllib
from collections.abc import Iterable, Mapping
from pathlib import Path

from tools.offline.licences import Package

PINS_FILE = Path(__file__).with_name("pins.toml")
HEADER = "# The packages of the offline archive. Written by `make offline RENEW=1`.\n"

Pins = Mapping[str, Mapping[str, str]]
"""The version of each package, by group: `conda`, `wheels` and `old-cpu`."""


def read_pins(path: Path = PINS_FILE) -> Pins:
    """Read the pinned versions."""
    return tomllib.loads(path.read_text("utf-8"))


def write_pins(pins: Pins, path: Path = PINS_FILE) -> None:
    """Write the versions, sorted so that a renewal gives a short diff."""
    tables = [
        f"[{group}]\n" + "".join(f'"{name}" = "{version}"\n' for name, version in sorted(versions.items()))
        for group, versions in pins.items()
    ]
    path.write_text("\n".join([HEADER, *tables]), "utf-8")


def list_requirements(pins: Pins, group: str) -> list[str]:
    """Return the pins of a group in the form that both pip and micromamba take."""
    return [f"{name}=={version}" for name, version in pins.get(group, {}).items()]


def collect_versions(groups: Mapping[str, Iterable[Package]]) -> Pins:
    """Return the versions of the installed packages, except pcmklog's own."""
    return {
        group: {package.name.lower(): package.version for package in packages if package.name != "pcmklog"}
        for group, packages in groups.items()
    }


def check_pinned(installed: Pins, pins: Pins) -> None:
    """Raise ValueError if a package, such as a new dependency, was installed in a version that is not pinned."""
    unpinned = [
        f"{name} {version}"
        for group, versions in installed.items()
        for name, version in versions.items()
        if pins.get(group, {}).get(name) != version
    ]
    if unpinned:
        raise ValueError(f"Not pinned: {', '.join(unpinned)}. Run `make offline RENEW=1`.")
