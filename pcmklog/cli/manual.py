"""The manual page, made from the help of the commands."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

import typer
from typer.core import TyperArgument

from pcmklog import __version__

FILES = """.SH FILES
.TP
.I ~/.config/pcmklog/config.toml
Values for options that are not given, by their long names; those of one command below its name in brackets.
.SH ENVIRONMENT
.TP
.BI PCMKLOG_ OPTION\\fR,\\ PCMKLOG_ COMMAND _ OPTION
The same for one run or one shell: PCMKLOG_DISPLAY_TZ=Europe/Berlin.
.TP
.B PCMKLOG_CONFIG
Another configuration file.
.TP
.BR PAGER ,\\  NO_COLOR ,\\  FORCE_COLOR
The program that shows long output, and whether there are colours.
"""


def render_man_page(app: Any) -> str:
    """Render the manual page as roff, from the help of the commands."""
    context = typer.Context(app, info_name=app.name)
    title, _, more = app.help.partition("\n\n")
    return "".join(
        [
            f'.TH {app.name.upper()} 1 "" "{app.name} {__version__}" "User Commands"\n.nh\n.ad l\n',
            f".SH NAME\n{app.name} \\- {_plain(title.rstrip('.'))}\n",
            f".SH SYNOPSIS\n.B {app.name}\n.I COMMAND\n[OPTIONS] ...\n",
            f".SH DESCRIPTION\n{_paragraphs(more)}",
            ".SH COMMANDS\n",
            *(part for command in _contexts(context) for part in _command(command)),
            FILES,
        ]
    )


def _contexts(above: typer.Context) -> Iterator[typer.Context]:
    """The commands in the order of the help, each with those below it."""
    group: Any = above.command
    for name in group.list_commands(above):
        context = typer.Context(group.commands[name], info_name=name, parent=above)
        yield from _contexts(context) if hasattr(context.command, "commands") else [context]


def _command(context: typer.Context) -> Iterator[str]:
    usage = " ".join([context.command_path, *context.command.collect_usage_pieces(context)])
    yield f".SS {_plain(usage)}\n{_paragraphs(context.command.help or '')}"
    parameters: list[Any] = context.command.get_params(context)
    for parameter in parameters:
        parameter.hidden = isinstance(parameter, TyperArgument) and parameter.hidden  # a short help has fewer options
        if record := parameter.get_help_record(context):
            yield f".TP\n.B {_plain(record[0])}\n{_plain(record[1])}\n"


def _paragraphs(text: str) -> str:
    return "".join(f".PP\n{_plain(part)}\n" for part in text.split("\n\n") if part.strip())


def _plain(text: str) -> str:
    """Text in which roff finds no requests."""
    line = re.sub(r"\s+", " ", text).strip().replace("\\", "\\e").replace("-", "\\-")
    return f"\\&{line}" if line[:1] in ".'" else line
