"""`pcmklog lines`: every line of all logs in the order of time."""

import sys
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain
from typing import TYPE_CHECKING, Annotated, Literal

import typer

from pcmklog.cli import words
from pcmklog.cli.app import (
    app,
    build_line_selection,
    prepare_analysis,
    print_remark,
    save_name_map,
)
from pcmklog.cli.options import TIME_HELP, FilterOptions, NamedArgument, ReadOptions
from pcmklog.cli.terminal import use_pager, write_stdout
from pcmklog.model import PcmklogError

if TYPE_CHECKING:
    from pathlib import Path

    from pcmklog.query.options import Options
    from pcmklog.query.timeline.counts import LineCounts
    from pcmklog.timeline import Wanted


OutputFormat = Literal["text", "json", "csv"]


@app.command(epilog=TIME_HELP)
def lines(  # noqa: PLR0913 - one parameter an option
    bundles: NamedArgument,
    *,
    chosen: FilterOptions,
    grep: Annotated[
        list[str], typer.Option("--grep", metavar="REGEX", help="Show only lines that match every given REGEX.")
    ] = [],  # noqa: B006 - typer copies it
    unique: Annotated[bool, typer.Option("--unique", help="Show a message once if several logs have it.")] = False,
    limit: Annotated[
        int | None, typer.Option("--limit", metavar="COUNT", min=1, max=sys.maxsize, help="Show only the first lines.")
    ] = None,
    short_paths: Annotated[
        bool, typer.Option("--short-paths", help="Shorten each path to a name that `pcmklog show` accepts.")
    ] = False,
    brief: Annotated[bool, typer.Option("--brief", help="Show up to 20 messages in a compact form.")] = False,
    source: Annotated[bool, typer.Option("--source", help="Add the source code location of each line.")] = False,
    count: Annotated[
        str | None,
        typer.Option("--count", metavar="DURATION", help="Count each node's lines per interval, such as 1min."),
    ] = None,
    fmt: Annotated[
        OutputFormat, typer.Option("--format", "-f", metavar="FORMAT", help="text, json or csv.", show_default=False)
    ] = "text",
    reading: ReadOptions,
) -> None:
    """Show the log lines of all nodes, sorted by time.

    `pcmklog lines BUNDLE vip around f1` shows lines about vip near finding 1.

    Exit status: 0 on success, 2 if the bundle or an option is invalid.
    """
    from pcmklog.analyze import lines as found
    from pcmklog.query.timeline.line_output import (
        BRIEF_LIMIT,
        LineLimit,
        condense_lines,
        render_briefly,
        render_line_table,
    )
    from pcmklog.query.timeline.rawlines import drop_copies
    from pcmklog.query.timeline.rawlines import render as shown

    if limit and count:
        raise PcmklogError("--count counts all lines, so it cannot be used with --limit.")
    if brief and (count or source or fmt != "text"):
        raise PcmklogError("--brief writes compact text, so it cannot be used with --count, --source or --format.")
    bundles, chosen, names = words.parse_arguments(bundles, chosen, takes_names=True)
    wanted = replace(build_line_selection(chosen, names, origins=source), grep=grep)
    if count:
        with prepare_analysis(reading, bundles, [fmt]) as options:
            counted = _count_lines(bundles, wanted, count, options, unique=unique)
        with use_pager():
            all(map(write_stdout, _render_counts(counted, fmt)))
        save_name_map(reading, options["redact"])
        return
    if brief:
        shown, limit, short_paths = render_briefly, limit or BRIEF_LIMIT, True
    elif fmt != "text":
        shown = partial(render_line_table, fmt=fmt)
    with prepare_analysis(reading, bundles, [fmt]) as options:
        every = found(bundles, wanted, short_paths=short_paths, **options)
        if first := next(every, None):
            every = chain([first], every)
        else:
            _report_no_match(wanted, options)
    limiter = LineLimit(limit)
    every = condense_lines(every) if brief else every
    with use_pager():
        all(map(write_stdout, shown(limiter.apply(drop_copies(every) if unique else every))))
        write_advice = write_stdout if fmt == "text" else sys.stderr.write  # a table stays valid
        if advice := limiter.describe_rest():
            write_advice(advice)
    save_name_map(reading, options["redact"])


def _count_lines(bundles: Sequence[Path], wanted: Wanted, span: str, options: Options, *, unique: bool) -> LineCounts:
    from pcmklog import analyze
    from pcmklog.query.timeline.counts import count_lines, parse_interval
    from pcmklog.query.timeline.rawlines import drop_copies

    length = parse_interval(span)
    if unique:
        counted = count_lines(drop_copies(analyze.lines(bundles, wanted, **options)), length)
    else:
        counted = analyze.count_lines(bundles, wanted, length, **options)
    if not counted.counts:
        _report_no_match(wanted, options)
    return counted


def _report_no_match(wanted: Wanted, options: Options) -> None:
    """Say what a search without a result did not cover.  A name that the bundle lacks is an error."""
    from pcmklog.report.privacy.redactor import NOT_SEARCHED

    remark = "" if options.get("secrets") else NOT_SEARCHED
    if wanted.about:
        words.raise_no_match(wanted.about, remark)
    if remark and (wanted.grep or wanted.where):
        print_remark(f"No line matches. {remark} To search them too, add --show-secrets.")


def _render_counts(counted: LineCounts, fmt: OutputFormat) -> Iterator[str]:
    from pcmklog.query.timeline.counts import render_histogram
    from pcmklog.query.timeline.line_output import render_count_table

    return render_histogram(counted) if fmt == "text" else render_count_table(counted, fmt)
