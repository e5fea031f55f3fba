"""A stop that no person asked for is a finding, and names what did ask."""

import pytest

from tests.support.reports import analyze_briefly
from tests.support.shop import examine_shop, start_shop, stop
from tests.support.timelines import pacemakerd, systemd

RESULT = "pacemaker-controld[117]: notice: Result of {} operation for web on node1: ok"
TYPED = "sudo:      ops : PWD=/root ; USER=root ; COMMAND=/usr/bin/{}"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "titles"),
    [
        ("patcher[7]: restarting corosync.service", ["patcher stopped the cluster software on node1 at 10:10:02."]),
        (
            TYPED.format("pcs resource cleanup db"),
            ["Pacemaker was stopped on node1 at 10:10:02 with its services. No logged command requested this."],
        ),
        (TYPED.format("systemctl stop pacemaker"), []),
        (TYPED.format("uptime"), []),
        ("logrotate[7]: rotated pacemaker.log", []),
    ],
)
def test_a_service_that_stays_down_is_a_finding_unless_it_may_have_been_typed(tmp_path, line, titles):
    lines = {
        "00:00": RESULT.format("start"),
        "10:01": line,
        "10:02": "pacemakerd[50]: notice: Shutting down Pacemaker",
        "10:03": RESULT.format("stop"),
        "10:05": "pacemakerd[50]: notice: Shutdown complete",
    }
    log = tmp_path / "messages"
    log.write_text("".join(f"Nov 22 10:{at} node1 {text}\n" for at, text in lines.items()))
    findings = analyze_briefly([log], jobs=1)["findings"]
    assert [one["title"] for one in findings if one["code"].startswith("SYS")] == titles


def test_a_move_after_a_stop_through_binds_to_is_an_outage_of_that_fault(tmp_path):
    lines = [
        systemd(100.1, "n1", "vpn.service: Failed with result 'exit-code'."),
        systemd(100.11, "n1", "Stopping pacemaker.service - Pacemaker High Availability Cluster Manager..."),
        pacemakerd(100.2, "n1", "Shutting down Pacemaker"),
        *stop(101, "n1", "vip"),
        *stop(102, "n1", "db"),
        pacemakerd(104, "n1", "Shutdown complete"),
        *start_shop(105, "n2"),
    ]
    done = examine_shop(tmp_path, *lines)
    (finding,) = (finding for finding in done.findings if finding.code == "SYS965")
    (incident,) = (incident for incident in done.incidents if finding.id in incident.findings)
    assert {outage.resource for outage in incident.outages} == {"db", "vip"}
