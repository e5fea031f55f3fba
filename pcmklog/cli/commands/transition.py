"""`pcmklog transition`: what the scheduler planned, and why."""

from shlex import join
from typing import Annotated, Literal

import typer

from pcmklog.cli.app import app, prepare_analysis
from pcmklog.cli.names import complete_name
from pcmklog.cli.options import TIME_HELP, IncidentOption, MomentOption, ReadOptions
from pcmklog.cli.terminal import get_terminal_width, write_paged, write_stdout
from pcmklog.cli.words import NOUNS, split_arguments, split_moment
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.query.incident_names import PREFIX, names_incident

INPUT = compile_lazily(r"(?:\S*/)?pe-(?:input|warn|error)-\d+\S*")


OutputFormat = Literal["text", "json", "xml"]


@app.command(epilog=TIME_HELP)
def transition(
    words: Annotated[
        list[str],
        typer.Argument(
            metavar="BUNDLE [N [N] | NAME | around TIME]", show_default=False, hidden=True, autocompletion=complete_name
        ),
    ],
    *,
    at: MomentOption = None,
    incident: IncidentOption = None,
    fmt: Annotated[
        OutputFormat,
        typer.Option(
            "--format", "-f", metavar="FORMAT", help="text, json, or xml for crm_simulate.", show_default=False
        ),
    ] = "text",
    reading: ReadOptions,
) -> None:
    """Explain what the scheduler planned, and why.

    Example: pcmklog transition BUNDLE around f3

    This shows the reasons for a transition, and each action with its result. If Pacemaker's crm_simulate is installed,
    it also shows the node scores.

    N is a transition number, pe-input-N or last. Give two transitions to see what changed between them. Give the NAME
    of a resource, group, node or incident to see why resources were started, stopped or moved. If you give only the
    bundle, all transitions are listed.

    Exit status: 0 on success, 2 if the bundle cannot be analysed or does not contain the transition.
    """
    from pcmklog.analyze import scheduler_input
    from pcmklog.analyze import transitions as found
    from pcmklog.query.transitions import text

    bundles, rest = split_arguments(words, INPUT)
    names, moment = split_moment([word for word in rest if word not in NOUNS], at, incident)
    if moment is None:
        wanted = " ".join(names)
    elif names_incident(moment):
        wanted = " ".join([*names, PREFIX + moment.removeprefix(PREFIX)])
    else:
        wanted = f"around {moment}"
    with prepare_analysis(reading, formats=[fmt]) as options:
        if fmt == "xml":
            write_stdout(f"{scheduler_input(bundles, wanted, **options)}\n")
            return
        plans = found(bundles, wanted, **options)
    if fmt == "json":
        write_paged(text.render_json(plans))
    else:
        write_paged(text.render_selection(plans, wanted, get_terminal_width(100), join(map(str, bundles))))
