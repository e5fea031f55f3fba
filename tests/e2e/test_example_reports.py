"""The examples in `reports/` are what their inputs give today; `make golden` writes them anew.

The post-mortem of the first case is compared in test_first_case.py, which has its analysis.
"""

import html
import re

import pytest

from pcmklog import __version__
from pcmklog.report import render_bytes
from tests.support.documents import fold
from tests.support.paths import ROOT, SAMPLES
from tests.support.reports import sample_report
from tools.golden import drop_rule_set

REPORTS = ROOT / "reports"
INPUTS = {"late-database": "ordering/late-database.tar.xz", "address-after-update": "excerpts/address-after-update.log"}


def read_postmortem(name):
    return (REPORTS / f"{name}.postmortem.md").read_text("utf-8")


@pytest.mark.parametrize("name", INPUTS)
def test_a_post_mortem_is_what_its_input_gives(name):
    written = render_bytes(sample_report(SAMPLES / INPUTS[name]), "postmortem").decode()
    assert drop_rule_set(written, ".md") == drop_rule_set(read_postmortem(name), ".md")


@pytest.mark.parametrize("name", ["webproxy-report", "late-database"])
def test_a_page_is_of_this_release_and_has_the_headline_and_the_commands_of_its_post_mortem(name):
    markup, postmortem = (REPORTS / f"{name}.html").read_text("utf-8"), read_postmortem(name)
    page = html.unescape(re.sub(r"</?code\b[^>]*>", "", markup))
    headline, commands = fold(re.match(r"# (.+)", postmortem)[1]), re.findall(r"```sh\n *(.+)", postmortem)
    assert commands
    assert [text for text in (f"pcmklog {__version__} ", headline, *commands) if text not in page] == []
