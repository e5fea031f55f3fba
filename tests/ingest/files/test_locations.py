"""A file describes the cluster only if its location or the nodes that it mentions say so."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.ingest.files.locations import find_software_directory, is_collected, is_in_doubtful_place, is_source_code
from pcmklog.model import STATUS_FORMAT, PcmklogError
from tests.support.logs import bundle
from tests.support.paths import SAMPLES
from tests.support.reading import read_store

STATUS = """Cluster Summary:
  * Stack: corosync
  * Current DC: {0} (version 2.1.5-a3f44794f94) - partition with quorum
  * Last updated: Mon Nov  2 10:20:00 2026
  * 2 nodes configured

Node List:
  * Online: [ {0} {1} ]
"""
CONFIG = """totem {{
    version: 2
    cluster_name: shop
}}
nodelist {{
    node {{
        name: {0}
        nodeid: 1
    }}
    node {{
        name: {1}
        nodeid: 2
    }}
}}
"""
LOG = "Nov 02 10:15:01 {0} corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
MEMBERS, STRANGERS = ("ash", "birch"), ("demo1", "demo2")
SOSREPORT = {
    "etc/corosync/corosync.conf": CONFIG.format(*MEMBERS),
    "sos_commands/host/hostname": "ash\n",
    "var/log/messages": LOG.format("ash"),
}
LOOSE_FILES = {"ash/corosync.conf": CONFIG.format(*MEMBERS), "ash/messages": LOG.format("ash")}
UNKNOWN_FORMAT = "".join(f"#000{number};2300;19;ON;;\n" for number in range(10, 40))


def is_software_or_documentation(path):
    return is_source_code(path) or (bool(find_software_directory(path)) and not is_collected(path))


def read_files(folder, files):
    """Return the paths that are analysed, and those that have a note that they were skipped."""
    store = read_store(bundle(folder, files))
    used = store.rows("select path from source where role in ('log', 'config') or format = ?", STATUS_FORMAT)
    skipped = store.rows("select path from note where code = 'file-unused'")
    return {row.path for row in used}, {row.path for row in skipped}


def list_nodes(report):
    return tuple(sorted(node["name"] for node in report["nodes"]))


@pytest.mark.parametrize(
    "path",
    [
        "var/lib/juju/agents/unit-ha-0/charm/unit_tests/test_status.py",
        "var/lib/juju/agents/unit-ha-0/charm/templates/corosync.conf",
        "sos.tar!usr/share/doc/corosync/examples/corosync.conf",
        "etc/puppet/modules/ha/spec/fixtures/cib.xml",
        "usr/lib/python3/dist-packages/crmsh/data/status.txt",
        "opt/tool/README.md",
        "tools/parse.rb",
        "roles/ha/corosync.conf.j2",
    ],
)
def test_source_code_test_data_and_documentation_are_known_by_their_path(path):
    assert is_software_or_documentation(path)


@pytest.mark.parametrize(
    "path",
    [
        "history-test/node1/ha-log.txt",
        "test/node1/messages",
        "tests/failover/node1/messages",
        "home/ann/docs/node1/corosync.log",
        "case/notes.md",
        "etc/corosync/corosync.conf",
        "var/log/test/corosync.log",
        "var/lib/pacemaker/cib/cib.xml",
        "var/lib/pgsql/data/log/postgresql-Mon.log",
        "sos_commands/pacemaker/crm_report/docs/cib.xml",
        "logs/messages.node1.example.pl",
        "logs/node1.example.pl",
        "etc/test/node1/var/log/messages",
    ],
)
def test_the_files_of_a_cluster_are_not_taken_for_software(path):
    assert not is_software_or_documentation(path)


@pytest.mark.parametrize(
    ("path", "is_doubtful"),
    [
        ("sos/root/old/cib.xml", True),
        ("sos/opt/backup/corosync.conf", True),
        ("sos/var/lib/backup/status.txt", True),
        ("sos/etc/corosync/corosync.conf", False),
        ("sos/sos_commands/pacemaker/pcs_status", False),
        ("sos/var/lib/pacemaker/cib/cib.xml", False),
        ("sos/var/log/messages", False),
        ("sos/hostname", False),
        ("other/root/cib.xml", False),
        ("other/examples/cib.xml", True),
    ],
)
def test_a_place_is_doubtful_if_the_cluster_keeps_no_files_there(path, is_doubtful):
    assert is_in_doubtful_place(path, {"sos/"}) == is_doubtful


def test_a_sosreport_has_only_the_members_of_its_own_cluster(tmp_path):
    foreign = {
        "var/lib/juju/charm/unit_tests/test_status.py": f'OUTPUT = """\n{STATUS.format("ash", "demo3")}"""\n',
        "var/lib/juju/charm/templates/corosync.conf": CONFIG.format("demo4", "demo5"),
        "root/lab/status.txt": STATUS.format(*STRANGERS),
        "root/lab/corosync.conf": CONFIG.format(*STRANGERS),
        "root/lab/messages": LOG.format("demo1"),
    }
    report = analyze([bundle(tmp_path, SOSREPORT | foreign)])
    assert list_nodes(report) == MEMBERS
    assert report["snapshots"] == []
    assert {row["path"] for row in report["unread"]} == {path for path in foreign if not path.endswith(".py")}
    assert "pcmklog also skipped 3 other files" in report["postmortem"]["incomplete"]
    assert {row["role"] for row in report["sources"] if row["path"] in foreign} == {"text"}


def test_a_file_in_an_unusual_place_counts_if_it_is_about_this_cluster(tmp_path):
    saved = {"root/status.txt": STATUS.format(*MEMBERS), "opt/logs/corosync.log": LOG.format("birch")}
    report = analyze([bundle(tmp_path, SOSREPORT | saved)])
    assert len(report["snapshots"]) == 1
    assert [row["role"] for row in report["sources"] if row["path"] == "opt/logs/corosync.log"] == ["log"]


def test_examples_beside_loose_logs_add_no_members(tmp_path):
    examples = {"examples/corosync.conf": CONFIG.format(*STRANGERS), "check.py": STATUS.format("demo3", "demo4")}
    assert list_nodes(analyze([bundle(tmp_path, LOOSE_FILES | examples)])) == MEMBERS


def test_a_bundle_whose_only_logs_are_in_a_directory_called_tests_is_read(tmp_path):
    files = {f"tests/{path}": text for path, text in LOOSE_FILES.items()}
    assert list_nodes(analyze([bundle(tmp_path, files)])) == MEMBERS


def test_a_file_that_the_user_names_counts_whatever_it_is_called(tmp_path):
    bundle(tmp_path, {"test_status.py": STATUS.format(*STRANGERS)})
    assert list_nodes(analyze([tmp_path / "test_status.py"])) == STRANGERS


def test_a_saved_database_keeps_the_decision(tmp_path, monkeypatch):
    files = bundle(tmp_path / "in", LOOSE_FILES | {"check.py": STATUS.format(*STRANGERS)})
    analyze([files], database=tmp_path / "saved.duckdb")
    monkeypatch.setattr("pcmklog.database.fingerprints._hash_parts", lambda: {"bundle": b"another release"})
    assert list_nodes(analyze([tmp_path / "saved.duckdb"])) == MEMBERS


def test_the_refusal_of_a_bundle_with_only_source_code_gives_that_reason(tmp_path):
    with pytest.raises(PcmklogError, match=r"check\.py"):
        read_store(bundle(tmp_path, {"check.py": LOG.format("ash")}))


@pytest.mark.parametrize("above", ["test_data", "opt/failover/tests", "testdata/fixtures", "usr/share/doc/case"])
@pytest.mark.parametrize("files", [LOOSE_FILES, SOSREPORT, {"corosync.conf": CONFIG.format(*MEMBERS)}])
def test_a_directory_above_all_nodes_does_not_make_their_files_test_data(tmp_path, above, files):
    used, _ = read_files(tmp_path / "plain", files)
    moved = {f"{above}/{path}": text for path, text in files.items()}
    assert read_files(tmp_path / "moved", moved) == ({f"{above}/{path}" for path in used}, set())


def test_examples_below_an_accepted_directory_are_still_skipped(tmp_path):
    files = {f"test_data/{path}": text for path, text in LOOSE_FILES.items()} | {"status.txt": STATUS.format(*MEMBERS)}
    example = {"test_data/ash/usr/share/doc/corosync/corosync.conf": CONFIG.format(*MEMBERS)}
    assert read_files(tmp_path, files | example) == ({*files}, {*example})


FENCING_ERROR = (
    "pacemaker-fenced[12]: error: Operation 'reboot' targeting demo2 by demo1 for x.1@demo1: No such device\n"
)
INTRODUCTION = "If the test goes wrong, the log shows lines such as these:\n\n"


@pytest.mark.parametrize(
    "text",
    [
        f"{INTRODUCTION}  {FENCING_ERROR}",
        f"Example:\n{FENCING_ERROR}",
        f"{INTRODUCTION}Mar 03 08:00:00 ash {FENCING_ERROR}",
        f"{INTRODUCTION}Mar 03 08:00:00 demo1 {FENCING_ERROR}",
        INTRODUCTION + STATUS.format(*STRANGERS),
    ],
    ids=["no header", "terse", "own node", "other node", "status"],
)
def test_what_a_document_quotes_is_skipped_if_there_are_real_logs(tmp_path, text):
    assert read_files(tmp_path, LOOSE_FILES | {"runbook.txt": text}) == ({*LOOSE_FILES}, {"runbook.txt"})


@pytest.mark.parametrize(
    "text",
    [
        f"{INTRODUCTION}Nov 02 10:16:00 birch {FENCING_ERROR}",
        INTRODUCTION + f"Nov 02 10:16:00 ash {FENCING_ERROR}" * 30,
        f"# grep fenced /var/log/messages\nNov 02 10:16:00 ash {FENCING_ERROR}",
        INTRODUCTION + STATUS.format(*MEMBERS),
        FENCING_ERROR,
        "Last updated: Mon Nov  2 10:20:00 2026\nCurrent DC: NONE\n0 Nodes configured, unknown expected votes\n",
    ],
    ids=["member without logs", "log with a title", "terminal", "status", "no header", "status without nodes"],
)
def test_evidence_in_a_text_still_counts_next_to_real_logs(tmp_path, text):
    assert read_files(tmp_path, LOOSE_FILES | {"ticket.txt": text}) == ({*LOOSE_FILES, "ticket.txt"}, set())


def test_a_document_counts_if_there_are_no_real_logs(tmp_path):
    files = {"mail.txt": f"{INTRODUCTION}Nov 02 10:16:00 ash {FENCING_ERROR}", "more.txt": LOG.format("ash")}
    assert read_files(tmp_path, files) == ({*files}, set())


def test_a_collected_file_of_another_program_is_listed_but_is_no_warning(tmp_path):
    others = {
        "run/cloud-init/generator.log": "checking for a data source\nfound one\nenabled\n",
        "var/spool/ups/ups.dat": UNKNOWN_FORMAT,
    }
    no_logs = {"etc/systemd/journald.conf": "[Journal]\n#Storage=auto\n#Compress=yes\n"}
    of_cluster = {"opt/ha/corosync.log": UNKNOWN_FORMAT.replace("ON", "OFF")}
    report = analyze([bundle(tmp_path, SOSREPORT | others | no_logs | of_cluster)], select=["LOG004"])
    assert [line["file"] for finding in report["findings"] for line in finding["evidence"][:1]] == [*of_cluster]
    assert {row["path"] for row in report["unread"]} == {*others, *of_cluster}


@pytest.mark.parametrize("name", ["events.txt", "analysis.txt"])
def test_a_log_may_have_the_name_of_a_collectors_extract(tmp_path, name):
    log = (SAMPLES / "excerpts" / "address-after-update.log").read_text()
    bundle(tmp_path, {name: log, "notes.txt": "Call the customer.\n"})
    for given in ([tmp_path / name], [tmp_path / "notes.txt", tmp_path / name]):
        assert "RSC802" in [finding["code"] for finding in analyze(given)["findings"]]
    with pytest.raises(PcmklogError, match=f"{name} has the name of a summary .* only if you name it"):
        analyze([tmp_path])


def test_the_link_statistics_of_corosync_are_status_output_and_not_configuration(tmp_path):
    keys = ("connected (u8) = 0", "down_count (u32) = 3", "enabled (u8) = 1", "latency_ave (u32) = 0")
    bundle(tmp_path, {"stats.txt": "".join(f"stats.knet.node2.link0.{key}\n" for key in keys)})
    assert [finding["code"] for finding in analyze([tmp_path / "stats.txt"])["findings"]] == ["MEM404"]
