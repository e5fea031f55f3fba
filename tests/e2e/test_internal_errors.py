"""A failure inside pcmklog is told first in every view.  It is never an all-clear, nor a fact about the cluster."""

import json
import os
import re
import shutil
from dataclasses import replace
from functools import partial, wraps
from pkgutil import resolve_name
from random import Random

import pytest

from pcmklog import pipeline
from pcmklog.analyze import analyze, build_report, collect_evidence
from pcmklog.cli.commands.analyze import choose_exit_status
from pcmklog.incidents.causes import chain
from pcmklog.incidents.causes.questions import WhyFound
from pcmklog.incidents.causes.suspects import changes, sources
from pcmklog.query import checks
from pcmklog.query.evidence.text import SIZE, render_evidence
from pcmklog.query.sequences.answer import ask_sequences
from pcmklog.query.sequences.views import render_sequences
from pcmklog.query.why.bundle import ask_bundle
from pcmklog.query.why.text import render_text
from pcmklog.report import render
from pcmklog.rules.checks.run import FUNCTIONS
from tests.support.paths import SAMPLES
from tests.support.selection import WANTS_ALL

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("allow_internal_errors")]

SEED = os.environ.get("PCMKLOG_SEED", "0")
RESTART = next((SAMPLES / "lab/network/network_restart").glob("*.tar.*"))
HEALTHY = SAMPLES / "rules/ORD101/good"
WARNING = "The analysis is incomplete"
ALL_CLEAR = re.compile(
    r"(?i)recorded no failure|no (known|serious) fault found|shows? no (known )?fault|no reason was found"
)
ADDING_PASSES = [
    "rules.engine.detect.attach_repeated_errors",
    "rules.engine.detect.demote_bystanders",
    "rules.engine.detect.demote_planned_work",
    "rules.engine.detect.add_identities",
    "incidents.causes.diagnose.find_aggravations",
    "incidents.causes.diagnose.find_known_problems",
    "incidents.causes.diagnose.describe_log_limits",
    "incidents.explain.list_orderly_moves",
    "incidents.explain.list_database_claims",
    "incidents.impact.decisions.select_decisions",
    "query.examined.write_lead_lists",
    "incidents.comparisons.compare.compare_failure",
    "report.data.waterfall.compare_sequences",
    "report.data.assemble.answer_lines",
    "report.data.assemble.describe_work",
    "report.data.assemble.describe_other_reactions",
]
PASSES = [*ADDING_PASSES, "incidents.causes.diagnose.order_claims", "incidents.steps.next_step.plan_actions"]
USERS_RULE = '''"""A rule."""
from pcmklog.rule import rule
@rule("USR001", "breaks", "error")
def breaks(store):
    raise KeyError("password=Tr0ub4dor")
'''


def break_down(*_arguments, **_options):
    raise KeyError("x")


def break_rule(monkeypatch, code):
    rules = [replace(rule, find=break_down, reads=()) if rule.code == code else rule for rule in pipeline.load_rules()]
    monkeypatch.setattr(pipeline, "load_rules", lambda _folders: rules)


def break_one(functions, broken):
    return tuple(break_down if function is broken else function for function in functions)


def check_views(bundle):
    done = pipeline.explain(pipeline.examine([bundle], jobs=1))
    report = build_report(done, page=False)
    views = [render(report, view) for view in ("text", "md", "postmortem")]
    views += [
        report["verdict"]["summary"],
        render(report, "html").partition('<section id="verdict"')[2].partition("</section>")[0],
        render_text(ask_bundle(done.store, done.findings, None, None), 100),
        checks.render_text(checks.check_clusters(done), 100),
        render_sequences(ask_sequences(done, report, None)),
        render_evidence(collect_evidence(done, {}, summary=False), SIZE, "BUNDLE"),
    ]
    for view in views:
        assert WARNING in view[:400]
        assert not ALL_CLEAR.search(" ".join(view.split()))
    assert "nalysis incomplete" in render(report, "svg")
    assert choose_exit_status(report) != 0
    return report


@pytest.mark.parametrize("turn", range(8 if WANTS_ALL else 1))
@pytest.mark.parametrize("kind", ["rule", "move", "source", "pass"])
def test_a_drawn_part_that_raises_is_told_first(monkeypatch, kind, turn):
    choose = Random(f"{SEED} {kind} {turn}").choice
    if kind == "rule":
        break_rule(monkeypatch, choose(pipeline.load_rules()).code)
    elif kind == "move":
        monkeypatch.setitem(chain.MOVES, WhyFound, break_one(chain.MOVES[WhyFound], choose(chain.MOVES[WhyFound])))
    elif kind == "source":
        monkeypatch.setattr(sources, "OF_FAILURES", break_one(sources.OF_FAILURES, choose(sources.OF_FAILURES)))
    else:
        monkeypatch.setattr(f"pcmklog.{choose(PASSES)}", break_down)
    check_views(RESTART)


def test_without_the_rule_of_the_only_fault_there_is_no_result(monkeypatch):
    break_rule(monkeypatch, "RSC803")
    assert choose_exit_status(check_views(RESTART)) == 2


def test_without_the_source_of_the_cause_no_log_counts_as_searched(monkeypatch):
    monkeypatch.setattr(sources, "OF_FAILURES", break_one(sources.OF_FAILURES, changes.blame_changes))
    assert check_views(RESTART)["incidents"][0]["diagnosis"]["searched"] is None


def test_passes_that_only_add_leave_the_cause_and_its_steps(monkeypatch):
    for name in ADDING_PASSES:
        monkeypatch.setattr(f"pcmklog.{name}", wraps(resolve_name(f"pcmklog.{name}"))(partial(break_down)))
    monkeypatch.setitem(FUNCTIONS, next(iter(FUNCTIONS)), break_down)
    report = check_views(RESTART)
    incident = report["postmortem"]["incidents"][0]
    assert (incident["grade"], bool(incident["prevention"])) == ("cause", True)
    assert sum(note["code"] == "internal-error" for note in report["unread"]) == len(ADDING_PASSES) + 1


def test_no_step_is_advised_if_the_gate_fails(monkeypatch):
    monkeypatch.setattr("pcmklog.incidents.steps.next_step.plan_actions", break_down)
    assert check_views(RESTART)["postmortem"]["incidents"][0]["actions"] == []


def test_a_failure_in_one_of_several_clusters_is_told(monkeypatch, tmp_path):
    for name in ("corosync3-healthy.tar.gz", "cman-leave-refused.tar.gz"):
        shutil.copy(SAMPLES / "bundles" / name, tmp_path)
    break_rule(monkeypatch, "FRK203")
    assert len(check_views(tmp_path)["clusters"]) == 2


def test_a_saved_database_does_not_keep_an_incomplete_result(monkeypatch, tmp_path):
    with monkeypatch.context() as patch:
        break_rule(patch, "ORD101")
        analyze([SAMPLES / "rules/ORD101/bad"], database=tmp_path / "case.db", page=False)
    report = analyze([tmp_path / "case.db"], page=False)
    assert (report["unread"], "ORD101" in {finding["code"] for finding in report["findings"]}) == ([], True)


@pytest.mark.parametrize(("words", "status"), [(["analyze", "-o", "-"], 2), (["timeline"], 0)])
def test_each_command_warns_of_a_users_rule_that_raises(run, tmp_path, words, status):
    (tmp_path / "usr001.py").write_text(USERS_RULE)
    done = run(*words, HEALTHY, "--rules", tmp_path)
    assert (done.returncode, done.stderr.count("\n"), "USR001" in done.stderr) == (status, 1, True)
    assert "Tr0ub4dor" not in done.stdout + done.stderr
    assert not ALL_CLEAR.search(done.stdout)
    assert "usr001.py" in run(*words, HEALTHY, "--rules", tmp_path, "--debug").stderr


def test_a_users_finding_with_a_wrong_field_costs_only_its_rule(run, tmp_path):
    faulty = 'from pcmklog.model import Finding; yield Finding(None, "Wrong.", until="Tr0ub4dor", confidence="high")'
    (tmp_path / "usr001.py").write_text(USERS_RULE.partition("raise")[0] + faulty)
    done = run("analyze", SAMPLES / "rules/ORD101/bad", "--rules", tmp_path, "--format", "json", "-o", "-")
    assert (done.returncode, "USR001" in done.stderr, "`until`" in done.stderr) == (1, True, True)
    assert "ORD101" in {finding["code"] for finding in json.loads(done.stdout)["findings"]}
    assert "Tr0ub4dor" not in done.stdout + done.stderr


@pytest.mark.parametrize(
    ("rule", "part"),
    [(USERS_RULE, "rule USR001"), (USERS_RULE.partition("raise")[0] + "import os; os._exit(9)", "the whole analysis")],
    ids=["raises", "ends-its-process"],
)
def test_watch_tells_its_stream_and_its_command_of_a_failed_part(run, tmp_path, rule, part):
    (tmp_path / "usr001.py").write_text(rule)
    log = (SAMPLES / "rules/RSC802/bad/node3/pacemaker.log").read_text()
    options = "--rules", tmp_path, "--state", "state", "--format", "json", "--exec", "sh -c 'cat >> alerts'"
    done = run("watch", "-", *options, input=log, cwd=tmp_path, fresh=True)
    notice, *incidents = map(json.loads, done.stdout.splitlines())
    assert (notice["event"], notice["failed_parts"]) == ("incomplete", [part])
    assert all(event["event"] == "new" and event.keys() < notice.keys() for event in incidents)
    assert notice in map(json.loads, (tmp_path / "alerts").read_text().splitlines())
    assert "Tr0ub4dor" not in done.stdout
