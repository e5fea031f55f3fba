"""A database of an earlier release stays as it is until it is upgraded, which keeps all that the user added."""

import json
import resource
import shutil

import duckdb
import pytest

from pcmklog.analyze import analyze
from pcmklog.database.saved import HEADERS
from pcmklog.model import Given, PcmklogError
from pcmklog.notebook import Analysis
from tests.support.databases import unpack_database
from tests.support.paths import ROOT
from tests.support.reports import sample_report
from tests.support.selection import pair_in_turns

BUNDLE = ROOT / "sample_logs/rules/FEN601/bad"
pytestmark = pytest.mark.slow
RELEASED = ["fencing", "findings"]  # without and with the tables of findings
ADDITIONS = """
create table mine (id integer primary key, note varchar default 'none');
insert into mine values (1, 'checked');
create schema tickets;
create table tickets.open as select 4711 as number;
create macro shout(text) as upper(text);
alter table node add column rack varchar;
update node set rack = 'rack of ' || name;
alter table note add column seen boolean;
alter table source add column sender varchar;
update source set sender = path;
create view racks as select name, shout(rack) as rack from node;
create index by_kind on event (kind);
comment on table node is 'ours';
comment on column node.rack is 'where it stands';
insert into meta values ('ticket', '4711');
"""
ADDED = (
    "from mine", "from tickets.open", "from racks order by all", "select path, sender from source order by all",
    "select index_name from duckdb_indexes()", "select value from meta where key = 'ticket'",
    "select comment from duckdb_tables() where table_name = 'node'",
    "select comment from duckdb_columns() where table_name = 'node' and column_name = 'rack'",
    "select constraint_type from duckdb_constraints() where table_name = 'mine' order by all",
)  # fmt: skip


@pytest.fixture(scope="module")
def fresh():
    return sample_report(BUNDLE)


def ask(path, *questions):
    with duckdb.connect(path, read_only=True) as shell:
        return [shell.execute(question).fetchall() for question in questions]


@pytest.mark.parametrize("name", RELEASED)
def test_an_old_database_is_only_read_and_one_line_says_how_to_upgrade_it(run, fresh, tmp_path, name):
    path = unpack_database(name, tmp_path, ADDITIONS)
    before = path.read_bytes()
    done = run("sql", path, "select id, title from findings", "--format", "json")
    assert json.loads(done.stdout) == [{"id": one["id"], "title": one["title"]} for one in fresh["findings"]] != []
    assert done.stderr.count("\n") == 1
    assert f"`pcmklog analyze {path} --database {path}`" in done.stderr
    assert path.read_bytes() == before
    assert [*tmp_path.iterdir()] == [path]


@pytest.mark.parametrize(("name", "target"), pair_in_turns(RELEASED, ["new.db", "case.db"]))
def test_an_upgrade_keeps_what_the_user_added(fresh, tmp_path, name, target):
    path, new, said = unpack_database(name, tmp_path, ADDITIONS), tmp_path / target, []
    before, added = path.read_bytes(), ask(path, *ADDED)
    analyze([path], database=new, say=said.append)
    assert ask(new, *ADDED) == added
    assert new == path or path.read_bytes() == before
    assert {*tmp_path.iterdir()} == {path, new}
    assert new.stat().st_mode & 0o777 == 0o600
    assert analyze([new], say=said.append)["findings"] == fresh["findings"]
    assert said == []
    titles, ((blocks, size),) = ask(
        new, "select title from pcmklog.findings", "select total_blocks, block_size from pragma_database_size()"
    )
    assert titles == [(finding["title"],) for finding in fresh["findings"]]
    assert new.stat().st_size >= HEADERS + blocks * size  # what the first releases want


def test_tables_of_the_user_keep_names_that_later_releases_use(tmp_path):
    script = """
    create table incident as select 'INC-1' as ticket;
    create table "Outage" as select 5 as minutes;
    create view change as from incident;
    """
    path = unpack_database("fencing", tmp_path, script)
    for given in (Given(), Given(), Given(year=2026)):  # from the text, as it stands, and from the events
        analyze([path], database=path, given=given)
        assert ask(path, "from incident", "from outage", "from change") == [[("INC-1",)], [(5,)], [("INC-1",)]]
        assert ask(path, "select id from pcmklog.incidents") == [[("i1",)]]
    assert analyze([path])["incidents"] == analyze([BUNDLE], given=given)["incidents"]


def test_a_table_of_the_user_can_be_asked_for_in_a_notebook(tmp_path):
    path = unpack_database("findings", tmp_path, ADDITIONS)
    analyze([path], database=path)
    assert [*Analysis(path).frame("from mine").note] == ["checked"]


@pytest.mark.parametrize(
    ("name", "script", "table", "value"),
    [
        ("findings", "alter table finding add verdict text default 'true'; update finding set code = 'OLD001'",
         "finding", "verdict"),
        ("fencing", "alter table chunk add signs text default 'true'", "chunk", "signs"),
    ],
    ids=["its row is gone", "its name is taken"],
)  # fmt: skip
def test_a_value_that_has_no_place_in_the_new_table_is_kept_beside_it(tmp_path, name, script, table, value):
    path, said = unpack_database(name, tmp_path, script), []
    analyze([path], database=path, say=said.append)
    assert ask(path, f"from before_upgrade.{table} select distinct {value}") == [[("true",)]]
    assert [f"before_upgrade.{table}" in sentence for sentence in said] == [True]


def test_a_view_of_the_user_is_not_replaced_by_one_of_ours(tmp_path):
    path = unpack_database("fencing", tmp_path, "create schema pcmklog; create view pcmklog.nodes as select 7")
    analyze([path], database=path)
    assert ask(path, "from pcmklog.nodes", "select id from pcmklog.incidents") == [[(7,)], [("i1",)]]


def test_the_command_upgrades_through_a_link_and_keeps_the_rights_of_a_group(run, tmp_path):
    path, link = unpack_database("findings", tmp_path), tmp_path / "link"
    path.chmod(0o640)
    link.symlink_to(path)
    done = run("analyze", path, "--database", link, "-o", "-")
    assert (done.returncode, done.stderr) == (1, "")
    assert (link.is_symlink(), path.stat().st_mode & 0o777) == (True, 0o640)
    assert run("sql", path, "from findings").stderr == ""


def test_a_protected_database_and_another_one_are_not_replaced(tmp_path):
    path = unpack_database("findings", tmp_path)
    other, before = shutil.copy(path, tmp_path / "other.db"), path.read_bytes()
    path.chmod(0o444)
    for source, target, why in ((path, path, "write-protected"), (path, other, "exists"), (BUNDLE, other, "exists")):
        with pytest.raises(PcmklogError, match=why):
            analyze([source], database=target)
    assert path.read_bytes() == other.read_bytes() == before


def test_an_upgrade_on_a_full_disk_changes_nothing(run, tmp_path):
    path = unpack_database("findings", tmp_path, "create table large as select random() from range(1000000)")
    before = path.read_bytes()

    def no_room():
        resource.setrlimit(resource.RLIMIT_FSIZE, (len(before) - 1,) * 2)

    done = run("analyze", path, "--database", path, "-o", "-", preexec_fn=no_room)
    assert (done.returncode, done.stderr.count("\n")) == (2, 1)
    assert "cannot be written: " in done.stderr
    assert [*tmp_path.iterdir()] == [path]
    assert path.read_bytes() == before


def test_a_new_database_is_private_and_needs_no_upgrade_whatever_it_was_saved_with(tmp_path):
    (tmp_path / "own.toml").write_text(
        "[[message]]\nkind = 'corosync.started'\ntemplate = 'Successfully read config from <own>'\n"
        "sample = 'Successfully read config from /etc/cluster/cluster.conf'\n"
    )
    path, said = tmp_path / "case.db", []
    analyze([BUNDLE], messages=[tmp_path], select=["FEN"], database=path)
    assert path.stat().st_mode & 0o777 == 0o600
    analyze([path], say=said.append)
    assert said == []
    with duckdb.connect(path) as shell:
        shell.execute("update meta set value = 'other' where key = 'code'")
    analyze([path], say=said.append)
    assert ["with the --rules and --messages" in sentence for sentence in said] == [True]
