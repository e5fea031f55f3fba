"""Known bundles are analysed again on request, and an analysis in which pcmklog failed is never kept."""

import json
import re
import shutil
from pathlib import Path

import pytest
from distributed import LocalCluster

from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.cli.fleet.causes import move_conclusions
from pcmklog.cli.fleet.sources import list_bundles
from pcmklog.cli.fleet.work import AddOptions, add_bundles
from tests.support.paths import ROOT, unpack_sample

STORED = ROOT / "sample_logs/stored"
CASE = ROOT / "sample_logs/rules/FEN601/bad"


@pytest.fixture(scope="module")
def scheduler():
    with LocalCluster(
        n_workers=1, threads_per_worker=1, processes=False, protocol="tcp", host="127.0.0.1",
        dashboard_address="127.0.0.1:0",
    ) as cluster:  # fmt: skip
        yield cluster.scheduler_address


@pytest.fixture
def add(scheduler, tmp_path):
    def add(path, **options):
        found, _ = list_bundles([str(path)])
        return add_bundles(Archive.made(tmp_path / "fleet"), found, AddOptions(scheduler=scheduler, **options))

    return add


@pytest.fixture
def ask(tmp_path):
    def ask(question):
        with Archive(tmp_path / "fleet").connect() as database:
            return fetch_rows(database, question)

    return ask


@pytest.mark.slow
def test_a_new_analysis_keeps_notes_customer_and_origin(add, ask, tmp_path):
    unpack_sample(STORED / "0.4.0/fleet.tar.gz", tmp_path)
    kept = (
        "select bundle, name, path, size, customer, added, case_notes, notes_modified from bundles order by all",
        "select bundle, cause_rejected, cited from incidents where cause_rejected is not null",
    )
    before = [*map(ask, kept)]
    done = add(STORED / "0.1.0/cases", again=True, customer="Another")
    assert (done.new, done.renewed, done.warnings) == (0, 3, [])
    assert all(before)
    assert [*map(ask, kept)] == before
    assert ask("from bundles where pcmklog = '0.4.0'") == []


@pytest.mark.slow
def test_a_bundle_that_an_earlier_release_could_not_read_gets_its_rows(add, ask, tmp_path):
    add(CASE)
    (row,) = ask("select bundle, name, path, size, modified from bundles")
    Archive(tmp_path / "fleet").replace({"bundles": [row | {"failure": "There is no cluster log in it."}]})
    assert (add(CASE).renewed, add(CASE, again=True).renewed) == (0, 1)
    assert ask("select failure from bundles") == [{"failure": None}]


@pytest.mark.slow
@pytest.mark.usefixtures("allow_internal_errors")
def test_an_analysis_with_an_internal_error_is_told_and_never_stored(add, ask, monkeypatch):
    def add_with_error(**options):
        with monkeypatch.context() as patch:
            patch.setattr("pcmklog.rules.engine.detect.demote_planned_work", None)
            done = add(CASE, **options)
        assert (done.new, done.renewed) == (0, 0)
        assert "planned work failed inside pcmklog" in done.failures[0][1]

    add_with_error()
    assert ask("from bundles") == []
    assert add(CASE).new == 1
    before = ask("from findings")
    add_with_error(again=True)
    assert ask("from findings") == before


@pytest.mark.slow
@pytest.mark.parametrize("order", [("cases", "cases/shop"), ("cases/shop", "cases")])
def test_the_folder_around_a_case_is_the_same_bundle(add, tmp_path, order):
    shutil.copytree(CASE, tmp_path / "cases/shop")
    assert [add(tmp_path / name).new for name in order] == [1, 0]


@pytest.mark.slow
def test_cases_that_look_like_nodes_are_not_joined_silently(add, tmp_path):
    for name in ("shop", "mail"):
        (tmp_path / "cases" / name).mkdir(parents=True)
        for log in CASE.glob("*/pacemaker.log"):
            text = re.sub(r"node(?=\d)", name, log.read_text())
            (tmp_path / "cases" / name / f"{log.parent.name.replace('node', name)}.log").write_text(text)
    (warning,) = add(tmp_path / "cases").warnings
    assert "has 2 clusters" in warning


@pytest.mark.slow
def test_a_worker_in_another_folder_finds_the_rules(scheduler, run, tmp_path):
    (tmp_path / "myrules").mkdir()
    assert not Path("myrules").exists()
    done = run("fleet", "add", CASE, "--into", "fleet", "--scheduler", scheduler, "--rules", "myrules", cwd=tmp_path)
    assert done.returncode == 0, done.stdout + done.stderr


def make_outline(*incidents):
    """Return a report with one finding for each incident, which is given as its code and hour."""
    findings = [
        {"id": f"f{number}", "code": code, "node": "a", "nodes": [], "at": f"2026-01-01T{hour}:00:00.000Z"}
        for number, (code, hour) in enumerate(incidents, 1)
    ]
    return {"findings": findings, "incidents": [{"id": f"i{f['id'][1:]}", "findings": [f["id"]]} for f in findings]}


OLD = [{"id": "f1", "incident": "i1", "code": "FEN601", "node": "a", "at": "2026-01-01T10:00:00"}]
NOTES = json.dumps({"conclusions": [{"heading": "i1", "incident": "i1"}, {"heading": "Other", "incident": None}]})


@pytest.mark.parametrize("code", ["FEN601", "MEM407"])
def test_notes_follow_their_incident_to_its_new_number(code):
    notes = json.loads(NOTES)
    assert move_conclusions(notes, OLD, make_outline(("FEN601", 15), (code, 10))) == []
    assert [one["incident"] for one in notes["conclusions"]] == ["i2", None]


def test_notes_on_an_incident_that_is_gone_wait_for_its_return():
    notes = json.loads(NOTES)
    assert move_conclusions(notes, OLD, make_outline(("FEN601", 15))) == ["i1"]
    assert [one["incident"] for one in notes["conclusions"]] == [None, None]
    move_conclusions(notes, [], make_outline(("FEN601", 15), ("FEN601", 10)))
    assert [one["incident"] for one in notes["conclusions"]] == ["i2", None]
