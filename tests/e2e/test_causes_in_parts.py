"""A cause stays as long as a part of the bundle proves it, and the advice claims no more than that part shows."""

import re
import tarfile

import pytest

from pcmklog.analyze import analyze
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.score.cases import list_bundles
from tools.score.partial.cutting import Bundle, Part, select_files, write_part
from tools.score.partial.lab_case import load_labels, plan_parts, select_node_files
from tools.score.unpacking import list_files, unpack_once

pytestmark = pytest.mark.slow


def plan_part(case, name, work):
    """Return the unpacked case and a part of it.  The whole is analysed only if the names of files do not tell."""
    archives = list_bundles(case, labels := load_labels(case))
    root = unpack_once(archives, work / "whole")
    bundle = Bundle(root, frozenset(list_files(root)), logs={}, nodes={})
    if name.startswith("only-"):
        return bundle, Part(name, select_node_files(bundle.files, name.removeprefix("only-")))
    parts = select_files(bundle)
    if all(one.name != name for one in parts):
        bundle, parts = plan_parts(case, labels, sample_report(*archives), work)
    return bundle, next(one for one in parts if one.name == name)


def analyze_part(name, part, work):
    folder = write_part(*plan_part(SAMPLES / "lab" / name, part, work), work / part)
    return analyze([folder], jobs=1, page=False)["postmortem"]["incidents"][0]


@pytest.mark.parametrize(
    ("name", "part", "cause"),
    [
        ("service_failure/database_shut_down_by_hand", "syslog", "mariadb-admin"),
        ("quorum/tie_breaker_node_rebooted", "late", "auto_tie_breaker"),
        ("placement/left_unmanaged", "only-kestrel", "is-managed=false"),
    ],
)
def test_a_part_that_has_the_lines_has_the_cause(tmp_path, name, part, cause):
    entries = analyze_part(name, part, tmp_path)["cause"]
    assert any(cause in one["text"] + one["quote"] for one in entries if one["grade"] == "cause")


def test_the_lock_of_a_former_primary_is_told_and_is_no_cause_of_the_takeover(tmp_path):
    incident = analyze_part("service_start/old_primary_locked", "only-pgsyd2", tmp_path)
    assert "PGSQL.lock" in str(incident["worse"])
    assert "PGSQL.lock" not in str(incident["cause"])
    assert re.search("pg_basebackup.*--backup=simple.*`rm [^`]*PGSQL.lock", " ".join(incident["actions"]), re.DOTALL)


@pytest.mark.parametrize(
    ("name", "part", "step"),
    [
        ("quorum/retired_node_votes", "logs", "Start the cluster on birch, unless"),
        ("quorum/retired_node_votes", "detail", "Start the cluster on birch, unless"),
        ("network/node_renumbered", "late", "do not show whether hel-web1 is running"),
    ],
)
def test_no_node_is_to_be_started_that_was_removed_or_may_run(tmp_path, name, part, step):
    assert step in analyze_part(name, part, tmp_path)["actions"][0]


def test_a_change_is_named_although_the_last_good_start_was_rotated_away(tmp_path):
    (archive,) = (SAMPLES / "lab/service_start/preload_library_missing").glob("*.tar*")
    with tarfile.open(archive) as tar:
        files = {one.name: tar.extractfile(one).read() for one in tar if one.isfile() and "/pengine/" not in one.name}
    for name, data in files.items():
        (path := tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        first = re.search(rb"(?m)^.{0,12}14:(45:(0[6-9]|[1-5])|4[6-9])", data)
        cut = (first.start() if first else len(data)) if "/var/log/" in name else 0
        path.write_bytes(data[cut:])
        if path.name == "auth.log":
            path.with_name("auth.log.3").write_bytes(data[:cut].replace(b"2026-12-26", b"2026-12-05"))
    entries = analyze([tmp_path], jobs=1, page=False)["postmortem"]["incidents"][0]["cause"]
    assert any("alter system set" in one["text"] + one["quote"] for one in entries)


@pytest.mark.parametrize(
    ("name", "part", "title"),
    [
        ("placement/left_in_maintenance", "only-iot2", "mosquitto.service, the unit of a cluster resource, failed"),
        ("placement/left_in_maintenance", "late", "mosquitto.service, the unit of a cluster resource, failed"),
        ("placement/attribute_until_reboot", "only-elm", "did not request a start on any node"),
        ("placement/colocation_reversed", "detail", "bill-db"),
        ("network/firewall_blocks_corosync", "early-deneb", "vega"),
    ],
)
def test_logs_that_end_soon_neither_hide_a_failure_nor_make_one_up(tmp_path, name, part, title):
    incident = analyze_part(name, part, tmp_path)
    assert title in f"{incident['title']['text']} {incident['failure'][0]['text']}"
    assert "deneb went down" not in str(incident)


def test_the_peers_show_what_the_dc_stopped_after_its_own_log_ends(tmp_path):
    assert "intra-ip runs on" not in str(analyze_part("network/icmp_dropped", "hole-hq-n3", tmp_path))


@pytest.mark.parametrize(
    ("name", "part", "false"),
    [
        ("shutdown/order_not_symmetrical", "only-dms-b", "Link 0"),
        ("nodes/corosync_crashes", "detail", "pacemakerd on athos went"),
    ],
)
def test_what_ends_with_a_fenced_node_is_no_fault_of_its_own(tmp_path, name, part, false):
    assert false not in str(analyze_part(name, part, tmp_path))
