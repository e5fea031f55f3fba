"""The values for the placeholders of commands, from the evidence of a finding and from the configuration.

An argument has a type: a pattern that its value must match, and a way to find it.  A value of another type, or one that
could mean more than a name to a shell, is not used, and the placeholder stays visible.
"""

import re
import shlex
import weakref
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import UTC, datetime
from functools import cached_property
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import CONTEXT_AFTER_S, CONTEXT_BEFORE_S
from pcmklog.ingest.time.assumptions import format_command_date
from pcmklog.ingest.time.local_time import LocalTimes, make_zone
from pcmklog.model import Event, Finding, Line
from pcmklog.parsers.resource_names import parse_operation_key
from pcmklog.parsers.software.facts import find_software
from pcmklog.rules.advice.guard import IN_CIB
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.fencing.devices import list_sbd_disks
from pcmklog.state.nodes.run_index import find_running_pacemaker
from pcmklog.state.placement.history import list_inputs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store, once
from pcmklog.words import NOBODY

NAME = r"[\w/][\w./:-]*"
PATH = r"/(?:[\w./:@+,=%~ ()'#&-]|[^\x00-\xa0])*"
TIME = r"(?:(?:\d{4}|<year>)-\d\d-\d\d|<date>) \d\d:\d\d:\d\d|\$\(date -d '[\w :-]+' '\+%F %T'\)"
SERVICE_TYPE = compile_lazily(r"^(?:service|vm):")  # rgmanager puts it before the name
INSTANCE = compile_lazily(r":\d+$")
GUEST = compile_lazily(r"(?:vm|ct):(\d+)")
LOGGED_PATH = compile_lazily(r"(?<![\w/.:-])/[\w.-]+/[\w./@+-]+")
SHARED_MEMORY = "/dev/shm"  # noqa: S108 - only named in advice
MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")  # syslog's, in any locale
MOUNTED = """
select d.value from setting i join setting d
  on d.source = i.source
  and d.path in (replace(i.path, '.id', '.param.directory'), replace(i.path, '.name', '.mountpoint'))
where i.value = ? and i.file in ('cib.xml', 'cluster.conf') and d.path <> i.path
"""
ADDRESSES = r"""
select distinct regexp_extract(a.path, 'ring(\d+)_addr$', 1) as link, a.value from setting i join setting a
  on a.source = i.source and a.path like replace(i.path, '.nodeid', '.ring%_addr')
where i.value = ? and i.file = 'corosync.conf' and i.path like 'nodelist.node[%].nodeid' order by all
"""
# The fencing device that runs an agent, if it is the only one, and the agent of a device.
CONFIGURED = """
select min({}.value) as value from setting i join setting t
  on t.source = i.source and t.path = replace(i.path, '.id', '.type')
where i.file = 'cib.xml' and i.path like 'primitive[%].id' and {}.value = ?
having count(distinct {}.value) = 1
"""
DEVICE, AGENT = CONFIGURED.format("i", "t", "i"), CONFIGURED.format("t", "i", "t")
# Who ships the agent of a resource: from the configuration, a status, or its name; most are those of resource-agents.
PROVIDER = r"""
select p.value from setting i join setting p on p.source = i.source and p.path = replace(i.path, '.id', '.provider')
  join setting t on t.source = i.source and t.path = replace(i.path, '.id', '.type')
where i.file = 'cib.xml' and i.path like 'primitive[%].id' and (i.value = $1 or t.value = $2)
union all select regexp_extract(action, '^ocf::?(\w+):', 1) from snapshot_fact
where subject = 'resource' and action like 'ocf:%' and (name = $1 or ends_with(action, ':' || $2))
"""
QNETD_HOST = "select value from setting where path = 'quorum.device.net.host' and file not like '% backup' order by all"
UNEQUAL = """
select 1 as one from setting where file not like '% backup' and (
  path like 'quorum.device.%' or path like 'cluster.quorumd.%'
  or ((path like '%.quorum_votes' or path like '%clusternode[%].votes') and value <> '1')
)
"""
"""Where members are not as many as votes."""


class EvidenceEvents:
    """The events that are the evidence of some findings, all loaded when the first is needed."""

    def __init__(self, store: Store, findings: Sequence[Finding]) -> None:
        self.store, self._findings = store, findings

    @cached_property
    def _events(self) -> Mapping[int, Event]:
        return self.store.known({proof for one in self._findings for proof in one.evidence if isinstance(proof, int)})

    def events_of(self, finding: Finding) -> list[Event]:
        """Return the events of one of the findings, the strongest proof first."""
        numbers = (proof for proof in finding.evidence if isinstance(proof, int))
        return [self._events[number] for number in numbers if number in self._events]


class Arguments:
    """Finds the values for the placeholders in the advice of one finding."""

    def __init__(self, proofs: EvidenceEvents, finding: Finding) -> None:
        self._proofs, self.store, self.finding = proofs, proofs.store, finding
        self._found: dict[str, str | None] = {}

    def get(self, name: str) -> str | None:
        """Return the value of an argument; None if it is not known.  The finding's own `extra` comes first."""
        if name not in self._found:
            kind = TYPES.get(name)
            values = [self.finding.extra[name]] if self.finding.extra.get(name) else []
            if not values and kind and kind.find:
                values = [value for value in kind.find(self) if value and (name == "node" or is_valid(name, value))]
            self._found[name] = values[0] if values else None
        return self._found[name]

    @cached_property
    def events(self) -> list[Event]:
        return self._proofs.events_of(self.finding)

    def fields(self, name: str) -> list[str]:
        """Return the values of a field in the evidence."""
        return [event.fields[name] for event in self.events if event.fields.get(name)]

    def resources(self) -> Iterator[str]:
        """Yield the resources that the finding and its evidence name, as they are written there."""
        if own := self.finding.extra.get("resource"):
            yield own
        for event in self.events:
            if name := event.fields.get("rsc") or parse_operation_key(event.fields.get("op_key", ""))[0]:
                yield name

    def _choose_time(self, seconds: float) -> float | None:
        """Return the time of the finding; what the bundle lacks is wanted from its first line to its last."""
        is_lack = self.finding.at is None and self.finding.code.startswith("LOG")
        extent = find_coverage(self.store).find_extent() if is_lack else None
        return extent[seconds > 0] if extent else self.finding.at

    def node_time(self, seconds: float) -> datetime | None:
        """Return what the clock of the finding's node showed so many seconds after the finding."""
        node, at = self.finding.node, self._choose_time(seconds)
        if at is None:
            return None
        own = (one.logged - one.ts for one in self.events if one.node == node and one.logged and one.ts)
        offsets = (row.offset_s for row in self.store.table("clock") if row.node == node and row.offset_s)
        moment = at + seconds + (ahead if (ahead := next(own, None)) is not None else next(offsets, 0.0))
        zones = _local_times(self.store).nodes
        zone = zones.get(node) or next(iter(zones.values()), None)
        if zone is None:  # its timestamps were taken as UTC
            return datetime.fromtimestamp(moment, UTC)
        return datetime.fromtimestamp(moment - zone.zone_s, make_zone(zone.zone, zone.east))

    def format_time(self, seconds: float) -> list[str]:
        """Return such a time as journalctl takes it, to the minute; a year that was guessed stays a placeholder."""
        moment = self.node_time(seconds)
        at = self._choose_time(seconds)
        return [f"{format_command_date(self.store, at, moment)} {moment:%H:%M}:00"] if moment else []


def is_valid(name: str, value: str) -> bool:
    """Return whether a value may stand for an argument in a command."""
    pattern = TYPES[name].pattern if name in TYPES else NAME
    return value.isprintable() and re.fullmatch(pattern, value, re.ASCII) is not None


def quote_argument(name: str, value: str) -> str:
    """Return a valid value as it has to stand in a command."""
    return shlex.quote(value) if name in TYPES and TYPES[name].is_quoted else value


@once
def _local_times(store: Store) -> LocalTimes:
    return LocalTimes(weakref.proxy(store))  # the cache must not keep the store alive


@once
def _has_unequal_votes(store: Store) -> bool:
    return bool(store.rows(UNEQUAL))


def _find_node(known: Arguments) -> Iterable[str | None]:
    return [known.finding.node] if known.finding.node != NOBODY else []


def _find_working_node(known: Arguments) -> Iterable[str]:
    """Find a node on which Pacemaker still runs when the logs end, and which the finding is not about."""
    affected = {known.finding.node, *known.finding.nodes}
    others = sorted(row.name for row in known.store.table("node") if row.name not in affected)
    return (name for name in others if find_running_pacemaker(known.store, name))


def _find_resource(known: Arguments) -> Iterable[str]:
    return (INSTANCE.sub("", SERVICE_TYPE.sub("", name)) for name in known.resources())


def _find_service(known: Arguments) -> Iterable[str]:
    """Find rgmanager's service, which it names after the resource that failed; `service:` is the default type."""
    names = sorted(known.resources(), key=lambda name: not SERVICE_TYPE.match(name))
    return (name.removeprefix("service:") for name in names)


def _find_service_type(known: Arguments) -> Iterable[str]:
    return ["vm" if (known.get("service") or "").startswith("vm:") else "service"]


def _find_fence_device(known: Arguments) -> Iterator[str]:
    """Find a fence device; the field `device` of a result often holds the node that did the fencing."""
    nodes = {row.name for row in known.store.table("node")} | {*known.fields("target"), *known.fields("origin")}
    for name in (*known.resources(), *known.fields("device")):
        called = any(f"device '{name}'" in event.text for event in known.events)
        if (
            called
            or known.store.cached_rows("setting", AGENT, name)
            or (name not in nodes and is_fence_device(known.store, name))
        ):
            yield name
    for agent in known.fields("agent"):
        yield from (row.value for row in known.store.rows(DEVICE, agent))


def _find_sbd_disk(known: Arguments) -> Iterator[str | None]:
    """Find the disk that the evidence names, or else the only one that its node is configured to use."""
    yield known.finding.extra.get("device")
    yield from known.fields("device")
    if len(disks := list_sbd_disks(known.store, known.finding.node)) == 1:
        yield disks[0]


def _find_agent(known: Arguments) -> Iterator[str]:
    yield from known.fields("agent")
    for name in (*known.fields("device"), *known.resources()):
        yield from (row.value for row in known.store.cached_rows("setting", AGENT, name))
        shown = (one for one in list_status_facts(known.store) if (one.subject, one.name) == ("resource", name))
        yield from (one.action.rpartition(":")[2] for one in shown if one.action.startswith("ocf:"))


def _find_provider(known: Arguments) -> Iterator[str]:
    agent = known.get("agent") or ""
    yield from (row.value for row in known.store.rows(PROVIDER, known.get("resource"), agent))
    if agent:
        yield find_software(agent).provider


def _find_mount_point(known: Arguments) -> Iterable[str]:
    return (row.value for name in _find_resource(known) for row in known.store.rows(MOUNTED, name))


def _find_peer_address(known: Arguments) -> Iterator[str]:
    """Find the address of the other node on the link that failed, or on its only link."""
    for event in known.events:
        if host := event.fields.get("host"):
            rows = known.store.rows(ADDRESSES, host)
            link = event.fields.get("link")
            yield from (row.value for row in rows if row.link == link or (link is None and len(rows) == 1))


def _find_denied_path(known: Arguments) -> Iterator[str]:
    """Find the path in the evidence; for a file of shared memory, which is gone at once, its folder."""
    for found in filter(None, (LOGGED_PATH.search(event.text) for event in known.events)):
        yield SHARED_MEMORY if found[0].startswith(f"{SHARED_MEMORY}/") else found[0].rstrip(".")


def _find_votes(known: Arguments) -> Iterable[str]:
    counts = known.fields("count")
    return counts if counts and not _has_unequal_votes(known.store) else []


def _find_script(known: Arguments) -> Iterator[str]:
    """Find the command for an entry of haresources: init scripts take no arguments, and an address is IPaddr's."""
    for resource in [*known.resources()][:1]:
        words = ["IPaddr", resource] if resource[:1].isdigit() else resource.split("::")
        if "/" not in words[0] and not any(map(str.isspace, resource)):
            own = len(words) > 1 or resource[:1].isupper()
            yield f"{'/etc/ha.d/resource.d' if own else '/etc/init.d'}/{' '.join(words)}"


def _find_syslog_times(known: Arguments) -> Iterable[str]:
    """Return how the lines of syslog around the finding begin: `Nov 22 06:5|Nov 22 07:0`."""
    moments = filter(None, map(known.node_time, (-CONTEXT_BEFORE_S, CONTEXT_AFTER_S)))
    return ["|".join(dict.fromkeys(f"{MONTHS[at.month - 1]} {at.day:2} {at:%H:%M}"[:-1] for at in moments))]


class ArgumentType(NamedTuple):
    """What the value of an argument looks like, and where to find candidates."""

    pattern: str = NAME
    find: Callable[[Arguments], Iterable[str | None]] | None = None
    is_quoted: bool = False  # for the shell, where the value needs it


TYPES: Mapping[str, ArgumentType] = {
    "node": ArgumentType(NAME, _find_node),
    "nodes": ArgumentType(rf"{NAME}(?: {NAME})*"),
    "map": ArgumentType(rf"{NAME}(?:;{NAME})*"),  # stands between single quotes
    "companions": ArgumentType(rf"{NAME}(?: {NAME})*"),
    "peer": ArgumentType(NAME, lambda known: (name for name in known.fields("node") if name != known.finding.node)),
    "working node": ArgumentType(NAME, _find_working_node),
    "resource": ArgumentType(NAME, _find_resource),
    "provider": ArgumentType(NAME, _find_provider),
    "agent": ArgumentType(NAME, _find_agent),
    "mount point": ArgumentType(PATH, _find_mount_point, is_quoted=True),
    "path": ArgumentType(PATH, is_quoted=True),
    "denied path": ArgumentType(PATH, _find_denied_path, is_quoted=True),
    "certificate": ArgumentType(PATH, is_quoted=True),
    "key file": ArgumentType(PATH, is_quoted=True),
    **dict.fromkeys(("data folder", "socket", "lock file"), ArgumentType(PATH, is_quoted=True)),
    "awaited path": ArgumentType(r"/[\w./:@+-]*"),  # stands within a command of a unit file, where nothing is quoted
    "new path": ArgumentType(PATH, is_quoted=True),
    "fence device": ArgumentType(r"\w[\w.:-]*", _find_fence_device),
    "fence agent": ArgumentType(r"fence_(?!pcmk$)\w+|external/\w[\w-]*", _find_agent),
    "sbd disk": ArgumentType(r"/dev/(?!watchdog)[\w./:-]+", _find_sbd_disk),
    # The kernel may name only the device, such as drbd0, which drbdadm does not take.
    "drbd resource": ArgumentType(r"(?!drbd\d+$)\w[\w.-]*", lambda known: [known.finding.extra.get("resource")]),
    "interface": ArgumentType(NAME, lambda known: known.fields("interface")),
    "address of the other node": ArgumentType(NAME, _find_peer_address),
    "qnetd host": ArgumentType(NAME, lambda known: (row.value for row in known.store.rows(QNETD_HOST))),
    "votes": ArgumentType(r"\d+", _find_votes),
    "name": ArgumentType(rf"(?:#(?=health))?{NAME}", is_quoted=True),
    "earlier command": ArgumentType(r"[a-z][\w-]*(?: (?:[\w./:=,@+-]+|'[\w ./:=,{}-]+'))+"),
    "chain": ArgumentType(r"\w+ \w[\w-]* \w[\w-]*"),  # of nftables, with its family and table
    "package": ArgumentType(r"[\w/][\w./:+-]*"),
    "version": ArgumentType(r"[\w/][\w./:+~-]*"),
    "seconds": ArgumentType(r"\d+"),
    "task": ArgumentType(r"[a-z_]+"),
    "pid": ArgumentType(r"\d+"),
    "service": ArgumentType(r"(?![\d.]+$)\w[\w.:-]*", _find_service),
    "service type": ArgumentType(NAME, _find_service_type),
    "service name": ArgumentType(NAME, lambda known: [SERVICE_TYPE.sub("", known.get("service") or "")]),
    "script": ArgumentType(rf"{NAME}(?: {NAME})*", _find_script),
    "guest": ArgumentType(GUEST.pattern, Arguments.resources),
    "vmid": ArgumentType(r"\d+", lambda known: [(known.get("guest") or "").partition(":")[2]]),
    "from": ArgumentType(TIME, lambda known: known.format_time(-CONTEXT_BEFORE_S)),
    "until": ArgumentType(TIME, lambda known: known.format_time(CONTEXT_AFTER_S)),
    "time": ArgumentType(r"\w{3} [\w :|]+", _find_syslog_times),
    "sed script": ArgumentType(r"\d*s\|[^|'`]+\|[^|'`]+\|g?", is_quoted=True),
    "word": ArgumentType(r'[\w ./:=,;@%#"-]+', is_quoted=True),
    "pattern": ArgumentType(r"[^'`\n]+"),  # stands between single quotes
    "files": ArgumentType(r"/[\w./*-]*(?: /[\w./*-]*)*"),
    "value": ArgumentType(r"[\w/][\w./:@%,-]*"),
    "unit": ArgumentType(r"[\w/\\][\w./:@\\-]*", is_quoted=True),  # systemd escapes a dash in a path as \x2d
}
"""Arguments by the name of their placeholder; any other takes a plain name, from the `extra` of the finding."""


def list_signs(arguments: Arguments) -> Iterator[str]:
    """Yield the kinds of the cited log lines, and then what the cited listings say."""
    yield from (f"event:{event.kind}" for event in arguments.events)
    if lines := {proof for proof in arguments.finding.evidence if isinstance(proof, Line)}:
        facts = list_status_facts(arguments.store)
        yield from (f"listed:{fact.subject}:{fact.state}" for fact in facts if fact.proof in lines)
        if not {line.source for line in lines}.isdisjoint(cib.source for cib in list_inputs(arguments.store)):
            yield IN_CIB
