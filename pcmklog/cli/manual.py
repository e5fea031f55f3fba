"""The manual page, made from the help of the commands."""

import re
from collections.abc import Iterator
from itertools import chain
from typing import Any

import typer
from typer.core import TyperArgument

from pcmklog import __version__
from pcmklog.cli.brief import GROUPS

EXAMPLES = {
    "pcmklog customer.tar.gz": "Print a summary of the bundle, and write HTML and JSON reports to reports/.",
    "pcmklog analyze --local --since -2h": "Analyse the last two hours of the logs on this cluster node.",
    "pcmklog why customer.tar.gz node2": "Explain why node2 was fenced.",
    "pcmklog lines customer.tar.gz --around f1 --within 5s": "Print the log lines within five seconds of finding 1.",
    "pcmklog customer.tar.gz --format postmortem --display-tz Europe/Berlin": "Write a post-mortem in Berlin time.",
    "pcmklog redact customer.tar.gz -o clean.tar.gz": "Copy the bundle without its names, addresses and passwords.",
}
CLOSING_SECTIONS = """.SH EXIT STATUS
Most commands exit with 0 on success, and with 2 if the input or an option is invalid or the command failed.
Commands that assess a cluster, such as analyze and check, exit with 1 if they find errors in it.
The section on each command has the details.
.SH FILES
.TP
.I ~/.config/pcmklog/config.toml
Default values for options, under their long names.
Put the options of a single command into a table with its name, such as [analyze].
.TP
.I ~/.cache/pcmklog/
The cache, which contains the logs of recently analysed bundles.
.SH ENVIRONMENT
.TP
.BI PCMKLOG_ OPTION\\fR,\\ PCMKLOG_ COMMAND _ OPTION
Sets an option for all commands or for one command, and overrides the configuration file.
An example is PCMKLOG_DISPLAY_TZ=Europe/Berlin.
.TP
.B PCMKLOG_CONFIG
The path of a different configuration file.
.TP
.B PAGER
The program that displays long output.
.TP
.BR NO_COLOR ,\\  FORCE_COLOR
Turn colours off, or turn them on even in a pipe.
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
            f".PP\n.B {app.name}\n.I BUNDLE\n[OPTIONS] ...\n",
            f".SH DESCRIPTION\n{_paragraphs(more)}",
            ".SH EXAMPLES\n",
            *(f".TP\n.B {_plain(example)}\n{_plain(effect)}\n" for example, effect in EXAMPLES.items()),
            ".SH COMMANDS\n",
            *(part for command in _contexts(context) for part in _command(command)),
            CLOSING_SECTIONS,
        ]
    )


def _contexts(above: typer.Context) -> Iterator[typer.Context]:
    """The commands in the order of the help, each with those below it."""
    group: Any = above.command
    names = group.list_commands(above) if above.parent else chain(*GROUPS.values())
    for name in names:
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
    yield _paragraphs(context.command.epilog or "")


def _paragraphs(text: str) -> str:
    return "".join(f".PP\n{_plain(part)}\n" for part in text.split("\n\n") if part.strip())


def _plain(text: str) -> str:
    """Text in which roff finds no requests."""
    line = re.sub(r"\s+", " ", text).strip().replace("\\", "\\e").replace("-", "\\-")
    return f"\\&{line}" if line[:1] in ".'" else line
