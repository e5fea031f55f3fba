"""Status output in words: what the cluster looked like when a command was run, the same in every view."""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.facts import Row

TITLE = "State when the bundle was made"
WELL = frozenset({"online", "started", "up", "yes", "active", "successful", "disabled"})
QUORUM = {"yes": "with quorum", "no": "WITHOUT quorum", "no DC": "no DC"}
HEADS = {
    "node": "Nodes", "resource": "Resources", "operation": "Failed operations", "fencing": "Fencing",
    "link": "Links", "unit": "Services of systemd", "warning": "Warnings",
}  # fmt: skip


class StatusItem(NamedTuple):
    """An item of status output, such as a node, with its state and whether that state is healthy."""

    name: str
    state: str
    well: bool
    line: int


def format_title(snapshot: Row) -> str:
    """Return the command, node and time of a snapshot: `crm_mon on db2 at 2026-01-07 09:17:50`."""
    where = f" on {snapshot['node']}" if snapshot.get("node") else ""
    when = f" at {wording.format_second(snapshot['at'])}" if snapshot.get("at") else ", time not shown"
    return f"{snapshot.get('tool') or 'status'}{where}{when}"


def summarize_snapshot(snapshot: Row) -> str:
    """Summarize a status snapshot in one sentence: what is wrong, and how many nodes and resources are healthy."""
    told = [QUORUM[snapshot["quorum"]]] if snapshot.get("quorum") in QUORUM else []
    groups = dict(group_status_items(snapshot))
    for kind, noun in (("Nodes", "node"), ("Resources", "resource")):
        lines = groups.get(kind, [])
        bad = [f"{line.name} {line.state}" for line in lines if not line.well]
        told += bad[:4]
        if len(bad) > 4:
            told.append(f"{len(bad) - 4} more {noun}s not well")
        if well := len({line.name for line in lines if line.well}):
            told.append(f"{wording.format_count(well, noun)} {'online' if noun == 'node' else 'running'}")
    failed = groups.get("Failed operations", [])
    if failed:
        told.append(wording.format_count(len(failed), "failed operation"))
    if not told and (links := groups.get("Links")):
        told = [f"{link.name}: {link.state}" for link in links if not link.well][:4] or ["all links are up"]
    return "; ".join(told)


def group_status_items(snapshot: Row) -> Iterator[tuple[str, list[StatusItem]]]:
    """Yield each heading of a snapshot with its items, the unhealthy ones first."""
    by_kind: dict[str, list[StatusItem]] = {}
    for fact in facts.get_rows(snapshot, "facts"):
        by_kind.setdefault(str(fact.get("subject")), []).append(_line(fact))
    for kind, head in HEADS.items():
        if kind in by_kind:
            yield head, sorted(dict.fromkeys(by_kind[kind]), key=lambda line: line.well)


def _line(fact: Row) -> StatusItem:
    kind, state = fact.get("subject"), str(fact.get("state") or "")
    name, said, node = (str(fact.get(key) or "") for key in ("name", "said", "node"))
    well = state in WELL
    if kind == "operation":
        name, state = f"{fact.get('action')} of {name} on {node}", _reason(fact, said)
    elif kind == "fencing":
        name, state = f"{fact.get('action')} of {name}{f' by {node}' if node else ''}", _reason(fact, state)
    elif kind == "link":
        name, state = f"link {name}{f' to node {node}' if node else ''}", said
    elif kind == "warning":
        state = said
    elif kind == "resource" and node and well:
        state = f"{state} on {node}"
    elif kind in ("node", "resource"):
        state = said or state
    return StatusItem(name, state, well, int(fact.get("line") or 0))


def _reason(fact: Row, said: str) -> str:
    reason = f": {fact['reason']}" if fact.get("reason") else ""
    when = f", {wording.format_second(fact['at'])}" if fact.get("at") else ""
    return f"{said}{reason}{when}"
