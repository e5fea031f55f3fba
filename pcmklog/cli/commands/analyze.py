"""`pcmklog analyze`: a summary on the terminal, and reports."""

import re
from dataclasses import replace
from enum import StrEnum
from pathlib import Path
from shlex import join
from typing import TYPE_CHECKING, Annotated

import typer

from pcmklog.cli.app import (
    app,
    build_time_selection,
    get_exit_status,
    prepare_analysis,
    print_quoting_remark,
    print_remark,
    save_name_map,
)
from pcmklog.cli.options import (
    TIME_HELP,
    BundleArgument,
    ColorOption,
    ColourMode,
    ReadOptions,
    TimeRangeOptions,
    check_output,
)
from pcmklog.cli.outputs import choose_file_stem, is_analysed, list_input_paths, make_writer, require_writable_folder
from pcmklog.cli.terminal import CLOSED, get_terminal_width, should_use_colour, write_stdout
from pcmklog.cli.words import parse_arguments
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.query.options import Options
from pcmklog.report.data.types import Report

if TYPE_CHECKING:
    from pcmklog.report.output.writer import OutputWriter

ARCHIVE = compile_lazily(
    r"(\.(tar|tgz|tbz2?|txz|tzst|zip|7z|rar|log|txt|journal|gz|bz2|xz|zst|lz4|lzo|lzma|Z|part\d+|00[01]))+$",
    re.IGNORECASE,
)
MAX_NAME = 40
LOCAL = Path("/")
REPORTS = Path("reports")
NOTHING = (
    "No bundle was named: name archives, folders or log files, - for standard input, or --local for this machine "
    "(`pcmklog analyze --help` lists the options)."
)


class ReportFormat(StrEnum):
    """The output formats of `pcmklog analyze`."""

    HTML = "html"
    JSON = "json"
    MD = "md"
    POSTMORTEM = "postmortem"
    CUSTOMER = "customer"
    OUTAGES = "outages"
    TEXT = "text"
    SVG = "svg"
    PNG = "png"


@app.command(epilog=TIME_HELP)
def analyze(  # noqa: PLR0913 - one parameter an option
    bundles: BundleArgument = [],  # noqa: B006 - typer copies it
    *,
    local: Annotated[bool, typer.Option("--local", help="Analyse this machine's own logs and configuration.")] = False,
    formats: Annotated[
        list[ReportFormat],
        typer.Option(
            "--format",
            "-f",
            metavar="FORMAT",
            help="html and json (the defaults), postmortem, customer, outages, md, text, svg or png.",
        ),
    ] = [],  # noqa: B006 - typer copies it
    output: Annotated[
        Path | None,
        typer.Option("--output", "-o", metavar="DIR|-", help="Directory for the reports, or - for standard output."),
    ] = None,
    show: Annotated[bool, typer.Option("--open", help="Open the HTML report in the browser.")] = False,
    no_application_lines: Annotated[
        bool, typer.Option("--no-application-lines", help="Omit application log lines unless they are evidence.")
    ] = False,
    notes: Annotated[
        Path | None, typer.Option(metavar="FILE", help="Add your own conclusions (see `pcmklog notes`).")
    ] = None,
    incident: Annotated[str | None, typer.Option(metavar="ID", help="Report only this incident, such as i3.")] = None,
    service: Annotated[
        str | None, typer.Option(metavar="NAME", help="Report only the incidents of this service.")
    ] = None,
    window: TimeRangeOptions,
    database: Annotated[
        Path | None, typer.Option(metavar="FILE", help="Save the analysis to FILE, or upgrade a saved database.")
    ] = None,
    select: Annotated[
        list[str], typer.Option(metavar="CODES", help="Run only these rules or families, such as ORD,FRK2.")
    ] = [],  # noqa: B006 - typer copies it
    ignore: Annotated[list[str], typer.Option(metavar="CODES", help="Ignore these rules or families.")] = [],  # noqa: B006 - typer copies it
    baseline: Annotated[
        Path | None, typer.Option(metavar="FILE", help="Omit the findings that FILE lists as accepted.")
    ] = None,
    color: ColorOption = "auto",
    reading: ReadOptions,
) -> int:
    """Analyse a bundle, print a summary and write reports.

    BUNDLE is an archive, a directory, a log file, a saved database, or - for standard input. Several inputs are read as
    one cluster, up to 1,000,000 files and 256 GiB unpacked. TIME is, for example, 10:56 or -2h.
    Exit status: 0 for no errors, 1 for errors, 2 if the analysis is incomplete.
    """
    bundles, window, names = parse_arguments(bundles, window) if bundles else (bundles, window, [])
    if names:
        command = join(["pcmklog", "whois", str(bundles[0]), names[0]])
        raise PcmklogError(f"{names[0]} does not exist; if it is a name in the logs, ask `{command}`.")
    bundles = [LOCAL, *bundles] if local else bundles
    if not bundles:
        raise PcmklogError(NOTHING)
    to_stdout = str(output) == "-"
    chosen = [*dict.fromkeys(formats)] or ([ReportFormat.TEXT] if to_stdout else [ReportFormat.HTML, ReportFormat.JSON])
    is_one_story = incident or service or window.around
    chosen += [ReportFormat.POSTMORTEM] if is_one_story and not (formats or to_stdout) else []
    chosen += [ReportFormat.HTML] if show and ReportFormat.HTML not in chosen else []
    check_output(chosen, to_stdout=to_stdout, show=show)
    from pcmklog.analyze import make_redactor
    from pcmklog.cli.report_zones import ReportPlan, assemble_reports, examine_for_plan

    if output and not to_stdout:
        require_writable_folder(output)

    writer = _make_report_writer(bundles, notes, baseline, reading)
    of_notes = _choose_note_options(notes, bundles, reading)
    without_map = replace(reading, names=None) if "notes_map" in of_notes else reading
    plan = ReportPlan(
        chosen,
        reading,
        has_summary=not (to_stdout or reading.quiet or CLOSED),
        application_lines=not no_application_lines,
        has_asked_for_json=ReportFormat.JSON in formats,
    )
    with prepare_analysis(without_map, () if database else bundles, plan.outputs) as options:
        options.update(of_notes)
        options |= {
            "select": select,
            "ignore": ignore,
            "database": database,
            "window": build_time_selection(window),
        }
        options |= {"baseline": baseline, "incident": incident, "service": service}
        done = examine_for_plan(bundles, options, plan)
        writer.identify(done.store)
        clean = make_redactor(done, secrets=options["secrets"], redact=options["redact"])
        report, finish_reports = assemble_reports(done, clean, plan)
    print_warnings(report, local=local)
    if plan.has_summary:  # first, so that it is there whatever becomes of the reports
        write_stdout(f"{render_summary(report, color).rstrip()}\n")
    report, json_report = finish_reports()
    if ReportFormat.HTML in chosen or json_report:
        save_name_map(reading, options["redact"])
    done.store.close()  # rendering reuses its memory
    del done, clean, finish_reports
    if to_stdout:
        print_report(report, chosen[0], color)
    else:
        stem = name_reports(Path(report["bundle"]["name"]) if reading.redact else bundles[0]) + _name_choice(report)
        inputs = list_input_paths([*bundles, baseline, database, notes], reading)
        written = save_reports(
            report, chosen, (output or REPORTS) / stem, inputs, writer, reading, json_report=json_report
        )
        if show:
            open_page(written[chosen.index(ReportFormat.HTML)])
    warn_if_incomplete(report)
    return choose_exit_status(report)


def choose_exit_status(report: Report) -> int:
    """Return the exit status that the verdict of a report calls for."""
    return get_exit_status([report["verdict"]["status"]])


def _make_report_writer(
    bundles: list[Path], notes: Path | None, baseline: Path | None, reading: ReadOptions
) -> OutputWriter:
    """Return the writer for the reports.  Notes from a pipe exist nowhere else, so their report is never replaced."""
    writer = make_writer([*bundles, notes, baseline], reading)
    writer.is_repeatable = notes is None or (str(notes) != "-" and notes.is_file())
    return writer


def _choose_note_options(notes: Path | None, bundles: list[Path], reading: ReadOptions) -> Options:
    """Return the options for notes; without --redact, a map only translates their stand-ins back."""
    if notes == Path("-") and notes in bundles:
        raise PcmklogError("Standard input can have either the bundle or the notes, not both.")
    if not (notes and reading.names) or reading.redact:
        return {"notes": notes}
    from pcmklog.privacy import standins

    if not reading.names.exists():
        raise PcmklogError(f"The map {reading.names} does not exist.")
    return {"notes": notes, "notes_map": standins.load(reading.names)}


def print_warnings(report: Report, *, local: bool) -> None:
    """Say what was not readable on this machine, what is wrong in the notes, and which steps they drop."""
    from pcmklog.bundle import DENIED

    for note in report["unread"] if local else ():
        if note["text"].startswith(DENIED):
            print_remark(note["text"])
    for warning in report["case_notes"]["warnings"] if "case_notes" in report else ():
        print_quoting_remark(f"warning: line {warning['line']} of the notes: {warning['text']}")
    if "case_notes" in report:
        from pcmklog.report.parts.actions import summarize_dropped_steps

        for summary in summarize_dropped_steps(report):
            print_remark(f"the notes drop this step: {summary}")


def print_report(report: Report, fmt: ReportFormat, color: ColourMode) -> None:
    """Write one format to standard output."""
    from pcmklog.report import render_bytes

    if fmt is ReportFormat.TEXT:
        write_stdout(f"{render_summary(report, color, is_complete=True).rstrip()}\n")
    else:
        write_stdout(render_bytes(report, fmt))


def save_reports(  # noqa: PLR0913 - what is written, where and how
    report: Report,
    formats: list[ReportFormat],
    wanted: Path,
    inputs: list[Path],
    writer: OutputWriter,
    reading: ReadOptions,
    *,
    json_report: Report | None = None,
) -> list[Path]:
    """Write the reports as `wanted` plus a suffix, with a number if an input has that name, and say where they are."""
    from pcmklog.report import name_report_files, write_reports

    def is_taken(stem: Path) -> bool:
        return any(is_analysed(path, inputs) for path in name_report_files(stem, formats).values())

    require_writable_folder(wanted.parent)
    stem = choose_file_stem(wanted, is_taken)
    companions = [path for path in name_report_files(stem).values() if not is_analysed(path, inputs)]
    written = write_reports(report, formats, stem, writer, companions, json_report=json_report)
    if not reading.quiet and not CLOSED:
        first, *others = written
        also = ", ".join(path.name.removeprefix(stem.name) for path in others)
        lines = [f"Report: {first} (also {also})" if others else f"Report: {first}"]
        if stem != wanted:
            lines.append(f"({wanted.name}.* there is an input of this command)")
        if ReportFormat.HTML in formats:
            lines.append(_describe_page(report, reading))
        write_stdout("".join(f"{line}\n" for line in lines))
    return written


def _describe_page(report: Report, reading: ReadOptions) -> str:
    """Return one line on what the page embeds, with the options that would hide more of it."""
    from pcmklog.report.wording import flatten_text
    from pcmklog.words import join_first

    logs = report["applications"]["logs"]
    if logs and report["applications"]["only_evidence"]:
        names = (name for log in logs for name in log["programs"] or [Path(log["file"]).name])
        named = flatten_text(join_first([*dict.fromkeys(names)], 2))
        return f"Of applications the page has only the evidence: {named}"
    options = [] if reading.redact else ["--redact"]
    if logs:
        options.append("--no-application-lines")
    advice = f"see {', '.join(options)}" if options else "check it before you share it"
    return f"The HTML has the logs and configuration; {advice}."


def render_summary(report: Report, color: ColourMode, *, is_complete: bool = False) -> str:
    """Return the summary or the complete text, as wide as the terminal, or 80 cells wide if there is no terminal."""
    from pcmklog.report import use_report_zone
    from pcmklog.report.text import full_text, summary

    render = full_text.render if is_complete else summary.render_summary
    with use_report_zone(report):
        told = render(report, colour=should_use_colour(color), width=get_terminal_width(summary.WIDTH))
    if number := len(report["accepted"]):
        left_out = f"{number} accepted finding{'s' * (number > 1)}"
        told = f"{told.rstrip()}\nLeft out: {left_out}; the JSON report lists them under `accepted`.\n"
    return told


def open_page(page: Path) -> None:
    """Show the page in the user's browser, or say in one sentence that there is none."""
    import webbrowser

    if not webbrowser.open(page.absolute().as_uri()):
        print_remark(f"There is no browser to be found here: open {page} yourself.")


def _name_choice(report: Report) -> str:
    """Return what keeps the files of one incident or service apart from those of the whole bundle."""
    window = report["window"] or {}
    name = window.get("incident") or window.get("service")
    return "-" + re.sub(r"[^\w.-]", "_", name)[:MAX_NAME] if name else ""


def name_reports(bundle: Path) -> str:
    """The name of the reports: the bundle's without the suffixes of archives."""
    from pcmklog.bundle import name_special_input

    name = name_special_input(bundle) or bundle.resolve().name
    return ARCHIVE.sub("", name) or name or "report"


def warn_if_incomplete(report: Report) -> None:
    """Print the reason for exit status 2 to standard error.  An internal error has been logged already."""
    from pcmklog.report import facts

    if report["verdict"]["status"] == "incomplete" and not facts.list_internal_errors(report):
        reason = facts.describe_incompleteness(report) or f"{report['postmortem']['result']}."
        print_quoting_remark(f"warning: {reason}")
