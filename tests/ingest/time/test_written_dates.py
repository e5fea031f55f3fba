"""Which full dates in a paste give the year of its log."""

from datetime import UTC, datetime
from types import SimpleNamespace

import pytest

from pcmklog.ingest.time.years import _choose_written_year, find_written_dates


def choose_year(line, month=6, day=23):
    at, written = datetime(2000, month, day, 9, tzinfo=UTC).timestamp(), datetime(2026, 10, 1, tzinfo=UTC).timestamp()
    log = SimpleNamespace(path="paste", mtime=written, base_year=2026, first_local=at, last_local=at, last_year=0)
    found = _choose_written_year(log, [*find_written_dates([line])])
    return found and found[:2]


@pytest.mark.parametrize(
    "line",
    [
        "Date: Thu, 25 Jun 2015 10:02:11 +0200",
        "> On Mon, Jul 20, 2015 at 10:02 AM, Bob wrote:",
        "On 6/24/15, 10:02, Bob wrote:",
        "Last updated: Tue Jun 30 09:45:10 2015",
        "    last-rc-change='Wed Jun 10 09:41:10 2015', queued=0ms",
        "Active: active (running) since Tue 2015-06-23 08:13:37 CST; 48s ago",
        "SAPInstance(D12)[14280]: INFO: Stopping SAP Instance QX1-D12:  23.06.2015 09:41:18 Stop OK",
        "fence_vbox[3107] stderr: [ 2015-06-23 09:00:00,512 ERROR: Timed out ]",
    ],
)
def test_a_date_proves_the_year(line):
    assert choose_year(line) == (2015, "text")


@pytest.mark.parametrize(
    "line",
    [
        "Linux alpha 3.0.101-63-default #1 SMP Tue Jun 23 16:02:31 UTC 2015",
        "DLM (built Jun 23 2015 10:00:00) installed",
        "    last-rc-change='Tue Mar 10 09:41:10 2015', queued=0ms",
        "Last change: Tue Mar 10 09:41:10 2015 by root",
        "the next run is on 2030-06-23",
    ],
)
def test_a_date_says_nothing_of_the_year(line):
    assert choose_year(line) is None


def test_a_mail_is_written_after_its_log():
    assert choose_year("Date: Mon, 4 Jan 2016 10:02:11 +0100", 12, 30) == (2015, "text")
    assert choose_year("Date: Mon, 1 Jun 2015 10:02:11 +0200") == (2014, "mail")
