"""The entries about commands, tasks, and changes of the CIB and of packages."""

import pytest

from tests.support.timelines import list_routine, list_rows, read_entries, sudo

SWITCHES = (
    "standby-began", "standby-ended", "maintenance-began", "maintenance-ended", "resource-unmanaged", "resource-managed"
)  # fmt: skip


def change_cib(at, epoch, path, element):
    """The lines with which the CIB manager logs a new element."""
    texts = (f"Diff: --- 0.{epoch}.0 2", f"Diff: +++ 0.{epoch + 1}.0 (null)", f"+  /cib:  @epoch={epoch + 1}")
    added = f"++ /cib/configuration/{path}:  {element}"
    result = f"OK (rc=0, origin=n2/cibadmin/2, version=0.{epoch + 1}.0)"
    done = f"Completed cib_apply_diff operation for section 'all': {result}"
    return [(at, "n2", f"pacemaker-based[60]:  info: {text}") for text in (*texts, added, done)]


def set_value(at, epoch, path, name, value):
    return change_cib(at, epoch, path, f'<nvpair id="value-{name}" name="{name}" value="{value}"/>')


@pytest.mark.parametrize(
    ("command", "is_shown"),
    [
        ("pcs resource move shop n2", True),
        ("systemctl stop pacemaker", True),
        ("ip link set eth0 down", True),
        ("chmod 600 /etc/corosync/authkey", True),
        ("timeout 60 iptables -A INPUT -j DROP", True),
        ("pcs status", False),
        ("timeout -k 5 60 crm_mon -1", False),
        ("cat /etc/corosync/corosync.conf", False),
        ("chmod 644 /etc/logrotate.conf", False),
    ],
)
def test_only_a_command_that_acts_on_the_cluster_or_the_host_has_an_entry(tmp_path, command, is_shown):
    rows = list_rows(read_entries(tmp_path, sudo(100, "n1", f"/usr/bin/{command}")), "command")
    assert rows == ([(100, "n1", f'User ops ran "{command}".')] if is_shown else [])


def test_the_line_of_crmsh_is_no_second_command(tmp_path):
    typed = sudo(100, "n1", "/usr/sbin/crm -F resource move shop n2")
    logged = "2026-11-02T10:0{}+0000 n1 crmsh.ui_context: INFO: crm(live/n1)# resource move shop n2\n"
    entries = read_entries(tmp_path, typed, more={"n1/crmsh.log": logged.format("1:48") + logged.format("5:00")})
    assert list_rows(entries, "command") == [
        (100, "n1", 'User ops ran "crm -F resource move shop n2".'),
        (300, "n1", 'Somebody ran "crm resource move shop n2".'),
    ]


def test_a_task_of_ansible(tmp_path):
    task = 100, "n1", "python3[812]: ansible-command Invoked with _raw_params=pcs node standby _uses_shell=False"
    assert list_rows(read_entries(tmp_path, task), "task", "command") == [
        (100, "n1", 'Ansible ran a task with the module command: "pcs node standby".')
    ]


def test_only_the_packages_of_the_cluster_have_entries(tmp_path):
    changes = ("pacemaker:amd64 2.1.5-1 2.1.6-1", "nano:amd64 7.1-1 7.2-1")
    log = "".join(f"2026-11-02 10:02:00 upgrade {change}\n" for change in changes)
    entries = read_entries(tmp_path, sudo(100, "n1", "/usr/bin/apt-get upgrade"), more={"n1/dpkg.log": log})
    assert list_rows(entries, "command", "package-changed") == [
        (100, "n1", 'User ops ran "apt-get upgrade".'),
        (120, "n1", "pacemaker was upgraded from 2.1.5-1 to 2.1.6-1."),
    ]


@pytest.mark.parametrize("is_typed", [True, False])
def test_a_change_of_the_cib_is_routine_only_if_its_command_has_an_entry(tmp_path, is_typed):
    typed = [sudo(99, "n2", "/usr/sbin/pcs property set batch-limit=5")] if is_typed else []
    change = set_value(100, 1, "crm_config/cluster_property_set[@id='options']", "batch-limit", "5")
    entries = read_entries(tmp_path, *typed, *change)
    assert list_rows(entries, "cib-changed") == [
        (100, "n2", 'The configuration was changed: "property batch-limit = 5".')
    ]
    assert list_routine(entries, "cib-changed") == [is_typed]


def test_modes_have_their_own_entries_in_place_of_a_change(tmp_path):
    node = "nodes/node[@id='1']/instance_attributes[@id='nodes-1']"
    cluster = "crm_config/cluster_property_set[@id='options']"
    resource = "resources/group[@id='shop']/primitive[@id='db']/meta_attributes[@id='db-meta']"
    values = [
        (node, "standby", "on"), (node, "standby", "off"),
        (cluster, "maintenance-mode", "true"), (cluster, "maintenance-mode", "false"),
        (resource, "is-managed", "false"), (resource, "is-managed", "true"),
    ]  # fmt: skip
    lines = [line for n, value in enumerate(values, 1) for line in set_value(60 * n, n, *value)]
    assert list_rows(read_entries(tmp_path, *lines), "cib-changed", *SWITCHES) == [
        (60, "n1", "The node was put in standby mode."),
        (120, "n1", "The node's standby mode ended."),
        (180, None, "The cluster was put in maintenance mode."),
        (240, None, "The maintenance mode of the cluster ended."),
        (300, None, "Pacemaker stopped managing db."),
        (360, None, "Pacemaker began to manage db again."),
    ]
