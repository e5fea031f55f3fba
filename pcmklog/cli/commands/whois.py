"""`pcmklog whois`: everything about one name."""

from typing import Annotated

import typer

from pcmklog.cli.app import app, prepare_analysis
from pcmklog.cli.names import complete_name
from pcmklog.cli.options import FormatOption, IncidentOption, ReadOptions
from pcmklog.cli.terminal import get_terminal_width, write_paged
from pcmklog.cli.words import NOUNS, split_arguments
from pcmklog.model import PcmklogError


@app.command()
def whois(
    words: Annotated[
        list[str],
        typer.Argument(metavar="BUNDLE NAME", show_default=False, hidden=True, autocompletion=complete_name),
    ],
    *,
    incident: IncidentOption = None,
    fmt: FormatOption = "text",
    reading: ReadOptions,
) -> None:
    """Show details of a node, resource, process or finding.

    Example: pcmklog whois BUNDLE node1

    NAME is the name, address or id of a node, a process id, a resource, a finding (f3), an incident (i1), or a startup
    or shutdown (s3). The output lists its other names, its history, its findings, and its first and last log lines.

    Exit status: 0 on success, 2 if the bundle is invalid or NAME is not found.
    """
    bundles, rest = split_arguments(words)
    if incident and rest:
        raise PcmklogError(f"Name either {' '.join(rest)} or an incident, not both.")
    rest = [incident] if incident else rest
    if not rest and len(bundles) > 1:  # a file has this name too
        rest = [str(bundles.pop())]
    if not rest:
        raise PcmklogError("Name a bundle, and then what you want to know about: pcmklog whois BUNDLE node1.")
    from pcmklog.analyze import whois as found
    from pcmklog.query.whois import render_json, render_text

    with prepare_analysis(reading, bundles, [fmt]) as options:
        known = found(bundles, " ".join(word for word in rest if len(rest) == 1 or word not in NOUNS), **options)
    write_paged(render_json(known) if fmt == "json" else render_text(known, get_terminal_width(100)))
