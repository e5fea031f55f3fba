"""Word the parts of an explained paste that its views share."""

from __future__ import annotations

import re

from pcmklog.report import wording
from pcmklog.report.facts import Report, get_rows
from pcmklog.report.narrative.keys.types import Paste, PasteLine
from pcmklog.report.quotations import format_message

UNSET_ARGUMENTS = re.compile(r"(?: \w+=None\b)+")  # Ansible logs dozens, which would push the others out of a quotation
DETAIL = re.compile(r" \| (?:[\w-]+=|graph action ).*")  # what Pacemaker's detail log has for developers
CIB_PATH = re.compile(r"(?<=/cib/configuration/)(?:[^/\s]+/){2,}")  # the id of the last element is enough
REQUEST = "the logs, the status and the configuration of all nodes"
LOG_LACKS = ("logs", "cluster logs", "rotated logs", "common time")
IMPLIES_HEADING = "What the lines imply"
MARKS = {"first-failure": "first failure", "consequence": "consequence", "harmless": "harmless"}


def format_title(report: Report, paste: Paste) -> str:
    """Return the heading of the quoted lines."""
    nodes = _list_nodes(paste)
    title = f"The lines of {min(nodes)}" if len(nodes) == 1 else "The lines"
    if wording.format_other_zones(report) and any(row["at"] for row in paste["quoted"]):
        title += f" (the time before a quoted line is in {wording.get_zone_name()})"
    if paste["left_out"]:
        title += f"; {wording.format_count(paste['left_out'], 'routine line')} left out"
    return title


def format_marks(row: PasteLine) -> str:
    """Return the labels of a line in brackets; empty if it has none."""
    labels = [MARKS[row["mark"]]] if row["mark"] else []
    if row["is_gravest"] and row["mark"] != "first-failure":
        labels.append("most severe message")
    if row["is_apart"]:
        labels.append("no known connection to the cluster")
    return f"[{', '.join(labels)}]" if labels else ""


def format_row(report: Report, paste: Paste, row: PasteLine) -> tuple[str, str, str]:
    """Return when and where a line was logged, its message, and how often; the first and the last may be empty."""
    at, until = (wording.format_short_time(report, time) if time else "" for time in (row["at"], row["until"]))
    node = row["node"] if len(_list_nodes(paste)) > 1 else ""
    repeats = ""
    if row["count"] > 1:
        repeats = f"({row['count']} times)" if until in (at, "") else f"({row['count']} times, until {until})"
    return " ".join(filter(None, (at, node))), _quote_line(row), repeats


def _quote_line(row: PasteLine) -> str:
    text = row["evidence"]["text"]
    if "ansible" in text:
        text = UNSET_ARGUMENTS.sub(" …", text)
    elif " pacemaker-" in text:
        text = CIB_PATH.sub("…/", DETAIL.sub("", text))
    if not row["at"]:  # whatever header the line has is part of what the user pasted
        return wording.format_log_line(text)
    return format_message(text)


def list_requests(report: Report, paste: Paste) -> list[str]:
    """Return what to ask for; all logs only if the report has no more exact request for logs."""
    return paste["ask_for"] if asks_for_logs(report) else [*paste["ask_for"], REQUEST]


def asks_for_logs(report: Report) -> bool:
    """Return whether the section on what is still needed has a command that collects logs."""
    lacks_logs = any(row["kind"] in LOG_LACKS and row["collect"] for row in get_rows(report, "lacks"))
    return lacks_logs and bool(report["postmortem"]["needed"])


def _list_nodes(paste: Paste) -> set[str]:
    return {row["node"] for row in paste["quoted"] if row["node"]}
