"""Logs as people have them: any encoding, pipes, split and foreign archives, documents, the machine itself."""

import gzip
import html
import os
import subprocess
import sys
import threading
import zipfile

import pytest

from pcmklog.bundle import Limits, machine, open_bundle
from pcmklog.bundle.containers import foreign
from pcmklog.model import PcmklogError
from pcmklog.parsers import config
from pcmklog.parsers.config import cib_xml
from pcmklog.parsers.pasted.cib import find_cib
from tests.support.bundles import LOG, NOISE, read, refusal, tar, writer, zipped
from tests.support.paths import ROOT

TEXT = LOG + "Nov 02 10:15:02 node1 corosync[40]:   [MAIN  ] Größe é\n".encode()
JOURNAL = ROOT / "tests/samples/system.journal.gz"


written = pytest.fixture(writer)


def notes(bundle):
    return " ".join(note.text for note in bundle.notes)


# Encodings


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le", "utf-16-be"])
def test_text_with_a_byte_order_mark_is_read_as_utf_8(written, encoding):
    data = f"\ufeff{TEXT.decode()}".encode(encoding)
    assert read(written("messages", data))[1] == {"messages": TEXT}
    assert read(written("a.tgz", gzip.compress(tar(("etc/corosync.conf", data)))))[1] == {"etc/corosync.conf": TEXT}


def test_a_long_text_in_utf_16_is_whole(written):
    assert read(written("messages", NOISE.decode().encode("utf-16")))[1] == {"messages": NOISE}


def test_lines_of_an_old_mac_are_lines(written):
    assert read(written("messages", TEXT.replace(b"\n", b"\r")))[1] == {"messages": TEXT}


@pytest.mark.parametrize("zeros", [600, 1 << 16, 3_000_000])
def test_a_log_behind_zeros_is_read_and_the_zeros_are_told(written, zeros):
    for path in (
        written("messages", bytes(zeros) + TEXT),
        written("a.tgz", gzip.compress(tar(("messages", bytes(zeros) + TEXT)))),
    ):
        bundle, found = read(path)
        assert found == {"messages": TEXT}
        assert f"{zeros} zeros" in notes(bundle)


def test_a_log_behind_a_hole_of_a_terabyte_is_read_at_once(tmp_path):
    with (tmp_path / "messages").open("wb") as file:
        file.truncate(1 << 40)
        file.seek(1 << 40)
        file.write(TEXT)
    assert read(tmp_path / "messages")[1] == {"messages": TEXT}


def test_how_corosync_conf_was_saved_is_told(written):
    bundle, _ = read(written("case/corosync.conf", b"\xef\xbb\xbftotem {\n}\n").parent)
    assert "plain UTF-8" in notes(bundle)


# Configuration between other text

CONFIGURATION = {
    "corosync.conf": b"totem {\n  version: 2\n}\nquorum {\n  provider: corosync_votequorum\n}\n",
    "cluster.conf": b'<cluster name="shop" config_version="1">\n<cman expected_votes="1"/>\n</cluster>\n',
    "cib.xml": b'<cib epoch="7">\n<configuration>\n</configuration>\n</cib>\n',
}


def read_paste(name, text):
    return cib_xml.settings(find_cib(lambda _: text).xml) if name == "cib.xml" else config.parse_pasted_config(text)


@pytest.mark.parametrize("name", CONFIGURATION)
@pytest.mark.parametrize(
    ("before", "behind"),
    [
        (b"The configuration:\n\n", b""),
        (b"[root@node1 ~]# cat it\n", b"[root@node1 ~]# \n"),
        (b"```\n", b"```\n"),
        (b"\n \n", LOG),
    ],
)
def test_configuration_is_read_from_a_paste(name, before, behind):
    data = CONFIGURATION[name]
    plain = config.find_parser(name, data).settings(data)
    found = read_paste(name, before + data + behind)
    assert found.errors == ()
    lines = before.count(b"\n")
    assert found.settings == tuple(setting._replace(line=setting.line + lines) for setting in plain.settings)


@pytest.mark.parametrize("name", CONFIGURATION)
@pytest.mark.parametrize(
    "around",
    [
        lambda text: "".join(f"{n:4d}  {line}\n" for n, line in enumerate(text.splitlines(), 1)),
        lambda text: "".join(f'    "{line}",\n' for line in text.replace('"', "'").splitlines()),
        lambda text: f"<html><body><p>It says:</p><pre>{html.escape(text)}</pre></body></html>\n",
    ],
)
def test_configuration_is_read_whatever_stands_around_its_lines(name, around):
    data = CONFIGURATION[name]
    assert read_paste(name, around(data.decode()).encode()) == config.find_parser(name, data).settings(data)


@pytest.mark.parametrize(
    "slip",
    [
        b"totem {\n version 2\n}\n",
        b"totem {\n}\n}\n",
        b"totem {\n}\nquorum\n{\n}\n",
        b"totem {\n}\noops\nquorum {\n}\n",
    ],
)
def test_a_slip_in_corosync_conf_is_no_text_around_it(slip):
    assert config.parse_pasted_config(slip) is None


def test_lines_of_a_log_that_show_a_cib_are_no_configuration():
    line = b"Nov 02 10:15:01 node1 cib: [40]: info: cib:diff: - "
    assert find_cib(lambda _: line + b'<cib epoch="7" >\n' + line + b"</cib>\n") is None


# Pipes


def test_a_named_pipe_is_read(tmp_path):
    os.mkfifo(tmp_path / "pipe")
    writer = threading.Thread(target=lambda: (tmp_path / "pipe").write_bytes(gzip.compress(tar(("a/messages", TEXT)))))
    writer.start()
    assert read(tmp_path / "pipe")[1] == {"a/messages": TEXT}
    writer.join()


@pytest.mark.slow
@pytest.mark.parametrize("name", ["-", "/dev/stdin"])
def test_standard_input_is_a_bundle(name):
    code = (
        "from pathlib import Path; from pcmklog.bundle import open_bundle;"
        f"print([member.path for member in open_bundle([Path('{name}')])])"
    )
    for data, member in ((TEXT, "stdin"), (zipped(("a.log", TEXT)), "a.log")):
        done = subprocess.run([sys.executable, "-c", code], input=data, capture_output=True, check=True)
        assert done.stdout.decode().strip() == f"['{member}']"


# Archives


@pytest.mark.slow
@pytest.mark.parametrize(
    "names", [["x.tar.gz.part1", "x.tar.gz.part2"], ["x.tar.gz.001", "x.tar.gz.002"], ["x.tar.gzaa", "x.tar.gzab"]]
)
def test_a_split_archive_is_joined(written, tmp_path, names):
    data = gzip.compress(tar(("messages", NOISE)))
    paths = [written(f"case/{name}", part) for name, part in zip(names, (data[:70_000], data[70_000:]), strict=True)]
    assert read(*reversed(paths))[1] == {"messages": NOISE}
    assert read(tmp_path / "case")[1] == {"x.tar.gz!messages": NOISE}
    assert "all parts" in refusal(written("x.tar.gz.002", data[70_000:]))


def test_the_parts_of_an_uncompressed_tar_are_joined_although_they_begin_with_text(written, tmp_path):
    data = tar(("messages", LOG * 100), ("corosync.log", LOG * 100))
    second_header = data.index(b"corosync.log")
    cuts = {"aa": data[:600], "ab": data[600:second_header], "ac": data[second_header:]}
    paths = [written(f"case/x.tar.{letters}", part) for letters, part in cuts.items()]
    assert read(paths[1])[1] == {"messages": LOG * 100, "corosync.log": LOG * 100}
    assert [*read(tmp_path / "case")[1]] == ["x.tar!messages", "x.tar!corosync.log"]


def test_rotated_logs_are_no_split_archive(written, tmp_path):
    written("case/messages.1", LOG), written("case/messages.2", TEXT)
    assert read(tmp_path / "case")[1] == {"messages.1": LOG, "messages.2": TEXT}


def foreign_file(path, form, filters="none"):
    import libarchive  # noqa: PLC0415 - an optional extra

    with libarchive.file_writer(str(path), form, filters) as archive:
        archive.add_file_from_memory("node1/messages", len(TEXT), TEXT)
    return path


@pytest.mark.parametrize(
    ("form", "filters"), [("7zip", None), ("cpio_newc", None), ("ustar", "lz4"), ("ustar", "compress")]
)
@pytest.mark.needs("libarchive")
def test_archives_that_python_does_not_know_are_read(tmp_path, form, filters):
    path = foreign_file(tmp_path / "case.any", form, filters)
    assert read(path)[1] == {"node1/messages": TEXT}
    packed = tmp_path / "outer.zip"
    with zipfile.ZipFile(packed, "w") as outer:
        outer.write(path, "case.any")
    assert read(packed)[1] == {"case.any!node1/messages": TEXT}


def test_without_libarchive_the_user_learns_what_to_do(written, monkeypatch):
    monkeypatch.setattr(foreign, "load_libarchive", lambda: None)
    said = refusal(written("case.7z", b"7z\xbc\xaf\x27\x1c" + bytes(90)))
    assert "`7z x`" in said
    assert "`pip install '.[archives]'`" in said
    bundle, _ = read(written("case/a.log.lz4", b"\x04\x22\x4d\x18" + bytes(90)).parent, written("b.log", LOG))
    assert "`lz4 -d`" in notes(bundle)


def test_an_encrypted_archive_says_so(written):
    data = bytearray(zipped(("messages", LOG)))
    for mark, place in ((b"PK\x03\x04", 6), (b"PK\x01\x02", 8)):
        data[data.index(mark) + place] |= 1
    path = written("a.zip", bytes(data))
    assert "It is encrypted" in refusal(path)
    bundle, found = read(path, written("b.log", LOG))
    assert LOG in found.values()
    assert "It is encrypted" in notes(bundle)


@pytest.mark.parametrize("name", ["node3.tar.gz.enc", "secured-sosreport-node3.tar.xz.gpg", "messages-20261220.age"])
def test_a_file_that_was_encrypted_after_packing_is_reported_as_unread(written, tmp_path, name):
    path = written(f"case/{name}", b"Salted__" + bytes(range(256)))
    assert "is encrypted" in refusal(path)
    written("case/b.log", LOG), written("case/etc/apt/trusted.gpg", bytes(range(256)))
    bundle, _ = read(tmp_path / "case")
    assert [note.path for note in bundle.notes if note.code == "file-unread"] == [name]


@pytest.mark.parametrize(("kind", "is_unread"), [(b"MESSAGE", True), (b"SIGNATURE", False)])
def test_an_armoured_archive_is_unread_but_its_signature_is_not(written, kind, is_unread):
    bundle, _ = read(written("a.tar.xz.asc", b"-----BEGIN PGP %s-----\n\njA0ECQMK\n" % kind), written("b.log", LOG))
    assert ("It is encrypted" in notes(bundle)) == is_unread


def test_what_macs_and_windows_add_is_left_out(written):
    added = ["__MACOSX/node1/._corosync.conf", "node1/._corosync.conf", ".DS_Store", "node1/Thumbs.db", "desktop.ini"]
    bundle, found = read(written("a.zip", zipped(("node1/messages", LOG), *((name, b"\0\5\x16\7") for name in added))))
    assert found == {"node1/messages": LOG}
    assert "5 files" in notes(bundle)


def test_backslashes_of_windows_are_folders(written):
    assert set(read(written("a.zip", zipped(("node1\\messages", LOG), ("node2\\messages", TEXT))))[1]) == {
        "node1/messages",
        "node2/messages",
    }


# Documents


@pytest.mark.parametrize(
    ("data", "said"),
    [
        (b"%PDF-1.7\n", "PDF"),
        (b"\x89PNG\r\n\x1a\n", "picture"),
        (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "CSV"),
    ],
)
def test_a_document_gets_a_sentence_and_hides_no_log(written, tmp_path, data, said):
    assert said in refusal(written("letter", data))
    written("case/letter", data), written("case/messages", LOG)
    bundle, found = read(tmp_path / "case")
    assert found["messages"] == LOG
    assert said in notes(bundle)


# The machine


def test_of_the_root_of_a_machine_only_what_tells_of_the_cluster_is_read(written, tmp_path):
    for name in ("var/log/messages", "var/log/messages-20260301.gz", "var/log/pacemaker/pacemaker.log"):
        written(f"root/{name}", gzip.compress(LOG) if name.endswith("gz") else LOG)
    for name in ("etc/corosync/corosync.conf", "etc/corosync/authkey", "etc/shadow", "usr/bin/true", "home/a/a.log"):
        written(f"root/{name}", b"totem {\n}\n")
    written("root/etc/hostname", b"alder\n")
    bundle, found = read(tmp_path / "root")
    assert bundle.name == "alder"
    assert set(found) == {
        "var/log/pacemaker/pacemaker.log", "var/log/messages", "var/log/messages-20260301.gz",
        "etc/corosync/corosync.conf", "etc/hostname",
    }  # fmt: skip


def test_the_state_of_this_machine_is_asked_of_the_tools_that_it_has(written, tmp_path, monkeypatch):
    written("crm_mon", b"#!/bin/sh\necho 'Cluster Summary:' $*\n").chmod(0o755)
    written("corosync-cfgtool", b"#!/bin/sh\necho 'Could not initialize' >&2\nexit 1\n").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    found = {entry.name: entry.open().read() for entry in machine.run_status_commands(lambda *_: None)}
    assert found == {"status/crm_mon_-1_-r_-f": b"Cluster Summary: -1 -r -f\n"}


@pytest.mark.parametrize(("user", "read", "left_out"), [(0, 1, 0), (1001, 0, 1)])
def test_only_root_asks_corosync_which_logs_an_error_for_others(written, tmp_path, monkeypatch, user, read, left_out):
    written("corosync-cfgtool", b"#!/bin/sh\necho 'Local node ID 1'\n").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(os, "geteuid", lambda: user)
    denied = []
    found = list(machine.run_status_commands(lambda name, _error: denied.append(name)))
    assert (len(found), denied) == (read, ["status/corosync-cfgtool_-s"] * left_out)


def test_a_folder_with_too_many_files_is_refused_by_the_name_of_the_limit(written, tmp_path):
    for number in range(4):
        written(f"case/{number}", LOG)
    with pytest.raises(PcmklogError, match="limit `members` allows, 3"):
        open_bundle([tmp_path / "case"], Limits(members=3))


# Journals


@pytest.mark.slow
@pytest.mark.parametrize("suffix", ["", ".gz"])
@pytest.mark.needs("journalctl")
def test_a_binary_journal_is_analysed(tmp_path, suffix):
    from pcmklog.analyze import analyze  # noqa: PLC0415 - takes time that the others need not

    folder = tmp_path / "var/log/journal/0123"
    folder.mkdir(parents=True)
    data = JOURNAL.read_bytes()
    (folder / f"system.journal{suffix}").write_bytes(data if suffix else gzip.decompress(data))
    report = analyze([tmp_path])
    assert [finding["code"] for finding in report["findings"] if finding["severity"] == "critical"] == ["ORD101"]
    assert report["nodes"][0]["name"] == "alder"


@pytest.mark.needs("journalctl")
def test_a_damaged_journal_gets_a_sentence(written):
    from pcmklog.analyze import analyze  # noqa: PLC0415

    with pytest.raises(PcmklogError, match="journalctl cannot read"):
        analyze([written("system.journal", gzip.decompress(JOURNAL.read_bytes())[:3000])])


# A few lines of a log


@pytest.mark.slow
def test_one_line_of_a_cluster_daemon_in_a_long_letter_is_enough(written):
    from pcmklog.analyze import analyze  # noqa: PLC0415

    prose = b"It worked for years, until corosync: the switch was changed.\n" * 3000
    line = b"Nov 02 10:15:01 node1 corosync[40]:   [TOTEM ] A processor failed, forming new configuration.\n"
    report = analyze([written("letter.txt", prose + line + prose)])
    assert "MEM401" in [finding["code"] for finding in report["findings"]]
    with pytest.raises(PcmklogError, match="no cluster log"):
        analyze([written("letter.txt", prose)])


@pytest.mark.slow
def test_a_log_below_a_cib_of_more_than_a_megabyte_is_read_with_it(written):
    from pcmklog.analyze import analyze  # noqa: PLC0415

    options = '<nvpair id="a" name="stonith-enabled" value="false"/>'
    configuration = f'<crm_config><cluster_property_set id="b">{options}</cluster_property_set></crm_config>'
    cib = f'<cib epoch="7">\n<!-- {"x" * 1_100_000} -->\n<configuration>{configuration}</configuration>\n</cib>\n'
    line = "Nov 02 10:15:01 node1 corosync[40]:   [TOTEM ] A processor failed, forming new configuration.\n"
    report = analyze([written("paste.txt", f"{cib}{line}".encode())])
    assert ("MEM401" in [finding["code"] for finding in report["findings"]], len(report["settings"]) > 0) == (
        True,
        True,
    )
