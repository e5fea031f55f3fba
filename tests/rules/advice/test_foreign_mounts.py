"""No step lets the cluster start a file system that a node has mounted elsewhere, without saying so first."""

from dataclasses import replace

import pytest

from pcmklog.model import AdviceStep, Goal
from pcmklog.pipeline import examine
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.plan import Action, plan_actions
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.advice.resource_cautions import describe_start_obstacles
from pcmklog.state.resources.outside.foreign_mounts import list_foreign_mounts
from tests.rules.checks.bundles import corosync, write
from tests.rules.checks.cibs import ban, cib, history, online, primitive

pytestmark = pytest.mark.slow

IPMI = primitive("ipmi", "stonith:fence_ipmilan", {"pcmk_host_list": "a b"})
UUID = "3f1c2a4e-7b1d-4c55-9a10-0c2f6e8d1b77"
KERNEL = f"kernel: EXT4-fs (sdb1): mounted filesystem {UUID} r/w with ordered data mode. Quota mode: none."
SYSTEMD = "systemd[1]: Mounted mnt-restore.mount - /mnt/restore."
AGENT = "Filesystem(fs)[70]: INFO: Running start for /dev/vg/web on /srv/web"
RESULT = "pacemaker-controld[9]: notice: Result of {} operation for fs on b: ok"
UMOUNT = "sudo[7]:   ops : TTY=pts/0 ; PWD=/root ; USER=root ; COMMAND=/usr/bin/umount /mnt/restore"
DF = "Filesystem     1K-blocks  Used Available Use% Mounted on\n/dev/sda1 100 50 50 50% /\n"
IN_USE = DF + "/dev/sdb1 100 38 62 38% /mnt/restore\n"
IDLE = online("a") + online("b")
WARNING = "b has mounted /dev/sdb1 on /mnt/restore outside the cluster"


def load(folder, lines=(), table="", device="/dev/sdb1", *, status=IDLE, fstype="ext4", **more):
    """Return a cluster whose node b has logged some lines, one each second, and has a collected mount table."""
    disk = {"device": device, "directory": "/srv/web", "fstype": fstype}
    resources = IPMI + primitive("fs", "ocf:heartbeat:Filesystem", disk, more.pop("meta", None)) + primitive("mail")
    texts = ("systemd[1]: Started cron.service - Cron.", *lines)
    log = "".join(f"2026-03-01T10:00:{second:02}+00:00 b {text}\n" for second, text in enumerate(texts))
    files = {"b/cib.xml": cib(resources, status=status, **more), "b/corosync.conf": corosync("a b"), "b/messages": log}
    (folder / "b").mkdir()
    write(folder, files | ({"b/sysstats.txt": table} if table else {}))
    return examine([folder], select=["LOG"]).store


CASES = {
    "df": ({"table": IN_USE}, ["/mnt/restore"]),
    "mount": ({"table": "/dev/sdb1 on /mnt/restore type ext4 (rw)\n"}, ["/mnt/restore"]),
    "wrapped df": ({"table": DF + "/dev/mapper/vg-web\n   100 38 62 38% /mnt\n", "device": "/dev/vg/web"}, ["/mnt"]),
    "kernel": ({"lines": [KERNEL]}, [""]),
    "kernel and systemd": ({"lines": [KERNEL, SYSTEMD]}, ["/mnt/restore"]),
    "by UUID": ({"lines": [KERNEL], "table": IN_USE, "device": f"UUID={UUID}"}, ["/mnt/restore"]),
    "kernel name of a volume": (
        {
            "lines": [AGENT, KERNEL, RESULT.format("start"), RESULT.format("stop"), KERNEL, SYSTEMD],
            "device": "/dev/vg/web",
        },
        ["/mnt/restore"],
    ),
    "own directory": ({"table": DF + "/dev/sdb1 100 38 62 38% /srv/web\n"}, ["/srv/web"]),
    "mounted by the cluster": (
        {"table": DF + "/dev/sdb1 100 38 62 38% /srv/web\n", "status": online("a") + online("b", history("fs"))},
        [],
    ),
    "stopped by the cluster": ({"lines": [KERNEL, RESULT.format("start"), RESULT.format("stop")]}, []),
    "another partition": ({"table": IN_USE, "device": "/dev/sdb2"}, []),
    "shareable": ({"table": IN_USE, "fstype": "gfs2"}, []),
    "gone from the table": ({"lines": [KERNEL, SYSTEMD], "table": DF}, []),
    "unmounted": ({"lines": [KERNEL, f"kernel: EXT4-fs (sdb1): unmounting filesystem {UUID}"]}, []),
    "unit ended": ({"lines": [KERNEL, SYSTEMD, "systemd[1]: mnt-restore.mount: Deactivated successfully."]}, []),
    "umount": ({"lines": [KERNEL, SYSTEMD, UMOUNT]}, []),
}  # fmt: skip


@pytest.mark.parametrize(("bundle", "directories"), CASES.values(), ids=CASES)
def test_a_mount_is_found_in_tables_and_messages(tmp_path, bundle, directories):
    mounts = list_foreign_mounts(load(tmp_path, **bundle))
    assert [(mount.resource, mount.node, mount.directory) for mount in mounts] == [
        ("fs", "b", own) for own in directories
    ]


def write_plan(store, goal):
    state = replace(read_final_state(store), hazards=[])
    return [action.step for action in plan_actions([Action(AdviceStep("", goals=(goal,)))], state).actions]


@pytest.mark.parametrize(
    "goal",
    [
        Goal("resource-enabled", values=(("resource", "fs"),)),
        Goal("failure-cleared", values=(("resource", "fs"),)),
        Goal("standby-ended", ("a",)),
        Goal("maintenance-ended"),
        Goal("node-runs", ("a",)),
    ],
    ids=lambda goal: goal.name,
)
def test_a_runbook_that_can_start_the_resource_follows_the_unmount(tmp_path, goal):
    first, *later = write_plan(load(tmp_path, table=IN_USE), goal)
    assert WARNING in first.text
    assert first.command_lines == ("findmnt",)
    assert later[-1].changes
    assert not any(WARNING in step.text for step in later)


def test_a_runbook_for_another_resource_does_not_mention_the_mount(tmp_path):
    (step,) = write_plan(load(tmp_path, table=IN_USE), Goal("failure-cleared", values=(("resource", "mail"),)))
    assert "mount" not in step.text


@pytest.mark.parametrize(
    ("reference", "bundle"),
    [
        ("@clear-ban resource=fs node=a", {"constraints": ban("fs", "a") + ban("fs", "b")}),
        ("@remove-location constraint=l", {"constraints": ban("fs", "a", "l") + ban("fs", "b")}),
    ],
)
def test_a_repair_that_can_start_the_resource_has_the_caution_once(tmp_path, reference, bundle):
    environment = detect_environment(load(tmp_path, table=IN_USE, **bundle))
    (step,) = render_steps(f"1. Do it:\n{reference}", environment, {}.get)
    assert step.text.partition("`")[0].count(WARNING) == 1


def test_the_start_of_a_booted_node_is_preceded_by_the_unmount_of_what_a_command_mounted(tmp_path):
    command = "sudo[7]:   ops : TTY=pts/0 ; PWD=/root ; USER=root ; COMMAND=/usr/bin/mount /dev/sdb1 /srv/web"
    store = load(tmp_path, [command, "systemd[1]: Mounted srv-web.mount - /srv/web."])
    state = replace(read_final_state(store), nodes={"a": "member", "b": "booted"})
    (caution,) = describe_start_obstacles("b", state)
    assert "/srv/web" in caution
