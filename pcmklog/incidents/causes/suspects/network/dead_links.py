"""Why did no second link carry on?  One that was down already is the cause, and the fall of the last the trigger."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice

from pcmklog.common.times import keep_dated_events
from pcmklog.common.windows import COMMAND_EFFECT_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.causes.suspects.changes import list_network_changes
from pcmklog.incidents.causes.undo.effects import invert_link_down
from pcmklog.incidents.causes.undo.guard import make_undo
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.model import Event
from pcmklog.state.history.change import Change
from pcmklog.state.membership.link_losses import find_link_loss
from pcmklog.state.membership.links import DOWN, DeadLink, list_dead_links

MAX_FALLS = 40  # that are looked at in one incident


def list_dead_link(case: Case) -> Iterator[Suspect]:
    """Yield the link that was down when the last one fell and the token was lost, while both ends went on logging."""
    store = case.store
    ids = {proof for one in case.findings for proof in one.evidence if isinstance(proof, int)}
    events = keep_dated_events(store.known(ids).values())
    timeouts = [one.ts for one in events if one.kind == "totem.token_lost"]
    falls = sorted((one for one in events if one.kind == DOWN), key=lambda one: one.ts)
    near = (one for one in falls if any(abs(at - one.ts) <= COMMAND_EFFECT_S for at in timeouts))
    found = [(fall, dead) for fall in islice(near, MAX_FALLS) for dead in list_dead_links(store, fall)]
    loss = find_link_loss(store, [found[0][0].id]) if found else None
    if loss and not loss.is_explained and loss.are_both_alive:
        fall, first = found[0]
        yield _suspect_link(case, fall, [dead for _, dead in found if dead.link == first.link])


def _suspect_link(case: Case, fall: Event, outages: Sequence[DeadLink]) -> Suspect:
    """Return the claims on one link, which may have been down between several pairs of nodes."""
    first = min(outages, key=lambda one: one.since)
    node = min(frozenset.intersection(*(one.nodes for one in outages)) or first.nodes)
    outages = [one for one in outages if node in one.nodes]
    loss = None if first.was_never_up else find_link_loss(case.store, [first.event])
    changes = list_network_changes(case.store, loss) if loss else []
    claim = conclude(
        "LinkWasDown",
        cite("inferred", first.event, first.since),
        link=first.link,
        end=node,
        peers=tuple(sorted({name for one in outages for name in one.nodes} - {node})),
        last_link=fall.fields.get("link", ""),
        was_never_up=first.was_never_up,
    )
    finding = next((one for one in case.findings if first.event in one.evidence and not first.was_never_up), None)
    earlier = (cite_activity(one.activity, "before", "inferred") for one in changes[:1])
    remedy = _choose_remedy(first.link, node, outages, changes)
    return Suspect(PROVEN, [replace(claim, finding=finding), *earlier], [remedy])


def _choose_remedy(link: str, end: str, outages: Sequence[DeadLink], effects: Sequence[Change]) -> Remedy:
    values = {"link": link, "node": end}
    if all(one.back is not None for one in outages):
        return make_remedy("check-links-first", "link", values)
    if [effect.kind for effect in effects] == ["link-down"] and (node := effects[0].node):
        values |= {"node": node, "place": node, "interface": effects[0].target}
        undo, check = (
            make_undo(invert_link_down(effects[0]), "link", values),
            make_remedy("check-link-up", "link", values),
        )
        return replace(check, step=f"{undo.step}\n{check.step}")
    return make_remedy("restore-link", "link", values)
