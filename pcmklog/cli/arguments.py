"""The classes of typer with a short help: see `brief.py`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

import typer
from typer.core import TyperCommand, TyperGroup

from pcmklog.cli.brief import BriefHelpMixin

AnyCommand = TypeVar("AnyCommand", bound=Callable[..., Any])


class BriefCommand(BriefHelpMixin, TyperCommand):
    """A typer command with a short help."""


class BriefGroup(BriefHelpMixin, TyperGroup):
    """A typer group of commands with a short help."""


class BriefTyper(typer.Typer):
    """A typer application whose commands have a short help."""

    def command(self, name: str | None = None, **options: Any) -> Callable[[AnyCommand], AnyCommand]:
        """Declare the decorated function as a command."""
        return super().command(name, cls=BriefCommand, **options)
