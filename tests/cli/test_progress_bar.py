"""The progress bar shows bytes and the time left, by a clock that the test sets."""

import io

from pcmklog.cli.progress import CLEAR, ProgressBar


def draw(method, *calls):
    """Return the lines that are drawn for calls of (seconds, done, total)."""
    terminal, times = io.StringIO(), iter([0, *(call[0] for call in calls)])
    bar = ProgressBar(terminal, lambda: next(times))
    for _, done, total in calls:
        method(bar, done, total)
    bar.clear()
    return terminal.getvalue().replace(CLEAR, "").split("\r")[1:]


def test_reading_shows_bytes_and_the_time_left():
    lines = draw(ProgressBar.show_bytes, (0.5, 0, 200_000_000), (10.5, 50_000_000, 200_000_000))
    assert lines == ["reading   [#####               ]  25% 50.0 of 200.0 MB, about 30 s left", ""]


def test_no_time_is_estimated_from_too_little_or_at_the_end():
    lines = draw(ProgressBar.show_bytes, (2, 0, 9000), (2.5, 3000, 9000), (9, 9500, 9000))
    assert [line.partition("% ")[2] for line in lines] == ["0.0 of 9.0 kB", "3.0 of 9.0 kB", "9.0 of 9.0 kB", ""]


def test_a_pipe_has_only_its_bytes():
    assert draw(ProgressBar.show_bytes, (0, 0, 0), (5, 7_000_000, 0)) == ["reading 7.0 MB", ""]


def test_bundles_are_counted_and_steps_have_only_a_share():
    assert draw(ProgressBar.show_bundles, (0, 1, 9), (60, 2, 9))[0].endswith("2 of 9 bundles, about 7 min left")
    assert draw(ProgressBar.show_steps, (0, 1, 10), (60, 5, 10))[0] == "analysing [##########          ]  50%"


def test_a_short_command_draws_nothing():
    assert draw(ProgressBar.show_bytes, (0.1, 1, 2), (0.9, 2, 2)) == []


def test_thousands_of_files_in_a_second_are_drawn_ten_times():
    assert len(draw(ProgressBar.show_bytes, *((2 + n / 5000, n, 5000) for n in range(5000)))) <= 11
