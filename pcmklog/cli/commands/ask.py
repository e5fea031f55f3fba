"""`pcmklog ask`: send the evidence to the user's language model, and put its checked notes into the reports."""

import os
import re
import signal
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from pcmklog.cli import settings
from pcmklog.cli.app import (
    FAILED,
    FINE,
    app,
    build_time_selection,
    handle_stop_signal,
    prepare_analysis,
    print_error,
    print_quoting_remark,
    print_remark,
)
from pcmklog.cli.commands.analyze import (
    REPORTS,
    ReportFormat,
    choose_exit_status,
    name_reports,
    open_page,
    print_report,
    print_warnings,
    render_summary,
    save_reports,
)
from pcmklog.cli.options import (
    TIME_HELP,
    ColorOption,
    IncidentRangeOptions,
    ReadOptions,
    check_output,
)
from pcmklog.cli.outputs import choose_file_stem, is_input, list_input_paths, make_writer, require_writable_folder
from pcmklog.cli.terminal import CLOSED, write_stdout
from pcmklog.cli.words import TIMES, parse_arguments
from pcmklog.common.windows import DAY_S
from pcmklog.model import PcmklogError

if TYPE_CHECKING:
    from pcmklog.cli.model_command import ModelCommand
    from pcmklog.query.notes.dialogue import CheckedAnswer, Dialogue
    from pcmklog.report.data.types import Report


@dataclass(frozen=True)
class ModelOptions:
    """The options that say which model is asked, and what it gets."""

    command: Annotated[
        str | None,
        typer.Option("--with", metavar="COMMAND", help="Shell command that reads a prompt and prints an answer."),
    ] = None
    dry_run: Annotated[bool, typer.Option("--dry-run", help="Print the prompt without sending it.")] = False
    real_names: Annotated[bool, typer.Option("--real-names", help="Send names and addresses unchanged.")] = False
    timeout: Annotated[int, typer.Option(min=1, max=DAY_S, metavar="SECONDS", help="Time limit for each answer.")] = 600
    size: Annotated[
        int | None, typer.Option(metavar="BYTES", help="Maximum size of the evidence (default: 16000).")
    ] = None


@dataclass(frozen=True)
class AnswerOptions:
    """The options that say where the answer goes."""

    formats: Annotated[
        list[ReportFormat],
        typer.Option("--format", "-f", metavar="FORMAT", help="Report format (default: html, json and postmortem)."),
    ] = field(default_factory=list)
    output: Annotated[
        Path | None, typer.Option("--output", "-o", metavar="DIR|-", help="Directory for the notes and reports.")
    ] = None
    show: Annotated[bool, typer.Option("--open", help="Open the HTML report in the browser.")] = False
    no_application_lines: Annotated[
        bool, typer.Option("--no-application-lines", help="Omit application log lines unless they are evidence.")
    ] = False
    color: ColorOption = "auto"

    @property
    def to_stdout(self) -> bool:
        """Whether the report is printed."""
        return str(self.output) == "-"

    @property
    def folder(self) -> Path:
        """Where files are written; the notes are saved even if the report is printed."""
        return self.output if self.output and not self.to_stdout else REPORTS

    def list_formats(self) -> list[ReportFormat]:
        """Return the formats to write."""
        usual = (
            [ReportFormat.TEXT] if self.to_stdout else [ReportFormat.HTML, ReportFormat.JSON, ReportFormat.POSTMORTEM]
        )
        return [*dict.fromkeys([*(self.formats or usual), *([ReportFormat.HTML] if self.show else [])])]


@app.command(epilog=TIME_HELP)
def ask(
    context: typer.Context,
    words: Annotated[list[str], typer.Argument(metavar="BUNDLE", show_default=False, hidden=True)],
    *,
    model: ModelOptions,
    writing: AnswerOptions,
    window: IncidentRangeOptions,
    reading: ReadOptions,
) -> int:
    """Ask your language model, and check its quotations.

    Example: pcmklog ask BUNDLE "Why did web stop?" --with COMMAND

    This sends the evidence for the most urgent incident, without passwords or real names. For another incident, add its
    id (i2) or --around TIME.

    Exit status: 0 if no errors were found, 1 if there were errors in the cluster, 2 if the analysis failed or the model
    did not answer.
    """
    from pcmklog import analyze, pipeline
    from pcmklog.cli.model_prompt import PromptRequest, build_prompt
    from pcmklog.cli.report_zones import ReportPlan, assemble_reports, examine_for_plan
    from pcmklog.query.evidence.text import SIZE
    from pcmklog.query.notes.dialogue import Dialogue

    words, question = split_question(words)
    bundles, window, names = parse_arguments(words, window)
    _check_options(names, model, writing, reading)
    wanted = build_time_selection(window)
    request = PromptRequest(
        question, next(iter(names), None), wanted, model.size or SIZE, not writing.no_application_lines
    )
    plan = ReportPlan(
        writing.list_formats(),
        replace(reading, jobs=1),  # the page is made without helper processes
        has_summary=not (writing.to_stdout or reading.quiet or CLOSED),
        application_lines=not writing.no_application_lines,
        has_asked_for_json=ReportFormat.JSON in writing.formats,
    )
    for_model = replace(reading, redact=not model.real_names, show_secrets=False)
    with prepare_analysis(for_model, bundles, plan.outputs) as options:
        done, standins = pipeline.explain(examine_for_plan(bundles, options, plan)), options["redact"]
        prompt = build_prompt(done, standins, request)
    if model.dry_run:
        write_stdout(prompt.text)
        _print_disclosures(prompt.disclosures)
        return FINE
    answer = None
    try:
        command = _choose_command(context, model, bundles)
        ours, _ = pipeline.assemble_in_steps(done, None, stories=False)
        dialogue = Dialogue(done, ours, standins, prompt.heading, command.program)
        _print_disclosures(prompt.disclosures)
        answer = _ask_model(dialogue, command, prompt.text, quiet=reading.quiet)
    except PcmklogError as error:
        print_error(str(error))
    done = done._replace(notes=answer.sections if answer else ())
    clean = analyze.make_redactor(done, secrets=reading.show_secrets, redact=standins if reading.redact else None)
    _, finish_reports = assemble_reports(done, clean, plan)
    report, json_report = finish_reports()
    done.store.close()
    _write_results(report, json_report, answer, bundles, writing, reading)
    return choose_exit_status(report) if answer else FAILED


def split_question(words: Sequence[str]) -> tuple[list[str], str]:
    """Return the other arguments, and the question: the last that reads like one, and is neither a file nor a time."""
    for place in range(len(words) - 1, 0, -1):
        word, is_time = words[place], words[place - 1].lower() in TIMES
        if (not word.isascii() or re.search(r"[\s?]|^$", word)) and not (is_time or os.path.lexists(word)):
            return [*words[:place], *words[place + 1 :]], word
    return [*words], ""


def _check_options(names: Sequence[str], model: ModelOptions, writing: AnswerOptions, reading: ReadOptions) -> None:
    """Raise PcmklogError for what would otherwise fail only after the model has answered."""
    from pcmklog.query.evidence.text import SMALLEST

    if len(names) > 1:
        raise PcmklogError("Put the question in quotes after the bundle, and name at most one incident, such as i2.")
    if model.size is not None and model.size < SMALLEST:
        raise PcmklogError(f"--size takes at least {SMALLEST} bytes.")
    if model.real_names and (reading.redact or reading.names):
        raise PcmklogError("--real-names cannot be used with --redact or --map.")
    if not model.dry_run:
        check_output(writing.list_formats(), to_stdout=writing.to_stdout, show=writing.show)
        require_writable_folder(writing.folder)


def _choose_command(context: typer.Context, model: ModelOptions, bundles: Sequence[Path]) -> ModelCommand:
    """Return the command; raise PcmklogError if there is none, or if a customer could have written it."""
    from pcmklog.cli.model_command import ModelCommand

    if not (model.command and model.command.strip()):
        raise PcmklogError(
            "No model was asked: name its command with --with, such as --with 'ollama run --nowordwrap MODEL'."
        )
    source, file = context.get_parameter_source("command"), settings.locate_config_file()
    origin = source.name if source else ""
    if origin == "DEFAULT_MAP" and (settings.is_in_current_folder(file) or is_input(file, bundles)):
        raise PcmklogError(
            f"The command in {file} was not run, because that file is in the current directory or the bundle."
        )
    return ModelCommand(model.command, model.timeout, is_typed=origin == "COMMANDLINE")


def _print_disclosures(sentences: Sequence[str]) -> None:
    """Say what the prompt gives away, even with --quiet."""
    for sentence in sentences:
        print_quoting_remark(sentence)


def _ask_model(dialogue: Dialogue, command: ModelCommand, prompt: str, *, quiet: bool) -> CheckedAnswer:
    def say(sentence: str) -> None:
        if not quiet:
            print_quoting_remark(sentence)

    for number in (signal.SIGHUP, signal.SIGQUIT):  # the terminal's signals do not reach the command's own session
        if signal.getsignal(number) == signal.SIG_DFL:
            signal.signal(number, handle_stop_signal)
    names = "the recognised names replaced" if dialogue.standins else "the real names"
    say(f"Sending {len(prompt.encode(errors='replace')):,} bytes to {command.program or 'the model'}, with {names}.")
    return dialogue.request_notes(prompt, command.fetch_answer, say)


def _write_results(
    report: Report,
    json_report: Report | None,
    answer: CheckedAnswer | None,
    bundles: list[Path],
    writing: AnswerOptions,
    reading: ReadOptions,
) -> None:
    """Save the notes, print the summary, and write the reports."""
    stem = name_reports(Path(report["bundle"]["name"]) if reading.redact else bundles[0])
    notes = (answer.as_written if reading.redact else answer.text) if answer else ""
    wanted, formats = _choose_unused_stem(writing.folder / f"{stem}-ask"), writing.list_formats()
    writer = make_writer(bundles, reading)
    writer.is_repeatable = False  # a model never gives the same answer again
    if notes:
        with writer.open_batch(wanted) as batch, batch.open_file(Path(f"{wanted}.notes.md")) as stream:
            stream.write(notes.encode("utf-8", "replace"))
    print_warnings(report, local=False)
    if writing.to_stdout:
        print_report(report, formats[0], writing.color)
        if notes and not reading.quiet:
            print_remark(f"The notes are in {wanted}.notes.md.")
        return
    if not (reading.quiet or CLOSED):
        write_stdout(f"{render_summary(report, writing.color).rstrip()}\n")
        write_stdout(f"Notes: {wanted}.notes.md (to edit, for analyze --notes)\n" if notes else "")
    inputs = list_input_paths(bundles, reading)
    written = save_reports(report, formats, wanted, inputs, writer, reading, json_report=json_report)
    if writing.show:
        open_page(written[formats.index(ReportFormat.HTML)])


def _choose_unused_stem(wanted: Path) -> Path:
    """Return a name that no file has with any suffix, because a new answer is no new version of an earlier one."""
    names = [path.name for path in wanted.parent.glob("*")]
    return choose_file_stem(wanted, lambda stem: any(name.startswith(f"{stem.name}.") for name in names))
