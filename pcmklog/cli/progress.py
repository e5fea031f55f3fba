"""A line on the terminal that shows how far a long command has come, and how long its reading may still take."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import monotonic
from typing import TYPE_CHECKING, TextIO

if TYPE_CHECKING:
    from rich.progress import Progress

PROGRESS_DELAY_S = 1.0
"""Seconds without a progress bar.  A shorter command does not import `rich.progress`."""
REDRAW_S = 0.1  # between two updates of the progress bar
BAR_WIDTH = 20


class ProgressBar:
    """Draws the progress of one command; each `show` method takes what is done, and the total or 0."""

    def __init__(self, terminal: TextIO, clock: Callable[[], float] = monotonic) -> None:
        self._terminal, self._clock = terminal, clock
        self._due = clock() + PROGRESS_DELAY_S
        self._display: Progress | None = None
        self._unit = ""

    def show_bytes(self, done: int, total: int) -> None:
        self._show("bytes", done, total)

    def show_bundles(self, done: int, total: int) -> None:
        self._show("bundles", done, total)

    def show_steps(self, done: int, total: int) -> None:
        """Show only the share: steps differ too much in length for an estimate."""
        self._show("steps", done, total)

    def clear(self) -> None:
        if self._display:
            self._display.stop()

    def _show(self, unit: str, done: int, total: int) -> None:
        now = self._clock()
        is_urgent = self._display is not None and unit == "steps"  # the next step may take long
        if now < self._due and not is_urgent:
            return
        self._due = now + REDRAW_S
        if self._display is None or unit != self._unit:
            self.clear()
            self._display, self._unit = self._start_display(unit), unit
            self._display.add_task("", total=total or None, completed=min(done, total or done))
        self._display.update(self._display.task_ids[0], completed=min(done, total or done), refresh=True)

    def _start_display(self, unit: str) -> Progress:
        from rich import progress
        from rich.console import Console

        share = progress.BarColumn(BAR_WIDTH), progress.TaskProgressColumn()
        columns: dict[str, tuple[str | progress.ProgressColumn, ...]] = {
            "bytes": ("reading", *share, progress.DownloadColumn(), progress.TimeRemainingColumn()),
            "bundles": ("reading", *share, progress.MofNCompleteColumn(), "bundles", progress.TimeRemainingColumn()),
            "steps": ("analysing", *share),
        }
        display = progress.Progress(
            *columns[unit],
            console=Console(file=self._terminal, force_terminal=True),
            get_time=self._clock,
            transient=True,
            auto_refresh=False,  # a process with a second thread does not fork its workers
            redirect_stdout=False,
            redirect_stderr=False,
        )
        display.start()
        display.console.show_cursor()  # a killed process could not restore it
        return display


@contextmanager
def show_progress(*, quiet: bool) -> Iterator[ProgressBar | None]:
    """Provide a bar on standard error, which is gone after the block; None if quiet or without a terminal."""
    if quiet or not sys.stderr.isatty():
        yield None
        return
    bar = ProgressBar(sys.stderr)
    try:
        yield bar
    finally:
        bar.clear()
