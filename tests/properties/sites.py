"""Take a bundle to a site with other names, another clock and another way of collecting; compare the answers."""

import re
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import lru_cache
from random import Random
from zoneinfo import ZoneInfo

from pcmklog.ingest.time.zone_rules import list_changes
from pcmklog.ingest.time.zones import parse_zone
from tests.properties.late_syslog import delay_rsyslog
from tests.properties.stamps import MONTHS, read_stamp, shift_stamps
from tests.properties.trial import analyze_files, load_bundle
from tests.properties.variations import HEADER, rename_words, rotate_logs
from tests.support.consistency import list_contradictions

ZONES = ("Europe/Berlin", "Europe/London", "America/New_York", "America/Los_Angeles", "Australia/Adelaide")
DOMAINS = ("fra", "ams", "lon", "par", "mad", "waw")
SYSTEM_LOG = re.compile(r"/(?:var/log/)?(?:syslog|messages|auth\.log|journal\.log)$")
WITH_OFFSET = re.compile(rb"(?m)^\d{4}-(\d\d)-(\d\d)T([\d:]{8})(?:\.\d+)?[+-]\d\d:?\d\d(?= )")
UNMOVABLE = re.compile(r"\.journal~?$|/(?:localtime|timezone|timedatectl[^/]*|date(?:_[^/]*)?)$")
"""Binary journals, and the files that name the zone."""
MAX_DIFFERENCE_S = 2.0
"""Of a downtime: a classic syslog has whole seconds."""
CHOICES = {
    "date": ("summer time ends", "summer time begins", "any day"),
    "names": ("kept", "other", "domains", "domains that headers lack"),
    "syslog": ("kept", "classic"),
    "collection": ("kept", "rotated", "log server"),
    "rsyslog": ("prompt", "late"),
}


@dataclass(frozen=True)
class Site:
    """One value of each of `CHOICES`, and a zone that the bundle does not name.

    The first incident begins `after_s` seconds after the change of the clocks.
    """

    date: str = "any day"
    zone: str = "UTC"
    after_s: int = 0
    names: str = "kept"
    syslog: str = "kept"
    collection: str = "kept"
    rsyslog: str = "prompt"


def draw_site(random):
    chosen = {name: random.choice(values) for name, values in CHOICES.items()}
    after_s = random.choice((random.randrange(-20, 0), random.randrange(40), random.randrange(-3000, 3000)))
    return Site(zone=random.choice(ZONES), after_s=after_s, **chosen)


def _choose_moment(site, random):
    new_year = datetime(2026, 1, 1, tzinfo=UTC)
    if site.date == "any day":
        return (new_year + timedelta(seconds=random.randrange(360 * 86400))).timestamp()
    changes = list_changes(ZoneInfo(site.zone), new_year.timestamp(), new_year.replace(year=2027).timestamp())
    return next(one.at for one in changes if (one.after < one.before) == (site.date == "summer time ends"))


def _rename_nodes(files, nodes, style, random):
    if style == "kept":
        return files, {}
    stems = random.sample(DOMAINS, len(nodes))
    form = "host-{}" if style == "other" else "db.{}.example.com"
    files, names = rename_words(files, {node: form.format(stem) for node, stem in zip(nodes, stems, strict=True)})
    if style == "domains that headers lack":
        header = re.compile(rb"(?m)^((?:\w{3} [ \d]\d [\d:.]+|\d{4}-\S+)(?: \[\d+\])? db)\.\w+\.example\.com ")
        files = {name: header.sub(rb"\1 ", data) for name, data in files.items()}
    return files, names


def _merge_on_log_server(files, nodes, near):
    """Add a folder with the lines of all system logs in one file, beside those of the nodes."""
    logs = [name for name in files if SYSTEM_LOG.search(name) and not set(nodes).isdisjoint(name.split("/"))]
    lines = [line for name in logs for line in files[name].splitlines(keepends=True) if HEADER.match(line)]
    beside = SYSTEM_LOG.sub("", logs[0]).rpartition("/")[0]
    merged = b"".join(sorted(lines, key=lambda line: read_stamp(line, near)))
    return files | {f"{beside}/loghost/var/log/messages".lstrip("/"): merged}


def _drop_offsets(data):
    return WITH_OFFSET.sub(lambda at: b"%s %2d %s" % (MONTHS[int(at[1]) - 1].encode(), int(at[2]), at[3]), data)


def move_to_site(files, report, site, random):
    """Return the files as that site would have sent them, the new names of the nodes, and when the logs end."""
    began, ended = (
        datetime.fromisoformat(text).timestamp()
        for text in (report["incidents"][0]["began"], report["bundle"]["span"][1])
    )
    if site.rsyslog == "late":
        files = {name: delay_rsyslog(data, random) if name.endswith("syslog") else data for name, data in files.items()}
    if site.collection == "rotated":
        files = rotate_logs(files, report, random, suffixes=(".1",))[0]
    elif site.collection == "log server" and site.names != "domains that headers lack":
        files = _merge_on_log_server(files, report["cluster"]["members"], began)
    was = parse_zone(next(filter(None, (node["clock"]["timezone"] for node in report["nodes"])), "UTC"))
    seconds = int(_choose_moment(site, random)) + site.after_s - int(began)
    files = {name: shift_stamps(data, began, seconds, ZoneInfo(site.zone), was) for name, data in files.items()}
    if site.syslog == "classic":
        files = {name: _drop_offsets(data) if "/var/log/" in name else data for name, data in files.items()}
    return *_rename_nodes(files, report["cluster"]["members"], site.names, random), ended + seconds


def _summarize(report, names):
    """Return the members, and of each incident its nodes, its root, its causes and the services that it took down."""
    codes = {finding["id"]: finding["code"] for finding in report["findings"]}
    facts = {"members": sorted(names.get(name, name) for name in report["cluster"]["members"])}
    facts["warnings"] = sorted({one["code"] for one in report["findings"] if one["severity"] != "info"})
    for incident in report["incidents"]:
        diagnosis = incident["diagnosis"] or {"reason": None, "statements": []}
        causes = [one for one in diagnosis["statements"] if one["role"] == "cause"]
        facts[incident["id"]] = {
            "nodes": sorted(names.get(name, name) for name in incident["nodes"]),
            "root": codes.get(incident["root"]),
            "open": incident["open"],
            "reason": diagnosis["reason"],
            "causes": sorted(f"{one['grade']} on {names.get(one['node'], one['node'])}" for one in causes),
            "down": sorted(one["resource"] for one in incident["services"]),
        }
    return facts


@lru_cache(16)
def _load_movable(bundle):
    files, report = load_bundle(bundle)
    kept = {name: data for name, data in files.items() if not UNMOVABLE.search(name)}
    if len(kept) < len(files):
        report = analyze_files(kept, datetime.fromisoformat(report["bundle"]["span"][1]).timestamp())
    return kept, report


def list_site_differences(bundle, site, seed=0):
    """Return what the report on a bundle with an incident says differently at another site."""
    files, before = _load_movable(bundle)
    moved, names, ended = move_to_site(files, before, site, Random(f"{seed} {bundle.name}"))
    after = analyze_files(moved, ended)
    was, now = _summarize(before, names), _summarize(after, {})
    found = [f"{key}: {was.get(key)} became {now.get(key)}" for key in was | now if was.get(key) != now.get(key)]
    old, new = ({one["resource"]: one["downtime_s"] or 0.0 for one in each["services"]} for each in (before, after))
    found += [
        f"downtime of {name}: {seconds} became {new.get(name)}"
        for name, seconds in old.items()
        if abs(seconds - new.get(name, 0.0)) > MAX_DIFFERENCE_S
    ]
    return found + list_contradictions(after)
