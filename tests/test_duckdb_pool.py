"""No test sees the tables of another, although they take turns with one DuckDB."""

from tests.support.duckdb_pool import Pool


def test_each_connection_begins_empty_and_keeps_its_tables(tmp_path):
    pool, folder = Pool(), str(tmp_path)
    kept, closed = pool.connect(folder), pool.connect(folder)
    kept.execute("create table own as select 1")
    closed.execute("create table own as select 2; create temp table more (n int); set global pivot_limit = 7").close()
    reused = pool.connect(folder)
    assert reused.execute("select current_setting('pivot_limit')").fetchall() == [(7,)]
    assert reused.execute("show all tables").fetchall() == []
    assert kept.execute("from own").fetchall() == [(1,)]
