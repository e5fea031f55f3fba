"""The reader sees why a change is the cause, who made it, and why another is not."""

import re

import pytest

from pcmklog.report import render
from tests.support.diagnosis import line, report_of, start
from tests.support.documents import fold
from tests.support.reports import render_details

SUDO = "sudo:      ops : PWD=/srv ; USER=root ; COMMAND=/usr/bin/"
MISSING = "widgetd[700]: cannot open /srv/shop/data/index: No such file or directory"


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("logs")


@pytest.fixture(scope="module")
def report(folder):
    acts = line(1800, f"{SUDO}rm /srv/shop/data/index"), line(1990, f"{SUDO}chmod 600 /etc/issue")
    return report_of(folder, *start(100, "ok"), *acts, *start(2000, "error", MISSING))


@pytest.mark.parametrize("view", ["text", "postmortem", "html"])
def test_a_cause_comes_with_its_link_and_its_author(report, view):
    printed = render_details(report) if view == "text" else render(report, view)
    text = fold(re.sub("<[^>]*>", "", printed) if view == "html" else printed)
    assert "when user ops ran" in text
    assert "As a result, shop failed to start" in text


def test_the_json_report_has_the_grounds_of_a_cause(report):
    (grounds,) = report["postmortem"]["incidents"][0]["grounds"]
    assert "had worked before" in grounds["text"]


def test_the_nearer_change_is_only_among_those_without_a_link(report, folder, run):
    assert "# No link found\n- ops ran: chmod 600 /etc/issue" in run("evidence", folder).stdout
    assert "/etc/issue" not in render(report, "text")
