"""The options that several commands have: groups of them, each a small frozen value that is declared once.

A command takes a group as one parameter; `expand_option_groups` shows its fields to typer as options of the command.
"""

from __future__ import annotations

import inspect
import sys
from collections.abc import Callable, Sequence
from dataclasses import MISSING, Field, dataclass, field, fields, is_dataclass
from enum import StrEnum
from functools import wraps
from pathlib import Path
from typing import Annotated, Any, get_type_hints

import typer

from pcmklog.cli.names import complete_name
from pcmklog.model import PcmklogError
from pcmklog.query.incident_names import PREFIX

Command = Callable[..., Any]

BundleArgument = Annotated[list[Path], typer.Argument(metavar="BUNDLE", show_default=False, hidden=True)]
"""Its help is a sentence of the command's own."""
NamedArgument = Annotated[
    list[Path], typer.Argument(metavar="BUNDLE", show_default=False, hidden=True, autocompletion=complete_name)
]
"""The same where names may stand behind the bundle."""
RulesOption = Annotated[
    list[Path], typer.Option("--rules", metavar="DIR", help="Folder with your own rules and messages.")
]
FileOption = Annotated[
    Path | None,
    typer.Option(
        "--output",
        "-o",
        metavar="FILE",
        help="File to write instead of standard output.",
        callback=lambda file: None if file == Path("-") else file,
    ),
]
IncidentOption = Annotated[
    str | None,
    typer.Option(
        "--incident",
        metavar="ID",
        help="An incident, such as i1.",
        callback=lambda name: None if name is None else PREFIX + name,
    ),
]
"""Its value is in the form that is taken for a time or a name."""
MomentOption = Annotated[
    str | None, typer.Option("--at", "--around", metavar="TIME", help="A time, finding (f3) or incident (i1).")
]
DebugOption = Annotated[bool, typer.Option("--debug", help="Show the traceback of an unexpected error.")]


class ColourMode(StrEnum):
    """The values of `--color`."""

    AUTO = "auto"
    ALWAYS = "always"
    NEVER = "never"


ColorOption = Annotated[
    ColourMode, typer.Option("--color", "--colour", metavar="WHEN", help="auto, always or never.", show_default=False)
]


class ClusterShell(StrEnum):
    """The values of `--cluster-shell`."""

    PCS = "pcs"
    CRMSH = "crmsh"


ClusterShellOption = Annotated[
    ClusterShell | None,
    typer.Option("--cluster-shell", metavar="pcs|crmsh", help="Tool for advice, unless a bundle shows one."),
]


@dataclass(frozen=True)
class ReadOptions:
    """The command-line options that control how bundles are read."""

    rules: RulesOption = field(default_factory=list)
    messages: Annotated[
        list[Path], typer.Option("--messages", metavar="DIR", help="Folder with your own messages.")
    ] = field(default_factory=list)
    year: Annotated[
        int | None, typer.Option("--year", metavar="YEAR", help="Year of the newest timestamp that has no year.")
    ] = None
    tz: Annotated[
        list[str], typer.Option("--tz", metavar="[NODE=]ZONE", help="Time zone for timestamps that have no zone.")
    ] = field(default_factory=list)
    offset: Annotated[
        list[str],
        typer.Option("--offset", metavar="NODE=SECONDS", help="Seconds that a clock was ahead (-3.5: behind)."),
    ] = field(default_factory=list)
    display_tz: Annotated[
        str | None,
        typer.Option("--display-tz", metavar="ZONE", help="Show times in UTC, Europe/Berlin, +08:00 or node."),
    ] = None
    cluster_shell: ClusterShellOption = None
    jobs: Annotated[
        int, typer.Option("--jobs", "-j", min=0, metavar="N", help="Number of worker processes.", show_default=False)
    ] = 0
    no_cache: Annotated[bool, typer.Option("--no-cache", help="Read the bundle again, and cache nothing.")] = False
    show_secrets: Annotated[bool, typer.Option("--show-secrets", help="Show passwords instead of hiding them.")] = False
    redact: Annotated[bool, typer.Option("--redact", help="Replace names and addresses: node1, 192.0.2.1.")] = False
    names: Annotated[
        Path | None, typer.Option("--map", metavar="FILE", help="Save the replaced names here, and use them again.")
    ] = None
    quiet: Annotated[bool, typer.Option("--quiet", "-q", help="No progress bar and no summary.")] = False
    debug: DebugOption = False


SHARED = frozenset({*(each.name for each in fields(ReadOptions)), "color"})
"""Parameters that mean the same for every command."""


@dataclass(frozen=True)
class TimeRangeOptions:
    """The command-line options that select a time range."""

    since: Annotated[str | None, typer.Option("--since", metavar="TIME", help="Start of the time range.")] = None
    until: Annotated[str | None, typer.Option("--until", metavar="TIME", help="End of the time range.")] = None
    around: Annotated[
        str | None,
        typer.Option("--around", "--at", metavar="TIME", help="A minute around a time, finding or incident."),
    ] = None
    within: Annotated[
        str | None, typer.Option("--within", metavar="DURATION", help="Time before and after --around: 30s, 10min.")
    ] = None


@dataclass(frozen=True)
class IncidentRangeOptions(TimeRangeOptions):
    """The same with an incident, which `words.parse_arguments` moves to `around`."""

    incident: IncidentOption = None


@dataclass(frozen=True)
class NodeRangeOptions(IncidentRangeOptions):
    """The command-line options that select a time range and nodes."""

    node: Annotated[list[str], typer.Option("--node", metavar="NAME", help="Only this node; may be repeated.")] = field(
        default_factory=list
    )


@dataclass(frozen=True)
class FilterOptions(NodeRangeOptions):
    """The command-line options that select log lines by time range, node, daemon, severity and text."""

    daemon: Annotated[
        list[str], typer.Option("--daemon", metavar="NAME", help="Only this daemon or role; may be repeated.")
    ] = field(default_factory=list)
    min_severity: Annotated[
        str | None,
        typer.Option(
            "--min-severity",
            metavar="LEVEL",
            help="Lowest level that is shown: trace ... error.",
            autocompletion=lambda: ["trace", "debug", "info", "notice", "warning", "error", "crit"],
        ),
    ] = None
    where: Annotated[
        str | None, typer.Option("--where", metavar="FILTER", help="'daemon = corosync and text ~ \"FAULTY\"'")
    ] = None
    exclude: Annotated[
        list[str], typer.Option("--exclude", metavar="REGEX", help="Exclude lines with this text; may be repeated.")
    ] = field(default_factory=list)


def expand_option_groups(command: Command) -> Command:
    """Decorate a command so that typer sees the fields of each dataclass parameter as separate options."""
    hints = get_type_hints(command, include_extras=True)
    groups = {name: hint for name, hint in hints.items() if isinstance(hint, type) and is_dataclass(hint)}

    @wraps(command)
    def run(**values: Any) -> Any:
        for name, group in groups.items():
            values[name] = group(**{each.name: values.pop(each.name) for each in fields(group)})
        return command(**values)

    shown: list[inspect.Parameter] = []
    for name, parameter in inspect.signature(command).parameters.items():
        shown += _options(groups[name]) if name in groups else [parameter.replace(annotation=hints[name])]
    ordered = sorted(shown, key=lambda parameter: parameter.kind)
    run.__signature__ = inspect.Signature(ordered)  # type: ignore[attr-defined]
    return run


def _options(group: Any) -> list[inspect.Parameter]:
    hints = get_type_hints(group, include_extras=True)
    return [
        inspect.Parameter(
            each.name, inspect.Parameter.KEYWORD_ONLY, default=_default(each), annotation=hints[each.name]
        )
        for each in fields(group)
    ]


def _default(option: Field[Any]) -> Any:
    return option.default if option.default_factory is MISSING else option.default_factory()


def check_output(formats: Sequence[str], *, to_stdout: bool, show: bool = False) -> None:
    """Raise PcmklogError for output options that would only fail after the analysis."""
    message = ""
    if to_stdout and show:
        message = "--open needs a folder for --output, not standard output."
    elif to_stdout and len(formats) > 1:
        message = "Standard output takes only one format; use --output DIR for several."
    elif to_stdout and "png" in formats and sys.stdout.isatty():
        message = "A terminal cannot show a PNG; write it to a file with --output, or use a pipe."
    if message:
        raise PcmklogError(message)
