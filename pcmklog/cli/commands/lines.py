"""`pcmklog lines`: every line of all logs in the order of time."""

from __future__ import annotations

from functools import partial
from itertools import chain
from typing import Annotated

import typer

from pcmklog.cli import words
from pcmklog.cli.app import FINE, app, build_line_selection, prepare_analysis, report_errors, save_name_map
from pcmklog.cli.options import FilterOptions, NamedArgument, ReadOptions, expand_option_groups
from pcmklog.cli.terminal import use_pager, write_stdout


@app.command()
@expand_option_groups
def lines(
    bundles: NamedArgument,
    *,
    chosen: FilterOptions,
    unique: Annotated[bool, typer.Option("--unique", help="Show a message once if several logs have it.")] = False,
    source: Annotated[bool, typer.Option("--source", help="Add the source code location of each line.")] = False,
    count: Annotated[
        str | None, typer.Option("--count", metavar="DURATION", help="Count the lines of each node: 10s, 1min, 1h.")
    ] = None,
    reading: ReadOptions,
) -> int:
    """Show every log line of all nodes, sorted by time.

    pcmklog lines BUNDLE vip around f1 shows the lines about a name near a finding.  TIME is 10:56, "yesterday 14:00",
    "2019-03-22 10:56 +08:00", -2h (before the end), f3 or "10 min before f3".

    Exit status: 0 done, 2 the bundle cannot be analysed or an option is wrong.
    """
    with report_errors(debug=reading.debug):
        from pcmklog.analyze import lines as found
        from pcmklog.query.timeline.rawlines import drop_copies
        from pcmklog.query.timeline.rawlines import render as shown

        if count:
            from pcmklog.query.timeline.counts import render_histogram

            shown = partial(render_histogram, span=count)
        bundles, chosen, names = words.parse_arguments(bundles, chosen)
        with prepare_analysis(reading, bundles) as options:
            every = found(bundles, build_line_selection(chosen, names, origins=source), **options)
            if names:
                first = next(every, None)
                every = chain([first], every) if first else words.raise_no_match(names)
        with use_pager():
            all(map(write_stdout, shown(drop_copies(every) if unique else every)))
        save_name_map(reading, options["redact"])
        return FINE
