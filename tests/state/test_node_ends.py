"""A node's end is told from what it left, and a cause has to be large enough for it."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.model import Event, Line
from pcmklog.state.host.actions.job_run import JobRun
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.nodes.ends.consoles import Placement, match_uptime
from pcmklog.state.nodes.ends.memory import Task, list_holders, parse_tasks, select_driver
from pcmklog.state.nodes.ends.pauses import Pause, judge_extent
from pcmklog.state.nodes.ends.watchdog import select_disk_loss
from tests.support import stories
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

PROOF = Line(1, 1)
JOB = JobRun("n1", "cron", "/usr/local/bin/export --all", "root", 0.0, None, PROOF)
PAUSED = "Corosync main process was not scheduled for {} ms (threshold is 8000.0000 ms)"


@pytest.mark.parametrize(
    "columns",
    ["cpu oom_adj", "nr_ptes nr_pmds swapents", "rss_anon rss_file rss_shmem pgtables_bytes swapents"],
)
def test_the_table_of_tasks_is_read_by_its_header(columns):
    row = f"[ 77] 0 77 900 250 {'0 ' * len(columns.split())}-17 my tool"
    texts = ["1200 pages RAM", "200 pages reserved", f"[ pid ] uid tgid total_vm rss {columns} oom_score_adj name", row]
    assert parse_tasks((f"[  51.25] {text}", PROOF) for text in (*texts, row)) == [Task("my tool", 77, 0.25, PROOF)]
    assert parse_tasks((text, PROOF) for text in texts[2:]) == []


@pytest.mark.parametrize(
    ("tasks", "driver"),
    [
        ([("redis", 9, 0.6), ("sh", 500, 0.0), ("export", 600, 0.15)], ("export", JOB)),
        ([("redis", 9, 0.6), ("sh", 500, 0.0), ("python3", 502, 0.3)], ("python3", JOB)),
        ([("redis", 9, 0.9), ("sh", 500, 0.0), ("export", 501, 0.01)], ("redis", None)),
        ([("java", 502, 0.9)], ("java", None)),  # the job had ended
        ([("httpd", pid, 0.1) for pid in range(8)], ("httpd", None)),
        ([("java", 99, 0.7), *(("postgres", pid, 0.2) for pid in range(8))], ("java", None)),
        ([("corosync", 9, 0.05)], None),
    ],
)
def test_only_a_large_program_drove_the_oom_killer(tasks, driver):
    found = select_driver(list_holders([Task(*task, PROOF) for task in tasks], {JOB: 500}))
    assert (found and (found.program, found.job)) == driver


@pytest.mark.parametrize(
    ("program", "times", "extent"),
    [
        ("nrpe", range(500, 960, 5), "machine"),
        ("nrpe", [*range(500, 960, 5), 963, 999], "machine"),
        ("nrpe", [500, 800], "all-silent"),
        ("nrpe", [980], "corosync-alone"),
        ("corosync", range(500, 960, 5), ""),
    ],
)
def test_the_other_logs_show_what_stood_still(program, times, extent):
    lines = [LogLine(ts, "n1", "messages", PROOF, program, 1, "", "text") for ts in times]
    assert judge_extent(Pause("n1", 1000.0, 40.0, 10.0), lines) == extent


def test_a_panic_on_a_console_belongs_to_the_loss_at_its_uptime():
    losses = [(5000.0, 5020.0), (9000.0, 9020.0)]
    assert match_uptime(3000, [100, 6000], losses) == Placement(9000.0)
    assert match_uptime(70000, [100, 6000], losses).is_unrelated
    assert match_uptime(70000, [6000], losses) == Placement()


def test_sbd_lost_its_disk_only_if_that_lasted_and_nobody_fenced_the_node():
    def log(kind, **fields):
        return Event(1, "n1", 0.0, 0.0, "sbd", "", 1, f"sbd.{kind}", "", "", fields, 1, 1)

    lost, starved = log("servant_outdated", servant="/dev/sda"), log("latency", count="0")
    assert select_disk_loss([lost, starved]) is lost
    assert not select_disk_loss([log("disk_failed"), log("watchdog_used"), starved])
    assert not select_disk_loss([lost, log("servant_healthy", servant="/dev/sda"), starved])
    assert not select_disk_loss([lost, starved, log("message_received", command="reset")])
    assert not select_disk_loss([log("servant_outdated", servant="pcmk"), starved])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("load", "logged", "ms", "blamed"),
    [
        (1.3, 50, 25000, {"MEM405"}),
        (80, 50, 25000, {"MEM405", "SYS956"}),
        (80, 80, 25000, {"MEM405"}),
        (80, 50, 9000, set()),
    ],
)
def test_a_small_load_or_pause_loses_no_node(tmp_path, load, logged, ms, blamed):
    lines = [
        *(line for line in stories.story("corosync3") if line.second < 50),
        stories.modern(logged, "pacemaker-controld", "notice", f"High CPU load detected: {load}", 2),
        stories.corosync(66, "TOTEM", "A processor failed, forming new configuration."),
        stories.corosync(78, "TOTEM", "A new membership (1.9) was formed. Members left: 2"),
        stories.corosync(78, "TOTEM", "Failed to receive the leave message. failed: 2"),
        stories.corosync(78, "QUORUM", "Members[1]: 1"),
        stories.corosync(80, "MAIN", PAUSED.format(ms), 2),
    ]
    stories.write(tmp_path, lines)
    findings = analyze([tmp_path], jobs=1, page=False)["findings"]
    causes = {name for one in findings for name in one["caused_by"]}
    assert {one["code"] for one in findings if one["id"] in causes} & {"MEM405", "SYS956"} == blamed


@pytest.mark.slow
def test_a_restart_of_cron_is_no_suspect_of_a_node_that_left_nothing():
    (incident,) = sample_report(*SAMPLES.glob("lab/nodes/hypervisor_fails/*.tar*"))["postmortem"]["incidents"]
    assert "end abruptly, and the reason was not found" in str(incident)
    assert "systemctl status cron" not in str(incident)


@pytest.mark.slow
def test_a_long_pause_explains_the_token_timeout_at_its_beginning(tmp_path):
    lines = [
        *(line for line in stories.story("corosync3") if line.second < 50),
        *(stories.system(second, "nrpe[9]", f"check {second}", 2) for second in range(56)),
        stories.corosync(66, "TOTEM", "A processor failed, forming new configuration."),
        stories.corosync(146, "MAIN", PAUSED.format(90000), 2),
    ]
    stories.write(tmp_path, lines)
    found = {one["code"]: one for one in analyze([tmp_path], jobs=1, page=False)["findings"]}
    assert found["MEM401"]["caused_by"] == [found["MEM405"]["id"]]


@pytest.mark.slow
@pytest.mark.parametrize("has_come", [True, False])
def test_a_disk_that_came_while_sbd_waited_is_no_fault(tmp_path, has_come):
    texts = ["open_any_device: Failed to open /dev/sda. Trying any other configured devices, otherwise retrying"]
    texts += ["servant_md: Monitoring slot 0 on disk /dev/sda"] * has_come
    stories.write(tmp_path, [stories.modern(at, "sbd", "warning", text) for at, text in enumerate(texts)])
    (found,) = (one for one in analyze([tmp_path], jobs=1, page=False)["findings"] if one["code"] == "FEN608")
    assert (found["severity"] == "info") == has_come
