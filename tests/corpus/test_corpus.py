"""The figures over the labelled bundles may only rise; collected where those are there."""

from __future__ import annotations

import json
import tomllib
from pathlib import Path

import pytest

from pcmklog.fleet.archive import Archive
from pcmklog.fleet.like import alike
from pcmklog.fleet.rows import owned
from tests.corpus import scoring
from tests.support.paths import corpus_folder

FOLDER = corpus_folder()
# Cases that are there for what their lines look like.
FORMATS = [
    path.parent
    for kind in (scoring.kinds(FOLDER) if FOLDER else [])
    for path in sorted(kind.glob("*/expect.json"))
    if "parsed_lines" in json.loads(path.read_text("utf-8"))
]


@pytest.mark.parametrize("kind", scoring.kinds(FOLDER) if FOLDER else [], ids=lambda kind: kind.name)
def test_no_figure_falls_below_its_floor(kind: Path):
    scores = scoring.run(kind)
    assert scoring.fallen(scores, scoring.load_floor().get(kind.name, {})) == [], scoring.table(kind.name, scores)


@pytest.mark.skipif(FOLDER is None, reason="needs labelled bundles")
def test_of_ten_findings_with_90_percent_confidence_nine_are_right():
    score = scoring.total(score for kind in scoring.kinds(FOLDER) for score in scoring.run(kind).values())
    assert score.sure_right >= scoring.SURE * score.sure


@pytest.mark.parametrize("case", FORMATS, ids=lambda case: case.name)
def test_no_line_is_lost(case: Path):
    truth, done = json.loads((case / "expect.json").read_text("utf-8")), scoring.results(case.parent)[case.name]
    assert done.lost == ()
    assert done.parsed >= truth["parsed_lines"]
    assert scoring.hosts(truth) <= done.nodes


def test_what_went_alike_on_another_cluster_is_found_again(tmp_path):
    """The gravest incident of a bundle finds one of the same scenario among the first three, nine times of ten."""
    found = {
        case: done.tables
        for kind in scoring.kinds(FOLDER)
        for case, done in scoring.results(kind).items()
        if done.tables
    }
    archive = Archive.made(tmp_path / "archive")
    whole: dict[str, list] = {}
    for case, tables in found.items():
        tables["bundles"][0] |= {"name": case, "path": case, "added": "2026-12-01"}
        found[case] = owned(case, tables)
        for table, rows in found[case].items():
            whole.setdefault(table, []).extend(rows)
    archive.add(whole, "2026-12")
    missed, asked = [], 0
    for cases in tomllib.loads(Path(__file__).with_name("scenarios.toml").read_text("utf-8")).values():
        here = [case for case in cases if case in found]
        for case in here if len(here) > 1 else ():
            asked += 1
            first = [one.bundle for one in alike(archive, found[case], case, most=3)]
            missed += [(case, first)] if not set(first) & set(here) else []
    assert len(missed) <= asked / 10, missed
