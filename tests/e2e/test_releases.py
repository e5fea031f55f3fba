"""The documented Python names and queries answer on the stored files of every release.

A new release adds its files to `sample_logs/stored/` and a row to `RELEASES`.
"""

import json
import re
import shutil
from functools import cache
from itertools import product
from pathlib import Path
from typing import NamedTuple

import duckdb
import pytest

from pcmklog import analyze
from pcmklog.database import views
from pcmklog.database.tuning import open_database
from pcmklog.model import PcmklogError
from pcmklog.notebook import Analysis
from pcmklog.privacy import standins
from pcmklog.store import Store
from pcmklog.timeline import Wanted
from tests.support.databases import unpack_database
from tests.support.paths import ROOT, SAMPLES, unpack_sample
from tests.support.selection import WANTS_ALL, pair_in_turns

pytestmark = pytest.mark.slow
BUNDLE = SAMPLES / "bundles/corosync3-missing-certificate.tar.xz"
STORED = SAMPLES / "stored"


class Release(NamedTuple):
    """The folders with its fleet archive and watch state, and with its map; the first release stored neither.

    Nor did it put the scheduler's inputs into a database.
    """

    files: Path | None = None
    map: Path | None = None
    has_scheduler_inputs: bool = True


RELEASES = {
    "76fba81": Release(has_scheduler_inputs=False),
    "cedbf37": Release(STORED / "0.1.0", ROOT / "tests/samples/privacy/released"),
    "a6f075fc": Release(STORED / "0.2.0", STORED / "0.2.0"),
    "0.3.0": Release(STORED / "0.3.0", STORED / "0.2.0"),  # it writes the same map
    "0.4.0": Release(STORED / "0.4.0", STORED / "0.2.0"),  # so do the later ones
    "0.5.0": Release(STORED / "0.5.0", STORED / "0.2.0"),
    "0.6.0": Release(STORED / "0.6.0", STORED / "0.2.0"),
    "0.7.0": Release(STORED / "0.7.0", STORED / "0.2.0"),
    "0.8.0": Release(STORED / "0.8.0", STORED / "0.2.0"),
    "0.9.0": Release(STORED / "0.9.0", STORED / "0.2.0"),
    "0.10.0": Release(STORED / "0.10.0", STORED / "0.2.0"),
}
WITH_FILES = [name for name, release in RELEASES.items() if release.files]


def list_documented_tables(page, heading):
    """Return the names in the first column of the table below a heading."""
    section = (ROOT / "docs" / page).read_text("utf-8").partition(f"## {heading}\n")[2].partition("\n## ")[0]
    return re.findall(r"`(\w+)`", " ".join(re.findall(r"(?m)^\| (`.*?) \|", section)))


@cache
def open_answers(path):
    return analyze.answers([path])


def ask_all(paths):
    """Return the rows of the manual's questions and of each view, in any order."""
    answers, questions = open_answers(*paths), [*QUERIES, *(f"from {view}" for view in views.load_view_scripts())]
    return {
        question: sorted(repr(row) for answer in answers.ask(question) for batch in answer.batches for row in batch)
        for question in questions
    }


def load_and_find(paths):
    analyze.load(paths, store := Store())
    return analyze.find(store, analyze.load_rules())


TABLES = list_documented_tables("reference/sql.md", "Tables")
QUERIES = re.findall(r"```sql\n(.*?)```", (ROOT / "docs/reference/sql.md").read_text("utf-8"), re.DOTALL)
RANGE = Wanted(since="19:22:55", until="19:23:10")
CALLS = {
    "analyze": lambda paths: analyze.analyze(paths)["postmortem"],
    "build_report": lambda paths: analyze.build_report(analyze.examine(paths), page=False)["findings"],
    "timeline": lambda paths: analyze.timeline(paths, RANGE),
    "picture": lambda paths: analyze.picture(paths, RANGE, "svg"),
    "lines": lambda paths: [*analyze.lines(paths, RANGE)],
    "whois": lambda paths: analyze.whois(paths, "web2"),
    "why": lambda paths: analyze.why(paths, "shop-web"),
    "check": analyze.check,
    "compare": lambda paths: analyze.compare([*paths, BUNDLE]),
    "transitions": lambda paths: analyze.transitions(paths, ""),
    "scheduler_input": lambda paths: analyze.scheduler_input(paths, "last"),
    "answers": ask_all,
    "case": lambda paths: analyze.case(paths).report()["findings"],
    "load and find": load_and_find,
}
USE_SCHEDULER_INPUTS = {"analyze", "why", "check", "scheduler_input", "answers"}
# All functions open an outdated database in the same way, so most of them take turns with the releases.
TRIALS = {
    *pair_in_turns([name for name in CALLS if WANTS_ALL or name not in USE_SCHEDULER_INPUTS], RELEASES),
    *product(("analyze", "answers"), RELEASES),
    *product(USE_SCHEDULER_INPUTS, ("76fba81", "0.3.0")),
}


@pytest.fixture(scope="module")
def databases(tmp_path_factory):
    yield {release: unpack_database(f"certificate-{release}", tmp_path_factory.mktemp(release)) for release in RELEASES}
    open_answers.cache_clear()


@pytest.fixture(scope="module")
def fresh():
    return Analysis(BUNDLE)


@pytest.mark.parametrize("name", CALLS)
def test_a_function_gives_for_the_database_of_every_release_what_it_gives_for_the_bundle(databases, name):
    expected = CALLS[name]([BUNDLE])
    assert expected
    for release, path in databases.items():
        if (name, release) not in TRIALS:
            continue
        if RELEASES[release].has_scheduler_inputs or name not in USE_SCHEDULER_INPUTS:
            assert CALLS[name]([path]) == expected, release
        elif name == "scheduler_input":
            with pytest.raises(PcmklogError, match="no scheduler input"):
                CALLS[name]([path])
        else:
            assert CALLS[name]([path]).keys() == expected.keys(), release


@pytest.mark.parametrize("release", RELEASES)
def test_the_documented_tables_answer_with_every_column_that_the_release_had(databases, fresh, release):
    with duckdb.connect(databases[release], read_only=True) as shell:
        had = shell.execute("select schema_name, table_name, column_name from duckdb_columns() where not internal")
        columns = had.fetchall()
    case, answers = Analysis(databases[release]), open_answers(databases[release])
    assert {"event", "finding", "incident"} <= {*TABLES}
    for table in TABLES:
        frame = case.frame(f"from main.{table} order by all")
        assert frame.empty == fresh.frame(f"from main.{table}").empty, table
        assert {column for *name, column in columns if name == ["main", table]} <= {*frame.columns}, table
    for view in views.load_view_scripts():
        names = {column for *name, column in columns if name == [views.SCHEMA, view]}
        assert names <= answers.columns()[view].keys(), view
    assert [*case.frame("select title from finding order by n").title] == [*fresh.findings.title] != []
    assert [len(frame) for frame in (case.events, case.lives, case.sequences, case.figure().data)] == [
        len(frame) for frame in (fresh.events, fresh.lives, fresh.sequences, fresh.figure().data)
    ]


@pytest.mark.parametrize("release", RELEASES)
def test_a_script_reads_its_own_tables_beside_the_findings(tmp_path, release):
    path = unpack_database(
        f"certificate-{release}", tmp_path, "create table tickets as select 'RSC802' as code, 4711 as number"
    )
    before = path.read_bytes()
    store = analyze.examine([path]).store
    assert store.rows("select distinct number from finding join tickets using (code)") == [(4711,)]
    assert path.read_bytes() == before


@pytest.mark.parametrize("release", WITH_FILES)
def test_a_fleet_archive_answers_with_all_its_rows(run, tmp_path, release):
    unpack_sample(RELEASES[release].files / "fleet.tar.gz", tmp_path)
    tables = list_documented_tables("reference/fleet-archive.md", "Tables")
    assert "findings" in tables
    for table in tables:
        with open_database() as reader:
            stored = reader.read_parquet(f"{tmp_path}/fleet/{table}/*/*.parquet")
            names, count = ", ".join(f'"{column}"' for column in stored.columns), len(stored)
        done = run("sql", tmp_path / "fleet", f"from {table} select {names}", "--format", "json")
        assert len(json.loads(done.stdout)) == count, table
    assert "FEN601.tar.gz" in run("fleet", "like", SAMPLES / "rules/FEN601/bad", "--in", tmp_path / "fleet").stdout
    assert run("fleet", "report", tmp_path / "fleet").returncode == 0


def test_a_watch_without_a_state_reports_the_incident(run, tmp_path):
    log = (STORED / "0.1.0/watched.log").read_text()
    assert "node3 was fenced" in run("watch", "-", "--state", tmp_path / "new.json", input=log).stdout


@pytest.mark.parametrize("release", WITH_FILES)
def test_a_watch_does_not_report_again_what_its_state_has(run, tmp_path, release):
    log = (STORED / "0.1.0/watched.log").read_text()
    state = shutil.copy(RELEASES[release].files / "watch.json", tmp_path)
    (key,) = json.loads(Path(state).read_text())["repeats"]
    done = run("watch", "-", "--state", state, input=log)
    assert (done.returncode, done.stdout) == (0, "")
    assert json.loads(Path(state).read_text())["repeats"].keys() == {key}


@pytest.mark.parametrize("release", WITH_FILES)
def test_a_map_gives_the_same_stand_ins_again(tmp_path, release):
    folder = RELEASES[release].map
    stored, known = json.loads((folder / "map.json").read_text()), standins.load(folder / "map.json")
    text = "\n".join(line.text for line in analyze.lines([folder / "erpdb2"], Wanted(), redact=known))
    assert f"for {stored['user']['jsmith']} from {stored['address']['10.8.0.9']} " in text
    known.save(tmp_path / "map.json")
    assert json.loads((tmp_path / "map.json").read_text()) == stored
