"""A storm of faults limits the work and the text for each finding and incident, but loses none of them."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.incidents import storm
from pcmklog.incidents.comparisons import collect
from pcmklog.report import render
from pcmklog.state.hazards import MAX_SEPARATE_UNFENCED
from tests.support.generated_incidents import HOUR_S, Cluster
from tests.support.logs import bundle
from tests.support.plan_invariants import list_plan_faults
from tests.support.reports import list_missing_citations

RESOURCES = ("web", "db", "mail", "queue")
DETAILED, PAGE_LINES = 5, 30
NOTICE = "findings, so this report limits their details"


@pytest.fixture(scope="module")
def logs(tmp_path_factory):
    """Return a bundle with four incidents.  Each has an unusual line, a failed monitor and a failed start."""
    cluster = Cluster(["a", "b"])
    for number, resource in enumerate(RESOURCES, 1):
        at = number * 2 * HOUR_S
        cluster.log(at - 2, "a", f"{resource}d", f"error: cannot write to the spool of {resource}")
        cluster.operate(30, "a", "start", resource)
        cluster.fail(at, "a", resource, 10 * number, "b")
        cluster.operate(at + 4, "a", "start", resource, "error")
        cluster.log(at + 60, "a", "pacemaker-controld", " notice: State transition S_TRANSITION_ENGINE -> S_IDLE")
    return bundle(tmp_path_factory.mktemp("storm"), cluster.write_files())


def analyze_as_storm(logs, **options):
    """Return the report under small limits, and the ids of the incidents for which the logs were searched."""
    searched, focus_on_incident = set(), collect.focus_on_incident

    def record(store, incident, *others):
        searched.add(incident.id)
        return focus_on_incident(store, incident, *others)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(storm, "MAX_FINDINGS", 1)
        patch.setattr(storm, "DETAILED_FINDINGS", DETAILED)
        patch.setattr(storm, "PAGE_LINES", PAGE_LINES)
        patch.setattr(collect, "focus_on_incident", record)
        report = analyze([logs], page=True, **options)
        return report, searched, {fmt: render(report, fmt) for fmt in ("text", "html", "postmortem")}


@pytest.fixture(scope="module")
def full(logs):
    return analyze([logs], page=True)


@pytest.fixture(scope="module")
def limited(logs):
    return analyze_as_storm(logs)


def find_account(report, name):
    postmortem = report["postmortem"]
    return next(one for one in (*postmortem["incidents"], *postmortem["other_incidents"]) if one["id"] == name)


def test_only_several_incidents_with_many_findings_are_a_storm():
    half = range(storm.MAX_FINDINGS // 2)
    assert not storm.is_storm([half, half])
    assert storm.is_storm([half, half, ["f1"]])
    assert not storm.is_storm([range(10 * storm.MAX_FINDINGS)])


def test_the_logs_are_searched_only_for_the_leading_incident(full, limited):
    report, searched, _ = limited
    assert len(full["leads"]) == len(RESOURCES)
    assert searched == {"i1"}
    assert find_account(report, "i1") == find_account(full, "i1")
    assert not any(incident["diagnosis"]["searched"] for incident in report["incidents"][1:])


def test_the_findings_the_timeline_and_the_totals_stay_complete(full, limited):
    def list_facts(report):
        findings = [(row["id"], row["title"], row["evidence"]) for row in report["findings"]]
        incidents = [(row["id"], row["findings"]) for row in report["incidents"]]
        return findings, incidents, report["tabs"]["events"], report["marks"], report["postmortem"]["narrative"]

    assert list_facts(limited[0]) == list_facts(full)


def test_the_incidents_share_the_findings_with_details(full, limited):
    report = limited[0]
    detailed = {name for name, excerpts in report["context"].items() if excerpts}
    assert len(detailed) == DETAILED < len(report["findings"])
    assert all(detailed.intersection(incident["findings"]) for incident in report["incidents"])
    for row, whole in zip(report["findings"], full["findings"], strict=True):
        if row["id"] in detailed:
            assert row == whole
        else:
            assert row["advice"].endswith(f"`pcmklog whois <bundle> {row['id']}`.")
            assert "advice_left" not in row


def test_the_page_has_fewer_lines_but_all_that_it_cites(full, limited):
    report, _, views = limited
    assert len(report["raw_lines"]["texts"]) == PAGE_LINES < len(full["raw_lines"]["texts"])
    assert list_missing_citations(views["html"]) == []


def test_only_a_report_on_a_storm_mentions_the_limit(full, limited):
    assert all(NOTICE in " ".join(view.split()) for view in limited[2].values())
    assert NOTICE not in str(full["postmortem"])


def test_a_single_incident_of_a_storm_gets_its_full_account(logs, full):
    report, searched, views = analyze_as_storm(logs, incident="i3")
    assert searched == {"i3"}
    assert find_account(report, "i3")["leads"] == find_account(full, "i3")["leads"] != {}
    assert all(report["context"].values())
    assert NOTICE not in views["postmortem"]


@pytest.mark.parametrize(("count", "warnings"), [(MAX_SEPARATE_UNFENCED, MAX_SEPARATE_UNFENCED), (14, 1)])
def test_many_unfenced_nodes_share_one_warning_that_lists_them_all(tmp_path, count, warnings):
    lost = [f"blade{number:02}" for number in range(count)]
    cluster = Cluster(["dc", *lost])
    cluster.form_membership(100, ["dc"])
    for node in lost:
        reason = "peer is no longer part of the cluster"
        cluster.log(101, "dc", "pacemaker-schedulerd", f" warning: Cluster node {node} will be fenced: {reason}")
        result = f"Operation 'reboot' targeting {node} by dc for pacemaker-controld.118@dc: Error occurred"
        cluster.log(105, "dc", "pacemaker-fenced", f" error: {result}")
    report = analyze([bundle(tmp_path, cluster.write_files())], page=False, stories=False)
    steps = [step for step in find_account(report, "i1")["actions"] if "may still use shared data" in step]
    assert len(steps) == warnings
    assert all(node in " ".join(steps) for node in lost)
    assert max(row["advice"].count("may still use shared data") for row in report["findings"]) == warnings
    assert list_plan_faults(report) == []
