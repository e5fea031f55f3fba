"""Cluster software was updated on a node while the cluster was running.

## What it finds
A node whose Pacemaker or Corosync has another release after a restart while another node stayed up; a Pacemaker
plugin of another release than the daemons that connect to it; and an installed package whose release is not the
running one. Also Corosync or Pacemaker being stopped or restarted within five minutes of an upgrade of its package,
according to the history of the package manager or to yum's line in the system log. A supported upgrade after a
clean shutdown is a step of a rolling upgrade, and only information.

## Why it matters
A daemon that is restarted after an update runs the new release together with the old ones, and may fail. If no
upgrade was planned, an automatic update did this.

## What to do
1. [asks] Check which releases are installed, and which daemons still run a program that was replaced:
   @list-packages
   @list-replaced-binaries
2. @goal node-restarted when='If a daemon still runs a program that was replaced'
3. Exclude the cluster packages from automatic updates:
   @hold-packages
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import pairwise

from pcmklog.common.times import is_at_or_after
from pcmklog.database.near import index_by_time
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.nodes.run_index import index_messaging_runs
from pcmklog.state.nodes.upgrades import UpgradeRestart, find_upgrade_restarts
from pcmklog.state.releases.compatibility import Product, judge_releases
from pcmklog.state.releases.installed import PRODUCTS, list_pending_restarts
from pcmklog.state.sequences.model import version_key
from pcmklog.state.sequences.record import list_sequences
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock

STARTS = Query(
    requires="pacemakerd.started | corosync.started",
    sql="""
select id, ts, node, kind, fields->>'version' as version from event
where kind in ('pacemakerd.started', 'corosync.started') and ts is not null and node is not null
order by node, kind, ts, id
""",
)
PLUGINS = Query(
    requires="corosync.engine_loaded",
    sql="""
select e.id, e.node, e.ts, regexp_extract(e.text, 'Pacemaker Cluster Manager (\\d[\\w.]*)', 1) as version from event e
where e.kind = 'corosync.engine_loaded' and e.text like '%Pacemaker Cluster Manager%'
  and e.ts is not null and e.node is not null
""",
)
_plugins = index_by_time(PLUGINS)
NAMES = {"pacemakerd.started": "Pacemaker", "corosync.started": "Corosync"}


@rule("VER311", "binary-upgraded-under-running", "warning", reads=("pacemakerd.started", "corosync.started"))
def binary_upgraded_under_running(store: Store) -> Iterator[Finding]:
    """Report a release that changed between two starts, and a plugin or package that differs from the daemons'."""
    starts = store.rows(STARTS)
    restarts = find_upgrade_restarts(store)
    yield from map(_describe_restart, restarts)
    told = {restart.start.id for restart in restarts if restart.start}
    yield from (finding for finding in _changed(store, starts) if finding.evidence[0] not in told)
    yield from (replace(finding, variant="plugin") for finding in _plugin(store, starts))
    yield from _installed(store)


def _describe_restart(restart: UpgradeRestart) -> Finding:
    change, sign, start, adopted = restart
    what = "restarted" if start or adopted else "stopped"
    kept = ", but daemons from the old version kept running" if adopted else ""
    return Finding(
        change.node,
        f"The cluster on {change.node} was {what} at {clock(sign.ts)} during an upgrade ({change.text}){kept}.",
        at=min(change.ts, sign.ts or change.ts),
        until=start.ts if start and start.ts != sign.ts else None,
        evidence=tuple(dict.fromkeys((change.proof, sign.id, *(event.id for event in (start, *adopted) if event)))),
        confidence=0.8,
        variant="restart",
    )


def _changed(store: Store, starts: list[Row]) -> Iterator[Finding]:
    for before, after in pairwise(starts):
        if (before.node, before.kind) != (after.node, after.kind) or _same(before.version, after.version):
            continue
        if stayed := next(_stayed(store, before, after), None):
            yield Finding(
                after.node,
                f"{NAMES[after.kind]} on {after.node} changed from {before.version} to {after.version} "
                f"before {clock(after.ts)}, while {stayed} was running.",
                at=after.ts,
                evidence=(after.id, before.id),
                severity="info" if _is_rolling_step(store, before, after) else None,
            )


def _is_rolling_step(store: Store, before: Row, after: Row) -> bool:
    """Return whether Pacemaker was shut down between two starts, and the second is a supported upgrade."""
    product: Product = "corosync" if after.kind == "corosync.started" else "pacemaker"
    stops = store.events("pacemakerd.stopped", node=after.node)
    return (
        version_key(before.version) < version_key(after.version)
        and judge_releases(product, before.version, after.version) != "incompatible"
        and any(stop.ts is not None and before.ts <= stop.ts <= after.ts for stop in stops)
    )


def _stayed(store: Store, before: Row, after: Row) -> Iterator[str]:
    """The other nodes whose messaging layer ran from one start to the other."""
    lives = index_messaging_runs(store)
    for node in lives.nodes:
        life = lives.find_first(node, after.ts)
        if node == after.node or life is None or is_at_or_after(life.began, before.ts):
            continue
        if life.began is not None or not _was_shut_down(store, node, before.ts, after.ts):
            yield node


def _was_shut_down(store: Store, node: str, since: float, until: float) -> bool:
    """Return whether a shutdown began in a time range; a Corosync whose start is not logged may have run only later."""
    shutdowns = (one for one in list_sequences(store) if (one.node, one.kind) == (node, "shutdown"))
    return any(since < shutdown.began < until for shutdown in shutdowns)


def _plugin(store: Store, starts: list[Row]) -> Iterator[Finding]:
    """The plugin that Corosync loaded last before a pacemakerd of another release was started."""
    for start in (row for row in starts if row.kind == "pacemakerd.started"):
        loaded = _plugins(store).last(start.node, start.ts)
        if loaded is not None and not _same(loaded.version, start.version):
            yield Finding(
                start.node,
                f"pacemakerd {start.version} was started on {start.node} at {clock(start.ts)} with the plugin "
                f"of Pacemaker {loaded.version}.",
                at=start.ts,
                evidence=(start.id, loaded.id),
            )


def _installed(store: Store) -> Iterator[Finding]:
    for one in (one for product in PRODUCTS for one in list_pending_restarts(store, product)):
        yield Finding(
            one.node,
            f"{one.node} has {one.product} {one.installed} installed but has been running {one.running} "
            f"since {clock(one.startup.ts)}.",
            at=one.startup.ts,
            evidence=(one.package, one.startup.id),
            confidence=0.7,
        )


def _same(a: str | None, b: str | None) -> bool:
    """Whether the releases are equal as far as both are told."""
    one, other = version_key(a)[:3], version_key(b)[:3]
    return not one or not other or one == other
