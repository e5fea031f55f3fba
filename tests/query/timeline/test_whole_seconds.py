"""The views of lines and events keep the order of each file, and print no digits that no log has."""

from itertools import pairwise
from random import Random

import numpy as np
import pytest

from pcmklog.analyze import build_report
from pcmklog.ingest.time.message_order import LoggedLines, find_coarse_lines, place_lines
from pcmklog.pipeline import examine
from pcmklog.query.timeline import rawlines, render
from pcmklog.query.timeline.entries import build_timeline
from pcmklog.report.html import page
from pcmklog.timeline import Wanted
from tests.support.logs import bundle
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once, unpack_lines

DETAIL_LOG, SYSLOG = "n1/var/log/pacemaker/pacemaker.log", "n1/var/log/messages"


def write_detail_line(number, second="00"):
    return f"Nov 02 10:00:{second} n1 pacemakerd [50] (stop_child) \tnotice: Stopping child{'x' * number} | pid=7\n"


def write_syslog_line(number, second):
    return f"2026-11-02T10:00:{second}+00:00 n1 pacemakerd[50]:  notice: Stopping child{'x' * number}\n"


@pytest.fixture(scope="module")
def examined(tmp_path_factory):
    """Five messages of one second: the detail log has whole seconds and lacks the fourth, and syslog has two."""
    files = {
        DETAIL_LOG: "".join(map(write_detail_line, (1, 2, 3))) + write_detail_line(5, "01"),
        SYSLOG: write_syslog_line(2, "00.500000") + write_syslog_line(4, "00.700000"),
    }
    return examine([bundle(tmp_path_factory.mktemp("seconds"), files)], jobs=1)


def list_lines(examined, **wanted):
    lines = rawlines.select_lines(examined.store, [], Wanted(**wanted))
    return [(row.split()[0][17:], row.count("x")) for row in "".join(rawlines.render(lines)).splitlines()]


def test_a_line_gets_the_time_of_its_precise_copy_and_the_next_line_follows_it(examined):
    assert list_lines(examined) == [("00Z", 1), ("00.500Z", 2), ("00.500Z", 2), ("00Z", 3), ("00.700Z", 4), ("01Z", 5)]


def test_a_time_range_that_ends_within_a_second_has_no_later_line(examined):
    assert list_lines(examined, until="2026-11-02T10:00:00.400Z") == [("00Z", 1)]


def test_the_html_report_has_the_same_order_and_precision(examined):
    table = unpack_lines(page.render(build_report(examined)))
    at = np.cumsum(table["at"])
    rows = [row for row in np.lexsort((table["turn"], at)) if table["original"][row] < 0]
    shown = [(table["texts"][row].count("x"), table["coarse"][row]) for row in rows]
    assert shown == [(1, 1), (2, 0), (3, 1), (4, 0), (5, 1)]


@pytest.mark.parametrize("fmt", ["text", "md"])
def test_the_timeline_has_fractions_only_where_a_log_has_them(examined, fmt):
    timeline = build_timeline(examined.store, "b", [], Wanted(min_severity="info"))
    rows = [row for row in render(timeline, fmt).splitlines() if "Stopping" in row]
    times = [next(word for word in row.split() if word.startswith("10:")) for row in rows]
    assert times == ["10:00:00", "10:00:00.500", "10:00:00", "10:00:00.700", "10:00:01"]
    assert not any("[" in row for row in rows)  # the node's clock was not corrected


def test_the_precision_is_that_of_the_written_timestamp():
    texts = ["10:00:00.000 precise", "10:00:01 corrected clock", "  at 09:00:00.5 no timestamp", "1793613602.5 epoch"]
    lines = LoggedLines(np.zeros(4, int), np.arange(4), np.array([0.0, 1.25, 1.25, 2.5]))
    assert find_coarse_lines(lines, texts).tolist() == [False, True, True, False]


@pytest.mark.parametrize("seed", range(20))
def test_every_file_keeps_its_order_even_if_the_files_contradict_each_other(seed):
    dice = Random(seed)
    rows = [(0, message, message / 40) for message in sorted(dice.sample(range(30), 10))]
    for file in (1, 2, 3):
        messages = dice.sample(range(30), 12)
        rows += [(file, message, 0.0) for message in (messages if seed % 2 else sorted(messages))]
    files, messages, times = map(np.array, zip(*rows, strict=True))
    firsts = [messages.tolist().index(message) for message in messages]
    originals = np.where(firsts == np.arange(len(rows)), -1, firsts)
    placed = place_lines(LoggedLines(files, np.arange(len(rows)), times), files > 0, originals)
    for file in range(4):
        assert all(first < second for first, second in pairwise(placed.order[files[placed.order] == file]))
    assert (np.diff(placed.ts[placed.order]) >= 0).all()
    assert np.allclose(placed.ts[~placed.is_coarse], messages[~placed.is_coarse] / 40)


@pytest.mark.slow
def test_all_views_of_lines_show_corosync_unloading_after_pacemaker_has_stopped():
    """Corosync's log has whole seconds, and no other file has these lines."""
    done = examine_once(SAMPLES / "ordering/late-database.tar.xz")
    wanted = Wanted(since="2026-12-26 10:50:19", until="2026-12-26 10:50:20", nodes=["app2"])
    listed = "".join(rawlines.render(rawlines.select_lines(done.store, [], wanted))).splitlines()
    timeline = [entry.text for entry in build_timeline(done.store, "bundle", [], wanted).entries]
    raw = build_report(done)["raw_lines"]
    of_page = [
        text for _, _, text in sorted(zip(raw["at"], raw["turn"], raw["texts"], strict=True)) if "10:50:19" in text
    ]
    steps = ("Shutdown complete", "shut down by sysadmin", "Unloading all Corosync service engines")
    for texts in (listed, timeline, [text for text in of_page if " app2 " in text]):
        assert [*dict.fromkeys(step for text in texts for step in steps if step in text)] == [*steps]
