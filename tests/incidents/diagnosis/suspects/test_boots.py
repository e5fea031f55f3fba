"""What a boot started beside the cluster or too late for it, and what a stop of Corosync left behind."""

import re
import shutil

import pytest

from tests.support.failed_daemons import read_screen, summarise
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow
LISTED = """[root@n1 ~]# ps -ef
root       500     1  0 14:02 ?        00:00:01 /usr/sbin/corosync -f
root       510     1  0 14:02 ?        00:00:00 /usr/sbin/pacemakerd
root       513   510  0 14:02 ?        00:00:00 /usr/lib/pacemaker/pacemaker-execd
"""
LEFT = """[root@n1 ~]# ps -ef
root       513     1  0 14:02 ?        00:00:00 /usr/lib/pacemaker/pacemaker-execd
[root@n1 ~]# tail /var/log/syslog
01.0 corosync[500]:   [MAIN  ] Node was shut down by a signal
01.0 corosync[500]:   [SERV  ] Unloading all Corosync service engines.
"""


def vary(folder, name, node, pattern, replacement=""):
    """Return the summary of a sample after a replacement in the logs of a node."""
    shutil.unpack_archive(SAMPLES / "boots" / f"{name}.tar.xz", folder)
    for path in filter(lambda path: path.is_file(), folder.glob(f"*/{node}/var/log/**/*")):
        path.write_text(re.sub(pattern, replacement, path.read_text()))
    return summarise(folder)


def test_a_probe_fails_on_the_copy_that_the_boot_started():
    screen = summarise(SAMPLES / "boots/started-at-boot.tar.xz")
    assert "because dir-a started slapd at boot" in screen
    assert "active on two nodes" in screen
    assert "systemctl disable slapd" in screen
    assert "If slapd is enabled at boot on dir-b" in screen


def test_an_init_script_is_seen_by_the_process_that_it_started(tmp_path):
    assert "because dir-a started slapd at boot" in vary(tmp_path, "started-at-boot", "dir-a", r".*slapd\.service.*\n")


def test_a_boot_alone_explains_no_failed_probe(tmp_path):
    assert "at boot" not in vary(tmp_path, "started-at-boot", "dir-a", r".*slapd(?:\.service|\[).*\n")


def test_a_remote_node_boots_after_the_last_attempt():
    screen = summarise(SAMPLES / "boots/late-remote-node.tar.xz")
    assert "wrk1 booted after" in screen
    assert "reconnect_interval" in screen
    assert "Possible causes" not in screen


def test_a_remote_node_that_was_not_shut_down_may_have_booted_by_its_fencing(tmp_path):
    assert " booted after" not in vary(tmp_path, "late-remote-node", "wrk1", r".*15:28:2[2-9].*\n")


def test_a_boot_that_does_not_start_the_remote_executor(tmp_path):
    def boot_earlier(found):
        return "" if "remote" in found[0] else found[0].replace("15:29:3", "15:28:3")

    screen = vary(tmp_path, "late-remote-node", "wrk1", r".*15:29:3.*\n", boot_earlier)
    assert "did not start pacemaker_remote at boot" in screen


@pytest.mark.parametrize(
    ("lines", "label"), [(LISTED + LEFT, "Cause:"), (LEFT, "it is not proven: -")], ids=["listed", "unlisted"]
)
def test_a_stop_of_corosync_explains_an_orphan(tmp_path, lines, label):
    assert f"{label} Corosync on n1 was stopped by a signal" in read_screen(tmp_path, lines)
