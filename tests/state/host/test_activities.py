"""What was done on the nodes, from the logs and outputs that tell of it."""

from math import inf

import pytest

from pcmklog.state.host.actions.activities import read_activities
from tests.support.logs import loaded
from tests.support.surroundings import NODES, NOON

SUDO = "2026-12-25T13:00:{:02}+01:00 n1 sudo:      ops : {}PWD=/ ; USER=root ; COMMAND=/usr/sbin/{}\n"
AVC = (
    'type=AVC msg=audit(17982000{}.830:1195): avc:  denied  {{ write }} for  pid=31310 comm="postgres" name="data" '
    "scontext=system_u:system_r:postgresql_t:s0 tclass=dir permissive={}\n"
)
FILES = {
    "var/log/auth.log": SUDO.format(1, "", "crm node standby n1")
    + SUDO.format(8, "command not allowed ; ", "reboot")
    + "2026-12-25T13:00:10+01:00 n1 sshd[5]: Accepted publickey for anna from 10.0.0.9 port 50000 ssh2: ED25519 x\n"
    "2026-12-25T13:00:15+01:00 n1 su[6]: (to postgres) anna on pts/0\n"
    "2026-12-25T13:00:20+01:00 n1 su[7]: (to postgres) root on none\n"
    "2026-12-25T13:00:25+01:00 n1 su[8]: FAILED SU (to root) anna on pts/0\n"
    "2026-12-25T13:00:30+01:00 n1 qemu-ga[9]: info: guest-fsfreeze called\n",
    "var/log/crmsh/crmsh.log": "2026-12-25T13:00:02+0100 n1 crmsh.ui_context: INFO: crm(live/n1)# node standby n1\n",
    "var/log/audit/audit.log": AVC.format(40, 0)
    + AVC.format(45, 1)
    + "type=USER_CMD msg=audit(1798200050.123:88): pid=1 auid=1000 msg='cwd=\"/\" cmd=6C73202F res=success'\n"
    "type=USER_CMD msg=audit(1798200055.123:89): pid=1 auid=1000 msg='cwd=\"/\" cmd=6C73202D res=failed'\n",
    "var/log/dpkg.log": "2026-12-25 12:01:00 upgrade libudev1:amd64 252.36-1 252.38-1\n"
    "2026-12-25 12:01:00 status installed libudev1:amd64 252.38-1\n",
    "var/log/apt/history.log": "\nStart-Date: 2026-12-25  12:00:59\nCommandline: apt-get upgrade\n",
    "var/log/dnf.rpm.log": "2026-12-25T12:02:00+0100 SUBDEBUG Upgrade: openssl-libs-1:3.2.2-9.fc41.x86_64\n"
    "2026-12-25T12:02:01+0100 SUBDEBUG Upgraded: openssl-libs-1:3.2.2-8.fc41.x86_64\n",
    "var/log/yum.log": "Dec 25 12:03:00 Updated: python-boto-2.23.0-1.fc20.noarch\n",
    "var/log/zypp/history": "2026-12-25 12:04:00|install|unzip|6.00-41.1|x86_64|root@n1|repo-oss|d7e4|\n"
    "2026-12-25 12:04:01|remove |nano|8.0-1.1|x86_64|root@n1|\n",
    "sos_commands/login/last_-F": """\
reboot   system boot  6.1.0-18-amd64   Fri Dec 25 12:11:00 2026   still running
root     tty1                          Fri Dec 25 12:05:00 2026 - down                      (00:05)
reboot   system boot  6.1.0-18-amd64   Fri Dec 25 12:03:00 2026 - Fri Dec 25 12:10:00 2026  (00:07)
anna     pts/0        10.0.0.8         Fri Dec 25 11:50:00 2026 - crash                     (00:13)

wtmp begins Fri Dec 25 10:00:00 2026
""",
    "sos_commands/ipmitool/ipmitool_sel_elist": (
        "   2 | 12/25/2026 | 12:02:30 | Watchdog2 OS Watchdog | Hard reset | Asserted\n"
        "   3 | 12/25/26 | 01:02:30 PM UTC | Power Supply #0x51 | Power Supply AC lost | Asserted\n"
    ),
}


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    return loaded(tmp_path_factory.mktemp("bundle"), NODES | {f"n1/{name}": text for name, text in FILES.items()})


@pytest.mark.parametrize(
    ("kind", "expected"),
    [
        (
            "command",
            [
                (-3541, "somebody ran: apt-get upgrade"),
                (1, "ops ran: crm node standby n1"),
                (50, "user 1000 ran: ls /"),
            ],
        ),
        (
            "login",
            [
                (-4200, "anna logged in from 10.0.0.8"),
                (-3300, "root logged in on tty1"),
                (10, "anna logged in from 10.0.0.9"),
                (15, "anna became postgres with su"),
            ],
        ),
        (
            "package",
            [
                (-3540, "package libudev1 was changed from 252.36-1 to 252.38-1"),
                (-3480, "package openssl-libs was upgraded to 1:3.2.2-9.fc41"),
                (-3420, "package python-boto was updated to 2.23.0-1.fc20"),
                (-3360, "package unzip was installed in version 6.00-41.1"),
                (-3359, "package nano was removed"),
            ],
        ),
        ("denial", [(40, "SELinux denied postgres: write data")]),
        ("boot", [(-3420, "the machine booted; no shutdown was recorded before"), (-2940, "the machine booted")]),
        (
            "power",
            [
                (-3450, "the BMC logged, by its own clock: Watchdog2 OS Watchdog: Hard reset"),
                (3750, "the BMC logged, by its own clock: Power Supply #0x51: Power Supply AC lost"),
            ],
        ),
        ("cloud", [(30, "the hypervisor had the file systems frozen")]),
    ],
)
def test_what_was_done_comes_once_and_what_was_refused_not_at_all(store, kind, expected):
    found = [one for one in read_activities(store, -inf, inf) if one.kind == kind]
    assert [(int(one.ts - NOON), one.text) for one in found] == expected
    assert {one.node for one in found} == {"n1"}


def test_only_the_time_range_is_returned_and_each_activity_has_its_line(store):
    found = read_activities(store, NOON + 12, NOON + 41)
    lines = [store.evidence(one.proof)[0].text for one in found]
    assert [one.kind for one in found] == ["login", "cloud", "denial"]
    assert all(word in line for word, line in zip(("su[6]", "qemu-ga", "permissive=0"), lines, strict=True))


def test_a_command_without_a_login_is_that_of_the_user_who_ran_it(tmp_path):
    log = "type=USER_CMD msg=audit(1798200050.123:88): pid=1 uid=26 auid=4294967295 msg='cmd=6C73202F res=success'\n"
    store = loaded(tmp_path, NODES | {"n1/var/log/audit/audit.log": log})
    assert [one.text for one in read_activities(store, NOON, NOON + 60)] == ["user 26 ran: ls /"]


@pytest.mark.slow
@pytest.mark.parametrize("count", [2, 40])
def test_a_log_of_yum_is_none_of_the_cluster_whatever_its_length(tmp_path, count):
    log = "".join(f"Dec 25 13:00:{n:02} Updated: corosync-2.4.5-{n}.el7_9.2.x86_64\n" for n in range(count))
    store = loaded(tmp_path, NODES | {"n1/var/log/yum.log": log})
    assert [one.subject for one in read_activities(store, NOON, NOON + 60)] == ["corosync"] * count


@pytest.mark.parametrize("head", ["[powerops]", "[powerops] [812]", "[vmsvc:powerops] [812]"])
def test_a_script_of_vmware_tools_is_read_with_or_without_a_thread(tmp_path, head):
    line = f"[2026-12-25T12:00:30.100Z] [ message] {head} Executing script: '/etc/vmware-tools/resume-vm-default'\n"
    own = loaded(tmp_path, NODES | {"n1/var/log/vmware-vmsvc-root.log": line})
    assert [one.subject for one in read_activities(own, -inf, inf) if one.kind == "cloud"] == ["resume"]
