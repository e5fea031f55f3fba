"""Weaken the logs of a bundle as real bundles are weakened: one kind of log is missing, or fractions of seconds are."""

import re

from tests.properties.variations import list_logs

SYSTEM_LOG = re.compile(r"(^|/)(syslog|messages|ha-log|journal)[^/]*$")
DAEMON_LOG = re.compile(r"(^|/)(corosync|pacemaker)\.log[^/]*$")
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
