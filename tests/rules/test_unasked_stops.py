"""A stop that no person asked for is a finding, and names what did ask."""

import pytest

from tests.support.reports import analyze_briefly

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
