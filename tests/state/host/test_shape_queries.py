"""How often a node logged a line before, and what is rare: ten days of routine, and then a lost node."""

import re
from datetime import UTC, datetime
from math import inf

import pytest

from pcmklog import analyze
from pcmklog.ingest.time.dates import Given
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.host.logs.routine import find_routine
from pcmklog.state.host.logs.shapes import read_histories, summarize_shapes
from pcmklog.store import Store
from tests.support.logs import bundle, loaded
from tests.support.surroundings import NODES

DAY_S = 86400
FAULT = datetime(2027, 1, 5, 12, tzinfo=UTC).timestamp()
ISO, BSD = "%Y-%m-%dT%H:%M:%S+01:00", "%b %e %H:%M:%S"
HOURS = [FAULT - hour * 3600 for hour in range(240, -1, -1)]
REPORTS = [(at, f"cannot send report {number}") for number, at in enumerate(HOURS)]
TICKS = [(at, f"app[7]: {text}") for at, text in REPORTS]
PADDING = [(at, f"web[8]: served {'x ' * 1100}") for at in HOURS[:-1]]  # makes a log large
LAST = [
    (FAULT, "backup[9]: lost tape 7 with password=Xk-9q.walrus on castor"),
    (FAULT + 1, "corosync[40]:   [TOTEM ] A processor failed, forming new configuration."),
    (FAULT + 2, "pacemakerd[41]:  error: pacemaker-controld[50] terminated with signal 11 (Segmentation fault)"),
]


def write(form, lines):
    """Return the lines as a clock in the zone +01:00 stamps them."""
    return "".join(f"{datetime.fromtimestamp(at + 3600, UTC):{form}} {text}\n" for at, text in sorted(lines))


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    files = {
        "castor/var/log/syslog": write(f"{ISO} castor", TICKS[100:] + PADDING + LAST),
        "castor/var/log/messages": write(f"{BSD} castor", TICKS[:200] + LAST),
        "castor/var/log/shop/shop.log": write("%Y-%m-%d %H:%M:%S CET", REPORTS + PADDING),
        "castor/var/log/till/till.log": write("%m/%d/%Y %H:%M:%S", REPORTS),
        "pollux/var/log/syslog": write(f"{ISO} pollux", [(FAULT - 5 * DAY_S, LAST[0][1]), LAST[1]]),
    }
    unended = {path: text.rstrip() for path, text in files.items()}  # so the last line is a block of its own
    return bundle(tmp_path_factory.mktemp("shapes"), unended)


@pytest.fixture(scope="module")
def store(folder):
    analyze.load([folder], store := Store(), given=Given(offsets={"castor": 30}))
    return store


def read_last(store, program):
    return [line for line in read_lines(store, "castor", FAULT - 31, inf) if line.program == program]


def test_large_logs_are_counted_while_they_are_read(store):
    rows = store.rows("select distinct parse_filename(path) from raw_shape join source on id = source order by 1")
    assert rows == [("shop.log",), ("syslog",)]


@pytest.mark.parametrize("program", ["app", "shop", "till"])
def test_a_line_counts_once_on_the_clusters_clock(store, program):
    line = read_last(store, "app")[0]._replace(program=program)
    times = (HOURS[0] - 30, HOURS[0] - 29, FAULT - 30, FAULT)
    assert [read_histories(store, [line], before)[line].lines for before in times] == [0, 1, 240, 241]


def test_a_shape_has_its_history_on_each_node_and_the_place_of_its_first_line(store):
    histories = summarize_shapes(store, FAULT - DAY_S, FAULT)
    (rare,) = (history for history in histories if not history.earlier)
    assert (rare.first_ts, rare.node, rare.program, rare.lines) == (FAULT - 30, "castor", "backup", 1)
    assert "lost tape" in store.evidence(rare.first_line)[0].text
    assert next((other.node, other.earlier) for other in histories if other.shape == rare.shape) == ("pollux", 1)


def test_the_limit_of_a_range_applies_before_its_pattern(store):
    def count(limit):
        lines = read_lines(store, "pollux", -inf, inf, limit=limit, having=re.compile(b"tape"))
        return len(lines)

    assert (count(1), count(2)) == (0, 1)


def test_only_days_without_trouble_make_a_line_routine(store):
    daily, new = read_last(store, "app"), read_last(store, "backup")
    assert find_routine(store, daily + new, FAULT, []) == {*daily} != set()
    assert find_routine(store, daily, FAULT, HOURS[::48]) == set()


@pytest.mark.slow
def test_a_saved_database_answers_without_secrets_and_names(folder, run, tmp_path):
    database = tmp_path / "case.db"
    run("analyze", folder, "--database", database, "--format", "md", "--output", "-")
    evidence = run("evidence", database).stdout
    assert "lost tape" in evidence
    assert "cannot send report" not in evidence
    answer = run("sql", database, "from log_shapes", "--redact", "--offset", "castor=30", "--format", "csv").stdout
    assert answer.count("lost tape") == 2
    assert "served" in answer
    assert not any(word in answer for word in ("walrus", "castor", "pollux"))


def test_a_bundle_without_such_lines_has_none(tmp_path):
    store = loaded(tmp_path, {path: text.partition("\n")[0] for path, text in NODES.items()})
    assert summarize_shapes(store, -inf, inf) == []
