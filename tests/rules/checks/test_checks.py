"""`pcmklog check` finds each trap, passes its remedy, and says what it could not check."""

import json

import pytest

from pcmklog.analyze import analyze, check
from pcmklog.model import PcmklogError
from pcmklog.query.checks import render_text
from pcmklog.query.data_formats import format_json
from tests.rules.checks.bundles import by_status, corosync, write
from tests.rules.checks.cibs import MONITOR, ban, cib, online, pairs, primitive
from tests.support.documents import cut_section, fold
from tests.support.paths import SAMPLES

DUMP = "==Dumping header on disk /dev/sdb\nTimeout (watchdog) : {}\nTimeout (msgwait)  : {}\n"
ORDER = '<rsc_order id="dlm-first" first="dlm-clone" then="fs-clone"/>'


def shared_fs(**meta):
    mount = primitive("fs", "ocf:heartbeat:Filesystem", {"device": "/dev/sdc", "directory": "/srv", "fstype": "gfs2"})
    options = pairs("meta_attributes", "fs-clone", meta)
    return f'<clone id="dlm-clone">{primitive("dlm")}</clone><clone id="fs-clone">{options}{mount}</clone>'


def test_each_trap_of_a_cluster_with_an_sbd_disk_is_found_with_its_line(tmp_path):
    resources = primitive("sbd", "stonith:fence_sbd", {"pcmk_host_map": "a:1;B:2"}) + primitive("app", ops="")
    files = {
        "cib.xml": cib(resources + shared_fs(), ban("app", "b") + ORDER, {"fencing-timeout": "1min"}, "a b c"),
        "corosync.conf": corosync("a b c", "consensus: 4000"),
        "sbd": "SBD_DEVICE=/dev/sdb\nSBD_DELAY_START=80\n",
        "sbd.txt": DUMP.format(60, 90) + "TimeoutStartUSec=1min 30s\n",
    }
    failed = by_status(check(write(tmp_path, files)), "failed")
    assert {name: [trap["text"] for trap in one["traps"]] for name, one in failed.items()} == {
        "fence-targets": ["the name c is not in the host list or map of sbd."],
        "sbd-fencing-timeout": ["For sbd, the fencing timeout is 60 s and msgwait 90 s."],
        "sbd-msgwait": ["msgwait is 90 s and watchdog 60 s."],
        "sbd-start-delay": ["SBD_DELAY_START delays the start by 80 s, and a fencing can take 99 s."],
        "sbd-start-timeout": ["SBD_DELAY_START delays the start by 80 s, and sbd.service may take 90 s."],
        "consensus": ["consensus is 4000 ms and the token timeout 5650 ms, with 3 nodes."],
        "leftover-constraints": ["cli-ban-app-on-b bans app from b."],
        "monitors": ["app has no enabled recurring monitor."],
        "cluster-fs-quorum": ["no-quorum-policy is stop, with the cluster file system fs."],
        "cluster-fs-interleave": ["fs-clone comes after dlm-clone (dlm-first) and is not interleaved."],
    }
    (trap,) = failed["leftover-constraints"]["traps"]
    assert "cli-ban-app-on-b" in files["cib.xml"].splitlines()[trap["evidence"][0]["line"] - 1]
    assert "`crm_resource --clear --resource app`" in trap["advice"]


def test_the_same_cluster_passes_once_the_advice_is_followed(tmp_path):
    device = primitive("sbd", "stonith:fence_sbd", {"pcmk_host_list": "a,b c", "pcmk_reboot_timeout": "144"})
    until = '<rule id="r" score="-INFINITY"><date_expression id="d" operation="lt" end="2020-01-01"/></rule>'
    expired = f'<rsc_location id="cli-ban-fs-clone-on-a" rsc="fs-clone">{until}</rsc_location>'
    files = {
        "cib.xml": cib(device + shared_fs(interleave="true"), ORDER + expired, {"no-quorum-policy": "freeze"}, "a b c"),
        "corosync.conf": corosync("a b c", "consensus: 6000"),
        "sbd": "SBD_DEVICE=/dev/sdb\nSBD_DELAY_START=132\n",
        "sbd.txt": DUMP.format(60, 120) + "TimeoutStartUSec=2min 40s\n",
    }
    answer = check(write(tmp_path, files))
    assert by_status(answer, "failed") == {}
    unchecked = {name for name, one in by_status(answer, "not checked").items() if one["question"] == "failure"}
    assert unchecked == {"fail-counts", "same-configuration", "same-releases"}


def test_watchdog_fencing_is_compared_with_sbd_and_the_quorum_device(tmp_path):
    roles = MONITOR + '<op id="{0}-probe" name="monitor" interval="0" role="Promoted"/>'
    clone = pairs("meta_attributes", "db-clone", {"promotable": "true"}) + primitive("db", ops=roles)
    files = {
        "cib.xml": cib(f'<clone id="db-clone">{clone}</clone>', properties={"stonith-watchdog-timeout": "10s"}),
        "corosync.conf": corosync("a b", quorum="device {\nmodel: net\n}"),
        "sbd": "SBD_WATCHDOG_TIMEOUT=15\nSBD_DELAY_START=no\n",
    }
    failed = by_status(check(write(tmp_path, files)), "failed")
    assert set(failed) == {"watchdog-fencing-timeout", "qdevice-sync-timeout", "monitors"}
    assert "Pacemaker exits" in failed["watchdog-fencing-timeout"]["traps"][0]["text"]
    assert "promoted role" in failed["monitors"]["traps"][0]["text"]


@pytest.mark.slow
@pytest.mark.parametrize(("delay", "races"), [("5s", True), ("0", False)])
def test_equal_delays_do_not_prevent_a_fence_race_and_analyze_only_mentions_it(tmp_path, delay, races):
    devices = "".join(
        primitive(f"ipmi-{node}", "stonith:fence_ipmilan", {"pcmk_host_list": node, "pcmk_delay_base": base})
        for node, base in (("a", "5"), ("b", delay))
    )
    files = {"cib.xml": cib(devices), "corosync.conf": corosync("a b", quorum="two_node: 1")}
    report = analyze(write(tmp_path, files))
    assert [one["name"] for one in report["checks"]["failed"]] == ["fence-race"] * races
    assert ("no fencing delay" in report["checks"]["summary"]) == races
    assert report["findings"] == []


def test_each_node_is_struck_out_and_what_is_missing_is_named(tmp_path):
    resources = primitive("pdu", "stonith:fence_apc") + f'<group id="g">{primitive("ip")}{primitive("web")}</group>'
    text = cib(resources + primitive("free"), ban("ip", "b", "ip&#x9b;2J"), status=online("a") + online("b"))
    answer = check(write(tmp_path, {"cib.xml": text}))
    a, b = answer["clusters"][0]["failover"]
    assert ([group["resources"] for group in a["stranded"]], b["stranded"]) == ([["ip", "web"]], [])
    reasons = {name: one["not_checked"] for name, one in by_status(answer, "not checked").items()}
    assert reasons["fence-race"] == "corosync.conf is not in the bundle"
    assert "only the agent of pdu" in reasons["fence-targets"]
    shown = render_text(answer, 200)
    assert "If a fails, ip and web cannot run because location constraint ip" in fold(shown)
    assert "\x9b" not in shown
    assert json.loads(format_json(answer))["schema"] == "pcmklog.check/1"


def test_a_bundle_without_configuration_is_refused(tmp_path):
    log = "Nov  2 10:00:05 a corosync[812]:   [MAIN  ] Completed service synchronization, ready to provide service.\n"
    with pytest.raises(PcmklogError, match="nothing to check"):
        check(write(tmp_path, {"messages": log}))


def test_the_settings_of_sbd_alone_do_not_pass_the_checks(tmp_path):
    settings = "SBD_DEVICE=/dev/sdb\nSBD_WATCHDOG_DEV=/dev/watchdog\nSBD_WATCHDOG_TIMEOUT=5\nSBD_PACEMAKER=yes\n"
    with pytest.raises(PcmklogError, match="nothing to check"):
        check(write(tmp_path, {"sbd": f"{settings}SBD_STARTMODE=always\n"}))


def test_two_nodes_without_two_node_lose_quorum_with_either(tmp_path):
    on_disk = cib(primitive("pdu", "stonith:fence_apc") + primitive("web"), top='dc-uuid="a"')
    answer = check(write(tmp_path, {"cib.xml": on_disk, "corosync.conf": corosync("a b")}))
    (cluster,) = answer["clusters"]
    assert cluster["blocked"] == []
    assert [(one["node"], one["loses_quorum"]) for one in cluster["failover"]] == [("a", True), ("b", True)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("agent", "interval", "is_failed"),
    [
        *(("ocf:heartbeat:IPaddr2", text, False) for text in ("P10S", "PT10S", "P1M", "10 seconds", "1hour", "+10")),
        *(("ocf:heartbeat:IPaddr2", text, True) for text in ("P", "P0S", "10 days", "0")),
        ("ocf:heartbeat:MailTo", "0", False),
        ("ocf:suse:SAPStartSrv", "0", False),
        ("ocf:suse:SAPStartSrv", "10", True),
    ],
)
def test_a_monitor_is_asked_for_where_the_agent_needs_one(tmp_path, agent, interval, is_failed):
    resource = primitive("app", agent, ops=MONITOR.replace("10s", interval))
    assert "monitors" in by_status(
        check(write(tmp_path, {"cib.xml": cib(resource)})), "failed" if is_failed else "passed"
    )


@pytest.mark.slow
@pytest.mark.parametrize(("delay", "said"), [("yes", "by 120 s, and a fencing can take 131 s"), ("no", "at once")])
def test_a_start_delay_that_only_some_machines_need_is_a_remark(tmp_path, delay, said):
    files = {
        "cib.xml": cib(primitive("sbd", "stonith:fence_sbd")),
        "corosync.conf": corosync("a b"),
        "sbd": f"SBD_DEVICE=/dev/sdb\nSBD_DELAY_START={delay}\n",
        "sbd.txt": DUMP.format(60, 120),
    }
    answer = check(write(tmp_path, files))
    (remark,) = by_status(answer, "passed")["sbd-start-delay"]["remarks"]
    assert said in remark["text"]
    assert f"- {remark['text'].removesuffix('.')}" in cut_section(render_text(answer, 200), "Remark: sbd-start-delay")
    assert "SBD_DELAY_START" not in cut_section(render_text(answer, 200), "Passed")


def test_a_database_is_counted_by_its_roles_and_its_barred_copy_is_backed_up_first(tmp_path):
    clone = pairs("meta_attributes", "db-clone", {"promotable": "true"}) + primitive("db", "ocf:heartbeat:redis")
    promoted = (
        '<lrm><lrm_resources><lrm_resource id="db" class="ocf" provider="heartbeat" type="redis"><lrm_rsc_op '
        'id="db_last_0" operation="promote" call-id="5" rc-code="0" op-status="0" interval="0"/></lrm_resource>'
        "</lrm_resources></lrm>"
    )
    count = pairs("instance_attributes", "status-b", {"fail-count-db#start_0": "INFINITY"})
    state = (
        '<node_state id="{0}" uname="{0}" in_ccm="true" crmd="online" join="member" expected="member">{1}</node_state>'
    )
    status = state.format("a", promoted) + state.format("b", f"<transient_attributes>{count}</transient_attributes>")
    answer = check(write(tmp_path, {"cib.xml": cib(f'<clone id="db-clone">{clone}</clone>', status=status)}))
    assert answer["clusters"][0]["roles"] == [{"resource": "db", "running_on": ["a"], "promoted_on": ["a"]}]
    (trap,) = by_status(answer, "failed")["fail-counts"]["traps"]
    assert "--cleanup" not in trap["advice"]
    assert "explain rebuild-replica" in trap["advice"]
    assert any(step.startswith("Back up each copy.") for step in answer["clusters"][0]["precautions"])


def test_the_decisions_about_a_hazard_are_not_part_of_an_unrelated_fix():
    answer = check(SAMPLES / "hazards" / "fencing-fails.tar.xz")
    (trap,) = by_status(answer, "failed")["parameters"]["traps"]
    assert trap["advice"].endswith("`crm_resource --query-xml -r pdu`")
    fencing, copies = answer["clusters"][0]["closing_steps"]
    assert "explain confirm-fencing" in fencing
    assert copies.startswith("Decide which copy of db to keep.")
    assert "2. Decide which copy of db to keep." in cut_section(render_text(answer, 100), "Open decisions")
