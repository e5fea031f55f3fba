"""What rules and scripts of users import keeps its names and arguments."""

import inspect

import pytest

from pcmklog import analyze, compare, model, notebook, rule, store, timeline, words
from pcmklog.bundle import open_bundle
from pcmklog.detectors import status
from pcmklog.privacy import standins
from tests.support.paths import SAMPLES

OFFERED = {
    analyze: "analyze timeline compare picture lines examine build_report load reopen derive "
    "load_messages load_rules find Examined Options Report",
    compare: "compare render sequences side",
    model: "Event Evidence Finding Given Line Member Note PcmklogError Setting SEVERITIES ConfigError ConfigResult",
    notebook: "Analysis",
    rule: "Rule bounded chosen rule rules",
    standins: "load",
    status: "status_facts facts_about detect_entry status_finding status_candidate is_left_to_logs capitalize "
    "CONFIDENCE DAY_S FIRST NORMAL LAST AFTER_FACTS",
    timeline: "Wanted",
    store: "Row Store once",
    words: "clock day duration listing ranges version_key Version",
}
ARGUMENTS = {
    analyze.analyze: "paths options",
    analyze.examine: "paths options",
    analyze.timeline: "paths wanted options",
    analyze.compare: "paths names options",
    rule.rule: "code name severity reads",
    rule.rules: "folders",
    store.Store.rows: "self query values",
    store.Store.events: "self kinds",
}
USER_RULE = '''"""Corosync said that it is up.

## What it finds
A start of Corosync.

## Why it matters
It shows that rules of users still run.

## What to do
Nothing.
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.store import Store
from pcmklog.words import clock


@rule("OWN001", "corosync-started", "info", reads=("corosync.started",))
def corosync_started(store: Store) -> Iterator[Finding]:
    for event in store.events("corosync.started"):
        yield Finding(event.node, f"Corosync started at {clock(event.ts)}.", at=event.ts, evidence=(event.id,))
'''


@pytest.mark.parametrize("module", OFFERED, ids=lambda module: module.__name__)
def test_a_module_offers_its_names(module):
    assert [name for name in OFFERED[module].split() if not hasattr(module, name)] == []


@pytest.mark.parametrize("function", ARGUMENTS, ids=lambda function: function.__qualname__)
def test_a_function_takes_its_arguments(function):
    names = ARGUMENTS[function].split()
    assert [*inspect.signature(function).parameters][: len(names)] == names


@pytest.mark.parametrize("module", OFFERED, ids=lambda module: module.__name__)
def test_the_signature_of_every_public_function_can_be_inspected(module):
    """`inspect.signature` evaluates the annotations, so it fails on a name that only the type checker imports."""
    offered = [getattr(module, name) for name in getattr(module, "__all__", OFFERED[module].split())]
    methods = [member for owner in filter(inspect.isclass, offered) for _, member in inspect.getmembers(owner)]
    unreadable = []
    for function in filter(inspect.isfunction, [*offered, *methods]):
        if function.__name__.startswith("_"):
            continue
        try:
            inspect.signature(function)
        except NameError:
            unreadable.append(function.__qualname__)
    assert unreadable == []


def test_a_rule_of_a_user_runs_with_the_public_names(tmp_path):
    (tmp_path / "rules").mkdir()
    (tmp_path / "rules" / "own001.py").write_text(USER_RULE)
    log = tmp_path / "corosync.log"
    log.write_text(
        "Jun 01 10:00:00 corosync [MAIN  ] Corosync Cluster Engine ('1.4.7'): started and ready to provide service.\n"
    )
    report = analyze.analyze(log, rules=tmp_path / "rules")
    assert [finding["title"] for finding in report["findings"] if finding["code"] == "OWN001"]


ONE_PATH = {
    "analyze": lambda path: analyze.analyze(path, page=False)["findings"],
    "lines": lambda path: [*analyze.lines(path, timeline.Wanted())],
    "why": lambda path: analyze.why(path, "node1"),
    "answers": lambda path: [*next(analyze.answers(path).ask("select code from findings")).batches],
    "load": lambda path: analyze.load(path, store.Store()).name,
    "open_bundle": lambda path: [member.path for member in open_bundle(path)],
}


@pytest.mark.parametrize("call", ONE_PATH.values(), ids=ONE_PATH)
def test_a_single_path_means_the_same_as_a_list_with_it(call):
    path = SAMPLES / "rules/FEN601/bad"
    assert call(str(path)) == call([path])


def test_one_bundle_is_not_counted_by_its_characters():
    with pytest.raises(model.PcmklogError, match="Name two bundles"):
        analyze.compare("ab")
