"""The short ways of the classifier lose no log and no paste."""

import io

import pytest

from pcmklog.bundle import open_bundle
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.classify import PlainTexts, SourceKind, classify_source
from pcmklog.ingest.files.read import read_bundle
from pcmklog.ingest.files.source import HEAD_BYTES, PeekableStream, Source
from pcmklog.ingest.scanner.scan import Scanner
from pcmklog.model import Member
from pcmklog.parsers.chain import extract_records
from pcmklog.pipeline import get_secret_search
from pcmklog.store import Store
from tests.support.paths import SAMPLES


@pytest.fixture(scope="module")
def scanner():
    return Scanner(Catalog.load())


@pytest.fixture
def is_plain_text(scanner):
    return PlainTexts(scanner).is_plain


@pytest.mark.parametrize("content", [b"", b"1\n", b"[Unit]\nDescription=Shop\n", b"Name:\tshopd\nPid:\t7\n"])
def test_usual_small_files_are_plain(is_plain_text, content):
    assert is_plain_text("sys/block/x", content)


@pytest.mark.parametrize(
    "content",
    [
        b"Name:\tshopd\nSigQ:\t0/63\nSigPnd:\t0000000000000000\n",
        b"00:50:56:10:20:30\n",
        b"DRIVER=shop\nPCI_SLOT_NAME=0000:00:15.0\n",
        b"0x0000000000000000 0x0000000000001000\n",
        b"1798432000\n",
        b"8:16\n",
        b"[<0>] do_select+0x6a/0x80\n",
    ],
)
def test_counters_and_addresses_are_no_times(is_plain_text, content):
    assert is_plain_text("sys/block/x", content)


@pytest.mark.parametrize(
    "content",
    [
        b"1798432000.123456 alpha sshd: session opened\n",
        b"[   12.345678] usb 1-1: new device\n",
        b"Nov 22 07:00:00 alpha dhcpd: lease for 00:50:56:10:20:30\n",
        b"__CURSOR=s=1\n__REALTIME_TIMESTAMP=1798432000000000\nMESSAGE=up\n",
        b"Nov 22 07:00:00 alpha sshd: session opened\n",
        b"[main]\n[TOTEM ] A processor failed, forming new configuration.\n",
        b"[FAILED] Failed to start Shop.\n",
        b"Starting shopd: [FAILED]\n",
        b"Node alpha: UNCLEAN (offline)\n",
        b"totem {\n  version: 2\n}\n",
        b"totem.token (u32) = 1\ntotem.join (u32) = 2\ntotem.version (u32) = 2\n",
        b"bash-5.1-1.el9.s390x\nsbd-1.5-1.el9.s390x\nsed-4.8-9.el9.s390x\n",
        b'<cib epoch="1"><configuration/></cib>\n',
        b"\x01\x02\x03",
    ],
)
def test_a_log_or_paste_in_an_odd_place_is_not_plain(is_plain_text, content):
    assert not is_plain_text("sys/block/x", content)


@pytest.mark.parametrize(
    "path", ["var/log/shop/out", "messages", "analysis.txt", "pe-warn-1", "cib.xml.sig", "pcs_config", "fdata", "DC"]
)
def test_a_name_with_a_meaning_is_not_plain(is_plain_text, path):
    assert not is_plain_text(f"alpha/{path}", b"x\n")


def test_the_classifier_agrees_on_a_sosreport_and_on_all_formats(scanner, is_plain_text):
    plain = 0
    for member in open_bundle([*SAMPLES.glob("lab/placement/still_standby/*.tar.xz"), SAMPLES / "formats"]):
        head = member.stream.read(HEAD_BYTES)
        if is_plain_text(member.path, head):
            source = Source(member, PeekableStream(head, member.stream), scanner)
            assert classify_source(source) is SourceKind.TEXT, member.path
            assert not any((source.known_type, source.cib, source.peek_listing())), member.path
            assert extract_records(head, io.BytesIO()) is None, member.path
            plain += 1
    assert plain > 50


def test_no_line_of_any_format_is_plain_if_it_begins_a_log(scanner, is_plain_text):
    for member in open_bundle([SAMPLES / "formats"]):
        for line in member.stream.read(HEAD_BYTES).splitlines(keepends=True)[:20]:
            if is_plain_text("sys/x", line):
                source = Source(Member("sys/x", None, None, io.BytesIO()), PeekableStream(line, io.BytesIO()), scanner)
                assert classify_source(source) is SourceKind.TEXT, line


@pytest.mark.parametrize(
    ("path", "end", "kind"),
    [
        ("var/log/shop/app.log", b"", SourceKind.OTHER_PROGRAM_LOG),
        ("var/log/shop/app.log", b"Nov 22 07:00:00 alpha corosync[7]: [TOTEM ] Token lost\n", SourceKind.LOG),
        ("ticket.txt", b"Node alpha: UNCLEAN (offline)\n", SourceKind.STATUS),
    ],
)
def test_what_follows_the_long_log_of_an_application_is_found(scanner, path, end, kind):
    stream = io.BytesIO(b'192.0.2.7 - - [22/Nov/2026:07:00:00 +0000] "GET / HTTP/1.1" 200 1\n' * 1200 + end)
    source = Source(Member(path, None, None, stream), PeekableStream(b"", stream), scanner, by_hand=True)
    assert classify_source(source) is kind


@pytest.mark.parametrize("path", ["proc/sys/net/log_martians", "etc/shop/logging.conf", "sosreport-europe-log1/sys/x"])
def test_a_name_that_only_resembles_one_with_a_meaning_is_plain(is_plain_text, path):
    assert is_plain_text(path, b"0\n")


def test_a_known_content_does_not_make_a_telling_name_plain(scanner):
    texts = PlainTexts(scanner)
    texts.scan(b"alpha\n")
    assert [texts.is_plain(path, b"alpha\n") for path in ("sys/x", "etc/hostname", "messages")] == [True, False, False]


def test_equal_files_are_scanned_once_and_each_is_stored(tmp_path):
    files = {"sos_commands/log": "Nov 22 07:00:00 alpha corosync[7]: [TOTEM ] Token lost\n"}
    files |= {f"sys/block/sd{n:03}/rotational": f"{n % 2}\n" for n in range(300)}
    files |= {f"sys/module/{name}/options": "password=Tr0ub4dor-x\n" for name in ("a", "b")}
    for path, text in files.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    store, searched = Store(), []
    secrets = get_secret_search(store)

    class CountingSearch:
        add = secrets.add

        def find(self, text, hits=None):
            searched.append(text)
            return secrets.find(text, hits)

    read_bundle(open_bundle([tmp_path]), store, Catalog.load(), secrets=CountingSearch())
    assert (searched.count(b"0\n"), searched.count(b"1\n")) == (1, 1)
    assert "Tr0ub4dor-x" in secrets.values
    rows = store.rows("select id, path, same_as from source")
    assert {row.path: store.raw_lines(row.id, 1, 1)[0] + "\n" for row in rows} == files
    assert sum(row.same_as is None for row in rows) == 4


@pytest.mark.parametrize(
    ("path", "content", "kind"),
    [
        ("sos_reports/manifest.json", b'{\n  "start_time": "2026-11-22 07:00:00.1"\n}\n', SourceKind.TEXT),
        ("var/log/sa/sar22", b"Linux 5.14 (alpha) \t11/22/26 (4 CPU)\n07:00:01 all 1\n", SourceKind.OTHER_PROGRAM_LOG),
    ],
)
def test_tables_of_sos_and_sar_get_no_layout(scanner, path, content, kind):
    stream = io.BytesIO(content)
    source = Source(Member(path, None, None, stream), PeekableStream(b"", stream), scanner)
    assert classify_source(source) is kind
    assert "layout" not in vars(source)
