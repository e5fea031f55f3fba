"""The headline, the badge and the outline of the steps say no more than the narrative."""

import copy
import re
from html import unescape

import pytest

from pcmklog.report.blocks.model import Code, spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.html import action_outline
from pcmklog.report.html.headline import find_outcome, format_headline
from pcmklog.report.html.packed_accounts import AccountPacker
from pcmklog.report.parts.account import list_accounts
from tests.support.page import FENCED, LATE_DATABASE, analyze_sample
from tests.support.paths import SAMPLES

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


@pytest.mark.parametrize(("name", "outcome"), [(LATE_DATABASE, "recovered"), (FENCED, "partial"), (EXCERPT, "unknown")])
def test_the_outcome_and_the_headline_follow_the_narrative(name, outcome):
    account = get_account(analyze_sample(name))
    assert find_outcome(account) == outcome
    assert read_words(format_headline(account)) == spell_plainly(account.title)


def read_outline(account):
    heading, lists = action_outline.outline_actions(account)
    steps = {items.first_number: block for items in lists for block in items.items[0]}
    assert not any(isinstance(block, Code) for block in steps.values())
    return spell_plainly(heading), {number: spell_plainly(block.text) for number, block in steps.items()}


def find_lab_bundle(case):
    return next((SAMPLES / "lab").glob(f"*/{case}/*.tar*")).relative_to(SAMPLES)


def test_a_step_that_has_no_summary_is_shown_without_its_command():
    account = change_incident(FENCED, now=["Restart it:\n`systemctl restart web`\nCaution: this stops the service."])
    assert read_outline(account)[1] == {1: "Restart it, as shown below."}


def test_a_precaution_is_the_first_answer():
    warning = "Do not start the service yet, because the copies of its data may differ."
    account = change_incident(FENCED, now=[warning], precautions=[warning])
    assert read_outline(account) == (action_outline.READ_WARNING, {1: warning})


def test_the_outline_has_the_quickest_recovery_and_then_the_repair():
    heading, steps = read_outline(get_account(analyze_sample(find_lab_bundle("removed_keyword"))))
    assert heading == "Restore the service and remove the cause"
    assert steps[1].endswith("take that node out of standby mode.")
    assert steps[2].startswith("Correct or remove line 2 of /etc/haproxy/haproxy.cfg on lb2")


def test_copies_that_differ_are_no_recovery_and_their_warning_leads():
    account = get_account(analyze_sample(find_lab_bundle("drbd_split_brain")))
    heading, steps = read_outline(account)
    assert (find_outcome(account), heading) == ("partial", "Read the warning in step 1 first")
    assert steps[1].startswith("Do not repair, clean up or promote r0")


def test_a_blocked_service_that_may_be_running_is_not_called_down():
    account = get_account(analyze_sample("daemons/stop-fails-unfenced.tar.bz2"))
    assert "is blocked and may be down" in spell_plainly(account.title)
    assert find_outcome(account) == "open"


def test_a_logged_cause_has_a_row_in_the_timeline():
    account = get_account(analyze_sample(find_lab_bundle("deployment_stops_service")))
    stopped = account.incident["cause"][0]["at"][:19]
    rows = [account.writer.resolve(event["text"]) for event in account.list_events() if event["at"][:19] == stopped]
    assert [*map(spell_plainly, rows)] == [
        "Ansible ran a task with the module systemd: name=nginx state=stopped.",
        "www went down.",
    ]
    first_sentence = account.writer.resolve(account.incident["narrative"]["cause_sentences"][0])
    assert "name=nginx state=stopped" in spell_plainly(first_sentence)


def test_an_incident_without_a_narrative_has_an_outcome_and_an_outline():
    report = copy.deepcopy(analyze_sample(FENCED))
    del report["postmortem"]["incidents"][0]["narrative"]
    account = get_account(report)
    assert find_outcome(account) == "open"
    assert read_outline(account)[1]


def test_packing_ends_when_the_room_is_used():
    packer = AccountPacker(room=30)
    rooms = [packer.has_room for _ in range(3) if packer.pack("<p>text</p>")]
    assert rooms == [True, False, False]
