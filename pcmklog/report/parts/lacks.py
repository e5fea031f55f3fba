"""Say what the logs lack, and which data would decide an open cause."""

from collections.abc import Sequence

from pcmklog.report import facts
from pcmklog.report.blocks.model import (
    Block,
    make_paragraphs,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.scope import list_log_limits
from pcmklog.report.data.postmortem.types import has_own_steps
from pcmklog.report.data.types import Report
from pcmklog.report.notes import authored
from pcmklog.report.parts import background
from pcmklog.report.parts.account import Account

MAX_GAPS = 3


def write_lacks(writer: Writer, accounts: Sequence[Account]) -> list[Block]:
    """Return the gaps in the logs and the data that would decide an open cause.  An engineer has longer sections."""
    is_settled = all(account.is_concluded and account.is_established for account in accounts) and not writer.is_by_model
    if writer.reader == "engineer" or is_settled or authored.explains_case(writer):
        return []
    limits = [*list_log_limits(writer.report), *_list_gaps(writer, accounts)]
    blocks = make_paragraphs(writer.mark(" ".join(limits)))
    if any(not account.is_established and not has_own_steps(account.incident) for account in accounts):
        blocks += background.list_needed(writer, "The following would help to find the cause:")
    return blocks


def _list_gaps(writer: Writer, accounts: Sequence[Account]) -> list[str]:
    """Return what the logs lack during the incidents."""
    times = [event["at"] for account in accounts for event in account.narrative["timeline"]]
    times += filter(None, (account.incident["title"]["at"] for account in accounts))
    gaps = []
    for row in writer.findings.values() if times else ():
        is_gap = facts.is_log_gap(row) and row["at"] and not row["caused_by"] and row["severity"] != "info"
        if is_gap and row["at"] <= max(times) and min(times) <= (row["until"] or row["at"]):
            gaps.append(row["title"])
    return gaps[:MAX_GAPS]


def lacks_logs(report: Report) -> bool:
    """Return whether the report asks for further logs."""
    return any(row["kind"] == "logs" for row in facts.get_rows(report, "lacks"))
