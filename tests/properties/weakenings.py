"""Weaken the logs of a bundle as real bundles are weakened: one kind of log is missing, or fractions of seconds are."""

import re
from datetime import datetime, timedelta
from functools import partial

from pcmklog.report.facts import is_faulty_sequence
from tests.properties.variations import list_logs
from tests.support.sequence_invariants import FAMILIES, list_broken_orders_of_report

SYSTEM_LOG = re.compile(r"(^|/)(syslog|messages|ha-log|journal)[^/]*$")
DAEMON_LOG = re.compile(r"(^|/)(corosync|pacemaker)\.log[^/]*$")
SLACK = timedelta(seconds=2)
SAME_FAULT = {"ORD113": "ORD104"}
"""Both say that Pacemaker was not started; which one does depends on whether the start of Corosync is logged."""
FRACTION = re.compile(rb"(?m)^(.{0,24}?\d\d:\d\d:\d\d)[.,]\d{1,9}")


def keep_logs(files, report, *, of_daemons):
    """Return the bundle with or without only the daemons' own logs; nothing if a node would lose all its messages."""
    logs = list_logs(files, report)
    kept = [name for name in logs if bool(DAEMON_LOG.search(name)) == of_daemons]
    wanted = DAEMON_LOG if of_daemons else SYSTEM_LOG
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
    "syslog alone": partial(keep_logs, of_daemons=False),
    "daemon logs alone": partial(keep_logs, of_daemons=True),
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
    return [
        (SAME_FAULT.get(finding["code"], finding["code"]), node)
        for node in (finding["node"], *finding.get("nodes", ()))
    ]


def _is_same_sequence(weakened, whole):
    """Return whether a sequence begins within one of the whole bundle; its first steps may be missing."""
    at, began, ended = (datetime.fromisoformat(text) for text in (weakened["began"], whole["began"], whole["ended"]))
    is_alike = (weakened["node"], weakened["kind"]) == (whole["node"], whole["kind"])
    return is_alike and began - SLACK <= at <= ended + SLACK


def _describe(sequence):
    marks = [f"{row['kind']} {row['step']}" for row in sequence["deviations"]]
    return ", ".join([sequence["outcome"], *marks, *(fault["code"] for fault in sequence["faults"])])
