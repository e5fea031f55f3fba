"""A time of another day than the incident's has its date."""

import pytest

from pcmklog.model import Finding
from pcmklog.rules.engine.titles import date_other_days
from pcmklog.words import clock, duration, record_times
from tests.support.shop import analyze_shop, result, stop


def test_a_long_duration_is_given_in_days():
    assert [duration(hours * 3600) for hours in (47, 52, 504.03)] == ["47 h 00 min", "2 days 4 h", "21 days"]


def test_a_rule_need_not_ask_for_the_day_of_a_time():
    with record_times() as written:
        finding = Finding("n1", f"It failed at {clock(90000)}.", at=90000, extra={"edit": f"At {clock(60)} ops ran mv"})
    dated = date_other_days(finding, written)
    assert (dated.title, dated.extra["edit"]) == ("It failed at 01:00:00.", "At 1970-01-01 00:01:00 ops ran mv")


@pytest.mark.slow
def test_the_end_of_an_outage_on_the_next_day_has_its_date(tmp_path):
    more = {"n1/syslog": f"2026-11-03T09:00:00.000+00:00 n1 {result(0, 'n1', 'start', 'db')[2]}\n"}
    report = analyze_shop(tmp_path, result(100, "n1", "monitor", "db", 7), *stop(101, "n1", "db"), more=more)
    sentence = report["incidents"][0]["sentences"][0]
    assert sentence.endswith(" on 2026-11-02, until 2026-11-03 09:00:00 UTC.")
