"""The text of `log` is read and masked only for a query that can see it, and every query has the same answer."""

import pytest

from pcmklog import pipeline
from pcmklog.query.search import log_search
from pcmklog.query.sql import BundleSession
from pcmklog.report.privacy.redactor import Redactor
from tests.support.paths import ROOT

LEARNT = "Xq7-learnt-9z"
START = "pacemakerd[51]:  notice: Forked child 7 for process cib"
BLIND = [
    "select count(*) from log",
    "select count() from LOG",
    "select node, file, min(time), max(line) from log group by all order by all",
    "select time, node, file, line from log",
    "select l.line from main.log l where l.time > '2026-11-02 10:15:02' and file like '%it''s%'",
    "with x as (select node from log) select count(node) from x",
    "select count(*) from log join events using (file, line)",
    "select row_number() over (order by time, file, line) from log",
]
SEEING = [
    "from log",
    "select l.* from log l",
    "select * exclude (line) from log",
    'select "TEXT" from log',
    "select columns('te.*') from log",
    "select count(columns(*)) from log",
    "select #5 from log",
    "select log from log",
    "select to_json(L) from log l",
    "select main.log::varchar from main.log",
    "select l['text'] from log l",
    "select text.upper() from log",
    "select l.text.upper() from log l",
    "select l.to_json() from log l",
    "select e from log t(a, b, c, d, e)",
    "select j::varchar from (log cross join (select 1 as one)) j",
    "select e from (log cross join (select 1 as one)) j(a, b, c, d, e)",
    "select x::varchar from (from log) x",
    "select count(*) from log where text like '%hidden%'",
    "select line from log order by text, line",
    "select count(*) from log a join log b using (text)",
    "select count(*) from log a natural join log b",
    "select count(*) from log, lateral (select length(text) as n) where n > 5",
    "select count(*) from (select distinct * from log)",
    "select min, max from (summarize log)",
    "select count(*) from (unpivot log on columns('^te') into name k value v)",
    "select count(*) from log; from query_table('log')",
    "select count(*) from log; from query('from l' || 'og')",
    "create view mine as from log; select count(*) from log; select max(m::varchar) from mine m",
    "select count(*) from log; create macro mine() as (select max(text) from log); select mine()",
]


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    folder = tmp_path_factory.mktemp("text")
    (folder / "it's messages").write_text(
        f"2026-11-02T10:15:01+00:00 node1 {START}\n"
        f"2026-11-02T10:15:02+00:00 node1 backup[7]: login with password={LEARNT}\n"
        f"2026-11-02T10:15:04+00:00 node2 {START}\n"
        f"2026-11-02T10:15:06+00:00 node1 backup[7]: tried {LEARNT} again\n"
    )
    (folder / "shop.log").write_text(
        "".join(f"2026-11-02T10:15:0{second}+00:00 INFO order {second}\n" for second in (0, 2, 5, 9))
    )
    return open_store(folder)


def open_store(path):
    return pipeline.examine([path]).write_tables().store


def ask(session, question):
    return [[row for batch in answer.batches for row in batch] for answer in session.ask(question)][-1]


def ask_with_all_text(store, question):
    session = BundleSession(store, Redactor(store).texts)
    ask(session, "from log")
    return ask(session, question)


@pytest.mark.slow
@pytest.mark.parametrize("question", BLIND)
def test_no_line_is_masked_for_a_query_that_cannot_see_it(store, question):
    masked = []
    session = BundleSession(store, lambda texts: masked.extend(texts) or Redactor(store).texts(texts))
    assert ask(session, question) == ask_with_all_text(store, question) != []
    assert not any("backup" in text or "order" in text for text in masked)


@pytest.mark.slow
@pytest.mark.parametrize("before", ["", "select count(*) from log;"])
@pytest.mark.parametrize("question", SEEING)
def test_a_query_that_can_see_the_text_gets_it_masked(store, before, question):
    found = ask(BundleSession(store, Redactor(store).texts), before + question)
    assert sorted(map(str, found)) == sorted(map(str, ask_with_all_text(store, question)))
    assert LEARNT not in str(found)


def test_a_filter_sees_no_secret(store):
    question = "select count(*) from log; select count(*) from log where text like '%{}%'"
    counts = [ask(BundleSession(store, Redactor(store).texts), question.format(word)) for word in (LEARNT, "hidden")]
    assert counts == [[(0,)], [(2,)]]


@pytest.mark.parametrize(
    "question",
    [
        "select (select count(*) from LOG) from log where time <= '2026-11-02 10:15:01+00'",
        "select (select count(*) from query_table('log')) from log where time <= '2026-11-02 10:15:01+00'",
        "from (select timestamptz '2030-01-01' t) asof join log on t >= time where time <= '2026-11-02 10:15:01+00'",
        "from log positional join (select 1) where time > '2026-11-02 10:15:08+00'",
        "select 1 from (select timestamptz '2030-01-01' as time) semi join log on line = 1 where time > '2029-01-01'",
        "from log tablesample reservoir(2 rows) repeatable (1) where time < '2026-11-02 10:15:01+00'",
    ],
    ids=["upper case", "table function", "asof join", "positional join", "semi join", "sample"],
)
def test_a_time_limit_omits_no_line_that_affects_the_answer(store, question):
    assert ask(BundleSession(store, Redactor(store).texts), question) == ask_with_all_text(store, question)


def test_a_range_without_lines_has_no_rows(store):
    assert ask(BundleSession(store, None), "select node, file from log where time < '2001-01-01'") == []


@pytest.mark.slow
def test_lines_are_the_same_without_their_text(monkeypatch):
    monkeypatch.setattr(log_search, "FIRST_BATCH_LINES", 100)
    store = open_store(ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz")
    question = "select time, node, file, line from log"
    assert ask(BundleSession(store, None), question) == ask_with_all_text(store, question)
