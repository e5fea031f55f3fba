"""The customer's page and the list of outages have nothing that only an engineer can use."""

import re
from html import unescape

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from tests.support.editor import convert_markdown, list_words
from tests.support.generated_incidents import make_sixteen_nodes
from tests.support.logs import bundle
from tests.support.page import FENCED, LATE_DATABASE, analyze_sample
from tests.support.paths import SAMPLES
from tests.support.reports import write_views

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("name", [LATE_DATABASE, FENCED, "bundles/corosync3-healthy.tar.gz"])
def test_the_customers_page_has_no_scripts_ids_or_commands_of_ours(name):
    body = render(analyze_sample(name), "customer").partition("</style>")[2]
    assert re.findall(r"<(?:script|button|template)| data-(?!mark)[\w-]+| hidden\b", body) == []
    text = unescape(re.sub(r"<[^>]*>", "", body.partition("<main")[2]))
    assert re.findall(r"\b[ifs]\d+\b|pcmklog \w+", text) == []
    assert "State at the end of the logs" in text


def test_both_formats_list_several_incidents(run, tmp_path):
    views = write_views(
        run, SAMPLES / "outages/three-silent-outages.tar.xz", tmp_path, ["customer", "postmortem", "outages"]
    )
    assert views["outages"].startswith("# Outages in cluster `silent`\n")
    assert len(re.findall(r"(?m)^\| i\d ", views["outages"])) == 3
    assert "## What to do" not in views["outages"]
    assert list_words(views["customer"]) == list_words(convert_markdown(views["postmortem"]))


def test_the_list_of_outages_has_the_total_of_every_service(tmp_path):
    report = analyze([bundle(tmp_path, make_sixteen_nodes())])
    listed, postmortem = render(report, "outages"), render(report, "postmortem")
    assert all(f"Resource `guest{number}` was down once" in listed for number in range(7))
    assert "affected too" not in listed
    assert "affected too" in postmortem
