"""An author's cause replaces our interpretations, and leaves the record and the essential steps."""

import re
from copy import deepcopy

import pytest

from pcmklog import analyze
from pcmklog.cli.commands.analyze import print_warnings
from pcmklog.model import AdviceStep
from pcmklog.report import render
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.parts.account import list_accounts
from pcmklog.report.parts.environment import describe_software
from pcmklog.report.privacy.secrets.masking import masked
from pcmklog.rules.advice.plan import Action, Stage
from tests.support.logs import bundle, text
from tests.support.notes import FAILURE, cut, list_fields, list_warnings, prepare, write


def give_diagnosis(incident):
    name = incident["id"]
    now, fix = [f"Our search {name}.", f"Our start {name}."], [f"Our warning {name}.", f"Our repair {name}."]
    fix.append(f"Our unstandby {name}.")
    incident.update(now=now, fix=fix, actions=[*now, *fix], prevention=[f"Our lesson {name}."], grade="cause")
    incident.update(precautions=[fix[0]], essential_steps=[now[1], fix[0], fix[2]], repair_steps=[*now, fix[1]])
    narrative, cause = incident["narrative"], [f"Our cause of {name}."]
    narrative.update(is_established=True, title=cause, cause=cause, cause_sentences=[cause])
    narrative["brief"]["cause_heading"] = narrative["brief"]["cause"] = cause
    narrative["timeline"][0]["is_cause"] = True


@pytest.fixture(scope="module")
def several(tmp_path_factory):
    later = [(at + 3400, line.replace("shopweb", "db")) for at, line in FAILURE]
    logs = bundle(tmp_path_factory.mktemp("two"), {"alpha1/messages": text(FAILURE + later)})
    return prepare(analyze.examine([logs]), give_diagnosis)


@pytest.mark.parametrize(
    ("action", "is_essential"),
    [
        (Action(AdviceStep("Start it.", effect="changes")), True),
        (Action(AdviceStep("Read the log.", effect="reads")), False),
        (Action(AdviceStep("Raise the timeout.", effect="changes"), restores=False), False),
        (Action(AdviceStep("Check the data.", effect="reads"), restores=False, is_completion=True), True),
        (Action(AdviceStep("Check the data.", effect="reads"), origin=("check-interrupted-stop",)), True),
        (Action(AdviceStep("End standby."), restores=False, stage=Stage.RUNBOOK, origin=("standby-ended",)), True),
        (Action(AdviceStep("Reload."), restores=False, stage=Stage.RUNBOOK, origin=("corosync-reloaded",)), False),
    ],
)
def test_a_step_is_essential_if_it_protects_or_restores(action, is_essential):
    assert action.is_essential == is_essential


@pytest.mark.parametrize(
    ("notes", "kept"),
    [
        ("Fix: Call us.", "search start warning unstandby lesson"),
        ("Cause: A cable.", "start warning unstandby"),
        ("Rejected: It came later.", "warning unstandby"),
        ("Cause: A cable.\nFix: Call us.", "start warning unstandby"),
        ("Cause: A cable.\nNow: Call us.", ""),
        ("Cause: A cable.\nNow: none", ""),
    ],
)
def test_only_now_removes_an_essential_step_and_the_author_learns_of_each_loss(several, capsys, notes, kept):
    report = several(f"## i1\n{notes}")
    assert re.findall(r"Our (\w+) i1", cut(write(report), "What to do")) == kept.split()
    print_warnings(report, local=False)
    dropped = re.findall(r"the notes drop this step: Our (\w+) i1", capsys.readouterr().err)
    assert sorted((*dropped, *kept.split())) == ["lesson", "repair", "search", "start", "unstandby", "warning"]


@pytest.mark.parametrize("form", ["text", "md", "postmortem", "outages"])
def test_a_cause_of_the_whole_case_leaves_none_of_our_interpretations(several, form):
    assert "Our cause" in render(several("Author: Dana"), form)
    shown = render(several("Cause: A cable."), form)
    assert "A cable" in shown
    assert re.findall("Our (?:cause|repair|lesson|search)|Root cause|root cause|Not established", shown) == []


def test_planned_work_gives_way_to_a_cause(several):
    def add_work(report):
        report = deepcopy(report)
        work = {"text": "Our view of the work.", "brief": "Our view of the work.", "began": "", "outcome": "unfinished"}
        work |= {"is_minor": False, "incidents": ["i1"], "deviations": ["x"], "actions": ["End it."], "steps": []}
        report["postmortem"]["planned_work"] = [work]
        return write(report)

    assert "Our view" in add_work(several("## i2\nCause: A cable."))
    for notes in ("Cause: A cable.", "## i1\nCause: A cable."):
        assert "Our view" not in add_work(several(notes))


def test_the_chart_no_longer_marks_our_cause(several):
    before, after = (list_accounts(Writer(several(notes), "customer"))[0] for notes in ("Remark: x", "## i1\nCause: x"))
    assert [event["at"] for event in before.list_events()] == [event["at"] for event in after.list_events()]
    assert [any(event["is_cause"] for event in own.list_events()) for own in (before, after)] == [True, False]


@pytest.mark.parametrize("name", ["i1", "i2"])
def test_the_incident_of_the_author_is_first_and_has_one_sentence_in_the_table(several, name):
    report = several(f"## {name}\nCause: A cable broke. It was old.")
    assert re.search(r"## Incident (i\d)", write(report))[1] == name
    assert re.search(rf"(?m)^\| {name} \|.*", write(report))[0].endswith("| A cable broke. |")
    assert render(report, "text").startswith("A cable broke.")


def test_a_cause_is_not_called_one_if_nothing_failed(several):
    postmortem = write(several("Summary: Nothing failed\nCause: It was a test."))
    assert "**What happened:** It was a test." in postmortem


def test_only_a_person_can_leave_out_the_byline(several):
    assert "Dana" in write(several("Author: Dana\nCause: A cable."))
    report = several("Author: Dana\nByline: none\nCause: A cable.")
    assert ("Dana" in write(report), list_warnings(report)) == (False, [])
    for notes in ("Author: a language model\nByline: none", "Author: Dana\nByline: Support"):
        report = several(f"{notes}\nCause: A cable.")
        assert "omits_byline" not in report["case_notes"]
        assert "Byline" in "".join(list_warnings(report))


@pytest.mark.parametrize("code", ["```ini\nAfter=a\n```", "~~~INI\nAfter=a\n~~~", "{code:ini}\nAfter=a\n{code}"])
def test_a_code_block_keeps_its_language(several, code):
    assert list_fields(f"Remark: Add:\n{code}") == [("remarks", "Add:\n```ini\nAfter=a\n```")]
    assert "Add:\n\n```ini\nAfter=a\n```" in write(several(f"Remark: Add:\n{code}"))


def test_a_secret_is_hidden_in_code_of_any_language():
    code = "Run:\n```{}\npcs stonith update f \\\n  password=Winter25xyzzy\n```"
    assert "Winter" not in masked(code.format("text"))
    assert masked(code.format("text")).replace("```text", "```") == masked(code.format(""))


def test_a_version_that_the_cib_states_is_no_estimate():
    node = {"name": "a", "stack": "corosync", "releases": {"pacemaker": {"range": "2.0.5-2.1.5"}}}
    assert "Pacemaker 2.0.5-2.1.5 (estimated)" in describe_software({"nodes": [node]})
    settings = [{"path": "property.dc-version", "values": {"a": "2.1.5-a3f44794f94"}}]
    assert describe_software({"nodes": [node], "settings": settings}).partition(" (")[0] == "Pacemaker 2.1.5"
