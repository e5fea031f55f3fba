"""The attributes of SAP HANA's system replication: `SAPHanaSR-showAttr`, as tables and with `--format=script`.

    Hosts clone_state roles                            score     site sync_state
    ----------------------------------------------------------------------------
    db2   DEMOTED     4:S:master1:master:worker:master -INFINITY WEST SFAIL
    Site/WEST/srHook="SFAIL"

The tool shortens the names; the facts have those of the CIB, and `hana_<sid>_score` for the promotion score.

Sources: SUSE/SAPHanaSR 9ca24b18, tools/saphana_sr_tools.py; its branch maintenance-classic and SUSE/SAPHanaSR-ScaleOut
a86cb1e, test/SAPHanaSRTools.pm.
"""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine, find_time

TOOL = "SAPHanaSR-showAttr"
HOLDS = ()
UNKNOWN_SID = "sid"
CLONE_STATE = r"PROMOTED|DEMOTED|UNDEFINED|WAITING\w*"
SYNC_STATE = r"SOK|SFAIL|SWAIT|SREG|SNA|PRIM|DR"
HEADER = (
    r"[ \t]*(?P<table>Global(?= +(?:cib-|dcid|maintenance +prim|prim +sec))|Sites?(?= .*\b(?:lss|srHook|srPoll)\b)"
    r"|Hosts?(?= .*\b(?:clone_state|sync_state|lpa_\w{3}_lpt|vhost)\b)) [\w *-]+$"
)
PATH = (
    r"[ \t]*(?:[\dT:-]+ )?(?P<area>Global|Resource|Sites?|Hosts?)/(?P<owner>[\w.-]+)/(?P<column>[\w-]+)="
    r'"(?P<value>[^"]*)"'
)
BEGINS = compile_lazily(f"{HEADER}|{PATH}")
ALONE = compile_lazily(rf"[ \t]*[\w.-]+ +(?:{CLONE_STATE}) .*\b\d:[PSN]:\w*:")  # a row that `grep` picked
RULE = compile_lazily(r"\s*-+\s*$")
WORD = compile_lazily(r"\S+")
NAME = compile_lazily(r"\w[\w.-]*")
SID = compile_lazily(r"[A-Z][A-Z0-9]{2}")
LPT = compile_lazily(r"lpa_(\w{3})_lpt")
SHAPES = {
    "clone_state": CLONE_STATE, "roles": r"[\w?-]*(?::[\w?-]*){3,5}", "score": r"-?(?:\d+|INFINITY)",
    "sync_state": SYNC_STATE, "srHook": SYNC_STATE, "srPoll": SYNC_STATE, "node_state": r"online|offline|\d+",
    "lpt": r"-?\d+", "lss": r"\d+", "srr": r"[PSND-]", "standby": r"on|off", "maintenance": r"true|false|on|off",
    "is-managed": r"true|false", "is_managed": r"true|false",
    "sra": r"[TRF-]", "sid": SID.pattern, "site": NAME.pattern,
}  # fmt: skip
"""The columns that are read, with what their values look like."""
NOT_MANAGED = (("maintenance", "true"), ("maintenance", "on"), ("is-managed", "false"), ("is_managed", "false"))
DISTINCT = {
    "clone_state": CLONE_STATE,
    "roles": SHAPES["roles"],
    "sync_state": SYNC_STATE,
    "score": r"-(?:\d+|INFINITY)",
    "node_state": "online|offline",
}
"""The columns of a host whose values no other column has."""


class _Cell(NamedTuple):
    """A value of a host, a site or the whole system; `area` is the first letter of its table."""

    line: int
    area: str
    owner: str
    column: str
    value: str


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse the output into one fact for each attribute that bears on a takeover."""
    cells = [*_read_cells([line for line in lines if line.text.strip()])]
    found = Snapshot(TOOL, lines[0].number)
    sid = next(filter(None, map(_find_sid, cells)), UNKNOWN_SID).lower()
    for cell in cells:
        if cell.column == "cib-time" and (time := find_time(cell.value)):
            found.at = time._replace(zone=0) if cell.value[:1].isdigit() else time  # SAPHanaSR-angi prints UTC
        elif (cell.area, cell.column, cell.value) == ("G", "maintenance", "true"):
            found.add(cell.line, "warning", "maintenance mode", "on", said="maintenance true")
        elif cell.area == "R":
            if (cell.column, cell.value) in NOT_MANAGED:
                found.add(cell.line, "clone", cell.owner, "unmanaged", said=f"{cell.column} {cell.value}")
        elif cell.column != "sid" and _fits(cell.column, cell.value):
            node = cell.owner if cell.area == "H" else ""
            found.add(cell.line, "attribute", _name_attribute(sid, cell), "set", said=cell.value, node=node)
    return found if found.facts else None


def _find_sid(cell: _Cell) -> str:
    if lpt := LPT.fullmatch(cell.column):
        return lpt[1]
    name = cell.value if cell.column == "sid" else cell.owner  # scale-out has it in place of the word `global`
    return name if cell.area == "G" and SID.fullmatch(name) else ""


def _name_attribute(sid: str, cell: _Cell) -> str:
    if cell.area == "H":
        return cell.column if LPT.fullmatch(cell.column) else f"hana_{sid}_{cell.column}"
    return f"hana_{sid}_site_{cell.column}_{cell.owner}" if cell.area == "S" else f"hana_{sid}_glob_{cell.column}"


def _get_shape(column: str) -> str | None:
    return SHAPES.get("lpt" if LPT.fullmatch(column) else column)


def _fits(column: str, value: str) -> bool:
    return (shape := _get_shape(column)) is not None and re.fullmatch(shape, value) is not None


def _read_cells(lines: Sequence[TextLine]) -> Iterator[_Cell]:
    area, header, is_wrapped, at = "H", "", False, 0
    while at < len(lines):
        line, start = lines[at], BEGINS.match(lines[at].text)
        at += 1
        if start and start["area"]:
            yield _Cell(line.number, start["area"][0], start["owner"], start["column"], start["value"])
        elif start:
            more = next((n for n, one in enumerate(lines[at : at + 3]) if RULE.match(one.text)), 0)
            more *= not any(re.search(CLONE_STATE, one.text) for one in lines[at : at + more])
            area, is_wrapped = start["table"][0], more > 0
            header = " ".join(one.text for one in lines[at - 1 : at + more])
            at += more
        elif line.text.split()[0] == "Resource":
            area, header, is_wrapped = "R", line.text, False
        elif not RULE.match(line.text) and (header or ALONE.match(line.text)):
            row = line.text
            while is_wrapped and at < len(lines) and _continues(header, row, lines[at].text):
                row, at = f"{row} {lines[at].text}", at + 1
            owner = row.split()[0]
            values = _split_row(area, header, row) if NAME.fullmatch(owner) else {}
            yield from (_Cell(line.number, area, owner, column, value) for column, value in values.items())


def _continues(header: str, row: str, text: str) -> bool:
    """Return whether a line is the rest of a row that was wrapped."""
    is_row = re.match(rf"\s*\S+\s+(?:{CLONE_STATE})\b", text) or BEGINS.match(text)
    return not is_row and len(row.split()) + len(text.split()) <= len(header.split())


def _split_row(area: str, header: str, row: str) -> dict[str, str]:
    """Return the values of a row by column: by their places, else by their order, else by their looks.

    Cells may be empty, and a web page may have dropped the blanks that tell which.
    """
    starts = {word.start(): word[0].lstrip("*") for word in WORD.finditer(header)}
    names, words = [*starts.values()], row.split()
    edges = [*starts, max(len(row), len(header))]
    placed = {name: row[edges[n] : edges[n + 1]].strip() for n, name in enumerate(names)}
    is_aligned = all(not row[edge - 1 : edge].strip() for edge in edges[1:-1])
    counted = dict(zip(names, words, strict=True)) if len(names) == len(words) else {}
    for values in (placed if is_aligned else {}, counted):
        read_ones = {name: value for name, value in values.items() if value and _get_shape(name)}
        fit = all(value == "-" or _fits(name, value) for name, value in read_ones.items())
        if fit and (read_ones.keys() - {"site"} or (area == "G" and (words[0] == "global" or SID.fullmatch(words[0])))):
            return {name: value for name, value in values.items() if value}
    if area != "H" or not any(re.fullmatch(CLONE_STATE, word) for word in words[1:2]):
        return {}
    return {name: word for name, shape in DISTINCT.items() for word in words[1:] if re.fullmatch(shape, word)}
