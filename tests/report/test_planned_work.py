"""Planned work on lab clusters: done right it is told and no fault, done wrong its deviation is the cause."""

import re
import tarfile

import pytest

from pcmklog.analyze import analyze
from pcmklog.pipeline import examine
from pcmklog.report import use_report_zone
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.markdown import postmortem
from pcmklog.report.narrative.clauses.planned_work import name_work
from pcmklog.report.parts.no_incident import needs_no_action
from pcmklog.state.procedures.work import list_work
from tests.support.documents import fold
from tests.support.paths import SAMPLES, corpus_folder
from tests.support.reports import sample_report
from tools.golden import render_screen

pytestmark = pytest.mark.slow


def read(name):
    report = sample_report(SAMPLES / f"procedures/{name}.tar.xz")
    return report, fold(render_screen(report))


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("rolling-upgrade", "ash and elm left standby mode. Service cache was down for 11 seconds"),
        ("reattach-upgrade", "lx-app03. The cluster did not manage the services for 55 seconds"),
        ("set-up-again", "The cluster started with an empty CIB"),
        ("link-removed", "Corosync link 1 was removed. The logs show no outage"),
        ("quorum-device-removed", "the quorum device was removed"),
        ("node-removed", 'lx-app02 was removed from the cluster after "crm_node --force -R lx-app02"'),
        ("backup-loaded", "a saved configuration took effect"),
        ("node-readdressed", "The address of lx-app01 became 10.20.0.110"),
        ("service-in-maintenance", "The unit of cache-kv was stopped outside the cluster on prd7b"),
        ("resource-regrouped", "status-page was down for 27 seconds. Service cache-kv was down for 17 seconds"),
    ],
)
def test_work_that_was_done_right_is_told_once_and_is_no_fault(name, said):
    report, screen = read(name)
    assert said in screen
    assert report["postmortem"]["result"] == "The cluster recorded no failure"
    assert {work["outcome"] for work in report["postmortem"]["planned_work"]} == {"finished"}
    assert "Planned interruptions" not in screen
    assert "No logged command" not in screen


@pytest.mark.parametrize(("name", "said"), [("fencing-by-attribute", "cache"), ("fencing-of-active-node", "shop")])
def test_a_requested_fencing_that_takes_a_service_down_is_a_warning_with_its_outage(name, said):
    report, screen = read(name)
    assert [incident["severity"] for incident in report["incidents"]] == ["warning"]
    assert f"{said} was down for 2" in screen
    assert "because a user or program requested the fencing" in screen


@pytest.mark.parametrize(
    ("name", "cause", "step"),
    [
        ("renamed-while-running", "shop-ip was not stopped first", "cleanup shop-vip"),
        ("maintenance-ended-early", "maintenance mode was ended before por2 had rejoined", "por2 was fenced"),
        ("old-backup-restored", "restored configuration lacks cache", "cibadmin --replace"),
        ("constraint-keeps-old-name", "docs-second was left with the old name test2", 'id="docs-second" node="doc2"'),
        ("reload-before-copy", "only lab1 received the new corosync.conf", "lab1:/etc/corosync/corosync.conf"),
        ("key-not-copied", "only prd7a had the new key", "prd7b:/etc/corosync/authkey"),
        ("started-before-key-copy", "ash started with a different key", "sha256sum /etc/corosync/authkey"),
        ("token-on-one-node", "totem.token to 30000", "on ash: scp -p /etc/corosync/corosync.conf fir:"),
        ("started-on-one-node", "started again on ash and elm", "1. Start the cluster on ash and elm"),
        ("service-not-started", "ended before cache-kv had been started again", "cleanup cache-kv"),
        ("fenced-in-reload", "reloaded before ash had the new corosync.conf", "Start the cluster on elm"),
        ("qnetd-not-started", "corosync-qnetd did not respond", "enable --now corosync-qnetd"),
    ],
)
def test_the_deviation_is_the_cause_and_the_advice_mends_it(name, cause, step):
    report, screen = read(name)
    (incident,) = report["postmortem"]["incidents"]
    assert any(cause in entry["text"] and entry["grade"] == "cause" for entry in incident["cause"])
    assert cause in screen
    assert step in screen


@pytest.mark.parametrize(
    ("name", "is_whole"), [("token-on-one-node", True), ("cipher-not-reloaded", False), ("fenced-in-reload", False)]
)
def test_only_a_whole_cluster_is_to_reload(name, is_whole):
    assert ("corosync-cfgtool -R" in read(name)[1].partition(" 1. ")[2]) == is_whole


@pytest.mark.parametrize(
    ("name", "command"),
    [
        ("reload-before-copy", "corosync-cfgtool -R"),
        ("maintenance-ended-early", "maintenance-mode=false"),
        ("old-backup-restored", "pcs config restore"),
    ],
)
def test_what_put_the_deviation_into_effect_is_the_trigger(name, command):
    (trigger,) = read(name)[0]["postmortem"]["incidents"][0]["trigger"]
    assert command in trigger["text"] + trigger["quote"]


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("upgrade-on-one-node", "The logs do not show that Pacemaker 2.1.5 was upgraded on lima"),
        ("backup-with-old-address", "changes ip of shop-ip from 10.20.0.50 to 10.20.0.70"),
        ("next-node-too-early", "prd7b was taken out of service with prd7a still stopped"),
        ("link-removed-on-one-node", "no outage. Corosync was reloaded before lima"),
        ("not-in-host-list", "prd7c was not added to pcmk_host_list of fence-pdu"),
    ],
)
def test_any_other_deviation_is_on_the_screen_and_gets_no_all_clear(name, said):
    _, screen = read(name)
    assert said in screen
    assert "The cluster recorded no failure." not in screen


@pytest.mark.parametrize(
    "case", ["startup/packaged_corosync_conf", "network/token_lowered", "healthy/third_node_added"]
)
def test_a_foreign_file_and_the_times_of_a_collector_show_no_deviation(case):
    (bundle,) = (SAMPLES / "lab" / case).glob("*.tar*")
    work = sample_report(bundle)["postmortem"]["planned_work"]
    assert work
    assert [text for entry in work for text in entry["deviations"]] == []


def test_without_an_incident_the_postmortem_is_the_record_of_the_change():
    report, _ = read("rolling-upgrade")
    with use_report_zone(report):
        text = fold(postmortem.render(report))
    assert text.startswith("# The cluster recorded no failure")
    steps = (
        "ran crm node standby elm. |",
        "ran crm node standby ash. |",
        "started with Pacemaker 3.0.0 instead of 2.1.5",
    )
    assert sorted(steps, key=text.index) == [*steps]
    assert all(step["lines"] for step in report["postmortem"]["planned_work"][0]["steps"])


def test_the_move_from_plugin_ver_0_to_ver_1_is_seen_in_the_startups(tmp_path):
    for name, day in (("plugin-v0-child-killed", b"Nov 22"), ("plugin-v1-stop-refused", b"Nov 23")):
        with tarfile.open(SAMPLES / f"bundles/{name}.tar.bz2") as bundle:
            for member in (member for member in bundle if member.name.endswith("ha-log.txt")):
                with (tmp_path / f"{member.name.split('/')[1]}.log").open("ab") as log:
                    log.write(bundle.extractfile(member).read().replace(b"Nov 22", day))
    (move,) = (work for work in list_work(examine([tmp_path]).store) if work.select("stack"))
    assert name_work(move) == "move from the plugin with ver: 0 to the plugin with ver: 1"
    assert {mark.node for mark in move.marks} == {"node1", "node2"}


def test_a_reload_is_not_missed_where_no_log_would_show_it(tmp_path):
    with (
        tarfile.open(SAMPLES / "procedures/link-removed.tar.xz") as whole,
        tarfile.open(tmp_path / "b.tar", "w") as part,
    ):
        for member in (member for member in whole if not member.name.endswith(("syslog", "corosync.log"))):
            part.addfile(member, whole.extractfile(member))
    (work,) = list_work(examine([tmp_path / "b.tar"]).store)
    assert (work.procedure.name, work.missteps) == ("edit", ())


def test_a_second_pacemakerd_that_was_refused_ends_no_later_stop():
    work = list_work(examine([SAMPLES / "daemons/started-twice.tar.bz2"]).store)
    assert [own.procedure.name for own in work] == ["stop-all"]


def test_earlier_work_is_not_blamed_for_what_later_work_brings_with_it():
    _, screen = read("key-replaced-after-edit")
    assert "because the Corosync authkey was replaced on kyiv" in screen
    assert "corosync-cfgtool -R" not in screen
    assert re.search(r"Evidence kyiv/user.log:24 20:07:50 python3: ansible\S+ Invoked with \S+=corosync-keygen", screen)


def test_a_standby_period_without_a_logged_end_gets_no_end_time():
    report = sample_report(SAMPLES / "bundles/corosync3-missing-certificate.tar.xz")
    (work,) = report["postmortem"]["planned_work"]
    assert re.findall(r"\d\d:\d\d:\d\d", work["brief"]) == ["19:22:55"]


def test_planned_work_and_the_impact_give_the_same_downtime():
    report = sample_report(SAMPLES / "outages/reboot-under-shutdown-lock.tar.bz2")
    screen = fold(render_screen(report))
    assert re.findall(r"was down for (\d+) seconds", screen) == ["69", "69"]
    assert "from 18:15:28 to 18:16:37" in screen


def test_a_move_is_not_attributed_to_the_command_that_started_the_service():
    screen = fold(render_screen(sample_report(SAMPLES / "settings/allow-unhealthy-nodes.tar.xz")))
    assert "node-health-strategy" in screen
    assert "of its own accord" not in screen


def test_maintenance_mode_is_dated_by_its_first_line_and_not_by_a_rejoining_node():
    report = sample_report(SAMPLES / "replication/pgsql-takeover-by-hand.tar.xz")
    assert [finding["at"][11:19] for finding in report["findings"] if finding["code"] == "MEM414"] == ["08:11:02"]


def test_only_complete_logs_without_leftovers_say_that_nothing_has_to_be_done():
    report, _ = read("link-removed")
    narrative = report["postmortem"]["narrative"] | {"risks": [["No service can fail over to `elm`."]]}
    left_over = report | {"postmortem": report["postmortem"] | {"narrative": narrative}}
    lacking = report | {"lacks": [{"kind": "logs", "what": "the logs of oak"}]}
    with use_report_zone(report):
        assert "nothing has to be done" in postmortem.render(report)
        assert "followed a command" not in postmortem.render(report)
        assert not any(needs_no_action(Writer(own, "engineer")) for own in (left_over, lacking))


@pytest.mark.corpus
def test_an_unmanaged_resource_is_not_said_to_be_in_maintenance_mode():
    (bundle,) = (corpus_folder() / "drawn4/y03").glob("*.tar*")
    (work,) = analyze([bundle], page=False)["postmortem"]["planned_work"]
    assert 'the cluster stopped managing ingest after "pcs resource meta ingest is-managed=false"' in work["text"]
    assert "maintenance" not in work["text"]
