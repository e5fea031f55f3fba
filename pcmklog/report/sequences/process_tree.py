"""The daemons of a node as a tree for the eye: children beneath their parent, incarnations behind each other."""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.facts import Row
from pcmklog.words import natural

WELL = frozenset({"running", "stopped"})
MOST = 60
"""Processes of one node that are drawn; of more, those that did not end well stay."""

OPEN = 6
"""Nodes whose processes stand open."""

ENDS = {
    "running": "running at the end of the log",
    "stopped": "stopped cleanly",
    "exited": "exited",
    "refused": "refused to start",
    "failed": "failed to start",
    "lost": "ended without a log message",
    "unknown": "end not known",
}


class ProcessBranch(NamedTuple):
    """A process, how it ended, and its children; `again` is set if it replaced an earlier run."""

    process: Row
    end: str
    well: bool
    again: bool
    children: tuple[ProcessBranch, ...]


class ProcessTree(NamedTuple):
    """The processes of a node, and how many were left out."""

    node: str
    branches: tuple[ProcessBranch, ...]
    left_out: int

    @property
    def well(self) -> bool:
        """Whether every process ended as it should, or runs."""
        return all(map(_all_well, self.branches))


def build_process_trees(report: Row, most: int = MOST) -> list[ProcessTree]:
    """Build the process tree of each node."""
    by_node: dict[str, list[Row]] = {}
    for row in facts.get_rows(report, "processes"):
        by_node.setdefault(str(row.get("node")), []).append(row)
    named = sorted(by_node.items(), key=lambda item: natural(item[0]))
    return [ProcessTree(node, _tree(_most(rows, most)), max(0, len(rows) - most)) for node, rows in named]


def split_visible_trees(found: Sequence[ProcessTree]) -> tuple[list[ProcessTree], list[ProcessTree]]:
    """Split process trees into visible and collapsed ones, preferring to show those with a failed process."""
    if len(found) <= OPEN:
        return [*found], []
    chosen = {tree.node for tree in sorted(found, key=lambda tree: tree.well)[:OPEN]}
    return [tree for tree in found if tree.node in chosen], [tree for tree in found if tree.node not in chosen]


def _all_well(branch: ProcessBranch) -> bool:
    return branch.well and all(map(_all_well, branch.children))


def _most(rows: Sequence[Row], most: int) -> list[Row]:
    if len(rows) <= most:
        return list(rows)
    order = sorted(range(len(rows)), key=lambda place: rows[place].get("how") in WELL)
    return [rows[place] for place in sorted(order[:most])]


def _tree(rows: Sequence[Row]) -> tuple[ProcessBranch, ...]:
    known = {row.get("id") for row in rows}
    below: dict[object, list[Row]] = {}
    for row in rows:
        parent = row.get("parent")
        below.setdefault(parent if parent in known and parent != row.get("id") else None, []).append(row)
    return tuple(_branches(None, below))


def _branches(parent: object, below: Mapping[object, Sequence[Row]], depth: int = 0) -> Iterator[ProcessBranch]:
    """Incarnations of one daemon stand together, in the order of their first."""
    rows = below.get(parent, ())
    first: dict[object, int] = {}
    for place, row in enumerate(rows):
        first.setdefault(row.get("role") or row.get("daemon"), place)
    ordered = sorted(enumerate(rows), key=lambda each: (first[each[1].get("role") or each[1].get("daemon")], each[0]))
    for _, row in ordered:
        children = tuple(_branches(row.get("id"), below, depth + 1)) if depth < 5 else ()
        yield ProcessBranch(
            row, describe_exit(row), row.get("how") in WELL or _well_exit(row), (row.get("run") or 1) > 1, children
        )


def describe_exit(row: Row) -> str:
    """Describe how a process ended: `killed by signal 9 at 07:00:00.240`."""
    how = _name_end(row)
    if not row.get("ended"):
        return how
    when = wording.format_timestamp(row["ended"], row.get("began"))
    return f"{how} after {when}" if row.get("how") == "lost" else f"{how} at {when}"


def _name_end(row: Row) -> str:
    how, signal, status = str(row.get("how")), row.get("signal"), row.get("status")
    if how == "killed":
        return f"killed by signal {signal}" if signal else "terminated unexpectedly"
    if how == "exited" and status is not None:
        return f"exited with status {status}"
    if how == "stopped" and signal:
        return f"stopped by signal {signal}"
    if how == "stopped" and status:
        return f"stopped with status {status}"
    if how == "stopped" and row.get("parent") is None and not row.get("stopping"):
        return "stopped"  # its own lines on that may be missing
    return ENDS.get(how, "end not known")


def _well_exit(row: Row) -> bool:
    return row.get("how") == "exited" and row.get("status") == 0
