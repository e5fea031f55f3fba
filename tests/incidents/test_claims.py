"""An incident is made of claims: no view reads a title, an advice or an edit, and none changes a quotation."""

import html
import json
import re
from dataclasses import replace

import pytest

from pcmklog import report as reports
from pcmklog.analyze import build_report, examine
from pcmklog.incidents.claims.base import LogSpan
from pcmklog.incidents.claims.observed import Observed
from pcmklog.incidents.findings.saved import load_saved_findings
from pcmklog.model import AdviceStep, Line
from pcmklog.query import timeline
from pcmklog.report.data.postmortem.types import PARTS
from pcmklog.state.config import changes
from pcmklog.state.config.changes import Change, Difference
from pcmklog.state.config.edit_wording import describe_edit
from pcmklog.timeline import Wanted
from tests.support.diagnosis import line, start
from tests.support.documents import fold
from tests.support.paths import ROOT
from tests.support.reports import examine_once, render_details, sample_report

SAMPLES = ROOT / "sample_logs"
BUNDLES = [
    SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz",
    SAMPLES / "bundles/corosync3-missing-certificate.tar.xz",
    *(SAMPLES / f"rules/{code}/bad" for code in ("FEN602", "FEN603", "RSC801", "RSC810", "QRM501", "LOG001")),
]
AWKWARD = "denied: 'root'@'localhost' from db1; on localhost ran: x at 01:02:03: the logs of n1"
REASON = f"Permission {AWKWARD}"
COMMAND = f"crm node standby n1 # {AWKWARD}"


def list_claims(report):
    """Return all that the post-mortem and the verdict conclude, without the words of findings."""
    postmortem = report["postmortem"]
    entries = [
        (part, entry | {"text": None} if entry["finding"] or part == "impact" else entry)
        for incident in postmortem["incidents"]
        for part in ("title", *PARTS)
        for entry in ([incident[part]] if part == "title" else incident.get(part, ()))
    ]
    steps = [[one[key] for key in ("actions", "steps_of", "prevention", "picture")] for one in postmortem["incidents"]]
    notes = [note["finding"] for note in (*postmortem["further_incidents"], *postmortem["notes"])]
    diagnoses = [incident["diagnosis"] for incident in report["incidents"]]
    return entries, steps, notes, diagnoses, [report[key] for key in ("impact", "present", "lacks")]


def read_view(report, fmt):
    text = render_details(report) if fmt == "text" else reports.render(report, fmt)
    if fmt == "html":
        text = html.unescape(
            re.sub(r"<[^>]*>", "", text.partition('<section id="verdict"')[2].partition("</section")[0])
        )
    return fold(text.replace("\u200b", ""))


@pytest.mark.slow
@pytest.mark.parametrize("bundle", BUNDLES, ids=lambda path: f"{path.parent.name}/{path.name}")
def test_other_titles_and_printed_advice_change_no_claim(bundle):
    done = examine([bundle])
    titles = {one.id: f"Words {one.id}: {AWKWARD}." for one in done.findings}
    others = [replace(one, title=titles[one.id], lead="", advice="1. Danger: `reboot`") for one in done.findings]
    before, after = (build_report(one, page=False) for one in (done, done._replace(findings=others)))
    assert list_claims(after) == list_claims(before)
    assert after["verdict"]["next"] == before["verdict"]["next"]
    for incident in after["incidents"][:1]:
        title = titles[incident["headline"]].removesuffix(".")
        assert title in incident["event"]
        assert title in read_view(after, "md")
        # These views prefer the rule's own sentence for an event, but a title that they print must be whole.
        views = {fmt: read_view(after, fmt) for fmt in ("text", "postmortem", "html")}
        views["verdict"] = after["verdict"]["summary"]
        opening = title.partition(":")[0]
        assert [fmt for fmt, text in views.items() if len(re.findall(rf"{opening}\b", text)) != text.count(title)] == []


@pytest.mark.slow
def test_other_titles_change_nothing_that_a_timeline_selects_by_name():
    done = examine_once(BUNDLES[1])
    failed = next(one for one in done.findings if one.resources)
    others = [replace(one, title=AWKWARD, explanation=AWKWARD) for one in done.findings]

    def select(findings, about):
        found = timeline.build_timeline(done.store, "", findings, Wanted(about=[about]))
        return [one.id for one in found.findings]

    for name in (failed.resources[0], failed.node.upper()):
        assert select(others, name) == select(done.findings, name)
        assert failed.id in select(others, name)
    assert select(others, "db1") == []


@pytest.mark.slow
def test_other_words_for_edits_change_no_claim_and_nothing_that_is_selected_by_name(tmp_path, monkeypatch):
    command = "/usr/sbin/crm resource param db set pgport 5433"
    before_stop = [
        f"07:19:59.000 node1 sudo[5]:      ops : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND={command}",
        "07:20:00.200 node1 pacemaker-schedulerd[9]:  notice: Actions: Restart    db    ( node1 )",
        "07:20:00.200 node1 pacemaker-schedulerd[9]:  notice: Calculated transition 7, saving inputs in pe-input-7.bz2",
    ]
    (tmp_path / "messages").write_text("".join(f"Nov 22 {text}\n" for text in before_stop))
    (tmp_path / "pacemaker.log").write_text((SAMPLES / "rules/CFG714/bad/pacemaker.log").read_text())

    def conclude():
        done = examine([tmp_path])
        shown = (timeline.build_timeline(done.store, "", [], Wanted(about=[one])) for one in ("db", "db1"))
        edits = [[entry.edits for entry in one.entries if entry.edits] for one in shown]
        report = build_report(done, page=False)
        return edits, [one["code"] for one in report["findings"]], list_claims(report)

    def reword(edit, nodes):
        return (one._replace(text=AWKWARD) for one in describe_edit(edit, nodes))

    edits, codes, claims = conclude()
    assert edits == [["resource db: pgport = 5433"], []]
    assert "CFG714" in codes
    assert "ops ran" in str(claims)
    monkeypatch.setattr(changes, "describe_edit", reword)
    assert conclude() == ([[AWKWARD], []], codes, claims)


@pytest.mark.slow
def test_a_timeline_has_the_whole_change_of_a_user_with_brackets_in_the_name(monkeypatch):
    done = examine_once(BUNDLES[0])
    at, proof = done.findings[0].at, Line(done.store.table("source")[0].id, 1)
    edits = (Difference(AWKWARD),)
    change = Change(at, "", "pcmk-1", "cibadmin", "ops (night)", "", by_hand=True, differences=edits, proof=proof)
    monkeypatch.setattr(timeline.entries, "read_changes", lambda _: [change])
    found = timeline.build_timeline(done.store, "", [], Wanted())
    assert f"configuration changed by ops (night): {AWKWARD}\n" in timeline.render(found, "text", width=300)


@pytest.fixture(scope="module")
def log(tmp_path_factory):
    """A start that fails after a command, among enough other lines to be no excerpt."""
    planned = "pacemaker-schedulerd[9]:  notice: Actions: Move       shop    ( n1 -> n2 )"
    calculated = "pacemaker-schedulerd[9]:  notice: Calculated transition 7, saving inputs in /p/pe-input-7.bz2"
    lines = [
        *(line(second, f"cron[{second}]: job ran") for second in range(0, 1990, 20)),
        line(1998, f"sudo[5]:      ops : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/usr/sbin/{COMMAND}"),
        line(1999, planned),
        line(1999, calculated),
        *start(2000, f"error ({AWKWARD})", f"shop[700]: {REASON}"),
    ]
    path = tmp_path_factory.mktemp("awkward") / "messages"
    path.write_text("".join(lines))
    return path


@pytest.mark.slow
def test_every_view_has_the_whole_quotations(log):
    done = examine([log])
    report = build_report(done, page=False)
    (incident,) = report["postmortem"]["incidents"]
    assert incident["title"]["text"] == "shop failed to start on n2 because access was denied."
    assert [entry["quote"] for entry in (*incident["trigger"], *incident["cause"])] == [COMMAND, REASON]
    assert report["findings"][0]["quote"] == AWKWARD
    views = {fmt: read_view(report, fmt) for fmt in ("text", "postmortem", "md", "html")}
    views["json"] = str([one["text"] for one in report["incidents"][0]["diagnosis"]["statements"]])
    views["sql"] = " ".join(row.text for row in done.store.rows("select text from diagnosis"))
    assert [name for name, text in views.items() if COMMAND not in text or REASON not in text] == []
    assert REASON in report["verdict"]["summary"]


def test_saved_steps_have_their_command_lines_and_load_without_them(log):
    done = examine([log])
    done.write_tables()
    steps = done.findings[0].steps
    assert any(step.command_lines for step in steps)
    for step in steps:
        assert re.findall(r"(?m)^ *`(.*)`$", step.text) == list(step.command_lines)
    assert load_saved_findings(done.store)[0].steps == steps
    done.store.execute("update finding set steps = ?", json.dumps([step[:4] for step in steps]))
    assert load_saved_findings(done.store)[0].steps == tuple(AdviceStep(*step[:4]) for step in steps)


@pytest.mark.slow
def test_a_watch_has_the_whole_quotation(run, log):
    printed = " ".join(run("watch", "-", input=log.read_text()).stdout.split())
    assert f'on n2 logged "Permission {AWKWARD}"' in printed


@pytest.mark.slow
@pytest.mark.parametrize("fmt", ["text", "csv", "json", "md"])
def test_a_timeline_has_the_whole_quotation(run, log, fmt):
    shown = run("timeline", log, "shop", "--raw", "--format", fmt, "--width", 600).stdout.replace("\\", "")
    assert f"error ({AWKWARD})" in shown
    assert fmt == "csv" or f"on n2 at 10:33:25: {AWKWARD}." in shown


def test_each_entry_of_a_post_mortem_says_how_well_it_is_known(log):
    (incident,) = build_report(examine([log]), page=False)["postmortem"]["incidents"]
    assert [entry["basis"] for entry in (incident["title"], *incident["cause"])] == ["logged", "inferred"]


def test_a_claim_needs_evidence_or_the_logs_that_were_searched():
    assert Observed(entry="NodeBooted", basis="logged", searched=LogSpan(("n1",))).evidence == ()
    with pytest.raises(ValueError, match="no evidence"):
        Observed(entry="NodeBooted", basis="logged")


@pytest.mark.slow
def test_beside_another_cluster_an_incident_has_the_same_claims_and_lines():
    def list_entries(*bundles):
        incidents = build_report(examine(bundles), page=False)["postmortem"]["incidents"]
        entries = (
            entry for incident in incidents for part in ("trigger", "cause", "worse") for entry in incident[part]
        )
        return {(entry["text"], *(line["text"] for line in entry["lines"])) for entry in entries}

    first, second = BUNDLES[0], SAMPLES / "rules/FEN603/bad"
    assert list_entries(first, second) == list_entries(first) | list_entries(second)


@pytest.mark.slow
@pytest.mark.parametrize("sample", ["QRM502/bad-ended-by-hand", "MEM406/bad-failed-to-receive", "FEN601/bad"])
def test_the_time_of_a_headline_is_the_one_that_its_account_names(sample):
    report = sample_report(SAMPLES / "rules" / sample)
    title = report["postmortem"]["incidents"][0]["title"]
    assert f"at {title['at'][11:19]}" in " ".join(report["incidents"][0]["brief"])
