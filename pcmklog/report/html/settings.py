"""The settings of the nodes as sheets: a file, a column for each node, what differs first."""

from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row

COLUMNS = 6
"""With more nodes than this the values stand with the nodes that have them."""

NAMES = {
    "packages": "Installed packages",
    "cib.xml": "Cluster properties (cib.xml)",
    "pacemaker.env": "Environment",
    "analysis.txt": "Packages that differ (analysis.txt)",
}
WHOLE = "the cluster"


class SettingRow(NamedTuple):
    """The value of one setting on each node, in column order; None where a node has none."""

    path: str
    differs: bool
    cells: tuple[str | None, ...]


class SettingsTable(NamedTuple):
    """The settings of one kind of file, with a column for each node or a single shared column."""

    file: str
    nodes: tuple[str, ...]
    columns: tuple[str, ...]
    lines: tuple[SettingRow, ...]

    @property
    def differing(self) -> int:
        """How many values are not the same on all nodes."""
        return sum(line.differs for line in self.lines)


def list_settings_tables(report: Report) -> list[SettingsTable]:
    """Return a table of settings for each kind of file, starting with those that differ between nodes."""
    by_file: dict[str, list[Row]] = {}
    for row in facts.get_rows(report, "settings"):
        by_file.setdefault(str(row.get("file")), []).append(row)
    found = [_sheet(file, rows) for file, rows in by_file.items()]
    return sorted(found, key=lambda sheet: not sheet.differing)


def summarize_differences(found: Sequence[SettingsTable]) -> str:
    """Return a sentence on how many settings differ between the nodes."""
    differing = sum(sheet.differing for sheet in found)
    compared = [sheet.file for sheet in found if len(sheet.nodes) > 1]
    if not compared:
        return "The bundle has these files of one node only: nothing can be compared."
    if differing:
        text = f"{wording.format_count(differing, 'value')} not the same on all nodes."
    else:
        text = f"No value differs in: {', '.join(compared)}."
    if single := [sheet.file for sheet in found if len(sheet.nodes) == 1]:
        text += f" Not compared, because the bundle has only one copy: {', '.join(single)}."
    return text


def _sheet(file: str, rows: Sequence[Row]) -> SettingsTable:
    nodes = tuple(sorted({node for row in rows for node in row.get("values") or {}}))
    wide = len(nodes) > COLUMNS
    lines = [_line(row, nodes, wide=wide) for row in rows]
    lines.sort(key=lambda line: not line.differs)
    named = tuple(node or WHOLE for node in nodes)
    return SettingsTable(NAMES.get(file, file), named, ("Values, with their nodes",) if wide else named, tuple(lines))


def _line(row: Row, nodes: Sequence[str], *, wide: bool) -> SettingRow:
    values = {str(node): str(value) for node, value in (row.get("values") or {}).items()}
    differs, path = bool(row.get("differs")), str(row.get("path"))
    if not wide:
        return SettingRow(path, differs, tuple(values.get(node) for node in nodes))
    having: dict[str, list[str]] = {}
    for node in nodes:
        having.setdefault(values.get(node, "nothing"), []).append(node or WHOLE)
    told = (f"{value} ({facts.join_names(found)})" if differs else value for value, found in having.items())
    return SettingRow(path, differs, ("; ".join(told),))
