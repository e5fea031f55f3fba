"""Read the history of the package managers: dpkg, apt, dnf, yum and zypp.

Where that is missing or cut, the dates in the lists of rpm give the last change of each package.
"""

import re
import shlex
from collections.abc import Iterator
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.model import Line
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.collected.outputs import CommandOutput, find_outputs, number_lines
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.service_logs import select_service_logs
from pcmklog.store import Store, once

HISTORY = compile_lazily(r"(?:^|[/!])(?:(?:dpkg|dnf\.rpm|yum|apt/history)\.log|zypp/history)[^/!]*$")
CHANGES = (
    compile_lazily(r"(?P<verb>install|upgrade|remove) (?P<name>[^\s:]+)\S* (?P<old>\S+) (?P<new>\S+)$"),  # dpkg
    compile_lazily(r"(?P<verb>install|remove) ?\|(?P<name>[^|]+)\|(?P<new>[^|]+)\|"),  # zypp
    # dnf and yum; dnf's "Upgraded" and "Downgraded" name the package that is replaced.
    compile_lazily(
        r"(?:SUBDEBUG )?(?P<verb>Installed|Updated|Upgrade|Downgrade|Erased?): (?:\d+:)?(?P<name>\S+?)"
        r"(?:-(?P<new>(?:\d+:)?\d[^\s-]*-[^\s-]+?)(?:\.(?:x86_64|noarch|i686|aarch64|ppc64le|s390x))?)?$"
    ),
)
APT_COMMAND = compile_lazily(r"Commandline: (?:\S*/)?(.+)")
REPLACED_FILE = compile_lazily(r"conffile (/\S+) install$")  # dpkg's decision about a file that was changed locally
DATED_LIST = CommandOutput.named("installed-rpms", "package-data", "rpm qa last", "sh c rpm nodigest qa")
DATED_PACKAGE = compile_lazily(r"(?P<name>\S+)-(?P<version>\d[^\s-]*-[^\s-]+)\.\w+\s+(?P<time>\w[^\t]*)")
VERBS = {"install": "installed", "upgrade": "upgraded", "update": "updated", "downgrade": "downgraded"}


class Version(NamedTuple):
    """The version of a package on a node."""

    text: str
    proof: Line


class Installation(NamedTuple):
    """When a node got the version of a package that it had at the collection."""

    ts: float
    node: str | None
    name: str
    version: Version


def read_versions(store: Store, node: str | None, at: float) -> dict[str, Version]:
    """Return the versions that a node had at a time: by its history, or else by its list of packages."""
    rows = store.settings("packages", node=node)
    versions = {row.path: Version(row.value, Line(row.source, row.line)) for row in rows}
    logs = (log for log in select_service_logs(store, HISTORY) if log.source.node == node)
    dated: set[str] = set()
    for line in sorted((line for log in logs for line in log.read(store, -inf, inf)), key=lambda line: line.ts):
        if (found := _match_change(line)) is None or (line.ts > at and found["name"] in dated):
            continue
        is_removed = found["verb"].lower().startswith(("remove", "erase"))
        text = found.groupdict().get("old") if line.ts > at else None if is_removed else found["new"]
        dated.add(found["name"])
        versions.pop(found["name"], None)
        if text and text[0].isdigit():
            versions[found["name"]] = Version(text.rpartition(":")[2], line.proof)  # the lists have no epoch
    for listed in (found for found in _list_unlogged_installations(store) if found.node == node):
        if listed.ts <= at:
            versions[listed.name] = listed.version
        elif listed.name not in dated:
            versions.pop(listed.name, None)  # the earlier version is not known
    return versions


def read_package_changes(store: Store, since: float, until: float) -> Iterator[Activity]:
    """Yield the packages that were installed, changed or removed in a time range, and apt's command lines."""
    yield from _read_history(store, since, until)
    for ts, node, name, version in _list_unlogged_installations(store):
        if since <= ts <= until:
            text = f"package {name} was installed or updated, to version {version.text}"
            yield Activity(ts, node, "package", text, name, version.proof, verb="updated", new_version=version.text)


@once
def _list_unlogged_installations(store: Store) -> list[Installation]:
    """Return the dated packages that no history has for that day, in order of time."""
    listed: dict[tuple[str | None, str, str], Installation] = {}
    for source in find_outputs(store, DATED_LIST):
        clock = get_clock(store, source.node)
        for proof, text in number_lines(store, source):
            if (found := DATED_PACKAGE.match(text)) and (ts := clock.read_time(found["time"])) is not None:
                name, version = found["name"], Version(found["version"], proof)
                listed.setdefault((source.node, name, version.text), Installation(ts, source.node, name, version))
    history = sorted(_read_history(store, -inf, inf), key=lambda change: change.ts) if listed else ()
    logged = {(change.node, change.subject): change.ts for change in history}
    unlogged = (found for found in listed.values() if found.ts > logged.get((found.node, found.name), -inf) + DAY_S)
    return sorted(unlogged, key=lambda found: found.ts)


def _read_history(store: Store, since: float, until: float) -> Iterator[Activity]:
    for log in select_service_logs(store, HISTORY):
        yield from filter(None, map(_parse_change, log.read(store, since, until)))


def _match_change(line: LogLine) -> re.Match[str] | None:
    return next(filter(None, (pattern.match(line.message) for pattern in CHANGES)), None)


def _parse_change(line: LogLine) -> Activity | None:
    if command := APT_COMMAND.match(line.message):
        text = f"somebody ran: {command[1]}"
        return Activity(line.ts, line.node, "command", text, command[1], line.proof, "somebody", is_anonymous=True)
    if replaced := REPLACED_FILE.match(line.message):
        text = f"dpkg replaced {replaced[1]} with the version from the package"
        equivalent = shlex.join(("tee", replaced[1]))
        return Activity(line.ts, line.node, "command", text, equivalent, line.proof, "dpkg", is_equivalent=True)
    if (found := _match_change(line)) is None:
        return None
    verb = next((past for stem, past in VERBS.items() if found["verb"].lower().startswith(stem)), "removed")
    old, new = found.groupdict().get("old"), found["new"]
    if verb == "removed" or not new:
        versions = ""
    elif verb == "installed":
        versions = f" in version {new}"
    else:  # dpkg calls it an upgrade also if the version is the same or older
        verb, versions = ("changed", f" from {old} to {new}") if old else (verb, f" to {new}")
    text = f"package {found['name']} was {verb}{versions}"
    activity = Activity(line.ts, line.node, "package", text, found["name"], line.proof, is_removal=verb == "removed")
    old, new = (version if version and version[0].isdigit() else "" for version in (old, new))  # dpkg writes <none>
    return activity._replace(verb=verb, old_version=old, new_version=new)
