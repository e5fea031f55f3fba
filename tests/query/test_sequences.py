"""`pcmklog sequences`, and the same sequences in `whois`, `compare`, the server's tool and a healthy summary."""

import csv
import json
import re

import pytest

from pcmklog import compare, pipeline
from pcmklog.analyze import whois
from pcmklog.cli.serve.tools import Tools
from pcmklog.incidents.sequences.faults import list_missing_sequences, map_faults
from pcmklog.model import Finding, PcmklogError
from pcmklog.query.sequences.answer import ask_sequences, is_aimed_at
from pcmklog.query.sequences.profile import build_sequence_profile
from pcmklog.query.sequences.views import describe_outcome, render_sequences
from pcmklog.report.sequences.comparison import compare_with_good
from pcmklog.report.sequences.listing import list_sequence_entries
from pcmklog.report.sequences.timing import TimedSequence
from pcmklog.report.text import full_text
from pcmklog.state.host.commands.logged import Command
from pcmklog.state.sequences.record import SequenceRecord
from pcmklog.timeline import Wanted
from tests.support.documents import fold
from tests.support.logs import COROSYNC_START, bundle, corosync, pacemaker_start, text
from tests.support.reports import SAMPLES, examine_once, sample_report

MIXED = SAMPLES / "bundles" / "plugin-v0-with-v1.tar.bz2"


@pytest.fixture(scope="module")
def done():
    return examine_once(MIXED)


def ask(done, name=None, wanted=None):
    return ask_sequences(done, sample_report(MIXED), name, wanted)


@pytest.mark.parametrize(
    ("name", "wanted", "ids"),
    [(None, None, "s1 s3 s4 s2"), ("NODE2", None, "s3 s4"), (None, Wanted("07:42:00", "07:42:10"), "s3")],
)
def test_the_list_is_selected_by_node_and_time(done, name, wanted, ids):
    assert [entry["id"] for entry in ask(done, name, wanted)["sequences"]] == ids.split()


def test_one_sequence_has_its_steps_its_longest_wait_and_its_forks(done):
    shown = render_sequences(ask(done, "s3"))
    assert 'at least 86 s for "joined", after "controller waits for a DC"' in shown
    assert re.search(r"forked cib +07:41:25 +\+2 s +\[1\]:99 ", shown)
    assert re.search(r"Joined the cluster +\+22 s +✗ not by \+89 s", shown)
    assert shown.count("corosync.conf:39") == 2
    assert re.search(r"\n  pacemakerd\[51\].*\n    cib\[55\]", shown)


@pytest.mark.parametrize(
    ("name", "wanted", "words"),
    [("s9", None, "it has s1 to s4"), ("nod", None, "no node nod"), ("s3", Wanted("07:42"), "time range")],
)
def test_a_wrong_question_gets_a_sentence(done, name, wanted, words):
    with pytest.raises(PcmklogError, match=words):
        ask(done, name, wanted)


@pytest.mark.parametrize("name", [None, "s3"])
def test_text_of_the_bundle_stays_text(done, name):
    evil = json.dumps("=<b>\x1b[2J|\nINJECTED")[1:-1]
    answer = json.loads(re.sub("node2|crmd", lambda _: evil, json.dumps(ask(done, name))))
    views = {fmt: render_sequences(answer, fmt) for fmt in ("text", "md", "csv", "json")}
    assert not any("\x1b" in view for view in views.values())
    assert "\nINJECTED" not in views["text"] + views["md"]
    outside_code = re.sub(r"(?s)```.*?```|(?<!\\)`[^`\n]*`", "", views["md"])
    assert not re.search(r"(?<!\\)<b>", outside_code)
    assert not any(cell.startswith("=") for row in csv.reader(views["csv"].splitlines()) for cell in row)


@pytest.mark.slow
def test_the_command_that_asked_is_named_without_its_secret(run, tmp_path):
    sudo = "sudo: anna : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/usr/sbin/pcs cluster start --password=Tr0ub4dor"
    files = {
        "node1/messages": text([(8, f"node1 {sudo}")]),
        "node1/corosync.log": text(corosync(10, COROSYNC_START)),
        "node1/pacemaker.log": text(pacemaker_start(12)),
    }
    path = bundle(tmp_path, files)
    for words in (["sequences", path], ["sequences", path, "s1", "-f", "json"], ["whois", path, "s1"]):
        shown = run(*words).stdout
        assert "anna: pcs cluster start" in shown
        assert "Tr0ub4dor" not in shown
    assert run("sequences", path, "s2").returncode == 2


@pytest.mark.parametrize(
    ("words", "nodes"),
    [("pcs cluster stop", "a"), ("pcs cluster stop b", "b"), ("crm cluster stop --all", "ab"), ("cman stop", "a")],
)
def test_a_command_asks_only_the_nodes_that_it_names(words, nodes):
    assert [node for node in "ab" if is_aimed_at(Command(0, "a", "", words, None), node)] == [*nodes]


def make_record(kind, outcome):
    return SequenceRecord(1, "a", kind, "corosync", 0.0, 0.0, outcome, "messaging", None, None, None)


@pytest.mark.parametrize(("last", "missing"), [("shutdown", ["startup"]), ("startup", [])])
def test_a_start_that_no_daemon_logged_is_listed_as_missing(last, missing):
    finding = Finding("a", "", at=300.0, id="f1", code="ORD113")
    found = list_missing_sequences([make_record(last, "complete")], [finding], [])
    assert [one.kind for one in found] == missing


@pytest.mark.parametrize(("outcome", "steps"), [("failed", ["Corosync ready"]), ("complete", [])])
def test_a_blocked_pacemaker_marks_the_startup_in_which_corosync_failed(outcome, steps):
    finding = Finding("a", "", at=0.0, id="f1", code="ORD113", severity="error")
    faults = map_faults([make_record("startup", outcome)], [finding])
    assert [fault.step for fault in faults.get(1, ())] == steps


def test_a_crash_and_its_fencing_are_one_missing_shutdown():
    (entry,) = list_sequence_entries([], sample_report(SAMPLES / "bundles" / "corosync3-killed-and-fenced.tar.gz"))
    assert (entry["node"], entry["kind"], entry["outcome"]) == ("pcmk-3", "shutdown", "missing")


@pytest.mark.slow
def test_all_views_agree(done):
    words, tools = "not within 89 s", Tools(done, {})
    assert words in build_sequence_profile(done, sample_report(MIXED), "s3").facts["Outcome"]
    assert words in compare.render(compare.sequences(sample_report(MIXED), "s3", "s1"), "text")
    assert "✗ not by +89 s" in "".join(tools.sequences(name="s3"))
    first = json.loads(next(iter(tools.sequences("node2"))))
    assert words in first["problem"]
    assert first["steps"]


def test_a_healthy_summary_says_what_went_well():
    screen = full_text.render(sample_report(SAMPLES / "bundles" / "corosync3-healthy.tar.gz"))
    assert re.search(r"3 startups \(.*?\) and 3 shutdowns \(.*?\) that completed normally", fold(screen))


def test_steps_of_one_second_are_in_the_order_of_their_lines():
    report = sample_report(SAMPLES / "bundles" / "plugin-v1-stop-refused.tar.bz2")
    steps = [step for step, _ in compare_with_good(report, "s2", None).rows]
    assert steps.index("stopping crmd") < steps.index("last resource stopped") < steps.index("crmd ended")


def test_the_shutdown_of_pacemaker_does_not_hide_the_crash_of_corosync_that_caused_it():
    crash = Finding("a", "", at=0.0, id="f1", code="FRK203", daemon="corosync")
    (missing,) = list_missing_sequences([make_record("shutdown", "complete")], [crash], [])
    assert [sign.words for sign in missing.signs] == ["corosync terminated"]


@pytest.mark.parametrize(
    ("outcome", "findings", "word"),
    [
        ("complete", ["f1"], "faulty"),
        ("cut off", ["f1"], "faulty"),
        ("failed", ["f1"], "failed"),
        ("cut off", [], "cut off"),
    ],
)
def test_a_sequence_with_a_finding_is_not_called_complete_or_cut_off(outcome, findings, word):
    entry = {"outcome": outcome, "problem": "joined: not reached", "findings": findings}
    assert describe_outcome(entry) == f"{word} (joined: not reached)"


def test_a_restart_loop_is_one_row_with_the_reason_of_each_turn(tmp_path):
    refusal = "crit: Could not connect to Corosync CMAP: CS_ERR_LIBRARY"
    lines = [(16 * turn, f"node1 pacemakerd[{100 + turn}]:  {refusal}") for turn in range(30)]
    (tmp_path / "messages").write_text(text(lines))
    done = pipeline.examine([tmp_path], jobs=1)
    answer = ask_sequences(done, pipeline.assemble_report(done, None, stories=False), None)
    (problem,) = {entry["problem"] for entry in answer["sequences"]}
    assert "too early" in problem
    for view in ("text", "md"):
        (row,) = (line for line in render_sequences(answer, view).splitlines() if "s1-s30" in line)
        assert re.search("s1-s30 .* 30 times", row)
    assert len(render_sequences(answer, "csv").splitlines()) == 31
    assert "s1-s30" in "".join(Tools(done, {}).sequences(brief=True))


@pytest.mark.slow
def test_a_startup_that_the_summary_marks_has_its_finding_and_its_line():
    path = SAMPLES / "ordering" / "late-database.tar.xz"
    answer = ask_sequences(examine_once(path), sample_report(path), "s6")
    assert answer["sequence"]["is_faulty"]
    assert [row["code"] for row in answer["findings"]] == ["RSC802"]
    assert "api" in answer["divergence"]["text"]
    (profile,) = whois([path], "s6")
    assert "api" in profile.facts["Diverged at"]
    assert "RSC802" in profile.chapters["Findings"][0].text
    assert any(step.text.startswith("✗ start of api") for step in profile.chapters["Steps"])


def test_two_chosen_sequences_get_their_table(done):
    report = sample_report(MIXED)
    compared = compare.sequences(report, "s4", "s2") | compare.tabulate_sequences(done, report, "s4", "s2")
    assert re.search(r"Corosync asked to stop +✗ \+60 s, refused", compare.render(compared, "text", 120))


def test_the_page_does_not_call_a_sequence_with_a_fault_complete():
    walk = TimedSequence({"outcome": "complete", "faults": [{"finding": "f1"}]}, (), (), None, skewed=False, well=False)
    assert walk.outcome == "faulty"
