"""`pcmklog transition`: what the scheduler planned, and why."""

from __future__ import annotations

import re
from enum import StrEnum
from shlex import join
from typing import Annotated

import typer

from pcmklog.cli.app import FINE, app, reader, sentences
from pcmklog.cli.names import completed
from pcmklog.cli.options import Reading, grouped
from pcmklog.cli.terminal import columns, out, paged
from pcmklog.cli.words import AT, NOUNS, parted

INPUT = re.compile(r"(?:\S*/)?pe-(?:input|warn|error)-\d+\S*")


class Form(StrEnum):
    """What transitions can be written as."""

    TEXT = "text"
    JSON = "json"
    XML = "xml"


@app.command()
@grouped
def transition(
    words: Annotated[
        list[str],
        typer.Argument(
            metavar="BUNDLE [N [N] | NAME | around TIME]", show_default=False, hidden=True, autocompletion=completed
        ),
    ],
    *,
    fmt: Annotated[
        Form,
        typer.Option(
            "--format", "-f", metavar="FORMAT", help="text, json, or xml for crm_simulate.", show_default=False
        ),
    ] = Form.TEXT,
    reading: Reading,
) -> int:
    """Explain what the scheduler planned, and why.

    pcmklog transition BUNDLE around f3 has the reasons, each action with its result, and the scores of the nodes where
    Pacemaker's crm_simulate is installed.  N is the number of a transition, pe-input-N or last, and a time is written
    as for `timeline`; without them all transitions are listed.  Of two transitions, what changed between them is told.
    pcmklog transition BUNDLE vip has why a resource was started, stopped or moved; a group or a node can be named too.

    Exit status: 0 done, 2 the bundle cannot be analysed or has no such transition.
    """
    with sentences(debug=reading.debug):
        from pcmklog.analyze import scheduler_input
        from pcmklog.analyze import transitions as found
        from pcmklog.query.transitions import text

        bundles, rest = parted(words, INPUT)
        rest = [word for word in rest if word not in NOUNS]
        rest = ["around", *rest] if rest and AT.fullmatch(rest[0]) else rest
        wanted = " ".join(rest[rest.index("around") :] if "around" in rest else rest)
        with reader(reading) as options:
            if fmt is Form.XML:
                out(f"{scheduler_input(bundles, wanted, **options)}\n")
                return FINE
            plans = found(bundles, wanted, **options)
        with paged():
            if fmt is Form.JSON:
                out(text.render_json(plans))
            else:
                out(text.render_selection(plans, wanted, columns(100), join(map(str, bundles))))
        return FINE
