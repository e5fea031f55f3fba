"""The post-mortem: what each part says, that every view says it once and whole, and its picture."""

import re
from dataclasses import replace
from html import unescape

import pytest

from pcmklog import report as reports
from pcmklog.analyze import build_report
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import NoPlace, ProgramLogged, RuleStates
from pcmklog.incidents.findings.tables import load_lessons
from pcmklog.model import Evidence
from pcmklog.report import facts
from pcmklog.report.data.result import decide_result
from pcmklog.report.text import full_text as text
from pcmklog.state.placement.reasons import Reason
from tests.support.documents import fold, read_narrative
from tests.support.paths import ROOT
from tests.support.report_samples import at, finding, healthy, rich
from tests.support.report_shape import finish
from tests.support.reports import examine_once, sample_report

BUNDLES = ROOT / "sample_logs/bundles"
DEMO = BUNDLES / "corosync3-missing-certificate.tar.xz"
FENCED = BUNDLES / "corosync3-killed-and-fenced.tar.gz"
AT = 1795329997.0  # 06:46:37 in the reports made by hand


def first_screen(report, fmt):
    """Return the words of a view, without markup and line breaks; of the page those of the post-mortem."""
    said = reports.render(report, fmt)
    if fmt == "html":
        said = said.partition('<section id="verdict"')[2].partition("</section>")[0]
        said = unescape(re.sub(r'(?s)<(svg|template).*?</\1>|<span class="folders">.*?</span>|<[^>]*>', "", said))
    return " ".join(said.partition("# Details")[0].replace("\\", "").split())


def build_postmortem(report, **claims):
    """Return the post-mortem of a report made by hand, with the claims of diagnoses by incident."""
    return finish(report, {name: Diagnosis(own) for name, own in claims.items()})["postmortem"]


def texts(entries):
    return [entry["text"] for entry in entries]


def test_the_demo_has_impact_trigger_cause_and_fix():
    postmortem = sample_report(DEMO)["postmortem"]
    (incident,) = postmortem["incidents"]
    assert incident["title"]["text"] == "shop is down because /etc/ssl/shop/shop-2027.pem was not found on web2."
    assert incident["failure"][0]["text"] == "shop-web could not be started on web2 at 19:23:05."
    assert incident["impact"][0]["text"].startswith("Resource group shop went down on 2026-12-25 at 19:22:58 UTC")
    assert incident["trigger"][0]["quote"] == "crm node standby web1"
    (cause,) = incident["cause"]
    assert cause["text"] == "At 19:23:02, nginx on web2 logged this message:"
    assert "shop-2027.pem" in cause["quote"]
    way_back, _, repair = "\n".join(incident["actions"]).partition("`crm node online web1`\n")
    assert way_back.startswith("The quickest way to recover is to let shop return to web1")
    assert repair.startswith("First confirm that /etc/ssl/shop/shop-2027.pem is missing on web2")
    assert repair.index("Restore") < repair.index("`crm resource cleanup shop-web`")
    assert incident["prevention"] == []
    assert "Not known" not in str(postmortem)


@pytest.mark.parametrize("fmt", ["html", "md"])
@pytest.mark.parametrize("bundle", [DEMO, FENCED], ids=["demo", "fenced"])
def test_every_view_has_each_sentence_once(bundle, fmt):
    report = sample_report(bundle)
    (incident,) = report["postmortem"]["incidents"]
    incident = incident | {"timeline": []}  # which repeats the findings in order of time
    said = first_screen(report | {"postmortem": report["postmortem"] | {"incidents": [incident]}}, fmt)
    said = said.replace("`", "")
    keys = "impact", "cause_sentences", "factors", "final_state", "risks"
    parts = [read_narrative(report, key, repeats_date=False) for key in keys]
    sentences = [*map(fold, filter(None, (*parts, *incident["prevention"])))]
    assert {sentence: said.count(sentence) for sentence in sentences} == dict.fromkeys(sentences, 1)
    assert not re.search(r"option \d|confidence", said)


def test_the_markdown_report_has_its_details_below_the_incidents():
    assert re.search(
        r"(?s)\n\*\*Impact:.*\n## What to do\n.*\n# Details\n", reports.render(sample_report(FENCED), "md")
    )


def test_a_node_that_has_not_rejoined_gets_a_state_and_an_action():
    (incident,) = sample_report(FENCED)["postmortem"]["incidents"]
    assert "pcmk-3 has booted but has not rejoined the cluster." in incident["state"][0]["text"]
    assert incident["now"][-1].startswith("Start the cluster on pcmk-3")
    assert incident["now"][-1].endswith("`systemctl start corosync pacemaker`")


def with_failed_fencing():
    report = rich()
    title = "Fencing of pcmk-2 failed at 06:46:40 (7 times): Unable to connect; it succeeded at 06:46:44."
    failed = finding(9, "FEN602", "critical", "pcmk-2", "06:46:40.000", title, advice="1. Check the device.")
    failed["quote"] = "Unable to connect"
    report["findings"].append(failed)
    report["incidents"][0]["findings"].append("f9")
    return report, failed


def test_failed_fencing_makes_it_worse_and_has_its_own_action():
    report, failed = with_failed_fencing()
    incident = build_postmortem(report)["incidents"][0]
    assert texts(incident["worse"]) == [failed["title"]]
    assert re.fullmatch(r"As long as fencing fails, .* Check the device\.", incident["actions"][1])
    assert "2. As long as fencing fails" in text.render(finish(report))


def test_a_statement_and_a_finding_with_the_same_line_are_one_entry():
    report, failed = with_failed_fencing()
    claim = RuleStates(
        role="worse", text="7 attempts failed", **cite("logged", Evidence(**failed["evidence"][0]), AT + 3)
    )
    incident = build_postmortem(report, i1=(claim,))["incidents"][0]
    assert texts(incident["worse"]) == ['7 attempts failed. The error was "Unable to connect".']
    assert "f9" not in [entry["finding"] for entry in incident["related"]]


def test_a_root_that_did_not_lead_to_the_headline_is_not_called_its_cause():
    report = rich()
    assert build_postmortem(report)["incidents"][0]["cause"][0]["text"].startswith("Corosync was stopped")
    next(row for row in report["findings"] if row["id"] == "f4")["caused_by"] = []
    incident = build_postmortem(report)["incidents"][0]
    assert (incident["cause"], texts(incident["nearby"])) == ([], ["Corosync was stopped while Pacemaker still ran."])


@pytest.mark.parametrize("width", [40, 80])
def test_the_summary_wraps_a_long_title_and_cuts_no_sentence(width):
    report = rich()
    title = f"pcmk-2 was fenced, {'and more was said, ' * 40}at last."
    next(row for row in report["findings"] if row["id"] == "f4")["title"] = title
    report["bundle"]["name"] = "a-very-long-name-of-a-bundle-" * 3
    said = text.render(finish(report), width=width)
    assert title in fold(said)
    assert "UTC" in said.partition("Impact")[0]
    assert "…" not in said


def test_the_local_time_is_that_of_the_end_of_a_fencing():
    """A fencing is dated by its request, and its title names the end."""
    report = rich()
    fenced = next(row for row in report["findings"] if row["id"] == "f4")
    fenced |= {"at": at("06:46:42.000"), "until": at("06:46:44.000"), "local": "2026-11-22T07:46:42.000+01:00"}
    assert build_postmortem(report)["incidents"][0]["title"]["local_time"] == "07:46:44"


@pytest.mark.parametrize("fmt", ["html", "md", "text"])
def test_a_healthy_bundle_says_what_the_logs_do_not_cover_and_promises_nothing(fmt):
    said = first_screen(healthy(), fmt)
    assert "Anything before 2026-11-22 06:00:00 or after 06:59:00 UTC." in said
    assert "Nothing has to be done" not in said


def test_a_healthy_post_mortem_has_only_the_limits_of_this_bundle():
    said = fold(first_screen(healthy(), "postmortem"))
    assert "There is no system log from pcmk-1, pcmk-2 and pcmk-3" in said
    assert not re.search("Anything before|Nothing has to be done", said)


def test_a_warning_beside_unexplained_errors_is_not_headed_no_known_fault():
    report = healthy() | {"open_lines": [{"count": 8, "evidence": {"file": "pcmk-1/messages", "line": 3}}]}
    assert decide_result(report).text == "No known fault found: 8 errors not recognised"
    report["findings"] = [finding(1, "ORD102", "warning", "pcmk-1", "06:10:00.000", "It refused to stop.")]
    assert decide_result(report).text == "Warnings found: 1 warning, 8 errors not recognised"


def test_a_bundle_in_which_nothing_could_be_checked_gets_no_all_clear():
    assert decide_result({"sources": [{"role": "config"}], "settings": [{"file": "packages"}]}).text.startswith(
        "No result"
    )


def test_an_assumed_year_is_named():
    report = healthy()
    assert build_postmortem(report)["assumed"] == ""
    report["nodes"][0]["clock"] = {"year_assumed": True}
    assert "2026 is assumed" in first_screen(finish(report), "text")


def test_the_picture_has_the_outage_the_lost_node_and_the_numbers_of_the_text():
    report = sample_report(FENCED)
    (incident,) = report["postmortem"]["incidents"]
    picture, outage = incident["picture"], report["impact"][0]
    lanes = {lane["name"]: lane["bars"] for lane in picture["lanes"]}
    down = [(bar["since"], bar["until"]) for bar in lanes[outage["service"]] if bar["state"] == "down"]
    assert down == [(outage["down"], outage["up"])]
    first, *_, fenced, last = ((bar["state"], bar["text"]) for bar in lanes["pcmk-3"])
    assert first == ("well", "Member with quorum")
    assert (fenced, last) == (("down", "Fenced by pcmk-1"), ("down", "Not rejoined"))
    assert {bar["state"] for bar in lanes["pcmk-1"]} == {"well"}
    marks = {mark["number"]: mark["at"][:19] for mark in picture["marks"]}
    assert marks[incident["title"]["mark"]] == "2026-11-22T07:00:11"
    assert marks[incident["cause"][0]["mark"]] == "2026-11-22T07:00:00"


def test_lessons_are_about_reasons_that_exist():
    lessons = load_lessons()
    reasons = (ROOT / "pcmklog/incidents/failures/reasons.toml").read_text()
    assert [name for name in lessons["reason"] if f'name = "{name}"' not in reasons] == []


def test_without_an_outage_the_impact_claims_none():
    """The explanation of a rule says what such a fault usually does, not what this one did."""
    report = rich()
    impact = [texts(incident["impact"]) for incident in build_postmortem(report)["incidents"]]
    assert impact[1] == ["The logs show no service outage from this fault."]
    report["services"] = []
    assert texts(build_postmortem(report)["incidents"][1]["impact"]) == [
        "No resource operation was found in the logs, so it is not known whether any service was down."
    ]


def test_the_last_line_of_a_silent_node_is_not_quoted_as_the_cause():
    report = rich()
    report["incidents"][0]["root"] = "f5"
    next(row for row in report["findings"] if row["id"] == "f4")["caused_by"] = ["f5"]
    lost = next(row for row in report["findings"] if row["code"] == "ORD109")
    lost["caused_by"] = []
    lost["evidence"].append({"node": "pcmk-1", "file": "pcmk-1/syslog", "line": 7, "text": "Members left: 2"})
    assert texts(build_postmortem(report)["incidents"][0]["cause"][0]["lines"]) == ["Members left: 2"]


def test_what_kept_a_service_down_follows_what_took_it_down_and_is_said_once():
    report = rich()
    report["findings"].append(finding(9, "RSC810", "error", None, "06:46:45.000", "vip could not run on any node."))
    reason = Reason("ban", "vip", None, ("c",), "the constraint c bans vip")
    ban = NoPlace(role="cause", reason=reason, **cite("inferred", None))
    report["incidents"][0]["findings"] = ["f1", "f3", "f4", "f9"]
    incidents = build_postmortem(report, i1=(ban,))["incidents"]
    assert texts(incidents[0]["cause"]) == [
        "Corosync was stopped while Pacemaker still ran.",
        "The constraint c bans vip.",
    ]
    assert "no node" not in str(incidents)


def test_a_quote_keeps_the_word_by_which_a_secret_is_recognised():
    report = rich()
    line = Evidence("pcmk-2", "app.log", 1, "06:46:37 password: Winter25 was refused")
    support = cite("inferred", line, AT, "pcmk-2")
    cause = ProgramLogged(role="cause", program="password", quote="Winter25 was refused", **support)
    (entry,) = build_postmortem(report, i2=(cause,))["incidents"][1]["cause"]
    assert (entry["text"], entry["quote"]) == (
        "At 06:46:37, pcmk-2 logged this message:",
        "password: Winter25 was refused",
    )


@pytest.mark.slow
def test_an_outage_that_was_over_before_the_fault_is_not_told_as_its_impact():
    done = examine_once(FENCED)
    (whole,) = done.incidents
    first, *others = whole.outages
    earlier = first._replace(**{key: getattr(first, key) - 60 for key in ("began", "earliest", "latest", "ended")})
    report = build_report(done._replace(incidents=[replace(whole, outages=(earlier, *others))]), page=False)
    (incident,) = report["postmortem"]["incidents"]
    main, _, earlier = incident["impact"][0]["text"].partition("Before this fault, ")
    assert (first.resource in main, earlier.startswith(f"{first.resource} was also down")) == (False, True)


def test_a_startup_that_the_log_does_not_finish_is_not_without_problems():
    report = healthy()
    report["sequences"][0]["outcome"] = "cut off"
    assert "2 without problems, 1 not finished when the log ends" in " ".join(facts.describe_coverage(report))


@pytest.mark.parametrize("fmt", ["html", "md"])
def test_the_fix_stands_between_the_actions_and_the_prevention(fmt):
    report = finish(with_failed_fencing()[0])
    assert "Replace the cable" not in first_screen(report, fmt)
    report["postmortem"]["incidents"][0]["fix"] = ["Replace the cable."]
    order = "What to do.*As long as fencing fails.*Replace the cable"
    report["postmortem"]["incidents"][0]["prevention"] = ["Add a second link."]
    assert re.search(f"{order}.*Add a second link", fold(first_screen(report, fmt)))
