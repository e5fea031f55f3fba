"""What the attributes of SAP HANA show of the copy on each host, as the signs that all databases have."""

from __future__ import annotations

from collections.abc import Iterator
from math import inf
from typing import TYPE_CHECKING

from pcmklog.state.attributes.refusals import list_refused_writes
from pcmklog.state.hana.attributes import HOST, Reading, Update, parse_reading
from pcmklog.state.hana.sites import Obstacle, Site, Values, find_obstacles, split_sites
from pcmklog.state.hana.takeover import apply_update, group_updates
from pcmklog.state.replication.copy_sign import CopySign, Shown
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource

SYNCHRONOUS = ("sync", "syncmem")  # the values of `srmode` with which a commit waits for the secondary
FAILED = ("SFAIL", "FAILED")


def list_hana_signs(store: Store, database: Resource) -> Iterator[CopySign]:
    """Yield each change of the state of a secondary, and what a hook was not allowed to report."""
    systems = group_updates(store)
    updates = systems.get(database.parameters.text("SID").lower()) or systems.get("", [])
    values: dict[tuple[str, str, str], Reading] = {}
    last: dict[str, Shown] = {}
    for update in updates:
        apply_update(values, update)
        for sign in _read_moment(values, update) if update.ts is not None else ():
            if last.get(sign.node) != sign.shows:
                last[sign.node] = sign.shows
                yield sign
    yield from _list_refusals(store, updates)


def _read_moment(values: Values, update: Update) -> Iterator[CopySign]:
    obstacles = {one.site or one.node: one for one in find_obstacles(values)}
    for site in split_sites(values)[1]:
        obstacle = obstacles.get(site.name or next(iter(site.hosts), ""))
        shown = _judge_obstacle(obstacle) if obstacle else _judge_follower(site)
        if shown[0] and shown[1]:
            quote = ", ".join(dict.fromkeys(f"{one.name} {one.value}" for one in shown[1]))
            at, proof = update.ts or inf, shown[1][0].proof
            yield from (
                CopySign(at, host, shown[0], proof, quote, is_stated=True, is_late=bool(update.tool))
                for host in site.hosts
            )


def _judge_obstacle(obstacle: Obstacle) -> tuple[Shown | None, tuple[Reading, ...]]:
    if obstacle.reason == "two-primaries":
        return "primary", obstacle.readings
    failed = tuple(one for one in obstacle.readings if one.value in FAILED)
    return "behind", failed


def _judge_follower(site: Site) -> tuple[Shown | None, tuple[Reading, ...]]:
    """Only the hook makes HANA wait until the cluster knows of a broken replication; the poll comes later."""
    hook, mode = site.find("srHook", "SOK"), site.find("srmode", *SYNCHRONOUS)
    if hook and mode:
        return "sync", (*hook, *mode)
    return "async", hook or site.find("srPoll", "SOK")


def _list_refusals(store: Store, updates: list[Update]) -> Iterator[CopySign]:
    readings = [one for update in updates for one in update.readings]
    sites = {one.owner: one.value for one in readings if (one.scope, one.key) == (HOST, "site")}
    for wanted, command, _ in list_refused_writes(store):
        one = parse_reading(wanted.name, wanted.value, None, wanted.proof)
        if one and (one.key, one.value) == ("srHook", "SFAIL") and any(one.sid == other.sid for other in readings):
            own = sites.get(command.node or "")
            hosts = (host for host, site in sites.items() if site == one.owner or (not one.owner and site != own))
            quote = f"{wanted.name} {wanted.value}"
            yield from (CopySign(command.ts, host, "behind", wanted.proof, quote, is_refused=True) for host in hosts)
