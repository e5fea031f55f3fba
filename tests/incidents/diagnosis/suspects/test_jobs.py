"""A job is the cause if it ran at each failure and never ran without a failure; one that is only near is not named."""

import pytest

from pcmklog.incidents.diagnosis.suspects.jobs import FailedRun, intersect_jobs
from pcmklog.state.host.actions.job_run import JobRun
from tests.incidents.diagnosis.scenes import (
    PROOF,
    fail_monitor,
    operate,
    tell,
)
from tests.support.diagnosis import line

HANGS = [FailedRun(1000, 1020, has_hung=True), FailedRun(2000, 2020, has_hung=True)]
DEATHS = [one._replace(has_hung=False) for one in HANGS]


def judge(failures, begins, length, is_active=lambda _: True):
    """Return whether a job is proven; None if it is not even a candidate."""
    runs = [JobRun("n2", "cron", "dump", "root", at, length and at + length, PROOF) for at in begins]
    return next((one.is_proven for one in intersect_jobs(failures, runs, is_active)), None)


def test_two_runs_with_two_failures_prove_a_job():
    assert judge(HANGS, [995, 1995], 40) is True
    assert judge(HANGS, [995, 1995], None) is True
    assert judge(DEATHS, [1005, 2005], 1) is True


def test_a_harmless_run_counts_only_where_the_resource_was_active():
    assert judge(HANGS, [5, 995, 1995], 40) is False
    assert judge(HANGS, [5, 995, 1995], 40, lambda ts: ts > 500) is True


def test_one_run_through_a_hang_is_a_candidate():
    assert judge(HANGS[:1], [995], 40) is False
    assert judge(HANGS, [995], 1100) is False


def test_a_job_that_never_pauses_proves_nothing():
    assert judge(HANGS, [995, 1995], 999) is False


@pytest.mark.parametrize(
    ("failures", "begins", "length"),
    [
        (HANGS, range(0, 3000, 100), 40),
        (HANGS, [1005, 2005], 1),
        (HANGS, [995], 40),
        (HANGS[:1], [995], None),
        (DEATHS[:1], [1015], 1),
    ],
    ids=["frequent", "too short for a hang", "misses one", "end unknown", "near one death"],
)
def test_a_decoy_is_not_named(failures, begins, length):
    assert judge(failures, begins, length) is None


def run_job(second, name="/opt/dump shop --to `date`"):
    return line(second, f"CROND[{second}]: (root) CMD ({name})"), line(
        second + 40, f"CROND[{second}]: (root) CMDEND ({name})"
    )


def hang(second):
    return (
        *run_job(second),
        fail_monitor(second + 25),
        *operate(second + 40, "stop", "ok"),
        *operate(second + 46, "start", "ok"),
    )


def test_the_report_asserts_the_job_and_keeps_its_name_text(tmp_path):
    told = tell(tmp_path, *operate(100, "start", "ok"), *hang(1000), *hang(2000))
    assert told.said("cause")[0].startswith("the job /opt/dump shop --to `date` ran on n2 (at ")
    assert "for 40 s) during both failed monitors of shop" in told.said("cause")[0]
    assert "Every logged run" in told.said("cause")[0]
    assert "Change the job /opt/dump shop --to 'date' on n2 so that shop" in told.steps


def test_the_report_does_not_ask_to_run_a_candidate(tmp_path):
    told = tell(tmp_path, *operate(100, "start", "ok"), *hang(1000))
    assert told.said("cause") == []
    assert told.said("candidate")[0].endswith("during the failed monitor of shop")
    assert "whether shop still responds during the next run" in told.steps


@pytest.mark.slow
def test_a_harmless_run_of_the_day_before_refutes_the_cause(tmp_path):
    earlier = [text.replace("11-02", "11-01") for text in run_job(1000)]
    told = tell(tmp_path, *earlier, *hang(1000), *hang(2000))  # shop has been running since before the logs
    assert told.said("cause") == []
    assert told.said("candidate")


@pytest.mark.slow
def test_more_failures_than_are_judged_keep_their_cause(tmp_path):
    hangs = (text for turn in range(1, 54) for text in hang(120 + turn * 60))
    (cause,) = tell(tmp_path, *operate(100, "start", "ok"), *hangs).said("cause")
    assert "/opt/dump" in cause
    assert "nearest 50 of 53" in cause


def test_the_job_is_to_be_changed_on_every_node_that_runs_it(tmp_path):
    on_peer = [text.replace(" n2 ", " n1 ", 1) for second in (1000, 2000) for text in run_job(second)]
    told = tell(tmp_path, *operate(100, "start", "ok"), *hang(1000), *hang(2000), *on_peer)
    assert "on n1 and n2 so that shop keeps working" in told.steps
