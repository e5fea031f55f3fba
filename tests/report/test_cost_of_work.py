"""An entry of planned work has the outages that its steps made, and says only what was checked."""

import os
from datetime import UTC, datetime

import pytest

from pcmklog.pipeline import examine
from pcmklog.state.procedures.model import Procedure, Work, WorkStep
from pcmklog.state.procedures.work import list_work
from pcmklog.state.resources.tables import Outage
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import RUNNING, analyze_shop, corosync, start_shop, startup, stop, write_shop

STOPPED = Outage(**dict.fromkeys(Outage._fields))._replace(resource="db", cause="stopped", source="n1", began=120)


def make_work(step):
    return Work(Procedure("work", "", "", (step.kind,)), (step,))


@pytest.mark.parametrize(("ordered", "step"), [(95, 100), (117, None)])
def test_an_outage_belongs_to_a_command_that_came_after_the_work(ordered, step):
    assert make_work(WorkStep(100, "created", 1, subject="cache")).date_step_for(STOPPED, ordered) == step


@pytest.mark.parametrize(
    ("subject", "until", "is_unwatched"),
    [("", 119, True), ("db-clone", 119, True), ("n1", 119, True), ("web", 119, False), ("db", 90, False)],
)
def test_a_service_may_have_been_down_in_its_maintenance(subject, until, is_unwatched):
    work = make_work(WorkStep(40, "unmanaged", 1, subject=subject, until=until))
    assert work.is_unwatched_before(STOPPED, "db-clone") == is_unwatched


@pytest.mark.slow
@pytest.mark.parametrize(("back", "is_denied"), [(150, True), (300, False)])
def test_no_outage_is_not_said_beside_one(tmp_path, back, is_denied):
    reload = corosync(200, "n1", "[CFG   ] Config reload requested by node 1")
    report = analyze_shop(tmp_path, *stop(100, "n1", "vip"), *stop(101, "n1", "db"), reload, *start_shop(back, "n1"))
    (work,) = report["postmortem"]["planned_work"]
    assert ("no outage" in work["text"]) == is_denied


@pytest.mark.slow
def test_the_planned_total_is_that_of_the_work_and_the_other_planned_stops():
    told = sample_report(SAMPLES / "ordering/late-database.tar.xz")["postmortem"]
    (work,), (total,) = told["planned_work"], told["span"]["downtime"]
    assert total["other"]["outages"] == 0
    assert total["planned"]["downtime_s"] == pytest.approx(work["downtime_s"] + 3.7, abs=0.1)  # and a cleanup


@pytest.mark.slow
def test_the_time_of_a_file_does_not_show_that_a_reload_is_missing(tmp_path):
    files = {f"{node}/etc/corosync/corosync.conf": "totem {\n version: 2\n}\n" for node in ("n1", "n2")}
    rotated = [line for line in RUNNING if line not in startup(0, "n1")]
    folder = write_shop(tmp_path, (400, "n1", "CRON[9]: (root) CMD (true)"), start=rotated, more=files)
    at = datetime(2026, 11, 2, 10, tzinfo=UTC).timestamp() + 100
    for name in files:
        os.utime(folder / name, (at, at))
    assert [misstep.kind for work in list_work(examine([folder]).store) for misstep in work.missteps] == []


@pytest.mark.slow
def test_work_has_the_whole_stop_of_a_group():
    told = sample_report(SAMPLES / "lab/quorum/alone_after_power_work/files-report.tar.bz2")["postmortem"]
    (work,), (total,) = told["planned_work"], told["span"]["downtime"]
    assert total["other"]["outages"] == 0
    assert total["planned"]["downtime_s"] == work["downtime_s"] == pytest.approx(5.1, abs=0.1)
