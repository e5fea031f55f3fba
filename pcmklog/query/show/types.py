"""What `pcmklog.analyze.show` returns.  Names and texts in it are already without secrets."""

from collections.abc import Iterator
from typing import Literal, NamedTuple

CONFIGURATION = "config"
"""The word that stands in the place of a file to ask for a `ConfigurationListing`."""
Sign = Literal[" ", "-", "+"]
Remark = Literal["", "hidden", "own"]


class BundleFile(NamedTuple):
    """A file by the name that reports cite.  `lines` counts those whose text was stored, from number `first_line`."""

    path: str
    node: str | None
    kind: str
    lines: int
    bytes: int
    first_line: int = 1
    link_to: str | None = None


class FileList(NamedTuple):
    """All files of a bundle, by node and path."""

    files: tuple[BundleFile, ...]


class NumberedLine(NamedTuple):
    """A line of a file."""

    number: int
    text: str
    is_cited: bool


class FileText(NamedTuple):
    """Lines of one file, which are read while they are iterated over; `notes` say what is hidden or missing."""

    file: BundleFile
    lines: Iterator[NumberedLine]
    notes: tuple[str, ...]


class DiffLine(NamedTuple):
    """A line that both versions have, only the first (`-`) or only the other (`+`), with its number in each.

    `remark` is `hidden` if it differs from its counterpart only in what is not shown, and `own` if only in a name,
    address or id of the node.
    """

    sign: Sign
    old_number: int | None
    new_number: int | None
    text: str
    remark: Remark = ""


class FileVersion(NamedTuple):
    """The nodes whose copies are equal, the first of these copies, and how it differs from the first version."""

    nodes: tuple[str, ...]
    file: BundleFile
    hunks: tuple[tuple[DiffLine, ...], ...]


class FileComparison(NamedTuple):
    """The versions of a file, that of the most nodes first, and the nodes of which the bundle has no copy."""

    versions: tuple[FileVersion, ...]
    missing: tuple[str, ...]
    notes: tuple[str, ...]


class ConfigurationListing(NamedTuple):
    """The configuration in the CIB at `path`; `fit` and `notes` say how well it stands for the time asked for."""

    path: str
    version: str | None
    fit: str
    notes: tuple[str, ...]
    lines: tuple[str, ...]


Shown = FileList | FileText | FileComparison | ConfigurationListing
