"""The report does not depend on how the database works: in memory or by statements, planned or as they stand,
asked all or only what can have an answer."""

import re

import pytest

from pcmklog.analyze import analyze
from pcmklog.database import events, store, tuning
from pcmklog.report import render_bytes
from pcmklog.report.data.lines import event_log
from tests.support.paths import SAMPLES, list_rule_files
from tests.support.reports import examine_once, sample_report
from tests.support.rule_samples import examine_sample, find_alone, load_sample
from tests.support.selection import pick_distinct

pytestmark = pytest.mark.slow

FAULTY = sorted(path.parent.name for path in SAMPLES.glob("rules/*/bad"))
OWN_SQL = re.compile(r"store\.(?:rows|one|arrays|events_where|execute)\(|\bQuery\(")


def treat_as_large(monkeypatch):
    monkeypatch.setattr(tuning, "MAX_UNOPTIMIZED_EVENTS", -1)
    monkeypatch.setattr(events, "MAX_EVENTS_IN_MEMORY", -1)


def name_queries(code):
    """Return the code of a rule with SQL of its own, else its family, whose rules read the same derived tables."""
    has_sql = any(OWN_SQL.search(path.read_text("utf-8")) for path in list_rule_files(f"{code.lower()}_*.py"))
    return code if has_sql else code[:3]


@pytest.mark.parametrize("code", pick_distinct(FAULTY, name_queries))
def test_every_fault_is_found_alike_in_a_large_bundle(monkeypatch, code):
    """All tables are derived in both ways; of the rules only the sample's own runs, and no report is built."""
    as_small = examine_sample(code, "bad").alone
    treat_as_large(monkeypatch)
    assert as_small
    assert find_alone(load_sample(code, "bad"), code) == as_small


@pytest.mark.parametrize(
    "sample",
    [
        "rules/VER304/bad",
        "rules/MEM404/bad",
        "rules/ORD114/bad",
        "bundles/plugin-v0-with-v1.tar.bz2",
        "bundles/corosync3-partition.tar.bz2",
    ],
)
def test_small_and_large_bundles_are_asked_alike(monkeypatch, sample):
    as_few = analyze([SAMPLES / sample], jobs=1) if sample.startswith("rules") else sample_report(SAMPLES / sample)
    treat_as_large(monkeypatch)
    monkeypatch.setattr(store.Store, "_meets_requirements", lambda *_: True)
    assert analyze([SAMPLES / sample], jobs=1) == as_few


def test_the_json_report_needs_nothing_that_only_the_page_shows():
    sample = SAMPLES / "rules/FRK204" / "bad"
    assert render_bytes(analyze([sample], jobs=1, page=False), "json") == render_bytes(
        analyze([sample], jobs=1), "json"
    )


def has_order(query):
    query, inner = re.sub(r"--.*|'[^'\n]*'", "", getattr(query, "sql", query)), True
    while inner:
        query, inner = re.subn(r"\([^()]*\)", "", query)
    return "order by" in query


@pytest.mark.parametrize(
    "sample", ["rules/CFG702/bad", "rules/CFG703/bad", "rules/CLK902/bad", "rules/RSC805/bad", "formats/prefixed"]
)
def test_rows_for_which_no_order_was_asked_may_come_in_any(monkeypatch, sample):
    usual, rows = analyze([SAMPLES / sample], jobs=1), store.Store.rows
    monkeypatch.setattr(
        store.Store, "rows", lambda self, query, *values: rows(self, query, *values)[:: 1 if has_order(query) else -1]
    )
    assert analyze([SAMPLES / sample], jobs=1) == usual


@pytest.mark.parametrize(("limit", "value"), [("MOST_EVENTS", 400), ("MOST_BYTES", 40_000)])
def test_a_page_that_cannot_hold_all_events_keeps_the_proofs(monkeypatch, limit, value):
    done = examine_once(SAMPLES / "bundles" / "corosync3-killed-and-fenced.tar.gz")
    whole = event_log.build_event_log(done.store, done.findings)
    monkeypatch.setattr(event_log, limit, value)
    part = event_log.build_event_log(done.store, done.findings)
    assert part["left_out"] > whole["left_out"] == 0
    assert {*part["proofs"].values()} == {*whole["proofs"].values()}


def test_a_list_of_members_counts_although_the_log_ends_with_it(tmp_path):
    (tmp_path / "log").write_text("""\
Nov  2 10:00:05 elm corosync[7]: [TOTEM ] A new membership (1.9) was formed. Members joined: 2
Nov  2 10:00:05 elm corosync[7]: [QUORUM] Members[2]: 1 2
Nov  2 10:09:00 oak corosync[7]: [MAIN  ] Completed service synchronization, ready to provide service.
""")
    assert [len(ring["members"]) for ring in analyze([tmp_path / "log"], jobs=1)["memberships"]] == [2]
