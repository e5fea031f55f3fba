"""`pcmklog transition` tells what the scheduler planned, why, and what came of it."""

import bz2
import json

import duckdb
import pytest

from pcmklog.analyze import build_report, scheduler_input, transitions
from pcmklog.model import PcmklogError
from pcmklog.pipeline import examine
from pcmklog.query.transitions import differences
from pcmklog.query.transitions import text as transitions_text
from pcmklog.query.transitions.scores import Score, parse_scores
from pcmklog.report import render
from tests.support.paths import ROOT, unpack_sample
from tests.support.reports import examine_once

SIMULATED = """Using the original execution date of: 2026-11-22 07:05:37Z

p2	(ocf:pacemaker:Dummy):	 Started pcmk-2

pcmk__group_assign: p2 allocation score on pcmk-1: 0
pcmk__group_assign: p2 allocation score on pcmk-2: 0
pcmk__primitive_assign: p2 allocation score on pcmk-1: 0
pcmk__primitive_assign: p2 allocation score on pcmk-2: -INFINITY

Move       p2      ( pcmk-2 -> pcmk-1 )
"""


@pytest.fixture(scope="module")
def case():
    return examine_once(ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz")


@pytest.fixture(scope="module")
def split():
    return examine_once(ROOT / "sample_logs/bundles/corosync3-partition.tar.bz2")


def asked(case, wanted):
    return differences.select_transitions(case.store, case.findings, wanted)


def test_a_transition_has_its_reasons_actions_and_results(case):
    (found,) = asked(case, "2")
    assert (found.node, found.result) == ("pcmk-2", "complete")
    assert [step.text for step in found.actions] == [
        "fence pcmk-3: ok at 07:00:11",
        "move p2 pcmk-3 -> pcmk-1: ok at 07:00:11",
        "move vip pcmk-3 -> pcmk-1: ok at 07:00:11",
    ]
    assert any("peer is no longer part of the cluster" in step.text for step in found.why)
    assert "vip_start_0 on pcmk-1: ok" in {step.text for step in found.operations}


def test_what_people_changed_is_a_reason(case):
    first = asked(case, "1")[0]
    assert any("resource f-pdu added" in step.text and "changed by" in step.text for step in first.why)


def test_around_a_finding_are_the_plan_before_and_the_plan_after(case):
    fenced = next(finding for finding in case.findings if finding.code == "MEM407")
    assert [plan.number for plan in asked(case, f"around {fenced.id}")] == ["1", "2"]


@pytest.mark.parametrize(
    ("wanted", "said"), [("99", "There is no transition 99; there are 0, 1"), ("around x", "not a time")]
)
def test_what_is_not_there_is_one_sentence(case, wanted, said):
    with pytest.raises(PcmklogError, match=said):
        asked(case, wanted)


@pytest.mark.parametrize("name", ["pe-warn-0", "pe-warn-0.bz2", "pcmk-2/var/lib/pacemaker/pengine/pe-warn-0.bz2"])
def test_a_transition_has_the_name_of_its_input(case, name):
    (found,) = asked(case, "2")
    assert found.name == "2 (pe-warn-0)"
    assert asked(case, name) == [found]


def test_the_last_one_has_a_name(case):
    assert asked(case, "last") == asked(case, "")[-1:]


def test_of_two_transitions_it_is_told_what_changed(case):
    (found,) = asked(case, "2 0")
    assert (found.number, found.earlier.partition(" ")[0]) == ("2", "0")
    told = [step.text for step in found.since]
    assert any("resource f-pdu added" in text and "changed by cibadmin" in text for text in told)
    assert "start vip on pcmk-3: ok at 06:59:52" in told
    assert "members: pcmk-1, pcmk-2, pcmk-3 -> pcmk-1, pcmk-2" in told
    assert json.loads(transitions_text.render_json([found]))[0]["compared_with"] == found.earlier


def test_a_resource_has_the_reasons_for_each_of_its_moves(case):
    started, moved = asked(case, "vip")
    assert [step.text for step in (*started.actions, *moved.actions)] == [
        "start vip on pcmk-3: ok at 06:59:52",
        "move vip pcmk-3 -> pcmk-1: ok at 07:00:11",
    ]
    assert not any("p2" in step.text and "unrunnable" in step.text for step in moved.why)
    told = transitions_text.render_selection([started, moved], "vip", 100, "case.tar")
    assert "pcmk-3: The other nodes lost this node" in " ".join(told.split())
    with pytest.raises(PcmklogError, match=r"Nothing was planned for vipp, but for .*vip"):
        asked(case, "vipp")


def test_a_blocked_action_has_no_result_of_a_later_plan(split):
    alone = next(plan for plan in asked(split, "0") if plan.node == "pcmk-3")
    assert {step.text.partition(": ")[2] for step in alone.actions} == {"blocked because of no quorum"}


def test_they_are_written_as_a_list_in_full_and_as_json(case):
    every = asked(case, "")
    assert len(transitions_text.render_list(every, 80).splitlines()) == len(every) + 2
    assert "Planned\n" in transitions_text.render_details(every, 80)
    assert json.loads(transitions_text.render_json(every))[-1]["planned"]


def test_the_last_score_of_a_resource_counts():
    assert parse_scores(SIMULATED) == (Score("p2", "pcmk-1", "0"), Score("p2", "pcmk-2", "-INFINITY"))


def test_a_plan_that_is_made_again_has_the_same_reasons(split):
    assert any("Shutdown pcmk-1" in step.text for step in asked(split, "last")[0].why)


@pytest.mark.slow
def test_old_releases_say_why_in_other_words():
    old = examine_once(ROOT / "sample_logs/bundles/plugin-v0-with-v1.tar.bz2")
    why = {step.text for plan in asked(old, "") for step in plan.why}
    assert "Non-status change" in why
    assert not any("Triggered transition abort" in text for text in why)


@pytest.mark.slow
def test_transitions_of_one_second_have_their_own_reasons_actions_and_ends():
    old = examine_once(ROOT / "sample_logs/bundles/plugin-v0-with-v1.tar.bz2")
    stopped, completed, shutdown = (plan for plan in asked(old, "") if plan.node == "node1" and plan.actions)
    assert (stopped.result, completed.result, shutdown.result) == ("stopped", "complete", "complete")
    assert [step.text for step in (*stopped.actions, *completed.actions)] == [
        "start fs-data on node1: skipped",
        "start fs-data on node1: ok at 07:42:40",
        "start vip on node1: ok at 07:42:40",
    ]
    assert [any("vip added" in step.text for step in plan.why) for plan in (stopped, completed)] == [False, True]


@pytest.mark.slow
def test_a_recovery_that_was_stopped_does_not_repeat_the_failure_before_it():
    late = examine_once(ROOT / "sample_logs/ordering/late-database.tar.xz")
    moved, recovered = (plan for number in "67" for plan in asked(late, number) if plan.node == "app1")
    assert (moved.result, recovered.result) == ("failed", "stopped")
    assert [step.text for step in recovered.actions] == ["recover api on app2: skipped after the stop at 10:52:37"]
    why = " ".join(step.text for step in moved.why)
    assert "app2: The node rejoined the cluster" in why
    assert "move orders-ip and api from app1 to app2 because location constraint orders-home" in why
    assert "Peer " not in why
    assert not any("the default" in step.text for plan in asked(late, "8") for step in plan.why)


@pytest.mark.slow
def test_the_command_takes_a_number_or_a_time(run, tmp_path):
    bundle = ROOT / "sample_logs/bundles/corosync3-partition.tar.bz2"
    examine([bundle], database=(kept := tmp_path / "kept"))
    assert run("transition", kept, "5", "--format", "xml").stdout.lstrip().startswith("<cib ")
    assert "Input: web-report/pcmk-1/pengine/pe-input-1.bz2" in run("transition", kept, "1").stdout
    assert f"pcmklog lines {bundle} --since" in run("transition", bundle, "last").stdout.replace(" \\\n     ", "")
    assert "Since transition 1 (pe-input-1)" in run("transition", kept, "1", "pe-input-5").stdout
    assert run("transition", kept, "around", "nonsense").stderr.count("\n") == 1


@pytest.mark.slow
def test_any_of_many_inputs_is_kept_and_one_that_an_older_database_lacks_is_named(tmp_path):
    unpack_sample(ROOT / "sample_logs/bundles/corosync3-partition.tar.bz2", tmp_path / "case")
    folder = tmp_path / "case/web-report/pcmk-2/pengine"
    begin = bz2.decompress((folder / "pe-input-5.bz2").read_bytes()).partition(b">")[0]
    for number in range(200):  # of the same epoch, and read before it
        (folder / f"pe-input-{1000 + number}").write_bytes(begin + b"></cib>\n")
    examine([tmp_path / "case"], database=tmp_path / "db")
    assert scheduler_input([tmp_path / "db"], "pe-input-5").lstrip().startswith("<cib ")
    with duckdb.connect(tmp_path / "db") as database:
        database.execute("delete from chunk where source in (select id from source where path like '%pe-input-5.bz2')")
    with pytest.raises(PcmklogError, match=r"pengine/pe-input-5\.bz2 was not read: only the first 200 "):
        scheduler_input([tmp_path / "db"], "pe-input-5")
    plans = transitions([tmp_path / "db"], "pe-input-5")
    assert "only the first 200" in transitions_text.render_details(plans, 300)
    assert "only the first 200" in json.loads(transitions_text.render_json(plans))[0]["note"]


def timed_out_stop(tmp_path, *left_out):
    """A move whose stop times out, as Pacemaker 2.1 logs it; the next plan follows within the same second."""
    scheduler, controller = "n1 pacemaker-schedulerd[9]:  notice: ", "pacemaker-controld[8]:  notice: "
    counts = "Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=3"
    lines = [
        f"17:52.2 {scheduler}Actions: Move       slow    ( n2 -> n1 )",
        f"17:52.2 {scheduler}Calculated transition 2, saving inputs in /var/lib/pacemaker/pengine/pe-input-2.bz2",
        f"17:57.2 n2 {controller}Result of stop operation for slow on n2: Timed Out after 5s (Resource agent hung)",
        f"17:57.3 n1 {controller}Transition 2 action 8 (slow_stop_0 on n2): expected 'ok' but got 'error'",
        f"17:57.3 n1 {controller}Transition 2 ({counts}, Source=x): Complete",
        f"17:57.4 {scheduler}Actions: Recover    slow    ( n2 -> n1 )",
        f"17:57.4 {scheduler}Calculated transition 3, saving inputs in /var/lib/pacemaker/pengine/pe-input-3.bz2",
        f"17:57.5 {scheduler}Actions: Recover    slow    ( n2 -> n1 )",
        f"17:57.5 {scheduler}Calculated transition 4, saving inputs in /var/lib/pacemaker/pengine/pe-input-4.bz2",
        f"18:14.4 n1 {controller}Result of start operation for slow on n1: ok",
    ]
    kept = [f"2026-11-22T07:{line[:7]}00+00:00{line[7:]}\n" for line in lines if line[8:10] not in left_out]
    (tmp_path / "messages").write_text("".join(kept))
    return [(plan.result, *(step.text for step in plan.actions)) for plan in asked(examine([tmp_path]), "")]


def test_a_move_whose_stop_timed_out_failed_and_later_plans_do_not_inherit_that(tmp_path):
    assert timed_out_stop(tmp_path) == [
        ("failed", "move slow n2 -> n1: failed at 07:17:57 (the stop on n2 timed out)"),
        ("replaced by the next plan", "recover slow n2 -> n1: left to the next plan"),
        ("no result in these logs", "recover slow n2 -> n1: ok at 07:18:14"),
    ]


def test_the_log_of_the_dc_is_enough_to_know_that_an_action_failed(tmp_path):
    assert timed_out_stop(tmp_path, "n2")[0] == (
        "failed",
        "move slow n2 -> n1: failed at 07:17:57 (the stop on n2 failed)",
    )


def test_the_input_tells_why_a_resource_could_not_stay(split):
    why = [step.text for plan in asked(split, "around end") for step in plan.why if step.ts is None]
    assert why == ["p1, p2, vip cannot run on pcmk-1: pcmk-1 is shutting down"]


@pytest.mark.slow
def test_the_page_has_the_transitions_of_an_incident_and_the_json_report_has_not(case):
    report = build_report(case)
    ((incident, plans),) = ((row["incident"], row["plans"]) for row in report["transitions"])
    assert (incident, [plan["number"] for plan in plans]) == (report["incidents"][0]["id"], ["2"])
    assert "peer is no longer part of the cluster" in plans[0]["why"][0]["text"]
    assert '<li class="ok">move vip pcmk-3 -&gt; pcmk-1: ok at 07:00:11</li>' in render(report, "html")
    assert "transitions" not in json.loads(render(report, "json"))
