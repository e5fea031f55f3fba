"""Explain why a small fault of the network split the cluster: a lowered token timeout, or a dead second link."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_between, keep_dated_events
from pcmklog.common.windows import COMMAND_EFFECT_S, RECENT_ACTIVITY_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.causes.suspects.changes import list_network_changes
from pcmklog.incidents.causes.undo.effects import invert_link_down
from pcmklog.incidents.causes.undo.guard import make_undo
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.ingest.identity.backups import BACKUP
from pcmklog.model import Event, Line
from pcmklog.state.config.cluster_windows import compute_token_ms
from pcmklog.state.config.config_files import ConfigFile, parse_number, read_files
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.history.change import Change
from pcmklog.state.host.actions.activities import read_effects
from pcmklog.state.host.commands.substitutions import parse_substitution
from pcmklog.state.membership.links import DOWN, STALLS, DeadLink, find_link_loss, list_dead_links
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.sequences.daemon_run import parse_int
from pcmklog.store import Store

TOKEN = compile_lazily(r"\btoken: *(\d{1,6})\b")
MAX_FALLS = 40  # that are looked at in one incident


class Lowering(NamedTuple):
    """The former value of `token`, and the line that shows it; only a logged edit has a time."""

    old_ms: int
    proof: int | Line | None
    at: float | None = None


def list_lowered_token(case: Case) -> Iterator[Suspect]:
    """Yield a lowered token by which a living node was lost, and was back or fenced before the former had run out."""
    store = case.store
    evidence = {proof for one in case.findings for proof in one.evidence}
    timeout = next((event for event in store.dated_events("totem.token_lost") if event.id in evidence), None)
    files = read_files(store, "corosync.conf") if timeout else []
    if timeout is None or not files:
        return
    file = next((one for one in files if one.node == timeout.node), files[0])
    token_ms, effective_ms = parse_number(file.values.get("totem.token")), compute_token_ms(store, file.values)
    lowering = _find_lowering(store, file, token_ms, timeout.ts) if token_ms else None
    if not token_ms or lowering is None or not _is_in_force(store, lowering, timeout, effective_ms):
        return
    former_ms = effective_ms - token_ms + lowering.old_ms
    began = timeout.ts - effective_ms / 1000
    deadline = began + former_ms / 1000
    loss = find_link_loss(store, [timeout.id])
    has_stalled = any(began <= (one.ts or inf) <= deadline for one in store.events(*STALLS))
    if loss is None or not (has_stalled or loss.are_both_alive) or list_network_changes(store, loss):
        return
    is_back = any(began <= one.left and (one.rejoined or inf) <= deadline for one in read_absences(store))
    is_fenced = any(one.is_done and began <= (one.ended or inf) <= deadline for one in read_fencings(store))
    is_recent = lowering.at is not None and began - lowering.at <= RECENT_ACTIVITY_S
    if not (is_back or has_stalled or (is_fenced and is_recent)):
        return
    support = cite("inferred", lowering.proof, lowering.at)
    claim = conclude(
        "TokenLowered", support, old_ms=lowering.old_ms, new_ms=token_ms, effective_ms=effective_ms, former_ms=former_ms
    )
    values = {"old": str(lowering.old_ms), "new": str(token_ms)}
    yield Suspect(PROVEN, [claim], [make_remedy("restore-token", "token", values)])


def _find_lowering(store: Store, file: ConfigFile, token_ms: int, before: float) -> Lowering | None:
    """Return the higher value that a logged edit replaced, or else that a backup of the file has."""
    for edit in reversed(read_effects(store)):
        if edit.ts < before and edit.target.endswith("/corosync.conf"):
            text = parse_substitution(edit.activity.subject)
            old, new = TOKEN.search(text.old), TOKEN.search(text.new)
            if old and new and int(old[1]) > int(new[1]) == token_ms:
                return Lowering(int(old[1]), edit.activity.proof, edit.ts)
    for row in store.settings(f"corosync.conf{BACKUP}", "totem.token"):
        if row.node == file.node and (old_ms := parse_number(row)) and old_ms > token_ms:
            return Lowering(old_ms, Line(row.source, row.line))
    return None


def _is_in_force(store: Store, lowering: Lowering, timeout: Event, effective_ms: int) -> bool:
    """Return whether Corosync logged the new timeout; for a release that logs none, whether it reloaded the edit."""
    if logged_ms := parse_int(timeout.fields.get("ms")):
        return logged_ms == effective_ms
    reloads = store.events("corosync.reload_requested")
    return any(is_between(one.ts, lowering.at, timeout.ts) for one in reloads)


# ---------------------------------------------------------------------- a link that was already down
# Why did no second link carry on?  One that was down already is the cause, and the fall of the last the trigger.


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
