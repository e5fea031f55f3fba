"""The corosync.conf in force, and the count of votes."""

import tarfile
from io import BytesIO

import pytest

from pcmklog.analyze import check
from pcmklog.rules.checks.fenceable import keeps_quorum
from pcmklog.rules.checks.setup import Setup
from pcmklog.state.config.config_files import ConfigFile
from pcmklog.state.config.corosync import CorosyncConfig
from tests.rules.checks.bundles import by_status, corosync, list_traps
from tests.rules.checks.cibs import cib, primitive
from tests.support.logs import bundle, loaded

DEVICE = {"device.model": "net"}
LIVE = "a/etc/corosync/corosync.conf"


def make_config(nodes, options):
    settings = {f"quorum.{option}": str(value) for option, value in options.items()}
    for place, name in enumerate(nodes):
        settings |= {f"nodelist.node[{place}].name": name, f"nodelist.node[{place}].nodeid": str(place + 1)}
    return CorosyncConfig(ConfigFile(None, 1, {})).with_settings(settings)


def write_conf(nodes, totem="", quorum=""):
    return corosync(nodes, totem, quorum).replace("ring0_addr", "name")


@pytest.mark.parametrize(
    ("nodes", "options", "members", "is_quorate", "setting"),
    [
        ("abc", {}, "ab", True, None),
        ("ab", {"two_node": 0}, "a", False, None),
        ("ab", {"two_node": 1}, "a", True, "two_node"),
        ("abc", {"two_node": 1}, "a", True, "two_node"),
        ("ab", {"two_node": 1, "auto_tie_breaker": 1}, "b", False, "auto_tie_breaker"),
        ("ab", {"auto_tie_breaker": 1, "auto_tie_breaker_node": "9 2 1"}, "b", True, "auto_tie_breaker"),
        ("abcd", {"auto_tie_breaker": 1}, "cd", None, "auto_tie_breaker"),
        ("abc", {"auto_tie_breaker": 1, "expected_votes": 4}, "ab", False, "expected_votes"),
        ("abc", {"expected_votes": 1}, "a", False, None),
        ("abc", {"expected_votes": "²"}, "ab", True, None),
        ("abc", DEVICE, "a", True, None),
        ("abcd", DEVICE | {"device.votes": 1}, "a", False, None),
        ("abcde", {"last_man_standing": 1}, "ab", True, None),
    ],
)
def test_the_count_and_what_decides_it(nodes, options, members, is_quorate, setting):
    count = make_config(nodes, options).has_quorum(members)
    assert (count.is_quorate, count.setting) == (is_quorate, setting)


def test_a_section_is_removed_as_a_whole():
    config = make_config("ab", DEVICE | {"two_node": 1})
    assert (config.conflict, config.with_settings({"quorum.device": None}).conflict) == ("two_node", "")


def test_a_change_leaves_the_setup_as_it_was(tmp_path):
    setup = Setup(loaded(tmp_path, {"cib.xml": cib(primitive("app")), "corosync.conf": corosync("a b")}))
    changed = setup.with_changes(corosync={"quorum.two_node": "1"}).with_changes(setup.cib)
    assert (keeps_quorum(changed, ["a"]), keeps_quorum(setup, ["a"])) == (True, False)


def write_archive(path, files, links=()):
    with tarfile.open(path, "w") as archive:
        for name, text in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(text)
            archive.addfile(entry, BytesIO(text.encode()))
        for name in links:
            entry = tarfile.TarInfo(name)
            entry.type, entry.linkname = tarfile.SYMTYPE, "../corosync.conf"
            archive.addfile(entry)
    return [path]


def test_backups_neither_hide_a_fault_nor_add_one(tmp_path):
    backups = (f"{LIVE}.bak", f"{LIVE}.before-move", "a/etc/corosync/old/corosync.conf", "b/corosync.conf.20260101")
    files = dict.fromkeys(backups, write_conf("a b c", quorum="two_node: 1"))
    files[LIVE] = write_conf("a b c", "consensus: 1000")
    assert [*list_traps(check(write_archive(tmp_path / "report.tar", files)))] == ["consensus"]


def test_a_backup_adds_no_node(tmp_path):
    store = loaded(tmp_path, {LIVE: write_conf("a b"), f"{LIVE}.1": write_conf("a b c")})
    assert {node.name for node in store.table("node")} == {"a", "b"}


@pytest.mark.parametrize("path", [LIVE, "corosync.conf.bak"])
def test_expected_votes_are_checked_beside_two_node_0_and_in_a_file_sent_alone(tmp_path, path):
    files = {path: write_conf("a b c", quorum="expected_votes: 7\ntwo_node: 0")}
    assert [*list_traps(check([bundle(tmp_path, files)]))] == ["votes"]


def test_a_linked_file_is_that_of_each_node(tmp_path):
    links = ("report/a/corosync.conf", "report/b/corosync.conf")
    archive = write_archive(tmp_path / "report.tar", {"report/corosync.conf": write_conf("a b")}, links)
    assert "same-configuration" in by_status(check(archive), "passed")


@pytest.mark.slow
def test_a_redacted_copy_keeps_the_links(tmp_path, run):
    links = ("report/alpha/corosync.conf", "report/beta/corosync.conf")
    (archive,) = write_archive(tmp_path / "report.tar", {"report/corosync.conf": write_conf("alpha beta")}, links)
    run("redact", archive, "-o", tmp_path / "copy.tar")
    assert "same-configuration" in by_status(check([tmp_path / "copy.tar"]), "passed")
