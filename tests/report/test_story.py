"""The timeline of an incident and the table of incidents: in each view, and on the command line."""

import json
import re
from dataclasses import replace

import pytest
from markdown_it import MarkdownIt

from pcmklog import pipeline
from pcmklog.analyze import build_report
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import Found, NothingStandsOut
from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.report import render
from pcmklog.report.data.postmortem.overview import MAX_ROWS, build_overview
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.plain import PlainNarrative
from pcmklog.state.disruptions import Recovery
from pcmklog.state.fact import UNKNOWN, Fact
from tests.support.diagnosis import BOUND, CIB, line, report_of, start
from tests.support.paths import ROOT
from tests.support.reports import examine_once, sample_report

FENCED = ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"
FAULT = 1200
HIDDEN = "Winter25xyzzy"
MARKUP = "<b>x</b> | [a](b) `c` \x1b[2J"
SUDO = "sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/"


@pytest.fixture(scope="module")
def bundle(tmp_path_factory):
    """Two starts that fail for one reason, and a later failure; other things happen before the starts."""
    folder = tmp_path_factory.mktemp("story") / "logs"
    failed = "pacemaker-controld[117]:  notice: Result of monitor operation for vip on n2: not running"
    lines = [
        *(line(second, f"ntpd[3]: cannot reach server {second}") for second in range(0, 3000, 20)),
        *start(FAULT - 900, "error", BOUND),
        line(FAULT - 905, f"raidd[9]: error: battery {MARKUP} {'x' * 235} password={HIDDEN}"),
        *(line(at, "CRON[77]: (root) CMD (/opt/sweep)") for at in (FAULT - 600, FAULT - 30)),
        line(FAULT - 20, f"{SUDO}dbtool --password={HIDDEN} --host 10.9.8.7 flush"),
        line(FAULT - 5, f"raidd[9]: error: battery {MARKUP} {'x' * 235} password={HIDDEN}"),
        line(FAULT - 4, f"{SUDO}battery-reset {MARKUP} {'x' * 235} password={HIDDEN}"),
        *start(FAULT, "error", BOUND),
        line(FAULT + 1200, failed),
    ]
    (folder / "n2").mkdir(parents=True)
    (folder / "n2/messages").write_text("".join(sorted(lines, key=lambda text: text[:19])))
    (folder / "n2/cib.xml").write_text(CIB)
    return folder


@pytest.fixture(scope="module")
def done(bundle):
    return pipeline.explain(examine([bundle]))


@pytest.fixture(scope="module")
def report(done):
    return build_report(done, page=False)


def find_incident(report):
    """Return the incident before which the command was run."""
    return next(one for one in report["postmortem"]["incidents"] if "10:20:05" in str(one["timeline"]))


def test_what_is_only_of_that_time_is_a_lead_and_not_in_the_timeline(report):
    incident = find_incident(report)
    timeline = incident["timeline"]
    assert [(one["number"], one["kind"], one["linked"]) for one in timeline] == [(1, "cause", True), (2, "fault", True)]
    assert all(one["node"] == "n2" and re.fullmatch(r"n2/messages:\d+", one["source"]) for one in timeline)
    assert any("dbtool" in lead["text"] for lead in incident["leads"]["changed"])
    assert "dbtool" not in str(incident["narrative"]["cause_sentences"])


@pytest.mark.parametrize("fmt", ["html", "json"])
def test_secrets_are_hidden_and_foreign_text_stays_text(report, fmt):
    shown = render(report, fmt)
    assert "battery" in shown
    assert HIDDEN[:6] not in shown
    assert "\x1b" not in shown
    assert fmt == "json" or "<b>x" not in shown


def test_markdown_hides_the_secrets_of_a_quoted_error_and_keeps_it_text(tmp_path):
    error = f"{BOUND} {MARKUP} password={HIDDEN}"
    shown = render(report_of(tmp_path, *start(FAULT, "error", error)), "md")
    assert HIDDEN[:6] not in shown
    assert "\x1b" not in shown
    page = MarkdownIt().enable("table").render(shown)
    assert "<b>x" not in page
    assert "&lt;b&gt;x&lt;/b&gt; | [a](b) `c`" in page.partition("<pre>")[0]


def test_without_application_lines_only_the_evidence_is_left(done):
    report = build_report(done, page=False, application_lines=False)
    assert not re.search("sweep|dbtool|battery", str(report["postmortem"]))


@pytest.mark.slow
def test_redaction_replaces_names_in_the_leads(done):
    leads = str(find_incident(build_report(done, page=False, redact=StandIns()))["leads"])
    assert "dbtool" in leads
    assert "10.9.8.7" not in leads


def test_no_leads_are_sought_where_none_are_shown(done):
    incidents = build_report(done, page=False, stories=False)["postmortem"]["incidents"]
    assert not any(one["leads"] for one in incidents)


def test_the_timeline_goes_from_the_outage_to_the_recovery_and_replaces_the_related_events():
    report = sample_report(FENCED)
    (incident,) = report["postmortem"]["incidents"]
    kinds = [one["kind"] for one in incident["timeline"]]
    assert kinds.index("down") < kinds.index("up") < kinds.index("booted")
    assert [one["at"] for one in incident["timeline"]] == [row["at"] for row in incident["narrative"]["timeline"]]
    assert all(one["source"] for one in incident["timeline"])
    assert not any("Related events" in render(report, fmt) for fmt in ("html", "postmortem"))


def test_picture_text_and_timeline_have_the_same_numbers_and_findings_their_ids():
    report = sample_report(FENCED)
    (incident,) = report["postmortem"]["incidents"]
    by_number, page = {one["number"]: one for one in incident["timeline"]}, render(report, "html")
    assert all(by_number[mark["number"]]["at"] == mark["at"] for mark in incident["picture"]["marks"])
    assert incident["title"]["finding"] in by_number[incident["title"]["mark"]]["findings"]
    assert all(f'id="{target}"' in page for target in re.findall(r'class="mark" href="#([^"]+)"', page))


def test_the_table_of_incidents_is_in_order_of_time_with_repeats_in_one_row(report):
    repeated, other = report["postmortem"]["overview"]
    assert (len(repeated["ids"]), len(other["ids"])) == (2, 1)
    assert repeated["at"] < repeated["last_at"] < other["at"]
    assert "because an address or port was already in use" in repeated["cause"]
    assert repeated["state"] != "recovered"
    assert re.findall(r"(?m)^\| (i\d) \|", render(report, "md")) == ["i2", "i3", "i1"]
    assert sample_report(FENCED)["postmortem"]["overview"] == []


def list_overview_rows(done, reports):
    return build_overview([PlainNarrative(IncidentContext(done.store, report)) for report in reports])


@pytest.mark.parametrize(
    ("changes", "what", "state"),
    [
        ({}, "shop went down", "open"),
        ({"role": "promoted"}, "shop stopped running in the promoted role", "open"),
        ({"is_partial": True}, "shop failed to start on n2", "unknown"),
    ],
)
def test_the_table_does_not_call_a_service_down_of_which_instances_may_run(done, changes, what, state):
    first = next(one for one in done.reports if one.root.operation == "start")
    whole = next(one for report in done.reports for one in report.outages)
    outage = whole.outage._replace(resource="shop", source="n2", ended=None, **changes)
    incident = replace(first.incident, recovery=Recovery(Fact.no() if state == "open" else UNKNOWN), absences=())
    changed = replace(first, incident=incident, impact=(replace(whole, outage=outage, is_earlier=False),))
    (row,) = list_overview_rows(done, [changed] * 2)
    assert (row["what"], row["state"], row["is_down"]) == (what, state, state == "open")


@pytest.mark.slow
def test_the_table_does_not_give_the_name_of_a_rule_as_a_cause():
    done = pipeline.explain(examine_once(ROOT / "sample_logs/outages/three-silent-outages.tar.xz"))
    finding = next(finding for finding in done.findings if finding.variant == "in-maintenance")
    cause = Found(role="cause", finding=finding, **cite("logged", None))
    (row,) = list_overview_rows(done, [replace(done.reports[0], main_cause=cause)] * 2)
    assert "maintenance mode" in row["cause"]


def test_only_a_cause_that_was_sought_in_vain_is_called_not_found(done):
    failed = next(one for one in done.reports if one.root.operation == "monitor")
    searched = Diagnosis(nothing_found=NothingStandsOut(**cite("not in the logs", None)))
    words = [
        list_overview_rows(done, [replace(failed, main_cause=None, grade="failure", diagnosis=one)] * 2)[0]["cause"]
        for one in (searched, Diagnosis(), None)
    ]
    assert words == ["not found", "not determined", "not examined"]


def test_of_300_incidents_the_table_has_the_gravest_and_counts_the_rest(done):
    first = done.reports[0]
    different = [replace(first, cluster=f"c{number}") for number in range(300)]
    rows = list_overview_rows(done, different)
    assert [row["numbers"] for row in rows] == [[number + 1] for number in range(MAX_ROWS)]
    (repeats,) = list_overview_rows(done, [first] * 200)
    assert len(repeats["ids"]) == 200


@pytest.mark.slow
def test_the_command_prints_the_timeline_of_the_report_for_a_finding_or_an_incident(run, bundle, report):
    incident = find_incident(report)
    printed = run("timeline", bundle, incident["id"], "--story", "--format", "json")
    assert json.loads(printed.stdout)["timeline"] == incident["timeline"]
    text = run("timeline", bundle, incident["timeline"][-1]["findings"][0], "--story", "--width", "80").stdout
    assert re.search(r"^Other events at that time\n(?:.*\n)+? +10:19:40  n2 +ops ran: dbtool", text, re.MULTILINE)
    assert max(map(len, text.splitlines())) <= 80
    assert not re.search(f"{HIDDEN}|\x1b", text)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        (["f99"], "There is no incident with a finding f99: the bundle has i1 to i3."),
        (["i1", "--node", "n2"], "--story takes one finding or incident"),
        (["i1", "--format", "png"], "--story cannot be written as png"),
    ],
)
def test_the_command_refuses_what_it_cannot_show(run, bundle, words, sentence):
    refused = run("timeline", bundle, *words, "--story")
    assert (refused.returncode, refused.stdout) == (2, "")
    assert sentence in refused.stderr


@pytest.mark.slow
def test_a_stop_that_waited_for_dependent_services_keeps_the_command_that_requested_it():
    report = sample_report(ROOT / "sample_logs/outages/three-silent-outages.tar.xz")
    (stop,) = report["postmortem"]["other_stops"]
    assert "pcs resource disable report-ip" in stop["text"]
