"""What sos and supportconfig save is used, what they cut is told, and what they lack is asked for."""

import pytest

from pcmklog.model import Line
from pcmklog.parsers.inventory.usage import parse_full_file_systems, parse_interface_errors
from pcmklog.state.host.actions.packages import read_package_changes, read_versions
from pcmklog.state.host.boots.machine_history import read_machine_history
from pcmklog.state.host.collected.accounts import read_account_ids
from pcmklog.state.host.collected.file_times import read_file_times
from tests.incidents.diagnosis.scenes import BEGIN, operate, tell
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line, report_of
from tests.support.logs import loaded
from tests.support.shop import CIB, FAILED, analyze_shop, result

DF = """Filesystem     1K-blocks Used Available Use% Mounted on
/dev/loop3           900  900         0 100% /snap/core/1
proc                   0    0         0    - /proc
/dev/sda1            900  450       450  50% /
/dev/mapper/system-var
                     900  900         0 100% /var
"""
LINKS = """2: eth1@if4: <BROADCAST,UP> mtu 1500
    RX:  bytes packets errors dropped  missed   mcast
        800000    9000    450       7       0       0
"""
BOOTS = f"""-1 {"a" * 32} Sun 2026-11-01 08:00:00 UTC—Mon 2026-11-02 10:20:00 UTC
 0 {"b" * 32} Mon 2026-11-02 10:21:00 UTC Mon 2026-11-02 11:00:00 UTC
"""
FILLER = [(second, node, f"cron[{second}]: job ran") for second in range(20, 90) for node in ("n1", "n2")]


def number(text):
    return [(Line(1, place), row) for place, row in enumerate(text.splitlines(), 1)]


def section(title, text):
    return f"#==[ Command ]======#\n# {title}\n{text}\n\n"


def test_images_are_not_full_and_inodes_are_told_from_space():
    inodes = "Filesystem Type Inodes IUsed IFree IUse% Mounted on\n/dev/sdb xfs 9 9 0 100% /srv/my shop"
    assert [row[:2] for row in parse_full_file_systems(number(DF + inodes))] == [
        ("/var", "space"),
        ("/srv/my shop", "inodes"),
    ]


def test_the_errors_of_interfaces_are_read_by_their_columns():
    netstat = "Iface MTU Met RX-OK RX-ERR TX-OK TX-ERR Flg\neth0 1500 0 70 1 80 2 BMRU\n+ arp\n1 2 3 4 5 6 7 8"
    found = [row[:4] for row in parse_interface_errors(number(LINKS + netstat))]
    assert found == [("eth1", "RX", 9000, 450), ("eth0", "RX", 70, 1), ("eth0", "TX", 80, 2)]


def test_users_packages_and_boots_are_read_from_the_listings(tmp_path):
    files = {
        "n2/messages": "".join(operate(100, "start", "ok")),
        "n2/sos_commands/login/lslogins": "  UID USER PROC GECOS\n  117 widget 0 Widget server\n",
        "n2/sos_commands/systemd/journalctl_--list-boots": BOOTS,
        "n2/installed-rpms": "sbd-1.5.2-1.el9.x86_64  Mon Nov  2 10:05:00 2026\n"
        "zip-3.0-1.el9.x86_64 Mon Nov  2 10:06:00 2026\n",
        "n2/rpm.txt": section("/bin/rpm -qa --last", "widget-d-2.0-1.noarch   Mon 02 Nov 2026 10:01:00 AM UTC"),
        "n2/var/log/dnf.rpm.log": "2026-11-02T10:05:50+0000 SUBDEBUG Upgrade: zip-3.0-1.el9.x86_64\n",
    }
    store = loaded(tmp_path, files)
    assert read_account_ids(store, "n2", "user") == {"widget": 117}
    assert [boot.ts - BEGIN for boot in read_machine_history(store)] == [1260]
    changes = sorted((change.ts - BEGIN, change.subject) for change in read_package_changes(store, BEGIN, BEGIN + 900))
    assert changes == [(60, "widget-d"), (300, "sbd"), (350, "zip")]
    assert [*read_versions(store, "n2", BEGIN + 100)] == ["widget-d"]


@pytest.mark.slow
def test_listings_give_clues_and_no_cause(tmp_path):
    listed = "".join(
        f"/etc/systemd/system/{unit}.service.d:\n-rw-r--r-- 1 root root 40 Nov  2 {time} {name}.conf\n\n"
        for unit, time, name in (("other", "10:09", "a"), ("widgetd", "10:40", "b"), ("widgetd", "10:09", "c"))
    )
    files = {"n2/sysstats.txt": LINKS + DF, "n2/systemd.txt": section("/bin/ls -alR /etc/systemd/", listed)}
    told = tell(tmp_path, *operate(100, "start", "ok"), *operate(1000, "start", "error"), files=files)
    clues = " ".join(told.said("clue"))
    assert all(text in clues for text in ("450 RX errors", "space of /var when"))
    assert ["service.d/c.conf was written" in text for text in told.said("candidate")] == [True]
    assert not told.said("cause")


@pytest.mark.slow
def test_the_step_names_the_full_file_system(tmp_path):
    failed = operate(1000, "start", "error", "widgetd[700]: cannot write: disk is full")
    assert "space of /var" in tell(tmp_path, *failed, files={"n2/sos_commands/filesys/df_-al_-x_autofs": DF}).steps


@pytest.mark.slow
def test_no_line_number_is_given_for_a_file_that_lost_its_comments(tmp_path):
    failed = operate(1000, "start", "error", 'nginx[700]: [emerg] host not found in upstream "pay.example.org"')
    files = {"n2/etc.txt": section("/etc/nginx/pay.conf", "proxy_pass http://pay.example.org;")}
    steps = tell(tmp_path, *failed, resources=primitive("shop", "systemd:nginx"), files=files).steps
    assert "is set in /etc/nginx/pay.conf" in steps


@pytest.mark.slow
def test_an_all_clear_tells_what_the_collectors_left_out(tmp_path):
    files = {
        "n1/sos_logs/ui.log": "2026-11-02 11:00:00,100 ERROR: \n Plugin logs timed out\n",
        "n1/sos_strings/logs/var.log.cron.tailed": line(400, "cron[1]: job ran", "n1"),
        "n2/cron.txt": section("/var/log/cron - Last 500 Lines", line(400, "cron[1]: job ran") * 500),
    }
    texts = [entry["text"] for entry in analyze_shop(tmp_path, more=files)["postmortem"]["not_covered"]]
    assert texts[:3] == [
        "Files were cut on n1: sos kept only the end of var.log.cron.tailed.",
        "The sosreport on n1 is incomplete: the plugin logs timed out.",
        "Files were cut on n2: supportconfig kept only the last 500 lines of cron.",
    ]


OWN_FILE = (
    'type="mysql"><instance_attributes id="a"><nvpair id="b" name="config" value="/etc/shop.cnf"/>'
    "</instance_attributes></primitive>"
)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "command"),
    [
        ({"n1/sysinfo.txt": "Distribution: SUSE Linux Enterprise 15\n"}, "supportconfig -l"),
        ({"n1/sysinfo.txt": "Distribution: Red Hat Enterprise Linux 9\n"}, "sos report --batch --all-logs"),
        ({"n1/sos_strings/logs/cron.tailed": line(400, "cron[1]: ran", "n1")}, "sos report --batch --all-logs"),
        ({"n1/sos_logs/ui.log": " Plugin logs timed out\n"}, "--plugin-timeout"),
        ({"n2/cib.xml": CIB.replace('type="mysql"/>', OWN_FILE)}, "tar chf - /etc/shop.cnf"),
    ],
)
def test_an_open_cause_asks_for_what_has_the_missing_thing(tmp_path, files, command):
    report = analyze_shop(tmp_path, *FILLER, *FAILED, result(200, "n1", "start", "db", 1), more=files)
    assert any(command in row["collect"] and row["collect_on"] == "n1" for row in report["lacks"]), report["lacks"]


@pytest.mark.slow
def test_a_denial_on_a_new_node_asks_for_the_user_ids(tmp_path):
    denied = operate(1000, "start", "error", "widgetd[700]: cannot open /srv/shop/data: Permission denied")
    report = report_of(
        tmp_path, *operate(100, "start", "ok", node="n1"), *operate(990, "stop", "ok", node="n1"), *denied
    )
    assert "lslogins" in report["collect"]


@pytest.mark.slow
def test_a_missing_node_is_asked_for_with_the_collector_of_its_peer(tmp_path):
    report = analyze_shop(tmp_path, *FILLER, nodes=["n2"], more={"n2/sos_logs/ui.log": "done\n"})
    assert report["collect_steps"] == [{"on": "n1", "commands": ["sos report --batch --all-logs"]}]


def test_accounts_and_times_of_files_are_read_from_a_supportconfig(tmp_path):
    listed = "/etc/csync2:\n-rw-r--r-- 1 root root 40 2026-11-02 10:09 a.cfg\n-rw-r--r-- 1 root root 4 Mar  1  2020 b"
    files = {
        "n2/messages": "".join(operate(100, "start", "ok")),
        "n2/etc/passwd": "widget:x:5:5::/:/bin/false\n",
        "n2/pam.txt": section("/usr/bin/getent passwd", "widget:x:117:120::/srv:/bin/false")
        + section("/usr/bin/getent group", "widget:x:120:"),
        "n2/ha.txt": section("/bin/ls -lR --time-style=long-iso /etc/csync2", listed),
    }
    store = loaded(tmp_path, files)
    assert [read_account_ids(store, "n2", kind) for kind in ("user", "group")] == [{"widget": 117}, {"widget": 120}]
    assert [(file.path, file.ts - BEGIN) for file in read_file_times(store, "n2", bool)] == [("/etc/csync2/a.cfg", 540)]


@pytest.mark.slow
def test_a_full_disk_is_named_by_the_df_of_its_own_node(tmp_path):
    full = "pacemaker-based[60]:  error: Could not write /var/lib/pacemaker/cib/cib.x: No space left on device"
    report = analyze_shop(tmp_path, (100, "n1", full), (400, "n2", full), more={"n1/sysstats.txt": DF})
    named = {row["node"]: "space of /var" in row["title"] for row in report["findings"] if row["code"] == "SYS953"}
    assert named == {"n1": True, "n2": False}


@pytest.mark.slow
@pytest.mark.parametrize("reaches_back", [True, False])
def test_the_journal_is_asked_for_if_it_goes_back_to_the_fault(tmp_path, reaches_back):
    head = "Nov 02 10:0{}:00.000 n1 pacemaker-controld  [65] (log_executor_event) \tnotice: {}\n"
    failed = "Result of start operation for db on n1: error"
    files = {
        "n1/pacemaker.log": head.format(0, "State transition S_PENDING -> S_NOT_DC") + head.format(3, failed),
        "n1/sos_commands/systemd/journalctl_--list-boots": BOOTS if reaches_back else BOOTS.partition("\n")[2],
    }
    report = analyze_shop(tmp_path, *FILLER, nodes=["n2"], more=files)
    assert ("the journal of n1" in report["postmortem"]["needed"]) is reaches_back, report["lacks"]
