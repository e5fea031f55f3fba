"""A line on the terminal that shows how far a long command has come, and how long its reading may still take."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import monotonic
from typing import TextIO

PATIENCE_S = 1.0
"""Seconds without a progress bar."""
REDRAW_S = 0.1
BAR_WIDTH, USUAL_WIDTH = 20, 80
LEAST_SHARE = 0.02  # of the work, from which on the time for the rest is estimated
CLEAR = "\x1b[K"
Describe = Callable[[int, int], str]


class ProgressBar:
    """Draws the progress of one command; each `show` method takes what is done, and the total or 0."""

    def __init__(self, terminal: TextIO, clock: Callable[[], float] = monotonic) -> None:
        self._terminal, self._clock = terminal, clock
        self._began = clock()
        self._drawn: tuple[str, float] | None = None  # the label and the time
        self._first: tuple[float, int] | None = None  # the time of the first call, and what was done by then

    def show_bytes(self, done: int, total: int) -> None:
        self._show("reading", done, total, describe_bytes)

    def show_bundles(self, done: int, total: int) -> None:
        self._show("reading", done, total, "{} of {} bundles".format)

    def show_steps(self, done: int, total: int) -> None:
        """Show only the share: steps differ too much in length for an estimate."""
        self._show("analysing", done, total)

    def clear(self) -> None:
        if self._drawn:
            self._write("")

    def _show(self, label: str, done: int, total: int, describe: Describe | None = None) -> None:
        now = self._clock()
        self._first = self._first or (now, done)
        is_fresh = self._drawn is not None and self._drawn[0] == label and now - self._drawn[1] < REDRAW_S
        if now - self._began < PATIENCE_S or (describe and is_fresh):
            return
        self._drawn = label, now
        share = min(1.0, done / total) if total else 0.0
        line = f"{label:9} [{'#' * round(BAR_WIDTH * share):{BAR_WIDTH}}] {share:4.0%}" if total else label
        if describe:
            line += f" {describe(min(done, total or done), total)}"
            spent, gained = now - self._first[0], done - self._first[1]
            if done < total and gained >= total * LEAST_SHARE and spent >= PATIENCE_S:
                line += f", {describe_time_left(spent * (total - done) / gained)}"
        self._write(line[: self._measure_width() - 1])  # a line that wraps cannot be drawn over

    def _measure_width(self) -> int:
        try:
            return os.get_terminal_size(self._terminal.fileno()).columns or USUAL_WIDTH
        except OSError:
            return USUAL_WIDTH

    def _write(self, line: str) -> None:
        self._terminal.write(f"\r{line}{CLEAR}")
        self._terminal.flush()


def describe_bytes(done: int, total: int) -> str:
    """Return how much was read; the total of a pipe is 0.

    >>> describe_bytes(12_340_000, 254_000_000), describe_bytes(700_000_000, 0), describe_bytes(400, 90_000)
    ('12.3 of 254.0 MB', '700.0 MB', '0.4 of 90.0 kB')
    """
    scale, unit = next((pair for pair in ((1e9, "GB"), (1e6, "MB")) if (total or done) >= pair[0]), (1e3, "kB"))
    return f"{done / scale:.1f} of {total / scale:.1f} {unit}" if total else f"{done / scale:.1f} {unit}"


def describe_time_left(seconds: float) -> str:
    """Return an estimate, no finer than it can be.

    >>> [*map(describe_time_left, (0.2, 43, 200))]
    ['about 1 s left', 'about 45 s left', 'about 3 min left']
    """
    if seconds >= 90:
        return f"about {round(seconds / 60)} min left"
    return f"about {max(1, round(seconds)) if seconds < 10 else 5 * round(seconds / 5)} s left"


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
