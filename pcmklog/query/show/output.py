"""Write the answers of `pcmklog show` for a terminal and as JSON, in pieces, since a log can be large."""

import json
from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Any

from pcmklog.query.show.types import (
    BundleFile,
    ConfigurationListing,
    DiffLine,
    FileComparison,
    FileList,
    FileText,
    Shown,
)
from pcmklog.report.wording import escape_controls, escape_json_controls, flatten_text, format_count, format_size
from pcmklog.words import listing

PIECE_LINES = 500
REMARKS = {
    "hidden": "\\ The difference is in what is hidden.",
    "own": "\\ The difference is each node's own name or address.",
}


def render_text(shown: Shown) -> Iterator[str]:
    """Yield the text for a terminal or pager."""
    if isinstance(shown, FileList):
        return _join_lines(_format_list(shown.files))
    if isinstance(shown, ConfigurationListing):
        return _join_lines(_format_configuration(shown))
    return _join_lines(_format_text(shown) if isinstance(shown, FileText) else _format_comparison(shown))


def render_json(shown: Shown) -> Iterator[str]:
    """Yield one JSON object with the fields of the value."""
    if not isinstance(shown, FileText):
        return _join_lines(iter([_dump(shown, indent=1)]))
    return _join_lines(_dump_text(shown))


def _join_lines(lines: Iterator[str]) -> Iterator[str]:
    while piece := [*islice(lines, PIECE_LINES)]:
        yield "\n".join(piece) + "\n"


def _format_list(files: Sequence[BundleFile]) -> Iterator[str]:
    rows = [("node", "kind", "lines", "size", "file")]
    for file in files:
        name = f"{file.path} -> {file.link_to}" if file.link_to else file.path
        count = f"{file.lines:,}" if file.lines or not file.bytes else "-"
        rows.append((flatten_text(file.node or "-"), file.kind, count, format_size(file.bytes), name))
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for node, kind, count, size, name in rows:
        yield escape_controls(
            f"{node:{widths[0]}}  {kind:{widths[1]}}  {count:>{widths[2]}}  {size:>{widths[3]}}  {name}"
        )


def _format_text(text: FileText) -> Iterator[str]:
    file = text.file
    facts = (file.node, file.kind, format_count(file.lines, "line"), file.link_to and f"link to {file.link_to}")
    yield flatten_text(f"{file.path} ({', '.join(filter(None, facts))})")
    width, expected = len(str(file.first_line + file.lines - 1)), None
    for line in text.lines:
        if expected not in (None, line.number):
            yield "  ..."
        yield f"{'>' if line.is_cited else ' '} {line.number:{width}}  {escape_controls(line.text)}"
        expected = line.number + 1
    yield from map(flatten_text, text.notes)


def _format_configuration(configuration: ConfigurationListing) -> Iterator[str]:
    yield from map(flatten_text, (*configuration.notes, f"From {configuration.path}"))
    yield ""
    yield from map(escape_controls, configuration.lines)


def _format_comparison(comparison: FileComparison) -> Iterator[str]:
    first, *others = comparison.versions
    if others:
        groups = "; ".join(listing(version.nodes) for version in comparison.versions)
        yield flatten_text(f"The file has {len(comparison.versions)} versions: {groups}.")
    elif len(first.nodes) > 1:
        yield flatten_text(f"The file is the same on {listing(first.nodes)}: {first.file.path}")
    else:
        yield flatten_text(f"There is only the copy of {first.nodes[0]}: {first.file.path}")
    if comparison.missing:
        yield flatten_text(f"The bundle has no copy from {listing(comparison.missing)}.")
    for version in (version for version in others if version.hunks):
        yield ""
        for sign, side in (("---", first), ("+++", version)):
            yield flatten_text(f"{sign} {side.file.path} ({', '.join(side.nodes)})")
        for hunk in version.hunks:
            yield from _format_hunk(hunk)
    yield from map(flatten_text, comparison.notes)


def _format_hunk(hunk: Sequence[DiffLine]) -> Iterator[str]:
    old = [line.old_number for line in hunk if line.old_number]
    new = [line.new_number for line in hunk if line.new_number]
    spans = (f"{sign}{numbers[0]},{len(numbers)}" for sign, numbers in (("-", old), ("+", new)) if numbers)
    yield f"@@ {' '.join(spans)} @@"
    for line in hunk:
        yield line.sign + escape_controls(line.text)
        if line.remark and line.sign == "+":
            yield REMARKS[line.remark]


def _dump_text(text: FileText) -> Iterator[str]:
    yield f'{{"file": {_dump(text.file)}, "notes": {_dump(text.notes)}, "lines": ['
    for place, line in enumerate(text.lines):
        yield f"{',' if place else ' '}{_dump(line)}"
    yield "]}"


def _dump(value: object, indent: int | None = None) -> str:
    return escape_json_controls(json.dumps(_convert(value), indent=indent, ensure_ascii=False))


def _convert(value: Any) -> Any:
    if not isinstance(value, tuple):
        return value
    items = [*map(_convert, value)]
    return dict(zip(value._fields, items, strict=True)) if hasattr(value, "_fields") else items
