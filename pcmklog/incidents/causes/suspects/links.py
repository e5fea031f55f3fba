"""Explain why a minor network fault split the cluster.

There are two explanations. Either the token timeout had been lowered, so that Corosync did not wait out a short
interruption, or the redundant link was already down when the last working link failed.
"""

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
MAX_LINK_FAILURES = 40  # that are examined in one incident


class Lowering(NamedTuple):
    """The former value of `token`, and the line that shows it; only a logged edit has a time."""

    old_ms: int
    proof: int | Line | None
    at: float | None = None


def list_lowered_token(case: Case) -> Iterator[Suspect]:
    """Yield a lowered `token` as the cause if Corosync gave up on a running node only because of the lower value.

    For example, `token` was lowered from 10000 to 1000 ms on two nodes, and the timeout is logged at 12:00:01. The
    interruption then began at 12:00:00, and the former timeout would have expired only at 12:00:10.
    """
    store = case.store
    evidence = {proof for finding in case.findings for proof in finding.evidence}
    timeout = next((event for event in store.dated_events("totem.token_lost") if event.id in evidence), None)
    files = read_files(store, "corosync.conf") if timeout else []
    if timeout is None or not files:
        return
    file = next((file for file in files if file.node == timeout.node), files[0])
    token_ms, effective_ms = parse_number(file.values.get("totem.token")), compute_token_ms(store, file.values)
    lowering = _find_lowering(store, file, token_ms, timeout.ts) if token_ms else None
    if not token_ms or lowering is None or not _is_in_force(store, lowering, timeout, effective_ms):
        return
    # The effective timeout is `token` plus an allowance for the number of nodes, which applied to the old value too.
    former_ms = effective_ms - token_ms + lowering.old_ms
    began = timeout.ts - effective_ms / 1000
    if not _would_have_survived(store, timeout, lowering, began=began, former_expiry=began + former_ms / 1000):
        return
    support = cite("inferred", lowering.proof, lowering.at)
    claim = conclude(
        "TokenLowered", support, old_ms=lowering.old_ms, new_ms=token_ms, effective_ms=effective_ms, former_ms=former_ms
    )
    values = {"old": str(lowering.old_ms), "new": str(token_ms)}
    yield Suspect(PROVEN, [claim], [make_remedy("restore-token", "token", values)])


def _would_have_survived(
    store: Store, timeout: Event, lowering: Lowering, *, began: float, former_expiry: float
) -> bool:
    """Return whether the former timeout would have outlasted an interruption that `began` at a time.

    That is so if Corosync only stalled, or if the node rejoined before `former_expiry`. A node that was fenced by then
    had no chance to rejoin, so it counts only if the timeout was lowered recently.
    """
    loss = find_link_loss(store, [timeout.id])
    has_stalled = any(began <= (stall.ts or inf) <= former_expiry for stall in store.events(*STALLS))
    if loss is None:
        return False
    was_running = has_stalled or loss.are_both_alive
    if not was_running or list_network_changes(store, loss):  # a change of the network is the better explanation
        return False
    is_back = any(began <= away.left and (away.rejoined or inf) <= former_expiry for away in read_absences(store))
    is_fenced = any(row.is_done and began <= (row.ended or inf) <= former_expiry for row in read_fencings(store))
    is_recent = lowering.at is not None and began - lowering.at <= RECENT_ACTIVITY_S
    return is_back or has_stalled or (is_fenced and is_recent)


def _find_lowering(store: Store, file: ConfigFile, token_ms: int, before: float) -> Lowering | None:
    """Return the former, higher `token`, according to a logged edit or else to a backup of the file."""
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
    """Return whether Corosync logged the new timeout or, if its version logs no value, reloaded after the edit."""
    if logged_ms := parse_int(timeout.fields.get("ms")):
        return logged_ms == effective_ms
    reloads = store.events("corosync.reload_requested")
    return any(is_between(reload.ts, lowering.at, timeout.ts) for reload in reloads)


# ---------------------------------------------------------------------- a link that was already down
# The link that was already down is the cause, and the failure of the last working link is only the trigger.


def list_dead_link(case: Case) -> Iterator[Suspect]:
    """Yield the link that was already down when the last working link failed, provided that both nodes kept running."""
    store = case.store
    ids = {proof for finding in case.findings for proof in finding.evidence if isinstance(proof, int)}
    events = keep_dated_events(store.known(ids).values())
    timeouts = [event.ts for event in events if event.kind == "totem.token_lost"]
    failures = sorted((event for event in events if event.kind == DOWN), key=lambda event: event.ts)
    near_timeout = (failure for failure in failures if any(abs(at - failure.ts) <= COMMAND_EFFECT_S for at in timeouts))
    examined = islice(near_timeout, MAX_LINK_FAILURES)
    found = [(failure, dead) for failure in examined for dead in list_dead_links(store, failure)]
    if not found:
        return
    last_failure, first_dead = found[0]
    loss = find_link_loss(store, [last_failure.id])
    # A shutdown, a stalled Corosync or a crashed node also takes links down, without any fault of the network.
    if loss and not loss.is_explained and loss.are_both_alive:
        yield _suspect_link(case, last_failure, [dead for _, dead in found if dead.link == first_dead.link])


def _suspect_link(case: Case, last_failure: Event, outages: Sequence[DeadLink]) -> Suspect:
    """Return the claims on one link, which may have been down between several pairs of nodes."""
    first = min(outages, key=lambda outage: outage.since)
    # The step is for the node that all pairs have in common, if there is such a node.
    node = min(frozenset.intersection(*(outage.nodes for outage in outages)) or first.nodes)
    outages = [outage for outage in outages if node in outage.nodes]
    loss = None if first.was_never_up else find_link_loss(case.store, [first.event])
    changes = list_network_changes(case.store, loss) if loss else []
    claim = conclude(
        "LinkWasDown",
        cite("inferred", first.event, first.since),
        link=first.link,
        end=node,
        peers=tuple(sorted({name for outage in outages for name in outage.nodes} - {node})),
        last_link=last_failure.fields.get("link", ""),
        was_never_up=first.was_never_up,
    )
    finding = next((found for found in case.findings if first.event in found.evidence and not first.was_never_up), None)
    earlier = (cite_activity(change.activity, "before", "inferred") for change in changes[:1])
    remedy = _choose_remedy(first.link, node, outages, changes)
    return Suspect(PROVEN, [replace(claim, finding=finding), *earlier], [remedy])


def _choose_remedy(link: str, end: str, outages: Sequence[DeadLink], changes: Sequence[Change]) -> Remedy:
    """Return a check if the link is up again, the undo if one command took it down, or else the general repair."""
    values = {"link": link, "node": end}
    if all(outage.back is not None for outage in outages):
        return make_remedy("check-links-first", "link", values)
    if [change.kind for change in changes] == ["link-down"] and (node := changes[0].node):
        values |= {"node": node, "place": node, "interface": changes[0].target}
        undo, check = (
            make_undo(invert_link_down(changes[0]), "link", values),
            make_remedy("check-link-up", "link", values),
        )
        return replace(check, step=f"{undo.step}\n{check.step}")
    return make_remedy("restore-link", "link", values)
