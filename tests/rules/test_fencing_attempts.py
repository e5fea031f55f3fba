"""Each failed fencing operation is counted, and the latest attempt decides whether a node was fenced."""

import pytest

from pcmklog.model import Line
from pcmklog.rules.fencing._status import settle_history
from pcmklog.state.status.status_facts import Stated
from tests.support.reports import analyze_briefly
from tests.support.shop import LOST, analyze_shop, boot, controller, join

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
