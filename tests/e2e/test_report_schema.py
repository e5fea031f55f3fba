"""The JSON Schema in the package accepts the reports that pcmklog writes, and refuses broken ones."""

import json
import re
from importlib.resources import files

import pytest
from jsonschema import Draft202012Validator

from pcmklog.analyze import build_report
from pcmklog.privacy.standins import StandIns
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import json_view
from tests.support.paths import ROOT, SAMPLES
from tests.support.reports import examine_once, sample_report
from tools.golden import GOLDEN

SCHEMA = json.loads(files("pcmklog.report").joinpath("report.schema.json").read_bytes())
FENCED = SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz"
NOTES = """Author: Dana
Summary: One node was lost.
## i1
Cause: The node was overloaded.
Evidence: pcmk-1/var/log/pacemaker/pacemaker.log:679 "High CPU load detected"
Evidence: no-such-file:1 "no such line"
Timeline: 07:00 the customer called
Action: The job was moved.
"""


def list_errors(report):
    return [(error.json_path, error.validator) for error in Draft202012Validator(SCHEMA).iter_errors(report)]


def convert_to_json(report):
    return json.loads(json_view.render(report))


def read_golden(name="corosync3-killed-and-fenced.json"):
    """Return a golden report, with the two keys that its file leaves out."""
    return json.loads((GOLDEN / name).read_bytes()) | {"rules": {}, "not_checked": []}


def test_the_schema_is_valid():
    assert SCHEMA["$schema"] == Draft202012Validator.META_SCHEMA["$id"]
    Draft202012Validator.check_schema(SCHEMA)


@pytest.mark.parametrize("name", sorted(path.name for path in GOLDEN.glob("*.json")))
def test_a_golden_report_is_valid(name):
    assert list_errors(read_golden(name)) == []


@pytest.mark.parametrize("sample", ["bundles/corosync3-healthy.tar.gz", "excerpts/address-after-update.log"])
def test_the_full_report_of_a_sample_is_valid(sample):
    assert list_errors(convert_to_json(sample_report(SAMPLES / sample))) == []


def test_a_report_with_notes_is_valid_and_has_every_key_of_the_schema():
    report = convert_to_json(build_report(examine_once(FENCED)._replace(notes=parse_notes(NOTES)), page=False))
    assert list_errors(report) == []
    assert report.keys() == SCHEMA["properties"].keys()


def test_a_redacted_report_is_valid():
    report = convert_to_json(build_report(examine_once(FENCED), page=False, redact=StandIns()))
    assert "pcmk-1" not in report["cluster"]["members"]
    assert list_errors(report) == []


def test_a_wrong_type_in_a_finding_is_refused():
    report = read_golden()
    report["findings"][0]["confidence"] = "high"
    report["findings"][1]["evidence"][0]["line"] = "12"
    assert list_errors(report) == [("$.findings[0].confidence", "type"), ("$.findings[1].evidence[0].line", "type")]


def test_a_missing_key_is_refused():
    report = read_golden()
    del report["verdict"], report["findings"][0]["code"]
    assert sorted(list_errors(report)) == [("$", "required"), ("$.findings[0]", "required")]


def test_the_keys_of_a_later_release_are_allowed():
    report = read_golden()
    for part in (report, report["bundle"], report["postmortem"], report["findings"][0]):
        part["new_key"] = 1
    assert list_errors(report) == []


def test_the_example_of_the_reference_runs(tmp_path, monkeypatch):
    example = re.search(r"(?s)```python\n(.*?)```", (ROOT / "docs/reference/json.md").read_text("utf-8"))[1]
    (tmp_path / "report.json").write_text(json.dumps(read_golden()), "utf-8")
    monkeypatch.chdir(tmp_path)
    exec(example, {})  # noqa: S102 - our own page
