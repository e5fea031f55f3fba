"""`fleet add` finds the bundles in a folder, packed or not, and names what it leaves out."""

import shutil

import pytest

from pcmklog.cli.fleet.sources import list_bundles
from tests.support.paths import ROOT, unpack_sample

SAMPLES = ROOT / "sample_logs"


def list_places(folder, **options):
    found, others = list_bundles([str(folder)], **options)
    places = ("+".join(source.places).replace(f"{folder}/", "").replace(str(folder), ".") for source in found)
    return " ".join(sorted(places)), " ".join(path.removeprefix(f"{folder}/") for path in others)


def write_files(folder, names):
    for name in names.split():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(name)


@pytest.mark.parametrize(
    ("files", "bundles", "others"),
    [
        ("", ".", ""),
        ("messages messages.1.gz messages-20260101.xz", ".", ""),
        ("a/messages a/pengine/pe-input-1.bz2 b/syslog.2.gz", ".", ""),
        ("a/corosync.log a/pengine.tar.gz b/logs/corosync.log", ".", ""),
        ("a/var/log/messages a/root/backup.zip b/var/log/messages mail.txt", ".", ""),
        ("a/sosreport-a-1/sos_commands/x b/sosreport-b-1/sos_commands/x", ".", ""),
        ("a/out.txt b/out.txt", ".", ""),
        ("sos/sos_commands/a/b sos/var/log/messages sos/etc/corosync/corosync.conf sos/a.tar.gz", ".", ""),
        ("node1/mon/messages node1/tue/messages node2/mon/messages", ".", ""),
        ("10.0.0.1/messages 10.0.0.2/messages", ".", ""),
        ("logs/a/messages logs/b/messages config/a/cib.xml config/b/cib.xml", ".", ""),
        ("report.summary a/cluster-log.txt b.tar.bz2", ".", ""),
        ("shop/a/messages shop/b/messages mail/report/a/messages mail/letter.txt", "mail shop", ""),
        ("acme/shop/a/messages acme/mail/a/messages zeta/db/a/messages", "acme/mail acme/shop zeta", ""),
        ("4711/messages case-4712/paste.txt", "4711 case-4712", ""),
        ("shop/messages shop.notes.md mail/messages", "mail shop", "shop.notes.md"),
        ("a.tgz shop/a/messages pictures/rack.png dump.sql.gz", "a.tgz shop", "dump.sql.gz pictures/rack.png"),
        ("a.tgz b.zip messages", "a.tgz b.zip", "messages"),
        ("corosync-crash.tgz pacemaker-logs.zip messages", "corosync-crash.tgz pacemaker-logs.zip", "messages"),
        ("1/a/messages 1/b/messages 1/photos.zip", "1/a+1/b 1/photos.zip", ""),
        ("shop.tar.gz shop/a/messages", "shop.tar.gz", "shop/"),
        ("shop/a/messages __MACOSX/shop/a/._messages ._shop.zip", ".", ""),
    ],
)
def test_a_folder_is_divided_into_its_cases(tmp_path, files, bundles, others):
    write_files(tmp_path, files)
    assert list_places(tmp_path) == (bundles, others)


def test_the_user_can_say_what_belongs_together(tmp_path):
    write_files(tmp_path, "1/a.tgz 1/b.tgz 1/c/messages 2/a.tgz")
    assert list_places(tmp_path, by_folder=True) == ("1/a.tgz+1/b.tgz+1/c 2/a.tgz", "")
    assert list_places(tmp_path, whole=True) == (".", "")


def test_unpacked_samples_are_one_bundle_each(tmp_path):
    unpack_sample(SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz", tmp_path)
    unpack_sample(SAMPLES / "bundles/cman-leave-refused.tar.gz", tmp_path / "1")
    unpack_sample(SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz", tmp_path / "2")
    shutil.copy(SAMPLES / "bundles/corosync3-healthy.tar.gz", tmp_path / "upload.gz")
    assert list_places(tmp_path / "webproxy-report") == (".", "")
    assert list_places(tmp_path) == ("1 2 upload.gz webproxy-report", "")
