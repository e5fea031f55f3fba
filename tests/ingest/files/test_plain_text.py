"""The short ways of the classifier lose no log and no paste."""

import io

import pytest

from pcmklog.bundle import open_bundle
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.classify import SourceKind, classify_source
from pcmklog.ingest.files.plain_text import is_plain_text
from pcmklog.ingest.files.source import HEAD_BYTES, PeekableStream, Source
from pcmklog.ingest.scanner.scan import Scanner
from pcmklog.model import Member
from pcmklog.parsers.chain import extract_records
from tests.support.paths import SAMPLES


@pytest.mark.parametrize("content", [b"", b"1\n", b"[Unit]\nDescription=Shop\n", b"Name:\tshopd\nPid:\t7\n"])
def test_usual_small_files_are_plain(content):
    assert is_plain_text("sys/block/x", content)


@pytest.mark.parametrize(
    "content",
    [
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
def test_a_log_or_paste_in_an_odd_place_is_not_plain(content):
    assert not is_plain_text("sys/block/x", content)


@pytest.mark.parametrize(
    "path", ["var/log/shop/out", "messages", "analysis.txt", "pe-warn-1", "cib.xml.sig", "pcs_config", "fdata", "DC"]
)
def test_a_name_with_a_meaning_is_not_plain(path):
    assert not is_plain_text(f"alpha/{path}", b"x\n")


def test_the_classifier_agrees_on_a_sosreport_and_on_all_formats():
    scanner, plain = Scanner(Catalog.load(), "ahocorasick"), 0
    for member in open_bundle([*SAMPLES.glob("lab/placement/still_standby/*.tar.xz"), SAMPLES / "formats"]):
        head = member.stream.read(HEAD_BYTES)
        if is_plain_text(member.path, head):
            source = Source(member, PeekableStream(head, member.stream), scanner)
            assert classify_source(source) is SourceKind.TEXT, member.path
            assert not any((source.known_type, source.cib, source.peek_listing())), member.path
            assert extract_records(head, io.BytesIO()) is None, member.path
            plain += 1
    assert plain > 50


@pytest.mark.parametrize(
    ("path", "end", "kind"),
    [
        ("var/log/shop/app.log", b"", SourceKind.OTHER_PROGRAM_LOG),
        ("var/log/shop/app.log", b"Nov 22 07:00:00 alpha corosync[7]: [TOTEM ] Token lost\n", SourceKind.LOG),
        ("ticket.txt", b"Node alpha: UNCLEAN (offline)\n", SourceKind.STATUS),
    ],
)
def test_what_follows_the_long_log_of_an_application_is_found(path, end, kind):
    stream = io.BytesIO(b'192.0.2.7 - - [22/Nov/2026:07:00:00 +0000] "GET / HTTP/1.1" 200 1\n' * 1200 + end)
    scanner = Scanner(Catalog.load(), "ahocorasick")
    source = Source(Member(path, None, None, stream), PeekableStream(b"", stream), scanner, by_hand=True)
    assert classify_source(source) is kind
