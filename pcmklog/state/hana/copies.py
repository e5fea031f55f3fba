"""What the attributes of SAP HANA show of the copy on each host, as the signs that all databases have."""

from collections.abc import Iterator, Mapping
from math import inf
from typing import TYPE_CHECKING

from pcmklog.state.attributes.refusals import list_permitted_writes, list_refused_writes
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
    """Yield each change of the state of a secondary, and what a hook could not record.

    After a failed write the hook returns success, and the CIB keeps SOK (SAPHanaSR 0.162.5: srHook/SAPHanaSR.py).
    """
    systems = group_updates(store)
    updates = systems.get(database.parameters.text("SID").lower()) or systems.get("", [])
    values: dict[tuple[str, str, str], Reading] = {}
    last: dict[str, Shown] = {}
    calls = {wanted.proof for wanted, _ in list_permitted_writes(store)}
    unrecorded: set[str] = set()  # the hosts for which the hook reported a failure that nobody has read back
    for update in updates:
        apply_update(values, update)
        is_report = not (update.tool or update.is_read) and any(one.value == "SOK" for one in update.readings)
        for sign in (*_read_moment(values, update), *_read_primary(values, update, last)) if update.ts else ():
            if sign.node in unrecorded and sign.shows in ("sync", "async") and not is_report:
                continue
            is_call = sign.shows == "behind" and sign.proof in calls
            (unrecorded.add if is_call else unrecorded.discard)(sign.node)
            if last.get(sign.node) != sign.shows:
                last[sign.node] = sign.shows
                yield sign
    yield from _list_refusals(store, updates)


def _read_primary(values: Values, update: Update, last: Mapping[str, Shown]) -> Iterator[CopySign]:
    """Yield that a site which was a secondary runs as the primary, although the agent has not promoted it."""
    site = split_sites(values)[0]
    if site and site.runs and not site.is_promoted and (roles := site.find("srr", "P")):
        for host in (host for host in site.hosts if host in last):
            sign = CopySign(update.ts or inf, host, "primary", roles[0].proof, f"{roles[0].name} P", is_stated=True)
            yield sign._replace(is_late=bool(update.tool))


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
