"""The figures over the labelled bundles may only rise."""

import json
import tomllib
from pathlib import Path

import pytest

from pcmklog.cli.fleet.archive import Archive
from pcmklog.cli.fleet.like import rank_incidents
from pcmklog.cli.fleet.rows import add_bundle_id
from tests.corpus import scoring
from tests.properties.trial import load_bundle
from tests.support.paths import corpus_folder
from tests.support.selection import WANTS_ALL
from tools.score import campaigns
from tools.score.cases import load_truth

pytestmark = [pytest.mark.slow, pytest.mark.corpus]

FOLDER = corpus_folder()
KINDS = scoring.kinds(FOLDER) if FOLDER else []
# Cases that are there for what their lines look like.
FORMATS = [
    case
    for kind in KINDS
    for case in scoring.cases(kind)
    if "parsed_lines" in json.loads((case / "expect.json").read_text("utf-8"))
]
STAGES = tomllib.loads(Path(__file__).with_name("likeness.toml").read_text("utf-8"))


@pytest.mark.parametrize("kind", KINDS, ids=[kind.name for kind in KINDS])
def test_no_figure_falls_below_its_floor(kind: Path):
    scores, floor = scoring.run(kind), scoring.load_floor().get(kind.name, {})
    assert scoring.comparable(scores, floor), f"no floor: run `python -m tests.corpus {kind} --update`"
    assert scoring.fallen(scores, floor) == [], scoring.table(kind.name, scores)


@pytest.mark.parametrize("kind", KINDS, ids=[kind.name for kind in KINDS])
def test_no_report_contradicts_itself(kind: Path):
    assert {case.name: found for case in scoring.cases(kind) if (found := scoring.result(case).contradictions)} == {}


def test_each_event_of_a_long_run_is_reported_apart_and_right():
    case = FOLDER / "campaigns/cts2-by-hand"
    _, report = load_bundle(case)
    judgements = [campaigns.judge(test, report) for test in load_truth(case, campaigns.TRUTH_FILE)["tests"]]
    assert {number: one.problems for number, one in enumerate(judgements) if one.problems} == {}


def test_of_ten_findings_with_90_percent_confidence_nine_are_right():
    score = scoring.total(score for kind in KINDS for score in scoring.run(kind).values())
    assert score.sure_right >= scoring.SURE * score.sure > 0


@pytest.mark.parametrize("case", FORMATS, ids=[case.name for case in FORMATS])
def test_no_line_is_lost(case: Path):
    truth, done = json.loads((case / "expect.json").read_text("utf-8")), scoring.result(case)
    assert done.lost == ()
    assert done.parsed >= truth["parsed_lines"]
    assert scoring.hosts(truth) <= done.nodes


def test_year_and_hour_of_public_bundles_are_those_that_their_lines_name():
    public = scoring.cases(FOLDER / "public")
    assert public
    assert [case.name for case in public if not scoring.result(case).dates_agree] == []


@pytest.mark.parametrize("stage", [name for name in STAGES if WANTS_ALL or not STAGES[name].get("optional")])
def test_what_went_alike_on_another_cluster_is_found_again(tmp_path, stage):
    """A bundle's first incident finds one of the same scenario among the first three, but for the listed misses."""
    stages, reached = [*STAGES.values()], [*STAGES].index(stage) + 1
    listed = {case for earlier in stages[:reached] for case in earlier["misses"]}
    left_out = {kind for later in stages[reached:] for kind in later["kinds"]}
    cases = [case for kind in KINDS if kind.name not in left_out for case in scoring.cases(kind)]
    analysed = {case.name: scoring.result(case) for case in cases}
    found = {name: done.tables for name, done in analysed.items() if done.tables}
    archive = Archive.made(tmp_path / "archive")
    whole: dict[str, list] = {}
    for case, tables in found.items():
        tables["bundles"][0] |= {"name": case, "path": case, "added": "2026-12-01"}
        found[case] = add_bundle_id(case, tables)
        for table, rows in found[case].items():
            whole.setdefault(table, []).extend(rows)
    archive.add(whole, "2026-12")
    database = archive.connect()
    missed, asked = {}, 0
    for scenario in tomllib.loads(Path(__file__).with_name("scenarios.toml").read_text("utf-8")).values():
        here = [case for case in scenario if case in found]
        for case in here if len(here) > 1 else ():
            asked += 1
            first = [one.bundle for one in rank_incidents(database, case, "i1", 3, {})]
            if not set(first) & set(here):
                missed[case] = first
    assert asked >= 10, "the scenarios name too few cases of this corpus"
    assert {case: first for case, first in missed.items() if case not in listed} == {}, "not in likeness.toml"
