"""What an analysis does in proportion to its data only."""

from unittest import mock

import pytest

from benchmarks.month import make_month
from pcmklog.analyze import analyze
from pcmklog.state.host.actions import jobs
from tests.support.paths import SAMPLES
from tests.support.statements import asked

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("code", ["ORD110", "MEM402"])
def test_rules_ask_the_database_as_often_for_many_findings_as_for_few(code):
    few, statements = asked(SAMPLES / "rules" / code / "bad", 2)
    many, later = asked(SAMPLES / "rules" / code / "bad", 8)
    assert many >= 4 * few
    assert later <= statements  # the search for gaps needs proved clocks, which a repeated story can lack


def test_each_of_many_like_faults_is_an_incident_and_the_jobs_of_its_time_are_read_once(tmp_path):
    faults = 32
    files = make_month(faults)
    for path, lines in files.items():
        (tmp_path / path).parent.mkdir(parents=True)
        (tmp_path / path).write_text("".join(lines))
    with mock.patch.object(jobs, "parse_cron_runs", wraps=jobs.parse_cron_runs) as parse:
        assert len(analyze([tmp_path])["incidents"]) == faults
    readers = 3  # the suspected jobs, the leads, and the changes since the last success each have their own period
    assert 0 < parse.call_count <= readers * faults * len(files)
