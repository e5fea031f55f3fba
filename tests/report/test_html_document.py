"""A document as HTML: its spans get their elements, and no text becomes markup."""

import re
from html import unescape

import pytest

from pcmklog.report import render
from pcmklog.report.blocks.model import Code, Items, Paragraph, Piece, Section, Table, TableRow, spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.html.document import format_blocks, format_text
from pcmklog.report.parts.account import list_accounts
from tests.support.page import FENCED
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

ODD = '<i>"a" & `b`</i>\u202e'


def read_words(markup):
    return unescape(re.sub(r"<[^>]*>", "", markup))


def test_names_and_commands_are_code_and_a_quotation_has_its_marks():
    text = [Piece("web", "name"), Piece(" logged "), Piece("no disk", "quote"), Piece("crm status", "command")]
    assert re.findall("<code>(.*?)</code>", format_text(text)) == ["web", "crm status"]
    assert read_words(format_text(text)) == spell_plainly(text)


@pytest.mark.parametrize(("short", "whole"), [("log/messages:7", "n1/var/log/messages:7"), ("n1/messages:7",) * 2])
def test_a_citation_shows_its_short_form_and_opens_the_whole_path(short, whole):
    link = format_text([Piece(short, "citation", {"node": "n1", "file": "n1/var/log/messages", "line": 7})])
    assert 'data-place="n1/var/log/messages:7"' in link
    assert (link.endswith(f">{short}</a>"), read_words(link)) == (True, whole)


@pytest.mark.parametrize("kind", ["text", "name", "command", "quote", "citation"])
def test_no_text_is_markup_in_any_block(kind):
    text = [Piece(ODD, kind, {"file": ODD, "line": 1})]
    table = Table(["Event"], [TableRow([text], 0)], main_column=0)
    shown = format_blocks([Section(text, [Items([[Paragraph(text), Code([ODD])]], 1), table])])
    assert ("<i>" in shown, "\u202e" in shown) == (False, False)
    assert read_words(shown).count('<i>"a" & `b`</i>') == 4


def test_each_command_has_a_copy_button_but_the_lines_of_a_file_share_one():
    shown = format_blocks([Items([[Code(["a", "b"])], [Code(["[Unit]", "  c"], are_commands=False)]], first_number=3)])
    assert re.findall("<code>([^<]*)</code><button", shown) == ["a", "b", "[Unit]\n  c"]
    assert shown.startswith('<ol start="3">')


@pytest.mark.slow
def test_the_page_has_the_title_and_the_sections_of_the_document():
    report = sample_report(SAMPLES / FENCED)
    (account,) = list_accounts(Writer(report, "engineer", repeats_date=False))
    article = render(report, "html").partition('id="postmortem-1"')[2].partition("</article>")[0]
    rows = ["of-cause", "of-impact", "of-state", "of-risks", "of-timeline", "of-evidence", "of-comparisons", "actions"]
    assert re.findall(r'<div class="row ([\w-]+)">', article)[: len(rows)] == rows
    assert read_words(article.partition("<h2>")[2].partition("</h2>")[0]) == spell_plainly(account.title)
    for text in (account.impact, account.cause[0].text):
        assert read_words(article).count(read_words(format_text(text))) == 1
