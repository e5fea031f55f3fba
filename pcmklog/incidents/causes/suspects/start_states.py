"""Who put the node in standby, if nobody did?  Pacemaker itself, where its environment tells it to join so."""

from collections.abc import Iterator, Mapping, Sequence
from math import inf

from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.concluded import FileDiffers
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.state.config.start_states import JOINED, StandbySetting, find_forced_standby, list_standby_settings
from pcmklog.state.resources.blocked import Blockage, find_blockage, find_blockages
from pcmklog.words import listing


def list_start_states(case: Case) -> Iterator[Suspect]:
    """Yield the line and the setting behind the first such standby, and its removal from all nodes."""
    store = case.store
    if not store.has(JOINED):
        return
    forced = {
        reason.node: (event, role)
        for blockage, role in _list_blockages(case)
        for reason in blockage.roots
        if (event := find_forced_standby(store, reason, inf if blockage.until is None else blockage.until))
    }
    if not forced:
        return
    settings = list_standby_settings(store)
    node, (event, role) = min(forced.items(), key=lambda pair: pair[1][0].ts)
    support = cite("logged", event.id, event.ts, event.node)
    claims: list[AnyClaim] = [ProgramLogged(role=role, program="Pacemaker", quote=event.text, **support)]
    if setting := settings.get(node or ""):
        support = cite("logged", setting.line, None, node)
        claims.append(FileDiffers(role=role, path=setting.path, quote=setting.text, **support))
    yield Suspect(PROVEN, claims, [_remove_setting(sorted({*filter(None, forced), *settings}), settings)])


def _list_blockages(case: Case) -> Iterator[tuple[Blockage, Role | None]]:
    """Yield the times without a place in an incident; beside a failure, a closed node only made it worse."""
    for blockage in (one for one in find_blockages(case.store) if one.intent == "failure"):
        if any(
            row.resource in blockage.resources and case.incident.covers(blockage.at) for row in case.incident.outages
        ):
            yield blockage, "worse"
    yield from ((one, None) for finding in case.findings if (one := find_blockage(case.store, finding)))


def _remove_setting(nodes: Sequence[str], settings: Mapping[str, StandbySetting]) -> Remedy:
    """Return one step for all nodes: an edit if the bundle shows the same file on each, or else a search."""
    path, *others = {settings[node].path if node in settings else "" for node in nodes}
    entry = "remove-start-state" if path.startswith("/etc/") and not others else "find-start-state"
    return make_remedy(entry, "start state", {"nodes": listing(nodes), "path": path})
