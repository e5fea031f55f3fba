"""Each failed fencing operation is counted, and the latest attempt decides whether a node was fenced."""

import pytest

from pcmklog.model import Line
from pcmklog.rules.fencing._status import settle_history
from pcmklog.state.status.status_facts import Stated
from pcmklog.timeline.build import read_timeline
from tests.support.reports import analyze_briefly
from tests.support.shop import LOST, analyze_shop, boot, controller, examine_shop, join

FAILED = "Peer n1 was not terminated (reboot) by n2 on behalf of pacemaker-controld.65: Error"


def test_attempts_within_seconds_are_all_counted(tmp_path):
    asked = [controller(323 + n, "n2", "Requesting fencing (reboot) of node n1") for n in range(0, 8, 2)]
    failed = [controller(at + 1, "n2", FAILED) for at, _, _ in asked]
    findings = analyze_shop(tmp_path, *LOST[:4], *asked, *failed)["findings"]
    assert "(4 times)" in next(row["title"] for row in findings if row["code"] == "FEN602")


def test_a_node_whose_second_fencing_failed_is_not_called_fenced(tmp_path):
    lost_again = [(at + 60, node, text) for at, node, text in LOST[:5]]
    report = analyze_shop(tmp_path, *LOST, *boot(340), *join(345, 13), *lost_again, controller(390, "n2", FAILED))
    incident = report["incidents"][0]
    assert next(row["code"] for row in report["findings"] if row["id"] == incident["headline"]) == "FEN602"
    assert "was fenced" not in incident["title"]
    assert "A later attempt to fence n1 failed." in " ".join(incident["sentences"])


def test_an_old_success_in_the_history_does_not_hide_a_failure(tmp_path):
    path = tmp_path / "history.txt"
    path.write_text(
        "elm was able to reboot node oak on behalf of pacemaker-controld.9 from elm at Tue Mar  3 08:00:00 2026\n"
        "elm failed to reboot node oak on behalf of pacemaker-controld.9 from elm at Tue Mar  3 08:04:00 2026\n"
    )
    titles = [row["title"] for row in analyze_briefly(path)["findings"] if row["code"].startswith("FEN")]
    assert titles == ["Fencing of oak by elm failed at 08:04:00, according to stonith_admin --history."]


def stated(state, ts, name="oak", action="reboot", subject="fencing", snapshot=1):
    return Stated(snapshot, subject, name, state, "", None, action, "", ts, "crm_mon", None, None, Line(1, 1))


SUCCESS, LATER = "successful", "failed, then successful"


@pytest.mark.parametrize(
    ("facts", "states"),
    [
        ([stated("failed", 20), stated(SUCCESS, 10)], ["failed", "outdated"]),
        ([stated("failed", 10), stated(SUCCESS, 20)], [LATER, SUCCESS]),
        ([stated("failed", 10), stated(SUCCESS, 20), stated("failed", 30)], ["outdated", "outdated", "failed"]),
        ([stated(SUCCESS, 10), stated("failed", 20), stated(SUCCESS, 30)], [SUCCESS, LATER, SUCCESS]),
        ([stated(LATER, 10), stated("failed", 30)], ["outdated", "failed"]),
        ([stated(SUCCESS, 10), stated("failed", 20, name="elm")], [SUCCESS, "failed"]),
        ([stated(SUCCESS, 10), stated("failed", 20, action="on")], [SUCCESS, "failed"]),
        ([stated("failed", 10), stated(SUCCESS, 20, action="on")], ["failed", SUCCESS]),
        ([stated("unclean", None, subject="node"), stated(SUCCESS, None)], ["outdated"]),
        ([stated("unclean", None, subject="node"), stated(SUCCESS, 10, snapshot=2)], [SUCCESS]),
    ],
)
def test_the_latest_attempt_in_the_history_decides(facts, states):
    assert [entry.state for entry in settle_history(facts)] == states


def test_a_node_whose_device_only_ran_status_is_only_reported_as_fenced(tmp_path):
    device = (
        '<primitive id="pdu" class="stonith" type="fence_apc"><instance_attributes id="p">'
        '<nvpair id="a" name="pcmk_reboot_action" value="status"/></instance_attributes></primitive>'
    )
    cib = (
        '<cib epoch="1" num_updates="0" admin_epoch="0" execution-date="1793613900"><configuration><nodes>'
        f'<node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>{device}</resources></configuration>'
        '<status><node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member"/></status></cib>'
    )
    result = 323.9, "n2", "pacemaker-fenced[61]:  notice: Operation 'reboot' [213] targeting n1 using pdu returned 0"
    done = examine_shop(tmp_path, *LOST, result, more={"n2/pe-input-1": cib})
    assert [row.title for row in done.findings if row.code == "FEN601"] == [
        "n1 was reported as fenced (reboot) by n2 at 10:05:23."
    ]
    assert [entry.details.operation for entry in read_timeline(done.store) if entry.kind == "fenced"] == ["status"]


def test_a_failure_has_its_entry_even_if_no_retry_is_logged_before_the_success(tmp_path):
    lines = [(at, "n2", f"fenced[70]: fence n1 {result}") for at, result in ((100, "failed"), (103, "success"))]
    findings = examine_shop(tmp_path, *lines).findings
    assert {row.code: row.entry.kind for row in findings if row.code in ("FEN601", "FEN602")} == {
        "FEN601": "fenced",
        "FEN602": "fencing-failed",
    }


def test_a_report_of_its_own_fencing_needs_no_time(tmp_path):
    path = tmp_path / "paste.txt"
    path.write_text("crmd[12]: crit: tengine_stonith_notify: We were allegedly just fenced by n2 for n2!\n")
    assert [row["variant"] for row in analyze_briefly(path)["findings"] if row["code"] == "FEN604"] == ["told"]
