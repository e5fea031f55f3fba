"""Compare the last boot or startup of a node with the one before it."""

from collections.abc import Iterable, Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import index_by_time
from pcmklog.incidents.comparisons.candidates import MAX_LINES, MAX_NODES, shape_of
from pcmklog.incidents.comparisons.changes.needs import Relations, rate_relations
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import BootDiffers, Lead, NewLine
from pcmklog.incidents.comparisons.objects import ADDRESS
from pcmklog.state.host.boots.boot_spans import BootSpan, list_boot_spans
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.host.logs.programs import is_kind
from pcmklog.store import Query, Row, Store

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
