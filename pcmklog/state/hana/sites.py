"""Tell from the attributes of one moment which site is the primary, and what keeps another from taking over."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from pcmklog.state.hana.attributes import GLOBAL, HOST, SITE, Reading

Kind = Literal[
    "unregistered", "waits", "two-primaries", "not-running", "not-in-sync", "stale-hook", "no-score", "hook-differs"
]  # fmt: skip
Values = Mapping[tuple[str, str, str], Reading]
"""By scope, owner and key; the newest last."""
WAITS: Mapping[str, Kind] = {
    "WAITING4REG": "unregistered", "WAITING4LPA": "waits",
    "WAITING4PRIM": "not-running", "WAITING4NODES": "not-running",
}  # fmt: skip
RUNNING, DOWN = ("2", "3", "4"), "1"  # results of landscapeHostConfiguration.py; with 0 it is not known
CLASSIC_ROLES = 6  # fields of `roles` where it begins with that result and the role in the replication
ROLE_FIELDS = {"lss": "landscape status", "srr": "replication role"}
SWITCHING = ("T", "R")  # `sra` during a takeover or a registration
SCORE_IN_SYNC = "100"  # of the master nameserver of a secondary that runs and is in sync
FIRST_TIMESTAMP = 1000  # a lower `lpt` marks a secondary


class Obstacle(NamedTuple):
    """Why a site cannot take over, with the readings that show it.  Names are empty where they are not known.

    `has_no_hook`: srHook is known to be unset.  `lead_s` is by how much the primary's `lpt` is newer than its own.
    """

    reason: Kind
    node: str
    site: str
    primary: str
    readings: tuple[Reading, ...]
    has_no_hook: bool = False
    lead_s: int | None = None


@dataclass
class Site:
    """A site with the readings of itself and its hosts, by key."""

    name: str
    hosts: list[str] = field(default_factory=list)
    readings: dict[str, list[Reading]] = field(default_factory=dict)

    def get(self, key: str) -> str:
        """Return the newest value of an attribute that is set."""
        return next((one.value for one in reversed(self.readings.get(key, ())) if one.value), "")

    def find(self, key: str, *values: str) -> tuple[Reading, ...]:
        """Return the newest reading of an attribute, or the newest with one of these values."""
        return tuple(one for one in self.readings.get(key, ()) if not values or one.value in values)[-1:]

    def find_in_all(self, key: str, *values: str) -> tuple[Reading, ...]:
        """Return a reading with one of these values, if each host has such a one."""
        own = [one for one in self.readings.get(key, ()) if one.value in values]
        return tuple(own[-1:]) if len(own) >= len(self.hosts) else ()

    @property
    def is_promoted(self) -> bool:
        return bool(self.find("clone_state", "PROMOTED")) and self.get("srr") != "S"

    @property
    def is_primary(self) -> bool:
        """Whether HANA has that role there, running or not."""
        by_others = self.is_promoted or "PRIM" in (self.get("srHook"), self.get("srPoll"))
        return self.get("srr") == "P" or (not self.get("srr") and by_others)

    @property
    def is_waiting(self) -> bool:
        return (
            bool(self.find("clone_state", "WAITING4REG", "WAITING4LPA") or self.find("registration"))
            and not self.is_promoted
        )

    @property
    def runs(self) -> bool:
        return self.get("lss") in RUNNING if self.get("lss") else self.is_promoted

    @property
    def lpt(self) -> int:
        """When it was last seen as a running primary; 0 if that is not known."""
        return int(lpt) if (lpt := self.get("lpt")).isdecimal() and int(lpt) >= FIRST_TIMESTAMP else 0


def find_obstacles(values: Values) -> Iterator[Obstacle]:
    """Yield what keeps each secondary from taking over; nothing while the agent takes over or registers."""
    primary, others = split_sites(values)
    for site in others:
        if found := _judge_role(site, primary) or _judge_replication(site, primary):
            kind, readings = found
            node = site.hosts[0] if len(site.hosts) == 1 else ""
            lead_s = primary.lpt - site.lpt if primary and primary.lpt and site.lpt else None
            has_no_hook = bool(site.find("srHook", "")) and not site.get("srHook")
            yield Obstacle(kind, node, site.name, _name_host(primary), readings, has_no_hook, lead_s)


def find_synced_pair(values: Values) -> tuple[Site, Site] | None:
    """Return a running primary and its secondary, if that is in sync and no attribute keeps it from taking over."""
    primary, others = split_sites(values)
    if primary is None or not primary.runs or next(find_obstacles(values), None):
        return None
    return next(((primary, site) for site in others if site.hosts and site.find("score", SCORE_IN_SYNC)), None)


def split_sites(values: Values) -> tuple[Site | None, list[Site]]:
    """Return the primary and the other sites of the cluster; none while the agent switches their roles."""
    sites = _group_sites(values)
    if any(site.find("sra", *SWITCHING) for site in sites):
        return None, []
    primaries = [site for site in sites if site.is_primary and not site.is_waiting]
    primary = max(primaries, key=lambda site: (site.is_promoted, site.runs, site.lpt), default=None)
    others = [site for site in sites if site is not primary and site.get("srPoll") != "DR"]
    # A third site of a multi-target replication has no host in the cluster.
    others = [site for site in others if site.hosts] or [site for site in others if site.get("srr")] or others
    others = others or [Site("")]
    for key in ("srHook", "srPoll") if len(others) == 1 else ():  # scale-out has these for its one secondary
        if not others[0].get(key) and (shared := values.get((GLOBAL, "", key))):
            others[0].readings[key] = [shared]
    return primary, others


def _name_host(site: Site | None) -> str:
    promoted = [one.owner for one in site.find("clone_state", "PROMOTED")] if site else []
    return next(iter(promoted or (site.hosts if site else ())), "")


def _group_sites(values: Values) -> list[Site]:
    """Return the sites.  A host whose site is not known is one by itself."""
    named = {owner: one.value for (scope, owner, key), one in values.items() if (scope, key) == (HOST, "site")}
    sites: dict[tuple[str, str], Site] = {}
    for (scope, owner, key), reading in values.items():
        name = owner if scope == SITE else named.get(owner, "").strip("-")
        if scope == GLOBAL:
            continue
        site = sites.setdefault((name, "" if name else owner), Site(name))
        if scope == HOST and owner not in site.hosts:
            site.hosts.append(owner)
        site.readings.setdefault(key, []).append(reading)
        if key == "roles" and len(parts := reading.value.split(":")) == CLASSIC_ROLES:
            for part, value in zip(ROLE_FIELDS, parts, strict=False):
                site.readings.setdefault(part, []).append(reading._replace(value=value, name=ROLE_FIELDS[part]))
    found = [site for site in sites.values() if site.name or _has_database(site)]
    return _join_sites(found)


def _has_database(site: Site) -> bool:
    """Return whether a host without a site is more than the majority maker of a scale-out cluster."""
    return any(map(site.get, ("srr", "srPoll", "verdict", "registration", "clone_state")))


def _join_sites(sites: list[Site]) -> list[Site]:
    """Give the only secondary site without hosts to the only secondary host without a site."""
    secondaries = [site for site in sites if not site.is_primary]
    unnamed = [site for site in secondaries if not site.name]
    empty = [site for site in secondaries if not site.hosts]
    if len(unnamed) != 1 or len(empty) != 1:
        return sites
    unnamed[0].name = empty[0].name
    for key, own in empty[0].readings.items():
        unnamed[0].readings[key] = [*own, *unnamed[0].readings.get(key, ())]
    return [site for site in sites if site is not empty[0]]


def _judge_role(site: Site, primary: Site | None) -> tuple[Kind, tuple[Reading, ...]] | None:
    """Return why a site is no running secondary."""
    if waiting := site.find("clone_state", *WAITS) or site.find("registration") * (site.get("srr") != "S"):
        return WAITS[waiting[0].value], waiting
    if primary is None or not primary.runs:
        return None
    if away := site.find_in_all("node_state", "offline", "0") or site.find_in_all("standby", "on"):
        return "not-running", away
    if site.get("srr") == "P" and primary.is_promoted:
        if site.get("lss") == DOWN:
            return "unregistered", (*site.find("srr"), *site.find("lss"))
        if site.runs and site.find("clone_state", "DEMOTED", "PROMOTED"):
            return "two-primaries", (*site.find("srr"), *site.find("lss"))
    return ("not-running", site.find("lss")) if site.get("lss") == DOWN else None


def _judge_replication(site: Site, primary: Site | None) -> tuple[Kind, tuple[Reading, ...]] | None:
    """Return why the agent does not promote a secondary.  It goes by srHook; if that is unset or SWAIT, by srPoll."""
    hook, poll = site.get("srHook"), site.get("srPoll")
    both = (*site.find("srHook", hook or "-"), *site.find("srPoll", poll or "-"))
    scores = [one for one in site.readings.get("score", ()) if one.value]
    plainest = sorted(scores, key=lambda one: one.value != "-INFINITY")[:1]
    barred = tuple(plainest) if all(one.value.startswith("-") for one in scores) else ()
    if poll == "SOK" and primary and primary.runs and (hook == "SFAIL" or (hook == "PRIM" and site.get("srr") == "S")):
        return "stale-hook", (*both, *barred)
    if hook == "SOK" and poll == "SFAIL":
        return "hook-differs", both
    if (poll if hook in ("", "SWAIT") else hook) == "SFAIL":
        return "not-in-sync", (*both, *barred)
    if excluded := site.find("verdict", "FAILED") * ("SOK" not in (hook, poll)):
        return "not-in-sync", (*excluded, *barred)
    # Without their site, the workers of a scale-out system, whose scores are negative, look like secondaries.
    is_candidate = site.name or site.get("srr") == "S"
    return ("no-score", barred) if barred and is_candidate and primary and primary.runs else None
