"""The checker of the timeline finds missing and false rows, and separates the events that no log shows."""

from datetime import UTC, datetime

import pytest

from tools.score.trials.timeline.command import compare_timeline, format_table
from tools.score.trials.timeline.comparison import TimelineComparison
from tools.score.trials.verdicts import Verdict

T0 = 1_800_000_000
COMMAND = "pcs resource ban web ash"


def iso(second):
    return datetime.fromtimestamp(T0 + second, UTC).isoformat()


def make_state(second, ash_boot, host):
    def make_node(name, boot):
        return {"boot": boot, "paused": False, "daemons": [], "runs": ["web"] if name == host else []} if boot else None

    return {"at": T0 + second, "nodes": {"ash": make_node("ash", ash_boot), "elm": make_node("elm", 1)}}


def make_row(second, kind, node, **details):
    times = {"at": iso(second), "earliest": None, "latest": None}
    return times | {"kind": kind, "node": node, "text": kind, "details": details}


ROWS = {
    "cluster command": make_row(50, "command", "elm", command=COMMAND),
    "power loss": make_row(100, "host-down", "ash"),
    "outage": make_row(100, "service-down", "ash", resource="web"),
    "fencing": make_row(131, "fenced", "ash", peer="elm"),
    "recovery": make_row(140, "service-up", "elm", resource="web"),
    "boot": make_row(161, "booted", "ash"),
}
LOGS = {
    "elm": [
        (50, f"sudo: ops : COMMAND=/usr/sbin/{COMMAND}"),
        (110, "corosync[4]: [TOTEM ] A processor failed, forming new configuration"),
        (131, "pacemaker-controld[6]: notice: Peer ash was terminated (reboot) by elm"),
    ],
    "ash": [(161, "systemd[1]: Startup finished in 1s.")],
}
SUBJECTS = ["cluster command", "power loss", "outage", "fencing", "boot"]


def compare(folder, rows, logs=LOGS, command=COMMAND, next_boot=2):
    """ash loses its power at 100, is fenced at 130, and boots at 160.  web is down until 140."""
    for node, lines in logs.items():
        (folder / node).mkdir()
        (folder / node / "syslog").write_text("".join(f"{iso(at)} {node} {text}\n" for at, text in lines))
    act = {"role": "advice", "way": "sudo", "nodes": ["elm"], "command": command, "at": T0 + 50, "until": T0 + 51}
    fault = {"kind": "reset", "group": "shop", "at": T0 + 100, "names": ["reset"], "acts": [act]}
    states = [(0, 1, "ash"), (100, None, None), (140, None, "elm"), (160, next_boot, "elm")]
    truth = {
        "until": T0 + 300,
        "groups": {"shop": ["web"]},
        "episodes": [{"number": 1, "began": {"at": T0 + 40}, "faults": [fault]}],
        "states": [make_state(*state) for state in states],
        "ends": [[T0 + 100, "ash", "sudden"]],
        "fencings": [[T0 + 130, "ash", "elm"]],
        "clients": [["web", T0 + 100, T0 + 140]],
    }
    return compare_timeline(TimelineComparison(truth, rows, [folder]))


def list_problems(outcomes):
    return [(outcome.subject, outcome.verdict) for outcome in outcomes if outcome.verdict is not Verdict.RIGHT]


def test_a_true_timeline_has_no_problem(tmp_path):
    outcomes = compare(tmp_path, [*ROWS.values()])
    assert list_problems(outcomes) == []
    assert [*format_table(outcomes)][-1].endswith(": 5 of 5. False rows: 0.")


@pytest.mark.parametrize("subject", SUBJECTS)
def test_a_logged_event_without_a_row_is_missing(tmp_path, subject):
    rows = [row for name, row in ROWS.items() if name != subject]
    assert list_problems(compare(tmp_path, rows)) == [(subject, Verdict.MISSING)]


def test_an_outage_without_its_end_is_missing(tmp_path):
    rows = [row for name, row in ROWS.items() if name != "recovery"]
    assert list_problems(compare(tmp_path, rows)) == [("outage", Verdict.MISSING)]


@pytest.mark.parametrize("subject", ["cluster command", "power loss", "fencing", "boot"])
def test_an_event_that_no_log_shows_is_counted_separately(tmp_path, subject):
    rows = [row for name, row in ROWS.items() if name != subject]
    assert list_problems(compare(tmp_path, rows, logs={})) == [(subject, Verdict.NO_TRACE)]


@pytest.mark.parametrize("subject", SUBJECTS)
def test_a_row_at_another_time_is_false(tmp_path, subject):
    rows = [*ROWS.values(), ROWS[subject] | {"at": iso(250)}]
    assert list_problems(compare(tmp_path, rows)) == [(subject, Verdict.FALSE)]


@pytest.mark.parametrize("subject", SUBJECTS)
def test_a_second_row_for_one_event_is_false(tmp_path, subject):
    rows = [*ROWS.values(), ROWS[subject]]
    assert list_problems(compare(tmp_path, rows)) == [(subject, Verdict.FALSE)]


@pytest.mark.parametrize(("next_boot", "verdict"), [(2, Verdict.FALSE), (3, Verdict.UNDECIDED)])
def test_a_boot_between_two_samples_is_false_unless_the_record_counted_it(tmp_path, next_boot, verdict):
    rows = [*ROWS.values(), make_row(131, "booted", "ash")]
    assert list_problems(compare(tmp_path, rows, next_boot=next_boot)) == [("boot", verdict)]


def test_a_wrong_executor_is_false(tmp_path):
    rows = ROWS | {"fencing": make_row(131, "fenced", "ash", peer="oak")}
    assert list_problems(compare(tmp_path, [*rows.values()])) == [("fencing", Verdict.FALSE)]


@pytest.mark.parametrize(
    ("command", "expected"), [(COMMAND, [("cluster command", Verdict.MISSING)]), ("pcs status --full", [])]
)
def test_advice_needs_a_row_only_if_it_changes_the_cluster(tmp_path, command, expected):
    rows = [row for name, row in ROWS.items() if name != "cluster command"]
    assert list_problems(compare(tmp_path, rows, command=f"timeout 120 bash -c '{command}' </dev/null")) == expected
