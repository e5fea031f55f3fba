"""Did a fencing hit the wrong node?  A member fell as the device acted; the CIB, or the target's log, confirms it."""

from collections.abc import Collection, Iterator, Mapping
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.times import is_between, require_time
from pcmklog.common.windows import FENCING_RESULT_S, SAME_MOMENT_S
from pcmklog.database.near import load_event_times
from pcmklog.database.rows import coalesce
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case, WhoSet
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import WrongNodeFenced
from pcmklog.ingest.identity.host_keys import HostKeys, find_namesakes
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.node_losses import NodeLoss, find_node_losses
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.rules.checks.fence_devices import Device

POWER_SWITCH_S = 15.0  # that a device takes to switch, where no result is logged or it comes late
OUTLIVED_S = (10.0, 120.0)  # after its fencing, in which a line of the target without a boot shows that it ran on
HOST_MAP = "pcmk_host_map"
PLUGS = ("plug", "port")
ADDRESSES = ("ip", "ipaddr")


class Outlet(NamedTuple):
    """What a device switches for a node; `parameter` is the one that selects it."""

    agent_address: str
    plug: str
    parameter: str


class Mistake(NamedTuple):
    """The parameter of a device that leads to another node; `setting` is the part of it that does."""

    device: Device
    parameter: str
    setting: str


def list_wrong_victims(case: Case) -> Iterator[Suspect]:
    """Yield the member that went down in the moment in which another node was fenced."""
    store = case.store
    for row, victim, fell in _list_coincidences(case):
        mistake = _find_mistake(case, row, victim.node)
        has_outlived = _has_outlived(store, row)
        if not (mistake or row.is_done):
            continue
        claim = WrongNodeFenced(
            target=row.target,
            victim=victim.node,
            device=mistake.device.id if mistake else row.device or "",
            setting=mistake.setting if mistake else "",
            has_outlived=has_outlived,
            **cite("inferred", next(iter(row.events), None), fell),
        )
        origins = (WhoSet(mistake.device.parameters.ids(mistake.parameter), row.tried, None),) if mistake else ()
        ruling = PROVEN if mistake is not None or has_outlived else POSSIBLE
        yield Suspect(ruling, [claim], [_choose_remedy(case, claim, mistake)], questions=origins)
        return


def _list_coincidences(case: Case) -> Iterator[tuple[FencingRow, NodeLoss, float]]:
    """Yield each fencing with a node that fell while it ran, and that was neither missed nor to be fenced itself."""
    rows = read_fencings(case.store)
    own = [row for row in rows if case.incident.covers(row.tried) and row.outcome in ("succeeded", "no result")]
    for loss in find_node_losses(case.store) if own else ():
        fell = _date_fall(loss)
        if fell is None or not case.incident.covers(fell):
            continue
        asked = (coalesce(row.wanted, row.tried, row.ended) for row in rows if row.target == loss.node)
        gone = (one for one in read_absences(case.store) if one.node == loss.node)
        missed = (one.left if one.is_planned else one.lost for one in gone if coalesce(one.rejoined, inf) > fell)
        is_wanted = any(at and fell - FENCING_RESULT_S <= at <= fell + SAME_MOMENT_S for at in asked)
        if is_wanted or any(at and at <= fell for at in missed):
            continue
        for row in own:
            began = require_time(row.tried)
            ended = min(row.ended or inf if row.is_done else inf, began + POWER_SWITCH_S)
            if row.target != loss.node and began - SAME_MOMENT_S <= fell <= ended + SAME_MOMENT_S:
                yield row, loss, fell


def _date_fall(loss: NodeLoss) -> float | None:
    if loss.onset is None:
        return None
    return loss.onset.ts if loss.onset.basis == "seen" or loss.onset.sign == "no response" else loss.last_line


def _has_outlived(store: Store, row: FencingRow) -> bool:
    """Return whether the target of a fencing that succeeded went on logging, without a boot or a new Corosync."""
    if not row.is_done or row.ended is None:
        return False
    since, until = (row.ended + seconds for seconds in OUTLIVED_S)
    starts = store.events("kernel.booted", "system.booted", "syslog.started", "corosync.started", node=row.target)
    if any(is_between(one.ts, row.ended - POWER_SWITCH_S, until + FENCING_RESULT_S) for one in starts):
        return False
    return (load_event_times(store)[row.target].last(before=until) or -inf) >= since


# ---------------------------------------------------------------------- what the CIB says


def read_host_map(device: Device) -> dict[str, str]:
    """Return the plug of each node that pcmk_host_map of a device has."""
    from pcmklog.rules.checks.fence_devices import HOST_MAP_ENTRY  # noqa: PLC0415 - only such a coincidence needs it

    return dict(HOST_MAP_ENTRY.findall(device.parameters.text(HOST_MAP)))


def _find_outlet(device: Device, node: str) -> Outlet:
    """Return what a device switches for a node: a fixed plug overrides the map, and that the name of the node."""
    address = next(filter(device.parameters.text, ADDRESSES), "")
    place = device.parameters.text(address) if address else ""
    if fixed := next(filter(device.parameters.text, PLUGS), None):
        return Outlet(place, device.parameters.text(fixed), fixed)
    if plug := read_host_map(device).get(node):
        return Outlet(place, plug, HOST_MAP)
    is_for_one = address and device.targets is not None and len(device.targets) == 1
    return Outlet(place, "", address) if is_for_one else Outlet(place, node, "")


def select_mistake(devices: Collection[Device], used: str | None, target: str, victim: str) -> Mistake | None:
    """Return the parameter by which the device for `target` names `victim`, or switches what another does for that."""
    keys = HostKeys(find_namesakes([(target, victim)]))
    theirs = [(one, _find_outlet(one, victim)) for one in devices if one.may_fence(victim)]
    for device in (one for one in devices if one.may_fence(target) and used in (None, one.id)):
        own = _find_outlet(device, target)
        is_named = keys.shorten(victim) in map(keys.shorten, own.plug.split(","))
        is_shared = any(other[:2] == own[:2] and (one is device or own.agent_address) for one, other in theirs)
        if own.parameter == HOST_MAP and (is_named or is_shared):
            return Mistake(device, HOST_MAP, f"{target}:{own.plug} in {HOST_MAP}")
        if own.parameter and (is_named or is_shared):
            return Mistake(device, own.parameter, f"{own.parameter}={device.parameters.text(own.parameter)}")
    return None


def _find_mistake(case: Case, row: FencingRow, victim: str) -> Mistake | None:
    devices = _read_devices(case, row.tried)
    return select_mistake(devices.values(), row.device if row.device in devices else None, row.target, victim)


def _read_devices(case: Case, at: float | None) -> Mapping[str, Device]:
    from pcmklog.rules.checks.fence_devices import read_devices  # noqa: PLC0415 - only such a coincidence needs it

    cib = case.load_cib(at)
    return {name: one for name, one in read_devices(cib).items() if one.kind == "power"} if cib else {}


def _choose_remedy(case: Case, claim: WrongNodeFenced, mistake: Mistake | None) -> Remedy:
    """Return the right map if the plugs are named after the nodes; otherwise only the owner of the device knows."""
    values = {"node": claim.target, "victim": claim.victim, "fence device": claim.device, "resource": claim.device}
    if mistake is None:
        return make_remedy("check-outlets", "outlet", values)
    standing = select_mistake(_read_devices(case, None).values(), claim.device, claim.target, claim.victim)
    if standing is None:
        return make_remedy("outlet-corrected", "outlet", values)
    plugs = read_host_map(standing.device)
    if standing.parameter == HOST_MAP and set(plugs.values()) <= set(plugs):
        return make_remedy("correct-host-map", "outlet", values | {"map": ";".join(f"{one}:{one}" for one in plugs)})
    return make_remedy("correct-outlet", "outlet", values | {"name": standing.parameter})
