"""Where reports are written: a folder that is tried before the analysis, and names that no other bundle has."""

from __future__ import annotations

import html
import json
import os
import re
from collections.abc import Callable, Iterable
from itertools import count
from pathlib import Path
from typing import Any

from pcmklog.model import PcmklogError
from pcmklog.report.data.types import Report

SAME = ("name", "files", "bytes")
"""What tells one bundle from another, of the report's key `bundle`."""
BEGIN = 16_384
"""Bytes at the begin of a report in which its bundle is named."""
IN_HTML = re.compile(r'<meta name="pcmklog-bundle" content="([^"]*)">')
IN_JSON = re.compile(r'"bundle": (?={)')


def check_writable(folder: Path) -> str:
    """Return why a folder, which may not exist yet, cannot be written to, or ""."""
    there = next(path for path in (folder, *folder.absolute().parents) if path.exists() or path.is_symlink())
    if not there.is_dir():
        return f"{there} is not a folder."
    if not os.access(there, os.W_OK | os.X_OK):
        return f"{there} cannot be written to."
    return ""


def require_writable_folder(folder: Path) -> None:
    """Raise PcmklogError if no report can be written to a folder."""
    if why := check_writable(folder):
        message = f"No report can be written to {folder}: {why} Name another folder with --output."
        raise PcmklogError(message)


def choose_file_stem(
    report: Report,
    folder: Path,
    stem: str,
    suffixes: Iterable[str],
    is_input: Callable[[Path], bool] = lambda _: False,
) -> str:
    """Return the name for the files of a report; it gets a number if an input or another bundle's report has it."""
    mine, suffixes = identify_bundle(report), [*suffixes]
    names = (stem if number == 1 else f"{stem}-{number}" for number in count(1))
    return next(
        name
        for name in names
        if all((_bundle_of(folder / f"{name}.{suffix}") or mine) == mine for suffix in {*suffixes, "json", "html"})
        and not any(is_input(folder / f"{name}.{suffix}") for suffix in suffixes)
    )


def identify_bundle(report: Report) -> list[Any]:
    """Return the values that distinguish a report's bundle from other bundles."""
    return [report["bundle"].get(key) for key in SAME]


def _bundle_of(path: Path) -> list[Any] | None:
    """The identity of the bundle that an older report is about; None for no report, and where it does not say."""
    try:
        with path.open("rb") as file:
            begin = file.read(BEGIN).decode("utf-8", "replace")
        if path.suffix == ".html":
            found = IN_HTML.search(begin)
            known = json.loads(html.unescape(found[1])) if found else None
            return known if isinstance(known, list) else None
        place = IN_JSON.search(begin) if path.suffix == ".json" else None
        return identify_bundle({"bundle": json.JSONDecoder().raw_decode(begin, place.end())[0]}) if place else None
    except (OSError, ValueError):
        return None
