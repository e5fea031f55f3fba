"""Can the releases run together?  Look them up in the table of `state/releases`.

Where the bundle states the releases, the table decides.  Where it has only a symptom, they are one candidate among
others; `release_symptoms.toml` has the symptoms.  A refusal at a version gate is a cause even without the releases.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cache
from math import inf
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_records
from pcmklog.common.times import is_before
from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.catalogue import Remedy, get_step, make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, Suspect, link_suspect
from pcmklog.incidents.causes.questions import Case, Link, WhyFound
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role, Support, cite
from pcmklog.incidents.claims.concluded import Concluded, ReleasesDiffer, UsualReason, conclude
from pcmklog.incidents.failures.successes import list_joins
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import list_ancestors
from pcmklog.state.nodes.run_index import find_running_pacemaker
from pcmklog.state.releases import builds, compatibility
from pcmklog.state.releases.compatibility import PRODUCT_NAMES, Product
from pcmklog.state.releases.gates import (
    RELEASE_ACTION_S,
    Refusal,
    find_cib_restore,
    find_package_change,
    find_refusal,
    find_schema_upgrade,
)
from pcmklog.state.releases.installed import (
    PRODUCTS,
    Mismatch,
    ReleaseChange,
    compare_releases,
    find_release_change,
    format_releases,
    list_releases,
)
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store
from pcmklog.words import NOBODY, clock, listing, version_key

ABOUT = "releases"  # of the remedies
SCHEMA_CAUSE = "tools-lack-schema"


class Symptom(NamedTuple):
    """An entry of `release_symptoms.toml`."""

    codes: Sequence[str]
    products: Sequence[Product]
    variant: str | None = None
    suspects: Sequence[UsualReason] = ()


def judge_symptom(case: Case, question: WhyFound) -> Link | None:
    """Return the releases as the cause of a finding, or the candidates for it."""
    store, finding = case.store, question.finding
    # Repeated refusals are one finding, and that is part of the first of their incidents only.
    finding = next((one for one in list_ancestors(finding, case.by_id) if one.extra.get("feature_set")), finding)
    symptom, refusal = _find_symptom(finding), find_refusal(store, finding)
    if symptom is None and refusal is None:
        return _note_release_change(case, question)
    link = None
    if refusal and refusal.gate.compares == "request":
        link = _explain_request(store, finding, refusal)
    elif symptom and finding.variant != "pushed":  # the versions of the nodes say nothing about a pushed file
        link = _explain_dropped_schema(case) or _judge_releases(case, finding, symptom)
    if link and link.is_conclusive:
        refusal = refusal or _find_refused_feature_set(case)
    elif refusal and refusal.gate.cause:
        link = explain_refusal(store, finding, refusal)
    else:
        return link
    return add_actions(store, link, refusal) if refusal else link


def _find_refused_feature_set(case: Case) -> Refusal | None:
    """Return the refusal that followed in an incident which began with the different releases themselves."""
    refused = (finding for finding in case.findings if finding.extra.get("feature_set"))
    return next((find_refusal(case.store, finding) for finding in refused), None)


def _explain_request(store: Store, finding: Finding, refusal: Refusal) -> Link | None:
    """Return that the sender of an unknown request is newer than the daemon, if only later releases know it."""
    request = compatibility.find_request(finding.extra.get("request", ""))
    if request is None:
        return None
    releases = describe_releases(store, refusal)
    claim = conclude(
        "ReleaseTooOld",
        _cite(finding),
        "cause",
        kind="request",
        name=request.name,
        since=request.since,
        releases=releases,
    )
    return Link((claim,))


def _judge_releases(case: Case, finding: Finding, symptom: Symptom) -> Link | None:
    store = case.store
    refusal = next((one for one in (finding, *case.findings) if one.extra.get("feature_set")), None)
    at = (refusal or finding).at
    releases = {one: list_releases(store, one, None if at is None else at + ROUNDING_S) for one in symptom.products}
    mismatches = [found for product, stated in releases.items() if (found := compare_releases(product, stated))]
    if apart := next((one for one in mismatches if one.fit == "incompatible"), None):
        return Link((_claim_mismatch(apart, "cause"),), remedies=tuple(_plan_upgrade(store, apart)))
    rolling = next((one for one in mismatches if one.product == "pacemaker"), None)
    if refusal and refusal.node:
        return _explain_refusal(store, refusal, rolling)
    if unknown := next(filter(None, (_explain_schema(store, one) for one in (finding, *case.findings))), None):
        return unknown
    nodes = {row.name for row in store.table("node")}
    cleared: set[str] = {
        product for product, stated in releases.items() if len(stated) > 1 and nodes <= {one.node for one in stated}
    }
    if not _has_joined_since(case, finding):  # else the files may have been corrected before they were collected
        cleared |= {name for name, value in finding.extra.items() if value == "equal"}
    return _list_candidates(finding, symptom, cleared, rolling)


def _note_release_change(case: Case, question: WhyFound) -> Link | None:
    """Return that a node got another release, if the resource that fails to start there has not run there since."""
    store, finding = case.store, question.finding
    if finding.operation not in ("probe", "start") or finding.node is None or finding.at is None:
        return None
    change = find_release_change(store, finding.node, finding.at)
    if change is None or (since := change.startup.ts) is None or finding.at - since > RELEASE_ACTION_S:
        return None
    names = {*map(strip_instance, finding.resources)}
    runs = (run for run in list_runs(store) if run.resource in names and run.node == finding.node)
    if any(since <= run.first_seen < finding.at for run in runs):
        return None
    return Link((cite_release_change(change, "pacemaker"),))


def _explain_dropped_schema(case: Case) -> Link | None:
    """Return that nodes call the schema of their CIB unknown because their release no longer has it."""
    store = case.store
    rejections = {one.node: one for one in case.findings if one.node and one.extra.get("schema")}
    if not rejections:
        return None
    node, first = next(iter(rejections.items()))
    releases = {one.node: one.release for one in list_releases(store, "pacemaker", first.at)}
    schema = first.extra["schema"]
    if node not in releases or not compatibility.has_dropped_schema(releases[node], schema):
        return None
    # The CIB fits the schemas of the release that wrote it, and Pacemaker converts it from there.
    change = find_release_change(store, node, first.at)
    values = {"node": node, "nodes": listing(sorted(rejections)), "release": releases[node], "dropped": schema}
    if change and change.is_upgrade:
        values["new schema"] = compatibility.find_newest_schema(change.before)
    claim = Concluded(role="cause", kind="schema-dropped", values=(*values.items(),), **_cite(first))
    if all(
        any(join.at > (one.until or one.at or inf) for join in list_joins(store, name))
        for name, one in rejections.items()
    ):
        return Link((claim,), remedies=(make_remedy("schema-accepted-now", ABOUT, values),))
    older = [
        one.node
        for one in list_releases(store, "pacemaker")
        if not (one.is_remote or compatibility.has_dropped_schema(one.release, schema))
    ]
    running = [name for name in older if find_running_pacemaker(store, name)]
    entry = "schema-dropped-rolling" if running else "schema-dropped"
    if running and all(find_running_pacemaker(store, name) for name in rejections):
        entry = "schema-dropped-running"
    return Link((claim,), remedies=(make_remedy(entry, ABOUT, values | {"node": next(iter(running), node)}),))


def _has_joined_since(case: Case, finding: Finding) -> bool:
    joins = (one.at for node in case.incident.nodes for one in list_joins(case.store, node))
    return max(joins, default=-inf) > (finding.until or finding.at or inf) - ROUNDING_S


def _explain_refusal(store: Store, refusal: Finding, mismatch: Mismatch | None) -> Link:
    """Return why a node was refused for its feature set: by both releases if they are known, else by that set."""
    node, feature_set = refusal.node or "", refusal.extra["feature_set"]
    claim: AnyClaim
    if mismatch and node in {one.node for one in mismatch.behind}:
        claim = replace(_claim_mismatch(mismatch, "cause"), is_refused=True, evidence=refusal.evidence[:1])
        target = f"{mismatch.ahead[0].release}, as on {listing(one.node for one in mismatch.ahead)}"
        if (change := find_release_change(store, node, refusal.at)) and not change.is_upgrade:
            values = {"node": node, "old": change.after, "new": change.before, "releases": mismatch.format_releases()}
            claim = Concluded(role="cause", kind="downgraded-and-refused", values=(*values.items(),), **_cite(refusal))
            claim = replace(claim, evidence=(*claim.evidence, *mismatch.evidence))
        if _is_finished(store, mismatch):
            return Link((claim,), remedies=(make_remedy("upgrade-finished", ABOUT),))
    else:
        since = compatibility.find_first_release("feature_set", feature_set)
        claim = conclude("ReleaseTooOld", _cite(refusal), "cause", kind="feature_set", name=feature_set, since=since)
        target = "the release of the other nodes"
    return Link((claim,), remedies=(make_remedy("upgrade-old-node", ABOUT, {"node": node, "target": target}),))


def _explain_schema(store: Store, finding: Finding) -> Link | None:
    """Return that the node which called a schema unknown is too old for it, unless its release should know it."""
    schema, node = finding.extra.get("schema") or finding.extra.get("used schema", ""), finding.extra.get("reader")
    since = compatibility.find_first_release("schema", schema) if schema else None
    if not version_key(schema) or compatibility.is_dropped_schema(schema):
        return None
    own = next((one.release for one in list_releases(store, "pacemaker", finding.at) if one.node == node), None)
    is_too_old = version_key(own) < version_key(since) if own and since else "schema" in finding.extra
    return _explain_newer_schema(store, finding, schema, own) if is_too_old else None


def _explain_newer_schema(store: Store, finding: Finding, schema: str, own: str | None) -> Link:
    """Return why a node with the release `own` has a CIB whose schema is too new for it, with the matching fix."""
    node, since = finding.extra.get("reader"), compatibility.find_first_release("schema", schema)
    support = cite("inferred", finding.evidence[0], finding.at, node)
    claim = conclude("ReleaseTooOld", support, "cause", kind="schema", name=schema, since=since)
    values = {"node": node or "that node", "target": f"{since} or later" if since else "the release of the other nodes"}
    last = (one.release for one in list_releases(store, "pacemaker") if one.node == node)
    is_done = own and since and any(version_key(one) >= version_key(since) for one in last)
    if own and not is_done:
        if back := _explain_downgrade(store, node, own, finding):
            return replace(back, claims=(*back.claims, claim))
        if local := _explain_local_cib(store, finding, schema, own):
            return local
    return Link(
        (claim,), remedies=(make_remedy("schema-known-now" if is_done else "upgrade-for-schema", ABOUT, values),)
    )


def _explain_local_cib(store: Store, finding: Finding, schema: str, release: str) -> Link | None:
    """Return that only this node's CIB is too new, if a peer with the same release is running."""
    node = finding.node
    if node is None or node != finding.extra.get("reader"):
        return None
    rejecting = {event.node for event in store.events("cib.invalid")}
    peers = (one for one in list_releases(store, "pacemaker") if one.release == release and not one.is_remote)
    working = (one.node for one in peers if one.node not in rejecting and find_running_pacemaker(store, one.node))
    if (other := next(working, None)) is None:
        return None
    since = compatibility.find_first_release("schema", schema) or ""
    values = {"node": node, "other": other, "schema": schema, "since": since, "release": release}
    claim = Concluded(role="cause", kind="local-cib-too-new", values=(*values.items(),), **_cite(finding))
    has_joined = any(join.at > (finding.until or finding.at or inf) for join in list_joins(store, node))
    entry = "schema-accepted-now" if has_joined else "local-cib-too-new"
    return Link((claim,), remedies=(make_remedy(entry, ABOUT, values | {"nodes": node}),))


def _explain_downgrade(store: Store, node: str | None, release: str, finding: Finding) -> Link | None:
    """Return that a node had run a newer Pacemaker before it started with this release."""
    starts = (one for one in store.events("pacemakerd.started", node=node) if is_before(one.ts, finding.at))
    newer = [one for one in starts if version_key(one.fields.get("version")) > version_key(release)]
    if not (node and newer):
        return None
    values = {"node": node, "old": release, "new": newer[-1].fields["version"]}
    members = [one for one in list_releases(store, "pacemaker") if not one.is_remote]
    changes = (find_release_change(store, one.node, inf) for one in members)
    is_rollback = len(members) > 1 and all(one and not one.is_upgrade for one in changes)
    entry = "rolled-back" if is_rollback else "downgraded"
    values |= {"nodes": listing(one.node for one in members), "new schema": compatibility.find_newest_schema(release)}
    claim = Concluded(role="cause", kind=entry, values=(*values.items(),), **cite("inferred", newer[-1].id))
    if is_rollback and all(find_running_pacemaker(store, one.node) for one in members):
        entry = "schema-accepted-now"
    return Link((claim,), remedies=(make_remedy(entry, ABOUT, values),))


def _plan_upgrade(store: Store, mismatch: Mismatch) -> Iterator[Remedy]:
    """Yield the order in which to upgrade releases that cannot run together, unless that has been done."""
    if _is_finished(store, mismatch):
        yield make_remedy("upgrade-finished", ABOUT)
        return
    oldest, newest = mismatch.behind[0], mismatch.ahead[0]
    values = {
        "product": PRODUCT_NAMES[mismatch.product],
        "old": oldest.release,
        "new": newest.release,
        "behind": listing(one.node for one in mismatch.behind),
        "ahead": listing(one.node for one in mismatch.ahead),
    }
    if oldest.is_remote or newest.is_remote:
        yield make_remedy("upgrade-for-remote", ABOUT, values)
        return
    yield make_remedy("upgrade-all-at-once", ABOUT, values)
    if mismatch.product == "pacemaker":
        if via := compatibility.list_intermediate_releases(oldest.release, newest.release):
            yield make_remedy("upgrade-in-steps", "intermediate releases", values | {"via": ", then to ".join(via)})
    elif file := builds.find_file(store, oldest.node):
        transport, cipher = (file.get(f"totem.{name}", "").lower() or None for name in ("transport", "crypto_cipher"))
        features = builds.list_features(store, newest.node)
        if lost := [*compatibility.list_lost_settings(oldest.release, newest.release, transport, cipher, features)]:
            yield make_remedy("carry-over-settings", "corosync.conf", values | {"settings": listing(lost)})


def _is_finished(store: Store, mismatch: Mismatch) -> bool:
    """Return whether these nodes are all known to have the same release when the bundle ends."""
    last = {one.node: one.release for one in list_releases(store, mismatch.product) if one.node in mismatch.nodes}
    return len(last) == len(mismatch.nodes) and len({*last.values()}) == 1


def _list_candidates(finding: Finding, symptom: Symptom, cleared: set[str], rolling: Mismatch | None) -> Link | None:
    """Return what the bundle does not rule out, with the commands that decide; `rolling` releases differ, but may."""
    claims: list[AnyClaim] = [_claim_mismatch(rolling, None)] if rolling and symptom.suspects else []
    suspects = [one for one in symptom.suspects if one not in cleared and not (rolling and one == rolling.product)]
    claims += (conclude("NotRuledOut", _cite(finding), suspect=one) for one in suspects)
    tests = [test for one in suspects if (test := _load_table()["test"].get(one))]
    remedy = make_remedy("tell-suspects-apart", ABOUT)
    remedies = (
        (replace(remedy, step="\n".join((remedy.step, *tests))),) if any(test.startswith("@") for test in tests) else ()
    )
    return link_suspect(Suspect(POSSIBLE, claims, remedies)) if claims else None


def _claim_mismatch(mismatch: Mismatch, role: Role | None) -> ReleasesDiffer:
    return ReleasesDiffer(role=role, mismatch=mismatch, basis="inferred", evidence=mismatch.evidence)


def _cite(finding: Finding) -> Support:
    return cite("inferred", next(iter(finding.evidence), None), finding.at, finding.node)


def _find_symptom(finding: Finding) -> Symptom | None:
    symptoms = _load_symptoms()
    return next((one for one in symptoms if finding.code in one.codes and one.variant in (None, finding.variant)), None)


@cache
def _load_symptoms() -> list[Symptom]:
    return read_records(Symptom, _load_table(), "symptom", "release_symptoms.toml")


@cache
def _load_table() -> dict[str, Any]:
    return packaged.table("pcmklog.incidents.causes", "release_symptoms.toml")


# ---------------------------------------------------------------------- version gates
# Word a refusal at a version gate as a cause, and add the action that led to the mismatch.


def explain_refusal(store: Store, finding: Finding, refusal: Refusal) -> Link:
    """Return the cause and the fix that the catalogue has for a gate."""
    gate, event = refusal.gate, refusal.event
    node = finding.node or event.node
    values = {**refusal.values, **finding.extra, "node": node or NOBODY, "daemon": event.daemon}
    values["releases"] = describe_releases(store, refusal)
    if schema := values.get("schema"):
        values["since"] = compatibility.find_first_release("schema", schema) or ""
    support = cite("inferred", event.id, event.ts, node)
    claim = Concluded(role="cause", kind=gate.cause, values=(*values.items(),), **support)
    entry = "refused-tool-works-now" if _has_run_since(store, finding) else gate.cause
    about = finding if finding.resources else ABOUT
    remedies: tuple[Remedy, ...] = (make_remedy(entry, about, values),) if get_step(entry) else ()
    if entry == SCHEMA_CAUSE and values.get("newest"):
        remedies = (replace(remedies[0], step=f"{get_step(entry)}\n{get_step('return-to-schema')}"),)
    is_of_setting = not gate.packages  # a logged edit of that setting says more
    return Link((claim,), remedies=remedies, is_fallback=is_of_setting)


def describe_releases(store: Store, refusal: Refusal) -> str:
    """Return the versions that the nodes had at a refusal, if the bundle shows that they differed."""
    product = next((one for one in PRODUCTS if one in refusal.gate.packages), None)
    if product is None:
        return ""
    releases = list_releases(store, product, refusal.event.ts)
    if len({one.release for one in releases}) < 2:
        return ""
    return f"{compatibility.PRODUCT_NAMES[product]} {format_releases(releases)}"


def _has_run_since(store: Store, finding: Finding) -> bool:
    """Return whether the resource whose start failed has been started on that node since."""
    if finding.operation != "start" or finding.at is None:
        return False
    failed = finding.until or finding.at
    runs = (run for run in list_runs(store) if run.resource in finding.resources and run.node == finding.node)
    return any(run.first_seen > failed for run in runs)


def add_actions(store: Store, link: Link, refusal: Refusal) -> Link:
    """Return the cause of a refusal together with the logged action that made the versions differ."""
    if refusal.event.ts is None or not refusal.gate.packages:
        return link
    if any(map(_names_action, link.claims)):
        return link
    found = [*_list_cib_actions(store, refusal, refusal.event.ts)]
    found = found or [*_list_version_changes(store, refusal, refusal.event.ts)]
    return replace(link, claims=(*link.claims, *found))


def _names_action(claim: AnyClaim) -> bool:
    return isinstance(claim, Concluded) and claim.kind in ("downgraded", "downgraded-and-refused", "rolled-back")


def _list_cib_actions(store: Store, refusal: Refusal, at: float) -> Iterator[AnyClaim]:
    """Yield the restore of the CIB that a node refused, or the upgrade of the schema that its tools do not know."""
    gate = refusal.gate
    if gate.compares == "schema" and (restore := find_cib_restore(store, refusal.event.node, at)):
        yield cite_activity(restore, "cause", "inferred")
    elif gate.cause == SCHEMA_CAUSE and (upgrade := find_schema_upgrade(store, at)):
        request, command = upgrade
        if command:
            yield cite_activity(command, "cause", "inferred")
            return
        values = (("node", request.fields["node"]), ("time", clock(request.ts)))
        support = cite("logged", request.id, request.ts, request.node)
        yield Concluded(role="cause", kind="schema-upgraded", values=values, **support)


def _list_version_changes(store: Store, refusal: Refusal, at: float) -> Iterator[AnyClaim]:
    """Yield the last upgrade or downgrade of the software at a gate, from the package logs or else the startups.

    That change is part of the cause only if the bundle shows that the nodes then had different versions.
    """
    role: Role = "cause" if describe_releases(store, refusal) else "before"
    if package := find_package_change(store, refusal.gate.packages, at):
        yield cite_activity(package, role, "inferred")
        return
    for product in (one for one in PRODUCTS if one in refusal.gate.packages):
        changes = (find_release_change(store, row.name, at, product) for row in store.table("node"))
        recent = [one for one in changes if one and one.startup.ts and at - one.startup.ts <= RELEASE_ACTION_S]
        if recent:
            last = max(recent, key=lambda change: change.startup.ts or at)
            yield replace(cite_release_change(last, product), role=role)


def cite_release_change(change: ReleaseChange, product: compatibility.Product) -> Concluded:
    """Return the claim that a node has run another version since a startup."""
    startup = change.startup
    values = {
        "node": startup.node or NOBODY,
        "product": compatibility.PRODUCT_NAMES[product],
        "before": change.before,
        "after": change.after,
        "time": clock(startup.ts),
    }
    kind = "came-back-upgraded" if change.is_upgrade else "came-back-downgraded"
    support = cite("logged", startup.id, startup.ts, startup.node)
    return Concluded(role="before", kind=kind, values=(*values.items(),), **support)
