"""The changes and activities that lines of the system show."""

import pytest

from pcmklog.state.history.changes import read_change_history
from pcmklog.state.history.witnesses import list_logged_changes
from pcmklog.state.host.actions.logged_activities import read_logged_activities
from pcmklog.state.host.measurements.sar import measure_load
from tests.incidents.diagnosis.scenes import BEGIN, operate
from tests.support.diagnosis import line
from tests.support.logs import loaded

MANAGER = "NetworkManager[9]: <info>  [1793614000.1234] "
DOWN = (
    f"{MANAGER}device (eth0): state change: activated -> deactivating (reason 'user-requested', managed-type: 'full')"
)
UP = f"{MANAGER}device (eth0): state change: secondaries -> activated (reason 'none', managed-type: 'full')"
LEASE, NO_LEASE, CANCELED = (
    f"{MANAGER}dhcp4 (eth0): {text}"
    for text in ("state changed new lease, address=192.0.2.2", "state changed no lease", "canceled DHCP transaction")
)
WICKED = "systemd[1]: Stopping wicked managed network interfaces..."
DROPPED = "wickedd-dhcp4[8]: eth0: Dropped DHCPv4 lease with UUID 1-2"
BOOT, IDLE = "kernel: Linux version 6.1.0 (gcc) #1 SMP", "cron[5]: job ran"
ERROR = "httpd[700]: cannot open /srv/www/a.conf: Permission denied"
AVC = 'audit[700]: AVC avc:  denied  { read } for  pid=700 comm="httpd" name="a.conf" tclass=file permissive=0'
ALERT = "setroubleshoot[8]: SELinux is preventing /usr/sbin/httpd from read access on the file a.conf. For complete"
CASES = {
    "down and up": ([DOWN, CANCELED, NO_LEASE, LEASE, UP], ["link-down eth0", "link-up eth0"]),
    "reactivated": ([DOWN.replace("user-requested", "new-activation"), UP], ["network-restarted eth0"]),
    "of a container": ([DOWN.replace("eth0", "veth1a")], []),
    "of another program": ([DOWN.replace("full", "external")], []),
    "renewal": ([LEASE, LEASE], []),
    "expiry": ([LEASE, NO_LEASE, NO_LEASE], ["lease-lost eth0"]),
    "never had a lease": ([CANCELED, NO_LEASE, NO_LEASE], []),
    "wicked's lease": ([DROPPED], ["lease-lost eth0"]),
    "one restart": ([WICKED, DROPPED], ["network-restarted *"]),
    "typed": (["sudo:  ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/systemctl restart network", WICKED, DOWN, UP], []),
    "shutdown": (["systemd-logind[4]: System is rebooting.", WICKED, DOWN], []),
    "boot": ([BOOT, DOWN, UP], []),
    "denied": ([AVC, ERROR, ALERT], ["selinux-denied /srv/www/a.conf"]),
    "denied folder": ([AVC.replace("a.conf", "www"), ERROR], ["selinux-denied /srv/www"]),
    "late alert": ([ERROR, *[IDLE] * 6, ALERT], ["selinux-denied /srv/www/a.conf"]),
    "permissive": ([AVC.replace("permissive=0", "permissive=1"), ERROR, ALERT], []),
    "other program": ([AVC.replace("httpd", "rsync"), ERROR], []),
    "other file": ([AVC.replace("a.conf", "a"), ERROR], []),
    "other second": ([AVC, *[IDLE] * 4, ERROR], []),
    "other error": ([AVC, ERROR.replace("Permission denied", "Is a directory")], []),
}


def load(folder, messages, files=None):
    lines = *operate(10, "start", "ok"), *(line(second, text) for second, text in enumerate(messages, 1000))
    return loaded(folder, {"n2/var/log/messages": "".join(lines)} | (files or {}))


@pytest.mark.slow
@pytest.mark.parametrize(("messages", "expected"), CASES.values(), ids=CASES)
def test_changes(tmp_path, messages, expected):
    store = load(tmp_path, messages)
    changes = list_logged_changes(store, read_change_history(store), ["n2"], BEGIN + 990, BEGIN + 1005)
    assert [f"{one.kind} {one.target}" for one in changes] == expected


@pytest.mark.parametrize(("first", "expected"), [(IDLE, ["eth0", "storvsc", "drift", "vmbackup"]), (BOOT, [])])
def test_signs_of_the_hypervisor_count_after_the_boot(tmp_path, first, expected):
    messages = [
        first,
        "kernel: hv_netvsc 000d3a-1 eth0: Data path switched from VF: enP1s1",
        "kernel: hv_storvsc f8b3-1: tag#7 cmd 0x2a status: scsi 0x2 srb 0x4 hv 0xc0000001",
        "kernel: hv_storvsc f8b3-1: tag#8 cmd 0x85 status: scsi 0x2 srb 0x86 hv 0xc0000001",
        "google-clock-skew: INFO Clock drift token has changed: 0.",
        "google-clock-skew: INFO Clock drift token has changed: 1234.",
        "vmsvc[7]: [ warning] [vmbackup] [7] Canceling backup operation due to timeout.",
    ]
    assert [one.subject for one in read_logged_activities(load(tmp_path, messages), BEGIN, BEGIN + 2000)] == expected


def test_the_last_average_before_a_node_went_down_counts_only_if_it_is_high(tmp_path):
    report = (
        "Linux 5.14.0 (n2) \t2026-11-02 \t_x86_64_\t(2 CPU)\n\n"
        "10:00:00 CPU %usr %iowait %steal\n10:10:00 all 5.00 0.10 45.00\n"
    )
    store = load(tmp_path, [IDLE], {"n2/var/log/sa/sar02": report})
    assert [one.topic for one in measure_load(store, "n2", BEGIN + 900, BEGIN + 1000)] == ["steal"]
    assert not [*measure_load(store, "n2", BEGIN + 1300, BEGIN + 1400)]
