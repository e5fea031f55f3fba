"""Where no cause is proven, the report shows the last lines of what failed, and what differs from a good run."""

import pytest

from pcmklog.incidents.comparisons.changes.value import Link, RankedChange
from pcmklog.incidents.comparisons.comparison import Comparison, OtherVersion
from pcmklog.incidents.comparisons.last_lines import (
    find_other_value,
    mentions_pid,
    pair_other_values,
    select_last_lines,
)
from pcmklog.incidents.comparisons.lead import Lead
from pcmklog.incidents.comparisons.selection import select_changes
from pcmklog.model import Line
from pcmklog.report import render
from pcmklog.state.host.actions.activities import Activity
from pcmklog.state.host.logs.lines import LogLine
from tests.support.diagnosis import line, report_of, start
from tests.support.documents import fold

WARNING = "WARNING overcommit must be enabled, or a save may fail, see https://example.com/issues/1328"


def make_lines(*messages, program="widgetd"):
    return [LogLine(at, "n1", "n1/messages", Line(1, at), program, 7, "", text) for at, text in enumerate(messages)]


def mark(lines, good=()):
    return [f"{'+' * one.is_new}{one.line.message}" for one in select_last_lines(lines, good)]


def test_a_reworded_line_with_another_prefix_is_not_new():
    failed = "16:M 09 Jan 2027 16:31:18.769 # Being disabled, it can can also cause failures without low memory"
    good = "6:C 09 Jan 2027 16:29:24.721 * Being disabled, it can also cause failures without low memory"
    assert mark(make_lines(failed, "Unknown format 12"), make_lines(good)) == [failed, "+Unknown format 12"]


def test_one_word_that_turns_a_success_into_an_error_makes_a_line_new():
    failed, good = (f"the connection to the license server of this site {end}" for end in ("failed", "works"))
    assert mark(make_lines(failed), make_lines(good)) == [f"+{failed}"]


@pytest.mark.parametrize(
    ("message", "expected"),
    [("stopping indexer (pid 102)", True), ("kill PID=102", True), ("pid 1024", False), ("102 rows", False)],
)
def test_another_program_may_mention_the_pid_of_a_daemon(message, expected):
    assert mentions_pid(make_lines(message)[0], 102) is expected


def test_no_line_is_marked_without_a_good_run():
    assert mark(make_lines("Unknown format 12")) == ["Unknown format 12"]


def test_the_first_error_is_kept_before_a_long_shutdown():
    closing = [f"closing {word}" for word in ("pool", "cache", "index", "journal", "socket", "queue", "timer")]
    assert mark(make_lines("cannot read the key", *closing)) == ["cannot read the key", *closing[2:]]


@pytest.mark.parametrize(
    ("link", "has_other_version", "is_shown"),
    [("subsystem", True, False), ("subsystem", False, True), ("error", True, True)],
)
def test_a_change_needs_a_link_if_the_runs_used_different_software(link, has_other_version, is_shown):
    command = Activity(5.0, "n1", "command", "ops", "ln -s /opt/a /opt/b", Line(1, 1))
    change = RankedChange(at=5.0, node="n1", act=(command.subject,), proof=command.proof, link=Link(link))
    comparison = Comparison(
        at=10.0,
        other_values=(tuple(make_lines("version 7", "version 8")),),
        versions=(OtherVersion("distribution", "12", "13"),) if has_other_version else (),
    )
    assert bool(select_changes([Lead(command, 8.0, at=5.0, change=change)], comparison, [])) == is_shown


def test_a_talkative_agent_does_not_displace_its_program():
    agent = make_lines(
        *(f"checking {word}" for word in ("one", "two", "three", "four", "five")), program="widget(shop)"
    )
    assert mark([*make_lines("zone expired", "idle"), *agent])[0] == "zone expired"


@pytest.mark.parametrize(
    ("failed", "good", "expected"),
    [
        ("listening on port 8443", "listening on port 443", ("port 8443", "port 443")),
        (
            "reading /etc/shop/b.conf",
            "reading /etc/shop/a.conf",
            ("reading /etc/shop/b.conf", "reading /etc/shop/a.conf"),
        ),
        ("loaded 7 keys in 0.25 seconds, pid=9", "loaded 9 keys in 0.31 seconds, pid=4", None),
    ],
)
def test_only_a_value_that_should_stay_the_same_is_compared(failed, good, expected):
    assert find_other_value(failed, good) == expected


def test_the_same_addresses_in_another_order_are_no_difference():
    lines = make_lines("listening on 10.0.0.1", "listening on 10.0.0.2")
    assert pair_other_values(lines, lines[::-1]) == []


@pytest.fixture(scope="module")
def report(tmp_path_factory):
    """A start fails with a message of unknown meaning, after a warning that the good start logged too."""
    good = ("widgetd[600]: Widget version=8.0.2, pid=600", f"widgetd[600]: {WARNING}", "widgetd[600]: Ready")
    failed = (
        "widgetd[700]: Widget version=7.0.15, pid=700",
        f"widgetd[700]: {WARNING}",
        "widgetd[700]: Cannot handle format 12 with password=hunter2xyz",
    )
    return report_of(
        tmp_path_factory.mktemp("bundle"),
        *start(100, "ok", *good, node="n1"),
        line(880, "systemd[1]: Starting idm.service - Identity client..."),
        *start(900, "error", *failed),
        line(960, "systemd[1]: Finished idm.service - Identity client."),
    )


def test_a_message_of_unknown_meaning_is_no_cause_and_leads_to_no_step(report):
    incident = report["postmortem"]["incidents"][0]
    assert not incident["narrative"]["is_established"]
    assert "log file" not in str(incident["actions"])
    assert "example.com" not in str([incident["cause"], incident["actions"], incident["narrative"]["cause_sentences"]])


@pytest.mark.parametrize("view", ["text", "md", "postmortem"])
def test_each_view_shows_the_comparisons(report, view):
    text = fold(render(report, view))
    assert "marks those that the last good start (n1, 10:01:45) did not log" in text
    assert text.count("+ n2/messages") == 1
    assert "Widget version=7.0.15" in text
    assert "Widget version=8.0.2" in text
    assert "idm.service was still starting on n2" in text
    assert "hunter2xyz" not in text


def test_the_html_report_marks_the_new_line(report):
    assert '<b class="listed-mark">+</b>' in render(report, "html")
