"""All lines on one clock: every line has the time of its event, nothing is left out, and known lines are not needed."""

import os

import pytest

from pcmklog.analyze import analyze, lines, load
from pcmklog.ingest.time import raw_lines
from pcmklog.model import PcmklogError
from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.query.timeline.counts import count_lines, render_histogram
from pcmklog.report.privacy.redaction import Redaction
from pcmklog.store import Store
from pcmklog.timeline import Wanted
from tests.support.logs import bundle, loaded
from tests.support.paths import ROOT
from tests.support.reports import examine_once

BUNDLES = sorted((ROOT / "sample_logs" / "bundles").iterdir())
EVER = (0.0, 1e11)
WRITTEN = 1798761600  # 2027-01-01
BANNER = "[MAIN  ] Corosync Cluster Engine 3.1.7 starting up"
EVENTS = """
select distinct s.path, e.line, e.ts, e.digits from event e join source s on s.id = e.source
where e.ts is not null and s.same_as is null
"""


@pytest.mark.slow
@pytest.mark.parametrize("sample", BUNDLES, ids=lambda path: path.name)
def test_each_line_is_there_once_and_has_the_time_of_its_event(sample):
    store = examine_once(sample).store
    lines = list(raw_lines.read_raw_lines(store, *EVER))
    assert [line.ts for line in lines] == sorted(line.ts for line in lines)
    where = {(line.file, line.line): line.ts for line in lines}
    count = store.one(
        "select sum(lines) as n from source where role = 'log' and same_as is null and last_local is not null"
    )
    assert len(where) == len(lines) == count.n
    off = {(e.digits > 0, round(e.ts - where[e.path, e.line], 2)) for e in store.rows(EVENTS)}
    assert {by for exact, by in off if exact} <= {0.0}
    # an event of whole seconds stands where in its second it belongs
    assert all(0 <= by < 1 for exact, by in off if not exact)


@pytest.fixture
def store(tmp_path):
    """Two nodes; a year that turns; stamps of several faces; lines that nobody knows."""
    folder = bundle(
        tmp_path,
        {
            "node1/messages": (
                f"2026-12-31T23:59:58+01:00 node1 corosync[4]:   {BANNER}\n"
                "2026-12-31T23:59:59.250+01:00 node1 cron[7]: one\n"
                "  goes on\n"
                "2027-01-01T00:00:02+01:00 node1 cron[7]: four\n"
            ),
            "node2/timezone": "UTC\n",
            "node2/messages": (
                f"Dec 31 22:59:57 node2 corosync[5]:   {BANNER}\n"
                "Dec 31 22:59:59 node2 cron[7]: zero\n"
                "Dec 31 23:00:01.500 node2 cron[7]: two\n"
                "Jan  1 00:00:00 node2 cron[7]: last\n"
            ),
            "node2/ha-log": (
                "heartbeat[5]: 2026/12/31_22:59:58 info: Version 2 support: false\n"
                "heartbeat[5]: 2026/12/31_23:00:01 info: three\n"
            ),
        },
    )
    for path in folder.rglob("*"):
        os.utime(path, (WRITTEN, WRITTEN))
    store = Store()
    load([folder], store)
    return store


def texts(lines):
    return [line.text.split(": ")[-1] for line in lines]


def test_lines_of_several_faces_come_in_the_order_of_time(store):
    found = list(raw_lines.read_raw_lines(store, *EVER))
    assert texts(found)[2:] == ["false", "zero", "one", "  goes on", "three", "two", "four", "last"]
    assert found[-1].ts - found[-2].ts == pytest.approx(3598)
    assert found[0].ts == WRITTEN - 3603


def test_only_what_is_inside_is_given(store):
    everything = list(raw_lines.read_raw_lines(store, *EVER))
    one = next(line for line in everything if line.text.endswith("one"))
    assert texts(raw_lines.read_raw_lines(store, one.ts, one.ts)) == ["one", "  goes on"]
    assert list(raw_lines.read_raw_lines(store, 0.0, 1.0)) == []
    assert {line.node for line in raw_lines.read_raw_lines(store, *EVER, ["node2"])} == {"node2"}


@pytest.mark.slow
def test_slices_of_a_long_log_join_without_a_seam(tmp_path):
    noise = "x" * 2000
    log = "".join(
        f"Nov 02 10:{n // 60:02d}:{n % 60:02d} node1 cron[7]: {n} {noise}\n" for n in range(3600) for _ in "ab"
    )
    store = loaded(tmp_path, {"node1/messages": f"Nov 02 10:00:00 node1 corosync[4]:   {BANNER}\n{log}"})
    assert store.one("select count(*) as n from chunk").n > 2 * raw_lines.CHUNKS_PER_SLICE
    everything = [line.line for line in raw_lines.read_raw_lines(store, *EVER)]
    assert everything == list(range(1, 7202))
    begin = next(raw_lines.read_raw_lines(store, *EVER)).ts
    assert [line.line for line in raw_lines.read_raw_lines(store, begin + 1000, begin + 1000)] == [2002, 2003]


@pytest.mark.slow
def test_the_command_shows_them(run, tmp_path):
    report = analyze([BUNDLES[0]], database=tmp_path / "kept")
    proof = next(finding["evidence"][0] for finding in report["findings"] if finding["id"] == "f1")
    shown = [run("lines", path, "--around", "f1", "--within", "5s").stdout for path in (BUNDLES[0], tmp_path / "kept")]
    assert shown[0] == shown[1]
    assert f" {proof['node']} {proof['file']}:{proof['line']}: {proof['text']}\n" in shown[0]


def test_a_line_has_its_number_in_the_file_that_holds_the_log(tmp_path):
    text = f"#==[ Log File ]===#\n# /var/log/messages\nNov 02 10:15:01 node1 corosync[40]:   {BANNER}\n"
    store = loaded(tmp_path, {"messages.txt": text})
    (line,) = raw_lines.read_raw_lines(store, *EVER)
    (event,) = store.rows("select id from event")
    assert line.line == store.evidences([event.id])[0][0].line == 3


@pytest.fixture(scope="module")
def central(tmp_path_factory):
    """A central log of two nodes, one clock an hour ahead, and of a machine that is no node."""
    text = (
        f"Nov 02 10:15:01 node1 corosync[40]:   {BANNER}\n"
        f"Nov 02 11:15:01 node2 corosync[50]:   {BANNER}\n"
        "Nov 02 10:15:02 files nfsd[6]: only here\n"
        "Nov 02 11:15:03 node2 cron[7]: known to nobody\n"
        "Nov 02 10:15:04 node1 cron[7]: known to nobody\n"
    )
    return bundle(tmp_path_factory.mktemp("central"), {"central.log": text})


@pytest.mark.slow
def test_lines_of_a_central_log_are_those_of_their_hosts(run, central):
    shown = run("lines", central, "--year", "2026", "--offset", "node2=3600").stdout.splitlines()
    assert [line.split()[:2] for line in shown] == [
        ["2026-11-02T10:15:01Z", "node1"],
        ["2026-11-02T10:15:01Z", "node2"],
        ["2026-11-02T10:15:02Z", "files"],
        ["2026-11-02T10:15:03Z", "node2"],
        ["2026-11-02T10:15:04Z", "node1"],
    ]
    one = run("lines", central, "--year", "2026", "--offset", "node2=3600", "--node", "node2").stdout.splitlines()
    assert one == [line for line in shown if " node2 central" in line]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "numbers"),
    [
        (["--daemon", "cron"], [4, 5]),
        (["--daemon", "messaging"], [1, 2]),
        (["--exclude", "corosync|nfsd"], [4, 5]),
        (["--where", "text ~ nobody and node = node1"], [5]),
        (["--where", "kind = corosync.started"], [1, 2]),
        (["--min-severity", "error"], []),
        (["nobody", "since", "10:00"], [4, 5]),
    ],
)
def test_lines_are_chosen_by_what_stands_before_and_in_them(run, central, options, numbers):
    shown = run("lines", central, *options).stdout.splitlines()
    assert sorted(int(line.split(":")[3]) for line in shown) == numbers


def test_lines_are_counted_by_node_and_time():
    lines = [
        raw_lines.RawLine(at, node, "x.log", 1, "") for at, node in ((0, "n2"), (9.9, "n10"), (9.9, "n2"), (40, "n2"))
    ]
    told = [line.split() for line in render_histogram(count_lines(lines, 10))]
    assert told == [
        ["time", "(UTC)", "n2", "n10"],
        ["1970-01-01", "00:00:00", "2", "1", "#" * 30],
        ["…"],
        ["1970-01-01", "00:00:40", "1", "#" * 10],
    ]


@pytest.mark.parametrize(
    ("options", "count"), [(("--since", "begin"), 4), (("--until", "end"), 4), (("--since", "2026-11-03"), 1)]
)
def test_the_logs_begin_and_end_with_the_lines_of_any_program(run, tmp_path, options, count):
    log = tmp_path / "messages"
    log.write_text(
        "2026-11-01T08:00:00Z node1 cron[1]: early job\n"
        "2026-11-02T09:15:01Z node1 corosync[2]: [TOTEM ] A processor failed, forming new configuration.\n"
        "2026-11-02T09:15:05Z node1 pacemaker-controld[3]: notice: Node node2 state is now lost\n"
        "2026-11-03T10:00:00Z node1 cron[1]: late job\n"
    )
    assert run("lines", log, *options).stdout.count(" node1 messages:") == count


def test_a_line_in_windows_1252_is_shown_with_its_characters(tmp_path):
    log = f"Nov  2 10:00:00 node1 corosync[7]:   {BANNER}\nNov  2 10:00:01 node1 shop[8]: Größe über 5 €\n"
    (tmp_path / "messages").write_bytes(log.encode("cp1252"))
    assert [*lines([tmp_path], Wanted())][-1].text.endswith("Größe über 5 €")


def test_a_secret_in_windows_1252_is_hidden_wherever_it_appears(tmp_path):
    said = (f"corosync[7]:   {BANNER}", "shop[8]: password=Größe2031x", "shop[8]: tried Größe2031x twice")
    (tmp_path / "messages").write_bytes("".join(f"Nov  2 10:00:00 node1 {text}\n" for text in said).encode("cp1252"))
    assert not any("2031x" in line.text for line in lines([tmp_path], Wanted()))
    copy = Redaction(examine([tmp_path], jobs=1).store, StandIns()).lines((tmp_path / "messages").read_bytes())
    assert b"2031x" not in copy


def test_the_beginning_of_the_logs_is_their_earliest_line():
    sample = [ROOT / "sample_logs/lab/service_start/unit_left_masked/webproxy-report.tar.gz"]
    assert next(lines(sample, Wanted(since="begin"))) == next(lines(sample, Wanted()))


def test_a_range_without_cluster_messages_is_not_said_to_have_no_lines(tmp_path):
    log = f"Nov  2 10:00:00 node1 corosync[7]:   {BANNER}\nNov  2 10:30:00 node1 shop[8]: still here\n"
    with pytest.raises(PcmklogError, match=r"^The cluster's messages have nothing in that time range"):
        analyze([bundle(tmp_path, {"messages": log})], window=Wanted(since="10:20"))
