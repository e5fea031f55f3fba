"""The three short answers and the badge say no more than the narrative."""

import copy
import re
from html import unescape

import pytest

from pcmklog.report.document.account import list_accounts
from pcmklog.report.document.model import Code, spell_plainly
from pcmklog.report.document.writer import Writer
from pcmklog.report.html import answers
from pcmklog.report.html.headline import find_outcome, format_headline
from pcmklog.report.html.packed_accounts import AccountPacker
from tests.support.page import FENCED, LATE_DATABASE, analyze_sample

pytestmark = pytest.mark.slow

EXCERPT = "excerpts/address-after-update.log"


def get_account(report):
    return list_accounts(Writer(report, "engineer"))[0]


def change_incident(name, **changes):
    report = copy.deepcopy(analyze_sample(name))
    report["postmortem"]["incidents"][0] |= changes
    return get_account(report)


def read_words(markup):
    return unescape(re.sub(r"<[^>]*>", "", markup))


def read_headings(account):
    found = (re.search('<p class="heading">(.*?)</p>', answer.content) for answer in answers.list_answers(account))
    return [read_words(heading[1]) if heading else "" for heading in found]


@pytest.mark.parametrize(
    ("name", "outcome", "is_established"),
    [(LATE_DATABASE, "recovered", True), (FENCED, "partial", False), (EXCERPT, "unknown", True)],
)
def test_the_outcome_and_the_headings_follow_the_narrative(name, outcome, is_established):
    account = get_account(analyze_sample(name))
    impact, cause, action = read_headings(account)
    assert (find_outcome(account), cause != answers.NOT_ESTABLISHED) == (outcome, is_established)
    assert all((impact, cause, action))
    final_state = spell_plainly(account.writer.resolve(account.narrative["final_state"]))
    assert impact == "orders recovered on app1" if outcome == "recovered" else final_state.startswith(impact)
    assert read_words(format_headline(account)) == spell_plainly(account.title)


@pytest.mark.parametrize(("ending", "has_command"), [("", True), ("\nCaution: this stops the service.", False)])
def test_a_command_is_never_shown_without_the_text_that_follows_it(ending, has_command):
    account = change_incident(FENCED, now=[f"Restart it:\n`systemctl restart web`{ending}"])
    _, blocks = answers.write_first_step(account)
    assert any(isinstance(block, Code) for block in blocks) == has_command


def test_a_precaution_is_the_first_answer():
    warning = "Do not start the service yet, because the copies of its data may differ."
    heading, (paragraph,) = answers.write_first_step(change_incident(FENCED, now=[warning], precautions=[warning]))
    assert (spell_plainly(heading), spell_plainly(paragraph.text)) == (answers.READ_WARNING, warning)


def test_a_report_of_an_earlier_release_has_answers_too():
    report = copy.deepcopy(analyze_sample(FENCED))
    del report["postmortem"]["incidents"][0]["narrative"]
    account = get_account(report)
    assert find_outcome(account) == "open"
    assert all(read_words(answer.content).strip() for answer in answers.list_answers(account))


def test_packing_ends_when_the_room_is_used():
    packer = AccountPacker(room=30)
    rooms = [packer.has_room for _ in range(3) if packer.pack("<p>text</p>")]
    assert rooms == [True, False, False]
