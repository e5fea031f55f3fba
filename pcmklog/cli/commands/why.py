"""`pcmklog why`: why a resource is stopped, moved or restarted, and why a node was fenced."""

import re
from typing import Annotated

import typer

from pcmklog.cli.app import app, prepare_analysis
from pcmklog.cli.names import complete_name
from pcmklog.cli.options import (
    TIME_HELP,
    FormatOption,
    IncidentOption,
    MomentOption,
    ReadOptions,
)
from pcmklog.cli.terminal import get_terminal_width, should_use_colour, write_paged
from pcmklog.cli.words import NOUNS, TIMES, split_arguments, split_moment
from pcmklog.model import PcmklogError
from pcmklog.query.incident_names import choose_moment

FILLERS = NOUNS | {"is", "was", "not", "stopped", "down", "running", "promoted", "moved", "restarted", "fenced"}


@app.command(epilog=TIME_HELP)
def why(
    words: Annotated[
        list[str],
        typer.Argument(metavar="BUNDLE [RESOURCE|NODE]", show_default=False, hidden=True, autocompletion=complete_name),
    ],
    *,
    at: MomentOption = None,
    incident: IncidentOption = None,
    fmt: FormatOption = "text",
    reading: ReadOptions,
) -> None:
    """Explain why a resource stopped or a node was fenced.

    Example: pcmklog why BUNDLE vip

    The answer is a chain of reasons that begins with the root cause. For each setting involved, it shows the line in
    the CIB, who set it and when, and the command that removes it. Without a name, pcmklog explains every resource that
    is not running or not promoted. BUNDLE can also be a single cib.xml or pe-input-N.bz2 file.

    Exit status: 0 on success, 2 if the bundle cannot be analysed or does not contain the name.
    """
    bundles, rest = split_arguments(words)
    if not rest and len(bundles) == 2 and re.fullmatch(r"[\w-]+", str(bundles[1])) and bundles[0].is_file():
        rest = [str(bundles.pop())]  # a file or folder has the name of the resource too
    name, at = _split_words(rest, choose_moment(at, incident))
    from pcmklog.analyze import why as ask
    from pcmklog.query.why.text import render_json, render_text

    with prepare_analysis(reading, bundles, [fmt]) as options:
        answer = ask(bundles, name, at, **options)
    width, colour = get_terminal_width(100), should_use_colour()
    write_paged(render_json(answer) if fmt == "json" else render_text(answer, width, colour=colour))


def _split_words(words: list[str], at: str | None) -> tuple[str | None, str | None]:
    """Return the name and the time in words such as `is vip stopped at 14:05`."""
    first = words[:1] if words and words[0] not in TIMES and ":" not in words[0] else []  # a resource may be called f5
    names, at = split_moment(words, at, begin=len(first))
    names = [word for word in names if len(names) == 1 or word not in FILLERS]
    if len(names) > 1:
        raise PcmklogError(f"Name one resource or node, not {' and '.join(names)}.")
    return names[0] if names else None, at
