"""Find the times in which SAP HANA had no secondary that could take over, and the failures of its primary."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

from pcmklog.common.times import is_at_or_after, measure_gap, unknown_first
from pcmklog.common.windows import OPERATION_S
from pcmklog.model import Line
from pcmklog.state.attributes.witnesses import CIB
from pcmklog.state.hana.attributes import (
    GLOBAL,
    HOST,
    REGISTERED,
    SITE,
    Reading,
    Update,
    is_database,
    list_resources,
    list_updates,
)
from pcmklog.state.hana.sites import SCORE_IN_SYNC, Obstacle, Site, find_obstacles, find_synced_pair
from pcmklog.state.placement.history import find_input, list_inputs, load_cib
from pcmklog.state.resources.tables import list_outages
from pcmklog.store import Store, once

TAKEOVER_FAILURE_S = 120.0  # between a failure of the primary and the agent's line about it
MAX_TAKEOVER_WAIT_S = 600.0  # a promotion that follows a failure later is not a takeover for it
MAX_CIBS = 5  # that are read for the time of a failure
TRUE = ("yes", "true", "1", "ja", "on")  # resource-agents 4.18.0: ocf_is_true


class Failure(NamedTuple):
    """A failure of the primary.  `successor` is where it was promoted next; `declined` the agent's line on why."""

    at: float | None
    node: str
    resource: str
    proof: int | None
    is_node_lost: bool = False
    successor: str | None = None
    declined: int | None = None
    wait_s: float = 0.0  # until the cluster asked for that promotion

    @property
    def is_taken_over(self) -> bool:
        """Whether another node took over, and did not have to wait for an administrator."""
        return self.successor not in (None, self.node) and self.wait_s <= MAX_TAKEOVER_WAIT_S


class Secondary(NamedTuple):
    """A `site` that can take over by its attributes, as a `tool` showed them."""

    sid: str
    primary: Site
    site: Site
    tool: str
    ts: float | None

    @property
    def candidate(self) -> str:
        """The host that would be promoted."""
        return self.site.find("score", SCORE_IN_SYNC)[0].owner


@dataclass
class Lapse:
    """A time in which a site could not take over; `until` is None if it lasts.

    `obstacle` is the last reason, and `history` has each with its begin.  `shown_by` is the tool whose output has it,
    and `is_restart` says that it began when the agent started, stopped or promoted a database.
    """

    sid: str
    since: float | None
    history: list[tuple[float | None, Obstacle]] = field(default_factory=list)
    until: float | None = None
    is_over: bool = False
    is_restart: bool = False
    is_begin_seen: bool = True
    shown_by: str = ""

    @property
    def obstacle(self) -> Obstacle:
        return self.history[-1][1]

    def find_obstacle(self, at: float | None) -> Obstacle | None:
        """Return the reason that is known to have held at a time."""
        if at is None or (self.is_over and (self.until or -inf) < at):
            return None
        return next((one for ts, one in reversed(self.history) if ts is not None and ts < at), None)


@once
def list_failures(store: Store) -> list[Failure]:
    """Return the failures of HANA primaries, from the outages and from the agent's refusals of a takeover."""
    found = [
        Failure(
            row.noticed or row.began,
            row.source,
            row.resource,
            row.began_event,
            row.cause != "failed",
            row.target,
            wait_s=(row.requested or row.began) - (row.fenced or row.noticed or row.began),
        )
        for row in list_outages(store)
        if row.role == "promoted" and row.cause in ("failed", "node lost") and is_database(store, row.resource)
    ]
    for event in store.events("hana.takeover_declined"):
        near = (n for n, one in enumerate(found) if measure_gap(one.at, event.ts) <= TAKEOVER_FAILURE_S)
        if (place := next(near, None)) is None:
            resource = (event.daemon or "").partition("(")[2].rstrip(")")
            found.append(Failure(event.ts, event.node or "", resource, event.id, declined=event.id))
        else:
            found[place] = found[place]._replace(declined=found[place].declined or event.id)
    return sorted(found, key=lambda one: unknown_first(one.at))


def list_lapses(store: Store) -> list[Lapse]:
    """Return the lapses of all HANA systems of the cluster."""
    return [lapse for sid, updates in group_updates(store).items() for lapse in follow_updates(sid, updates)]


def list_synced_secondaries(store: Store) -> Iterator[Secondary]:
    """Yield the secondary of each system on which the last word is an output that shows it in sync."""
    for sid, updates in group_updates(store).items():
        if updates and updates[-1].is_live:
            values: dict[tuple[str, str, str], Reading] = {}
            for update in updates:
                apply_update(values, update)
            if pair := find_synced_pair(values):
                yield Secondary(sid, *pair, updates[-1].tool, updates[-1].ts)


@once
def group_updates(store: Store) -> dict[str, list[Update]]:
    """Return the updates by SID; what names none counts only if there is one system."""
    times = (*(one.at for one in list_failures(store)[-MAX_CIBS:]), None) if list_resources(store) else ()
    first = [one for one in list_inputs(store) if one.is_exact][:1] if times else []  # the logs have only changes
    updates = list_updates(store, dict.fromkeys((*first, *filter(None, (find_input(store, at) for at in times)))))
    sids = sorted({one.sid for update in updates for one in update.readings} - {""}) or [""]
    return {sid: [*_select(updates, (sid, "") if len(sids) == 1 else (sid,))] for sid in sids}


def _select(updates: Sequence[Update], sids: Sequence[str]) -> Iterator[Update]:
    for update in updates:
        if own := tuple(one for one in update.readings if one.sid in sids):
            yield update._replace(readings=own)


def follow_updates(sid: str, updates: Sequence[Update]) -> list[Lapse]:
    """Return the lapses of one system; one ends when no site has an obstacle any more."""
    values: dict[tuple[str, str, str], Reading] = {}
    lapses: list[Lapse] = []
    restarted = -inf
    for update in updates:
        before = dict(values)
        apply_update(values, update)
        if not update.tool and _is_restart(update, before):
            restarted = update.ts or -inf
        last = lapses[-1] if lapses and not lapses[-1].is_over else None
        if (obstacle := next(find_obstacles(values), None)) is None:
            if last:
                last.until, last.is_over = update.ts, True
            continue
        if last is None:
            lapses.append(last := Lapse(sid, update.ts, is_begin_seen=not update.tool))
        if not last.history or update.tool or last.obstacle[:4] != obstacle[:4]:
            last.history.append((update.ts, obstacle))
        last.is_restart |= last.since is not None and abs(last.since - restarted) <= OPERATION_S
        last.shown_by = update.tool if update.is_live else last.shown_by
    return lapses


def apply_update(values: dict[tuple[str, str, str], Reading], update: Update) -> None:
    """Put the readings of an update in place of those that it outdates."""
    is_whole = update.tool == CIB or (bool(update.tool) and {one.scope for one in update.readings} >= {HOST, SITE})
    hosts = {one.owner for one in update.readings if one.scope == HOST} if update.tool else set()
    outdated = [place for place, old in values.items() if is_whole or (old.scope == HOST and old.owner in hosts)]
    for place in outdated:
        del values[place]
    for one in update.readings:
        for place in [place for place, old in values.items() if _is_outdated(old, one)]:
            del values[place]
        values[one.scope, one.owner, one.key] = one
    if is_whole:  # what shows the attributes of sites would show srHook
        first = update.readings[0]
        values.setdefault((GLOBAL, "", "srHook"), Reading(first.sid, GLOBAL, "", "srHook", "", first.proof, "srHook"))


def _is_outdated(old: Reading, new: Reading) -> bool:
    """Return whether a reading replaces another; the logs may have only some of the changes on the way to SOK."""
    if (old.scope, old.owner, old.key) == (new.scope, new.owner, new.key):
        return True
    if old.key == "registration" and old.owner == new.owner and (new.value == "PROMOTED" or new.key == REGISTERED):
        return True
    if new.value != "SOK" or not isinstance(old.proof, int):
        return False
    is_same_attribute = old.key == new.key and old.scope != new.scope
    is_over = old.key == "verdict" or old.value == "WAITING4REG"
    return is_same_attribute or is_over or (new.key == "verdict" and old.value == "SFAIL")


def _is_restart(update: Update, before: dict[tuple[str, str, str], Reading]) -> bool:
    """Return whether a logged change comes from a start, stop or promotion, or from the start of a node."""
    changed = (
        one
        for one in update.readings
        if one.value != getattr(before.get((one.scope, one.owner, one.key)), "value", None)
    )
    return any(one.key in ("clone_state", "sra") or (one.is_first and one.scope == HOST) for one in changed)


def find_restart_preference(store: Store, failure: Failure) -> tuple[int | Line, str] | None:
    """Return the proof and the value of PREFER_SITE_TAKEOVER, if it kept a failed primary on its node."""
    if failure.is_node_lost or failure.declined or failure.at is None or failure.successor not in (None, failure.node):
        return None
    source = find_input(store, failure.at) or find_input(store)
    cib = load_cib(store, source.source) if source else None
    if source and cib and (resource := cib.resources.get(failure.resource)):
        own = resource.parameters.get("PREFER_SITE_TAKEOVER")
        is_preferred = own is not None and own.value.lower() in TRUE
        return None if is_preferred else (Line(source.source, (own or resource).line), own.value if own else "")
    said = store.events("hana.restart_preferred", node=failure.node)
    return next(((event.id, "false") for event in said if is_at_or_after(event.ts, failure.at)), None)
