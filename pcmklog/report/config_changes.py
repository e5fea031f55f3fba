"""Changes that people made to the configuration, in words: what was changed, by whom and with which tool."""

from __future__ import annotations

from pcmklog.report import facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.words import join_first

EDITS = 4
"""Edits of one change that are named."""


def by_hand(report: Report) -> list[Row]:
    """Give the changes that no daemon of the cluster made."""
    return [row for row in facts.rows(report, "changes") if row.get("by_hand") and row.get("at")]


def what(change: Row) -> str:
    """Say what was changed: `property stonith-enabled = false; resource p1 added`."""
    edits = [wording.one_line(str(edit)) for edit in change.get("edits") or ()]
    return join_first(edits, EDITS, "; ") or "the configuration"


def who(change: Row) -> str:
    """Say who changed it: `root on pcmk-1 with cibadmin`."""
    node = f"on {change['node']}" if change.get("node") else ""
    tool = f"with {change['tool']}" if change.get("tool") else ""
    return wording.one_line(" ".join(filter(None, (str(change.get("user") or ""), node, tool)))) or "not logged"


def describe_author(change: Row) -> str:
    """Return `changed by root on pcmk-1 with cibadmin`, leaving out what is not logged."""
    if not any(change.get(key) for key in ("user", "node", "tool")):
        return "changed"
    return f"changed {'by ' if change.get('user') else ''}{who(change)}"
