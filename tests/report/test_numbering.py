"""One numbering: f3 of the page is f3 in the ticket, on the terminal, and of `timeline --around f3`."""

import html
import re

import pytest

from pcmklog import analyze
from pcmklog.query.timeline import build_timeline
from pcmklog.query.timeline import render as laid_out
from pcmklog.report import render
from pcmklog.timeline import Wanted
from tests.support.documents import fold
from tests.support.reports import examine_once, render_details

ARTICLE = re.compile(r'<article [^>]*data-finding="(f\d+)".*?Finding </span>(f\d+)<.*?<h3>(.*?)</h3>', re.DOTALL)

NAMED = re.compile(r"\b(f\d+) (?:[\d:-]+ )*(?:(?:critical|error|warning|info) )?\(?([A-Z]{3}\d{3})\b")


@pytest.fixture(scope="module")
def done(root):
    return examine_once(root / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz")


@pytest.mark.slow
def test_a_finding_has_one_number_in_all_views(done):
    report = analyze.build_report(done)
    titles = {finding["id"]: finding["title"] for finding in report["findings"]}
    codes = {finding["id"]: finding["code"] for finding in report["findings"]}
    assert len(codes) > 5
    page = {name: (number, html.unescape(title)) for name, number, title in ARTICLE.findall(render(report, "html"))}
    assert page == {name: (name, title) for name, title in titles.items()}
    for view, has_all in ((render(report, "md"), True), (fold(render_details(report)), False)):
        told = NAMED.findall(view)
        again = re.findall(r"(?:again|,) (f\d+) [\d:]+ on ", view)  # under the code of the first
        needed = {row["id"] for row in report["findings"] if has_all or row["severity"] != "info"}
        assert needed <= {*again, *(name for name, _ in told)} <= {*codes}
        assert all(codes[name] == code for name, code in told)
    line = build_timeline(done.store, "b", done.findings, Wanted(around="f6", within="1s"))
    shown = re.search(r"▶ f6 critical (\w+) .*", laid_out(line, "text"))
    assert shown is not None
    assert shown[1] == codes["f6"]
