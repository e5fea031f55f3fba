"""Faults of the plugin and of CMAN read as well as those of today's stack."""

import pytest

from pcmklog.report.data.postmortem.tables import format_total
from tests.support.paths import SAMPLES
from tests.support.reports import analyze_briefly, sample_report

pytestmark = pytest.mark.slow


def load_report(name):
    return sample_report(next((SAMPLES / "old_stacks").glob(f"{name}.tar.*")))


def list_incidents(name):
    return load_report(name)["postmortem"]["incidents"]


def test_a_ver_that_does_not_exist_and_the_difference_that_it_makes_are_one_incident():
    (incident,) = list_incidents("unknown-ver")
    assert incident["title"]["text"] == "Corosync could not load the Pacemaker plugin on node2."
    assert "ver: 2, which does not exist" in str(
        [entry["text"] for entry in (*incident["failure"], *incident["cause"])]
    )


def test_a_difference_of_files_gets_no_cause_from_an_unrelated_line():
    report = analyze_briefly([SAMPLES / "old_stacks/unknown-ver.tar.bz2"], select=["CFG704"], jobs=1)
    (incident,) = report["postmortem"]["incidents"]
    assert "fence device" not in str(incident["cause"])


def test_a_node_id_in_status_output_is_no_further_node():
    assert [node["name"] for node in load_report("pacemaker-not-started")["nodes"]] == ["node1", "node2"]


def test_the_fault_of_a_node_comes_before_the_loss_of_quorum_when_it_is_shut_down():
    (fault,) = list_incidents("pacemaker-not-started")
    (loss,) = load_report("pacemaker-not-started")["postmortem"]["other_incidents"]  # the policy is ignore
    assert fault["title"]["text"].startswith("Pacemaker was not started on node1")
    assert loss["failure"][0]["text"].endswith("when node1 was shut down.")


def test_a_headline_with_a_mismatch_is_a_sentence_that_names_it():
    effect, _, cause = list_incidents("beside-cman")[0]["title"]["text"].partition(" because ")
    assert "beta" in effect
    assert cause == "the nodes were running different cluster stacks."
    assert "because the nodes use different plugin settings" in list_incidents("no-service-block")[0]["title"]["text"]


def test_a_refused_pacemakerd_does_not_undo_the_startup_by_the_plugin():
    report = load_report("pacemakerd-beside-v0")
    assert [one["outcome"] for one in report["sequences"]] == ["complete", "complete"]
    assert "ORD110" in {one["code"] for one in report["findings"]}


def test_a_node_that_failed_before_it_joined_has_a_lane():
    assert [lane["name"] for lane in list_incidents("fork-failed")[0]["picture"]["lanes"]] == ["node1", "node2"]


def test_daemons_that_find_no_plugin_are_part_of_that_fault():
    assert "Cannot sign in" not in str(load_report("not-installed")["postmortem"]["not_covered"])


def test_two_nodes_with_the_wrong_votes_are_told_to_correct_the_votes():
    assert 'expected_votes="1"' in list_incidents("cman-two-votes")[0]["actions"][0]


def test_brief_outages_before_a_lasting_one_are_not_of_unknown_length():
    span = sample_report(SAMPLES / "bundles/corosync3-healthy.tar.gz")["postmortem"]["span"]
    assert format_total(span["downtime"][0]["other"]) == "3 times, still down"
