"""`pcmklog sql` answers what the manual asks, harms nothing, and says in a sentence what it cannot answer."""

import csv
import gzip
import io
import json
import os
import pty
import re
import shlex
import signal
import subprocess
import sys
import time

import duckdb
import pytest

from pcmklog.analyze import analyze, answers
from pcmklog.cli.fleet.archive import Archive
from pcmklog.database import views
from pcmklog.model import PcmklogError
from pcmklog.query.sql import format_result
from tests.support.paths import ROOT

BUNDLE = ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"
DIFFERENT = ROOT / "sample_logs/rules/CFG704/bad"
QUESTIONS = re.findall(r"```sql\n(.*?)```", (ROOT / "docs/reference/sql.md").read_text("utf-8"), re.DOTALL)
HOSTILE = "a\x1b[2Jb =1+1"


@pytest.fixture(scope="module")
def kept(tmp_path_factory):
    """A kept database, and the report on its bundle."""
    path = tmp_path_factory.mktemp("sql") / "a case's.db"
    return path, analyze([BUNDLE], database=path)


@pytest.fixture(scope="module")
def known(kept):
    return answers([kept[0]])


def rows(known, question):
    return [row for answer in known.ask(question) for batch in answer.batches for row in batch]


def test_the_manual_has_ten_questions():
    assert len(QUESTIONS) == 10


@pytest.mark.slow
@pytest.mark.parametrize("question", QUESTIONS)
def test_a_question_of_the_manual_has_an_answer(known, question):
    assert rows(known, question) or rows(answers([DIFFERENT]), question)


def test_findings_and_incidents_are_those_of_the_report(kept, known):
    report = kept[1]
    told = {(finding["id"], finding["code"], finding["title"]) for finding in report["findings"]}
    assert {*rows(known, "select id, code, title from findings")} == told
    assert rows(known, "select id, findings from incidents") == [(i["id"], i["findings"]) for i in report["incidents"]]


def test_log_has_every_line_of_all_logs(kept, known):
    assert rows(known, "select count(*) from log") == [(sum(s["lines"] for s in kept[1]["sources"] if s["began"]),)]
    (same,) = rows(known, "select count(*) from events e join log l using (file, line) where contains(l.text, e.text)")
    assert same[0] > 500


@pytest.mark.slow
@pytest.mark.parametrize(
    ("question", "part"),
    [
        (QUESTIONS[2], 0.5),
        ("from log where time > '2026-11-22 07:00' and node = 'pcmk-1'", 0.5),
        ("from log where '2026-11-22 07:00:01' >= time and time >= (select min(time) from findings)", 0.5),
        ("select l.text from log l, findings f where l.time between f.time and f.time + interval 1 second", 0.9),
        ("with x as (select text from log where time < '2026-11-22 06:59:30') select count(*) from x", 0.5),
        ("from log where time < '2026-11-22 06:59:30' or line = 7", 1),
        ("select count(*) from log a, log b where a.time > '2026-11-22 07:00:20' and a.line = b.line", 1),
        ("select count(*) from log where not time > '2026-11-22 07:00'", 1),
    ],
)
def test_only_the_part_of_the_log_is_read_that_can_be_in_the_answer(kept, known, question, part):
    (every,) = rows(known, "select count(*) from log")[0]
    fresh = answers([kept[0]])
    assert sorted(rows(fresh, question)) == sorted(rows(known, question))
    assert fresh.lines_read <= part * every
    assert (part == 1) == (fresh.lines_read == every)


def test_every_view_and_column_is_described_in_the_database(kept, known):
    assert all(known.about().values())
    assert all(column for columns in known.columns().values() for column in columns.values())
    with duckdb.connect(kept[0], read_only=True) as shell:
        comments = shell.execute(
            "select table_name, column_name, comment from duckdb_columns() where schema_name = 'pcmklog'"
        ).fetchall()
        assert {row[0] for row in comments} == views.load_view_scripts().keys() - views.OF_TEXT
        assert all(row[2] for row in comments)
        assert shell.execute("select count(*) from pcmklog.findings").fetchone()[0] == len(kept[1]["findings"])


@pytest.mark.slow
@pytest.mark.parametrize("name", ["fencing", "configuration"])
def test_findings_are_looked_for_where_an_older_release_kept_none(tmp_path, name):
    (tmp_path / name).write_bytes(
        gzip.decompress((ROOT / f"sample_logs/stored/databases/format1/{name}.gz").read_bytes())
    )
    found = rows(answers([tmp_path / name]), "select id, title from findings")
    assert {*found} == {(f["id"], f["title"]) for f in analyze([tmp_path / name])["findings"]} != set()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("question", "said"),
    [
        ("from evnts", "Nearest: events"),
        ("select tim from events", "Nearest: time"),
        ("select message from events", "Nearest: text"),
        ("select xyzzy from fencing", "The columns of fencing are target, action"),
        ("selec 1", "line 1, near `selec 1`"),
        ("from events where", "near `where`"),
        ("from read_csv('/etc/hostname')", "No file can be read"),
        ("copy (from events) to 'x.csv'", "No file can be read or written"),
        ("delete from events", "DuckDB says"),
        ("set enable_external_access = true", "DuckDB says"),
    ],
)
def test_what_cannot_be_answered_is_one_sentence(run, kept, question, said):
    done = run("sql", kept[0], question)
    assert done.returncode == 2
    assert done.stderr.startswith("pcmklog: error: ")
    assert done.stderr.count("\n") == 1
    assert said in done.stderr


@pytest.mark.slow
def test_secrets_are_hidden_before_they_are_asked_for(tmp_path):
    (tmp_path / "corosync.conf").write_text("totem {\n  version: 2\n  key: Zeb-ra77x\n}\n")
    (tmp_path / "corosync.log").write_text(
        "Nov 02 10:15:01 node1 corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
        "Nov 02 10:15:02 node1 stonith-ng[41]: error: fence_ilo -l admin -p Zeb-ra77x failed\n"
    )
    question = "select count(*) from {} where contains({}, 'Zeb-ra') or contains(reverse({}), 'x77ar')"
    for known, times in ((answers([tmp_path]), 0), (answers([tmp_path], secrets=True), 1)):
        assert rows(known, question.format("log", "text", "text")) == [(times,)]
        assert rows(known, question.format("settings", "value", "value")) == [(times,)]
        assert rows(known, question.format("events", "text", "text")) == [(times,)]


@pytest.mark.slow
def test_names_can_be_replaced(run, kept):
    for question in ("select node, nodes, title from findings", "select node, file, text from log"):
        told = run("sql", kept[0], question, "--redact", "--format", "csv").stdout
        assert "node1" in told
        assert "pcmk-3" not in told


def test_what_people_wrote_stays_text(known):
    question = f"select '{HOSTILE}' as a, '=1+1' as \"=b\", [1, 2] as c, null as d"
    told = {fmt: "".join(format_result(next(known.ask(question)), fmt)) for fmt in ("table", "csv", "json")}
    assert not any("\x1b" in text for text in told.values())
    assert next(csv.reader(io.StringIO(told["csv"].split("\n", 1)[1]))) == ["a\\x1b[2Jb =1+1", "'=1+1", "1, 2", ""]
    assert json.loads(told["json"]) == [{"a": HOSTILE, "=b": "=1+1", "c": [1, 2], "d": None}]


def test_a_long_table_has_every_row(known):
    (answer,) = known.ask("select range as n from range(2500)")
    lines = "".join(format_result(answer, "table")).splitlines()
    assert [int(line) for line in lines[2:-1]] == [*range(2500)]


def test_lines_come_in_the_order_that_was_asked_for(known):
    found = rows(known, "select time, line from log where node = 'pcmk-1' order by line desc, time")
    assert len(found) > 500
    assert found == sorted(found, key=lambda row: (-row[1], row[0]))


def test_a_table_fits_the_terminal(known):
    for question in ("select time, title from findings", "from findings"):
        answer = next(known.ask(question))
        lines = "".join(format_result(answer, "table", 80)).splitlines()
        if question != "from findings":
            assert lines[-1] == "(10 rows, times in UTC; --format csv has the whole texts)"
            assert max(map(len, lines)) <= 80
        else:
            assert lines[-1] == "(10 rows, times in UTC)"
            assert "-- 10 --" in lines


@pytest.mark.slow
def test_times_are_in_the_zone_that_was_asked_for(kept):
    question = "select time, time::varchar from findings where time > '2026-11-22 12:30' order by time limit 1"
    for zone in ("+05:30", "Asia/Kolkata"):
        session = answers([kept[0]], display_tz=zone)
        (row,) = rows(session, question)
        assert row[1].startswith("2026-11-22 12:30")
        assert row[0].isoformat().endswith("+05:30")
        ((title,),) = rows(session, "select title from findings where code = 'FEN601'")
        assert title.endswith(" at 12:30:11.")


@pytest.mark.slow
def test_parquet_goes_to_a_file(run, kept, tmp_path):
    file = tmp_path / "it's.parquet"
    assert run("sql", kept[0], "select id, time from findings -- all", "-f", "parquet", "-o", file).returncode == 0
    assert len(duckdb.connect().read_parquet(str(file)).fetchall()) == 10
    assert "--output" in run("sql", kept[0], "from findings", "-f", "parquet").stderr


@pytest.mark.slow
def test_an_archive_of_many_bundles_is_asked_the_same_way(run, tmp_path):
    found = {"bundles": [{"bundle": "b1", "name": "one.tar"}], "incidents": [{"bundle": "b1", "title": "It broke."}]}
    Archive.made(tmp_path / "archive").add(found, "2026-11")
    question = "select name, title from bundles join incidents using (bundle)"
    assert run("sql", tmp_path / "archive", question, "-f", "csv").stdout == "name,title\none.tar,It broke.\n"
    done = run("sql", tmp_path / "archive", "from read_csv('/etc/hostname')")
    assert (done.returncode, "No file can be read" in done.stderr) == (2, True)


@pytest.mark.slow
def test_a_question_needs_no_quotes(run, kept):
    asked = [run("sql", kept[0], *words, "-f", "csv") for words in (["nodes"], ["from", "nodes"], ["from nodes"])]
    assert {done.stdout for done in asked} == {asked[0].stdout}
    assert asked[0].stdout.count("\n") == 4
    assert "nosuch.tar does not exist" in run("sql", kept[0], "nosuch.tar").stderr


@pytest.mark.slow
def test_questions_can_be_piped_in(run, kept):
    done = run("sql", kept[0], "--format", "csv", input="select count(*) as n from nodes;\nselect 1 as one;\n")
    assert done.stdout == "n\n3\none\n1\n"


@pytest.mark.slow
def test_the_prompt_helps_and_answers(kept):
    terminal, device = pty.openpty()
    command = [sys.executable, "-m", "pcmklog", "sql", str(kept[0])]
    process = subprocess.Popen(command, stdin=device, stdout=device, stderr=device, env=os.environ | {"TERM": "dumb"})
    os.close(device)
    said = b""
    for typed, awaited in (
        (b"", b"pcmklog> "),
        (b"help fencing\n", b"Why it failed"),
        (b"select name\nfrom nodes;\n", b"(3 rows)"),
        (b"from nods;\n", b"Nearest: nodes"),
        (b"quit\n", b""),
    ):
        os.write(terminal, typed)
        begun, until = len(said), time.monotonic() + 60
        while awaited not in said[begun:] and time.monotonic() < until:
            said += os.read(terminal, 4096)
        assert awaited in said[begun:]
    assert process.wait(60) == 0
    os.close(terminal)


@pytest.mark.slow
def test_the_prompt_ends_at_a_hangup_even_under_nohup(kept):
    terminal, device = pty.openpty()
    command = ["sh", "-c", 'trap "" HUP; exec "$@"', "sh", sys.executable, "-m", "pcmklog", "sql", str(kept[0])]
    with subprocess.Popen(command, stdin=device, stdout=device, stderr=device) as process:
        os.close(device)
        said = b""
        while b"pcmklog> " not in said:
            said += os.read(terminal, 4096)
        process.send_signal(signal.SIGHUP)
        try:
            assert process.wait(20) == -signal.SIGHUP
        finally:
            process.kill()
            os.close(terminal)


@pytest.mark.slow
@pytest.mark.parametrize("command", ["whois", "timeline"])
def test_the_tab_key_completes_the_names_of_a_kept_database(run, kept, command):
    words = {
        "COMP_WORDS": shlex.join(["pcmklog", command, str(kept[0]), "pcmk"]),
        "COMP_CWORD": "3",
        "_PCMKLOG_COMPLETE": "complete_bash",
    }
    assert run(env=os.environ | words).stdout.split() == ["pcmk-1", "pcmk-2", "pcmk-3"]


def test_findings_say_what_they_are_about(known):
    ((resources, *_),) = rows(known, "select resources, operation, daemon, pid, variant from findings limit 1")
    assert isinstance(resources, list)
    assert rows(answers([ROOT / "sample_logs/rules/RSC802/bad"]), "from findings where operation = 'start'")


@pytest.mark.slow
def test_a_database_of_the_last_release_has_those_columns_too(tmp_path):
    path = tmp_path / "case.db"
    path.write_bytes(gzip.decompress((ROOT / "sample_logs/stored/databases/format1/findings.gz").read_bytes()))
    assert rows(answers([path]), "select resources, operation, daemon, pid, variant from findings")


@pytest.mark.slow
def test_help_can_be_piped_in(run, kept):
    assert "Every line of all logs" in run("sql", kept[0], input="help\n").stdout
    assert "The whole line" in run("sql", kept[0], "help log").stdout


def test_an_error_is_explained_after_the_user_has_created_a_table(kept):
    with pytest.raises(PcmklogError, match="nope"):
        rows(answers([kept[0]]), "create table mine as select 1; select nope from nodes")
