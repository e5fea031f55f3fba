"""The process tree of each node.  Children are below their parent, and a respawn loop is folded into one row."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.facts import Row
from pcmklog.words import natural

WELL = frozenset({"running", "stopped"})
SHORTEST_LOOP = 3  # runs of a daemon that end unasked, one after another
MOST = 60
"""The rows of one node that are drawn.  If a node has more, the branches with a failure are preferred."""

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
    """A process, how it ended, and its children.  In a respawn loop, the first process stands for all runs."""

    process: Row
    end: str
    well: bool
    children: tuple[ProcessBranch, ...]
    size: int  # the number of processes in the branch, including the folded ones

    @property
    def again(self) -> bool:
        """Whether the process replaced an earlier run of its daemon."""
        return bool((self.process.get("run") or 1) > 1)

    def walk(self, depth: int = 0) -> Iterator[tuple[int, ProcessBranch]]:
        """Yield this branch and all branches below it, each with its depth."""
        yield depth, self
        for child in self.children:
            yield from child.walk(depth + 1)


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
    return [_build_tree(node, by_node[node], most) for node in sorted(by_node, key=natural)]


def split_visible_trees(found: Sequence[ProcessTree]) -> tuple[list[ProcessTree], list[ProcessTree]]:
    """Split process trees into visible and collapsed ones, preferring to show those with a failed process."""
    if len(found) <= OPEN:
        return [*found], []
    chosen = {tree.node for tree in sorted(found, key=lambda tree: tree.well)[:OPEN]}
    return [tree for tree in found if tree.node in chosen], [tree for tree in found if tree.node not in chosen]


def _all_well(branch: ProcessBranch) -> bool:
    return branch.well and all(map(_all_well, branch.children))


def _build_tree(node: str, rows: Sequence[Row], most: int) -> ProcessTree:
    """Build the tree of a node.  Only whole branches are left out, so that no child loses its parent."""
    known = {row.get("id") for row in rows}
    below: dict[object, dict[object, list[Row]]] = {}  # by parent and role
    for row in rows:
        parent = row.get("parent") if row.get("parent") in known else None
        below.setdefault(parent, {}).setdefault(row.get("role") or row.get("daemon"), []).append(row)
    branches = [*_list_branches(None, below)]
    excess = sum(1 for branch in branches for _ in branch.walk()) - most
    for branch in sorted(branches, key=lambda branch: (not _all_well(branch), branch.process.get("how") == "running")):
        if excess > 0 and len(branches) > 1:
            branches.remove(branch)
            excess -= len([*branch.walk()])
    return ProcessTree(node, tuple(branches), len(rows) - sum(branch.size for branch in branches))


def _list_branches(parent: object, below: Mapping[object, Mapping[object, Sequence[Row]]]) -> Iterator[ProcessBranch]:
    """Yield the children of a process.  The runs of one daemon follow each other."""
    for rows in below.get(parent, {}).values():
        branches = (_build_branch(row, tuple(_list_branches(row["id"], below))) for row in rows)
        for (is_unasked, _), group in groupby(branches, key=_classify_run):
            runs = [*group]
            yield from [_fold_loop(runs)] if is_unasked and len(runs) >= SHORTEST_LOOP else runs


def _build_branch(row: Row, children: tuple[ProcessBranch, ...]) -> ProcessBranch:
    is_well = row.get("how") in WELL or (row.get("how") == "exited" and row.get("status") == 0)
    return ProcessBranch(row, describe_exit(row), is_well, children, 1 + sum(child.size for child in children))


def _classify_run(branch: ProcessBranch) -> tuple[bool, object]:
    """Return whether a run ended unasked, and how its children ended.  A fold must not hide a child that differs."""
    children = [(child.process.get("daemon"), _name_end(child.process), child.size) for child in branch.children]
    return branch.process.get("how") not in WELL, children


def _fold_loop(runs: Sequence[ProcessBranch]) -> ProcessBranch:
    first, *repeats = runs
    until = wording.format_timestamp(repeats[-1].process.get("ended"), first.process.get("ended"))
    ends = Counter(_name_end(run.process) for run in repeats)
    if [*ends] == [_name_end(first.process)]:
        end = f"{first.end}, and {len(repeats):,} more times until {until}"
    else:
        counted = ", ".join(f"{number} {how}" for how, number in ends.items())
        end = f"{first.end}, then {len(repeats):,} more runs until {until} ({counted})"
    return first._replace(end=end, well=all(run.well for run in runs), size=sum(run.size for run in runs))


def describe_exit(row: Row) -> str:
    """Describe how a process ended: `killed by signal 9 at 07:00:00.240`."""
    how = _name_end(row)
    if not row.get("ended") or row.get("how") == "unknown":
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
