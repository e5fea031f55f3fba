"""What a program logged before a manual restart is shown, and a command that has the effect seen is its cause."""

import re
import shutil

import pytest

from pcmklog.analyze import analyze
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.resources.restarts import reports_fatal_error
from tests.support.documents import fold
from tests.support.logs import bundle
from tests.support.paths import RULE_SAMPLES
from tests.support.reports import sample_report
from tools.golden import render_screen

FORCED_REBOOT = "Nov 22 07:12:23 node2 sudo[900]: ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/systemctl reboot -ff\n"
SHUTDOWN = """Nov 22 10:00:04 node1 pacemaker-controld[117]:  notice: Result of start operation for relay on node1: ok
Nov 22 10:07:32 node1 systemd-logind[60]: System is rebooting.
Nov 22 10:07:32 node1 systemd[1]: Stopping {scope}.scope - Worker...
Nov 22 10:07:36 node1 pacemaker-controld[117]:  notice: Result of monitor operation for relay on node1: not running
"""
OWN_FENCING = {
    "node1/messages": """\
Nov 22 10:00:04 node1 pacemaker-controld[117]:  notice: Result of start operation for relay on node1: ok
Nov 22 10:07:30 node1 pacemaker-fenced[87]:  notice: Client crmd.117 wants to fence (reboot) node1 using any device
Nov 22 10:07:30 node1 pacemaker-fenced[87]:  warning: Will handle own fencing because no peer can
""",
    "node2/messages": """\
Nov 22 10:00:00 node2 pacemaker-controld[117]:  notice: Node node1 state is now member
Nov 22 10:07:50 node2 pacemakerd[80]:  notice: Shutdown complete
""",
}


@pytest.mark.parametrize(
    ("text", "is_fatal"),
    [
        ("router[5]: FATAL: queue index is corrupt", True),
        ("router[5]: panic: runtime error: index out of range", True),
        ("router[5]: error while writing the journal, exiting", True),
        ("router[5]: error: cannot reach the peer", False),
        ("router[5]: non-fatal error in the parser", False),
        ('postgres[5]: FATAL:  password authentication failed for user "app"', False),
        ("nginx[5]: [crit] 5#5: SSL_do_handshake() failed", False),
        ("httpd[5]: AH00052: child pid 7 exit signal Segmentation fault (11)", False),
    ],
)
def test_only_an_error_that_ends_the_program_is_fatal(text, is_fatal):
    assert reports_fatal_error(text) == is_fatal


@pytest.mark.slow
def test_a_fatal_error_before_a_manual_restart_is_a_fault():
    report = sample_report(RULE_SAMPLES / "RSC823/bad")
    title, *others = report["incidents"][0]["sentence"], *report["incidents"][0]["sentences"]
    assert report["verdict"]["status"] == "fault"
    assert title == "The cluster recorded no failure, but relay logged a fatal error and was restarted manually."
    for fact in ("may have been down from 10:05:47", "Type=oneshot and RemainAfterExit=yes"):
        assert fact in " ".join(others)
    screen = fold(render_screen(report))
    assert "queue index is corrupt" in screen
    assert re.search(r"user \S+ ran \S+ resource restart", screen)
    assert "systemctl edit --full router.service" in screen


@pytest.mark.slow
def test_a_program_that_went_on_logging_is_only_quoted():
    report = sample_report(RULE_SAMPLES / "RSC823/bad-without-fatal-error")
    (finding,) = (row for row in report["findings"] if row["code"] == "RSC823")
    assert (finding["severity"], report["verdict"]["status"]) == ("info", "no-fault")
    assert finding["evidence"][-1]["text"].endswith("rebuilt the queue index")


@pytest.mark.parametrize(
    ("command", "resets"),
    [
        ("systemctl reboot --force --force", True),
        ("systemctl -f poweroff", True),
        ("reboot -nf", True),
        ("sh -c echo b > /proc/sysrq-trigger", True),
        ("sh -c echo s > /proc/sysrq-trigger", False),
        ("systemctl reboot", False),
        ("systemctl reboot --firmware-setup", False),
        ("reboot -w -f", False),
        ("grep -f reboot /var/log/messages", False),
    ],
)
def test_only_some_commands_end_a_machine_at_once(command, resets):
    assert is_command_of_kind(command, "resets_node") == resets


@pytest.mark.slow
@pytest.mark.parametrize("returns", [True, False])
def test_a_forced_reboot_is_the_cause_of_an_unclean_stop(tmp_path, returns):
    shutil.copytree(RULE_SAMPLES / "ORD109/bad", tmp_path / "case")
    for log in [] if returns else (tmp_path / "case").glob("*/*"):
        log.write_text(re.sub(r"(?m)^Nov 22 07:12:(?:3[7-9]|4).*\n", "", log.read_text()))
    bundle(tmp_path / "case", {"node2/auth.log": FORCED_REBOOT})
    (incident,) = analyze([tmp_path / "case"], page=False)["incidents"]
    assert 'because the command "systemctl reboot -ff" was run on node2' in incident["sentence"]


@pytest.mark.slow
@pytest.mark.parametrize("scope", ["relay", "backup"])
def test_only_the_scope_of_the_resource_is_the_cause_of_its_failure_in_a_shutdown(tmp_path, scope):
    (incident,) = analyze([bundle(tmp_path, {"messages": SHUTDOWN.format(scope=scope)})], page=False)["incidents"]
    assert (f"because systemd stopped {scope}.scope" in incident["sentence"]) == (scope == "relay")


@pytest.mark.slow
def test_no_service_is_called_running_on_a_node_whose_log_ends_with_its_own_fencing(tmp_path):
    report = analyze([bundle(tmp_path, OWN_FENCING)], page=False)
    assert [service["nodes"] for service in report["services"]] == [None]
    assert "no service outage" not in fold(render_screen(report))
