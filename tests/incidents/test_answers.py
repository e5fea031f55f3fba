"""What commands answer when they cannot do their work: each kind of answer is found, and is no fault elsewhere."""

import tomllib
from pathlib import Path

import pytest

from pcmklog.parsers import status
from pcmklog.parsers.status import answers
from tests.support.answers import ANSWERS, NOT_RUNNING
from tests.support.reports import analyze_briefly


def findings(path):
    return {(finding["code"], finding["node"]): finding["title"] for finding in analyze_briefly([path])["findings"]}


def said(*lines: str) -> list[tuple[str, str, str]]:
    assert status.is_status("\n".join(lines).encode())
    return [(fact.subject, fact.name, fact.state) for one in status.find_snapshots(lines) for fact in one.facts]


@pytest.mark.parametrize(("command", "answer", "fact"), ANSWERS, ids=[answer for _, answer, _ in ANSWERS])
def test_an_answer_says_what_is_wrong(command, answer, fact):
    assert said(f"[root@birch ~]# {command}", answer) == [fact]


def test_each_kind_of_the_table_has_its_answer_here():
    table = tomllib.loads(Path(answers.__file__).with_name("answers.toml").read_text("utf-8"))["answer"]
    kinds = {(one["tool"], one["fact"]["subject"], one["fact"]["state"]) for one in table}
    found = [one for command, answer, _ in ANSWERS for one in answers.read(1, answer, command)]
    assert kinds == {(one.tool, one.fact.subject, one.fact.state) for one in found}


@pytest.mark.parametrize(
    "line",
    [
        "I started it, but it answers: Error: cluster is not currently running on this node",
        'It gives me "Error: cluster is not currently running on this node", what now?',
        "> > Error: cluster is not currently running on this node",
        "birch: Error: cluster is not currently running on this node",
    ],
)
def test_an_answer_that_somebody_quotes(line):
    assert said(line) == [NOT_RUNNING]


@pytest.mark.parametrize(
    "line",
    [
        '  512  pcs status | grep "cluster is not currently running on this node"',
        'if ! pidof corosync; then echo "corosync is stopped"; fi',
        '    raise PcsError("cluster is not currently running on this node")',
        "If you see 'Error: cluster is not currently running on this node', start it.",
        "Jan  7 09:00:00 birch pcsd[71]: Error: cluster is not currently running on this node",
        "The corosync daemon dead but pid file exists problem was solved.",
        "Command failed: No route to host",
    ],
)
def test_what_a_history_a_script_a_manual_or_a_log_says_is_no_answer(line):
    assert not status.is_status(line.encode())
    assert list(status.find_snapshots([line])) == []


@pytest.mark.parametrize("quoted", ["It says '{}' there", 'It says "{}", not "no".', "\u201c{}\u201d", "{}"])
def test_a_reason_ends_with_its_quotation_and_not_at_marks_within(quoted):
    answer = "parse error in config: Can't open logfile '/var/log/corosync.log' for reason: Permission denied"
    reasons = [one.fact.reason for one in answers.read(1, quoted.format(answer))]
    assert reasons == [answer.removeprefix("parse error in config: ")]


@pytest.mark.slow
def test_an_answer_of_all_nodes_is_told_of_each(tmp_path):
    (tmp_path / "paste.txt").write_text(
        "[root@birch ~]# pcs cluster start --all\n"
        "elder: Error connecting to elder - (HTTP error: 500)\ncedar: unable to start corosync\n"
        "Error: unable to start all nodes\n"
    )
    found = findings(tmp_path / "paste.txt")
    assert found == {
        ("MEM408", "elder"): "elder could not be reached from birch, according to pcs: HTTP error: 500.",
        ("ORD107", "cedar"): "corosync could not be started on cedar, according to pcs.",
        ("ORD107", "birch"): "The cluster could not be started on birch, according to pcs.",
    }
