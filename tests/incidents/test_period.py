"""An incident is a period of the timeline, and its views show every event of that period."""

import pytest

from pcmklog import pipeline
from pcmklog.analyze import analyze
from pcmklog.incidents.grouping.period import find_period
from pcmklog.incidents.grouping.selection import Selection
from pcmklog.report import render
from pcmklog.report.narrative.entries import MAX_ROWS, limit_rows, spell_prose
from pcmklog.report.narrative.other_events import _select_fencing_episodes
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from tests.support.diagnosis import BOUND, CIB, line, start
from tests.support.paths import ROOT
from tests.support.reports import examine_once, sample_report

LAB = ROOT / "sample_logs/lab"
WRONG_OUTLET = LAB / "fencing/host_map_wrong_outlet/shop-report.tar.bz2"
UNSAVED_RULE = LAB / "network/unsaved_firewall_rule/sessions-logs.tar.xz"
FAILBACK = LAB / "placement/failback_at_boot/docs-report.tar.bz2"
NO_FENCING = LAB / "fencing/fencing_switched_off/orders-report.tar.bz2"
TRIO = ROOT / "sample_logs/trials/trio/trio-logs.tar.xz"
SUDO = "sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/"

pytestmark = pytest.mark.slow


def list_rows(report, place=0):
    return report["postmortem"]["incidents"][place]["narrative"]["timeline"]


def list_kinds(rows):
    return [(row["node"], row.get("kind")) for row in rows]


@pytest.mark.parametrize(
    "bundle", [WRONG_OUTLET, UNSAVED_RULE, FAILBACK, NO_FENCING], ids=lambda path: path.parent.name
)
def test_no_event_of_the_period_is_dropped(bundle):
    done = pipeline.explain(examine_once(bundle))
    for report in done.reports:
        period = find_period(done.store, report)
        happened = [entry for entry in read_timeline(done.store) if period.since <= entry.ts <= period.until]
        assert happened
        assert {entry for entry in happened if not entry.is_routine} <= set(Selection(done.store, report).entries)


def test_the_period_runs_from_the_cited_change_to_the_last_recovery():
    rows = list_rows(sample_report(WRONG_OUTLET))
    assert (rows[0]["kind"], rows[0]["is_cause"]) == ("cib-changed", True)
    returns = [pair for pair in list_kinds(rows) if pair[1] in ("booted", "node-rejoined")]
    assert returns == [("shop2", "booted"), ("shop2", "node-rejoined"), ("shop3", "booted"), ("shop3", "node-rejoined")]
    assert not any(row["is_routine"] for row in rows if "kind" in row)


def test_a_start_at_boot_has_a_row_if_the_node_did_not_join():
    assert ("cache-c", "software-started") in list_kinds(list_rows(sample_report(UNSAVED_RULE)))


def test_a_routine_entry_has_one_row_if_the_cause_cites_it():
    texts = [spell_prose(row["text"]) for row in list_rows(sample_report(FAILBACK))]
    assert [text for text in texts if " started" in text] == ["Pacemaker started."]


def test_a_failure_that_is_no_kind_of_entry_keeps_its_row():
    texts = [spell_prose(row["text"]) for row in list_rows(sample_report(NO_FENCING))]
    assert any("more than one node" in text for text in texts)


def test_every_failed_attempt_to_fence_is_counted():
    incidents = sample_report(TRIO)["postmortem"]["incidents"]
    rows = next(incident for incident in incidents if incident["id"] == "i2")["narrative"]["timeline"]
    assert [row["count"] for row in rows if row.get("kind") == "fencing-failed"] == [10]


def write_bundle(folder, lines):
    filler = [line(second, f"cron[{second}]: job ran") for second in range(0, 3500, 10)]
    (folder / "n2").mkdir(parents=True)
    (folder / "n2/messages").write_text("".join(sorted([*filler, *lines], key=lambda text: text[:19])))
    (folder / "n2/cib.xml").write_text(CIB)
    return folder


def test_a_command_without_a_link_to_the_cluster_has_no_row(tmp_path):
    lines = [line(1195, f"{SUDO}chmod 644 /etc/logrotate.conf"), line(1197, f"{SUDO}crm resource start shop")]
    report = analyze([write_bundle(tmp_path / "logs", [*lines, *start(1200, "error", BOUND)])], page=False)
    commands = [spell_prose(row["text"]) for row in list_rows(report) if row.get("kind") == "command"]
    assert commands == ['User ops ran "crm resource start shop".']


def test_a_healthy_bundle_has_its_timeline_in_the_post_mortem():
    text = render(sample_report(LAB / "healthy/reboots_in_turn/stock-report.tar.gz"), "postmortem")
    timeline = text.partition("## Timeline")[2].partition("\n## ")[0]
    assert (timeline.count("The node booted."), timeline.count("The node rejoined the cluster.")) == (4, 2)


def test_of_very_many_rows_the_first_and_the_last_are_kept():
    kept = limit_rows(range(MAX_ROWS * 3))
    assert (len(kept), kept[0], kept[-1]) == (MAX_ROWS, 0, MAX_ROWS * 3 - 1)


def read_post_mortem(name):
    return render(sample_report(next((ROOT / "sample_logs/bundles").glob(f"{name}.tar*"))), "postmortem")


def test_the_failure_of_a_daemon_is_not_taken_for_another_of_the_same_second():
    assert (
        "`pacemaker-attrd` could not be executed"
        in read_post_mortem("corosync3-exec-failed").partition("## Timeline")[2]
    )


def test_a_node_whose_pacemaker_stalls_has_only_joined_corosync():
    assert "| `node2` | The node joined the Corosync membership. |" in read_post_mortem("plugin-v0-with-v1")


def test_a_missing_quorum_has_an_inferred_row_after_the_steps_of_the_startup():
    rows = [row for row in list_rows(sample_report(UNSAVED_RULE)) if row["node"] == "cache-c"]
    texts = [spell_prose(row["text"]) for row in rows]
    place = texts.index("cache-c did not reach quorum after its startup.")
    assert rows[place]["is_inferred"]
    assert place > texts.index("Pacemaker started.")


def test_a_later_orderly_shutdown_is_not_part_of_an_incident():
    timeline = read_post_mortem("plugin-v0-child-killed").partition("## Timeline")[2].partition("\n## ")[0]
    assert "was respawned" in timeline
    assert "went down" not in timeline


def test_a_node_that_lost_its_corosync_and_stays_away_is_no_recovery():
    assert "had recovered" not in read_post_mortem("corosync2-stopped-under-pacemaker")


def test_a_fencing_test_is_shown_without_the_work_around_it():
    kinds = ["booted", "node-joined", "command", "command", "fenced", "node-lost", "booted", "node-rejoined", "command"]
    entries = [Entry(10.0 * place, kind, "n1", (place,)) for place, kind in enumerate(kinds)]
    assert _select_fencing_episodes(None, entries, []) == entries[3:8]
