"""Rules and questions tell nodes apart that differ only in their domain."""

import pytest

from pcmklog.parsers.status import find_snapshots
from pcmklog.query.why.present import resolve_name
from tests.support.logs import bundle
from tests.support.paths import RULE_SAMPLES
from tests.support.reports import analyze_briefly

NAMES = {"node1": "db.fra.example.com", "node2": "db.ams.example.com"}


def rename(text):
    for old, new in NAMES.items():
        text = text.replace(old, new)
    return text


@pytest.mark.slow
@pytest.mark.parametrize("sample", ["CFG713/bad", "CFG713/good", "CFG702/bad-nodename-copied"])
def test_a_copied_node_name_is_found_among_namesakes_too(tmp_path, sample):
    folder = RULE_SAMPLES / sample
    files = {rename(str(path.relative_to(folder))): rename(path.read_text()) for path in folder.glob("*/*")}
    before, after = (analyze_briefly([one], jobs=1)["findings"] for one in (folder, bundle(tmp_path, files)))
    assert {(one["code"], one["node"]) for one in after} == {(one["code"], NAMES.get(one["node"])) for one in before}


@pytest.mark.parametrize(("asked", "meant"), [("db", None), ("DB.ams", NAMES["node2"]), ("web", "web.example.com")])
def test_a_shortened_name_means_a_node_only_if_no_other_fits(asked, meant):
    assert resolve_name(asked, [*NAMES.values(), "web.example.com"]) == meant


def test_hosts_with_other_names_are_the_namesakes_that_they_report_for(tmp_path):
    log = "".join(
        f"Jun  8 14:00:00 ip-10-0-0-{number} {line}\n"
        for number, node in enumerate(NAMES.values(), 7)
        for line in (
            "pacemaker-execd[61]: warning: web_monitor_10000[812] timed out after 10000ms",
            f"pacemaker-controld[65]: error: Result of monitor operation for web on {node}: Timed Out",
        )
    )
    report = analyze_briefly([bundle(tmp_path, {"messages": log})], jobs=1)
    assert {node["name"] for node in report["nodes"]} == {*NAMES.values()}


@pytest.mark.parametrize(("prompt", "host"), [("jump", NAMES["node1"]), ("db", NAMES["node1"]), ("db.ams", "db.ams")])
def test_a_prompt_names_the_host_of_a_status_only_if_one_node_fits(prompt, host):
    status = rename("Current DC: node1 (version 2.1.5) - partition with quorum\nOnline: [ node1 ]\nOFFLINE: [ node2 ]")
    (snapshot,) = find_snapshots([f"[root@{prompt} ~]# crm_mon -1", *status.splitlines()])
    assert snapshot.host == host
