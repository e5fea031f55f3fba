"""Why could no device fence a node?  Go through the CIB of that time as the fencer did, and ask who set it so."""

import re
from collections.abc import Iterator

from pcmklog.common import packaged
from pcmklog.common.times import is_after
from pcmklog.incidents.catalogue import FENCE_DEVICE, Remedy, make_remedy
from pcmklog.incidents.causes.citations import cite_change
from pcmklog.incidents.causes.questions import Case, Link, WhoSet
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.ingest.identity.host_keys import HostKeys, find_namesakes
from pcmklog.rules.checks.fence_devices import Device
from pcmklog.rules.checks.fenceable import Answer, judge_fencing
from pcmklog.rules.checks.setup import Setup
from pcmklog.state.config.changes import read_changes
from pcmklog.state.config.origins import find_origin
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.nodes.away import list_nodes_away
from pcmklog.words import listing

HOST_PARAMETERS = ("pcmk_host_list", "pcmk_host_map", "pcmk_host_check")
PLUG_PARAMETERS = ("pcmk_host_map", "pcmk_host_argument", "plug", "port")


def explain_missing_device(case: Case, target: str, at: float, tried: str) -> Link | None:
    """Return the settings that left a node without a fence device; `tried` is the device that failed, if any."""
    store = case.store
    setup = Setup(store, at=at)
    answer = _judge(setup, target, at)
    if answer is None or (tried in setup.devices and answer.cause != "no power"):
        return None
    ids = _list_settings(setup, answer)
    is_dated = setup.input is not None and setup.input.is_exact and not is_after(setup.input.ts, at)
    if not is_dated and find_origin(store, ids) != find_origin(store, ids, at):  # it was set so only afterwards
        return None
    proof = next(iter(setup.locate(*ids, *answer.ids)), None)
    support = cite("inferred", proof)
    claim = conclude("NoDeviceCouldFence", support, "cause", target=target, cause=answer.cause, reason=answer.text)
    claims = (claim, *_cite_removal(setup, answer, at))
    newest = Setup(store)
    if standing := _judge(newest, target, at):
        remedy = _choose_remedy(newest, standing, target)
    else:
        remedy = make_remedy("fence-device-restored", FENCE_DEVICE, {"node": target})
    return Link(claims, (WhoSet(ids, at, None),), (remedy,))


def _lift_ban(setup: Setup, constraint: str, values: dict[str, str]) -> Remedy:
    """Return the step that removes the ban of a device, with the one that keeps another node from being fenced."""
    others = (node for node in setup.cluster_nodes if node != values["node"])
    bans = ((node, _find_ban(setup, judge_fencing(setup, node, setup.cluster_nodes))) for node in others)
    peer, mirror = next(((node, ban) for node, ban in bans if ban and ban != constraint), ("", ""))
    if not mirror:
        return make_remedy("allow-device", FENCE_DEVICE, values | {"constraint": constraint})
    return make_remedy(
        "allow-devices", FENCE_DEVICE, values | {"constraint": constraint, "peer": peer, "first": mirror}
    )


def _find_ban(setup: Setup, answer: Answer) -> str | None:
    """Return the constraint that bans the first device, if that keeps a node from being fenced."""
    devices = _list_devices(setup, answer) if (answer.outcome, answer.cause) == ("blocked", "barred") else []
    elements = filter(None, map(setup.cib.elements.get, answer.ids))
    return next((one.id for one in elements if one.get("rsc") == devices[0].id), None) if devices else None


def list_usable_devices(case: Case, target: str, at: float) -> list[Device]:
    """Return the devices that the CIB of a time allows for a node."""
    setup = Setup(case.store, at=at)
    if setup.placement is None or target not in setup.cib.nodes:
        return []
    ways = judge_fencing(setup, target, _list_members(setup, at)).ways
    return [*{one.id: one for way in ways for one in way}.values()]


def _list_members(setup: Setup, at: float) -> list[str]:
    away = {one.node for one in list_nodes_away(setup.store, at)}
    return [node for node in setup.cluster_nodes if node not in away] or setup.cluster_nodes


def _judge(setup: Setup, target: str, at: float) -> Answer | None:
    """Return what keeps the nodes that were up at a time from fencing another; None if nothing in the CIB does."""
    if setup.placement is None or target not in setup.cib.nodes:
        return None
    answer = judge_fencing(setup, target, _list_members(setup, at))
    return answer if answer.outcome == "blocked" else None


def _list_devices(setup: Setup, answer: Answer) -> list[Device]:
    return [setup.devices[name] for name in answer.ids if name in setup.devices and name in setup.cib.resources]


def _list_settings(setup: Setup, answer: Answer) -> tuple[str, ...]:
    """Return the ids of the elements that decided: constraints, levels, target roles and host lists."""
    ids = [name for name in answer.ids if name not in setup.devices]
    for device in _list_devices(setup, answer):
        if device.unused_because:
            ids += setup.cib.resources[device.id].meta.ids("target-role")
        elif answer.cause in ("unlisted", "level"):
            ids += device.parameters.ids(*HOST_PARAMETERS)
    return tuple(ids)


def _cite_removal(setup: Setup, answer: Answer, at: float) -> Iterator[AnyClaim]:
    """Yield the last change of a fence device that the CIB no longer has."""
    changes = read_changes(setup.store) if answer.cause in ("unlisted", "level") else ()
    for change in (one for one in reversed(changes) if one.by_hand and one.ts <= at):
        gone = (name for name in change.owners if name not in setup.cib.resources and name not in setup.cib.nodes)
        if any(is_fence_device(setup.store, name) for name in gone):
            yield cite_change(setup.store, change, "before", "inferred")
            return


def _choose_remedy(setup: Setup, answer: Answer, target: str) -> Remedy:
    """Return what undoes the first of the reasons; where no command does, the advice of `pcmklog check`."""
    devices = _list_devices(setup, answer)
    values = {"node": target} | ({"fence device": devices[0].id, "resource": devices[0].id} if devices else {})
    if answer.cause == "unlisted":
        hosts = list_shared_hosts(devices)
        entry = "extend-host-list" if hosts else "list-fence-target" if devices else "add-fence-device"
        misnamed = {name.partition(".")[0] for name in hosts}.intersection(setup.cluster_nodes).difference(hosts)
        missing = sorted({target, *misnamed})
        values |= {"nodes": " ".join((*hosts, *missing)), "missing": listing(missing)}
        return make_remedy(entry, FENCE_DEVICE, values)
    role = setup.cib.resources[devices[0].id].meta.get("target-role") if devices else None
    if answer.cause == "unused" and role and role.value.lower() == "stopped" and role.owner in setup.cib.resources:
        entry = "enable-device" if role.owner == devices[0].id else "enable-device-parent"
        return make_remedy(entry, FENCE_DEVICE, values | {"resource": role.owner})
    if constraint := _find_ban(setup, answer):
        return _lift_ban(setup, constraint, values)
    step = packaged.table("pcmklog.rules.checks", "checks.toml")["fence-targets"]["advice_for"][answer.cause]
    return Remedy(FENCE_DEVICE, step, values, make_remedy("enable-device", FENCE_DEVICE).prevention)


def list_shared_hosts(devices: list[Device]) -> list[str]:
    """Return the host list of the only device, if that switches several nodes by their names.

    A device for one machine, or with a fixed plug, would switch off the wrong node and report success.
    """
    if len(devices) != 1 or any(map(devices[0].parameters.text, PLUG_PARAMETERS)):
        return []
    hosts = re.findall(r"[^\s,;]+", devices[0].parameters.text("pcmk_host_list"))
    return hosts if len({*map(HostKeys(find_namesakes([hosts])).shorten, hosts)}) > 1 else []
