"""What a bundle shows of the packages that have to fit each other: their versions, and their last changes."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import MAX_CHANGE_AGE_S
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.model import Line
from pcmklog.state.host.actions.packages import Version, read_package_changes, read_versions
from pcmklog.store import Store
from pcmklog.words import listing

MAX_CHANGES = 2


def list_package_claims(store: Store, names: Sequence[str], node: str, at: float | None) -> Iterator[AnyClaim]:
    """Yield the versions that a node had, with those of the first peer that differs, and its recent upgrades."""
    until = inf if at is None else at
    if not (here := _select(store, names, node, until)):
        return
    peers = ((row.name, _select(store, [*here], row.name, until)) for row in store.table("node") if row.name != node)
    differing = ((peer, {name: one for name, one in own.items() if one.text != here[name].text}) for peer, own in peers)
    peer, there = next((one for one in differing if one[1]), ("", {}))
    values = (("node", node), ("here", _list_versions(here)), ("peer", peer), ("there", _list_versions(there)))
    proof = next(iter(here.values())).proof
    yield Concluded(
        role="cause", kind="versions-differ" if peer else "versions", values=values, **cite("logged", proof)
    )
    changes = read_package_changes(store, until - MAX_CHANGE_AGE_S, until) if at else ()
    own = sorted((one for one in changes if one.node == node and one.subject in here), key=lambda one: one.ts)
    yield from (cite_activity(one, "before", "inferred") for one in own[-MAX_CHANGES:])


def _select(store: Store, names: Sequence[str], node: str, at: float) -> dict[str, Version]:
    common = (row for row in store.settings("packages") if row.node is None)  # crm_report keeps equal lists once
    versions = {row.path: Version(row.value, Line(row.source, row.line)) for row in common}
    versions |= read_versions(store, node, at)
    return {name: versions[name] for name in names if name in versions}


def _list_versions(versions: dict[str, Version]) -> str:
    return listing(f"{name} {version.text}" for name, version in versions.items())
