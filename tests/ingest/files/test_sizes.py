"""A large input gives what a small one gives, or a note names the limit."""

import bz2
import json

import pytest

from pcmklog.bundle import open_bundle, walk
from pcmklog.ingest.recovery.chopped import MessageCompleter
from pcmklog.model import PcmklogError
from pcmklog.parsers.pasted import cib
from pcmklog.state.host.collected.unread import describe_incompleteness
from pcmklog.state.status import output
from tests.support.bundles import LOG
from tests.support.logs import bundle
from tests.support.reading import notes, read_file, read_store

pytestmark = pytest.mark.slow

OTHER = ("2026-11-02T09:00:00Z", "node1", "webshop", "served the page of item {} to a customer")
CLUSTER = [
    ("2026-11-02T09:15:01Z", "node1", "corosync", "[TOTEM ] A processor failed, forming new configuration."),
    ("2026-11-02T09:15:05Z", "node1", "pacemaker-controld", "notice: Node node2 state is now lost"),
    ("2026-11-02T09:15:06Z", "node1", "pacemaker-controld", "warning: Quorum lost"),
]
NAMES = ("timestamp", "host", "program", "message")
STATUS = """\
[root@node1 ~]# pcs status
Cluster name: shop
Cluster Summary:
  * Current DC: node1 (version 2.1.9) - partition with quorum
Node List:
  * Node node2: UNCLEAN (offline)
  * Online: [ node1 ]
"""
CONFIG = "totem {\n    version: 2\n    cluster_name: shop\n}\n"
PROSE = "The shop was slow again this morning, and nobody knows why.\n"
MIB = 1 << 20
AMOUNTS = [(150, ""), pytest.param(1200, " again" * 150, marks=pytest.mark.slow)]


def objects(rows):
    return [dict(zip(NAMES, row, strict=True)) for row in rows]


def xml(rows):
    cells = ("".join(f"<{name}>{cell}</{name}>" for name, cell in row.items()) for row in objects(rows))
    return "<results>\n" + "".join(f"<result>{row}</result>\n" for row in cells) + "</results>\n"


FORMS = {
    "csv": lambda rows: "".join(",".join(f'"{cell}"' for cell in row) + "\n" for row in [NAMES, *rows]),
    "tsv": lambda rows: "".join("\t".join(row) + "\n" for row in [NAMES, *rows]),
    "markdown": lambda rows: "".join(f"| {' | '.join(row)} |\n" for row in [NAMES, ["---"] * 4, *rows]),
    "json lines": lambda rows: "".join(json.dumps(row) + "\n" for row in objects(rows)),
    "json array": lambda rows: json.dumps(objects(rows), indent=1) + "\n",
    "json on one line": lambda rows: json.dumps(objects(rows)) + "\n",
    "xml": xml,
    "listed": lambda rows: "\n".join("".join(f"{k}: {v}\n" for k, v in row.items()) for row in objects(rows)),
    "quoted": lambda rows: "".join("> {} {} {}: {}\n".format(*row) for row in rows),
}


def after_other_rows(count, padding=""):
    return [*((*OTHER[:3], OTHER[3].format(number) + padding) for number in range(count)), *CLUSTER]


def events(store):
    return [tuple(row) for row in store.rows("select host, daemon, kind, local from raw_event order by line")]


def facts(store):
    return [tuple(row) for row in store.rows("select subject, name, state from snapshot_fact order by line, subject")]


def syslog(size):
    line = "Nov 02 10:15:01 node1 cron[7]: " + "job " * 50 + "\n"
    return LOG.decode() + line * (size // len(line))


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize(("count", "padding"), AMOUNTS, ids=["150 rows", "over 1 MiB"])
def test_cluster_records_are_found_below_those_of_another_program(tmp_path, form, count, padding):
    expected = events(read_file(tmp_path, FORMS[form](after_other_rows(20))))
    assert len(expected) == len(CLUSTER)
    assert events(read_file(tmp_path, FORMS[form](after_other_rows(count, padding)))) == expected


@pytest.mark.parametrize("size", [MIB - 60, 3 * MIB], ids=["across two blocks", "far down"])
def test_status_output_is_found_anywhere_in_a_large_log(tmp_path, size):
    expected = facts(read_file(tmp_path, syslog(1000) + STATUS))
    above = syslog(size - 400)
    above += "Nov 02 10:15:01 node1 cron[7]: ".ljust(size - len(above) - 1, "x") + "\n"
    store = read_file(tmp_path, above + STATUS + syslog(MIB))
    assert ("node", "node2", "unclean") in expected
    assert facts(store) == expected
    assert tuple(store.one("select line, host from snapshot")) == (above.count("\n") + 2, "node1")


def test_status_output_is_found_below_a_long_text(tmp_path):
    assert facts(read_file(tmp_path, PROSE * 2000 + STATUS)) == facts(read_file(tmp_path, PROSE + STATUS))


def status_at(minute, state):
    return (
        f"Cluster name: shop\nLast updated: Mon Nov  2 10:{minute:02}:00 2026 on node1\n"
        f"Online: [ node1 ]\n web (ocf:heartbeat:apache): {state} node1\n\n"
    )


def list_states(store):
    rows = "from snapshot s join snapshot_fact f on f.snapshot = s.id where subject = 'resource' order by s.local"
    return [tuple(row) for row in store.rows(f"select s.local % 3600 // 60 as minute, f.state {rows}")]


@pytest.mark.parametrize(
    ("failed", "kept"), [(0, [0, 1, 19]), (9, [0, 8, 9, 10, 19]), (19, [0, 18, 19])], ids=["first", "middle", "last"]
)
def test_every_change_is_read_from_more_status_outputs_than_the_limit(tmp_path, monkeypatch, failed, kept):
    monkeypatch.setattr(output, "MAX_SNAPSHOTS", 6)
    store = read_file(tmp_path, "".join(status_at(n, "FAILED" if n == failed else "Started") for n in range(20)))
    assert list_states(store) == [(minute, "failed" if minute == failed else "started") for minute in kept]
    assert not notes(store)


def test_status_outputs_that_are_not_parsed_leave_no_all_clear(tmp_path, monkeypatch):
    monkeypatch.setattr(output, "MAX_PARSED", 2)
    assert not describe_incompleteness(read_file(tmp_path, STATUS * 2))
    assert describe_incompleteness(read_file(tmp_path, STATUS * 3))


@pytest.mark.parametrize("minutes", [range(8), range(7, -1, -1)], ids=["oldest first", "newest first"])
def test_too_many_changes_leave_the_newest_and_no_all_clear(tmp_path, monkeypatch, minutes):
    monkeypatch.setattr(output, "MAX_SNAPSHOTS", 3)
    store = read_file(tmp_path, "".join(status_at(n, "Stopping" if n % 2 else "Started") for n in minutes))
    store.execute("drop table snapshot; drop table snapshot_fact")
    output.read(store)  # as for a database that is analysed again
    assert [minute for minute, _ in list_states(store)] == [5, 6, 7]
    assert notes(store).count("outputs of commands") == 1
    assert describe_incompleteness(store) == "Faults may be missing: case.txt could not be read completely."


@pytest.mark.parametrize("text", [PROSE * 3, STATUS], ids=["prose", "status output"])
def test_a_text_whose_end_is_not_read_leaves_no_all_clear(tmp_path, monkeypatch, text):
    monkeypatch.setattr("pcmklog.ingest.files.read.MAX_TEXT_BYTES", 1000)
    store = read_store(bundle(tmp_path, {"messages": LOG, "long.txt": text * 20}))
    assert describe_incompleteness(store) == "Faults may be missing: long.txt could not be read completely."


@pytest.mark.parametrize(
    "settings",
    [
        CONFIG,
        "totem.token (u32) = 3000\ntotem.version (u32) = 2\ntotem.cluster_name (str) = shop\n",
        "keepalive 2\ndeadtime 30\nnode node1\nbcast eth0\n",
        "pacemaker-2.1.7-5.el9.x86_64\ncorosync-3.1.8-1.el9.x86_64\npcs-0.11.7-2.el9.x86_64\n",
    ],
    ids=["corosync.conf", "cmap", "ha.cf", "packages"],
)
def test_a_log_line_is_read_below_pasted_configuration(tmp_path, settings):
    line = "{} {} {}: {}\n".format(*CLUSTER[0])
    store = read_file(tmp_path, settings + line)
    assert events(store) == events(read_file(tmp_path, line)) != []
    assert store.rows("from setting")


def test_a_text_whose_cluster_lines_come_too_late_is_refused_with_the_limit(tmp_path):
    with pytest.raises(PcmklogError, match="first 8 MiB"):
        read_file(tmp_path, (PROSE.strip() * 20 + "\n").encode() * 8000 + LOG)


def test_a_quoted_message_that_comes_too_late_is_refused_with_the_limit(tmp_path):
    quote = 'The log says "A processor failed, forming new configuration." and no more.\n'
    assert events(read_file(tmp_path, PROSE + quote))
    with pytest.raises(PcmklogError, match="first 64 KiB"):
        read_file(tmp_path, PROSE * 2000 + quote)


def test_configuration_too_far_down_in_a_log_gets_a_note(tmp_path):
    assert read_file(tmp_path, syslog(MIB) + CONFIG).rows("from setting")
    assert "first 8 MiB" in notes(read_file(tmp_path, syslog(9 * MIB) + CONFIG))


def test_a_cib_beyond_the_limit_gets_a_note_and_no_syntax_error(tmp_path, monkeypatch):
    for limit in ("MAX_CIB_BYTES", "SEARCHED_BYTES"):
        monkeypatch.setattr(cib, limit, MIB)
    store = read_file(tmp_path, '<cib epoch="1">\n' + f'<x y="{"z" * 1000}"/>\n' * 1100 + "</cib>\n", "cib.xml")
    assert store.rows("from config_error") == []
    assert "larger than 1 MiB" in notes(store)


def test_a_mail_beyond_the_limit_gets_a_note(tmp_path, monkeypatch):
    monkeypatch.setattr(walk, "MAX_MAIL_BYTES", MIB)
    (tmp_path / "case.eml").write_text("From: a@example.com\nSubject: Cluster\n\n" + syslog(2 * MIB))
    opened = open_bundle([tmp_path / "case.eml"])
    assert len(list(opened)) == 1
    assert "first 1 MiB" in opened.notes[0].text


def test_a_long_log_of_another_program_is_kept_to_its_end(tmp_path):
    text = (PROSE.strip() * 20 + "\n") * 8000 + "the end\n"
    store = read_store(bundle(tmp_path, {"sos_logs/x": "", "var/log/shop.log": text, "var/log/messages": LOG}))
    row = store.one("select id, lines from source where path = 'var/log/shop.log'")
    assert store.raw_lines(row.id, row.lines, row.lines) == ["the end"]


RECORD = "__CURSOR=s=1\n__REALTIME_TIMESTAMP=1793610901123456\nSYSLOG_IDENTIFIER=corosync\nMESSAGE=started\n"


@pytest.mark.parametrize(
    ("limit", "text"),
    [
        ("chain.MAX_DOCUMENT_BYTES", "<html><body>" + syslog(2 * MIB).replace("\n", "<br>" * 20 + "\n")),
        ("documents.rich_text.MAX_DOCUMENT_BYTES", "{\\rtf1 " + syslog(2 * MIB).replace("\n", "\\par\n")),
        ("journal.export.MAX_RECORD_BYTES", f"{RECORD}\n{RECORD}" + f"FIELD={'x' * 1000}\n" * 2200),
    ],
    ids=["page", "rtf", "journal record"],
)
def test_a_document_or_record_beyond_the_limit_gets_a_note(tmp_path, monkeypatch, limit, text):
    monkeypatch.setattr(f"pcmklog.parsers.{limit}", MIB)
    assert "MiB" in notes(read_file(tmp_path, text))


def test_every_scheduler_input_keeps_its_text(tmp_path):
    inputs = {f"pe-input-{n}": f'<cib epoch="7" execution-date="{1793610901 + n}">\n</cib>\n' for n in range(205)}
    store = read_store(bundle(tmp_path, {"messages": LOG, **inputs}))
    assert store.one("select count(distinct source) as n from chunk").n == len(inputs) + 1


def test_among_many_cut_lines_those_of_the_cluster_are_completed_and_no_others_tried(tmp_path, monkeypatch):
    complete, tried = MessageCompleter.complete_message, []
    monkeypatch.setattr(
        MessageCompleter, "complete_message", lambda self, text: tried.append(text) or complete(self, text)
    )
    cut = "Nov 02 10:15:01 node1 corosync[21]: [QUORUM] This node is within the non-primary component and will NO>\n"
    others = (f"Nov 02 10:15:01 node1 shop[77]: {'x' * len(cut)}"[: len(cut) - 6] + f"{n:04}>\n" for n in range(600))
    assert len(events(read_file(tmp_path, "".join(others) + cut))) == 1
    assert len(tried) < 10


def test_a_large_scheduler_input_is_listed_with_its_unpacked_size(tmp_path):
    text = b'<cib epoch="1">\n' + b"  <status/>\n" * 20_000 + b"</cib>\n"
    (tmp_path / "pe-input-3.bz2").write_bytes(bz2.compress(text))
    (tmp_path / "messages").write_bytes(LOG)
    sizes = {row.path.rpartition("/")[2]: row.bytes for row in read_store(tmp_path).sources}
    assert sizes["pe-input-3.bz2"] == len(text)
