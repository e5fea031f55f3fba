"""The view `log` and the exports have the lines that `pcmklog lines` has, those of services' logs too."""

import json
import sqlite3
from contextlib import closing

import duckdb
import pytest

from pcmklog import analyze
from pcmklog.query import export
from pcmklog.report.output.writer import OutputWriter
from pcmklog.timeline import Wanted
from tests.support.logs import bundle
from tests.support.surroundings import NODES

pytestmark = pytest.mark.slow

PLANTED = "opensesame"
PATH = "n2/var/log/postgresql/postgresql.log"
SERVICE_LOG = f"""\
2026-12-25 11:59:00.000 UTC [70] LOG:  before the cluster's first line
2026-12-25 12:00:05.000 UTC [70] ERROR:  ALTER ROLE shop PASSWORD '{PLANTED}'
\tgoes on
2026-12-25 12:30:00.000 UTC [70] LOG:  behind its last
"""
PLACES = "select file, line, text from log"


@pytest.fixture(scope="module", params=["bundle", "database"])
def case(request, tmp_path_factory):
    folder = bundle(tmp_path_factory.mktemp("bundle"), NODES | {PATH: SERVICE_LOG})
    if request.param == "bundle":
        return folder
    saved = tmp_path_factory.mktemp("saved") / "case.db"
    analyze.examine([folder], database=saved).store.connection.close()
    return saved


def ask(answers, query):
    return [tuple(row) for answer in answers.ask(query) for batch in answer.batches for row in batch]


def list_lines(case):
    return [(line.file, line.line, line.text) for line in analyze.lines([case], Wanted())]


def test_the_view_has_the_same_lines_in_the_same_order_without_secrets(case):
    answers = analyze.answers([case])
    some = "select line from log where time between '2026-12-25 12:00:04+00' and '2026-12-25 12:00:06+00'"
    assert ask(answers, some) == [(2,), (3,)]
    rows = ask(answers, PLACES)
    assert rows == list_lines(case)
    assert [file == PATH for file, _, _ in rows] == [True, False, False, True, True, False, False, True]
    assert PLANTED not in str(rows)


def test_the_exports_have_the_same_lines(case, tmp_path):
    expected, opened = sorted(list_lines(case)), analyze.case([case])
    for name in ("timesketch", "lnav", "sqlite", "parquet"):
        export.save_files(export.export_files(opened, name), tmp_path / name, OutputWriter())
    for path in (tmp_path / "timesketch", tmp_path / "lnav" / "merged.jsonl"):
        rows = [row for row in map(json.loads, path.read_text().splitlines()) if row["timestamp_desc"] == "Logged"]
        assert sorted((row["file"], row["line"], row["message"]) for row in rows) == expected
    with closing(sqlite3.connect(tmp_path / "sqlite")) as made:
        assert sorted(made.execute(PLACES)) == expected
    log = duckdb.connect().read_parquet(str(tmp_path / "parquet" / "log.parquet"))
    assert sorted(log.project("file, line, text").fetchall()) == expected


def test_the_ends_of_the_log_are_known_without_reading_it(case, tmp_path):
    opened = analyze.case([case])
    export.save_files(export.export_files(opened, "perfetto"), tmp_path / "trace", OutputWriter())
    assert opened.answers.lines_read == 0
    assert [opened.answers.find_log_times()] == ask(
        opened.answers, "select epoch(min(time)), epoch(max(time)) from log"
    )


def test_a_long_service_log_is_merged_in_order_of_time(tmp_path):
    log = "".join(f"2026-12-25 13:00:{n // 2000:02}.{n % 2000 * 5:04} order {n}\n" for n in range(25_000))
    answers = analyze.answers([bundle(tmp_path, NODES | {"n1/var/log/shop/shop.log": log})])
    times = ask(answers, "select epoch(time) from log")
    assert len(times) == 25_004
    assert times == sorted(times)
