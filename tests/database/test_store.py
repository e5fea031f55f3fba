"""The store: memory has a bound, and a statement that cannot do with it gets what the machine has."""

import ast
import gc
import re
import weakref

import duckdb
import pytest

from pcmklog.database.requirements import parse_needs_comments
from pcmklog.store import Query, Store, once
from tests.support.paths import ROOT

SORTED = "select sum(n) as n from (select n, row_number() over (order by hash(n)) as r from range(3000000) t(n))"


@pytest.fixture
def store():
    """A store without rows in the tables that requirements name."""
    empty = Store()
    empty.execute("create table event as select 1 as id, '' as node, 0.0 as ts, 0.0 as logged, * from raw_event")
    empty.execute("create table life (how varchar); create table node (stack varchar)")
    return empty


def test_a_statement_that_needs_more_memory_gets_it():
    store = Store()
    store.execute("set memory_limit = '16MB'; set temp_directory = ''")
    row = store.one(SORTED)
    assert row.n == 3000000 * 2999999 // 2


@pytest.mark.slow
def test_tables_larger_than_memory_go_to_disk_and_come_back():
    store = Store()
    store.execute("set memory_limit = '48MB'")
    store.execute("create table large as select n, repeat('x', 200) || n as text from range(600000) t(n)")
    row = store.one("select count(*) as n, max(length(text)) as longest from large where text like '%99'")
    assert (row.n, row.longest) == (6000, 206)
    limit = store.one("select current_setting('memory_limit') as value")
    assert limit.value == "45.7 MiB"


@pytest.mark.slow
def test_memory_grows_with_the_events():
    store, limits = Store(), []
    for rows in (1, 1_000_000):
        store.execute("insert into raw_event (line) from range(?)", rows)
        store.tune_for_queries()
        limits.append(store.one("select parse_formatted_bytes(current_setting('memory_limit')) as n").n)
    assert limits[0] <= 400e6 < limits[1] <= 601e6


def test_a_large_bundle_is_read_with_less_memory_than_it_is_queried(monkeypatch):
    monkeypatch.setattr("pcmklog.database.store.EVENT_BATCH", 0)
    store, limit = Store(), "select parse_formatted_bytes(current_setting('memory_limit')) as n"
    store.add_settings(1, [])
    assert store.one(limit).n <= 160e6
    store.tune_for_queries()
    assert store.one(limit).n > 399e6


def test_a_small_table_is_read_again_once_it_has_changed():
    store = Store()
    store.insert("note", {"text": ["first"]})  # opens the database, whose tables begin empty
    assert [row.text for row in store.table("note")] == ["first"]
    store.execute("delete from rotation; update note set text = ?", "second")
    assert [row.text for row in store.table("note")] == ["second"]
    assert store.has("note")
    store.execute("truncate note")
    assert not store.has("note")


def test_a_table_that_is_made_of_a_query_is_not_taken_as_empty():
    store = Store()
    store.execute('create table mine ("n")\nAS (select 7)')
    assert store.table("mine") == ((7,),)


def test_a_statement_is_left_out_without_what_it_needs():
    store = Store()
    for rows in (0, 1):
        store.execute("-- needs rotation\ninsert into note (text) values ('seen')")
        assert len(store.table("note")) == rows
        store.insert("rotation", {"older": [1]})


@pytest.mark.parametrize(
    "comment",
    ["corosync 3.x", "review", "corosync.conf", "select", "rotation, review", "node:alpha", "life: 3 days", "fixing.*"],
)
def test_a_comment_that_names_nothing_known_is_only_a_comment(store, comment):
    assert store.rows(f"-- needs {comment}\nselect 7") == [(7,)]
    store.execute(f"-- needs {comment}\ninsert into note (text) values ('seen')")
    assert store.has("note")


@pytest.mark.parametrize("names", ["cib.emptied", "knet.*", "rotation,\n-- life:killed", "note\n-- needs review"])
def test_a_comment_with_known_names_still_skips_the_query(store, names):
    assert store.rows(f"-- needs {names}\nselect 7") == []


def test_a_query_needs_each_requirement_and_one_of_its_alternatives(store):
    query = Query("select ? as n", requires=["note", "life:killed | rotation"])
    store.insert("note", {"text": ["seen"]})
    assert store.one(query, 7) is None
    store.execute(Query("delete from note", requires="rotation"))
    store.insert("rotation", {"older": [1]})
    assert store.one(query, 7).n == 7


@pytest.mark.slow
def test_the_store_knows_the_tables_and_views_that_it_created():
    store = Store(bare=True)
    store.execute('-- why\ncreate table a (n int); create view "b" as from a; create temp table c (n int)')
    store.execute("create schema other; create table other.d (n int)")
    assert store.relations == {"a": "table", "b": "view"}
    for name in ("b", "b", "a"):
        store.drop(name)
    assert store.relations == {}
    store.execute("create table a (n int); create table b (n int)")


def test_closing_frees_the_tables_although_a_cached_result_refers_to_the_store():
    store = Store()
    once(lambda own: [own])(store)
    store.close()
    assert not store.cached_results
    with pytest.raises(duckdb.ConnectionException):
        store.table("daemon")


def test_our_own_requirements_are_known_names():
    """A misspelt kind in `requires` would lose the rows of its query; in a comment it would only cost time."""
    lines = []
    for path in (ROOT / "pcmklog").rglob("*"):
        if path.suffix not in (".py", ".sql") or path.name == "requirements.py":
            continue
        text = path.read_text("utf-8")
        lines += re.findall(r"-- needs ([\w.*:, -]+?),?(?:\n|\\n)", text)
        for node in ast.walk(ast.parse(text)) if "requires=" in text and "Query(" in text else ():
            if isinstance(node, ast.keyword) and node.arg == "requires":
                names = Query("", ast.literal_eval(node.value)).requirements
                lines += map(", ".join, names)
    assert len(lines) > 50
    assert [line for line in lines if not parse_needs_comments(f"-- needs {line}\n")] == []


def test_rows_are_named_tuples_whatever_their_columns_are_called(store):
    (row,) = store.rows('select 1 as "count", 2 as "from", 3 as "count", 4 as "a b"')
    assert row._asdict() == {"count": 1, "_1": 2, "_2": 3, "_3": 4}


def test_a_store_is_freed_although_a_cached_answer_refers_to_it():
    store, ask = Store(), once(lambda asked: [asked])
    assert ask(store) is ask(store)
    alive = weakref.ref(store)
    del store
    gc.collect()
    assert alive() is None


def test_a_long_column_that_is_almost_all_null_is_stored():
    store = Store()
    store.execute("create table sparse (name varchar)")
    store.insert("sparse", {"name": [None, "only", *[None] * 5000]})
    assert [row.name for row in store.rows("select name from sparse where name is not null")] == ["only"]
