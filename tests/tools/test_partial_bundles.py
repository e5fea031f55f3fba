"""Partial bundles lack what their name says, and each way in which their report can be wrong is seen."""

import os
import tarfile
from copy import deepcopy

import pytest

from tools.score.cases import parse_time
from tools.score.partial.command import format_totals
from tools.score.partial.comparison import Comparison, Difference
from tools.score.partial.contradictions import list_differences
from tools.score.partial.cutting import Bundle, cut_at_fault, drop_lines, select_files, write_part
from tools.score.partial.lab_case import plan_parts
from tools.score.unpacking import list_files


def at(minute, hour=10):
    return f"2027-01-12T{hour}:{minute:02}:00Z"


LOG = "".join(f"Jan 12 10:0{minute}:00 line {minute}\n" for minute in range(3))
OWN = ("cib.xml", "corosync.conf", "pacemaker.log", "pe-input-1.bz2", "syslog", "system.journal")


@pytest.fixture
def parts(tmp_path):
    root, fault = tmp_path / "whole", parse_time(at(1))
    nodes = {node: frozenset(f"{node}/{name}" for name in OWN) for node in ("ash", "elm")}
    for name in (*nodes["ash"], *nodes["elm"], "analysis.txt"):
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(LOG)
        os.utime(root / name, (fault, fault))
    (root / "elm/corosync.conf").unlink()
    (root / "elm/corosync.conf").symlink_to("../ash/corosync.conf")
    files = frozenset(list_files(root))
    bundle = Bundle(root, files, {name: fault + 60 for name in files if name.endswith(("log", "journal"))}, nodes)
    planned = [*select_files(bundle), *cut_at_fault(bundle, fault, 0)]
    return {part.name: write_part(bundle, part, tmp_path / part.name) for part in planned}


def test_a_selection_has_the_files_of_one_node_or_kind(parts):
    assert list_files(parts["only-elm"]) == [f"elm/{name}" for name in OWN]
    assert list_files(parts["syslog"]) == ["ash/syslog", "elm/syslog"]
    assert list_files(parts["detail"]) == ["ash/pacemaker.log", "elm/pacemaker.log"]
    assert list_files(parts["logs"] / "ash") == ["pacemaker.log", "syslog", "system.journal"]


def test_a_link_to_a_file_that_is_left_out_becomes_that_file(parts):
    assert (parts["only-elm"] / "elm/corosync.conf").read_text() == LOG


@pytest.mark.parametrize(
    ("part", "node", "lines", "lost"),
    [
        ("late", "ash", "12", {"system.journal"}),
        ("early-ash", "ash", "0", {"system.journal", "pe-input-1.bz2", "cib.xml"}),
        ("early-ash", "elm", "012", set()),
        ("hole-elm", "elm", "02", {"system.journal", "pe-input-1.bz2"}),
        ("hole-elm", "ash", "012", set()),
    ],
)
def test_a_cut_leaves_no_copy_of_its_time_range(parts, part, node, lines, lost):
    assert "".join(line[-1] for line in (parts[part] / node / "syslog").read_text().splitlines()) == lines
    assert set(OWN) - set(list_files(parts[part] / node)) == lost
    assert not (parts[part] / "analysis.txt").exists()


def test_a_log_is_cut_in_its_own_zone_across_midnight_with_continued_lines():
    first, last, ended = b"Dec 30 23:59:30 a\n", b"Jan  1 00:01:00 c\n", parse_time("2026-12-31T18:31:00Z")
    assert drop_lines(first + b"Dec 31 23:59:00 b\n  more\n" + last, ended, ended - 120, ended) == first + last


def make_report(hour=10):
    """ash crashed and is out; web was down for a minute, and runs on elm."""
    began, up, lines = at(1, hour), at(2, hour), [{"text": "ash lost its power"}]
    outage = {"resource": "web", "resources": ["web"], "text": "web was down", "role": "started", "cause": "stopped"}
    outage |= {"down_earliest": began, "down_latest": began, "down_sign": "stop", "up": up, "seconds": 60, "to": "elm"}
    finding = {"code": "ORD109", "severity": "error", "node": "ash", "at": began, "evidence": lines}
    cause = {"grade": "cause", "text": "the power failed", "quote": "", "lines": lines}
    runs = [{"node": "elm", "since": up, "until": None}]
    return {
        "bundle": {"span": [at(0, hour), at(5, hour)]},
        "verdict": {"summary": "ash crashed"},
        "nodes": [{"name": "ash", "nodeid": 1}, {"name": "elm", "nodeid": 2}],
        "findings": [finding | {"title": "Node ash went down uncleanly at 10:01:00."}],
        "dropped": [],
        "incidents": [{"diagnosis": {"searched": "ash"}}],
        "impact": [outage | {"down": began}],
        "services": [{"resource": "web", "nodes": ["elm"], "outages": [dict(outage)], "runs": runs}],
        "fencing": [{"target": "ash", "executor": "elm", "action": "reboot", "outcome": "succeeded"}],
        "present": {
            "services": [{"resources": ["web"], "state": "running", "nodes": ["elm"], "text": ""}],
            "nodes": [
                {"node": "ash", "state": "down", "rejoined": None, "text": ""},
                {"node": "elm", "state": "member", "rejoined": None, "text": ""},
            ],
        },
        "postmortem": {
            "result": "",
            "planned": [],
            "other_stops": [],
            "actions": ["On ash, run:\n`umount /srv`"],
            "incidents": [{"cause": [cause], "actions": []}],
        },
    }


def test_a_case_is_cut_at_its_first_error_also_in_a_hard_link_to_a_log(tmp_path):
    (node := tmp_path / "ash").mkdir()
    (node / "ha-log.txt").write_text(LOG)
    (node / "pacemaker.log").hardlink_to(node / "ha-log.txt")
    with tarfile.open(tmp_path / "report.tar", "w") as archive:
        archive.add(node, "report/ash")
    sources = [
        {"path": "report/ash/ha-log.txt", "node": "ash", "role": "log", "ended": at(2)},
        {"path": "report/ash/pacemaker.log", "node": None, "role": "link", "ended": None},
    ]
    bundle, (*_, late) = plan_parts(tmp_path, {"bundle": "report.tar"}, make_report() | {"sources": sources}, tmp_path)
    folder = write_part(bundle, late, tmp_path / "late")
    assert (folder / "report/ash/pacemaker.log").read_text() == LOG.partition("\n")[2]


@pytest.fixture
def compare(tmp_path):
    """Return the marks and kinds of the differences of a report with these values at these paths."""
    (folder := tmp_path / "early-ash").mkdir()

    def run(changes, hour=10, log="ash lost its power"):
        (folder / "syslog").write_text(log)
        part = make_report(hour)
        for path, value in changes.items():
            *keys, last = (int(key) if key.isdigit() else key for key in path.split("."))
            holder = part
            for key in keys:
                holder = holder[key]
            holder[last] = deepcopy(value)
        labels = {"healthy": False, "status": [], "false_if": ["Split brain"]}
        differences = list_differences(Comparison(make_report(), part, labels, folder))
        return [("!" if one.is_contradiction else "?") + one.kind for one in differences]

    return run


@pytest.mark.parametrize("hour", [10, 12])
def test_the_same_report_has_no_difference_in_any_zone(compare, hour):
    assert compare({}, hour) == []


def test_a_part_without_the_lines_may_say_less(compare):
    silence = {key: [] for key in ("findings", "incidents", "impact", "fencing", "postmortem.incidents")}
    assert compare(silence | {"present": None}, log="") == []


WARNED = {"findings": [{"code": "LOG001", "severity": "warning"}], "services.0.nodes": None}


@pytest.mark.parametrize(
    ("kind", "changes"),
    [
        ("!all-clear", {"findings": [], "incidents": []}),
        ("!false-error", {"findings.0.code": "RSC806"}),
        ("!false-error", {"findings.0.node": "elm"}),
        ("!false-error", {"findings.0.at": at(0)}),
        ("?other-error", {"findings.0.code": "MEM407"}),
        ("!daemon-for-node", {"findings.0.title": "pacemakerd terminated"}),
        ("?other-cause", {"postmortem.incidents.0.cause.0.text": "a disk was full"}),
        ("?lost-cause", {"postmortem.incidents.0.cause": []}),
        ("!searched", {"postmortem.result": "no reason was found in the logs of ash"}),
        ("!false-text", {"verdict.summary": "A split brain"}),
        ("!command", {"postmortem.actions.0": "On elm, run:\n`umount /srv`"}),
        ("!command", {"postmortem.actions.0": "On node 2, run:\n`pcs cluster start`"}),
        ("?other-command", {"postmortem.actions.0": "On ash, run:\n`pcs cluster start`"}),
        ("!downtime", {"impact.0.up": at(3)}),
        ("!downtime", {"impact.0.down_earliest": at(0), "impact.0.down_latest": at(0)}),
        ("!downtime", {"impact.0.down_sign": "monitor"}),
        ("!downtime", {"services.0.outages.0.up": at(3), "postmortem.planned": [{"text": "web moved at 10:01:00"}]}),
        ("!still-down", {"impact.0.up": None}),
        ("?open-outage", {"impact.0.up": None, **WARNED}),
        ("?no-downtime", {"impact": [], "postmortem.result": "The logs show no service outage"}),
        ("!place", {"impact.0.to": "ash"}),
        ("!place", {"present.services.0.nodes": ["ash", "elm"]}),
        ("!place", {"present.services.0.state": "down", "present.services.0.nodes": []}),
        ("!node-out", {"present.nodes.1.state": "down"}),
        ("?looks-well", {"present.nodes.0.state": "member"}),
        ("!fencing", {"fencing.0.outcome": "failed"}),
        ("!fencing", {"fencing.0.executor": "ash"}),
    ],
)
def test_a_falsified_report_has_exactly_that_difference(compare, kind, changes):
    assert compare(changes) == [kind]


def test_the_totals_count_bundles_and_not_statements():
    results = {
        ("a", "late"): [Difference("place", "web"), Difference("place", "db")],
        ("a", "logs"): [],
        ("b", "late"): [Difference("lost-cause", "", is_contradiction=False)],
    }
    assert format_totals(results) == "contradicted 1/3 partial bundles in 1/2 cases (place 1); to read: lost-cause 1"
