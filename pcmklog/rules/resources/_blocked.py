"""Build the findings of RSC810: services that had no node to run on, or whose death went unnoticed."""

from collections.abc import Collection, Iterator, Sequence
from datetime import UTC, datetime
from math import ceil, inf
from typing import TYPE_CHECKING

from pcmklog.common.windows import LEFT_DOWN_S, MONITOR_DELAY_S, SAME_MOMENT_S
from pcmklog.model import Finding, Line
from pcmklog.parsers.cib.values import PROMOTED
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.attributes.history import find_last_change, get_time
from pcmklog.state.attributes.witnesses import Assignment
from pcmklog.state.placement.history import find_input, load_placement
from pcmklog.state.resources.blocked import DISPLACED, Blockage, list_left_stopped, was_lost
from pcmklog.state.resources.cluster_stops import DEFAULTS, VARIANT, ClusterSetting, ClusterStop, find_set_id
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.outside.units import UnitDeath, find_unmanaged_deaths
from pcmklog.state.resources.outside.unnoticed_deaths import find_unnoticed_deaths, list_abandoned_units
from pcmklog.state.resources.stranded import Obstacle, Stranding, Trigger
from pcmklog.store import Row, Store
from pcmklog.words import clock, list_first, listing

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Reason

NAMED = 4
MAX_ROOTS = 3  # in a title, and steps in the advice
MAX_PROOFS = 8
UNIT_KILL_S = 120.0  # from the end of a unit's main process to its failure, in which systemd kills the rest
PHRASES = {
    **dict.fromkeys(("ban", "rule", "anti-colocation"), "the constraint {subject}"),
    "shutdown-lock": "the cluster property shutdown-lock", "ticket": "the state of ticket {subject}",
    "target-role": "the disabled resource {subject}", "clone-max": "the instance limit of {subject}",
    "opt-in": "missing location constraints", "node-kind": "the type of the remaining nodes",
    "utilization": "insufficient capacity", "health": "the health of {nodes}",
    "unmanaged": "maintenance or is-managed=false", "quorum": "missing quorum", "fencing": "missing fencing",
    "no-promotion-score": "the promotion score on {nodes}", "not-running": "the lack of an instance on {nodes}",
    "fail-count": "failures of {subject}", "hard-error": "failures of {subject}",
    "fatal-error": "failures of {subject}", "on-fail": "failures of {subject}",
    "standby": "standby mode on {nodes}", "maintenance": "maintenance mode on {subject}",
    "shutdown": "the shutdown of {nodes}", "pending": "Pacemaker not being active on {nodes}",
    "offline": "the absence of {nodes}", "unclean": "the loss of {nodes}",
}  # fmt: skip
"""Completes "because of ..." for each kind of root reason, the most telling first."""
OTHER = "the constraints between resources"
ORDER = {kind: rank for rank, kind in enumerate(PHRASES)}

TRIGGERS: dict[Trigger, str] = {"shutdown": "Pacemaker was shut down on {node}", "standby": "{node} was put in standby"}
OBSTACLES: dict[Obstacle, str] = {
    "no corosync": "the cluster was not started on {nodes} after the boot",
    "no pacemaker": "Pacemaker was not started on {nodes}",
    "pacemaker stopped": "Pacemaker had been stopped on {nodes}",
    "unknown": "{nodes} did not take over",
}
ADVICE_VARIANTS = {
    "no corosync": "spare-without-cluster",
    "no pacemaker": "spare-without-pacemaker",
    "pacemaker stopped": "spare-without-pacemaker",
    "unknown": "spare-idle",
    "shutdown": "source-shut-down",
    "standby": "source-in-standby",
}


def rank_roots(blockage: Blockage) -> list[Reason]:
    """Return the root reasons, those that somebody can lift before the mere absence of a node."""
    return sorted(blockage.roots, key=lambda reason: ORDER.get(reason.kind, len(ORDER)))


def locate_reason(store: Store, blockage: Blockage, reason: Reason) -> Line:
    """Return the line of the CIB that states a reason, or else that of its node."""
    placement = load_placement(store, blockage.input.source)
    assert placement is not None
    lines = [placement.cib.line_of(name) for name in reason.ids]
    lines += [placement.status.nodes[reason.node].line] if reason.node else []
    return Line(blockage.input.source, next(filter(None, lines), 1))


def find_attribute_change(store: Store, blockage: Blockage) -> Assignment | None:
    """Return the last logged change, up to a blockage, of a node attribute on which one of its roots rests."""
    found: list[Assignment | None] = []
    for reason in (one for one in blockage.roots if one.node and one not in blockage.later):
        names = [f"master-{reason.resource}"] if reason.kind == "no-promotion-score" else [*reason.attributes]
        if blockage.at is not None:
            found += (find_last_change(store, name, reason.node or "", blockage.at + SAME_MOMENT_S) for name in names)
    return max(filter(None, found), key=get_time, default=None)


def report_blockage(store: Store, blockage: Blockage) -> Finding | None:
    """Return the finding for a blockage; None for planned work, and where a failure has a finding already."""
    intent, has_ended = blockage.intent, blockage.until is not None
    is_past_absence = intent == "absence" and not blockage.is_present
    is_displaced = any(reason.kind in DISPLACED for reason in blockage.roots)
    if intent in ("planned", "failure") or (is_past_absence and not is_displaced):
        return None
    names = blockage.resources
    lacking = {"be promoted": blockage.unpromoted, "run": [name for name in names if name not in blockage.unpromoted]}
    what = " and ".join(
        f"{list_first(own, NAMED)} could not {verb} on any node" for verb, own in lacking.items() if own
    )
    when = f" at {clock(blockage.at)}" if blockage.at is not None else ""
    reasons = [*rank_roots(blockage), *(reason for reason in blockage.chain if reason.after)]
    proofs = dict.fromkeys(locate_reason(store, blockage, reason) for reason in reasons[:MAX_PROOFS])
    change, obstacle = find_attribute_change(store, blockage), _name_roots(store, blockage)
    return Finding(
        None,
        f"{what}{when} because of {obstacle}.",
        at=blockage.at,
        until=blockage.until,
        evidence=(*proofs, *([change.proof] if change else [])),
        advice=get_advice("RSC810", "blockage-ended") if has_ended else _write_advice(store, blockage),
        # Whoever took the nodes away, or has enabled the other resource again, may have known what that would stop.
        severity="warning" if intent in ("absence", "dragged") and has_ended else None,
        extra={"resource": names[0], "obstacle": obstacle, **_name_time(blockage)},
        resources=names,
        variant="dragged-down" if intent == "dragged" else "blocked",
    )


def report_left_stopped(store: Store, told: Collection[str]) -> Iterator[Finding]:
    """Yield the services that stay stopped for a reason that was not found, unless they are `told` already."""
    names = tuple(name for name in list_left_stopped(store) if name not in told)
    newest = find_input(store)
    if names and newest and (placement := load_placement(store, newest.source)):
        yield Finding(
            None,
            f"{list_first(names, NAMED)} did not run on any node at {clock(newest.ts)}, and no start was planned.",
            at=newest.ts,
            evidence=tuple(Line(newest.source, placement.cib.resources[name].line) for name in names[:MAX_PROOFS]),
            extra={"resource": names[0]},
            resources=names,
        )


def _name_time(blockage: Blockage) -> dict[str, str]:
    """Return the time of a past blockage as `pcmklog why --at` takes it."""
    if blockage.is_present or blockage.input.ts is None:
        return {}
    return {"when": datetime.fromtimestamp(ceil(blockage.input.ts), UTC).strftime("%Y-%m-%dT%H:%M:%SZ")}


def _name_roots(store: Store, blockage: Blockage) -> str:
    groups: dict[str, list[str]] = {}
    roots = [reason for reason in rank_roots(blockage) if reason not in blockage.later]
    has_bans = len({reason.subject for reason in roots if reason.kind == "ban"}) > 1
    for reason in roots:
        is_lost = reason.kind == "offline" and was_lost(store, reason.node or "", blockage.at)
        subject = "resources" if reason.subject == "rsc_defaults" else reason.subject or reason.node or reason.resource
        phrase = PHRASES.get("unclean" if is_lost else reason.kind, OTHER).replace("{subject}", subject)
        if (reason.kind, reason.subject) == ("target-role", "rsc_defaults"):
            phrase = "the resource default target-role"
        phrase = "bans on {nodes}" if has_bans and reason.kind == "ban" else phrase
        groups.setdefault(phrase, []).append(reason.node or "")
    phrases = [phrase.replace("{nodes}", listing(sorted({*nodes}))) for phrase, nodes in groups.items()]
    return listing([*phrases[:MAX_ROOTS], *(["other factors"] if len(phrases) > MAX_ROOTS else [])]) or OTHER


def _write_advice(store: Store, blockage: Blockage) -> str:
    from pcmklog.state.placement.remedies import lift_step, write_last_resort  # noqa: PLC0415 - most bundles have no blockage

    placement = load_placement(store, blockage.input.source)
    assert placement is not None
    steps = dict.fromkeys(filter(None, (lift_step(reason, placement.cib) for reason in rank_roots(blockage))))
    if not blockage.is_present:  # the reasons may be gone by now
        return get_advice("RSC810", "blockage-past")
    resorts = dict.fromkeys(filter(None, (write_last_resort(reason, placement.cib) for reason in blockage.roots)))
    reasons = get_advice("RSC810", "blockage-reasons").removeprefix("1. ")
    return _number([*[*steps][:MAX_ROOTS], reasons, *[*resorts][:MAX_ROOTS]])


def _number(steps: Sequence[str]) -> str:
    return "\n".join(f"{number}. {step}" for number, step in enumerate(steps, 1))


def report_unmanaged_deaths(store: Store) -> Iterator[Finding]:
    """Yield the services that died while they were unmanaged, unless a monitor that still ran has noticed it."""
    for death in (one for one in find_unmanaged_deaths(store) if not _was_noticed(store, one)):
        failed, verb = death.failed, "was stopped" if death.is_stop else "ended" if death.has_timed_out else "died"
        yield Finding(
            failed.node,
            f"{death.resource} {verb} on {failed.node} at {clock(failed.ts)} while it was unmanaged, so the cluster "
            "did not recover it.",
            at=failed.ts,
            until=death.restart.ts if death.restart else None,
            evidence=(*_list_last_lines(store, failed), *(line for _, line in death.holds)),
            severity="warning" if death.restart else None,
            extra={"resource": death.resource, "unit": failed.unit.removesuffix(".service")},
            resources=(death.resource,),
            variant="stopped-unmanaged" if death.is_stop else "died-unmanaged",
        )


def report_unnoticed_deaths(store: Store) -> Iterator[Finding]:
    """Yield the managed services whose unit ended while the cluster went on showing them as started."""
    for death in find_unnoticed_deaths(store):
        failed = death.failed
        verb = (
            "was unmounted" if failed.unit.endswith(".mount") else "died" if failed.kind == "unit.failed" else "ended"
        )
        late = " in time" if death.unseen_until < (death.restart.ts if death.restart else inf) else ""
        yield Finding(
            failed.node,
            f"{death.resource} {verb} on {failed.node} at {clock(failed.ts)}, and the cluster did not notice{late}.",
            at=failed.ts,
            until=death.restart.ts if death.restart else None,
            evidence=(*_list_last_lines(store, failed), *filter(None, [death.definition])),
            extra={"resource": death.resource, "unit": failed.unit.removesuffix(".service")},
            resources=(death.resource,),
            variant="died-unnoticed",
        )
    for started, ended in list_abandoned_units(store):
        yield Finding(
            ended.node,
            f"{ended.fields['unit']}, the unit of a cluster resource, failed on {ended.node} at {clock(ended.ts)}, and "
            "the logs show no reaction from the cluster.",
            at=ended.ts,
            evidence=(ended.id, started),
            advice=get_advice("RSC810", "no-reaction"),
            variant="unit-failed",
        )


def _list_last_lines(store: Store, end: Row) -> list[int]:
    """Return the line of a unit's end, after that of its main process if there is one."""
    exits = (one for one in store.events("unit.main_exited", node=end.node) if one.fields.get("unit") == end.unit)
    return [*[one.id for one in exits if one.ts is not None and -1 < end.ts - one.ts < UNIT_KILL_S][-1:], end.id]


def _was_noticed(store: Store, death: UnitDeath) -> bool:
    place = death.resource, death.failed.node
    own = (one for one in find_failures(store) if (strip_instance(one.rsc), one.node) == place)
    return any(abs((one.ts or inf) - death.failed.ts) <= MONITOR_DELAY_S for one in own)


def report_stranding(stranding: Stranding) -> Finding:
    """Return the finding, with the steps that give the services a node."""
    first = stranding.outages[0]
    resources = tuple(dict.fromkeys(row.resource for row in stranding.outages))
    moved = {row.resource for row in stranding.outages if (row.ended or inf) - row.began < LEFT_DOWN_S}
    left = [name for name in resources if stranding.until or name not in moved]
    nodes = {kind: [one.node for one in stranding.spares if one.obstacle == kind] for kind in OBSTACLES}
    obstacles = [OBSTACLES[kind].format(nodes=listing(own)) for kind, own in nodes.items() if own]
    spare = min(stranding.spares, key=lambda one: [*OBSTACLES].index(one.obstacle))
    proofs = (first.began_event, stranding.event, *(one.event for one in stranding.spares))
    return Finding(
        first.source,
        f"{list_first(left, NAMED)} had no node to run on at {clock(first.began)}. "
        f"{TRIGGERS[stranding.trigger].format(node=first.source)}, and {', and '.join(obstacles)}.",
        at=first.began,
        until=stranding.until,
        evidence=tuple(event for event in proofs if event is not None),
        nodes=(first.source, *(one.node for one in stranding.spares)),
        advice=_advise_on_stranding(stranding, spare.obstacle),
        extra={"resource": resources[0], "spare": spare.node},
        resources=resources,
        variant="stranded",
    )


def _advise_on_stranding(stranding: Stranding, obstacle: Obstacle) -> str:
    if stranding.until:
        return get_advice("RSC810", "stranding-ended")
    return "\n".join(get_advice("RSC810", ADVICE_VARIANTS[reason]) for reason in (obstacle, stranding.trigger))


def _describe_setting(setting: ClusterSetting) -> str:
    """Return a setting as a noun phrase, such as "the resource default target-role=Stopped"."""
    section = "resource default" if setting.switch.section == DEFAULTS else "cluster property"
    return f"the {section} {setting.switch.name}={setting.value}"


def report_cluster_stop(store: Store, stop: ClusterStop) -> Finding:
    """Return the finding for the services that one setting keeps down."""
    setting, obstacle = stop.setting, _describe_setting(stop.setting)
    verb = "be promoted" if setting.switch.role == PROMOTED else "run"
    when = f" at {clock(stop.at)}" if stop.at is not None else ""
    stop_events = (row.began_event for row in stop.outages[:MAX_PROOFS] if row.began_event is not None)
    extra = {"resource": stop.resources[0], "obstacle": obstacle}
    if setting.switch.section == DEFAULTS:
        extra["defaults set"] = find_set_id(store, setting)
    return Finding(
        None,
        f"{list_first(stop.resources, NAMED)} could not {verb} on any node{when} because of {obstacle}.",
        at=stop.at,
        evidence=(setting.proof, *stop_events),
        advice=get_advice("RSC810", f"undo-{setting.switch.name}"),
        extra=extra,
        resources=stop.resources,
        variant=VARIANT,
    )
