"""Ways to change a bundle without changing what happened in it.

A bundle is a dictionary of paths and contents.  Each variation takes it, the report of the unchanged bundle and a
seeded generator, and returns the changed bundle with the new names of whatever it renamed.
"""

import gzip
import os
import re
from datetime import UTC, datetime, timedelta
from functools import partial
from itertools import accumulate
from zoneinfo import ZoneInfo

from pcmklog.bundle import Limits, open_bundle
from tests.properties.stamps import read_stamp, shift_stamps

DAY_S = 86400
SYSLOG = re.compile(r"/(syslog|messages|ha-log\.txt)$")
ROTATED = re.compile(r"/var/log/")
HEADER = re.compile(rb"(?P<stamp>\w{3} [ \d]\d [\d:]{8}|\d{4}-\d\d-\d\dT\S+) (?P<host>[\w.-]+) (?=[\w./-]+(\[\d+\])?:)")
# Made-up lines of programs that have nothing to do with the cluster.
ROUTINE = (
    "CRON[{pid}]: (root) CMD (/usr/local/bin/collect-metrics --quiet)",
    "postfix/qmgr[{pid}]: {pid}A1F: removed",
    "smartd[612]: Device: /dev/sdz, SMART Usage Attribute: 194 Temperature_Celsius changed from 40 to 41",
    "systemd[1]: Starting man-db.service - Daily man-db regeneration...",
    "systemd[1]: man-db.service: Deactivated successfully.",
)
TROUBLE = (
    "postfix/smtp[{pid}]: connect to mail.example.com[192.0.2.25]:25: Connection timed out",
    "sshd[{pid}]: error: kex_exchange_identification: Connection closed by remote host",
    "systemd[1]: apt-daily.service: Failed with result 'exit-code'.",
    (
        "kernel: thumbnailer[{pid}]: segfault at 0 ip 00005581a2c01139 sp 00007ffd1c2b7f60 error 4 in thumbnailer"
        "[5581a2c01000+1000]"
    ),
    (
        "kernel: Out of memory: Killed process {pid} (indexer) total-vm:904212kB, anon-rss:801220kB, file-rss:0kB, "
        "shmem-rss:0kB, UID:1007 pgtables:1700kB oom_score_adj:0"
    ),
    (
        'rsyslogd: [origin software="rsyslogd" swVersion="8.2302.0" x-pid="{pid}" x-info="https://www.rsyslog.com"] '
        "rsyslogd was HUPed"
    ),
    'rsyslogd: [origin software="rsyslogd" swVersion="8.2302.0" x-pid="{pid}" x-info="https://www.rsyslog.com"] start',
)


def read_files(paths):
    """Return the members of a bundle, unpacked."""
    members = open_bundle(paths, Limits())
    return {member.path.replace("!", "/"): member.stream.read() for member in members}


def write_files(files, folder, written):
    """Write a bundle as a folder whose files were last changed at that time."""

    for name, data in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
        os.utime(path, (written, written))
    return folder


def list_logs(files, report):
    """Return the names of the files that were read as logs."""
    names = {source["path"] for source in report["sources"] if source["role"] == "log"}
    return [name for name in files if any(path == name or path.endswith(f"/{name}") for path in names)]


def turning_point(report):
    """Return the seconds since 1970 of the middle of the first incident, or else of the logs."""
    incident = next((one for one in report["incidents"] if one["began"] and one["ended"]), None)
    span = (incident["began"], incident["ended"]) if incident else report["bundle"]["span"]
    return int(sum(datetime.fromisoformat(text).timestamp() for text in span) / 2)


def rename_words(files, names):
    """Replace whole names, also where `_` joins them to an operation, in contents and paths."""
    words = "|".join(map(re.escape, sorted(names, key=len, reverse=True)))
    pattern = re.compile(rf"(?<![A-Za-z0-9])(?:{words})(?![A-Za-z0-9])".encode())

    def replace(data):
        return data if b"\0" in data else pattern.sub(lambda found: names[found[0].decode()].encode(), data)

    return {replace(name.encode()).decode(): replace(data) for name, data in files.items()}, names


def _prefixes(names, stem, random):
    """Map the names to `stem1`, `stem10`, `stem100` ... in a random order."""
    names = random.sample(sorted(names), len(names))
    return dict(zip(names, accumulate([f"{stem}1", *"0" * len(names)]), strict=False))


def rename_nodes(files, report, random):
    return rename_words(files, _prefixes([node["name"] for node in report["nodes"]], "host", random))


def rename_resources(files, report, random):
    """Only names with a digit or a hyphen, and `vip`: `nginx` or `data` mean other things too."""
    names = [service["resource"] for service in report["services"]]
    names = [name for name in names if re.search(r"\d|^vip$|-(ip|vip|fs|web|db)$", name)]
    return rename_words(files, _prefixes(names, "svc", random)) if names else (files, {})


def _move_to(moment, zone, files, report, _random):
    """Shift all timestamps so that the first incident straddles a moment, on clocks of that zone."""
    was = turning_point(report)
    moved = {name: shift_stamps(data, was, moment.timestamp() - was, zone) for name, data in files.items()}
    if zone is not UTC:
        roots = {name.partition("/var/log/")[0] for name in files if "/var/log/" in name}
        moved |= {f"{root}/etc/timezone": f"{zone.key}\n".encode() for root in roots}
    return moved, {}


BERLIN = ZoneInfo("Europe/Berlin")
MOMENTS = {
    "new year": (datetime(2026, 1, 1, tzinfo=UTC), UTC),
    "summer time begins": (datetime(2026, 3, 29, 1, tzinfo=UTC), BERLIN),
    "summer time ends": (datetime(2025, 10, 26, 1, tzinfo=UTC), BERLIN),
}


def rotate_logs(files, report, random, suffixes=None):
    """Split each log at a random line, as logrotate does, by number or by date."""
    rotated = dict(files)
    day = datetime.fromtimestamp(turning_point(report), UTC)
    for name in filter(ROTATED.search, list_logs(files, report)):
        lines = files[name].splitlines(keepends=True)
        if starts := [number for number, line in enumerate(lines) if number and read_stamp(line, day.timestamp())]:
            cut, suffix = random.choice(starts), random.choice(suffixes or (".1", ".1.gz", f"-{day:%Y%m%d}"))
            older = b"".join(lines[:cut])
            rotated[name + suffix] = gzip.compress(older, 1, mtime=0) if suffix.endswith(".gz") else older
            rotated[name] = b"".join(lines[cut:])
    return rotated, {}


def give_twice(files, report, random):
    """Add a copy of half of the logs, beside them."""
    logs = list_logs(files, report)
    return files | {f"{name}.copy": files[name] for name in random.sample(logs, (len(logs) + 1) // 2)}, {}


def add_unrelated_syslog(files, report, random):
    """Put three weeks of other programs' lines before each syslog, with their failures, and routine lines into it."""
    noisy, near = dict(files), turning_point(report)
    for name in filter(SYSLOG.search, list_logs(files, report)):
        lines = files[name].splitlines(keepends=True)
        if not (first := next(filter(None, map(HEADER.match, lines)), None)):
            continue

        def make_line(header, texts):
            return header + random.choice(texts).format(pid=random.randrange(40000, 60000)).encode() + b"\n"

        ages = sorted((random.randrange(3600, 21 * DAY_S) for _ in range(300)), reverse=True)
        mixed = [make_line(shift_stamps(first[0], near, -age, None), ROUTINE * 4 + TROUBLE) for age in ages]
        for line in lines:
            if (header := HEADER.match(line)) and random.random() < 0.05:
                mixed.append(make_line(header[0], ROUTINE))
            mixed.append(line)
        noisy[name] = b"".join(mixed)
    return noisy, {}


VARIATIONS = {
    "nodes renamed": rename_nodes,
    "resources renamed": rename_resources,
    **{name: partial(_move_to, *moment) for name, moment in MOMENTS.items()},
    "rotated": rotate_logs,
    "given twice": give_twice,
    "unrelated syslog": add_unrelated_syslog,
}


def _cut_logs(end, files, report, random, *, everywhere):
    """Drop the head or the tail of the logs at a random time, on all nodes or on one; keep only logs and settings."""
    first, last = (datetime.fromisoformat(text) for text in report["bundle"]["span"])
    at = (first + timedelta(seconds=random.uniform(0.2, 0.8) * (last - first).total_seconds())).timestamp()
    node = random.choice([node for node in report["nodes"] if node["files"]])
    logs = list_logs(files, report)
    kept = {name: data for name, data in files.items() if name in logs or name.endswith((".conf", "/hosts"))}
    for name in logs:
        if everywhere or any(path.endswith(name) for path in node["files"]):
            lines = files[name].splitlines(keepends=True)
            cut = next((n for n, line in enumerate(lines) if (read_stamp(line, at) or 0) >= at), len(lines))
            kept[name] = b"".join(lines[cut:] if end == "head" else lines[:cut])
    return kept, {}


CUTS = {
    f"{end} of {'all nodes' if everywhere else 'one node'} cut": partial(_cut_logs, end, everywhere=everywhere)
    for end in ("head", "tail")
    for everywhere in (True, False)
}
