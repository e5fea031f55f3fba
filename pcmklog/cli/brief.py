"""A help that fits on a screen: what few people need is listed by `--help-all`, and in the manual page."""

from collections.abc import Sequence
from copy import copy
from typing import Any

import typer
from typer.core import TyperCommand, TyperGroup

ALL = "--help-all"
RARE = frozenset(
    ("cluster_shell", "color", "debug", "install_completion", "jobs", "messages", "names", "no_cache", "offset",
     "redact", "rules", "scheduler", "settle", "show_completion", "tz", "year")
)  # fmt: skip
"""Parameters that no short help has, but for those of these commands, which have many."""
CHOICE = ["since", "until", "around", "within", "node", "daemon", "min_severity", "where", "exclude"]
USUAL = {
    "analyze": ["local", "formats", "output", "show", "incident", "since", "until", "around", "database",
                "display_tz", "redact"],
    "ask": ["command", "dry_run", "real_names", "timeout", "size", "formats", "output", "around"],
    "evidence": ["since", "until", "around", "within", "size", "no_summary", "prompt", "question", "fmt", "redact"],
    "lines": [*CHOICE, "grep", "fmt"],
    "redact": ["output", "quiet"],
    "sequences": ["since", "until", "around", "within", "incident", "node", "fmt", "display_tz"],
    "show": ["context", "diff", "at", "incident", "fmt", "show_secrets"],
    "transition": ["at", "incident", "fmt"],
    "why": ["at", "incident", "fmt", "display_tz"],
    "timeline": [*CHOICE, "raw", "fmt", "output"],
}  # fmt: skip
GROUPS = {
    "Analyse": ["analyze", "check", "watch"],
    "Look closer": ["evidence", "sequences", "timeline", "lines", "show", "whois", "why", "transition", "compare",
                    "sql", "explain", "rules", "cache", "man"],
    "Conclude": ["notes", "ask", "serve"],
    "Share": ["redact", "export", "fleet"],
}  # fmt: skip
"""The program's commands in the order of the work, as in the README."""


class BriefHelpMixin:
    """Shortens the help of a command by moving rare options and the epilog to `--help-all`.

    List it before the command class.
    """

    name: str | None
    epilog: str | None
    _all: Any = None

    def get_params(self, ctx: Any) -> list[Any]:
        """The parameters, with `--help-all`; the help names that only if it leaves any out."""
        known: list[Any] = super().get_params(ctx)  # type: ignore[misc]
        if self._all is None:
            self._all = copy(known[-1])  # that of the help
            self._all.name, self._all.opts = "help_all", [ALL]
            self._all.help, self._all.callback = "Show the full help with all options.", _show
        self._all.hidden = not self._rare(known) and not self.epilog
        return [*known, self._all]

    def get_help(self, ctx: Any) -> str:
        """The help; the list of commands fits on a screen only directly below the usage line."""
        text: str = super().get_help(ctx)  # type: ignore[misc]
        if ctx.parent is not None or ctx.meta.get(ALL):
            return text
        usage, *_, commands = text.split("\n\n")
        return f"{usage}\n{commands}".replace("[OPTIONS]", f"[--version | -h | --help | {ALL}] BUNDLE |", 1)

    def format_options(self, ctx: Any, formatter: Any) -> None:
        """Writes the usual options; all after `--help-all`."""
        if ctx.parent is None and hasattr(self, "format_commands") and not ctx.meta.get(ALL):
            self.format_commands(ctx, formatter)  # the program's own commands leave only the usage line for its options
            return
        left_out = [] if ctx.meta.get(ALL) else self._rare(self.get_params(ctx))
        if left_out:  # `--help` gives its line to a more useful option, since the reader has just typed it
            left_out += [each for each in self.get_params(ctx) if "--help" in each.opts]
        for parameter in left_out:
            parameter.hidden = True
        super().format_options(ctx, formatter)  # type: ignore[misc]
        for parameter in left_out:
            parameter.hidden = False

    def format_epilog(self, ctx: Any, formatter: Any) -> None:
        """Write the details after the options, but only for `--help-all`."""
        if ctx.meta.get(ALL):
            super().format_epilog(ctx, formatter)  # type: ignore[misc]

    def _rare(self, parameters: Sequence[Any]) -> list[Any]:
        usual = USUAL.get(self.name or "")
        return [
            each
            for each in parameters
            if each.param_type_name == "option"
            and "help" not in each.name
            and (each.name not in usual if usual else each.name in RARE)
        ]


def _show(ctx: typer.Context, _parameter: object, wanted: bool) -> None:  # noqa: FBT001 - typer passes the value so
    if wanted and not ctx.resilient_parsing:
        ctx.meta[ALL] = True
        typer.echo(ctx.get_help())
        ctx.exit()


class BriefCommand(BriefHelpMixin, TyperCommand):
    """A typer command with a short help."""


class BriefGroup(BriefHelpMixin, TyperGroup):
    """A typer group of commands with a short help."""


class ProgramGroup(BriefGroup):
    """The group of the program's own commands."""

    def format_commands(self, ctx: Any, formatter: Any) -> None:  # noqa: ARG002 - typer passes it
        """Write the program's commands by group; the group has a column, since headings would not fit on a screen."""
        formatter.write("\n")
        for group, names in GROUPS.items():
            for name in names:
                summary = self.commands[name].get_short_help_str(limit=80)
                formatter.write(f"{group if name == names[0] else '':13}{name:12}{summary}\n")
