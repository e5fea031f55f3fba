"""The keys of the JSON report that describe the bundle, the cluster and its nodes."""

from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.ingest.time import dates
from pcmklog.ingest.time.assumptions import is_year_of_node_assumed
from pcmklog.model import Bundle, Section
from pcmklog.report.data.coverage import describe_releases
from pcmklog.state.host.logs.lines import find_log_span
from pcmklog.state.membership.missing_members import find_node_aliases
from pcmklog.state.membership.tenures import date_additions, date_removals
from pcmklog.state.nodes.misnamed import list_misnamed_runs
from pcmklog.state.renames import list_node_renames
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Query, Row, Store
from pcmklog.words import format_iso, format_utc_offset, natural

OPTION = {"plugin-v0": 1, "plugin-v1": 2, "cman": 3, "corosync": 4}


def describe_bundle(store: Store, bundle: Bundle) -> Section:
    """Return the key `bundle`: the inputs, their size, and the time that the logs cover."""
    total = store.one(
        "select count(*) as files, sum(bytes)::bigint as bytes, sum(lines)::bigint as lines, "
        "sum(parsed)::bigint as parsed, "
        "sum(classified)::bigint as classified, min(first_ts) as first, max(last_ts) as last from source"
    )
    assert total is not None
    return {
        "name": bundle.name,
        "kind": bundle.kind,
        "inputs": bundle.inputs,
        "files": total.files,
        "bytes": total.bytes or 0,
        "lines": total.lines or 0,
        "parsed": total.parsed or 0,
        "classified": total.classified or 0,
        "is_excerpt": is_excerpt(store),
        "span": [format_iso(end) for end in find_log_span(store, total.first, total.last)],
    }


def describe_cluster(store: Store, nodes: list[Section]) -> Section:
    """Return the key `cluster`.  It has a stack only if the nodes agree on one."""
    name = store.one(
        Query(
            "select value from setting where path in ('totem.cluster_name', 'cluster.name', 'property.cluster-name') "
            "and file not like '% backup' "
            "order by list_contains(?::varchar[], coalesce(node, '')), source, line limit 1",
            requires="setting",
        ),
        [run.node for run in list_misnamed_runs(store)],  # their files may be the sample of a package
    )
    stacks = {node["stack"] for node in nodes if node["stack"]}
    stack = stacks.pop() if len(stacks) == 1 else None
    return {
        "name": name.value if name else None,
        "stack": stack,
        "option": OPTION.get(stack or ""),
        "members": [n["name"] for n in nodes],
    }


def describe_nodes(store: Store) -> list[Section]:
    """Return the rows of the key `nodes`, with the versions, the clock and the files of each node."""
    found = []
    files = group_rows((row for row in store.sources if row.role in ("log", "config")), "node")
    clocks, zones = ({row.node: row for row in store.table(name)} for name in ("clock", "node_zone"))
    for node in sorted(store.table("node"), key=lambda row: natural(row.name)):
        clock, zone, span = clocks.get(node.name), zones.get(node.name), find_coverage(store).find_extent(node.name)
        found.append(
            {
                "name": node.name,
                "nodeid": node.nodeid,
                "addresses": list(node.addresses or []),
                "stack": node.stack,
                "plugin_ver": node.plugin_ver,
                "versions": {
                    "corosync": node.corosync,
                    "cman": node.cman,
                    "pacemaker": node.pacemaker,
                    "feature_set": node.feature_set,
                },
                "releases": describe_releases(store, node.name),
                "clock": {
                    "reference": clock.reference if clock else None,
                    "offset_s": clock.offset_s if clock and _is_known(clock) else None,
                    "drift_ppm": clock.drift_ppm if clock else None,
                    "timezone": _format_zone((zone.utc_offset if zone else 0.0) + (clock.zone_s if clock else 0.0))
                    if zone or clock
                    else None,
                    "anchors": clock.anchors if clock else 0,
                    "residual_ms": clock.residual_ms if clock else None,
                    "error_s": clock.error_s if clock else None,
                    "timezone_proof": _describe_zone_proof(store, node.name, clock),
                    "year_proof": dates.describe_year_proof(store, node.name),
                    "year_assumed": is_year_of_node_assumed(store, node.name),
                },
                "span": [*map(format_iso, span)] if span else [None, None],
                "files": sorted(row.path for row in files[node.name]),
                **_describe_tenure(store, node.name),
            }
        )
    return found


def _describe_tenure(store: Store, node: str) -> Section:
    """Return the keys that only a node has which was added, removed or renamed, or is another node's alias."""
    keys = {
        "added": format_iso(date_additions(store).get(node)),
        "removed": format_iso(date_removals(store).get(node)),
        "former_names": [rename.old for rename in list_node_renames(store) if rename.new == node],
        "is_alias": node in find_node_aliases(store),
    }
    return {key: value for key, value in keys.items() if value}


def _is_known(clock: Row) -> bool:
    """Return whether the distance between the clock and the reference clock is known."""
    return bool(clock.anchors or clock.given or clock.node == clock.reference)


def _describe_zone_proof(store: Store, node: str, clock: Row | None) -> str | None:
    """Return the evidence for a node's time zone, from events that other nodes logged too or from its own files."""
    if clock is not None and clock.zone_s:
        return f"proved by {clock.anchors} events that other nodes logged too"
    return dates.describe_zone_proof(store, node)


def _format_zone(seconds: float) -> str:
    return format_utc_offset(seconds) if seconds else "UTC"
