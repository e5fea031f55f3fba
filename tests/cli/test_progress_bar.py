"""The progress bar shows bytes and the time left, by a clock that the test sets."""

import io
import re
import threading

import pytest

from pcmklog.cli.progress import ProgressBar


@pytest.fixture(autouse=True)
def _plain_terminal(monkeypatch):
    for name, value in {"TERM": "xterm", "COLUMNS": "80", "NO_COLOR": "1"}.items():
        monkeypatch.setenv(name, value)


def record(method, *calls):
    """Return what is written for calls of (seconds, done, total), before and when the bar is cleared."""
    terminal, clock, threads = io.StringIO(), [0], threading.active_count()
    bar = ProgressBar(terminal, lambda: clock[0])
    for clock[0], done, total in calls:
        method(bar, done, total)
    assert threading.active_count() == threads
    drawn = terminal.getvalue()
    bar.clear()
    return drawn, terminal.getvalue().removeprefix(drawn)


def draw(method, *calls):
    """Return the words of each line that is drawn."""
    text = re.sub(r"\x1b\[[?\d;]*\w|[━╸╺]", "", record(method, *calls)[0])
    return [*dict.fromkeys(" ".join(line.split()) for line in text.split("\r") if line.strip())]


def test_reading_shows_bytes_and_the_time_left():
    lines = draw(ProgressBar.show_bytes, *((second, second * 5_000_000, 200_000_000) for second in (2, 6, 10)))
    assert lines[-1] == "reading 25% 50.0/200.0 MB 0:00:30"


def test_no_more_than_the_total_is_shown():
    assert draw(ProgressBar.show_bytes, (2, 0, 9000), (9, 9500, 9000))[-1].startswith("reading 100% 9.0/9.0 kB")


def test_a_pipe_has_only_its_bytes():
    assert draw(ProgressBar.show_bytes, (0, 0, 0), (5, 7_000_000, 0)) == ["reading 7.0/? MB"]


def test_bundles_are_counted_and_steps_have_only_a_share():
    assert "2/9 bundles" in draw(ProgressBar.show_bundles, (0, 1, 9), (60, 2, 9))[0]
    assert draw(ProgressBar.show_steps, (60, 5, 10), (60, 6, 10)) == ["analysing 50%", "analysing 60%"]


def test_the_cursor_stays_visible_and_the_bar_is_erased():
    drawn, cleared = record(ProgressBar.show_bytes, (2, 1, 2))
    assert re.findall(r"\x1b\[\?25([hl])", drawn)[-1] == "h"
    assert cleared.endswith("\x1b[2K")


def test_a_short_command_draws_nothing():
    assert draw(ProgressBar.show_bytes, (0.1, 1, 2), (0.9, 2, 2)) == []


def test_thousands_of_files_in_a_second_are_drawn_ten_times():
    assert len(draw(ProgressBar.show_bytes, *((2 + n / 5000, n, 5000) for n in range(5000)))) <= 11
