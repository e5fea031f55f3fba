"""What would make a recovery harmful is dealt with before that recovery, and only if the input shows it."""

import re
import subprocess
from dataclasses import replace

import pytest

from pcmklog.model import AdviceStep, Goal
from pcmklog.pipeline import examine
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.plan import Action, Stage, plan_actions
from pcmklog.rules.advice.render import fill_command, render_steps, state_goals
from pcmklog.rules.advice.runbook import load_runbooks
from pcmklog.rules.advice.table import load_commands
from pcmklog.state.hazards import Hazard
from tests.rules.checks.bundles import corosync, write
from tests.rules.checks.cibs import cib, history, online, primitive

IPMI = primitive("ipmi", "stonith:fence_ipmilan", {"pcmk_host_list": "a b"})
DISK = {"device": "/dev/sdb1", "directory": "/srv/web", "fstype": "ext4"}
LEFT = '<node_state id="b" uname="b" in_ccm="false" crmd="offline" join="down" expected="down"/>'
PREFERS_B = '<rsc_location id="l" rsc="fs" node="b" score="INFINITY"/>'
START_B, END_STANDBY = Goal("node-runs", ("b",)), Goal("standby-ended", ("b",))
BOOT = "b systemd[1]: Startup finished in 1.000s (kernel) + 2.000s (userspace) = 3.000s."
MOUNTED = "b systemd[1]: Mounted srv-web.mount - /srv/web."
KILL = "b CRON[41]: (root) CMD (/usr/bin/pkill -9 corosync)"
CONFIRMED = "a pacemaker-fenced[9]: notice: Received manual confirmation that b is fenced"
FENCED = "a pacemaker-fenced[9]: notice: Operation 'reboot' targeting b by a for pacemaker-controld.7@a: OK"
STARTED = "a pacemaker-controld[9]: notice: Result of start operation for fs on a: ok"


def run_on(node, command):
    return f"{node} sudo[7]:   ops : TTY=pts/0 ; PWD=/root ; USER=root ; COMMAND=/usr/bin/{command}"


def load_store(folder, lines=(), *, disk=DISK, peer=LEFT, constraints="", terminate=""):
    resource = primitive("fs", "ocf:heartbeat:Filesystem", disk, meta={"resource-stickiness": "9"})
    text = cib(IPMI + resource, constraints, None, "a b", online("a", history("fs")) + peer)
    if terminate:
        pair = (
            f'<instance_attributes id="i"><nvpair id="t" name="terminate" value="{terminate}"/></instance_attributes>'
        )
        text = text.replace('<node id="b" uname="b"/>', f'<node id="b" uname="b">{pair}</node>')
        assert pair in text
    lines = ("a systemd[1]: Started cron.service - Cron.", "b systemd[1]: Started cron.service - Cron.", *lines)
    log = "".join(f"2026-03-01T10:{minute:02}:00+00:00 {line}\n" for minute, line in enumerate(lines))
    files = {"cib.xml": text, "corosync.conf": corosync("a b"), "messages": log}
    return examine(write(folder, files), select=["LOG"]).store


def plan(state, goal):
    return plan_actions([Action(AdviceStep("", goals=(goal,)))], state)


def list_preparations(store, goal=START_B, node_state="booted"):
    """Return the steps that precede a runbook."""
    state = read_final_state(store).with_nodes({"a": "member", "b": node_state})
    actions = plan(replace(state, hazards=[]), goal).actions
    assert actions[-1].stage == Stage.RUNBOOK
    return [action.step for action in actions if action.is_preamble]


@pytest.mark.parametrize(("value", "count"), [("true", 1), ("1", 1), ("false", 0), ("", 0)])
def test_a_permanent_terminate_attribute_is_deleted_before_the_start(tmp_path, value, count):
    steps = list_preparations(load_store(tmp_path, terminate=value))
    assert [step.commands for step in steps] == [("delete-node-attribute",)] * count


def test_enabling_the_cluster_at_boot_has_a_caution_about_the_attribute(tmp_path):
    environment = detect_environment(load_store(tmp_path, [BOOT], terminate="true"))
    assert "terminate" in render_steps("1. Enable it:\n@enable-cluster", environment, {"node": "b"}.get)[0].text


@pytest.mark.parametrize(
    ("lines", "count"),
    [
        ([KILL], 1),
        ([KILL, BOOT, KILL], 1),
        ([KILL.replace("-9 corosync", "-STOP pacemakerd")], 1),
        ([KILL.replace("corosync", "nginx")], 0),
        ([KILL.replace("-9", "-0")], 0),
        ([KILL.replace("b CRON", "a CRON")], 0),
        ([KILL, run_on("b", "crontab -r")], 0),
        ([KILL, run_on("b", "crontab -l")], 1),
        ([run_on("b", "pkill -9 corosync")], 0),
    ],
)
def test_a_job_that_kills_a_cluster_daemon_is_disabled_before_the_start(tmp_path, lines, count):
    assert ["pkill" in step.text for step in list_preparations(load_store(tmp_path, lines))] == [True] * count


@pytest.mark.parametrize(
    ("lines", "disk", "count"),
    [
        ([BOOT, MOUNTED], DISK, 1),
        ([BOOT, "b kernel: EXT4-fs (sdb1): mounted filesystem with ordered data mode. Quota mode: none."], DISK, 1),
        ([MOUNTED, BOOT], DISK, 0),
        ([BOOT, MOUNTED, "b systemd[1]: Unmounted srv-web.mount - /srv/web."], DISK, 0),
        ([BOOT, MOUNTED, "b systemd[1]: srv-web.mount: Deactivated successfully."], DISK, 0),
        ([BOOT, MOUNTED.replace("web", "www")], DISK, 0),
        ([BOOT, MOUNTED], DISK | {"fstype": "nfs", "device": "nas:/web"}, 0),
    ],
)
def test_a_file_system_that_the_boot_mounted_is_reported_before_the_start(tmp_path, lines, disk, count):
    steps = list_preparations(load_store(tmp_path, lines, disk=disk))
    assert ["/srv/web" in step.text for step in steps] == [True] * count


@pytest.mark.parametrize(
    ("lines", "count"),
    [
        ([run_on("a", "virsh -c qemu+ssh://kvm/system suspend b"), CONFIRMED], 1),
        ([run_on("a", "virsh suspend b"), CONFIRMED, run_on("a", "virsh destroy b")], 0),
        ([run_on("a", "virsh suspend b"), CONFIRMED, BOOT], 0),
        ([run_on("a", "virsh suspend b"), FENCED], 0),
        ([run_on("a", "virsh suspend b2"), CONFIRMED], 0),
        ([CONFIRMED], 0),
    ],
)
def test_a_suspended_node_whose_fencing_was_only_confirmed_must_not_resume(tmp_path, lines, count):
    steps = list_preparations(load_store(tmp_path, lines), node_state="down")
    assert ["suspend b" in step.text for step in steps] == [True] * count


@pytest.mark.parametrize(
    ("lines", "constraints", "count"),
    [
        ([run_on("a", "dpkg --remove resource-agents-base")], PREFERS_B, 1),
        ([run_on("a", "dnf remove resource-agents")], PREFERS_B, 1),
        ([run_on("a", "dnf remove resource-agents")], "", 0),
        ([run_on("b", "dnf remove resource-agents")], PREFERS_B, 0),
        ([run_on("a", "dnf remove resource-agents-paf")], PREFERS_B, 0),
        ([run_on("a", "dnf remove resource-agents"), run_on("a", "dnf install resource-agents")], PREFERS_B, 0),
        ([run_on("a", "dnf remove resource-agents"), STARTED], PREFERS_B, 0),
    ],
)
def test_removed_agents_are_installed_before_a_resource_moves(tmp_path, lines, constraints, count):
    store = load_store(tmp_path, lines, peer=online("b"), constraints=constraints)
    steps = list_preparations(store, END_STANDBY, "member")
    assert ["resource-agents" in step.text for step in steps] == [True] * count


@pytest.mark.parametrize(
    ("commands", "has_wants"),
    [
        ([], True),
        (["systemctl disable --now db"], False),
        (["systemctl mask db.service"], False),
        (["systemctl disable db", "systemctl enable db"], True),
        (["systemctl mask db", "systemctl unmask db"], True),
        (["systemctl disable dbus"], True),
    ],
)
def test_a_drop_in_does_not_start_a_unit_that_is_disabled_on_a_node(tmp_path, commands, has_wants):
    environment = detect_environment(load_store(tmp_path, [run_on("a", command) for command in commands]))
    (step,) = render_steps("1. Order it:\n@order-before-pacemaker", environment, {"unit": "db.service"}.get)
    lines = " ".join(step.command_lines)
    assert ("Wants=db.service" in lines, "After=db.service" in lines) == (has_wants, True)


@pytest.mark.parametrize(("disabled", "has_wants"), [("db", True), ("keys", False)])
def test_wants_depends_on_the_unit_of_the_command(tmp_path, disabled, has_wants):
    environment = detect_environment(load_store(tmp_path, [run_on("a", f"systemctl disable {disabled}")]))
    values = {"unit": "db.service", "name": "keys.service"}
    (step,) = render_steps("1. Order it:\n@order-before-pacemaker unit=<name>", environment, values.get)
    assert ("Wants=keys.service" in " ".join(step.command_lines)) is has_wants


@pytest.mark.parametrize(
    "unit", ["db.service", r"srv-mail\x2dspool.mount", r"key\x2dsync@eu:1.service", r"\x2ea.mount"]
)
def test_the_commands_for_a_drop_in_write_the_exact_name_of_the_unit(tmp_path, unit):
    entries = [command for name, command in load_commands().items() if "order-before-" in name]
    spellings = [spelling for command in entries for spelling in (command.default, *command.variants)]
    templates = {line for spelling in spellings for line in spelling.run if line.endswith("<unit>.conf")}
    assert templates
    for template in templates:
        command = fill_command(template, {"unit": unit, "daemon": "corosync.service"}.get)
        subprocess.run(["sh", "-c", re.sub(r"/etc/systemd/system/[^/]+/", "./", command)], cwd=tmp_path, check=True)
        wants = f"Wants={unit}\n" if "Wants=" in template else ""
        assert (tmp_path / f"{unit}.conf").read_text() == f"[Unit]\n{wants}After={unit}\n"


@pytest.mark.parametrize("form", ["default", "joined"])
def test_a_former_primary_is_backed_up_before_its_directory_is_renamed(form):
    step = load_runbooks()["former-primary-rejoined"].form[form]["step"]
    assert "other storage" in step.partition("@swap-postgresql-data")[0]


def test_a_stated_goal_is_an_instruction():
    step = state_goals(AdviceStep("", goals=(Goal("node-restarted", ("b",), values=(("when", "If it hangs"),)),)))
    assert step.text.startswith("If it hangs, restart the cluster on b")


def test_a_withheld_step_has_all_its_conditions_before_the_recovery(tmp_path):
    state = read_final_state(load_store(tmp_path)).with_nodes({"a": "member", "b": "booted"})
    hazards = [Hazard("dlm"), Hazard("nodelists", ("b",))]
    text = plan(replace(state, hazards=hazards), START_B).actions[-1].step.text
    conditions, recovery, *_ = text.split(". ")
    assert "checked the lockspaces" in conditions
    assert "every file lists the nodes" in conditions
    assert recovery.startswith("After that")
