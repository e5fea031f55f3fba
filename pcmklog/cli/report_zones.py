"""Assemble the reports of `analyze` and `ask`, each in its time zone.

By default, texts for people use the nodes' time zone and JSON uses UTC. The sentences of findings contain times, so a
run that writes both has to word its findings once for each zone.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.cli.app import print_remark
from pcmklog.ingest.time.display import AUTO, choose_display_zone
from pcmklog.pipeline import assemble_in_steps, examine, examine_in_zone

if TYPE_CHECKING:
    from pathlib import Path

    from pcmklog.cli.options import ReadOptions
    from pcmklog.query.examined import Examined
    from pcmklog.query.options import Options
    from pcmklog.report.data.types import Report
    from pcmklog.report.privacy.redactor import Redactor
    from pcmklog.store import Store
    from pcmklog.words import Zone


class ReportPlan(NamedTuple):
    """The outputs of one run: its formats, and whether it also prints a summary.

    `has_asked_for_json` is false if JSON is merely one of the default formats.
    """

    formats: Sequence[str]
    reading: ReadOptions
    has_summary: bool
    application_lines: bool
    has_asked_for_json: bool

    @property
    def outputs(self) -> set[str]:
        """The formats, with that of the summary."""
        return {*self.formats, "text"} if self.has_summary else {*self.formats}


def examine_for_plan(bundles: Sequence[Path], options: Options, plan: ReportPlan) -> Examined:
    """Analyse a bundle.  A time range in the options is read in the zone of the texts, unless JSON was requested."""
    range_tz = plan.reading.display_tz if plan.has_asked_for_json else options["display_tz"]

    def set_range_zone(store: Store) -> None:
        store.range_zone = choose_display_zone(store, range_tz)

    options = options | {"on_read": set_range_zone}
    if options.get("database"):  # its findings are for SQL
        options["display_tz"] = plan.reading.display_tz
    return examine(bundles, **options)


def assemble_reports(
    done: Examined, clean: Redactor | None, plan: ReportPlan
) -> tuple[Report, Callable[[], tuple[Report, Report | None]]]:
    """Return the report for the summary, and a function that does the remaining work.

    That function returns the complete report, and the report for JSON if that is a different one.  Both pass through
    the same `clean`, so they have the same pseudonyms.
    """
    json_zone = choose_display_zone(done.store, plan.reading.display_tz)
    done = done._replace(typed_zone=json_zone)  # notes that state no zone have always been read in this one
    text_zone = _choose_text_zone(done, plan) if plan.outputs != {"json"} else json_zone
    needs_json_report = "json" in plan.formats and text_zone != json_zone

    def assemble_json() -> Report:
        with _use_zone(done, json_zone) as worded:
            return assemble_in_steps(worded, clean, application_lines=plan.application_lines)[0]

    # An analysis cannot be used any more after its findings were worded in another zone.
    json_report = assemble_json() if needs_json_report and done.store.zone == json_zone else None
    has_page, in_text_zone = "html" in plan.formats, ExitStack()
    report, add_page_data = assemble_in_steps(
        in_text_zone.enter_context(_use_zone(done, text_zone)),
        clean,
        application_lines=plan.application_lines,
        with_helpers=has_page and plan.reading.jobs != 1 and not plan.reading.redact,
    )

    def finish() -> tuple[Report, Report | None]:
        with in_text_zone:
            complete = add_page_data() if has_page else report
        return complete, (json_report or assemble_json()) if needs_json_report else None

    return report, finish


def _choose_text_zone(done: Examined, plan: ReportPlan) -> Zone:
    """Return the zone of the texts for people.

    pcmklog cannot convert the times that an author wrote in notes. Their zone is therefore used, unless the user chose
    another zone, in which case a warning is printed.
    """
    zone = choose_display_zone(done.store, plan.reading.display_tz or AUTO)
    if not done.notes:
        return zone
    if written := done.notes[0].report_zone:  # the author's edits have the times of this zone
        edited_in = choose_display_zone(done.store, written)
        if not plan.reading.display_tz:
            return edited_in
        if edited_in.rules != zone.rules:
            print_remark(f"warning: The reports use {zone.name}, but the times in your edits are in {edited_in.name}.")
    from pcmklog.query.notes.times import find_stated_zone, find_time_in_prose

    stated = find_stated_zone(done.store, done.notes)
    notes_zone = stated or done.typed_zone or zone
    if notes_zone.rules == zone.rules or not (found := find_time_in_prose(done.store, done.notes, stated)):
        return zone
    line, time = found
    reason = f"line {line} of the notes has the time {time} without a zone"
    if plan.reading.display_tz:
        print_remark(f"warning: The reports use {zone.name}, but {reason}. That time is in {notes_zone.name}.")
        return zone
    advice = f' If your times are the nodes\' local time, begin the notes with "Time zone: {zone.name}".'
    print_remark(f"The reports use {notes_zone.name}, because {reason}.{'' if stated else advice}")
    return notes_zone


@contextmanager
def _use_zone(done: Examined, zone: Zone) -> Iterator[Examined]:
    """Provide the analysis with its sentences in a zone."""
    if zone == done.store.zone:
        yield done
        return
    with examine_in_zone(done, zone) as worded:
        yield worded._replace(typed_zone=done.typed_zone)
