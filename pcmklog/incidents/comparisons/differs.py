"""The list "differs": what is not the same on all nodes, or not as at the last good boot.

What is a node's own, such as its name and address, is no difference.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import index_by_time
from pcmklog.database.rows import group_rows
from pcmklog.incidents.comparisons.candidates import MAX_LINES, shape_of
from pcmklog.incidents.comparisons.changes.needs import Relations, rate_relations
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import (
    BootDiffers,
    ContentDiffers,
    Lead,
    Limit,
    LinesDiffer,
    NewLine,
    ValuesDiffer,
    rank_leads,
)
from pcmklog.incidents.comparisons.objects import ADDRESS
from pcmklog.model import Line
from pcmklog.state.config.config_files import read_files
from pcmklog.state.host.actions.packages import read_versions
from pcmklog.state.host.boots.boot_spans import BootSpan, list_boot_spans
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.collected.accounts import read_account_ids
from pcmklog.state.host.collected.outputs import map_node_files
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.host.logs.programs import is_kind
from pcmklog.state.host.peers.own_values import generalize_line, identify_node
from pcmklog.state.host.peers.peer_files import (
    MAX_FILES,
    OWN_FILE,
    FileDifference,
    FileLine,
    compare_peer_files,
    count_differing_files,
    is_compared_by_lines,
    read_file_lines,
)
from pcmklog.state.host.peers.peer_listings import compare_listings
from pcmklog.state.placement.needs import list_provided
from pcmklog.store import Query, Row, Store
from pcmklog.words import natural

# Points.
SETTING, FILE, LISTING, PACKAGE, MISSING_FILE, UNQUOTED_FILE, ACCOUNT = 4.0, 3.0, 3.0, 2.5, 2.0, 1.0, 1.0
TWO_VALUES = 2.0  # for a line within its file
PER_MANY = -1.0  # where so much differs that the nodes are simply not alike
LEAST, MANY = 2.0, 10
MAX_NODES = 4  # whose files and boots are compared
MAX_QUOTED = 6  # lines of one difference
SETTING_FILES = ("corosync.conf", "cluster.conf")
OWN_SETTINGS = ("bindnetaddr",)
Values = Mapping[str, tuple[str, Line | None]]
"""The values of a node by their names, each with its line."""
OTHER_ADDRESS, OTHER_UNITS = 6.0, 2.0  # points
SETTINGS_LOGGED_S = 5.0  # after the start of a node's startup, in which its daemons log their settings
ADDRESS_PART = compile_lazily(rb"\.\d{1,3}\.\d{1,3}\.\d")
FINAL_TARGETS = Query(
    requires="systemd.target_reached",
    sql="""
select id, node, ts from event
where kind = 'systemd.target_reached' and coalesce(pid, 1) = 1
  and regexp_matches(fields->>'target', '^(multi-user|graphical|rescue|emergency)', 'i')
""",
)
_index_final_targets = index_by_time(FINAL_TARGETS)
StartedUnits = dict[str, UnitChange]


def list_differs(store: Store, focus: Focus, relations: Relations, of_boots: Iterable[Lead]) -> list[Lead]:
    """Return the list with the leads `of_boots`, the best first."""
    nodes = sorted((row.name for row in store.table("node")), key=lambda name: (name not in focus.nodes, natural(name)))
    leads = [*of_boots]
    if len(nodes) > 1:
        leads += _compare_files(store, nodes[:MAX_NODES], relations)
        leads += _compare_copies(store, relations)
        leads += _compare_listings(store, relations)
        for kind, points, values in _list_values(store, nodes, focus.last_symptom):
            leads += _compare_values(kind, points, values, relations)
    return rank_leads(leads, LEAST)


def list_file_limits(store: Store) -> list[Limit]:
    """Return the limit on compared files, if it was reached."""
    return [Limit("files", more)] if (more := count_differing_files(store) - MAX_FILES) > 0 else []


def _compare_files(store: Store, nodes: Sequence[str], relations: Relations) -> Iterator[Lead]:
    told = {file.source for kind in SETTING_FILES for file in read_files(store, kind)}
    lines: dict[str, dict[str, FileLine]] = {}
    for node in nodes:
        for difference in compare_peer_files(store, node):
            for line in (line for line in _drop_own(store, node, difference) if line.proof.source not in told):
                lines.setdefault(difference.path, {}).setdefault(line.text, line)
    for path, differing in lines.items():
        yield _quote_lines(LinesDiffer(path), FILE + PER_MANY * (len(lines) > MANY), [*differing.values()], relations)


def _drop_own(store: Store, node: str, difference: FileDifference) -> list[FileLine]:
    """Return the lines of a difference, but for those that differ only in the values of their own nodes."""
    if not (difference.only_here and difference.only_on_peers):
        return [*difference.only_here, *difference.only_on_peers]
    own, lines = identify_node(store, node), [*difference.only_here, *difference.only_on_peers]
    alike: set[FileLine] = set()
    for name, theirs in group_rows(difference.only_on_peers, "node").items():
        peer = identify_node(store, name)
        here = {line: generalize_line(line.text, own, peer, difference.path) for line in difference.only_here}
        there = {line: generalize_line(line.text, peer, own, difference.path) for line in theirs}
        shared = {*here.values()} & {*there.values()}
        alike |= {line for line, form in (here | there).items() if form in shared}
    return [line for line in lines if line not in alike]


def _compare_listings(store: Store, relations: Relations) -> Iterator[Lead]:
    """Yield the listings that differ in more than the addresses and mounts that the cluster moves."""
    resources = relations.cib.resources.values() if relations.cib else ()
    moved = {value for resource in resources for _, value in list_provided(resource)}
    for name, lines in compare_listings(store):
        if kept := [line for line in lines if not _names_any(line.text, moved) or " (ro" in line.text]:
            yield _quote_lines(LinesDiffer(name, is_file=False), LISTING, kept, relations)


def _names_any(text: str, values: set[str]) -> bool:
    return any(word in values or word.partition("/")[0] in values for word in text.split())


def _quote_lines(subject: LinesDiffer, points: float, lines: Sequence[FileLine], relations: Relations) -> Lead:
    """Quote the best lines: those tied to the failure, and settings that have two values."""
    keys = {line: line.text.partition("=" if "=" in line.text else " ")[0] for line in lines}
    counts, nodes = Counter(keys.values()), Counter(key for key, _ in {(key, line.node) for line, key in keys.items()})

    def rate(line: FileLine) -> float:
        return TWO_VALUES * (counts[keys[line]] == nodes[keys[line]] > 1) + rate_relations(relations.find(line.text))

    best = sorted(lines, key=rate, reverse=True)[:MAX_QUOTED]
    found = relations.find(" ".join((subject.name, *(line.text for line in best))))
    points += rate_relations(found) + PER_MANY * (len(lines) > 2 * MANY)
    quoted = tuple(sorted(line.proof for line in best))
    return Lead(subject._replace(more=len(lines) - len(best)), points, lines=quoted, relations=found)


def _compare_copies(store: Store, relations: Relations) -> Iterator[Lead]:
    """Yield the files that some nodes lack, and those that differ and are not quoted, such as keys and programs."""
    files, quoted = map_node_files(store), 0
    counts = Counter(node for copies in files.values() for node in copies)
    for path, copies in files.items():
        groups: dict[str, list[str]] = {}
        for node, row in copies.items():
            groups.setdefault(row.digest, []).append(node)
        most = max(counts[node] for node in copies)
        lacking = tuple(node for node, count in counts.items() if node not in copies and 2 * count >= most)
        is_unquoted = len(groups) > 1 and not is_compared_by_lines(path, copies.values())
        if (lacking or is_unquoted) and not OWN_FILE.search(path):
            found = relations.find(path)
            subject = ContentDiffers(path, tuple(map(tuple, groups.values())), lacking)
            points = (MISSING_FILE if lacking else UNQUOTED_FILE) + rate_relations(found)
            first = next(iter(copies.values()))
            is_quoted = len(groups) == 1 and quoted < MAX_FILES and is_compared_by_lines(path, [first])
            quoted += is_quoted
            lines = _quote_file(store, first) if is_quoted else ()
            yield Lead(subject, points, proof=Line(first.id, 1), lines=lines, relations=found, sort="copies")


def _quote_file(store: Store, source: Row) -> tuple[Line, ...]:
    """Return the first lines of a file that are no comments; none if it holds a key."""
    lines = read_file_lines(store, source)
    if any("PRIVATE KEY" in text for text in lines):
        return ()
    return tuple(line.proof for line in lines.values())[:MAX_QUOTED]


def _list_values(store: Store, nodes: Iterable[str], at: float) -> Iterator[tuple[str, float, dict[str, Values]]]:
    """Yield the kinds of values with their points, and the values of each node that has any."""
    for kind in SETTING_FILES:
        files = (file for file in read_files(store, kind) if file.node)
        yield (
            kind,
            SETTING,
            {
                str(file.node): {
                    path: (row.value, Line(file.source, row.line))
                    for path, row in file.values.items()
                    if not path.endswith(OWN_SETTINGS)
                }
                for file in files
            },
        )
    yield "package", PACKAGE, {node: read_versions(store, node, at) for node in nodes}
    for account in ("user", "group"):
        ids = {node: read_account_ids(store, node, account) for node in nodes}
        yield account, ACCOUNT, {node: {name: (str(n), None) for name, n in own.items()} for node, own in ids.items()}


def _compare_values(kind: str, points: float, values: Mapping[str, Values], relations: Relations) -> Iterator[Lead]:
    """Yield the names whose values differ; that a node has none counts only if its list is about as long."""
    known = {node: own for node, own in values.items() if own}
    longest = max(map(len, known.values()), default=0)
    differing = []
    for name in sorted({name for own in known.values() for name in own}):
        listed = {node: own.get(name) for node, own in known.items() if name in own or 4 * len(own) >= 3 * longest}
        if len({value and value[0] for value in listed.values()}) > 1:
            differing.append((name, listed))
    for name, listed in differing:
        found = relations.find(f"{kind} {name}")
        subject = ValuesDiffer(kind, name, {node: value and value[0] for node, value in listed.items()})
        proofs = {value[0]: value[1] for value in reversed(listed.values()) if value and value[1]}
        score = points + rate_relations(found) + PER_MANY * (len(differing) > MANY)
        if kind in SETTING_FILES:
            score += rate_consequence(name)
        first, *others = (*proofs.values(), None)
        lines = (first, *filter(None, others)) if first and kind in SETTING_FILES else ()
        yield Lead(subject, score, proof=None if lines else first, lines=lines, relations=found, sort=kind)


def rate_consequence(path: str) -> float:
    """Return the points for what follows if a setting of corosync.conf or cluster.conf differs between the nodes."""
    for entry in packaged.table(__package__, "consequences.toml")["setting"]:
        if re.search(entry["path"], path):
            return float(entry["points"])
    return 0.0


# ---------------------------------------------------------------------- the previous boot


def list_boot_differences(store: Store, focus: Focus, relations: Relations) -> Iterator[Lead]:
    """Yield the lines with other addresses than in the last good startup, and the units that a boot changed."""
    for pair in [*_pair_startups(store, focus)][:MAX_NODES]:
        for new in compare_addresses(*(_read_startup(store, startup) for startup in pair)):
            found = relations.find(f"{new.line.program} {new.line.message}")
            yield Lead(
                new, OTHER_ADDRESS + rate_relations(found), new.line.ts, new.line.node, new.line.proof, (), found
            )
    for node in sorted(focus.nodes)[:MAX_NODES]:
        boots = [boot for boot in list_boot_spans(store, node) if boot.is_exact and boot.began <= focus.last_symptom]
        if len(boots) > 1:
            added, missing = compare_boots(store, node, *boots[-2:])
            if changes := [*added.values(), *missing.values()]:
                best = max(changes, key=lambda change: rate_relations(relations.find(change.name)))
                found, subject = relations.find(best.name), BootDiffers(tuple(added), tuple(missing))
                yield Lead(subject, OTHER_UNITS + rate_relations(found), boots[-1].began, node, best.proof, (), found)


def compare_boots(store: Store, node: str, earlier: BootSpan, later: BootSpan) -> tuple[StartedUnits, StartedUnits]:
    """Return the units that only the later boot started, and those that only the earlier boot started.

    If only one of the boots logged its final target, the log of the other has a gap, so it may have started any unit.
    """
    before, last = (_map_started(store, node, boot) for boot in (earlier, later))
    added = {name: last[name] for name in sorted(last.keys() - before.keys())}
    missing = {name: before[name] for name in sorted(before.keys() - last.keys())}
    is_earlier_whole, is_later_whole = (_has_final_target(store, node, boot) for boot in (earlier, later))
    if is_earlier_whole and not is_later_whole:
        return added, {}
    if is_later_whole and not is_earlier_whole:
        return {}, missing
    return added, missing


def _has_final_target(store: Store, node: str, boot: BootSpan) -> bool:
    return _index_final_targets(store).has(node, boot.began, boot.ended + ROUNDING_S)


def _map_started(store: Store, node: str, boot: BootSpan) -> StartedUnits:
    changes = read_unit_changes(store, node, boot.began, boot.ended, with_mounts=True)
    started = (change for change in changes if change.action in ("started", "finished") and not change.is_base_system)
    return {change.name: change for change in started if not change.name.startswith(("session-", "user", "Session "))}


def compare_addresses(lines: Iterable[LogLine], earlier: Iterable[LogLine]) -> Iterator[NewLine]:
    """Yield the lines with other addresses than the same message had earlier, where it always had the same ones."""
    old: dict[int, set[tuple[str, ...]]] = {}
    for line in earlier:
        if addresses := tuple(ADDRESS.findall(line.message)):
            old.setdefault(shape_of(line.message), set()).add(addresses)
    for line in lines:
        if addresses := tuple(ADDRESS.findall(line.message)):
            known = old.pop(shape_of(line.message), set())
            if len(known) == 1 and addresses not in known and not is_kind(line.program, "bystanders"):
                yield NewLine(line, old_addresses=known.pop())


def _pair_startups(store: Store, focus: Focus) -> Iterator[tuple[Row, Row]]:
    """Yield the first startup of each node around a moment, with its last complete one before them."""
    startups = [row for row in store.table("sequence") if row.kind == "startup" and row.began is not None]
    latest: dict[str, Row] = {}
    seen: set[str] = set()
    for row in sorted(startups, key=lambda row: row.began):
        is_near = any(since <= row.began <= until for since, until in focus.windows)
        if is_near and row.node in latest and row.node not in seen:
            seen.add(row.node)
            yield row, latest[row.node]
        elif row.outcome == "complete":
            latest[row.node] = row


def _read_startup(store: Store, startup: Row) -> list[LogLine]:
    """Return the first lines of a startup that may have an address, with those of Corosync's own log."""
    span = startup.began, startup.began + SETTINGS_LOGGED_S
    return read_lines(store, startup.node, *span, limit=MAX_LINES, skipped_formats=("pacemaker",), having=ADDRESS_PART)
