"""A kept database of another release is analysed once more, not with every question; nothing in it is lost."""

import json
import resource
import shutil

import duckdb
import pytest

from pcmklog.analyze import analyze
from pcmklog.database.saved import HEADERS
from tests.support.paths import ROOT

BUNDLE = ROOT / "sample_logs/rules/FEN601/bad"
QUESTION = "select id, title from findings"


@pytest.fixture(scope="module")
def kept(tmp_path_factory):
    path = tmp_path_factory.mktemp("renewed") / "kept"
    return analyze([BUNDLE], database=path), path


def older(kept, folder, *marks):
    """The database as another release wrote it, with a table of the user."""
    folder.mkdir(exist_ok=True)
    copy = folder / "case.db"
    shutil.copy(kept[1], copy)
    with duckdb.connect(str(copy)) as shell:
        for mark in marks:
            shell.execute("update meta set value = 'other' where key = ?", [mark])
        shell.execute("delete from finding")
        shell.execute("create table mine as select 'checked' as note")
    return copy


@pytest.mark.parametrize("marks", [("findings",), ("findings", "reading", "deriving")])
def test_the_first_question_renews_the_file_and_says_so(run, kept, tmp_path, marks):
    copy = older(kept, tmp_path, *marks)
    copy.chmod(0o640)
    first, second = (run("sql", copy, QUESTION, "--format", "json") for _ in range(2))
    assert first.stderr == (
        f"pcmklog: {copy} was saved by another release of pcmklog: it is analysed again once, "
        "and the results are saved in it.\n"
    )
    assert second.stderr == ""
    assert first.stdout == second.stdout
    assert {row["id"]: row["title"] for row in json.loads(second.stdout)} == {
        finding["id"]: finding["title"] for finding in kept[0]["findings"]
    }
    assert json.dumps(analyze([copy])) == json.dumps(kept[0])
    assert (copy.stat().st_mode & 0o777, [file.name for file in tmp_path.iterdir()]) == (0o640, ["case.db"])
    with duckdb.connect(str(copy), read_only=True) as shell:
        assert shell.execute("from mine").fetchall() == [("checked",)]
        ((blocks, size),) = shell.execute("select total_blocks, block_size from pragma_database_size()").fetchall()
        assert copy.stat().st_size >= HEADERS + blocks * size  # what the first releases want
        assert shell.execute("select count(*) from pcmklog.findings").fetchone() == (len(kept[0]["findings"]),)


def test_a_file_in_a_newer_form_of_duckdb_is_renewed(run, kept, tmp_path):
    """The first releases saved databases in the form of their own DuckDB."""
    copy, newer = older(kept, tmp_path, "findings", "reading", "deriving"), tmp_path / "newer.db"
    with duckdb.connect() as shell:
        shell.execute(f"attach '{copy}' as old (read_only)")
        shell.execute(f"attach '{newer}' as new (storage_version 'latest')")
        for (table,) in shell.execute("select table_name from duckdb_tables() where database_name = 'old'").fetchall():
            shell.execute(f'create table new."{table}" as from old."{table}"')
    first, second = (run("sql", newer, QUESTION, "--format", "json") for _ in range(2))
    assert "cannot be written" not in first.stderr
    assert (first.stdout, second.stderr) == (second.stdout, "")


def test_a_file_that_cannot_be_renewed_stays_and_answers(run, kept, tmp_path):
    protected, full = (older(kept, tmp_path / name, "findings") for name in ("protected", "full"))
    protected.chmod(0o444)
    with duckdb.connect(str(full)) as shell:
        shell.execute("create table large as select random() from range(1000000)")

    def no_room():
        resource.setrlimit(resource.RLIMIT_FSIZE, (full.stat().st_size - 1,) * 2)

    for copy, limit, why in ((protected, None, "it cannot be written"), (full, no_room, "cannot be written: ")):
        before = copy.read_bytes()
        done = run("sql", copy, "select count(*) as n from findings", "--format", "csv", preexec_fn=limit)
        assert done.stdout == f"n\n{len(kept[0]['findings'])}\n"
        assert why in done.stderr
        assert [file.name for file in copy.parent.iterdir()] == ["case.db"]
        assert copy.read_bytes() == before


@pytest.mark.parametrize(("key", "value"), [("own", "yes"), ("findings", "")])
def test_what_was_kept_with_messages_or_rules_of_the_user_stays(kept, tmp_path, key, value):
    copy = older(kept, tmp_path, "findings")
    with duckdb.connect(str(copy)) as shell:
        shell.execute("update meta set value = ? where key = ?", [value, key])
    before = copy.read_bytes()
    assert json.dumps(analyze([copy])) == json.dumps(kept[0])
    assert copy.read_bytes() == before


def test_a_database_says_whether_messages_of_the_user_made_it(tmp_path):
    (tmp_path / "own.toml").write_text(
        "[[message]]\nkind = 'corosync.started'\ntemplate = 'Successfully read config from <own>'\n"
        "sample = 'Successfully read config from /etc/cluster/cluster.conf'\n"
    )
    (tmp_path / "messages").write_text("Nov  2 10:00:01 n1 corosync[7]:   [TOTEM ] A processor failed.\n")
    for name, own, told in (("with", [tmp_path], "yes"), ("without", [], "")):
        analyze([tmp_path / "messages"], messages=own, database=tmp_path / name)
        with duckdb.connect(str(tmp_path / name), read_only=True) as shell:
            assert shell.execute("select value from meta where key = 'own'").fetchone() == (told,)
