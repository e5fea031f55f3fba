"""Weaken the logs of a bundle as real bundles are weakened: one kind of log is missing, or fractions of seconds are."""

import re
from datetime import datetime

from pcmklog.report.facts import is_faulty_sequence
from tests.properties.variations import list_logs
from tests.support.sequence_invariants import FAMILIES, list_broken_orders_of_report

SYSTEM_LOG = re.compile(r"(^|/)(syslog|messages|ha-log|journal)[^/]*$")
DAEMON_LOG = re.compile(r"(^|/)(corosync|pacemaker)\.log[^/]*$")
SAME_BEGIN_S = 3.0
FRACTION = re.compile(rb"(?m)^(.{0,24}?\d\d:\d\d:\d\d)[.,]\d{1,9}")


def keep_logs(files, report, wanted):
    """Return the bundle without its other logs; nothing if a node would have no log left, or none would be removed."""
    logs = list_logs(files, report)
    kept = [name for name in logs if wanted.search(name)]
    sources = [row for row in report["sources"] if row["role"] == "log" and row["classified"]]
    nodes_left = {row["node"] for row in sources if wanted.search(row["path"].replace("!", "/"))}
    if len(kept) == len(logs) or nodes_left != {row["node"] for row in sources}:
        return {}
    return {name: content for name, content in files.items() if name in kept or name not in logs}


def cut_to_whole_seconds(files, report):
    """Return the bundle without the fractions in the timestamps of its logs; nothing if it has none."""
    cut = {name: FRACTION.sub(rb"\1", files[name]) for name in list_logs(files, report) if b"\0" not in files[name]}
    return files | cut if any(content != files[name] for name, content in cut.items()) else {}


WEAKENINGS = {
    "syslog alone": lambda files, report: keep_logs(files, report, SYSTEM_LOG),
    "daemon logs alone": lambda files, report: keep_logs(files, report, DAEMON_LOG),
    "whole seconds": cut_to_whole_seconds,
}


def list_false_faults(whole, weakened):
    """Return what a weakened bundle newly claims about ordering, forks and versions; it may only know less."""
    found = [
        f"new broken order: {order}"
        for order in sorted(list_broken_orders_of_report(weakened) - list_broken_orders_of_report(whole))
    ]
    known = {(code, node) for finding in (*whole["findings"], *whole["dropped"]) for code, node in _list_keys(finding)}
    found += [
        f"new: {finding['code']} {finding['title']}"
        for finding in weakened["findings"]
        if finding["code"].startswith(FAMILIES)
        and finding["severity"] != "info"
        and known.isdisjoint(_list_keys(finding))
    ]
    for sequence in filter(is_faulty_sequence, weakened["sequences"]):
        same = [other for other in whole["sequences"] if _is_same_sequence(sequence, other)]
        if same and not any(map(is_faulty_sequence, same)):
            found.append(f"the good {sequence['kind']} {same[0]['id']} is now faulty: {_describe(sequence)}")
    return found


def _list_keys(finding):
    return [(finding["code"], node) for node in (finding["node"], *finding.get("nodes", ()))]


def _is_same_sequence(one, other):
    apart = datetime.fromisoformat(one["began"]) - datetime.fromisoformat(other["began"])
    return (one["node"], one["kind"]) == (other["node"], other["kind"]) and abs(apart.total_seconds()) <= SAME_BEGIN_S


def _describe(sequence):
    marks = [f"{row['kind']} {row['step']}" for row in sequence["deviations"]]
    return ", ".join([sequence["outcome"], *marks, *(fault["code"] for fault in sequence["faults"])])
