"""Assemble the reports of `pcmklog analyze`: the usual one, and one in the nodes' time zone for the customer."""

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.cli.app import print_remark
from pcmklog.ingest.time.display import find_shared_zone
from pcmklog.pipeline import assemble_in_steps, examine_in_zone
from pcmklog.report import CUSTOMER_FORMATS

if TYPE_CHECKING:
    from pcmklog.cli.options import ReadOptions
    from pcmklog.query.examined import Examined
    from pcmklog.report.data.types import Report
    from pcmklog.report.privacy.redactor import Redactor
    from pcmklog.words import Zone


class ReportPlan(NamedTuple):
    """The outputs of one run: its formats, and whether it also prints a summary."""

    formats: Sequence[str]
    reading: ReadOptions
    has_summary: bool
    application_lines: bool


def assemble_reports(
    done: Examined, clean: Redactor | None, plan: ReportPlan
) -> tuple[Report, Callable[[], tuple[Report, Report | None]]]:
    """Return the report for the summary, and a function that does the remaining work.

    That function returns the complete report, and the customer's report if that is a different one.  Both pass through
    the same `clean`, so they have the same pseudonyms.
    """
    zone = _choose_customer_zone(done, plan)
    if zone and not plan.has_summary and CUSTOMER_FORMATS.issuperset(plan.formats):
        only_report = _assemble_in_zone(done, clean, plan, zone)
        return only_report, lambda: (only_report, None)
    has_page = "html" in plan.formats
    report, add_page_data = assemble_in_steps(
        done,
        clean,
        application_lines=plan.application_lines,
        with_helpers=has_page and plan.reading.jobs != 1 and not plan.reading.redact,
    )

    def finish() -> tuple[Report, Report | None]:
        complete = add_page_data() if has_page else report
        return complete, _assemble_in_zone(done, clean, plan, zone) if zone else None

    return report, finish


def _choose_customer_zone(done: Examined, plan: ReportPlan) -> Zone | None:
    """Return the zone of the customer's formats, or None if they use the same zone as all other outputs."""
    if plan.reading.display_tz or CUSTOMER_FORMATS.isdisjoint(plan.formats):
        return None
    zone = find_shared_zone(done.store)
    if zone is None or not done.notes:
        return zone
    from pcmklog.query.notes.local_times import find_utc_in_prose

    if found := find_utc_in_prose(done.store, done.notes):
        line, time = found
        print_remark(
            f"The post-mortem stays in UTC, because line {line} of the notes has the time {time} without a zone. "
            f"If the times in your notes are the nodes' local time ({zone.name}), add --display-tz node."
        )
        return None
    return zone


def _assemble_in_zone(done: Examined, clean: Redactor | None, plan: ReportPlan, zone: Zone) -> Report:
    with examine_in_zone(done, zone) as local:
        report, _ = assemble_in_steps(local, clean, application_lines=plan.application_lines)
    return report
