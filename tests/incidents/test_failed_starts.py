"""What the first screen says of starts that fail or never come, on a node without an earlier good one."""

import re

import pytest

from tests.support.failed_daemons import PACEMAKER, end_unit, fail_corosync, read_screen
from tests.support.logs import bundle

pytestmark = pytest.mark.slow
NODES = "nodelist {\n node {\n name: n1\n nodeid: 1\n ring0_addr: 10.0.0.1\n }\n}\n"
FILE = f"totem {{\n version: 2\n}}\nquorum {{\n provider: corosync_votequorum\n}}\n{NODES}"
BOOT = """
00.0 systemd[1]: Started cron.service - Regular background program processing daemon.
00.0 rsyslogd: [origin software="rsyslogd" swVersion="8.2504.0" x-pid="67" x-info="x"] start
"""
UP, DONE = "01.0 systemd[1]: Reached target Multi-User System.\n", "01.5 systemd[1]: Startup finished in 3s.\n"
UNSUPPORTED = """
00.6 pacemakerd[80]:  notice: This installation does not support the 'cman' cluster infrastructure: terminating
00.7 systemd[1]: pacemaker.service: Deactivated successfully.
"""
CYCLE = """
00.2 systemd[1]: multi-user.target: Found ordering cycle on pacemaker.service/start
00.2 systemd[1]: multi-user.target: Found dependency on prepare.service/start
"""
SILENT_EXIT = f"""00.1 systemd[1]: Starting corosync.service - Corosync Cluster Engine...{end_unit("corosync", 1)}"""
DENIED = f"""
00.7 corosync[70]:   [MAIN  ] Denied connection attempt from 189:189
15.7 pacemakerd[80]:  crit: Could not connect to Corosync CMAP: CS_ERR_ACCESS{end_unit("pacemaker", 69, "15.8")}"""
MASKED = f"""
00.5 systemd[1]: Started pacemaker.service - Pacemaker High Availability Cluster Manager.
15.7 pacemakerd[80]:  crit: Could not connect to Corosync CMAP: CS_ERR_LIBRARY{end_unit("pacemaker", 69, "15.8")}
16.9 systemd[1]: pacemaker.service: Failed to schedule restart job: Unit corosync.service is masked.
"""
REFUSED = "00.0 systemd[1]: corosync.service: Service has no ExecStart=. Refusing.\n"
CRASH = "00.9 pacemakerd[80]:  error: pacemaker-fenced[85] terminated with signal 11 (Segmentation fault)\n"
ASSERTED = "30.0 pacemaker-controld[86]:  error: cache: Triggered fatal assertion at controld_metadata.c:127 : rsc\n"
FAILED_STOP = """
40.0 systemd[1]: Stopping pacemaker.service - Pacemaker High Availability Cluster Manager...
40.1 pacemakerd[80]:  notice: Shutting down Pacemaker
41.0 pacemakerd[80]:  info: pacemaker-based[81] exited with status 0 (OK)
41.1 pacemakerd[80]:  notice: Shutdown complete
42.0 systemd[1]: Stopping corosync.service - Corosync Cluster Engine...
42.3 systemd[1]: corosync.service: Control process exited, code=killed, status=11/SEGV
43.0 corosync[70]:   [MAIN  ] Corosync Cluster Engine exiting normally
43.1 systemd[1]: corosync.service: Failed with result 'signal'.
"""


def fail_children(message, *names):
    lines = (message.format(f"pacemaker-{name}", pid) for pid, name in enumerate(names, 81))
    return PACEMAKER + "".join(f"00.8 pacemakerd[80]:  error: {line}\n" for line in lines)


@pytest.mark.parametrize(
    ("lines", "said"),
    [
        (BOOT + UP + DONE, "were not started at boot on n1"),
        (BOOT + "00.1 systemd[1]: Starting Wait for the SAN...\n", "still waiting for the unit .Wait for the SAN."),
        (BOOT + UP + "01.1 systemd[1]: Reached target Network is Online.\n" + DONE, "because .* an ordering cycle"),
        (PACEMAKER.partition("00.6")[0] + UNSUPPORTED, "did not complete its startup on n1 because .*cman"),
        (
            fail_children("{}[{}] exited with status 127 (Unknown exit status)", "based", "attrd"),
            "runuser -u hacluster",
        ),
        (fail_children("Could not execute subdaemon {}: Permission denied", "based", "execd"), "because .* noexec"),
        (
            fail_corosync(15, "[TOTEM ] it failed: -2", "[KNET  ] udp: Unable to bind: Address already in use"),
            "UDP port",
        ),
        (BOOT + CYCLE + UP + DONE, "ordering cycle .* prepare.service"),
        (BOOT + SILENT_EXIT, "command-line option"),
        (PACEMAKER.partition("00.6")[0] + DENIED, "not running as root(?!.*too early)"),
        (BOOT + MASKED, "because corosync.service is masked.*unmask corosync"),
        (REFUSED + (BOOT + UP + DONE).replace("\n0", "\n5"), "because systemd rejected corosync.service"),
        (fail_children("{}[{}] exited with status 127 (x)", "based", "attrd") + CRASH, "^(?!.*only root).*library"),
        (PACEMAKER + ASSERTED, "^(?!.*crashed).*failed assertion"),
        (PACEMAKER + FAILED_STOP, "on n1 because .*ExecStop.*The shutdown, step by step"),
    ],
    ids=[
        "left out",
        "held up",
        "cycle",
        "quiet exit",
        "unreadable library",
        "no daemon runs",
        "second line",
        "logged cycle",
        "old option",
        "other user",
        "masked Corosync",
        "refused before the boot",
        "root fails too",
        "survived assertion",
        "crashed stop command",
    ],
)
def test_the_screen_names_where_the_start_diverged(tmp_path, lines, said):
    bundle(tmp_path, {"n1/etc/corosync/corosync.conf": FILE})
    assert re.search(said, read_screen(tmp_path, lines, is_whole=True))


@pytest.mark.parametrize(("ready", "is_isolated"), [("00.3", True), ("11.0", False)])
def test_isolation_is_suspected_only_if_corosync_was_ready_during_the_attempts(tmp_path, ready, is_isolated):
    lines = [
        f"{ready} corosync[70]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up",
        f"{ready} corosync[70]:   [MAIN  ] Completed service synchronization, ready to provide service.",
        "00.5 systemd[1]: Started pacemaker.service - Pacemaker High Availability Cluster Manager.",
        "00.6 pacemakerd[80]:  notice: Additional logging available in /var/log/pacemaker/pacemaker.log",
        "15.7 pacemakerd[80]:  crit: Could not connect to Corosync CMAP: CS_ERR_LIBRARY",
    ]
    log = "\n".join(sorted(lines, key=lambda line: line[:4])) + end_unit("pacemaker", 69, "15.8")
    assert ("PrivateNetwork" in read_screen(tmp_path, log, is_whole=True)) == is_isolated
