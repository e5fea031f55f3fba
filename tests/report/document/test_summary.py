"""The summary in the terminal has the answer and the steps, and leaves the timeline to the reports."""

import copy

import pytest

from pcmklog.report import render, use_report_zone
from pcmklog.report.text import summary
from pcmklog.words import COMMAND
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

LATE_DATABASE = SAMPLES / "ordering/late-database.tar.xz"
FENCED = SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz"
PLUGIN = SAMPLES / "bundles/plugin-v0-with-v1.tar.bz2"
TRIO = SAMPLES / "trials/trio/trio-logs.tar.xz"


def summarize(report, width=100):
    with use_report_zone(report):
        return summary.render_summary(report, width)


def fold(text):
    return " ".join(text.replace("\\\n", " ").replace("`", "").split())


def list_incidents(report):
    return [*report["postmortem"]["incidents"], *report["postmortem"]["other_incidents"]]


def list_commands(incident):
    commands = (command for step in incident["actions"] for command in COMMAND.findall(step))
    return {fold(command) for command in commands if "<bundle>" not in command}


@pytest.mark.parametrize("bundle", [LATE_DATABASE, FENCED, PLUGIN], ids=lambda path: path.name)
def test_the_summary_has_every_command_but_only_the_text_report_has_the_timeline(bundle):
    report = sample_report(bundle)
    printed = summarize(report)
    assert [command for command in list_commands(list_incidents(report)[0]) if command not in fold(printed)] == []
    assert "\nNow: " in printed
    assert "Timeline" not in printed.splitlines()
    assert "Timeline" in render(report, "text").splitlines()
    assert "pcmklog timeline" in printed


def test_several_incidents_are_listed_in_order_of_time_and_only_one_is_described():
    report = sample_report(TRIO)
    lines = summarize(report, width=400).splitlines()
    first_row = lines.index(f"The 12 most urgent of {len(report['incidents'])} incidents") + 1
    by_time = [row["id"] for row in sorted(report["incidents"][:12], key=lambda row: row["began"])]
    assert [line.split()[0] for line in lines[first_row : first_row + len(by_time)]] == by_time
    assert sum(line.startswith("Impact: ") for line in lines) == 1


@pytest.mark.parametrize(
    ("is_open", "is_established", "is_printed"), [(False, False, False), (True, False, True), (False, True, True)]
)
def test_another_incident_has_steps_only_if_it_continues_or_has_a_cause(is_open, is_established, is_printed):
    report = copy.deepcopy(sample_report(TRIO))
    other = next(incident for incident in list_incidents(report) if incident["number"] == 2)
    other["now"] = other["actions"] = ["Call the storage team."]
    other["narrative"]["is_established"] = is_established
    next(row for row in report["incidents"] if row["id"] == other["id"])["open"] = is_open
    assert ("Call the storage team." in summarize(report)) is is_printed


def test_a_finding_of_a_users_rule_is_shown_with_its_title_and_advice_although_it_only_joins_an_incident():
    report = copy.deepcopy(sample_report(LATE_DATABASE))
    finding = {"id": "f9", "code": "SIT001", "title": "The licence has expired.", "advice": "Renew the licence."}
    report["findings"].append(report["findings"][0] | finding | {"advice_left": finding["advice"]})
    report["incidents"][0]["findings"].append("f9")
    report["rules"]["SIT001"] = {"name": "licence", "what": "", "why": "", "remedy": "", "origin": "user"}
    assert "The licence has expired. [f9 SIT001] Renew the licence." in fold(summarize(report))
    assert "Findings of your own rules" not in summarize(sample_report(LATE_DATABASE))


def add_users_finding(report, finding_id, title, advice):
    finding = {"id": finding_id, "code": "SIT001", "title": title, "advice": advice, "advice_left": advice}
    report["findings"].append(report["findings"][0] | finding)
    report["rules"]["SIT001"] = {"name": "site", "what": "", "why": "", "remedy": "", "origin": "user"}


def test_the_later_steps_of_a_users_rule_are_shown_although_its_finding_leads_the_incident():
    report = copy.deepcopy(sample_report(LATE_DATABASE))
    add_users_finding(report, "f99", "The node was cut off.", "1. Open a ticket.\n2. Attach the counters.")
    report["incidents"][0]["findings"].append("f99")
    report["incidents"][0]["headline"] = "f99"
    list_incidents(report)[0].update(steps_of="f99", now=["Open a ticket."], actions=["Open a ticket."])
    assert "Attach the counters." in summarize(report)


@pytest.mark.parametrize(("of_shown", "of_other"), [("f98", "f99"), ("f99", "f98")])
def test_the_finding_of_a_users_rule_is_taken_from_the_incident_whose_details_are_shown(of_shown, of_other):
    report = copy.deepcopy(sample_report(TRIO))
    for finding_id in ("f98", "f99"):
        add_users_finding(report, finding_id, "The node was cut off.", "Open a ticket.")
    report["incidents"][0]["findings"].append(of_shown)
    report["incidents"][1]["findings"].append(of_other)
    printed = fold(summarize(report))
    assert f"The details below are for {report['incidents'][0]['id']}." in printed
    assert f"[{of_shown} SIT001] The rule matched twice." in printed


def test_a_stop_that_is_no_planned_work_is_shown_with_the_changes_before_it():
    report = copy.deepcopy(sample_report(SAMPLES / "lab/healthy/drbd_nfs_2_move/files-logs.tar.xz"))
    report["postmortem"]["planned"][0]["is_move"] = False
    printed = summarize(report)
    assert "cli-prefer-files" in printed.partition("Last changes before the interruption")[2]
    assert "nothing has to be done" not in printed


@pytest.mark.parametrize("doubt", ["restart", "no request", "removed service", "unusual setting"])
def test_an_interruption_that_the_operator_may_not_have_wanted_gets_no_all_clear(doubt):
    report = copy.deepcopy(sample_report(*(SAMPLES / "lab/healthy/drbd_nfs_4_standby").glob("*.tar*")))
    assert "nothing has to be done" in summarize(report)
    postmortem = report["postmortem"]
    entry = postmortem["planned"][0]
    if doubt == "restart":
        entry.update(is_of_work=False, is_move=False)
    elif doubt == "no request":
        postmortem["narrative"]["requests"] = []
    elif doubt == "removed service":
        postmortem["summary"] = [entry]
    else:
        postmortem["reactions"] = [entry | {"brief": "The start was delayed by 45 s."}]
    assert "nothing has to be done" not in summarize(report)
