"""The lines that show that a node is back: its boots, the starts of its daemons, and the memberships that it joined.

Losses, fencings and absences take their ends from here; `history.py` has the history that they make.
"""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from math import inf, nextafter
from operator import attrgetter
from typing import Literal, NamedTuple

from pcmklog.common.windows import EARLY_BOOT_LINES_S, TRAILING_LINES_S
from pcmklog.database.near import TimeIndex, load_event_times
from pcmklog.database.once import once_per_bundle
from pcmklog.model import Event
from pcmklog.state.membership.members import NAMELESS, map_member_names, resolve_node_ids
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, parse_boot_duration, read_runs
from pcmklog.store import Store

Kind = Literal["boot", "corosync", "pacemaker", "joined", "reported"]
"""A node `joined` a membership of a peer; it is `reported` as a member by a line that does not say since when."""
STARTS: tuple[Kind, ...] = ("boot", "corosync", "pacemaker")
MEMBERSHIP_KINDS = (
    "totem.membership_formed", "quorum.members", "plugin.member_new", "corosync.started", "clm.members_left",
    "clm.members_joined", "clm.member", "heartbeat.node_up",
)  # fmt: skip
STATE_KINDS = ("node.state", "node.status", "rgmanager.member_state")
_get_time = attrgetter("ts")


class Sign(NamedTuple):
    """A line that shows a node; `observer` is the peer that logged it."""

    ts: float
    event: int
    kind: Kind
    observer: str | None = None
    took: float = 0.0  # of a boot: how long before this line it began
    silent_since: float = -inf  # of a boot: the last line of the node before it
    failed: float = inf  # of a boot: when Corosync refused to start, before syslog was up

    def date_boot(self, left: float) -> float:
        """Return when a node booted after it `left`; of a slow boot, only the last line may be known."""
        began = self.ts - self.took
        return began if self.took > EARLY_BOOT_LINES_S and began > left else min(self.ts, self.failed)


class Returns:
    """The signs of one node."""

    def __init__(self, signs: Iterable[Sign] = ()) -> None:
        self._signs: dict[tuple[Kind, str | None], list[Sign]] = {}
        for sign in sorted(signs, key=lambda sign: sign[:2]):
            self._signs.setdefault((sign.kind, sign.observer), []).append(sign)

    def find_first(self, kinds: Collection[Kind], since: float, until: float = inf) -> Sign | None:
        """Return the first sign of some kinds in a time range."""
        return min((own[low] for own, low, _ in self._select(kinds, since, until)), key=_get_time, default=None)

    def find_last(self, kinds: Collection[Kind], since: float, until: float) -> Sign | None:
        """Return the last sign of some kinds in a time range."""
        found = (own[high - 1] for own, _, high in self._select(kinds, since, until))
        return max(found, key=lambda sign: sign[:2], default=None)

    def find_boot(self, since: float, until: float, fenced: float | None = None) -> Sign | None:
        """Return the first boot that began by `until`, or the next one if a fencing cut that short."""
        first = self.find_first(["boot"], since)
        found = (self._find_reboot(fenced) if first and fenced and first.ts < fenced else None, first)
        return next((boot for boot in found if boot and boot.ts - boot.took <= until), None)

    def find_after_fencing(self, asked: float, fenced: float) -> Sign | None:
        """Return the first sign after a fencing; a node that boots fast is back before the result is logged."""
        since = nextafter(fenced if self._find_reboot(fenced) else asked, inf)
        signs = self.find_first([*STARTS, "joined"], since), self.find_first(["reported"], fenced + TRAILING_LINES_S)
        return min(filter(None, signs), key=_get_time, default=None)

    def find_join(self, observer: str, lost: float, event: int, *, is_reported: bool = False) -> Sign | None:
        """Return when a peer had the node again after the line about its loss, preferably by the layer that lost it."""
        kinds: tuple[Kind, Kind] = ("reported", "joined") if is_reported else ("joined", "reported")
        for kind, after in zip(kinds, (lost, lost + TRAILING_LINES_S), strict=True):
            own = self._signs.get((kind, observer), [])
            if (place := bisect_right(own, (after, event), key=lambda sign: sign[:2])) < len(own):
                return own[place]
        return None

    def _find_reboot(self, fenced: float) -> Sign | None:
        """Return the boot that ends a silence in which the node was fenced."""
        boot = self.find_first(["boot"], fenced + EARLY_BOOT_LINES_S)
        return boot if boot and boot.ts - boot.took > fenced and boot.silent_since <= fenced else None

    def _select(self, kinds: Collection[Kind], since: float, until: float) -> Iterator[tuple[list[Sign], int, int]]:
        for own in (own for (kind, _), own in self._signs.items() if kind in kinds):
            low, high = bisect_left(own, since, key=_get_time), bisect_right(own, until, key=_get_time)
            if low < high:
                yield own, low, high


@once_per_bundle
def read_returns(store: Store) -> defaultdict[str, Returns]:
    """Return the signs of each node."""
    signs: dict[str, list[Sign]] = defaultdict(list)
    known = map_member_names(store)
    for node, sign in (*_list_starts(store), *_list_joins(store, known), *_list_reports(store, known)):
        if node != sign.observer:
            signs[node].append(sign)
    return defaultdict(Returns, {node: Returns(own) for node, own in signs.items()})


def name_member(event: Event, known: dict[str, str]) -> str:
    """Return the node of a line that lists one member: by its name, its id or its address."""
    name = event.fields.get("address" if event.kind == "clm.member" else "node", "")
    return known.get(event.fields.get("nodeid", "") if name in NAMELESS else name, name)


def _list_starts(store: Store) -> Iterator[tuple[str, Sign]]:
    refusals = TimeIndex(store.events("corosync.config_error"))
    begins: dict[str, float] = {}  # of the next boot; only its last line says when it began
    for event in reversed([*store.events("kernel.booted", "system.booted", "syslog.started")]):
        if event.node and event.ts is not None:
            took = parse_boot_duration(event.fields.get("duration", ""))
            begins[event.node] = min(
                begins.get(event.node, inf), event.ts - max(took + TRAILING_LINES_S, EARLY_BOOT_LINES_S)
            )
            last = load_event_times(store)[event.node].last(before=begins[event.node])
            early = next(iter(refusals.between([event.node], event.ts - TRAILING_LINES_S, event.ts)), None)
            yield (
                event.node,
                Sign(
                    event.ts, event.id, "boot", took=took, silent_since=last or -inf, failed=early.ts if early else inf
                ),
            )
    for run in read_runs(store):
        if run.role in (MESSAGING, MCP) and run.began is not None and run.began_event is not None:
            yield run.node, Sign(run.began, run.began_event, "pacemaker" if run.role == MCP else "corosync")


def _list_joins(store: Store, known: dict[str, str]) -> Iterator[tuple[str, Sign]]:
    """Yield the members that were new to the messaging layer of a node."""
    members: dict[str, set[str]] = {}
    headings: dict[str, str] = {}  # openais lists addresses below a line that says what became of them
    for event in store.events(*MEMBERSHIP_KINDS):
        observer, new = event.node or "", set[str]()
        kind: Kind = "joined"
        if event.kind == "corosync.started":
            members[observer] = set()
        elif event.kind == "quorum.members":
            kind = "joined" if observer in members else "reported"
            now = resolve_node_ids(event.fields.get("members"), known)
            new, members[observer] = now - members.get(observer, set()), now
        elif event.kind == "totem.membership_formed":
            new = resolve_node_ids(event.fields.get("joined"), known)
        elif event.kind.startswith("clm.members_"):
            headings[observer] = event.kind
        elif event.kind != "clm.member" or headings.get(observer) == "clm.members_joined":
            new = {name_member(event, known)}
        if event.ts is not None:
            yield from ((node, Sign(event.ts, event.id, kind, observer)) for node in new)


def _list_reports(store: Store, known: dict[str, str]) -> Iterator[tuple[str, Sign]]:
    for event in store.events(*STATE_KINDS):
        if event.ts is not None and event.fields.get("state") in ("member", "UP"):
            yield name_member(event, known), Sign(event.ts, event.id, "reported", event.node or "")
