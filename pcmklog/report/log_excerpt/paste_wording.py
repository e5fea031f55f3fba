"""Word the parts of an explained paste that its views share."""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report import wording
from pcmklog.report.data.postmortem.types import LineAccount, Paste, PasteLine
from pcmklog.report.data.types import Report
from pcmklog.report.facts import get_rows
from pcmklog.report.narrative.lengths import spell_duration

UNSET_ARGUMENTS = compile_lazily(
    r"(?: \w+=None\b)+"
)  # Ansible logs dozens, which would push the others out of a quotation
REQUEST = "the logs, the status and the configuration of all nodes"
LOG_LACKS = ("logs", "cluster logs", "rotated logs", "common time")


def format_title(account: LineAccount) -> str:
    """Return the heading of the quoted lines."""
    if account["left_out"]:
        return f"The lines; {wording.format_count(account['left_out'], 'other line')} left out"
    return "The lines"


def format_marks(row: PasteLine) -> str:
    """Return the labels of a line in brackets; empty if it has none."""
    labels = ["harmless"] if row["mark"] == "harmless" else []
    if row["is_gravest"]:
        labels.append("key line")
    if row["is_apart"] and row["at"]:  # a line without a time may be a heading
        labels.append("other program")
    return f"[{', '.join(labels)}]" if labels else ""


def format_line(row: PasteLine) -> str:
    """Return a line with its own header, so that no time is converted or completed."""
    text = row["evidence"]["text"]
    if "ansible" in text:
        text = UNSET_ARGUMENTS.sub(" …", text)
    return wording.format_log_line(text)


def format_repeats(row: PasteLine) -> str:
    """Return how many lines are folded into this one, and their period.  Their processes and numbers may differ."""
    if row["count"] == 1:
        return ""
    seconds = round(abs(wording.measure_seconds(row["at"], row["until"]) or 0.0))
    others = wording.format_count(row["count"] - 1, "similar line")
    return f"(and {others} in {spell_duration(seconds)})" if seconds else f"(and {others})"


def list_requests(report: Report, paste: Paste) -> list[str]:
    """Return what to ask for; all logs only if the report has no more exact request for logs."""
    return paste["ask_for"] if asks_for_logs(report) else [*paste["ask_for"], REQUEST]


def asks_for_logs(report: Report) -> bool:
    """Return whether the section on what is still needed has a command that collects logs."""
    lacks_logs = any(row["kind"] in LOG_LACKS and row["collect"] for row in get_rows(report, "lacks"))
    return lacks_logs and bool(report["postmortem"]["needed"])
