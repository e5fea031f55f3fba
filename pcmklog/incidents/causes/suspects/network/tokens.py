"""Had the token timeout been lowered?  Then that is the cause, and a short break or stall only the trigger."""

from collections.abc import Iterator
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_between
from pcmklog.common.windows import RECENT_ACTIVITY_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.causes.suspects.changes import list_network_changes
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.ingest.identity.backups import BACKUP
from pcmklog.model import Event, Line
from pcmklog.state.config.config_files import ConfigFile, parse_number, read_files
from pcmklog.state.config.token_timeout import compute_token_ms
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.host.actions.activities import read_effects
from pcmklog.state.host.commands.substitutions import parse_substitution
from pcmklog.state.membership.link_losses import STALLS, find_link_loss
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.sequences.daemon_run import parse_int
from pcmklog.store import Store

TOKEN = compile_lazily(r"\btoken: *(\d{1,6})\b")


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
