"""Word a refusal at a version gate as a cause, and add the action that led to the mismatch."""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.incidents.catalogue import Remedy, get_step, make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.questions import Link
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.model import Finding
from pcmklog.state.releases import actions, compatibility
from pcmklog.state.releases.gates import Refusal
from pcmklog.state.releases.installed import (
    PRODUCTS,
    ReleaseChange,
    find_release_change,
    format_releases,
    list_releases,
)
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store
from pcmklog.words import NOBODY, clock

ABOUT = "releases"  # of the remedies
SCHEMA_CAUSE = "tools-lack-schema"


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
    if gate.compares == "schema" and (restore := actions.find_cib_restore(store, refusal.event.node, at)):
        yield cite_activity(restore, "cause", "inferred")
    elif gate.cause == SCHEMA_CAUSE and (upgrade := actions.find_schema_upgrade(store, at)):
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
    if package := actions.find_package_change(store, refusal.gate.packages, at):
        yield cite_activity(package, role, "inferred")
        return
    for product in (one for one in PRODUCTS if one in refusal.gate.packages):
        changes = (find_release_change(store, row.name, at, product) for row in store.table("node"))
        recent = [one for one in changes if one and one.startup.ts and at - one.startup.ts <= actions.RELEASE_ACTION_S]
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
