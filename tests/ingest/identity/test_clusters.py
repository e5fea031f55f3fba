"""Several clusters in one folder or one central log: each is examined and told alone."""

import json

import pytest

from pcmklog.analyze import analyze
from pcmklog.report.html import page
from pcmklog.report.markdown import ticket
from pcmklog.report.text import full_text
from tests.support.logs import bundle
from tests.support.paths import SAMPLES
from tests.support.reports import analyze_briefly

pytestmark = pytest.mark.slow

AS_JSON = "--format", "json", "--output", "-"
CONF = """totem {{
    version: 2
    cluster_name: {name}
}}
nodelist {{
    node {{
        ring0_addr: {net}.1
        name: {one}
        nodeid: 1
    }}
    node {{
        ring0_addr: {net}.2
        name: {two}
        nodeid: 2
    }}
}}
"""
START = """{day} {hour}:00:01 {node} corosync[68]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up
{day} {hour}:00:02 {node} corosync[68]:   [TOTEM ] A new membership (1.d) was formed. Members joined: 1 2
{day} {hour}:00:02 {node} corosync[68]:   [QUORUM] Members[2]: 1 2
{day} {hour}:00:03 {node} pacemakerd[78]:  notice: Starting Pacemaker 2.1.5
"""
LOST = """Nov 22 07:10:03 ash corosync[68]:   [TOTEM ] A processor failed, forming new configuration.
Nov 22 07:10:07 ash corosync[68]:   [TOTEM ] A new membership (1.12) was formed. Members left: 2
Nov 22 07:10:07 ash corosync[68]:   [TOTEM ] Failed to receive the leave message. failed: 2
Nov 22 07:10:07 ash pacemaker-controld[85]:  notice: Node beech state is now lost
"""


def log(node, hour):
    return START.format(day="Nov 22", hour=hour, node=node)


def two_clusters():
    wood, iron = ({"name": "wood", "net": "10.1.0", "one": "ash", "two": "beech"},
                  {"name": "iron", "net": "10.2.0", "one": "bolt", "two": "nail"})  # fmt: skip
    return {
        "wood/ash/messages": log("ash", "07") + LOST,
        "wood/ash/corosync.conf": CONF.format(**wood),
        "wood/beech/messages": log("beech", "07"),
        "wood/beech/corosync.conf": CONF.format(**wood),
        "iron/bolt/messages": log("bolt", "06"),
        "iron/bolt/corosync.conf": CONF.format(**iron),
        "iron/nail/messages": log("nail", "06"),
        "iron/nail/corosync.conf": CONF.format(**iron),
    }


def test_each_cluster_has_its_own_verdict_and_findings(tmp_path):
    report = analyze([bundle(tmp_path / "b", two_clusters())])
    assert {one["name"]: one["nodes"] for one in report["clusters"]} == {
        "wood": ["ash", "beech"],
        "iron": ["bolt", "nail"],
    }
    wood, iron = report["clusters"]  # the one with faults stands first
    lost = next(finding for finding in report["findings"] if finding["code"] == "MEM407")
    assert lost["node"] == "beech"  # both clusters have a node 2
    assert lost["id"] in wood["findings"]
    assert lost["evidence"][0]["file"] == "wood/ash/messages"
    assert iron["findings"] == []
    assert "show no known fault" in iron["verdict"]["summary"]


def test_equal_ring_ids_of_two_clusters_are_no_common_moment(tmp_path):
    report = analyze([bundle(tmp_path / "b", two_clusters())])
    began = {row["node"]: row["began"][11:16] for row in report["sequences"]}
    assert began == {"ash": "07:00", "beech": "07:00", "bolt": "06:00", "nail": "06:00"}
    assert not {"CFG704", "CLK901", "CLK903", "MEM410"} & {finding["code"] for finding in report["findings"]}


def test_a_central_log_is_told_apart_by_host(tmp_path):
    files = two_clusters()
    logs = [files.pop(path) for path in list(files) if path.endswith("messages")]
    files["central.log"] = "".join(sorted("".join(logs).splitlines(keepends=True)))
    report = analyze([bundle(tmp_path / "b", files)])
    assert {one["name"] for one in report["clusters"]} == {"wood", "iron"}
    assert next(finding for finding in report["findings"] if finding["code"] == "MEM407")["node"] == "beech"


def test_every_view_names_the_clusters(tmp_path):
    report = analyze([bundle(tmp_path / "b", two_clusters())])
    assert 'id="clusters"' in page.render(report)
    assert "| wood | ash, beech |" in ticket.render(report)
    assert "Clusters `iron` and `wood`" in full_text.render(report)


def test_one_cluster_is_not_split(tmp_path):
    files = {path: data for path, data in two_clusters().items() if path.startswith("wood")}
    files["other/messages"] = log("cedar", "07")  # nothing names it together with the others
    assert analyze_briefly([bundle(tmp_path / "b", files)])["clusters"] == []


def test_clusters_in_separate_networks_may_use_the_same_addresses(tmp_path):
    files = {path: text.replace("10.2.0", "10.1.0") for path, text in two_clusters().items()}
    report = analyze_briefly([bundle(tmp_path / "b", files)])
    assert {one["name"]: one["nodes"] for one in report["clusters"]} == {
        "wood": ["ash", "beech"],
        "iron": ["bolt", "nail"],
    }


def test_a_saved_database_gives_the_same_clusters_and_keeps_its_clock_options(tmp_path, run):
    source, database = bundle(tmp_path / "b", two_clusters()), tmp_path / "two.db"
    first = json.loads(run("analyze", source, "--year", "2019", "--database", database, *AS_JSON).stdout)
    second = json.loads(run("analyze", database, *AS_JSON).stdout)
    assert len(first["clusters"]) == 2
    assert first["findings"][0]["at"].startswith("2019")
    assert (second["clusters"], second["findings"]) == (first["clusters"], first["findings"])


@pytest.mark.usefixtures("read_once")
def test_a_cached_bundle_gives_the_same_clusters(run):
    names = "corosync3-missing-certificate.tar.xz", "corosync3-healthy.tar.gz"
    sources = [SAMPLES / "bundles" / name for name in names]
    first, second = (json.loads(run("analyze", *sources, *AS_JSON).stdout) for _ in range(2))
    assert len(first["clusters"]) == 2
    assert second["clusters"] == first["clusters"]


def list_members(node, *members):
    line = "Nov 22 07:00:0{} {} pacemaker-controld[85]:  notice: Node {} state is now member\n"
    return log(node, "07") + "".join(line.format(4 + place, node, name) for place, name in enumerate(members))


def test_one_log_of_each_cluster_is_enough_if_it_lists_the_members(tmp_path):
    files = {"a/messages": list_members("ash", "ash", "beech"), "b/messages": list_members("bolt", "bolt", "nail")}
    report = analyze_briefly([bundle(tmp_path / "b", files)])
    assert sorted(one["nodes"][0] for one in report["clusters"]) == ["ash", "bolt"]


@pytest.mark.parametrize(
    ("of_ash", "of_bolt"),
    [
        (("ash", "beech"), ("bolt", "beech")),  # a member in common
        (("ash", "beech"), ("nail",)),  # an incomplete list
        (("ash",), ("bolt",)),  # each started alone
        (("ash", "bolt"), ("bolt", "nail")),
    ],
)
def test_two_logs_may_be_of_one_cluster(tmp_path, of_ash, of_bolt):
    files = {"a/messages": list_members("ash", *of_ash), "b/messages": list_members("bolt", *of_bolt)}
    assert analyze_briefly([bundle(tmp_path / "b", files)])["clusters"] == []
