"""A failed operation is told with the time and the operation that the log has, and with no others."""

import os

import pytest

from pcmklog.analyze import analyze
from pcmklog.model import Given

LONG_AFTER = 1798000000  # December 2026
RECORDED = "pacemaker-schedulerd[3]: warning: Unexpected result (error) was recorded for start of db on b at {} | rc=1"
BANNED = "pacemaker-schedulerd[3]: warning: Forcing db away from b after 1000000 failures (max=1000000)"


def report_of(folder, *lines):
    log = folder / "messages"
    log.write_text("".join(f"Jun 15 14:00:05 a {line}\n" for line in lines))
    os.utime(log, (LONG_AFTER, LONG_AFTER))
    return analyze([log], jobs=1, page=False)


def faults(report):
    return {one["code"]: one for one in report["findings"] if not one["code"].startswith("LOG")}


def test_a_failure_that_is_repeated_without_its_date_may_be_older(tmp_path):
    found = faults(
        report_of(tmp_path, "pengine[3]: warning: Processing failed op start for db on b: error (1)", BANNED)
    )
    assert found["RSC802"]["title"] == "db could not be started on b at or before 14:00:05."
    assert found["RSC805"]["title"].endswith("migration-threshold was reached at or before 14:00:05.")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("named", "failed", "repeated", "is_assumed"),
    [
        ("Jun  1 04:00:03 2021", "2021-06-01", "2021-06-15", False),
        ("Nov  2 04:00:03 2021", "2021-11-02", "2022-06-15", True),
    ],
)
def test_a_repeated_failure_keeps_its_date_and_the_log_is_not_older(tmp_path, named, failed, repeated, is_assumed):
    report = report_of(tmp_path, RECORDED.format(named), BANNED)
    assert (faults(report)["RSC802"]["at"][:10], report["bundle"]["span"][0][:10]) == (failed, repeated)
    assert f"on {failed}, before these logs begin" in faults(report)["RSC805"]["title"]
    assert report["nodes"][0]["clock"]["year_proof"].startswith("assumed") == is_assumed


def test_an_operation_that_no_line_names_is_not_made_up(tmp_path):
    report = report_of(tmp_path, "pgsql(db)[9]: ERROR: /var/lib/pgsql is odd")
    (found,) = faults(report).values()
    assert found["title"] == "The agent of db reported an error on a at 14:00:05: /var/lib/pgsql is odd."
    assert "--force-" not in found["advice"]
    assert "start of db" not in str(report["questions"])


def test_a_complaint_during_a_probe_is_no_failed_start_or_monitor(tmp_path):
    asked = "pacemaker-controld[3]: notice: Initiating monitor operation db_monitor_0 locally on a"
    (found,) = faults(report_of(tmp_path, asked, "mysql(db)[9]: ERROR: Setup problem: no mysqld")).values()
    assert found["title"].startswith("db apparently could not be probed on a")


def test_a_complaint_before_a_success_is_neither_a_fault_nor_unexplained(tmp_path):
    result = "pacemaker-controld[3]: notice: Result of {} operation for {} on a: {}"
    report = report_of(
        tmp_path,
        'LVM(vg)[9]: ERROR: Volume group "vg" not found',
        result.format("probe", "vg", "not running"),
        "mysql(db)[9]: ERROR: MySQL is not running",
        result.format("start", "db", "ok"),
    )
    assert (faults(report), report["open_lines"]) == ({}, [])


def test_a_time_in_status_output_has_its_own_zone_or_that_of_its_season(tmp_path):
    (tmp_path / "status.txt").write_text(
        "Last updated: Mon Nov  2 10:00:00 2026 on a\nFailed Resource Actions:\n"
        "  * db start on a returned 'error' at Wed Jul  1 12:00:00 2026\nFailed Fencing Actions:\n"
        "  * reboot of b for crmd.1@a last failed at 2026-11-02 08:00:03Z\n"
    )
    (tmp_path / "messages").write_text("Nov  2 10:00:00 a corosync[1]: [QUORUM] Members[1]: 1\n")
    found = faults(analyze([tmp_path], jobs=1, page=False, given=Given(zones={"": "Europe/Berlin"})))
    assert (found["RSC802"]["at"], found["FEN602"]["at"]) == ("2026-07-01T10:00:00.000Z", "2026-11-02T08:00:03.000Z")


def test_the_hyphen_in_a_node_name_makes_no_further_resource(tmp_path):
    (tmp_path / "log").write_text(
        "Jun 15 14:00:05 web-1 pacemaker-controld[3]: notice: Result of start operation for db on web-1: error\n"
        "Jun 15 14:00:05 web-1 pacemaker-controld[3]: notice: web-1-db_start_0:46 [ ocf-exit-reason:No disk\\n ]\n"
    )
    report = analyze([tmp_path], jobs=1, page=False)
    assert faults(report)["RSC802"]["title"] == "db could not be started on web-1 at 14:00:05: No disk."


def test_a_failed_probe_is_not_explained_as_an_outage_and_an_instance_is_searched_by_its_name(tmp_path):
    report = report_of(tmp_path, "pengine[3]: warning: Processing failed probe of db:0 on b: unknown error")
    assert "does not know whether" in faults(report)["RSC803"]["explanation"]
    assert "'db_monitor_" in report["collect"]
