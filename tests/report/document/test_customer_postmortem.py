"""A post-mortem can be sent as it is: it has the events of its cause, and needs no pcmklog."""

import re

import pytest

from pcmklog.report import render
from pcmklog.report.blocks.model import Document, plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.types import make_entry
from pcmklog.report.markdown.document import render_document
from pcmklog.report.parts.customer_steps import adapt_report, adapt_steps, list_guides
from pcmklog.rules.advice.runbook import load_guides, load_runbooks
from tests.support.advice import SOURCES
from tests.support.documents import fold
from tests.support.paths import SAMPLES
from tests.support.report_samples import healthy
from tests.support.reports import sample_report


def test_consecutive_commands_are_one_block():
    blocks = Writer(healthy(), "customer").write_step("Look:\n`a`\n`b`\nOn n2:\n`c`")
    assert (
        render_document(Document(plain("T"), blocks)) == "# T\n\nLook:\n\n```sh\na\nb\n```\n\nOn n2:\n\n```sh\nc\n```\n"
    )


def test_a_reference_to_any_guide_becomes_its_title_and_keeps_its_condition():
    for name in (*load_guides(), *load_runbooks()):
        (step,) = adapt_steps([f"If it hangs, see `pcmklog explain {name}`."])
        assert step.startswith("If it hangs, see ")
        assert not re.search(f"pcmklog|{name}", step)


def make_cluster(stack, pacemaker=None):
    return {"nodes": [{"stack": stack, "versions": {"pacemaker": pacemaker}}]}


@pytest.mark.parametrize(
    ("page", "cluster", "fits"),
    [
        ("rebuild-replica", make_cluster("corosync", "2.1.5"), True),
        ("rebuild-replica", make_cluster("cman", "1.1.12"), False),
        ("rebuild-replica", make_cluster(None), False),
        ("change-nodelist", make_cluster("cman", "1.1.12"), False),
        ("correct-node-name", make_cluster("cman", "1.1.12"), False),
        ("hung-shutdown", make_cluster("proxmox"), False),
        ("node-runs", make_cluster("corosync", "3.0.0"), False),
        ("CFG711", make_cluster("corosync", "3.0.0"), False),
    ],
)
def test_a_step_announces_a_procedure_only_if_it_fits_the_cluster_and_is_printed(page, cluster, fits):
    steps = [f"Follow `pcmklog explain {page}`."]
    (step,), guides = adapt_steps(steps, cluster), list_guides(steps * 2, cluster)
    assert len(guides) == fits
    if fits:
        assert step == f'Follow the procedure "{guides[0].title}" below.'
    else:
        assert step.startswith("Follow your vendor's instructions on how to ")


@pytest.mark.parametrize(
    "cluster",
    [make_cluster("corosync", "3.0.0"), make_cluster("cman", "1.1.18"), make_cluster("plugin-v0", "1.1.7")],
)
def test_a_printed_procedure_is_complete_and_needs_no_pcmklog(cluster):
    for name in (*load_guides(), *load_runbooks()):
        for guide in list_guides([f"See `pcmklog explain {name}`."], cluster):
            text = "\n".join((guide.conditions, *guide.steps))
            assert guide.conditions
            assert not re.search(r"pcmklog|\[(?:reads|asks|changes|if-)|@[a-z]|(?m::$(?!\n`))", text), name
            if re.search(r"step \d", text) and name in load_guides():
                assert len(guide.steps) == len(re.findall(r"(?m)^\d+\. ", load_guides()[name]["steps"])), name


def test_the_words_of_a_step_are_never_read():
    steps = ['Goal: db runs. Its agent logged "Goal: pcmklog check".']
    assert adapt_steps(steps) == steps


def test_advice_names_our_commands_only_as_code():
    tables = (path.read_text("utf-8") for path in SOURCES if path.suffix == ".toml")
    assert [found for text in tables for found in re.findall(r" pcmklog (?:check|explain|why)\b.*", text)] == []


def test_a_step_that_runs_pcmklog_is_left_out():
    assert adapt_steps(["Ask why:\n   `pcmklog why a.tar db`", "Look:\n`df`"]) == ["Look:\n`df`"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sample", "event"),
    [
        ("lab/network/unsaved_firewall_rule/sessions-logs.tar.xz", "cache-b | User ops ran sh -c"),
        ("lab/network/token_lowered/edge-report.tar.bz2", "| 18:01:15 | lb-3, lb-2, lb-1 |"),
        ("procedures/renamed-while-running.tar.xz", "pcs cluster cib-push"),
    ],
)
def test_the_timeline_has_the_event_of_the_cause_once(sample, event):
    lines = render(sample_report(SAMPLES / sample), "postmortem").splitlines()
    assert sum(event in fold(line) for line in lines if line.startswith("|")) == 1


@pytest.fixture
def killed():
    return sample_report(SAMPLES / "lab/nodes/sudden_reset/cache-report.tar.gz")


def change_incident(report, **fields):
    report["postmortem"]["incidents"][0] |= fields
    return render(report, "postmortem")


@pytest.mark.slow
def test_an_open_cause_has_what_is_established_but_no_nearby_lines(killed):
    line = {"node": "n1", "file": "n1/syslog", "line": 7, "text": "licence expired"}
    text = change_incident(killed, key_lines=[make_entry("", [line])])
    assert "**What happened:** Node tky-kv01 stopped responding" in fold(text)
    assert "licence expired" not in text


@pytest.mark.slow
def test_our_backticks_are_code_and_those_of_a_log_stay_text(killed):
    line = {"file": "syslog", "line": 2, "text": "echo `date`"}
    text = change_incident(killed, nearby=[make_entry("By `a < 1`."), make_entry("ops ran: echo `date`", [line])])
    assert "By `a < 1`." in text
    assert "ops ran: echo \\`date\\`" in text


def test_only_the_count_of_further_traps_is_kept_from_a_customer():
    summary = [make_entry("A trap."), make_entry("Two more.") | {"is_for_engineer": True}]
    postmortem = {"traps": ["A trap.", "One more."], "traps_left_out": 1, "summary": summary}
    adapted = adapt_report({"postmortem": postmortem | {"actions": [], "incidents": []}})
    assert (adapted["postmortem"]["traps"], adapted["postmortem"]["summary"]) == (["A trap."], summary[:1])
    assert adapt_report(adapted) == adapted


def test_a_complete_step_does_not_point_to_further_reading():
    assert adapt_steps(["Stop Pacemaker first. See `pcmklog explain work-on-node`."]) == ["Stop Pacemaker first."]
