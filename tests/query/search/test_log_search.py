"""The sieve changes no result of a search, and no search finds what masking hides."""

import re
from math import inf
from random import Random

import duckdb
import pytest

from pcmklog import pipeline
from pcmklog.analyze import make_redactor
from pcmklog.ingest.files import blocks
from pcmklog.ingest.time.dates import parse_clock_options
from pcmklog.model import PcmklogError
from pcmklog.privacy.standins import StandIns
from pcmklog.query.search import chunk_texts, line_times, log_search
from pcmklog.query.search.needs import list_needs
from pcmklog.query.search.sieve import Sieve
from pcmklog.query.sql import BundleSession
from pcmklog.query.timeline import rawlines
from pcmklog.query.timeline.counts import count_batches, count_lines
from pcmklog.query.timeline.whole_seconds import MessageTails
from pcmklog.report.privacy.secrets.masking import HIDDEN
from pcmklog.state.host.logs.all_lines import read_all_lines
from pcmklog.timeline import Wanted
from tests.support.logs import COROSYNC_START, bundle
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once

LEARNT = "Xq7-learnt-9z"
AUDITED = b"mysql -uroot -pWinter31x".hex().upper()
ODD_MESSAGES = [
    f"backup[7]: login with password={LEARNT} failed",
    f"backup[7]: tried {LEARNT} again from 10.9.8.7",
    f"audit[9]: type=USER_CMD msg=audit(1.1:2): cmd={AUDITED} res=success",
    "app[8]: Verbindung nach KÖLN, Straße 5",
    "app[8]: ОШИБКА диска",
    "app[8]: 300 \u212aelvin and a \u017fensor",
    "app[8]: error: first line\n  goes on here\n  and here",
    "app[8]: ends with a return\r",
    "app[8]: \x1b[31mred alert\x1b[0m",
    "kernel: mounted /srv/erp",
]
PATTERNS = [
    "^Nov", "köln", "ошибка", "kelvin", "SENSOR", "\u212aELVIN", "stra.e", r"\p{Cyrillic}+", r"\Qpassword=\E",
    "return$", r"password=\[hidden", "password=.hid", "pcmklog. failed", r"=.{19} failed", r"\w+ by \w+",
    "mysql -uroot", "10.9.8.7", "(?-i)KÖLN", "red|goes on", "(red)?", "a{,2}", "x{0}goes", r"[[:upper:]]{4} ",
    r"\x41pp\[", r"[A-z]hidden", "caf.", r"(?P<word>first|tried) \S+", r"job 1\d{2}\b", "step 7(?i)*",
]  # fmt: skip
FILTERS = [
    {"daemons": ["app"]}, {"daemons": ["kernel"]}, {"daemons": ["mcp", "coro*"]}, {"daemons": ["shop"]},
    {"min_severity": "warning"}, {"min_severity": "crit"}, {"about": ["alpha1"]}, {"about": ["vip", "/srv/erp"]},
    {"where": "level >= error and text ~ here"}, {"where": "kind = corosync.* and not text ~ exit"},
    {"where": "role in (fencer, messaging) and text = '*node*'"}, {"grep": ["step"], "exclude": ["7"]},
]  # fmt: skip


def write_logs():
    """Syslog has whole seconds, and Pacemaker's log has precise copies of some messages and many others."""
    dice, files = Random(1), {}
    for node in ("alpha1", "alpha2"):
        syslog, detail, shop = [f"Nov  2 10:00:00 {node} corosync[40]:   {COROSYNC_START[0][1]}\n"], [], []
        for second in range(120):
            time = f"10:{second // 60:02d}:{second % 60:02d}"
            for fraction in sorted(dice.sample(range(1000), 4)):
                message = f"notice: Forked child {dice.randrange(9)} for process step {dice.randrange(9)}"
                detail.append(f"Nov 02 {time}.{fraction:03d} {node} pacemakerd [50] (start_child) \t{message} | x\n")
                other = dice.choice([f"pacemakerd[50]:  {message}", f"cron[3]: job {second}", *[None] * 2])
                syslog += [f"Nov  2 {time} {node} {other}\n"] if other else []
            if second % 6 == 0:
                syslog.append(f"Nov  2 {time} {node} {ODD_MESSAGES[second // 6 % len(ODD_MESSAGES)]}\n")
            shop.append(
                f"2026-11-02 {time} {dice.choice(['INFO', 'ERROR'])} order {second}\n   detail of job {second}\n"
            )
        last = f"Nov  2 10:02:00 {node} app[8]: caf\xe9 closed\n".encode("latin-1")
        files[f"{node}/var/log/messages"] = "".join(syslog).encode() + last
        files[f"{node}/var/log/pacemaker/pacemaker.log"] = "".join(detail)
        files[f"{node}/var/log/shop.log"] = "".join(shop)
    return files


@pytest.fixture(scope="module")
def written(tmp_path_factory):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(blocks, "BLOCK_BYTES", 2000)
        done = pipeline.examine([bundle(tmp_path_factory.mktemp("search"), write_logs())], jobs=1).write_tables()
    assert len(done.store.chunks) > chunk_texts.FRAMES_PER_QUERY
    return done


def search(done, clean, **wanted):
    lines = rawlines.select_lines(done.store, [], Wanted(**wanted), clean=clean)
    return [*rawlines.redact_lines(lines, clean.texts)]


def search_without_sieve(done, clean, **wanted):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(rawlines, "list_line_needs", lambda *_: [])
        patch.setattr(MessageTails, "match_lines", lambda *_: True)
        patch.setattr(line_times, "MAX_CUT_SHARE", 0)
        return search(done, clean, **wanted)


def grep(lines, pattern):
    query = "select list_transform(?::varchar[], lambda text: regexp_matches(text, ?, 'i'))"
    ((matches,),) = duckdb.execute(query, [[line.text for line in lines], pattern]).fetchall()
    return [line for line, is_match in zip(lines, matches, strict=True) if is_match]


def draw_pattern(dice, lines):
    """Return a pattern that matches a part of one of the lines."""
    text = dice.choice(lines).text
    begin = dice.randrange(max(len(text) - 5, 1))
    pieces = []
    for character in text[begin : begin + dice.randrange(5, 25)]:
        plain = re.escape(character)
        forms = [".", f"{plain}+", f"{plain}?", f"(?:{plain}|zz)", r"\d" if character.isdigit() else plain]
        pieces.append(dice.choice(forms) if dice.random() < 0.2 else plain)
    return "".join(pieces)


@pytest.mark.slow
@pytest.mark.parametrize("redacts", [False, True])
def test_a_pattern_finds_the_shown_lines_that_match_it(written, redacts, monkeypatch):
    clean = make_redactor(written, secrets=False, redact=StandIns() if redacts else None)
    every, dice = search_without_sieve(written, clean), Random(2)
    monkeypatch.setattr(log_search, "FIRST_BATCH_LINES", 300)
    odd = [line for line in every if "backup" in line.text or "audit" in line.text]
    drawn = [draw_pattern(dice, lines) for lines in (every, odd) for _ in range(8)]
    for pattern in [*drawn, "node1 cron", *(() if redacts else PATTERNS)]:
        assert search(written, clean, grep=[pattern]) == grep(every, pattern), pattern


@pytest.mark.slow
@pytest.mark.parametrize("wanted", FILTERS, ids=str)
def test_a_filter_finds_the_same_lines_without_the_sieve(written, wanted):
    clean = make_redactor(written, secrets=False, redact=None)
    assert search(written, clean, **wanted) == search_without_sieve(written, clean, **wanted)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["corosync3-killed-and-fenced.tar.gz", "plugin-v0-child-killed.tar.bz2"])
def test_searches_of_samples_find_the_same_lines_without_the_sieve(name):
    done, dice = examine_once(SAMPLES / "bundles" / name), Random(name)
    clean = make_redactor(done, secrets=False, redact=None)
    every = search_without_sieve(done, clean)
    for pattern in [draw_pattern(dice, every) for _ in range(8)]:
        assert search(done, clean, grep=[pattern]) == grep(every, pattern) != [], pattern
    for wanted in ({"daemons": ["messaging"]}, {"min_severity": "warning"}):
        assert search(done, clean, **wanted) == search_without_sieve(done, clean, **wanted) != []


def test_an_unfiltered_search_has_every_line_once(written):
    found = rawlines.select_lines(written.store, [], Wanted())
    batches = read_all_lines(written.store, -inf, inf)
    expected = (row for some in batches for row in zip(some.file, some.line, some.text, strict=True))
    assert sorted((line.file, line.line, line.text) for line in found) == sorted(expected)


def test_lines_with_equal_times_are_in_the_order_of_nodes_and_lines(written):
    found = [*rawlines.select_lines(written.store, [], Wanted())]
    keys = [(round(line.ts, 6), line.node) for line in found]
    assert keys == sorted(keys)
    for file in {line.file for line in found}:
        numbers = [line.line for line in found if line.file == file]
        assert numbers == sorted(numbers)


def test_a_line_without_a_header_has_the_daemon_and_level_of_its_record(written):
    wanted = Wanted(daemons=["app"], min_severity="error", about=["here"], nodes=["alpha1"])
    assert [line.text for line in rawlines.select_lines(written.store, [], wanted)] == [
        "  goes on here",
        "  and here",
    ] * 2


def test_a_pattern_can_match_the_start_of_the_line(written):
    assert len([*rawlines.select_lines(written.store, [], Wanted(grep=["^Nov  2 10:02:00"]))]) == 2
    assert [*rawlines.select_lines(written.store, [], Wanted(grep=["^app: "]))] == []


@pytest.mark.parametrize("pattern", [r"(step) \1", "(?<=job )7", "job(?! 7)", "(job"])
def test_a_pattern_that_re2_lacks_is_an_error(written, pattern):
    with pytest.raises(PcmklogError, match="is not a valid regular expression"):
        rawlines.select_lines(written.store, [], Wanted(grep=[pattern]))


def test_a_need_that_hyperscan_cannot_compile_admits_every_line(written):
    (need,) = list_needs(["job"])
    assert not Sieve(written.store, [need]).admits("step")
    assert Sieve(written.store, [need._replace(expressions=(r"(job)\1",))]).admits("step")


@pytest.mark.parametrize("guess", [LEARNT, "password=X", "learnt", "Winter31x", AUDITED[-12:]])
def test_no_filter_confirms_a_secret(written, guess):
    clean = make_redactor(written, secrets=False, redact=None)
    for wanted in ({"grep": [guess]}, {"about": [guess]}, {"where": f"text ~ '{guess}'"}):
        assert search(written, clean, **wanted) == []
    assert len(search(written, clean, grep=["backup|audit"], exclude=[guess])) == 12
    assert ask(BundleSession(written.store, clean.texts), f"from log where text like '%{guess}%'") == []


def test_a_secret_is_found_if_secrets_are_shown(written):
    assert len([*rawlines.select_lines(written.store, [], Wanted(grep=[LEARNT]))]) == 8


def ask(session, question):
    return [[row for batch in answer.batches for row in batch] for answer in session.ask(question)][-1]


@pytest.fixture(scope="module")
def whole_log(written):
    """A session in which no query is sieved, because the log is already complete."""
    session = BundleSession(written.store, make_redactor(written, secrets=False, redact=None).texts)
    ask(session, "from log")
    return session


@pytest.mark.slow
@pytest.mark.parametrize(
    ("question", "is_sieved"),
    [
        ("from log where text like '%job 1_'", True),
        ("from log l where l.text ilike '%KÖLN%' or contains(lower(text), 'kelvin')", True),
        (f"from log where text like '%password={HIDDEN}%' and line > 0", True),
        (r"from log where regexp_matches(text, 'JOB \d+7', 'i')", True),
        ("from log join nodes on name = log.node where text like '%goes on%'", True),
        ("from log where regexp_matches(text, 'a|b', 'l') or line = 1", False),
        ("from log where text not like '%job%'", False),
        ("from log where text like '%job%' or line = 3", False),
        ("from log t(time, node, text, line, rest) where text like '%shop%'", False),
        ("from log positional join range(5) where text like '%job%'", False),
        ("from log where text like '%goes on%' union all from LOG where line = 1", False),
        ("from log where text like '%goes on%'; from log where text like '%job%'", True),
        ("from log where text like '%goes on%'; select count(*) from log", False),
        ("from log where text like '%goes on%'; from query_table('log')", False),
    ],
)
def test_a_query_has_the_same_answer_with_the_sieve(written, whole_log, question, is_sieved):
    session = BundleSession(written.store, make_redactor(written, secrets=False, redact=None).texts)
    assert sorted(ask(session, question), key=str) == sorted(ask(whole_log, question), key=str) != []
    assert (session.lines_read < whole_log.lines_read) == is_sieved


def test_a_query_finds_a_pseudonym(written):
    names = StandIns()
    session = BundleSession(written.store, make_redactor(written, secrets=False, redact=names).texts, pseudonyms=names)
    assert len(ask(session, "from log where text like '%node1 kernel%'")) == 2


@pytest.mark.slow
def test_a_path_on_a_node_is_a_word_to_search_for(run, tmp_path):
    logs = bundle(tmp_path, write_logs())
    assert run("lines", logs, "/srv/erp").stdout.count("mounted /srv/erp") == 4
    assert "does not exist" in run("lines", logs, "/srv/erp.tar.gz").stderr


@pytest.mark.slow
@pytest.mark.parametrize(("zones", "offsets"), [(["Europe/Berlin"], []), ([], ["alpha1=0.3"])])
def test_a_found_line_has_its_time_in_a_repeated_hour_and_with_a_small_offset(tmp_path, zones, offsets):
    times = [f"Oct 25 02:{minute:02d}:00" for _ in range(2) for minute in range(0, 60, 5)]
    text = f"Oct 25 01:59:00 alpha1 corosync[40]:   {COROSYNC_START[0][1]}\n"
    text += "".join(f"{time} alpha1 cron[3]: job {number}\n" for number, time in enumerate(times))
    given = parse_clock_options(2026, zones, offsets)
    done = pipeline.examine([bundle(tmp_path, {"messages": text})], given=given, jobs=1)
    clean = make_redactor(done, secrets=False, redact=None)
    assert search(done, clean, grep=["job 14"]) == grep(search_without_sieve(done, clean), "job 14") != []


@pytest.mark.parametrize("wanted", [Wanted(), Wanted(grep=["job"]), Wanted(until="2026-11-02 10:00:30.5")], ids=str)
def test_lines_are_counted_as_they_are_listed(written, wanted):
    scope, _ = rawlines.resolve_scope(written.store, [], wanted, [])
    batches = rawlines.find_lines(written.store, scope, wanted, None, with_text=False)
    listed = count_lines(rawlines.select_lines(written.store, [], wanted), 10)
    assert count_batches(written.store, batches, 10, str) == listed
    assert listed.counts
