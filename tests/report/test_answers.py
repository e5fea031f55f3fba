"""The three short answers and the badge say no more than the narrative."""

import copy
import re
from html import unescape

import pytest

from pcmklog.report.document.account import list_accounts
from pcmklog.report.document.model import Code, spell_plainly
from pcmklog.report.document.writer import Writer
from pcmklog.report.html import action_outline, answers
from pcmklog.report.html.headline import find_outcome, format_headline
from pcmklog.report.html.packed_accounts import AccountPacker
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


def read_outline(account):
    heading, lists = action_outline.outline_actions(account)
    steps = {items.first_number: block for items in lists for block in items.items[0]}
    assert not any(isinstance(block, Code) for block in steps.values())
    return spell_plainly(heading), {number: spell_plainly(block.text) for number, block in steps.items()}


def read_answers(name):
    return [read_words(answer.content) for answer in answers.list_answers(get_account(analyze_sample(name)))]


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


@pytest.mark.parametrize(
    ("case", "answer", "sentence"),
    [
        ("guest_kernel_paused", 0, "The recovery was delayed by 34 s while the cluster waited for the fencing of"),
        ("old_primary_locked", 0, "ledger-db has had no secondary since 19:00:38."),
        ("packaged_corosync_conf", 0, "Node portal-b was due to be fenced"),
        ("all_paths_lost", 0, "At the end of the logs, scans1 had not rejoined the cluster."),
        ("tmp_cleaner_deletes_socket", 1, "The first failure was at 16:03:04, when sales-db failed a health check"),
        ("old_listen_address", 1, "At 15:28:39, shop-web failed to start on web-02."),  # it was down before
        ("service_enabled_at_boot", 0, "The cluster found queue-redis running on more than one node"),
    ],
)
def test_the_answers_have_what_the_headline_omits(case, answer, sentence):
    assert sentence in read_answers(find_lab_bundle(case))[answer]


def test_a_blocked_service_that_may_be_running_is_not_called_down():
    account = get_account(analyze_sample("daemons/stop-fails-unfenced.tar.bz2"))
    assert "is blocked and may be down" in spell_plainly(account.title)
    assert find_outcome(account) == "open"


def test_a_logged_cause_has_a_row_in_the_timeline():
    account = get_account(analyze_sample(find_lab_bundle("deployment_stops_service")))
    causes = [account.writer.resolve(event["text"]) for event in account.list_events() if event["is_cause"]]
    assert [*map(spell_plainly, causes)] == ["nginx was stopped outside the cluster."]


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
