"""The classes of typer with a short help: see `brief.py`."""

from collections.abc import Callable
from typing import Any

import typer
from typer.core import TyperCommand, TyperGroup

from pcmklog.cli.brief import GROUPS, BriefHelpMixin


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


class BriefTyper(typer.Typer):
    """A typer application whose commands have a short help."""

    def command[AnyCommand: Callable[..., Any]](
        self, name: str | None = None, **options: Any
    ) -> Callable[[AnyCommand], AnyCommand]:
        """Declare the decorated function as a command."""
        return super().command(name, cls=BriefCommand, **options)
