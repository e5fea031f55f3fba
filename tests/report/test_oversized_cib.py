"""The summary says that a CIB was too large to read."""

from pcmklog.parsers.pasted import cib
from tests.support.documents import fold, read_summary
from tests.support.reports import analyze_briefly

FAILED_START = "Result of start operation for web on n1: error"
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
