"""A post-mortem says each thing once, in the incident that it belongs to, and does not contradict itself."""

import pytest

from pcmklog.report import render
from pcmklog.report.data.postmortem.build import suggest_reading
from pcmklog.report.facts import format_releases
from tests.rules.checks.cibs import cib, primitive
from tests.support.documents import fold
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import (
    CIB,
    FAILED,
    LOST,
    analyze_shop,
    boot,
    controller,
    corosync,
    join,
    result,
    start_shop,
    startup,
    stop,
)

MYSQL = primitive("db", "ocf:heartbeat:mysql", {"datadir": "/srv/sql"})
SUDO = "sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/"
FILLER = [(at, node, f"cron[{at}]: job ran") for at in range(0, 3000, 30) for node in ("n1", "n2")]


def test_a_command_is_quoted_once_and_taken_back_for_all_its_files(tmp_path):
    report = analyze_shop(
        tmp_path,
        *FILLER,
        (20, "n1", f"{SUDO}systemctl reload mysql"),
        (50, "n1", f"{SUDO}chown root /srv/sql/one.db /srv/sql/two.db /opt/other"),
        controller(100, "n1", "Requesting local execution of start operation for db on n1"),
        (101, "n1", "mysqld[7]: [ERROR] cannot open /srv/sql/two.db: Permission denied"),
        controller(103, "n1", "Result of start operation for db on n1: Error (it did not come up)"),
        (
            104,
            "n2",
            "pacemaker-schedulerd[64]:  error: Preventing db from restarting anywhere because of fatal failure (x)",
        ),
        more={"n2/cib.xml": cib(MYSQL, nodes="n1 n2")},
    )
    (incident,) = report["postmortem"]["incidents"]
    assert sum("chown" in one["text"] for entry in incident["cause"] for one in entry["lines"]) == 1
    assert sum("chown" in row["text"] or "The owner" in row["text"] for row in incident["timeline"]) == 1
    assert "reload" not in str(incident["cause"])
    assert "`chown mysql /srv/sql/one.db /srv/sql/two.db`" in incident["now"][0]
    assert report["open_lines"] == []


def test_failures_under_a_dc_without_logs_are_apart_and_its_logs_are_asked_for_once(tmp_path):
    states = ((4, "S_ELECTION -> S_INTEGRATION"), (20, "S_PENDING -> S_NOT_DC"))
    count = "pacemaker-attrd[63]:  notice: Setting fail-count-db#monitor_20000[n2]: (unset) -> 1"
    lines = (controller(at, "n1", f"State transition {text}") for at, text in states)
    report = analyze_shop(tmp_path, *FILLER, *lines, *FAILED, (900, "n1", count), nodes=("n1",))
    later, _earlier = report["postmortem"]["incidents"]
    assert [one["text"] for one in later["cause"]] == ["The bundle has no logs of n2."]
    assert report["postmortem"]["needed"] == ["the logs of n2"]


def test_a_node_that_stays_alone_after_its_reboot_is_in_the_state_at_the_end(tmp_path):
    left = ("[TOTEM ] A new membership (2.9) was formed. Members left: 1", "[QUORUM] Members[1]: 2")
    alone = (
        "[TOTEM ] A new membership (1.a) was formed. Members joined: 1",
        "[QUORUM] Members[1]: 1",
        "[VOTEQ ] Waiting for all cluster members. Current votes: 1 expected_votes: 2",
    )
    report = analyze_shop(
        tmp_path,
        (99, "n1", "pacemakerd[50]:  notice: Shutdown complete"),
        corosync(100, "n1", "[MAIN  ] Corosync Cluster Engine exiting normally"),
        *(corosync(100, "n2", text) for text in left),
        (130, "n1", "kernel: Linux version 6.1.0 (gcc) #1 SMP"),
        *startup(133, "n1"),
        *(corosync(134, "n1", text) for text in alone),
        (
            400,
            "n1",
            "pacemaker-schedulerd[64]:  warning: Fencing and resource management disabled due to lack of quorum",
        ),
    )
    assert "n1 is running but has not rejoined the other nodes." in report["present"]["sentences"]


@pytest.mark.slow
def test_the_result_of_a_fencing_that_was_lost_in_a_race_is_not_asked_for(tmp_path):
    report = analyze_shop(
        tmp_path,
        *LOST[:-2],
        controller(330, "n2", "Requesting fencing (reboot) of node n1"),
        controller(331, "n2", "Peer n1 was terminated (reboot) by n2 on behalf of pacemaker-controld.65@n2: OK"),
        corosync(322, "n1", "[TOTEM ] A new membership (1.9) was formed. Members left: 2"),
        corosync(322, "n1", "[TOTEM ] Failed to receive the leave message. failed: 2"),
        corosync(322, "n1", "[QUORUM] Members[1]: 1"),
        controller(330.5, "n1", "Requesting fencing (reboot) of node n2"),
        (
            330.6,
            "n1",
            "pacemaker-fenced[61]:  notice: Client pacemaker-controld.65 wants to fence (reboot) n2 using any device",
        ),
        *boot(350),
        *((at, "n2", text) for at, _, text in boot(350)),
    )
    assert [case["answers"][-1]["verdict"] for case in report["questions"]] == ["yes", "yes"]


@pytest.mark.slow
def test_an_incident_does_not_clean_up_the_failure_of_a_later_one(tmp_path):
    running = "".join(
        f'<lrm_resource id="{name}"><lrm_rsc_op id="{name}_last_0" operation="start" call-id="9" rc-code="0" '
        'op-status="0" interval="0" transition-key="1:1:0:x"/></lrm_resource>'
        for name in ("db", "vip")
    )
    status = (
        '<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">'
        '<transient_attributes id="1"><instance_attributes id="s">'
        '<nvpair id="c" name="fail-count-db#start_0" value="INFINITY"/>'
        '<nvpair id="l" name="last-failure-db#start_0" value="1793614000"/>'
        "</instance_attributes></transient_attributes></node_state>"
        f'<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">'
        f"<lrm><lrm_resources>{running}</lrm_resources></lrm></node_state></status></cib>"
    )
    dated = CIB.replace("<cib ", '<cib execution-date="1793614100" have-quorum="1" ').replace("</cib>", status)
    lost = (*LOST, *start_shop(326, "n2"), *boot(335), *join(340, "d"))
    later = (*stop(395, "n2", "vip"), *stop(397, "n2", "db"), result(400, "n1", "start", "db", 1))
    report = analyze_shop(tmp_path, *lost, *later, *start_shop(405, "n2"), more={"n2/cib.xml": dated})
    assert ["--cleanup -r db" in str(one["actions"]) for one in report["postmortem"]["incidents"]] == [False, True]


@pytest.mark.parametrize(
    ("ranges", "said"),
    [(("3.0.0", "3.0.0 or later"), "3.0.0"), (("2.1.5", "3.0.0 or later"), "2.1.5 and 3.0.0 or later")],
)
def test_estimated_releases_are_called_so_once(ranges, said):
    nodes = [{"releases": {"pacemaker": {"range": one}}} for one in ranges]
    assert format_releases({"nodes": nodes}) == f"Pacemaker {said}, estimated from its messages"


@pytest.mark.parametrize(
    ("name", "inputs", "arguments"),
    [("a.tar and b.log", 2, "<bundle>"), ("this and that.tar", 1, "'this and that.tar'")],
)
def test_the_advised_command_does_not_take_several_inputs_for_one(name, inputs, arguments):
    report = {
        "nodes": [{"name": "n1", "has_logs": True}],
        "bundle": {"name": name, "inputs": inputs},
    }
    report["open_lines"] = [{"at": "2026-11-02T10:00:00.000Z"}]
    assert f"`pcmklog timeline {arguments} --around" in suggest_reading(report)


@pytest.mark.slow
def test_a_command_is_quoted_once_if_its_change_is_not_the_main_cause():
    report = sample_report(SAMPLES / "lab/network/ufw_denies_gateway/maps-logs.tar.xz")
    cause = fold(render(report, "text")).partition("Cause:")[2].partition("Impact:")[0]
    assert cause.count("ufw deny out to 10.20.0.0/29") == 1
