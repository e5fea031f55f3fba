"""The nodes ran different releases of Pacemaker.

## What it finds
Nodes that were up at the same time with different releases, according to the daemons' first lines, or to the package
lists if no startup is logged. If all nodes had the same release in the end, it was a rolling upgrade and is only
information. So are different builds of one release in the package lists.

## Why it matters
Different releases are supported only for the hours of a rolling upgrade. A node with an older feature set cannot
rejoin once the last old node has left (VER306), and releases below 1.1.11 with 2.x, or below 2.0.0 with 3.x, do not
work together at all.

## What to do
1. Compare the installed releases:
   @list-packages on=each
2. Complete the upgrade one node at a time: standby, stop, upgrade, start, end of standby. Begin with standby:
   @start-standby
3. Keep one node of the old release running until all others are upgraded.
4. From releases below 1.1.11 upgrade to 1.1.24 first, then to 2.x; 3.x accepts only nodes of 2.0.0 or later.
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.versions._mixtures import NodeValue, find_mixtures
from pcmklog.state.sequences.model import version_key
from pcmklog.store import Query, Store
from pcmklog.words import clock

SIGNS = """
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
"""
PACKAGES = Query(
    requires="setting:packages",
    sql="""
select s.node, s.value, s.source, s.line
from setting s
where s.file = 'packages' and s.path = 'pacemaker' and s.node is not null
  and s.node not in (select node from event where kind = 'pacemakerd.started' and node is not null)
order by s.node, s.source
""",
)


@rule(
    "VER305",
    "pacemaker-version-differs",
    "warning",
    reads=("pacemakerd.started", "corosync.engine_loaded"),
)
def pacemaker_version_differs(store: Store) -> Iterator[Finding]:
    """Report periods in which nodes with different Pacemaker releases were up together."""
    packages = {row.node: row for row in store.rows(PACKAGES) if version_key(row.value)}
    found = False
    for mixture in find_mixtures(_signs(store)):
        found = True
        began, until = clock(mixture.at), mixture.until
        ended = f"from {began} to {clock(until)}" if until is not None else f"since {began}"
        yield Finding(
            None,
            f"Nodes ran different releases of Pacemaker {ended}: {mixture.words()}.",
            at=mixture.at,
            until=mixture.until,
            evidence=tuple(mixture.events),
            nodes=mixture.nodes,
            severity="info" if mixture.settled else None,
        )
    releases = {row.node: _release(row.value) for row in packages.values()}
    if not found and len(set(releases.values())) > 1:
        yield Finding(
            None,
            "The nodes have different releases of Pacemaker installed: "
            f"{', '.join(f'{v} on {n}' for n, v in releases.items())}.",
            evidence=tuple(Line(row.source, row.line) for row in packages.values()),
            nodes=tuple(releases),
            confidence=0.7,
        )
    elif not found:
        yield from _builds(store)


def _builds(store: Store) -> Iterator[Finding]:
    """Yield a finding if the nodes have one release in different packages; the last of a node's list counts."""
    rows = store.settings("packages", "pacemaker")
    packages = {row.node: row for row in rows if row.node and "-" in row.value and version_key(row.value)}
    builds = {row.value for row in packages.values()}
    if len(builds) > 1 and len({*map(_release, builds)}) == 1:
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
            yield NodeValue(row.ts, row.node, _release(row.version), row.id)


def _release(version: str) -> str:
    """`1.1.7` of `1.1.7-6.el6`."""
    return ".".join(str(number) for number in version_key(version)[:3])
