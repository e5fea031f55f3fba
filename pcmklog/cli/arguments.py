"""The classes of typer with a short help: see `brief.py`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

import typer
from typer.core import TyperCommand, TyperGroup, TyperOption

from pcmklog.cli.brief import BriefHelpMixin
from pcmklog.cli.plain_arguments import parse_plain_arguments

AnyCommand = TypeVar("AnyCommand", bound=Callable[..., Any])


class BriefCommand(BriefHelpMixin, TyperCommand):
    """A typer command with a short help."""

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        """Put the values of the parameters into the context, and return the arguments that are left."""
        if (values := parse_plain_arguments(self, ctx, args)) is None:
            return super().parse_args(ctx, args)
        ctx.params.update(values)
        return []


class BriefGroup(BriefHelpMixin, TyperGroup):
    """A typer group of commands with a short help."""

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        """Parse the group's own options.  Help and completion default to None, which typer would give to pydantic."""
        for option in self.get_params(ctx):
            if isinstance(option, TyperOption) and option.is_flag and option.default is None:
                option.default = False
        return super().parse_args(ctx, args)


class BriefTyper(typer.Typer):
    """A typer application whose commands have a short help."""

    def command(self, name: str | None = None, **options: Any) -> Callable[[AnyCommand], AnyCommand]:
        """Declare the decorated function as a command."""
        return super().command(name, cls=BriefCommand, **options)
