"""`pcmklog whois`: everything about one name."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import typer

from pcmklog.cli.app import FINE, app, reader, sentences
from pcmklog.cli.names import completed
from pcmklog.cli.options import Reading, grouped
from pcmklog.cli.terminal import columns, out, paged
from pcmklog.cli.words import NOUNS, parted
from pcmklog.model import PcmklogError


class Form(StrEnum):
    """What an account of a name can be written as."""

    TEXT = "text"
    JSON = "json"


@app.command()
@grouped
def whois(
    words: Annotated[
        list[str],
        typer.Argument(metavar="BUNDLE NAME", show_default=False, hidden=True, autocompletion=completed),
    ],
    *,
    fmt: Annotated[Form, typer.Option("--format", "-f", help="What to write.")] = Form.TEXT,
    reading: Reading,
) -> int:
    """Show everything about a node, resource, process or finding.

    pcmklog whois BUNDLE node1

    NAME is a node, one of its addresses or ids, a process id, a resource or a finding (f3).  Shown are its names,
    addresses, ids and releases, startups, shutdowns, losses and fencing, where resources ran, findings, and the first
    and last log line.

    Exit status: 0 done, 2 the bundle cannot be analysed or nothing in it has this name.
    """
    with sentences(debug=reading.debug):
        bundles, rest = parted(words)
        if not rest and len(bundles) > 1:  # a file has this name too
            rest = [str(bundles.pop())]
        if not rest:
            raise PcmklogError("Name a bundle, and then what you want to know about: pcmklog whois BUNDLE node1.")
        from pcmklog.analyze import whois as found
        from pcmklog.query import profiles

        with reader(reading) as options:
            known = found(bundles, " ".join(word for word in rest if len(rest) == 1 or word not in NOUNS), **options)
        with paged():
            out(profiles.render_json(known) if fmt is Form.JSON else profiles.render_text(known, columns(100)))
        return FINE
