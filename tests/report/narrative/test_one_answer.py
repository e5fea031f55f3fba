"""Headline, main cause, result and "is it a paste" are decided once, so all views tell the same."""

import html
import re

import pytest

from pcmklog import pipeline
from pcmklog.analyze import analyze
from pcmklog.cli.fleet.causes import build_tables_and_report
from pcmklog.cli.watch.analysis import describe_incident
from pcmklog.report import facts, render, use_report_zone
from pcmklog.report.data.postmortem.overview import build_overview
from pcmklog.report.data.result import TOO_FEW_LINES, WITHOUT_LOGS, decide_result
from pcmklog.report.data.verdict import complete_verdict, write_verdict
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.plain import PlainNarrative
from pcmklog.report.narrative.types import ALL_CLEAR
from tests.support.documents import fold, read_narrative
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once, sample_report

WHOLE = {"bundle": {"is_excerpt": False}, "nodes": [{"name": "n1"}], "sources": [{"role": "log", "classified": 9}]}
WARNED = WHOLE | {"findings": [{"id": "f1", "severity": "warning"}]}
LINK_DOWN = WARNED | {"findings": [row | {"variant": "left-down"} for row in WARNED["findings"]]}
UNFINISHED = [{"actions": ["End the standby."], "deviations": ["n1 is in standby"]}]


def read_views(report):
    texts = {view: render(report, view) for view in ("text", "md", "postmortem")}
    section = render(report, "html").partition('<section id="verdict"')[2].partition("</section>")[0]
    texts |= {"html": html.unescape(re.sub(r"<[^>]*>", "", section)), "verdict": report["verdict"]["summary"]}
    return {view: fold(text) for view, text in texts.items()}


@pytest.mark.slow
@pytest.mark.parametrize("name", ["corosync3-missing-certificate", "corosync3-killed-and-fenced", "cman-leave-refused"])
def test_all_views_have_one_headline_and_cause(name):
    done = pipeline.explain(examine_once(next((SAMPLES / "bundles").glob(f"{name}.*"))))
    tables, report = build_tables_and_report(done)
    headline = report["postmortem"]["incidents"][0]["title"]["text"]
    documents = read_views(report)
    views = {"verdict": documents.pop("verdict")}
    views |= {"json": report["incidents"][0]["title"], "fleet": tables["incidents"][0]["title"]}
    case = IncidentContext(done.store, done.reports[0])
    with use_report_zone(report):
        views["watch"] = describe_incident(case)["title"]
        (row,) = build_overview([PlainNarrative(case)] * 2)
    assert [view for view, text in views.items() if headline.rstrip(".") not in text] == []
    title = fold(read_narrative(report, "title"))
    assert [view for view, text in documents.items() if title not in text] == []
    if name == "corosync3-missing-certificate":
        assert headline.endswith(f"because {row['brief_cause']}.")
        assert title.endswith(f"because {row['brief_cause']}")


@pytest.mark.slow
def test_unfinished_work_is_the_result_of_all_views_and_has_their_step():
    report = sample_report(SAMPLES / "settings/promoted-node-max.tar.xz")
    for view, text in read_views(report).items():
        assert (report["postmortem"]["result"] in text, f"{ALL_CLEAR}." in text) == (True, False), view
    assert report["verdict"]["next"] == report["postmortem"]["actions"][0]


@pytest.mark.slow
def test_a_paste_gets_no_all_clear_however_long_its_configuration_is(tmp_path):
    line = "Nov  2 10:00:00 n1 corosync[60]:   [MAIN  ] Completed service synchronization, ready to provide service.\n"
    (tmp_path / "messages").write_text(line)
    (tmp_path / "corosync.conf").write_text("totem {\n  version: 2\n}\n" + "# a comment\n" * 70)
    report = analyze([tmp_path], jobs=1)
    assert facts.is_excerpt(report)
    for view, text in read_views(report).items():
        assert (TOO_FEW_LINES in text, ALL_CLEAR in text) == (True, False), view


@pytest.mark.parametrize(
    ("report", "work", "text", "mood"),
    [
        (WHOLE, [], ALL_CLEAR, "healthy"),
        (WHOLE | {"bundle": {"is_excerpt": True}}, [], TOO_FEW_LINES, "healthy"),
        (WHOLE | {"sources": [{"role": "status"}]}, [], WITHOUT_LOGS, "healthy"),
        (WHOLE, UNFINISHED, f"{ALL_CLEAR}, but n1 is in standby", "warned"),
        (WARNED, [], "No serious fault found: 1 warning", "warned"),
        (LINK_DOWN, [], "A cluster link is down: 1 warning", "warned"),
        (WARNED, UNFINISHED, f"{ALL_CLEAR}, but n1 is in standby: 1 warning", "warned"),
        (WARNED | {"incidents": [{"services": [{}]}]}, [], "A service was interrupted: 1 warning", "warned"),
    ],
)
def test_only_whole_logs_without_an_outage_or_open_work_get_an_all_clear(report, work, text, mood):
    assert decide_result(report, work)[:2] == (text, mood)


def test_the_verdict_has_what_was_checked_or_what_a_command_answered():
    checked = WHOLE | {"invariants": [{"status": "holds"}, {"status": "not checkable"}]}
    status = WHOLE | {"sources": [{"role": "status"}], "findings": [{"severity": "info", "title": "n1 was offline."}]}
    for report, opening in ((checked, "1 of 2 consistency checks"), (status, "n1 was offline.")):
        verdict = complete_verdict(write_verdict((), (), report), report, decide_result(report))
        assert verdict.sentences[1].startswith(opening)
