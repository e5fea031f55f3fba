"""Identify the release of each product on each node: by its own lines, package lists, or the wordings that it used.

Authors change the wording of a message from release to release, and the catalogue knows which releases have which
(`versions`).  A node whose log begins in the middle of a life names no release, yet its wordings leave only a range.
Distributions take single changes of later releases into older ones, and a node may have been upgraded under way: then
some wordings contradict the others, and the range takes in every release that as many fewer wordings speak for.
"""

from collections import defaultdict
from collections.abc import Sequence
from functools import lru_cache
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.catalog import Catalog, Template
from pcmklog.parsers import daemons
from pcmklog.store import Query, Row, Store
from pcmklog.words import Version, ranges, version_key

PRODUCTS = {"pacemaker": "pacemaker", "corosync": "corosync", "redhat-cluster": "cman"}
SUBSYSTEMS = {"pcmk": "pacemaker", "CMAN": "cman"}
"""Corosync's subsystems that belong to another product."""
# What tells a release, the weakest first: kind, product, and where in the field the release stands.
VERSION_MESSAGES = (
    ("controller.version", "pacemaker", "version", compile_lazily(r"\d+\.\d+\.\d+\S*")),
    ("corosync.engine_loaded", "pacemaker", "name", compile_lazily(r"(?<=Pacemaker Cluster Manager )\d[\w.]*")),
    ("pacemakerd.started", "pacemaker", "version", compile_lazily(r"\S+")),
    ("corosync.started", "corosync", "version", compile_lazily(r"\S+")),
    ("cman.started", "cman", "version", compile_lazily(r"\S+")),
)
WORDINGS = """
select node, template, daemon, subsystem, min(id) as event
from event where node is not null and template >= 0
group by all order by node, event
"""
KNET_LINES = "select node, min(id) as event from event where node is not null and subsystem = 'KNET' group by node"
FIRST_WITH_KNET = (3, 0, 0)  # of Corosync
PACKAGES = Query(
    requires="setting:packages",
    sql="""
select node, path as product, value, source, line from setting
where file = 'packages' and path in ('pacemaker', 'corosync', 'cman') and node is not null
order by source, line
""",
)
SHARED_PACKAGES = Query(
    requires="setting:packages",
    sql="""
select path as product, min(value) as value from setting
where file = 'packages' and path in ('pacemaker', 'corosync') and node is null
group by path having count(distinct value) = 1
""",
)


class ReleaseRange(NamedTuple):
    """Releases from `low` to `high`, None where it is open; `against` wordings of all contradict the others."""

    low: str | None
    high: str | None
    against: int


class StatedRelease(NamedTuple):
    """A release that a line or a package list states, and where."""

    value: str
    how: str
    event: int | None = None
    source: int | None = None
    line: int | None = None


def identify_releases(store: Store, catalog: Catalog) -> None:
    """Fill the table `release`, see `sql/release.sql`."""
    store.script("release")
    stated, used = _read_stated_releases(store), _read_used_wordings(store, catalog)
    ends = _find_known_ranges(catalog)
    rows: dict[str, list[object]] = defaultdict(list)
    estimates = {
        (node, product): narrow_releases(
            [ranges(versions) for versions in used.get((node, product), {})], *ends[product]
        )
        for node, product in sorted({*stated, *used})
    }
    narrowed = _narrow_by_shared_list(store, estimates)
    for (node, product), estimate in estimates.items():
        wordings = used.get((node, product), {})
        known = stated.get((node, product))
        found = estimate if known else narrowed[node, product]
        if known is None and found.low is None and found.high is None:
            continue
        row = {
            "node": node, "product": product, "exact": known and known.value, "how": known and known.how,
            "low": found.low, "high": found.high, "wordings": len(wordings), "against": found.against,
            "event": known.event if known else _find_evidence(wordings, estimate),
            "package_source": known and known.source, "package_line": known and known.line,
        }  # fmt: skip
        for column, value in row.items():
            rows[column].append(value)
    store.insert("release", rows)


def _narrow_by_shared_list(
    store: Store, estimates: dict[tuple[str, str], ReleaseRange]
) -> dict[tuple[str, str], ReleaseRange]:
    """Return the ranges, reduced to the release in a package list for all nodes if no node's wordings contradict it.

    That release remains an estimate, because `crm report` may link all nodes to one list although theirs differed.
    """
    narrowed = dict(estimates)
    for package in store.rows(SHARED_PACKAGES):
        release = version_key(package.value.partition("-")[0])[:3]
        own = {key: found for key, found in estimates.items() if key[1] == package.product}
        if release and all(_includes(found, release) for found in own.values()):
            version = _format_version(release)
            narrowed |= {key: found._replace(low=version, high=version) for key, found in own.items()}
    return narrowed


def _includes(found: ReleaseRange, release: Version) -> bool:
    is_too_old = found.low is not None and release < version_key(found.low)
    is_too_new = found.high is not None and release > version_key(found.high)
    return not (is_too_old or is_too_new)


def narrow_releases(
    wordings: Sequence[list[tuple[Version, Version]]], oldest: Version, newest: Version
) -> ReleaseRange:
    """Return the releases that have all the wordings, or nearly all of them if no release has them all.

    >>> narrow_releases([[((1, 1, 7), (1, 1, 9))], [((1, 1, 8), (2, 0, 5))]], (1, 0, 0), (3, 0, 2))
    ReleaseRange(low='1.1.8', high='1.1.9', against=0)
    """
    points = sorted({end for known in wordings for range_ in known for end in range_})
    if not points:
        return ReleaseRange(None, None, 0)
    speak = {point: sum(any(a <= point <= b for a, b in known) for known in wordings) for point in points}
    best = max(speak.values())
    against = len(wordings) - best
    kept = [point for point in points if speak[point] >= best - against]
    low, high = kept[0], kept[-1]
    return ReleaseRange(
        None if low <= oldest else _format_version(low), None if high >= newest else _format_version(high), against
    )


def format_release_range(low: str | None, high: str | None) -> str:
    """Format a range as `1.1.8-1.1.13`, `2.1.0 or later`, `1.1.7 or earlier` or `1.1.7`; empty if it is open."""
    if low and high:
        return low if low == high else f"{low}-{high}"
    return f"{low} or later" if low else f"{high} or earlier" if high else ""


def _format_version(version: Version) -> str:
    return ".".join(map(str, version))


def _read_stated_releases(store: Store) -> dict[tuple[str, str], StatedRelease]:
    """Return by node and product: the last line that tells its release, else its package."""
    found = {(row.node, row.product): StatedRelease(row.value, "package", None, row.source, row.line)
             for row in reversed(store.rows(PACKAGES))}  # fmt: skip
    for kind, product, field, release in VERSION_MESSAGES:
        for event in store.events(kind):
            match = release.search(event.fields.get(field) or "")
            if event.node and match and version_key(match[0]):
                found[event.node, product] = StatedRelease(match[0], "logged", event.id)
    return found


def _read_used_wordings(store: Store, catalog: Catalog) -> dict[tuple[str, str], dict[str, int]]:
    """Return by node and product: the `versions` of the wordings that were used, each with its first event."""
    by_id = _index_versioned_templates(catalog)
    used: dict[tuple[str, str], dict[str, int]] = defaultdict(dict)
    for row in store.rows(WORDINGS):
        template = by_id.get(row.template)
        if template is None:
            continue
        product = PRODUCTS[template.product]
        # libknet shares some wordings with the code of Corosync 2 that it replaced.
        is_of_library = row.subsystem == "KNET" and ranges(template.versions)[-1][1] < FIRST_WITH_KNET
        if product in _list_products(row) and not is_of_library:
            used[row.node, product].setdefault(template.versions, row.event)
    for row in store.rows(KNET_LINES):
        own = used[row.node, "corosync"]
        if all(ranges(versions)[0][0] < FIRST_WITH_KNET for versions in own):
            own[f"{_format_version(FIRST_WITH_KNET)}-"] = row.event
    return used


@lru_cache(2)
def _index_versioned_templates(catalog: Catalog) -> dict[int, Template]:
    return {t.id: t for t in catalog.templates if t.versions and t.product in PRODUCTS}


def _list_products(row: Row) -> tuple[str, ...]:
    """Whose wordings a line may have: by the program, and within Corosync by the subsystem; CMAN has none in MAIN."""
    if named := SUBSYSTEMS.get(row.subsystem):
        return (named,)
    family = "" if row.daemon in daemons.ON_ANY_STACK else daemons.get_family(row.daemon)
    return (family, "cman") if family == "corosync" else (family,)


@lru_cache(2)
def _find_known_ranges(catalog: Catalog) -> dict[str, tuple[Version, Version]]:
    """Return the oldest and the newest release of each product that the catalogue knows of: beyond them it is open."""
    known: dict[str, list[tuple[Version, Version]]] = {product: [] for product in PRODUCTS.values()}
    for versions, product in {(t.versions, t.product) for t in catalog.templates if t.product in PRODUCTS}:
        known[PRODUCTS[product]] += ranges(versions)
    return {product: (min(a for a, _ in all_), max(b for _, b in all_)) for product, all_ in known.items()}


def _find_evidence(wordings: dict[str, int], found: ReleaseRange) -> int | None:
    """Return the event that narrows most: one whose wording begins or ends with the range."""
    ends = [version_key(end) for end in (found.low, found.high) if end]
    return next(
        (event for versions, event in wordings.items() for pair in ranges(versions) if set(pair) & set(ends)), None
    )
