"""The golden reports in `tests/golden/` are what the shipped samples give today; `make golden` writes them anew."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import json_view
from pcmklog.report.markdown import ticket
from tests.corpus.scoring import off_screen
from tests.support.paths import ROOT
from tests.support.reports import sample_report
from tools.golden import GOLDEN, drop_rule_set, render_screen

pytestmark = pytest.mark.quick

SAMPLES = sorted(path for path in (ROOT / "sample_logs/bundles").iterdir() if path.suffix != ".md")
HEALTHY = {"corosync3-healthy"}
NEW_RULE = """from pcmklog.rule import rule
@rule("AAA001", "new", "error", reads=("qdisk.started",))
def find(store):
    return iter(())
"""


def strip_archive_suffixes(name):
    return name.partition(".tar")[0]


def read_golden(name, suffix):
    return drop_rule_set((GOLDEN / f"{name}{suffix}").read_text("utf-8"), suffix)


@pytest.fixture(scope="module", params=SAMPLES, ids=lambda path: strip_archive_suffixes(path.name))
def sample(request):
    return strip_archive_suffixes(request.param.name), sample_report(request.param)


def test_the_json_report_is_the_golden_one(sample):
    name, report = sample
    assert drop_rule_set(json_view.render(report), ".json") == read_golden(name, ".json")


def test_the_markdown_report_is_the_golden_one(sample):
    name, report = sample
    assert drop_rule_set(ticket.render(report), ".md") == read_golden(name, ".md")


def test_the_first_screen_is_the_golden_one(sample):
    name, report = sample
    assert drop_rule_set(render_screen(report), ".txt") == read_golden(name, ".txt")


@pytest.mark.slow
def test_a_new_rule_that_finds_nothing_changes_no_golden_report(tmp_path):
    (tmp_path / "new.py").write_text(NEW_RULE)
    report = analyze([SAMPLES[0]], rules=[tmp_path])
    assert "AAA001" in report["rules"]
    for view, suffix in ((json_view, ".json"), (ticket, ".md")):
        assert drop_rule_set(view.render(report), suffix) == read_golden(
            strip_archive_suffixes(SAMPLES[0].name), suffix
        )


def test_every_golden_report_belongs_to_a_sample():
    names = {strip_archive_suffixes(path.name) for path in SAMPLES}
    assert {path.stem for path in GOLDEN.glob("*.json")} == names
    assert {path.stem for path in GOLDEN.glob("*.md")} == names


def test_every_evidence_is_a_line_of_the_bundle(sample):
    _, report = sample
    for finding in report["findings"]:
        assert finding["evidence"], finding["code"]
        assert all(line["line"] >= 1 and line["text"] for line in finding["evidence"])


def test_roots_have_no_cause_and_causes_exist(sample):
    _, report = sample
    by_id = {finding["id"]: finding for finding in report["findings"]}
    assert all(not by_id[root]["caused_by"] for root in report["verdict"]["root_causes"])
    assert all(cause in by_id for finding in report["findings"] for cause in finding["caused_by"])


def test_only_a_healthy_sample_has_no_finding_of_warning_or_above(sample):
    name, report = sample
    grave = [finding["code"] for finding in report["findings"] if finding["severity"] != "info"]
    assert bool(grave) != (name in HEALTHY)


def test_the_first_screen_has_the_incident_of_every_critical_finding(sample):
    assert off_screen(sample[1]) == []


def test_no_rule_failed(sample):
    _, report = sample
    assert not [note for note in report["unread"] if note["path"].startswith("rule ")]
