"""Translate the verdicts of analyses into the exit status of a command."""

from collections.abc import Collection
from typing import TYPE_CHECKING

from pcmklog.cli.app import FAILED, FAULTS, FINE, print_remark

if TYPE_CHECKING:
    from pcmklog.report.data.types import Report, VerdictStatus


def get_exit_status(statuses: Collection[VerdictStatus]) -> int:
    """Return the exit status for one or more verdicts.  A fault counts even if the analysis is incomplete."""
    if "fault" in statuses:
        return FAULTS
    return FAILED if "incomplete" in statuses else FINE


def warn_if_incomplete(report: Report) -> None:
    """Print the reason for exit status 2 to standard error.  An internal error has been logged already."""
    from pcmklog.report import facts
    from pcmklog.report.wording import flatten_text

    if report["verdict"]["status"] == "incomplete" and not facts.list_internal_errors(report):
        reason = facts.describe_incompleteness(report) or f"{report['postmortem']['result']}."
        print_remark(f"warning: {flatten_text(reason)}")
