"""What LINSTOR knows of nodes, resources and volumes: `linstor node list`, `resource list` and `volume list`.

    ResourceName | Node | Port | Usage  | Conns           |    State | CreatedOn
    r0           | db1  | 7000 | InUse  | StandAlone(db2) | UpToDate | 2026-01-07 09:17:50

Columns are found by their heading; where it was left out, by what is in the cells.

Source: linstor_client/commands/node_cmds.py, rsc_cmds.py and vlm_cmds.py of linstor-client.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine

TOOL = "linstor"
HOLDS = ()
EDGE = "(?:\\||\u250a|\u2502)"  # as text, and drawn
CELL = rf"[ \t]*{EDGE}[ \t]*"
EDGES = compile_lazily(EDGE)
BEGINS = compile_lazily(
    rf"(?:{CELL}|[ \t]*)(?:ResourceName{CELL}Node|Node{CELL}(?:NodeType|Resource)|Resource{CELL}Node){CELL}"
)
ALONE = compile_lazily(
    rf"(?:{CELL}|[ \t]*)[\w.-]+{CELL}"
    rf"(?:(?:COMBINED|SATELLITE){CELL}|[\w.-]+{CELL}(?:[^/\n]*{EDGE}[ \t]*)?(?:InUse|Unused){CELL})"
)
CONNECTION = compile_lazily(r"(?P<state>[A-Z]\w+)\((?P<peers>[^)]*)\)")
TYPES = ("COMBINED", "SATELLITE", "CONTROLLER", "AUXILIARY")
DISKS = (
    "UpToDate", "Diskless", "TieBreaker", "Inconsistent", "Outdated", "Failed", "DUnknown", "Unknown", "Error",
    "Created", "Consistent", "SyncTarget",
)  # fmt: skip
COLUMNS = {"resourcename": "resource", "nodetype": "type", "storagepool": "pool"}
BEHIND = ("Inconsistent", "Outdated")
WITHOUT = "DfltDisklessStorPool"  # volumes there have no disk on purpose
Row = Mapping[str, str]


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse LINSTOR's lists into one fact for each node, or for each copy of a resource."""
    found = Snapshot(TOOL, lines[0].number)
    rows = [*_rows(lines)]
    copies = Counter(row.get("resource") for _, row in rows)
    complete = {row.get("resource") for _, row in rows if row["state"].startswith("UpToDate")}
    for number, row in rows:
        said = ", ".join(part for part in (row.get("conns"), row["state"]) if part)
        if "type" in row:
            state = "online" if row["state"].lower().startswith(("online", "connected")) else "offline"
            found.add(number, "satellite", row["node"], state, said=said)
        else:
            name = row["resource"]
            state = _state(row, alone=copies[name] > 1 and name not in complete)
            found.add(number, "replica", name, state, said=said, node=row["node"], reason=" ".join(_apart(row)))
    return found if found.facts else None


def _apart(row: Row) -> dict[str, str]:
    """The nodes to which this copy is not connected, with the states of the connections."""
    return {
        peer.strip(): one["state"]
        for one in CONNECTION.finditer(row.get("conns", ""))
        for peer in one["peers"].split(",")
    }


def _state(row: Row, *, alone: bool) -> str:
    """One word for a copy; `alone` is whether no other one is complete."""
    disk, connections = row["state"], _apart(row).values()
    if disk.startswith(("Failed", "Error")) or (disk.startswith("Diskless") and row.get("pool", WITHOUT) != WITHOUT):
        return "no disk"
    if connections:
        return "standalone" if "StandAlone" in connections else "cut off"
    if disk.startswith(BEHIND) and "(" not in disk:  # else it is being synchronised
        return "no data" if alone else "behind"
    return "connected"


def _rows(lines: Sequence[TextLine]) -> Iterator[tuple[int, Row]]:
    names: list[str] = []
    for line in lines:
        cells = [cell.strip() for cell in EDGES.split(line.text.strip().strip("|\u250a\u2502"))]
        if BEGINS.match(line.text):
            names = [COLUMNS.get(cell.lower(), cell.lower()) for cell in cells]
        elif len(cells) > 3 and cells[0]:
            row = dict(zip(names, cells, strict=True)) if len(names) == len(cells) else _guessed(cells)
            if row.get("node") and "state" in row:
                yield line.number, row


def _guessed(cells: Sequence[str]) -> Row:
    """The row of a table without its heading."""
    if cells[1] in TYPES:
        return {"node": cells[0], "type": cells[1], "state": cells[-1]}
    if any(cell.startswith("/dev/") for cell in cells):
        return {}  # releases differ in whether the node or the resource comes first
    state = next((cell for cell in reversed(cells[2:]) if cell.startswith(DISKS)), "")
    connections = next((cell for cell in cells[2:] if CONNECTION.match(cell) and cell != state), "")
    return {"resource": cells[0], "node": cells[1], "conns": connections, "state": state} if state else {}
