"""Word the parts of an explained paste that its views share."""

from __future__ import annotations

import re

from pcmklog.ingest.shapes.records import match_header
from pcmklog.report import wording
from pcmklog.report.facts import Report
from pcmklog.report.narrative.keys.types import Paste, PasteLine
from pcmklog.report.quotations import format_message

UNSET_ARGUMENTS = re.compile(r"(?: \w+=None\b)+")  # Ansible logs dozens, which would push the others out of a quotation
DETAIL = re.compile(r" \| (?:[\w-]+=|graph action ).*")  # what Pacemaker's detail log has for developers
CIB_PATH = re.compile(r"(?<=/cib/configuration/)(?:[^/\s]+/){2,}")  # the id of the last element is enough
REQUEST = "all nodes' system and cluster logs from an hour earlier"
IMPLIES_HEADING = "What the lines imply"
STATUS_HEADING = "The pasted status"
OTHERS_HEADING = "Other programs, with no known tie to the cluster"


def format_title(report: Report, paste: Paste) -> str:
    """Return the heading of the quoted lines."""
    nodes = _list_nodes(paste)
    title = f"The lines of {min(nodes)}" if len(nodes) == 1 else "The lines"
    if wording.format_other_zones(report):
        title += f", in {wording.get_zone_name()}"
    if paste["left_out"]:
        title += f"; {wording.format_count(paste['left_out'], 'routine line')} left out"
    return title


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
    if not row["at"] and not match_header(text.encode(errors="replace")):  # nothing else would show its time
        return wording.format_log_line(text)
    return format_message(text)


def list_requests(report: Report, paste: Paste) -> list[str]:
    """Return what to ask for; all logs only if the report has no more exact request."""
    if report["postmortem"]["needed"]:
        return paste["ask_for"]
    more = "the configuration" if paste["status"] else "the status and the configuration"
    return [*paste["ask_for"], f"{REQUEST}, with {more}"]


def _list_nodes(paste: Paste) -> set[str]:
    return {row["node"] for row in paste["quoted"] if row["node"]}
