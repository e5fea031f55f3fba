"""Headers that are parsed directly give what tarfile gives."""

import io
import random
import tarfile

import pytest

from pcmklog.bundle.containers.tars import read_tar
from pcmklog.bundle.limits import UnpackBudget
from pcmklog.bundle.streams import Stream

NAMES = ("a", "n" * 100, "d" * 90 + "/" + "f" * 60, "käse", "with space/and\nline")


def pack(form):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", format=form) as archive:
        for size, name in enumerate(NAMES):
            for kind in (tarfile.REGTYPE, tarfile.SYMTYPE, tarfile.DIRTYPE):
                info = tarfile.TarInfo(name[:-1] + kind.decode() if kind != tarfile.DIRTYPE else "folder")
                info.type, info.mtime, info.linkname = kind, 1_700_000_000 + size / 2, "to" * size
                info.size = size * 300 if info.isreg() else 0
                archive.addfile(info, io.BytesIO(b"x" * info.size))
    return packed.getvalue()


def read(data):
    problems = []
    entries = read_tar(Stream(io.BytesIO(data).read), UnpackBudget(1 << 30), problems.append)
    return [(one.name, one.kind, len(one.open().read()), one.mtime, one.target) for one in entries], problems


@pytest.mark.parametrize("form", [tarfile.USTAR_FORMAT, tarfile.GNU_FORMAT, tarfile.PAX_FORMAT])
def test_the_entries_are_those_of_tarfile(form):
    with tarfile.open(fileobj=io.BytesIO(data := pack(form))) as archive:
        expected = [
            (one.name, "file" if one.isreg() else "symlink", one.size, one.mtime, one.linkname * one.issym())
            for one in archive
            if not one.isdir()
        ]
    assert read(data) == (expected, [])


def test_a_changed_byte_of_a_header_is_damage():
    data = bytearray(pack(tarfile.USTAR_FORMAT))
    data[512] += 1
    entries, problems = read(data)
    assert (len(entries), problems) == (1, ["The archive is cut off or damaged: bad checksum in a header."])


@pytest.mark.parametrize("form", [tarfile.GNU_FORMAT, tarfile.PAX_FORMAT])
def test_a_cut_or_damaged_archive_reads_as_with_tarfile_alone(form, monkeypatch):
    chance, whole = random.Random(106), pack(form)
    places = chance.sample(range(len(whole.rstrip(b"\0"))), 60)
    archives = [data for at in places for data in (whole[:at], whole[:at] + b"7" + whole[at + 1 :])]
    found = [*map(read, archives)]
    monkeypatch.setattr("pcmklog.bundle.containers.tars.parse_short_members", lambda _data: ([], 0))
    assert found == [*map(read, archives)]
