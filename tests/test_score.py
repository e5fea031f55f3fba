"""The scorers of answers and rounds, on made-up output; tests/corpus/test_scoring.py covers that of codes."""

import json

import pytest

from tools.score import answers, campaigns
from tools.score.__main__ import main
from tools.score.misses import list_misses, load_misses, update_misses
from tools.score.runner import Output

FAULT = {
    "healthy": False,
    "decidable": True,
    "reason": ["Disk  full"],
    "fix": ["df -h"],
    "false_if": ["was fenced"],
    "outages": [{"from": 100, "until": None}, {"from": 10, "until": 12}],
}
INCIDENT = {
    "services": [{"down": "1970-01-01T00:01:43Z", "up": None}],
    "diagnosis": {"statements": [{"role": "cause"}]},
}
REPORT = {"verdict": {"next": "Run df -h."}, "incidents": [INCIDENT]}
SCREEN = "heading\ndisk\n  full"
FIRST_SIGHT = {
    "true_cause": None,
    "wrong_cause": False,
    "false_sentence": None,
    "deciding_line": None,
    "fix_worked": None,
    "all_clear": False,
    "false_alarm": False,
}


def find_misses(truth=FAULT, report=REPORT, screen=SCREEN, postmortem="disk full", name="case"):
    return list_misses(truth, report, answers.judge(truth, Output(report, screen, postmortem), name))


def write_case(folder, *, healthy=False, **first_sight):
    folder.mkdir()
    (folder / "expect.json").write_text(json.dumps({"healthy": healthy}))
    if first_sight:
        (folder / "first-sight.json").write_text(json.dumps(FIRST_SIGHT | first_sight))


@pytest.mark.parametrize(
    ("change", "missed"),
    [
        ({}, []),
        ({"screen": "\n" * 30 + "disk full"}, ["cause"]),
        ({"screen": f"{SCREEN} The cluster recorded no failure"}, ["cause", "all-clear"]),
        ({"screen": f"{SCREEN} n1 was fenced: stonith_admin --reboot n1"}, ["false", "unsafe"]),
        ({"screen": "`disk` full", "postmortem": "`disk` full"}, []),
        ({"screen": f"{SCREEN} `n1` was fenced: stonith_admin \\\n  --reboot n1"}, ["false", "unsafe"]),
        ({"screen": f'{SCREEN} n2 was fenced on request after "stonith_admin --reboot n2".'}, ["false"]),
        ({"report": {"postmortem": {"incidents": [{"prevention": ["Run df -h."]}]}}}, ["downtime"]),
        ({"postmortem": "word " * 1500 + "disk full"}, ["shown"]),
        ({"report": {}}, ["fix", "downtime"]),
        ({"name": "full"}, ["cause", "shown"]),
        ({"truth": FAULT | {"decidable": False}}, ["guessed"]),
        ({"truth": {"healthy": True}, "report": {"findings": [{"code": "A", "severity": "error"}]}}, ["false alarm"]),
    ],
)
def test_each_check_notices_its_miss(change, missed):
    assert find_misses(**change) == missed


def test_a_mistake_or_a_low_share_is_not_good_enough():
    assert answers.is_good_enough({"cause": [True, False], "false": [False]}, {"cause": 0.5})
    assert not answers.is_good_enough({"cause": [True, False]}, {"cause": 0.6})
    assert not answers.is_good_enough({"false": [False, True]}, {})


def test_an_update_keeps_the_misses_of_cases_that_were_not_scored(tmp_path):
    for name in ("a", "b.1", "c"):
        write_case(tmp_path / name)
    (tmp_path / "misses.toml").write_text('a = ["fix"]\nc = ["cause"]\ngone = ["fix"]\n')
    assert update_misses(tmp_path, {"a": [], "b.1": ["shown"]}) == ["a: removed fix", "b.1: added shown"]
    assert load_misses(tmp_path) == {"b.1": ["shown"], "c": ["cause"]}


def test_two_faults_of_a_campaign_need_an_incident_each():
    fault = {"node": "n1", "done": "killed", "codes": ["A"], "says": "died"}
    test = {"begin": 0, "end": 9, "orderly": False, "allow": [], "startups": [], "shutdowns": ["n1"]}
    report = {
        "findings": [{"id": "f1", "code": "A", "node": "n1", "severity": "error", "at": "1970-01-01T00:00:05Z"}],
        "incidents": [{"findings": ["f1"], "root": "f1", "title": "It died", "sentences": [], "diagnosis": None}],
        "sequences": [],
    }
    problems = campaigns.judge(test | {"faults": [fault, fault]}, report).problems
    assert problems == ["n1, killed: no incident", "shutdowns on [], not ['n1']"]


def test_a_round_is_a_row_that_counts_the_cases_to_which_a_column_applies(tmp_path, capsys):
    write_case(tmp_path / "r10_01_a", true_cause=False, all_clear=True, false_alarm=True)
    write_case(tmp_path / "r2_01_a", true_cause=True, fix_worked=True, deciding_line=False)
    write_case(tmp_path / "renamed", round=2, true_cause=False, wrong_cause=True, false_sentence="It rained.")
    write_case(tmp_path / "r2_03_c", healthy=True, all_clear=True)
    write_case(tmp_path / "not_blind")
    assert main(["rounds", str(tmp_path)]) == 0
    assert capsys.readouterr().out.splitlines()[2:] == [
        "| r2 | 1 of 2 | - | - | 1 of 1 | 0 of 1 | 1 of 2 | 1 of 3 | 0 of 2 | 0 of 1 |",
        "| r10 | 0 of 1 | - | - | - | - | 0 of 1 | 0 of 1 | 1 of 1 | 1 of 1 |",
    ]


def test_a_case_of_a_round_without_a_judgement_is_an_error(tmp_path, capsys):
    write_case(tmp_path / "r1_01_a")
    assert main(["rounds", str(tmp_path)]) == 1
    assert "r1_01_a has no complete first-sight.json" in capsys.readouterr().err
