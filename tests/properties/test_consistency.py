"""The check for contradictions notices each kind of them; tests/e2e and tests/corpus hold all reports to it."""

import json

import pytest

from pcmklog.report.data.postmortem.types import make_entry
from pcmklog.report.narrative.impact import NO_OUTAGE
from tests.support.consistency import list_contradictions
from tests.support.paths import ROOT

LATE, EARLY = "2027-01-01T00:00:00.000Z", "2020-01-01T00:00:00.000Z"


def first_cause(report):
    return next(one for one in report["findings"] if one["id"] == report["verdict"]["root_causes"][0])


def first_story(report):
    return report["postmortem"]["incidents"][0]


DAMAGES = {
    "tells a fencing of pcmk-1": lambda report: first_story(report)["title"].update(text="pcmk-1 was fenced."),
    "tells a fencing of pcmk-3": lambda report: report["fencing"][0].update(outcome="failed"),
    "says that it has none": lambda report: first_story(report)["impact"][0].update(text=NO_OUTAGE),
    "does not last": lambda report: report["impact"][0].update(up=LATE),
    "add up to more": lambda report: report["impact"][0]["parts"].append({"seconds": 9}),
    "which its line lacks": lambda report: first_story(report)["cause"].append(
        make_entry("It logged:", [{"text": "all is well"}], quote="disk full") | {"grade": None}
    ),
    "is the cause of": lambda report: first_cause(report).update(at=LATE, until=None),
    "before it went down": lambda report: report["services"][0]["outages"][0].update(up=EARLY),
    "before it was to be fenced": lambda report: report["fencing"][0].update(returned=EARLY),
    "asks for": lambda report: report["lacks"].append({"what": "the logs of pcmk-1 and pcmk-9"}),
    "says twice": lambda report: report["incidents"][0]["sentences"].extend(["Again."] * 2),
    "gives the all-clear": lambda report: report["verdict"].update(summary="The cluster recorded no failure."),
    "status no-fault under the result": lambda report: report["verdict"].update(status="no-fault"),
    "gives an all-clear with the status": lambda report: (
        report["verdict"].update(status="incomplete"),
        report["postmortem"].update(result="The cluster recorded no failure"),
    ),
    "doubts in its step": lambda report: (
        report["verdict"].update(status="fault"),
        report["postmortem"].update(actions=["If a service failed anyway, check what changed."]),
    ),
    "but db is down": lambda report: report.update(
        postmortem={"result": "No serious fault found"}, present={"services": [{"service": "db", "state": "down"}]}
    ),
}


@pytest.mark.parametrize("words", DAMAGES)
def test_a_contradiction_is_named(words):
    report = json.loads((ROOT / "tests/golden/corosync3-killed-and-fenced.json").read_text("utf-8"))
    DAMAGES[words](report)
    assert any(words in text for text in list_contradictions(report))
