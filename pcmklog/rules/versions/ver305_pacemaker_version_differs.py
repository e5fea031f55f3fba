"""The nodes ran different releases of Pacemaker.

## What it finds
Nodes that were up at the same time with different releases, according to the daemons' first lines, or to the package
lists if no startup is logged. If all nodes had the same release in the end, it was a rolling upgrade and is only
information. So are different builds of one release in the package lists. Releases that [cannot run
together](stacks.md#releases-that-run-together) are an error; a remote node is reported only then.

Also a request that a daemon did not know, because it came from a tool or a node of a later release.

## Why it matters
Different releases are supported only for the hours of a rolling upgrade. A node with an older feature set cannot
rejoin once the last old node has left (VER306).

## What to do
1. [reads] Compare the installed releases:
   @list-packages on=each
2. [interrupts] Complete the upgrade one node at a time; see `pcmklog explain work-on-node`.
3. [reads] Keep one node of the old release running until all others are upgraded, and upgrade remote nodes last.
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import islice

from pcmklog.model import Event, Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.versions._mixtures import Mixture, NodeValue, compare_listed_releases, read_mixtures
from pcmklog.state.nodes.remote_hosts import find_remote_nodes
from pcmklog.state.releases.compatibility import Request, find_request, shorten_release
from pcmklog.state.releases.gates import list_kinds, select_gates
from pcmklog.state.releases.installed import list_releases
from pcmklog.store import Query, Store
from pcmklog.words import NOBODY, clock, listing, times, version_key

UNKNOWN_REQUESTS = list_kinds(select_gates("VER305", "request"))
MAX_EVIDENCE = 6
SIGNS = Query(
    requires="pacemakerd.started | pacemakerd.stopped | corosync.engine_loaded | corosync.exited",
    sql="""
select id, ts, node, kind, daemon, coalesce(
    fields->>'version', regexp_extract(text, 'Pacemaker Cluster Manager (\\d[\\w.]*)', 1)
  ) as version
from event
where ts is not null and node is not null and (
    kind in ('pacemakerd.started', 'pacemakerd.stopped')
    or (kind = 'corosync.engine_loaded' and text like '%Pacemaker Cluster Manager%')
    or kind = 'corosync.exited'
  )
order by ts, id
""",
)


@rule(
    "VER305",
    "pacemaker-version-differs",
    "warning",
    reads=("pacemakerd.started", "corosync.engine_loaded", *UNKNOWN_REQUESTS),
)
def pacemaker_version_differs(store: Store) -> Iterator[Finding]:
    """Report periods in which nodes with different Pacemaker releases were up together, and requests of a later one."""
    mixtures = read_mixtures(store, _signs(store))
    for finding in _report_unknown_requests(store):  # those of peers are part of a rolling upgrade
        yield replace(finding, severity="info") if mixtures and finding.variant == "peer-request" else finding
    if mixtures:
        yield from map(_report_mixture, mixtures)
    elif listed := compare_listed_releases(store, "pacemaker"):
        is_incompatible = listed.fit == "incompatible"
        yield Finding(
            None,
            f"The nodes have {'incompatible' if is_incompatible else 'different'} versions of Pacemaker installed: "
            f"{listed.format_releases()}.",
            evidence=listed.evidence,
            nodes=listed.nodes,
            confidence=0.7,
            severity="error" if is_incompatible else None,
            variant="incompatible" if is_incompatible else "",
        )
    else:
        yield from _builds(store)


def _report_mixture(mixture: Mixture) -> Finding:
    is_incompatible = mixture.is_incompatible("pacemaker")
    newest = max(mixture.values, key=version_key)
    behind = [node for node in mixture.nodes if node not in mixture.values[newest]] if mixture.until is None else []
    return replace(
        mixture.report(f"Nodes ran {'incompatible' if is_incompatible else 'different'} versions of Pacemaker"),
        severity="error" if is_incompatible else "info" if mixture.settled else None,
        variant="incompatible" if is_incompatible else "unfinished" if behind else "",
        extra={"behind": listing(behind), "release": newest} if behind else {},
    )


def _report_unknown_requests(store: Store) -> Iterator[Finding]:
    """Yield a finding for each node that rejected a request that later releases know."""
    events = [*store.events(*UNKNOWN_REQUESTS)]
    groups: dict[tuple[str | None, Request], list[Event]] = {}
    for event in events:
        if request := find_request(event.fields.get("operation", "")):
            groups.setdefault((event.node, request), []).append(event)
    for (node, request), group in groups.items():
        first, again = group[0], f" ({times(len(group))})" if len(group) > 1 else ""
        dumps = (one for one in events if one.node == node and f'"{request.name}"' in one.text)
        is_from_peer = request.from_peer and _may_have_newer_peer(store, request, first.ts)
        yield Finding(
            node,
            f"Pacemaker on {node or NOBODY} did not recognise the request {request.name} at {clock(first.ts)}{again}.",
            at=first.ts,
            until=group[-1].ts if len(group) > 1 else None,
            evidence=tuple(one.id for one in (*group[:MAX_EVIDENCE], *islice(dumps, MAX_EVIDENCE))),
            severity=None if is_from_peer else "error",
            variant="peer-request" if is_from_peer else "tool-request",
            extra={"request": request.name},
        )


def _may_have_newer_peer(store: Store, request: Request, at: float | None) -> bool:
    """Return whether a cluster node can have sent a request. If all of them are too old, a tool sent it."""
    members = {row.name for row in store.table("node")} - find_remote_nodes(store)
    releases = list_releases(store, "pacemaker", at)
    too_old = {one.node for one in releases if version_key(one.release) < version_key(request.since)}
    return len(members) < 2 or not members <= too_old


def _builds(store: Store) -> Iterator[Finding]:
    """Yield a finding if the nodes have one release in different packages; the last of a node's list counts."""
    rows = store.settings("packages", "pacemaker")
    packages = {row.node: row for row in rows if row.node and "-" in row.value and version_key(row.value)}
    builds = {row.value for row in packages.values()}
    if len(builds) > 1 and len({*map(shorten_release, builds)}) == 1:
        each = ", ".join(f"{packages[node].value} on {node}" for node in sorted(packages))
        yield Finding(
            None,
            f"The nodes have different builds of Pacemaker installed: {each}.",
            evidence=tuple(Line(row.source, row.line) for row in packages.values()),
            nodes=tuple(sorted(packages)),
            severity="info",
            variant="builds",
        )


def _signs(store: Store) -> Iterator[NodeValue]:
    for row in store.rows(SIGNS):
        if row.kind in ("pacemakerd.stopped", "corosync.exited"):
            yield NodeValue(row.ts, row.node, None, row.id)
        elif version_key(row.version):
            yield NodeValue(row.ts, row.node, shorten_release(row.version), row.id)
