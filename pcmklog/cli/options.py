"""The options that several commands have: groups of them, each a small frozen value that is declared once.

A command takes a group as one parameter; `expand_option_groups` shows its fields to typer as options of the command.
"""

import inspect
import sys
from collections.abc import Callable, Sequence
from dataclasses import MISSING, Field, dataclass, field, fields, is_dataclass
from functools import wraps
from pathlib import Path
from typing import Annotated, Any, Literal, get_type_hints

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
    list[Path], typer.Option("--rules", metavar="DIR", help="Load your own rules and messages from DIR.")
]
FileOption = Annotated[
    Path | None,
    typer.Option(
        "--output",
        "-o",
        metavar="FILE",
        help="Write to FILE instead of standard output.",
        callback=lambda file: None if file == Path("-") else file,
    ),
]
IncidentOption = Annotated[
    str | None,
    typer.Option(
        "--incident",
        metavar="ID",
        help="Select an incident, such as i1.",
        callback=lambda name: None if name is None else PREFIX + name,
    ),
]
"""Its value is in the form that is taken for a time or a name."""
MomentOption = Annotated[
    str | None, typer.Option("--at", "--around", metavar="TIME", help="Select a time, finding (f3) or incident (i1).")
]
DebugOption = Annotated[bool, typer.Option("--debug", help="Show the traceback of an unexpected error.")]
TIME_HELP = (
    'TIME can be a time of day (10:56), a date and time ("2019-03-22 10:56 +08:00" or "Dec 26 15:29:40"), a duration '
    'before the end of the logs (-2h), a finding (f3), an incident (i1), or an offset such as "1 min before f3". '
    "A time without a zone is in the zone that the output shows, which is UTC with JSON and CSV."
)


TextOrJson = Literal["text", "json"]
FormatOption = Annotated[TextOrJson, typer.Option("--format", "-f", help="Output format.")]
ColourMode = Literal["auto", "always", "never"]
ColorOption = Annotated[
    ColourMode,
    typer.Option(
        "--color", "--colour", metavar="WHEN", help="When to use colours: auto, always or never.", show_default=False
    ),
]
ClusterShell = Literal["pcs", "crmsh"]
ClusterShellOption = Annotated[
    ClusterShell | None,
    typer.Option("--cluster-shell", metavar="pcs|crmsh", help="Use this tool in advice if the logs show none."),
]


@dataclass(frozen=True)
class ReadOptions:
    """The command-line options that control how bundles are read."""

    rules: RulesOption = field(default_factory=list)
    messages: Annotated[
        list[Path], typer.Option("--messages", metavar="DIR", help="Load your own message definitions from DIR.")
    ] = field(default_factory=list)
    year: Annotated[
        int | None, typer.Option("--year", metavar="YEAR", help="Set the year of the newest timestamp that has none.")
    ] = None
    tz: Annotated[
        list[str], typer.Option("--tz", metavar="[NODE=]ZONE", help="Set the time zone of timestamps that have none.")
    ] = field(default_factory=list)
    offset: Annotated[
        list[str],
        typer.Option("--offset", metavar="NODE=SECONDS", help="Correct a clock that was ahead (negative if behind)."),
    ] = field(default_factory=list)
    display_tz: Annotated[
        str | None,
        typer.Option("--display-tz", metavar="ZONE", help="Time zone to display: Europe/Berlin, +08:00 or utc."),
    ] = None
    cluster_shell: ClusterShellOption = None
    jobs: Annotated[
        int, typer.Option("--jobs", "-j", min=0, metavar="N", help="Number of worker processes.", show_default=False)
    ] = 0
    no_cache: Annotated[bool, typer.Option("--no-cache", help="Do not read or write the cache.")] = False
    show_secrets: Annotated[bool, typer.Option("--show-secrets", help="Show passwords instead of hiding them.")] = False
    redact: Annotated[bool, typer.Option("--redact", help="Replace names and addresses with pseudonyms.")] = False
    names: Annotated[
        Path | None, typer.Option("--map", metavar="FILE", help="Save the pseudonyms in FILE, and reuse them.")
    ] = None
    quiet: Annotated[bool, typer.Option("--quiet", "-q", help="Hide the progress bar and the summary.")] = False


SHARED = frozenset({*(each.name for each in fields(ReadOptions)), "color", "debug"})
"""Parameters that mean the same for every command."""


@dataclass(frozen=True)
class TimeRangeOptions:
    """The command-line options that select a time range."""

    since: Annotated[str | None, typer.Option("--since", metavar="TIME", help="Start of the time range.")] = None
    until: Annotated[str | None, typer.Option("--until", metavar="TIME", help="End of the time range.")] = None
    around: Annotated[
        str | None,
        typer.Option("--around", "--at", metavar="TIME", help="Select one minute before and after TIME."),
    ] = None
    within: Annotated[
        str | None,
        typer.Option("--within", metavar="DURATION", help="Change the range of --around, for example to 30s."),
    ] = None


@dataclass(frozen=True)
class IncidentRangeOptions(TimeRangeOptions):
    """The same with an incident, which `words.parse_arguments` moves to `around`."""

    incident: IncidentOption = None


@dataclass(frozen=True)
class NodeRangeOptions(IncidentRangeOptions):
    """The command-line options that select a time range and nodes."""

    node: Annotated[list[str], typer.Option("--node", metavar="NAME", help="Show only this node (repeatable).")] = (
        field(default_factory=list)
    )


@dataclass(frozen=True)
class FilterOptions(NodeRangeOptions):
    """The command-line options that select log lines by time range, node, daemon, severity and text."""

    daemon: Annotated[
        list[str], typer.Option("--daemon", metavar="NAME", help="Show only this daemon or role (repeatable).")
    ] = field(default_factory=list)
    min_severity: Annotated[
        str | None,
        typer.Option(
            "--min-severity",
            metavar="LEVEL",
            help="Hide lines below a level, such as warning.",
            autocompletion=lambda: ["trace", "debug", "info", "notice", "warning", "error", "crit"],
        ),
    ] = None
    where: Annotated[
        str | None, typer.Option("--where", metavar="FILTER", help="Apply a filter, such as 'daemon = corosync'.")
    ] = None
    exclude: Annotated[
        list[str], typer.Option("--exclude", metavar="REGEX", help="Hide lines that match (repeatable).")
    ] = field(default_factory=list)


def expand_option_groups(command: Command) -> Command:
    """Wrap a command so that typer sees the fields of each dataclass parameter as separate options."""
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
