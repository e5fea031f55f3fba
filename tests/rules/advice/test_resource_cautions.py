"""A step that can start or stop a resource says what that costs for this resource, and only if the input shows it."""

import re
import subprocess
import sys
from dataclasses import replace

import pytest

from pcmklog.model import Goal
from pcmklog.pipeline import examine
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.guard import choose_passages, load_cautions, load_risks
from pcmklog.rules.advice.recovery import Recovery, Ruling, write_withheld
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.advice.resource_cautions import describe_runbook
from tests.rules.checks.bundles import corosync, write
from tests.rules.checks.cibs import ban, cib, history, online, primitive
from tests.support.documents import fold

IPMI = primitive("ipmi", "stonith:fence_ipmilan", {"pcmk_host_list": "a b"})
OFF = {"stonith-enabled": "false"}
DISK = {"device": "/dev/vg/web", "directory": "/srv/web", "fstype": "ext4"}
MEMORY = {"device": "tmpfs", "directory": "/srv/web", "fstype": "tmpfs"}
UNFORCED = DISK | {"force_unmount": "false"}
FENCING_START = '<op id="{0}-start" name="start" interval="0" on-fail="fence"/>'
PREFERS_B = '<rsc_location id="l" rsc="fs" node="b" score="INFINITY"/>'
LEFT = '<node_state id="b" uname="b" in_ccm="false" crmd="offline" join="down" expected="down"/>'
RUNS = online("a", history("fs")) + online("b")
IDLE = online("a") + online("b")
END_STANDBY, START_B = Goal("standby-ended", ("b",)), Goal("node-runs", ("b",))
CLEAN_UP, ENABLE = (Goal(name, values=(("resource", "fs"),)) for name in ("failure-cleared", "resource-enabled"))
MOUNT = "/usr/bin/mount /dev/mapper/vg-web /mnt"
ACTS = ("command-ran", "tool-acted")  # they open other cautions
STARTED = "pacemaker-controld[9]: notice: Result of start operation for fs on b: ok"
CLOSED = "sudo[7]: pam_unix(sudo:session): session closed for user root"


def make_fs(parameters=DISK, **more):
    return primitive("fs", "ocf:heartbeat:Filesystem", parameters, **{"meta": {"resource-stickiness": "9"}, **more})


def make_files(resources, status=IDLE, lines=(), constraints="", properties=None):
    """Return a bundle whose node b has logged some lines; one that begins with a path is a command."""
    sudo = "sudo[7]:   ops : TTY=pts/0 ; PWD=/srv/web/files ; USER=root ; COMMAND="
    texts = (sudo + line if line.startswith("/") else line for line in lines)
    log = "".join(f"2026-03-01T10:{minute:02}:00+00:00 b {text}\n" for minute, text in enumerate(texts))
    files = {"cib.xml": cib(IPMI + resources, constraints, properties, "a b", status), "corosync.conf": corosync("a b")}
    return files | ({"messages": log} if log else {})


def load_store(folder, files):
    return examine(write(folder, files), select=["LOG"]).store


def render(folder, files, step, **values):
    return render_steps(f"1. {step}", detect_environment(load_store(folder, files)), values.get)[0]


def list_cases(step, risk):
    """Return the names of the cautions of a risk that a step shows, in its first line."""
    texts = {case: choose_passages(own) for case, own in load_risks()[risk].caution.items()}
    patterns = {case: re.sub(r"\\{\w+\\}", ".+", re.escape(own)) for case, own in texts.items()}
    return [case for case, pattern in patterns.items() if re.search(pattern, step.text.splitlines()[0])]


def list_keys(text):
    """Return the names of the cautions that a text has."""
    patterns = {key: re.sub(r"<\w+>", ".+", re.escape(own[:-1])) for key, own in load_cautions()["resource"].items()}
    return [key for key, pattern in patterns.items() if key not in ACTS and re.search(pattern, text)]


def judge(folder, files, goal):
    return list_keys(" ".join(describe_runbook(goal, read_final_state(load_store(folder, files)))))


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ([MOUNT], ["mounted"]),
        ([MOUNT, CLOSED], ["mounted"]),
        ([MOUNT, "/usr/bin/umount /mnt"], []),
        ([MOUNT, "/usr/bin/umount /dev/vg/web"], []),
        (["/usr/bin/umount /mnt", MOUNT], ["mounted"]),
        (["/usr/bin/mount /dev/vg/web2 /srv/web2"], []),
        (["/usr/sbin/resize2fs /dev/vg/web 4G"], ["worked"]),
        (["/usr/sbin/lvreduce -L 4G vg/web"], ["worked"]),
        (["/usr/sbin/e2fsck -fy /dev/vg/web"], ["worked"]),
        (["/usr/sbin/e2fsck -fn /dev/vg/web"], []),
        (["/usr/sbin/e2fsck -fy /dev/vg/web", STARTED], []),
        (["/usr/bin/rsync -a backup:/web/ /srv/web/"], ["worked"]),
        (["/usr/bin/rsync -a /srv/web/ backup:/web/"], []),
        (["/usr/bin/tar xf /root/web.tar"], ["worked"]),
        (["/usr/bin/tar czf /root/web.tgz /srv/web"], []),
        (["/opt/bin/restore --target=/srv/web/files"], ["worked"]),
        (["/usr/bin/du -sh /srv/web", "/usr/bin/systemctl restart cron", "/usr/bin/chmod 644 /srv/web/a"], []),
        (["/usr/sbin/pcs resource update fs directory=/srv/web"], []),
    ],
)
def test_a_command_counts_if_it_can_change_the_storage_and_was_not_undone(tmp_path, lines, expected):
    assert judge(tmp_path, make_files(make_fs(), lines=lines), CLEAN_UP) == expected


@pytest.mark.parametrize(("more", "expected"), [([], ["worked"]), ([CLOSED], [])])
def test_finished_work_on_a_running_service_does_not_count(tmp_path, more, expected):
    files = make_files(make_fs(), RUNS, ["/usr/bin/cp /root/a /srv/web/a", *more], PREFERS_B)
    assert judge(tmp_path, files, END_STANDBY) == expected


@pytest.mark.parametrize("goal", [END_STANDBY, START_B, CLEAN_UP, ENABLE], ids=lambda goal: goal.name)
def test_given_and_withheld_runbooks_quote_the_command(tmp_path, goal):
    state = replace(read_final_state(load_store(tmp_path, make_files(make_fs(), lines=[MOUNT]))), hazards=())
    (given,) = Recovery(state).rule_on(goal).steps
    (withheld,) = write_withheld([Ruling(goal, until=["you have decided"])], state)
    assert list_keys(given.text) == list_keys(withheld.text) == ["mounted"]
    assert '"mount /dev/mapper/vg-web /mnt"' in given.text.splitlines()[0]


@pytest.mark.parametrize(("goal", "expected"), [(END_STANDBY, []), (ENABLE, ["mounted"])])
def test_a_disabled_resource_starts_only_when_it_is_enabled(tmp_path, goal, expected):
    assert judge(tmp_path, make_files(make_fs(meta={"target-role": "Stopped"}), lines=[MOUNT]), goal) == expected


CLONE = f'<clone id="all">{make_fs(ops=FENCING_START)}</clone>'
GROUP = f'<group id="web">{make_fs(UNFORCED)}{primitive("db")}</group>'
CASES = {
    "tmpfs moves": (make_files(make_fs(MEMORY), RUNS, constraints=PREFERS_B), ["volatile"]),
    "tmpfs stays": (make_files(make_fs(MEMORY), RUNS), []),
    "tmpfs is stopped": (make_files(make_fs(MEMORY)), []),
    "disk moves": (make_files(make_fs(), RUNS, constraints=PREFERS_B), []),
    "unforced": (make_files(make_fs(UNFORCED), RUNS, constraints=PREFERS_B), ["busy-fences"]),
    "unforced, no fencing": (make_files(make_fs(UNFORCED), RUNS, constraints=PREFERS_B, properties=OFF), ["busy"]),
    "half of a group runs": (make_files(GROUP, RUNS), ["busy-fences"]),
    "start fences": (make_files(make_fs(ops=FENCING_START)), ["on-fail"]),
    "start fences, but it stays": (make_files(make_fs(ops=FENCING_START), RUNS), []),
    "start would fence": (make_files(make_fs(ops=FENCING_START), properties=OFF), []),
    "new instance": (make_files(CLONE, RUNS), ["on-fail"]),
    "banned instance": (make_files(CLONE, RUNS, constraints=ban("all", "b")), []),
}


@pytest.mark.parametrize(("files", "expected"), CASES.values(), ids=CASES)
def test_a_setting_has_a_caution_only_if_the_step_reaches_its_resource(tmp_path, files, expected):
    assert judge(tmp_path, files, END_STANDBY) == expected


def test_the_end_of_maintenance_names_the_node_with_a_failed_stop(tmp_path):
    status = online("a", history("fs", "stop", 1)) + online("b")
    files = make_files(make_fs(), status, properties={"maintenance-mode": "true"})
    assert judge(tmp_path, files, Goal("maintenance-ended")) == ["held-fencing"]


@pytest.mark.parametrize("step", ["Clear the ban:\n@clear-ban", "[changes: restart] Correct the definition."])
def test_a_repair_has_each_caution_once(tmp_path, step):
    text = render(tmp_path, make_files(make_fs(UNFORCED), RUNS, [MOUNT]), step, resource="fs", node="b").text
    assert list_keys(text.splitlines()[0]) == ["mounted", "busy-fences"]
    assert (text.count("/mnt"), text.count("force_unmount")) == (1, 1)


def test_a_quoted_command_has_no_password(tmp_path):
    resource = make_fs(meta={"target-role": "Stopped"})
    write(tmp_path, make_files(resource, lines=["/opt/bin/restore --password=hunter2secret /srv/web"]))
    command = [sys.executable, "-m", "pcmklog", "why", str(tmp_path), "fs"]
    output = fold(subprocess.run(command, capture_output=True, text=True, check=False).stdout)
    assert list_keys(output) == ["worked"]
    assert "hunter2secret" not in output


@pytest.mark.parametrize(("nodes", "expected"), [("a b", []), ("b", ["elsewhere"])])
def test_wants_has_a_caution_unless_the_unit_has_run_on_each_node(tmp_path, nodes, expected):
    lines = (f"2026-03-01T10:00:00+00:00 {node} systemd[1]: Started db.service - Orders.\n" for node in nodes.split())
    files = make_files("") | {"messages": "".join(lines)}
    step = render(tmp_path, files, "Order the unit:\n@order-before-pacemaker", unit="db.service")
    assert list_cases(step, "wanted-unit") == expected


@pytest.mark.parametrize(
    ("command", "status", "quorum", "expected"),
    [
        ("@enable-cluster", LEFT, "two_node: 1\nwait_for_all: 0", ["alone"]),
        ("@enable-service unit=pacemaker", LEFT, "two_node: 1\nwait_for_all: 0", ["alone"]),
        ("@enable-service unit=pcsd", LEFT, "two_node: 1\nwait_for_all: 0", []),
        ("@enable-cluster", online("b"), "two_node: 1\nwait_for_all: 0", []),
        ("@enable-cluster", LEFT, "two_node: 1", []),
    ],
)
def test_enabling_the_cluster_has_the_caution_of_a_start(tmp_path, command, status, quorum, expected):
    files = make_files("", online("a") + status) | {"corosync.conf": corosync("a b", quorum=quorum)}
    assert list_cases(render(tmp_path, files, f"Enable it:\n{command}", node="b"), "start-at-boot") == expected


def test_a_command_that_stands_for_an_ansible_task_is_not_said_to_have_been_run(tmp_path):
    task = "ansible-file[5]: Invoked with path=/srv/web/data state=absent"
    state = read_final_state(load_store(tmp_path, make_files(make_fs(), lines=[task])))
    (caution,) = describe_runbook(ENABLE, state)
    assert 'Ansible called the module "file": path=/srv/web/data state=absent, which can change' in caution
    assert "was run" not in caution
