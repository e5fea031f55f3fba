"""Check that the binaries in a folder need nothing of the system but an old glibc."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from elftools.elf.elffile import ELFFile

GLIBC_LIBRARY = re.compile(r"lib(c|m|dl|rt|util|pthread)\.so\.\d|ld-linux.*")
GLIBC_VERSION = re.compile(r"GLIBC_(\d+)\.(\d+)")


class Binary(NamedTuple):
    """A program or shared library, and what it needs."""

    path: Path
    libraries: tuple[str, ...]
    glibc: tuple[int, int]
    """The newest version among its symbols; (0, 0) if it has none."""


def read_binaries(folder: Path) -> Iterator[Binary]:
    """Yield every ELF file below a folder."""
    for path in sorted(folder.rglob("*")):
        if path.is_symlink() or not path.is_file():
            continue
        with path.open("rb") as stream:
            if stream.read(4) != b"\x7fELF":
                continue
            elf = ELFFile(stream)
            tags = [tag for section in elf.iter_sections("SHT_DYNAMIC") for tag in section.iter_tags("DT_NEEDED")]
            versions = [
                (int(found[1]), int(found[2]))
                for section in elf.iter_sections("SHT_GNU_verneed")
                for _, needed in section.iter_versions()
                for version in needed
                if (found := GLIBC_VERSION.match(version.name))
            ]
            yield Binary(path, tuple(tag.needed for tag in tags), max(versions, default=(0, 0)))


def find_unmet_needs(folder: Path, glibc: tuple[int, int]) -> Iterator[str]:
    """Yield a sentence for each binary that would not load on a system that has only this glibc."""
    shipped = {path.name for path in folder.rglob("*.so*")}
    for binary in read_binaries(folder):
        name = binary.path.relative_to(folder)
        if binary.glibc > glibc:
            yield f"{name} needs glibc {binary.glibc[0]}.{binary.glibc[1]}."
        for library in binary.libraries:
            if library not in shipped and not GLIBC_LIBRARY.fullmatch(library):
                yield f"{name} needs {library}, which is not in the archive."
