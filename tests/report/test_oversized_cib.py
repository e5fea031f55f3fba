"""The summary says that a CIB was too large to read, and does not ask for what that file has."""

import pytest

from pcmklog.parsers.pasted import cib
from pcmklog.report.log_excerpt.paste_implications import list_implications
from tests.support.documents import fold, read_summary
from tests.support.reports import analyze_briefly

FAILED_START = "Result of start operation for web on n1: error"
STATEMENT = f"resource.failed|pacemaker-controld: {FAILED_START}"
MIB = 1 << 20


def analyze_beside_log(folder, cib_text):
    (folder / "messages").write_text(f"Nov 22 07:00:05 n1 pacemaker-controld[75]:  notice: {FAILED_START}\n")
    (folder / "cib.xml").write_text(cib_text)
    return analyze_briefly([folder / "messages", folder / "cib.xml"])


def test_the_summary_of_a_short_log_reports_the_unread_cib(tmp_path, monkeypatch):
    for limit in ("MAX_CIB_BYTES", "SEARCHED_BYTES"):
        monkeypatch.setattr(cib, limit, MIB)
    report = analyze_beside_log(tmp_path, '<cib epoch="1">\n' + f'<x y="{"z" * 1000}"/>\n' * 1100 + "</cib>\n")
    assert read_summary(report).count(fold(f"cib.xml: {cib.describe_limit()}")) == 1
    (implied,) = list_implications([STATEMENT], has_unread_cib=True)
    assert report["postmortem"]["paste"]["ask_for"] == [implied.request]


def test_a_fragment_of_a_cib_does_not_replace_the_definition(tmp_path):
    report = analyze_beside_log(tmp_path, '<primitive id="db" class="ocf" provider="heartbeat" type="Dummy">\n')
    (implied,) = list_implications([STATEMENT])
    assert report["postmortem"]["paste"]["ask_for"] == [implied.request]


@pytest.mark.parametrize(
    ("statement", "remaining_request"),
    [
        (STATEMENT, "what was last changed, and whether web starts on another node"),
        (
            "resource.failed|crmd: Result of stop operation for web on n1: error",
            "what that node logged during the stop",
        ),
    ],
)
def test_only_the_request_for_the_cib_is_dropped(statement, remaining_request):
    (usual,) = list_implications([statement])
    assert list_implications([statement], has_unread_cib=True) == [usual._replace(request=remaining_request)]
