"""Changes that people made to the configuration, in words: what was changed, by whom and with which tool."""

from pcmklog.report import facts, wording
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.words import join_first

EDITS = 4
"""Edits of one change that are named."""


def list_manual_changes(report: Report) -> list[Row]:
    """Return the configuration changes that no cluster daemon made."""
    return [row for row in facts.get_rows(report, "changes") if row.get("by_hand") and row.get("at")]


def describe_edits(change: Row) -> str:
    """Describe what was changed: `property stonith-enabled = false; resource p1 added`."""
    edits = [wording.flatten_text(str(edit)) for edit in change.get("edits") or ()]
    return join_first(edits, EDITS, "; ") or "the configuration"


def format_author(change: Row) -> str:
    """Return who made a change: `root on pcmk-1 with cibadmin`."""
    node = f"on {change['node']}" if change.get("node") else ""
    tool = f"with {change['tool']}" if change.get("tool") else ""
    return wording.flatten_text(" ".join(filter(None, (str(change.get("user") or ""), node, tool)))) or "not logged"
