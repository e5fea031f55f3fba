"""Every output gives an incident the title and the downtime of its narrative."""

import re

import pytest

from pcmklog import pipeline
from pcmklog.cli.fleet.causes import build_tables_and_report
from pcmklog.cli.fleet.rows import extract_rows
from pcmklog.cli.serve.tools import Tools
from pcmklog.cli.watch.analysis import describe_incident
from pcmklog.model import Evidence
from pcmklog.query.whois import build_incident_profile
from pcmklog.query.why.incident import describe_incident as explain_with_why
from pcmklog.report import use_report_zone
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.prose import cite, command, quote, spell
from tests.support.documents import fold, read_narrative, read_postmortem, read_summary
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once, sample_report

RESET = next((SAMPLES / "lab/nodes/silent_hardware_reset").glob("*.tar*"))
REFUSED_LOGIN = SAMPLES / "lab/fencing/old_fence_password/proxy-report.tar.bz2"
CERTIFICATE = SAMPLES / "bundles/corosync3-missing-certificate.tar.xz"
BUNDLES = [
    RESET,
    CERTIFICATE,
    SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz",
    SAMPLES / "bundles/cman-leave-refused.tar.gz",
    SAMPLES / "outages/three-silent-outages.tar.xz",
]


def list_sections(report):
    sections = (*report["postmortem"]["incidents"], *report["postmortem"]["other_incidents"])
    return sorted(sections, key=lambda section: section["number"])


def read_sql_titles(done):
    done.write_tables()
    return {row.id: row.title for row in done.store.rows("select id, title from incident")}


@pytest.mark.slow
@pytest.mark.parametrize("bundle", BUNDLES, ids=lambda path: path.name.partition(".")[0])
def test_every_output_has_the_title_and_the_downtime_of_the_narrative(bundle):
    done = pipeline.explain(examine_once(bundle))
    tables, report = build_tables_and_report(done)
    in_sql, served = read_sql_titles(done), fold("".join(Tools(done, {}).summary()))
    assert report["incidents"]
    for place, (row, section) in enumerate(zip(report["incidents"], list_sections(report), strict=True)):
        title, impact = (read_narrative(report, key, place) for key in ("title", "impact"))
        own, archived = done.reports[place], tables["incidents"][place]
        with use_report_zone(report):
            watched = describe_incident(IncidentContext(done.store, own))
            why = explain_with_why(done.store, done.findings, done.incidents, own.incident)
        titles = {
            "incidents": row["sentence"],
            "dated": row["title"].removeprefix(f"{section['date']}: "),
            "postmortem": section["title"]["text"],
            "sql": in_sql[row["id"]],
            "fleet": archived["title"].removeprefix(f"{section['date']}: "),
            "watch": watched["title"],
            "whois": build_incident_profile(done, row["id"]).facts["What"],
            "why": why["title"],
        }
        assert titles == dict.fromkeys(titles, f"{title}.")
        impacts = {
            "sentences": row["sentences"][0],
            "brief": row["brief"][0],
            "postmortem": section["impact"][0]["text"],
            "fleet": archived["sentences"][0],
            "watch": watched["brief"][0],
        }
        assert impacts == dict.fromkeys(impacts, impact)
    title, impact = (read_narrative(report, key) for key in ("title", "impact"))
    assert report["verdict"]["sentences"][:2] == [report["incidents"][0]["title"], impact]
    assert [fold(title) in text for text in (read_summary(report), read_postmortem(report), served)] == [True] * 3
    for row in (row for row in report["postmortem"]["overview"] if len(row["ids"]) == 1):
        assert row["brief"] == read_narrative(report, "event", row["numbers"][0] - 1)


@pytest.mark.slow
def test_a_range_is_rounded_alike_in_the_title_the_impact_and_whois():
    (row,) = sample_report(RESET)["incidents"]
    (length,) = re.findall(r"down for ([\w ]+? seconds)", row["title"])
    assert f"down for {length}" in row["sentences"][0]
    outages = build_incident_profile(examine_once(RESET), "i1").chapters["Unavailable"]
    assert any(outage.text.endswith(f" after {length}") for outage in outages)


@pytest.mark.slow
def test_the_nearest_incident_outside_a_time_range_has_its_own_title():
    done = examine_once(CERTIFICATE)
    began = done.incidents[0].began
    report = pipeline.assemble_report(done.keep_span(began - 7200, began - 3600), None)
    assert [row["title"] for row in report["window"]["nearest"]] == [
        sample_report(CERTIFICATE)["incidents"][0]["sentence"]
    ]


@pytest.mark.slow
def test_the_archive_has_the_class_of_an_error_only_if_that_is_the_cause():
    reasons = [extract_rows(sample_report(bundle))["incidents"][0]["reason"] for bundle in (CERTIFICATE, REFUSED_LOGIN)]
    assert reasons == ["missing file", None]


def test_plain_text_has_whole_quotations_and_no_citations():
    line = Evidence("n1", "messages", 7, "")
    prose = ["The job ", *command("sync; sleep 1"), " logged ", *quote("[12] token=abc."), *cite(line), "."]
    assert spell(prose) == 'The job `sync; sleep 1` logged "[12] token=abc.".'
