"""Fill the tables of services: which was down from when to when, where it ran, and where it runs in the end.

`tracker.py` finds the outages.  `outage_dating.py` dates them by other lines, and here they are limited to what the
logs can show.
"""

from collections.abc import Iterator, Mapping, Sequence
from math import inf
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LEFT_DOWN_S, LOSS_TO_PLAN_S, REACTION_S, SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, group_rows, make_row
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.membership.links import find_cut_off
from pcmklog.state.nodes.absences import find_absence
from pcmklog.state.nodes.ends.pauses import LOOK_SHARE, Pause, find_pauses
from pcmklog.state.onset import Onset, Sign
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.renames import list_renames
from pcmklog.state.resources.outage_dating import date_beginnings, date_ends
from pcmklog.state.resources.outage_reasons import assign_reasons
from pcmklog.state.resources.removals import is_regrouped_in
from pcmklog.state.resources.service_lines import Config
from pcmklog.state.resources.tables import (
    IN_PLACE,
    NO_WRITES,
    Outage,
    Run,
    Service,
    date_by_request,
    sum_known_downtime,
)
from pcmklog.state.resources.tracker import Course, Downtime, Step, Tracker
from pcmklog.state.resources.witnesses import Sight, read_witnesses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Query, Store

FORMS = Query(
    requires="fencing.device_added | snapshot_fact | controller.remote_lost | remote.announced | resource.*",
    sql="""
select fields->>'device' as name, 'fencing' as form, 1 as rank from event where kind = 'fencing.device_added'
union select name, 'fencing', 1 from snapshot_fact where subject = 'resource' and starts_with(action, 'stonith:')
union select fields->>'node', 'connection', 1 from event where kind in ('controller.remote_lost', 'remote.announced')
union select split_part(fields->>'rsc', ':', 1), 'clone', 0 from event
  where kind like 'resource.%!_planned' escape '!' and contains(fields->>'rsc', ':')
order by rank
""",
)
PRIMITIVES = Query(
    requires="setting:cib.xml",
    sql="""
select i.value as name, regexp_extract(w.path, '[a-z]+$') as key, w.value
from setting i join setting w on w.source = i.source and split_part(w.path, '.', 1) = split_part(i.path, '.', 1)
where i.file = 'cib.xml' and regexp_full_match(i.path, 'primitive\\[\\d+\\]\\.id')
  and regexp_matches(w.path, '\\]\\.(group|clone|master|bundle|class|type)$')
order by i.source, w.path
""",
)
IMPLICIT = compile_lazily(r"-ip-[\d.a-f:-]+$|bundle")  # the parts of a bundle are no primitives of the CIB
REMOTE = ("ocf", "remote")  # the agent of the connection to a remote node
WRAPPERS = ("master", "clone", "bundle")
PAUSE_SIGNS: Mapping[str, Sign] = {"machine": "pause", "all-silent": "silence"}


def fill_services(store: Store) -> None:
    """Fill the tables `service`, `outage` and `resource_run`."""
    config: Config = {}
    for row in store.rows(PRIMITIVES):
        config.setdefault(row.name, {})[row.key] = row.value
    forms = _map_forms(store, config)
    is_cloned = {name: True for name, form in forms.items() if form == "clone"}
    tracker = Tracker(store, is_cloned | {name: not keys.keys().isdisjoint(WRAPPERS) for name, keys in config.items()})
    tracker.follow()
    if services := [one for one in tracker.services.values() if one.running.known or one.promoted.known]:
        guessed = (one.name for one in services if one.name not in config and is_fence_device(store, one.name))
        forms = dict.fromkeys(guessed, "fencing") | forms
        _refine_outages(store, services, config)
        _write(store, services, config, forms)


def _map_forms(store: Store, config: Config) -> dict[str, str]:
    """Return the form of each resource that the logs or the CIB show to be a fence device, connection or clone."""
    forms = {row.name: row.form for row in store.rows(FORMS)}
    forms |= {name: "fencing" for name, keys in config.items() if keys.get("class") == "stonith"}
    forms |= {name: "connection" for name, keys in config.items() if (keys.get("class"), keys.get("type")) == REMOTE}
    return forms


def _refine_outages(store: Store, services: list[Course], config: Config) -> None:
    """Correct the outages that Pacemaker's operations show by all other evidence, and add those that they miss."""
    for service in services if store.has("dc.another") else ():
        service.outages = [one for one in service.outages if not _has_run_on(store, service, one)]
    date_beginnings(store, services, config)
    _bound_by_cut_off(store, services)
    _bound_unseen_ends(store, services)
    for pause in find_pauses(store) if store.has("totem.not_scheduled", "totem.paused") else ():
        _add_pause(services, pause)
    for service in (one for one in services if one.promoted.known):
        _add_write_gaps(store, service)
    date_ends(store, services, config)


def _write(store: Store, services: list[Course], config: Config, forms: Mapping[str, str]) -> None:
    done = (row for row in store.table("fencing") if row.outcome in ("succeeded", "confirmed"))
    fencings = TimeIndex(make_row(id=row.id, node=row.target, ts=row.ended) for row in done)
    unlogged = {node.name for node in store.table("node") if not node.has_logs}
    rows: list[Service] = []
    outages: list[Outage] = []
    for service in services:
        keys = config.get(service.name) or (_find_former_group(store, service, config) if config else {})
        has_copies = any(key in keys for key in WRAPPERS) if keys else len(service.running.nodes) > 1
        form = (
            "promotable" if service.promoted.known else forms.get(service.name, "clone" if has_copies else "primitive")
        )
        is_clone = form in ("clone", "promotable")
        lacks_logs = bool(unlogged - {run.node for run in service.runs} - {*service.running.nodes})
        own = [
            Outage(
                resource=service.name, form=form, **_describe_outage(one, fencings),
                parent=_select_group(store, service.name, keys.get("group"), one),
                is_partial=is_clone and one.role == "started" and (lacks_logs or _may_run_unseen(store, service, one)),
                is_removed=one.is_removed
                or (one.ended is None and _is_removed(store, service.name, one.onset.latest, config)),
            )
            for one in _list_outages(service)
        ]  # fmt: skip
        parent = next((keys[key] for key in ("group", *WRAPPERS) if key in keys), None)
        rows.append(Service(service.name, form, parent, downtime=sum_known_downtime(own), **_describe_end(service)))
        outages += own
        for role in (service.running, service.promoted):
            for node in sorted(role.nodes):
                service.end_run(role, node, None, None)
    store.add("service", rows)
    if outages:
        judged = sorted(_judge(store, outages, config), key=lambda row: (row.began, row.resource))
        columns = dict(zip(Outage._fields, zip(*judged, strict=True), strict=True))
        del columns["members"]
        store.insert("outage", columns)
    store.add("resource_run", [run for service in services for run in service.runs])


def _judge(store: Store, outages: Sequence[Outage], config: Config) -> Iterator[Outage]:
    """Yield the outages with their reasons, which follow from the times of Pacemaker's operations."""
    ordered = sorted(outages, key=lambda row: (date_by_request(row).began, row.resource))
    requested = [date_by_request(row) for row in ordered]
    judged = assign_reasons(store, requested if config else join_dependents(requested))
    for dated, row in zip(ordered, judged, strict=True):
        yield dated._replace(parent=row.parent, reason=row.reason, starting_on=row.starting_on)


def _select_group(store: Store, resource: str, group: str | None, outage: Downtime) -> str | None:
    """Return the group of a resource, unless it was put there while it was down: the group still ran then."""
    until = outage.ended.ts if outage.ended else inf
    return None if group and is_regrouped_in(store, resource, outage.onset.latest + 1, until) else group


def _find_former_group(store: Store, service: Course, config: Config) -> dict[str, str]:
    """Return the group that a resource was in when it last went down, for one that the CIB no longer has."""
    used = find_input(store, service.outages[-1].onset.ts - REACTION_S) if service.outages else None
    cib = load_cib(store, used.source) if used else None
    resource = cib.resources.get(service.name) if cib else None
    if cib is None or resource is None:
        return _find_group_of_new_name(store, service.name, config)
    if resource.is_cloned or not resource.parent:
        return {}
    return {"group": resource.parent} if cib.resources[resource.parent].kind == "group" else {}


def _find_group_of_new_name(store: Store, resource: str, config: Config) -> dict[str, str]:
    """Return the group in which a renamed resource is at the end of the logs."""
    new_names = {rename.old: rename.new for rename in list_renames(store) if rename.kind == "resource"}
    keys = config.get(new_names.get(resource, ""), {})
    return {"group": keys["group"]} if "group" in keys and keys.keys().isdisjoint(WRAPPERS) else {}


def join_dependents(outages: Sequence[Outage]) -> list[Outage]:
    """Return the outages with a failed resource and those that waited for it as one service, named for the outermost.

    Without a CIB only the order shows that: each was stopped directly before the next, and started after it.
    """
    chains: list[list[Outage]] = []
    latest: dict[tuple[str, str | None], list[Outage]] = {}
    for row in (one for one in outages if one.form == "primitive"):
        chain = latest.get((row.source, row.target))
        if not chain or not _waits_for(chain[-1], row):
            chains.append(chain := [])
        chain.append(row)
        latest[row.source, row.target] = chain
    mixed = (chain for chain in chains if chain[0].cause == "stopped" and any(row.cause == "failed" for row in chain))
    parents = {row: chain[0].resource for chain in mixed for row in chain}
    return [row._replace(parent=parents.get(row)) for row in outages]


def _waits_for(outer: Outage, inner: Outage) -> bool:
    if outer.stopped is None or outer.ended is None or inner.ended is None:
        return False
    return abs(inner.began - outer.stopped) <= REACTION_S and inner.ended <= outer.ended <= inner.ended + LOSS_TO_PLAN_S


def _has_run_on(store: Store, service: Course, down: Downtime) -> bool:
    """Return whether a lost node came back as the DC of its own partition, and still had the service to stop."""
    away = find_absence(store, down.source, down.onset.noticed) if down.cause == "node lost" and down.ended else None
    if away is None or away.rejoined is None or away.fenced or away.booted:
        return False
    since, until = away.rejoined - REACTION_S, away.rejoined + LOSS_TO_PLAN_S
    rivals = {one.fields.get("node") for one in store.events("dc.another") if since <= (one.ts or inf) <= until}
    own = (row for row in read_witnesses(store).operations if (row.node, row.resource) == (away.node, service.name))
    tasks = (row.task for row in own if away.left < row.ts <= until and row.task not in ("probe", "monitor", "notify"))
    return away.node in rivals and next(tasks, None) in (("demote", "stop") if down.role == "started" else ("demote",))


def _bound_unseen_ends(store: Store, services: list[Course]) -> None:
    """Note where a service may have run unseen, and end its outage by the first status that shows it running."""
    sight = read_witnesses(store).sight
    doubtful = []
    for service, down in ((own, one) for own in services for one in own.outages if not one.is_removed):
        down.unseen_on = _list_unseen(sight, down)
        down.is_end_seen &= not (down.ended and down.unseen_on)
        if down.unseen_on or not down.ended:
            doubtful.append((service, down, down.ended.ts if down.ended else inf))
    if not doubtful:
        return
    from pcmklog.state.resources.cib_records import read_statuses  # noqa: PLC0415 - it reads the CIB's status

    statuses, running = read_statuses(store, [(down.idle_since, end) for _, down, end in doubtful if down.unseen_on])
    unlogged = (one for one in running if not sight.coverage.is_logged(one.node, one.ts, one.ts + REACTION_S).is_yes)
    sightings = group_rows(unlogged, "resource", "role")
    for service, down, end in doubtful:
        later = (one for one in sightings[service.name, down.role] if one.ts < end and down.is_ended_by(one))
        if seen := next(later, None):
            service.close(down, seen)
        elif not down.ended and any(one.ts > down.idle_since and one.shows_down(service.name) for one in statuses):
            down.unseen_on = ()


def _list_unseen(sight: Sight, down: Downtime) -> list[str]:
    """Return the nodes that may have run a service during its outage."""
    since = down.idle_since
    until = down.ended.ts if down.ended else max(since, coalesce(sight.coverage.find_end(), since))
    if down.ended and not down.asked:
        until = coalesce(down.requested, until)
        if until - since < LEFT_DOWN_S:
            return []
    majority = sight.list_unlogged_majority(since) if down.cause == "no quorum" else []
    return majority or sight.list_unseen(since, until, down.asked)


def _add_pause(services: list[Course], pause: Pause) -> None:
    """Add an outage for what ran only on a node that stood still, and carried on.  Corosync alone stops no service."""
    if pause.ended is None or pause.token_s is None or pause.extent not in PAUSE_SIGNS:
        return
    since, until, event = pause.ended - pause.seconds, pause.ended, pause.events[0].id
    latest = since + pause.token_s * LOOK_SHARE if pause.extent == "machine" else until
    for service in services:
        role = service.promoted if service.promoted.known else service.running
        runs = (run for run in service.runs if run.role == role.name and run.covers(since) and run.covers(until))
        hosts = {*(run.node for run in runs), *(node for node, began in role.nodes.items() if began.ts <= since)}
        for one in service.outages if pause.extent == "machine" else ():  # the node was fenced as it woke
            if (
                one.source == pause.node
                and one.onset.earliest == since
                and latest < one.onset.ts <= until + SAME_MOMENT_S
            ):
                one.onset = one.onset._replace(ts=since, latest=latest, sign="pause")
        others = (one.onset for one in service.outages if not one.ended or one.ended.ts > since)
        if hosts == {pause.node} and all(coalesce(onset.earliest, onset.ts) > until for onset in others):
            onset = Onset(since, since, latest, PAUSE_SIGNS[pause.extent], event, noticed=until)
            down = Downtime(role.name, onset, pause.node, "paused", ended=Step(until, event), target=pause.node)
            service.outages.append(down)


def _add_write_gaps(store: Store, service: Course) -> None:
    """Add an outage for each time in which the primary of a database ran, and completed no writes."""
    from pcmklog.state.replication import databases, signs, stalls  # noqa: PLC0415 - only a promotable resource needs them

    if (database := databases.index_databases(store).get(service.name)) is None:
        return
    losses = [one for one in service.outages if one.role == "promoted" and one.cause not in IN_PLACE]
    logged = signs.list_described_signs(store, database, [one.onset.latest for one in losses])
    lasting = (
        Run(service.name, role.name, node, began.ts, None, None, began.event, None, began.ts)
        for role in (service.running, service.promoted)
        for node, began in role.nodes.items()
    )
    logs_recovery = any(one["shows"] == "writing" for one in database.software.replication.get("sign", ()))
    end = coalesce(find_coverage(store).find_end(), inf)
    for node, onset, until in stalls.list_write_gaps(
        [*service.runs, *lasting], logged, end, logs_recovery=logs_recovery
    ):
        loss = next((one for one in losses if (one.source, one.onset.ts) == (node, until)), None)
        if loss and onset.earliest is not None:
            loss.onset = loss.onset._replace(earliest=loss.onset.earliest and min(loss.onset.earliest, onset.earliest))
        elif until is None:
            service.outages.append(Downtime("promoted", onset, node, NO_WRITES))
        else:
            service.outages.append(Downtime("promoted", onset, node, NO_WRITES, ended=Step(until, None), target=node))


def _may_run_unseen(store: Store, service: Course, outage: Downtime) -> bool:
    """Return whether a clone was started before the logs begin, and some node did nothing to it during its outage."""
    if outage.failed_on == outage.source and not service.runs:  # all that is known of it is a start that failed
        return any(node.name not in service.first_result for node in store.table("node"))
    if outage.cause != "stopped" or outage.ended is None or service.first_result.get(outage.source) != outage.stopped:
        return False
    until = outage.ended.ts
    return any(service.first_result.get(node.name, inf) > until for node in store.table("node"))


def _is_removed(store: Store, name: str, since: float, config: Config) -> bool:
    """Return whether a resource is neither in the bundle's CIB nor in its status output, unless that is older."""
    if not config or name in config or IMPLICIT.search(name):
        return False
    later = {
        fact.name
        for fact in list_status_facts(store)
        if fact.subject == "resource" and coalesce(fact.taken, inf) > since
    }
    return bool(later) and not any(other.startswith(name) for other in later)


def _bound_by_cut_off(store: Store, services: list[Course]) -> None:
    """Widen the outages that began with a stop on a node that was cut off: clients may have lost it with its peers."""
    for outage in (one for service in services for one in service.outages):
        onset = outage.onset
        if onset.sign == "operation" and outage.cause != "stopped":
            cut = find_cut_off(store, outage.source, onset.ts)
            outage.onset = onset if cut is None else onset._replace(earliest=cut)


def _list_outages(service: Course) -> Iterator[Downtime]:
    """Yield the outages; that no copy is promoted in the end counts only if one may run, or after a fault."""
    down = service.running.down
    for outage in service.outages:
        is_earlier = down and down.cause != "stopped" and outage.onset.ts <= down.onset.ts
        if outage.ended or outage.role == "started" or down is None or is_earlier:
            yield outage


def _describe_outage(outage: Downtime, fencings: TimeIndex) -> dict[str, Any]:
    ended = outage.ended
    onset = outage.onset.no_later_than(ended.ts) if ended else outage.onset
    is_coarse = onset.is_coarse or bool(ended and ended.is_coarse)
    fencing = fencings.first(outage.source, onset.ts, ended.ts + is_coarse if ended else inf)
    seconds = None if ended is None else float(round(ended.ts - onset.ts)) if is_coarse else ended.ts - onset.ts
    began_log, began_line = onset.line or (None, None)
    ended_log, ended_line = ended.line if ended and ended.line else (None, None)
    return {
        "role": outage.role, "cause": outage.cause, "began": onset.ts, "ended": ended and ended.ts, "seconds": seconds,
        "source": outage.source, "target": outage.target, "began_event": onset.event,
        "ended_event": ended and ended.event, "earliest": onset.earliest, "latest": onset.latest, "basis": onset.basis,
        "sign": onset.sign, "noticed": onset.noticed, "stopped": outage.stopped, "requested": outage.requested,
        "fenced": fencing and fencing.ts, "stalled": outage.stalled, "resumed": outage.resumed,
        "is_coarse": is_coarse, "is_end_seen": outage.is_end_seen, "unseen_on": " ".join(outage.unseen_on),
        "stop_requested": outage.stop_requested, "confirmed": outage.confirmed,
        "began_log": began_log, "began_line": began_line, "ended_log": ended_log, "ended_line": ended_line,
    }  # fmt: skip


def _describe_end(service: Course) -> dict[str, Any]:
    """Return where a service runs at the end of the logs, and since when."""
    running, promoted = service.running, service.promoted
    changed = max(filter(None, (running.changed, promoted.changed)), key=lambda moment: moment.ts, default=None)
    return {
        "nodes": sorted(running.nodes) if running.nodes or running.down else None,
        "promoted": sorted(promoted.nodes) if promoted.nodes or promoted.down else None,
        "since": changed and changed.ts,
        "event": changed and changed.event,
    }
