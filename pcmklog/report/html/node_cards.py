"""A node in a few words: what became of it, and whether its clock is right."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.state.fencing.requests import DONE_OUTCOMES

EACH = 2
"""More often than this is told as from when to when."""

CARDS = 48
"""More nodes than these are in the table only, those that were well first to go."""


class NodeCard(NamedTuple):
    """The summary of a node: its state in one word, a status (bad, ok or quiet) and what happened to it."""

    node: Row
    state: str
    mood: str
    told: tuple[str, ...]


def list_node_cards(report: Report) -> list[NodeCard]:
    """Return a card for each node; if there are too many, prefer the unhealthy nodes."""
    found = [_card(report, node) for node in facts.get_rows(report, "nodes")]
    if len(found) <= CARDS:
        return found
    bad = [card for card in found if card.mood == "bad"]
    return (bad + [card for card in found if card.mood != "bad"])[:CARDS]


def _card(report: Report, node: Row) -> NodeCard:
    losses = dict(_happened(report, node))
    state, mood = _state(report, node, next(iter(losses), ""))
    return NodeCard(node, state, mood, tuple(losses.values()))


def format_local_time(finding: Row) -> str:
    """Format the time of a finding as the node's own clock had it, with its zone.

    Empty where nothing tells the zone, and where it is what the cluster's clock says in UTC.
    """
    iso = str(finding.get("local") or "")
    if len(iso) < 29 or (iso.endswith("+00:00") and iso[:23] == str(finding.get("at"))[:23]):
        return ""
    zone = "UTC" if iso.endswith("+00:00") else f"UTC{iso[-6:]}"
    date = f"{iso[:10]} " if iso[:10] != str(finding.get("at"))[:10] else ""
    return f"{date}{iso[11:23]} {zone}"


def _state(report: Report, node: Row, loss: str) -> tuple[str, str]:
    state, mood = _ending(report, node)
    if not loss:
        return state, mood
    if mood == "ok" and _unseen_since(report, node):
        return loss, "bad"
    return f"{loss}{', running at the end' if mood == 'ok' else ''}", "bad"


def _unseen_since(report: Report, node: Row) -> bool:
    """Whether the logs of a fenced node end before that, so that nothing tells whether it runs again."""
    end = (node.get("span") or [None, None])[1]
    fenced = [row for row in facts.get_rows(report, "fencing") if row.get("target") == node.get("name")]
    last = max((str(row.get("ended") or "") for row in fenced if row.get("outcome") in DONE_OUTCOMES), default="")
    return bool(end and last > end and not any(row.get("returned") for row in fenced))


def _ending(report: Report, node: Row) -> tuple[str, str]:
    """How it was when its logs ended: the last incarnations of its daemons count, and whether a stop was under way."""
    name = node.get("name")
    ends = {row.get("lane"): row.get("how") for row in facts.get_rows(report, "timeline") if row.get("node") == name}
    if not ends:
        return ("not known" if (node.get("span") or [None])[0] else "no logs"), "quiet"
    runs = "running" in ends.values()
    if runs:
        below = [
            row for row in facts.get_rows(report, "processes") if row.get("node") == name and row["role"] == "messaging"
        ]
        if below and all(row.get("how") != "running" for row in below):
            return "without Corosync", "bad"
    last = facts.find_last_sequence(report, name)
    if last and last.get("kind") == "shutdown" and last.get("outcome") == "incomplete":
        grave = any(
            row.get("node") == name and facts.get_severity(row) != "info" for row in facts.get_rows(report, "findings")
        )
        return "shutdown not finished", "bad" if grave else "quiet"
    if runs:
        return "running", "ok"
    return ("stopped", "quiet") if set(ends.values()) <= {"stopped", "exited"} else ("not running", "bad")


def _happened(report: Report, node: Row) -> Iterator[tuple[str, str]]:
    """Yield `fenced`, else `lost`, with a sentence that says when."""
    name = node.get("name")
    done = (row for row in facts.get_rows(report, "fencing") if row.get("outcome") in DONE_OUTCOMES)
    fenced = [row for row in done if row.get("target") == name]
    lost = [
        row for row in facts.get_rows(report, "operations") if row.get("node") == name and row.get("kind") == "failover"
    ]
    times = [_clock(row.get("ended") or row.get("tried")) for row in fenced] or [
        _clock(row.get("began")) for row in lost
    ]
    word = "fenced" if fenced else "lost"
    if len(times) > EACH:
        yield word, f"{word} {len(times)} times from {times[0]} to {times[-1]}"
    elif times:
        last = fenced[-1] if fenced else {}
        back = (
            f", booted at {wording.format_timestamp(last['returned'], last.get('ended'))[:8]}"
            if last.get("returned")
            else ""
        )
        yield word, f"{word} at {' and '.join(times)}{back}"


def _clock(iso: object) -> str:
    return wording.format_timestamp(str(iso))[11:19] if iso else "an unknown time"
