"""A declared risk gets its caution where the danger exists, whether the step is in words or a command."""

from itertools import product

import pytest

from pcmklog.model import PcmklogError
from pcmklog.parsers.cib.document import parse_cib
from pcmklog.pipeline import examine
from pcmklog.rules.advice.edits import Assessment
from pcmklog.rules.advice.environment import Environment, detect_environment
from pcmklog.rules.advice.guard import CAUTION, choose_passages, load_risks, write_plain_step
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.advice.risks import assess_risk
from pcmklog.rules.engine.user_steps import check_step
from pcmklog.state.placement.history import explain_cib
from pcmklog.state.resources.outside.managed import find_managed_unit
from tests.rules.checks.bundles import corosync, write
from tests.rules.checks.cibs import cib, history, online, primitive

IPMI = primitive("ipmi", "stonith:fence_ipmilan", {"pcmk_host_list": "a b c", "pcmk_delay_max": "9"})
SCSI = primitive("scsi", "stonith:fence_scsi", {"pcmk_host_list": "a b c"}, {"provides": "unfencing"})
HASHED = primitive("scsi", "stonith:fence_scsi", {"pcmk_host_list": "a b c", "key_value": "hash"})
DISK = {"device": "/dev/mapper/shared", "directory": "/srv/my-web", "fstype": "ext4"}
FS = primitive("fs", "ocf:heartbeat:Filesystem", DISK)
NFS = primitive("fs", "ocf:heartbeat:Filesystem", DISK | {"device": "filer:/web", "fstype": "nfs"})
SHOP = primitive("shop", "systemd:shop")
FENCING_MONITOR = primitive("db", ops='<op id="m" name="monitor" interval="9s" on-fail="fence"/>')
OFF = {"stonith-enabled": "false"}
DISKLESS = {"have-watchdog": "true", "stonith-watchdog-timeout": "10"}
HEALTHY = online("a", history("fs")) + online("b") + online("c")
FAILED_STOP = online("a", history("fs", "stop", 1)) + online("b") + online("c")
LOST = '<node_state id="c" uname="c" in_ccm="false" crmd="offline" join="down" expected="member"/>'
BLOCKING_FS = primitive("fs", ops='<op id="fs-stop" name="stop" interval="0" on-fail="block"/>')
STOP_LOG = """\
Mar  1 10:00:00 a pacemaker-controld[9]: notice: Result of start operation for fs on a: ok
Mar  1 10:01:00 a pacemaker-controld[9]: notice: Result of stop operation for fs on a: error
Mar  1 10:05:00 b pacemaker-controld[9]: notice: Result of start operation for fs on b: ok
"""


def make_files(resources, properties=None, status=HEALTHY, nodes="a b c"):
    return {"cib.xml": cib(resources, "", properties, nodes, status), "corosync.conf": corosync(nodes)}


def render(folder, files, step, **values):
    environment = detect_environment(examine(write(folder, files), select=["LOG"]).store)
    return render_steps(f"1. {step}", environment, values.get)[0]


def list_cases(step, risk):
    """Return the names of the cautions of a risk that a step shows, in its first line."""
    entry, first = load_risks()[risk], step.text.splitlines()[0]
    texts = {**entry.caution, "general": choose_passages(entry.general, lambda _: False)}
    parts = {case: text.replace("}", "{").split("{")[::2] for case, text in texts.items() if text}
    return [case for case, own in parts.items() if first.startswith(CAUTION) and all(part in first for part in own)]


ONLY_COROSYNC = {"corosync.conf": corosync("a b")}
PAIR = {"nodes": "a b", "status": online("a") + online("b")}
CASES = {
    "healthy": ("enable-fencing", make_files(IPMI + FS, OFF), {}, []),
    "failed stop": ("enable-fencing", make_files(IPMI + FS, OFF, FAILED_STOP), {}, ["failed"]),
    "lost node": ("enable-fencing", make_files(IPMI, OFF, online("a") + online("b") + LOST), {}, ["absent"]),
    "unfencing": ("enable-fencing", make_files(SCSI + FS, OFF), {}, ["unfencing"]),
    "already enabled": ("enable-fencing", make_files(SCSI + FS), {}, []),
    "no CIB": ("enable-fencing", ONLY_COROSYNC, {}, ["general"]),
    "keys by position": ("nodelist", make_files(SCSI), {}, ["keys"]),
    "keys by hash": ("nodelist", make_files(HASHED), {}, []),
    "pair with fencing": ("two-node", make_files(IPMI, **PAIR), {}, []),
    "pair without fencing": ("two-node", make_files(IPMI, OFF, **PAIR), {}, ["unfenced"]),
    "pair with a watchdog": ("two-node", make_files(FS, DISKLESS, **PAIR), {}, ["reset"]),
    "watchdog for a pair": ("watchdog-fencing", ONLY_COROSYNC, {}, ["pair"]),
    "votes with a watchdog": ("votes", make_files(FS, DISKLESS), {}, ["sbd"]),
    "votes with a device": ("votes", make_files(IPMI), {}, []),
    "quorum device with a watchdog": ("quorum-device", make_files(FS, DISKLESS), {}, ["sbd"]),
    "shared path": ("mount", make_files(IPMI + FS), {"node": "b", "path": "/srv/my-web/x"}, ["managed"]),
    "local path": ("mount", make_files(IPMI + FS), {"node": "b", "path": "/srv/my-web2"}, []),
    "mounted there": ("mount", make_files(IPMI + FS), {"node": "a", "path": "/srv/my-web"}, []),
    "NFS": ("mount", make_files(IPMI + NFS), {"node": "b", "path": "/srv/my-web"}, []),
    "managed unit": ("start-unit", make_files(IPMI + SHOP), {"unit": "shop.service"}, ["managed"]),
    "other unit": ("start-unit", make_files(IPMI + SHOP), {"unit": "iscsid"}, []),
    "network of a member": ("network", make_files(IPMI), {"node": "a"}, ["fenced"]),
    "network of a lost node": ("network", make_files(IPMI, None, online("a") + online("b") + LOST), {"node": "c"}, []),
    "packages with sbd": ("cluster-packages", make_files(FS, DISKLESS), {"node": "a"}, ["reset"]),
    "packages without sbd": ("cluster-packages", make_files(IPMI), {"node": "a"}, []),
    "stop has failed": ("restart", {"messages": STOP_LOG}, {"resource": "fs"}, ["failed-stop"]),
    "stop blocks": ("restart", make_files(IPMI + BLOCKING_FS) | {"messages": STOP_LOG}, {"resource": "fs"}, []),
    "stop has not failed": ("restart", make_files(IPMI + FS), {"resource": "fs"}, []),
    "on-fail=fence": ("run-operations", make_files(IPMI + FENCING_MONITOR), {"resource": "db"}, ["on-fail"]),
}


@pytest.mark.parametrize(("risk", "files", "values", "expected"), CASES.values(), ids=CASES)
def test_a_step_in_words_has_a_caution_only_where_the_danger_exists(tmp_path, risk, files, values, expected):
    step = render(tmp_path, files, f"[changes: {risk}] Change <path> on <node>.", **values)
    assert list_cases(step, risk) == expected
    assert len(step.text.splitlines()) == 1 + bool(expected)
    assert step.effect == "changes"


CLUSTER_CONF = """\
<cluster name="c" config_version="1"><cman two_node="1" expected_votes="2"/>
<clusternodes><clusternode name="a" nodeid="1"/><clusternode name="b" nodeid="2"/></clusternodes></cluster>
"""
EMPTY_CIB = cib("", "", None, "", "")
PARTIAL_BUNDLES = {
    "CMAN": {"cluster.conf": CLUSTER_CONF, "cib.xml": cib(IPMI + FS, "", None, **PAIR)},
    "CMAN with fencing off": {"cluster.conf": CLUSTER_CONF, "cib.xml": cib(SCSI + FS, "", OFF, "a b", FAILED_STOP)},
    "CMAN with sbd": {"cluster.conf": CLUSTER_CONF, "cib.xml": cib(FS, "", DISKLESS, **PAIR)},
    "CMAN with an empty CIB": {"cluster.conf": CLUSTER_CONF, "cib.xml": EMPTY_CIB},
    "CMAN without a CIB": {"cluster.conf": CLUSTER_CONF},
    "only an empty CIB": {"cib.xml": EMPTY_CIB},
    "no configuration": {"messages": STOP_LOG},
}


@pytest.mark.parametrize("files", PARTIAL_BUNDLES.values(), ids=PARTIAL_BUNDLES)
def test_every_risk_can_be_assessed_on_a_partial_bundle(tmp_path, files):
    store = examine(write(tmp_path, files), select=["LOG"]).store
    known = {"node": "a", "resource": "fs", "unit": "shop.service", "path": "/srv/my-web"}
    for risk, values in product(load_risks(), ({}, known)):
        assert isinstance(assess_risk(store, risk, values.get), Assessment)


@pytest.mark.parametrize("configuration", [{"cluster.conf": CLUSTER_CONF}, ONLY_COROSYNC], ids=["CMAN", "Corosync"])
def test_a_cib_without_nodes_leaves_the_general_caution_for_two_node(tmp_path, configuration):
    step = render(tmp_path, configuration | {"cib.xml": EMPTY_CIB}, "[changes: two-node] Set it.")
    assert list_cases(step, "two-node") == ["general"]


def test_a_command_gets_the_same_caution_as_words(tmp_path):
    step = render(tmp_path, make_files(SCSI + FS, OFF), "Enable it:\n@enable-fencing")
    assert list_cases(step, "enable-fencing") == ["unfencing"]
    assert step.commands == ("enable-fencing",)


def test_a_command_that_a_user_wrote_out_is_guarded_without_a_mark(tmp_path):
    step = render(tmp_path, make_files(IPMI + SHOP), "Enable it:\n   `systemctl enable <unit>`", unit="shop")
    assert list_cases(step, "start-unit") == ["managed"]


def test_the_caution_is_directly_before_the_sentence_that_it_guards(tmp_path):
    template = "[reads] Look first:\n@show-status\n[changes: nodelist] Edit the file."
    lines = render(tmp_path, make_files(SCSI), template).text.splitlines()
    assert [line.split()[0] for line in lines[-2:]] == [CAUTION, "Edit"]


@pytest.mark.parametrize("unit", ["srv-my\\x2dweb.mount", "/srv/my-web", "shop.service"])
def test_a_needed_unit_that_is_a_resource_is_not_repaired_but_the_goal_stays(tmp_path, unit):
    template = "[changes: needed-unit] Repair it:\n@show-service\n@goal node-runs"
    step = render(tmp_path, make_files(IPMI + FS + SHOP), template, node="b", unit=unit)
    assert "show-service" not in step.commands
    assert step.commands[-1] == "reload-units"
    assert [goal.name for goal in step.goals] == ["node-runs"]


def test_a_mount_is_also_recognised_by_the_device_in_its_error():
    parsed = parse_cib(cib(FS).encode())
    assert find_managed_unit(parsed, "mnt.mount") is None
    assert find_managed_unit(parsed, "mnt.mount", "special device /dev/mapper/shared does not exist.").resource == "fs"


def test_a_single_cib_file_is_enough_for_the_guard():
    placement = explain_cib(parse_cib(cib(IPMI + FS, "", OFF, "a b c", FAILED_STOP).encode()))
    environment = Environment(cluster=placement)
    (step,) = render_steps("1. [changes: enable-fencing] Enable it.", environment, {}.get)
    assert list_cases(step, "enable-fencing") == ["failed"]


def test_a_manual_page_has_the_general_caution():
    template = "[changes: nodelist] Edit the file."
    assert list_cases(render_steps(f"1. {template}", Environment())[0], "nodelist") == ["general"]
    assert write_plain_step(template, None) == f"{CAUTION} {load_risks()['nodelist'].general} Edit the file."


@pytest.mark.parametrize("step", ["Edit it.", "[changes] Edit it.", "[changes: harmless] Do.", "[changes: any] Do."])
def test_the_steps_of_users_need_no_risks(step):
    check_step(step, "rule")


def test_an_unknown_risk_is_refused():
    with pytest.raises(PcmklogError, match="nodelst"):
        check_step("[changes: mount nodelst] Edit it.", "rule")
