"""A cluster member is offline, in standby or in maintenance mode.

## What it finds
Nodes that status output (`pcs status`, `crm_mon`, `clustat`, `cman_tool nodes`) shows as offline, pending, in standby
or in maintenance mode, and commands that could not reach the cluster on their node. An unclean node is MEM407. Without
any log, nothing shows whether somebody stopped it: an offline node is a warning then, and a cluster that does not run
an error.

Running services that status output shows as unmanaged, frozen by rgmanager or ignored by Proxmox HA. Without any log,
these and the maintenance mode of the whole cluster are a warning.

A daemon that `systemctl status` lists as a running process of an inactive unit.

A node that Proxmox HA calls dead, although other output shows that it is a member or that its HA services are disabled.

From logs, as a warning: a node that was rebooted in order and has not started the cluster after a minute; one that
`PCMK_node_start_state` made join in standby; the only spare node if it has been stopped or in standby for ten minutes
when the logs end; and the maintenance mode of the whole cluster, if the logs show it set and not ended. That is only
information if RSC810 reports a service that is still down because of it.

## Why it matters
The cluster runs no resources there, so after another failure there may be no node left to run them. In maintenance mode
the cluster does not react to failures at all.

## What to do
1. [asks] Check whether somebody stopped the cluster or set standby or maintenance mode on purpose. For the
   way back from those, see `pcmklog explain standby-ended` and `pcmklog explain maintenance-ended`.
2. @goal node-runs when='If <node> is offline and not meant to stay out'
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import SAYS_WHY, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rule import rule
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.config.properties import find_lasting_maintenance
from pcmklog.state.divergence.missed_starts import list_missed_starts
from pcmklog.state.membership.missing_members import find_node_aliases
from pcmklog.state.nodes.left_out import LeftOut, find_left_out
from pcmklog.state.nodes.misnamed import find_wrong_names
from pcmklog.state.resources.outside.units import find_unmanaged_deaths
from pcmklog.state.status.merged import list_merged_facts
from pcmklog.state.status.status_facts import Stated, group_by_snapshot, has_dated_logs
from pcmklog.store import Store
from pcmklog.words import clock, listing

WORDS = {
    "offline": "offline",
    "pending": "still joining the cluster",
    "standby": "in standby mode",
    "maintenance": "in maintenance mode",
    "disallowed": "not allowed to take part (disallowed by CMAN)",
}
ADVICE_BY_STATE = {"standby": "in-standby", "maintenance": "node-in-maintenance"}
GONE = ("offline", "pending")
NAMED = 4  # resources in a title
JOINED = "PCMK_node_start_state made it join in standby mode at {at}"
LEFT_OUT = {
    "not started": ("it booted at {at}, and the cluster was not started there", "left-out-by-boot"),
    "disabled": ("it booted at {at} without the cluster after a command had disabled its units", "left-out-by-boot"),
    "stopped": ("its Pacemaker was shut down at {at}, and not started again", "left-stopped"),
    "standby": ("it has been in standby mode since {at}", "left-in-standby"),
    "start state": (JOINED, "joined-in-standby"),
    "unconfirmed start state": (f"{JOINED}, and these logs do not show that this ended", "joined-in-standby"),
}
START_STATES = ("start state", "unconfirmed start state")

ERRORS = "select 1 as one from event where level in ('emerg', 'alert', 'crit', 'error') limit 1"
STACK = ("corosync", "pacemaker", "cman", "heartbeat")
TURNS = ("pacemakerd.started", "pacemakerd.stopping", "pacemaker.shutdown_asked", "corosync.stopped_by_admin")


@rule("MEM414", "member-not-active", "info")
def member_not_active(store: Store) -> Iterator[Finding]:
    """Report members that are offline, in standby or in maintenance, once for each node and state, when first shown."""
    left_out = find_left_out(store)
    missed = {start.node for start in list_missed_starts(store)} if left_out else set()  # ORD104 reports these
    yield from (_report_left_out(one) for one in left_out if one.node not in missed)
    reported = _collect_reported_states(store, left_out)
    facts = list_merged_facts(store)
    if maintenance := _report_maintenance(store):
        yield maintenance
        facts = [fact for fact in facts if fact.name != "maintenance mode"]
    alone = not has_dated_logs(store)
    if not maintenance:
        yield from _report_unmanaged(store, "warning" if alone else "info")
    yield from _report_status_facts(store, facts, reported, alone=alone)


def _collect_reported_states(store: Store, left_out: Sequence[LeftOut]) -> set[tuple[str, str]]:
    """Return the pairs of node and state that other findings already cover."""
    reported = {(one.node, "standby" if one.reason in ("standby", *START_STATES) else "offline") for one in left_out}
    leftovers = find_node_aliases(store) | find_wrong_names(store)  # CFG711 reports their entries
    return reported | {(name, "offline") for name in leftovers}


def _report_status_facts(
    store: Store, facts: Sequence[Stated], reported: set[tuple[str, str]], *, alone: bool
) -> Iterator[Finding]:
    """Yield what status output shows as inactive and add it to `reported`, where `alone` means without dated logs."""
    unexplained = alone or _is_uninformative_excerpt(store)
    remote = {fact.host for fact in facts if (fact.name, fact.state) == ("pacemaker_remote", "active")}
    refused = {fact.host for fact in facts if fact.name == "not running"}
    for fact in facts:
        on_host = (fact.host or "", fact.name)
        if _is_inactive_member(fact) and fact.name not in refused and (fact.name, fact.state) not in reported:
            reported.add((fact.name, fact.state))
            found = _report_node_state(fact)
            yield replace(found, severity="warning") if alone and fact.state in GONE else found
        elif (fact.subject, fact.name) == ("warning", "maintenance mode"):
            yield _report_maintenance_status(fact, alone=alone)
        elif (fact.subject, fact.name) == ("warning", "not running") and on_host not in reported:
            reported.add(on_host)
            yield _report_unreachable_cluster(store, fact, unexplained=unexplained)
        elif _is_inactive_stack_unit(fact, remote, alone=alone) and on_host not in reported:
            reported.add(on_host)
            yield _report_inactive_unit(fact)


def _is_uninformative_excerpt(store: Store) -> bool:
    """Return whether the input is a log excerpt without an error, a startup or a shutdown that explains the status."""
    return is_excerpt(store) and not store.has(*TURNS) and not store.rows(ERRORS)


def _is_inactive_member(fact: Stated) -> bool:
    """Return whether status output shows a node, other than a guest node, in a state that this rule reports."""
    return fact.subject == "node" and fact.state in WORDS and fact.action != "guest"


def _is_inactive_stack_unit(fact: Stated, remote: set[str | None], *, alone: bool) -> bool:
    """Return whether status output shows an inactive unit of the cluster stack on a host that should run the unit."""
    if fact.subject != "unit" or fact.state != "inactive" or fact.name not in STACK:
        return False
    return bool(fact.host or alone) and fact.host not in remote


def _report_maintenance_status(fact: Stated, *, alone: bool) -> Finding:
    """Return the finding for status output that shows the whole cluster in maintenance mode."""
    found = _finding(None, "The whole cluster was in maintenance mode", fact)
    found = replace(found, advice=get_advice("MEM414", "in-maintenance"))
    return replace(found, severity="warning", variant="in-maintenance") if alone else found


def _report_unreachable_cluster(store: Store, fact: Stated, *, unexplained: bool) -> Finding:
    """Return the finding for a command that could not reach the cluster."""
    where = f" on {fact.host}" if fact.host else ""
    what = f"The cluster was not running{where}"
    if is_excerpt(store) and any(row.role == "log" for row in store.sources):
        what = f"{what}, or could not be reached"  # its daemons log, and may refuse the connection
    found = _report_not_running(what, fact)
    return replace(found, severity="error") if unexplained else found


def _report_inactive_unit(fact: Stated) -> Finding:
    """Return the finding for an inactive unit of the cluster stack."""
    where = f" on {fact.host}" if fact.host else ""
    found = _report_not_running(f"{fact.name} was not running{where}", fact)
    return found if fact.host else replace(found, severity="warning")


def _report_unmanaged(store: Store, severity: str) -> Iterator[Finding]:
    """Yield the running services that are unmanaged while the cluster as a whole is not in maintenance mode."""
    told: set[str] = set()
    for facts in group_by_snapshot(store):
        if any((fact.subject, fact.name) == ("warning", "maintenance mode") for fact in facts):
            continue
        shown = (fact for fact in facts if (fact.subject, fact.state) == ("resource", "unmanaged"))
        new = [fact for fact in shown if strip_instance(fact.name) not in told]
        if names := sorted({strip_instance(fact.name) for fact in new}):
            told.update(names)
            more = [f"{len(names) - NAMED} more"] if len(names) > NAMED else []
            what = f"{listing([*names[:NAMED], *more])} {'was' if len(names) == 1 else 'were'} unmanaged"
            yield replace(
                _finding(None, what, new[0]),
                evidence=tuple(dict.fromkeys(fact.proof for fact in new))[:NAMED],
                severity=severity,
                resources=tuple(names),
                extra={"resource": names[0]},
                variant="unmanaged",
            )


def _report_maintenance(store: Store) -> Finding | None:
    """Return that the cluster is still in the maintenance mode that was set in its logs."""
    change = find_lasting_maintenance(store)
    if change is None or is_excerpt(store):
        return None
    title = f"The cluster has been in maintenance mode since {clock(change.ts)}, so it recovers no resources."
    return Finding(
        None,
        title,
        at=change.ts,
        evidence=(change.proof,),
        severity="info" if _keeps_service_down(store, change.ts) else "warning",
        explanation="A service may have died since: the status still shows what ran when the maintenance began.",
        variant="in-maintenance",
    )


def _keeps_service_down(store: Store, since: float) -> bool:
    """Return whether a service died in the maintenance mode and is still down, which is the incident then."""
    return any(one.failed.ts >= since and one.holds and not one.restart for one in find_unmanaged_deaths(store))


def _report_left_out(one: LeftOut) -> Finding:
    what, entry = LEFT_OUT[one.reason]
    advice = get_advice("MEM414", entry)
    verb = "may be unable to" if one.reason == "unconfirmed start state" else "cannot"
    title = f"{one.node} {verb} take over because {what.format(at=clock(one.since))}."
    return Finding(
        one.node,
        title,
        at=one.since,
        evidence=(one.event,),
        severity="warning",
        advice=advice,
        variant="left-out",
        extra={SAYS_WHY: ""},
    )


def _report_node_state(fact: Stated) -> Finding:
    found = _finding(fact.name, f"{fact.name} was {WORDS[fact.state]}", fact)
    if fact.state in ADVICE_BY_STATE:
        return replace(found, advice=get_advice("MEM414", ADVICE_BY_STATE[fact.state]))
    return found


def _report_not_running(what: str, fact: Stated) -> Finding:
    return replace(_finding(fact.host, what, fact), advice=get_advice("MEM414", "not-running"))


def _finding(node: str | None, what: str, fact: Stated) -> Finding:
    when = f" at {clock(fact.at)}" if fact.at is not None else ""
    return Finding(
        node,
        f"{what}{when}, according to {fact.tool}.",
        at=fact.at,
        evidence=(fact.proof,),
        extra={"condition": what},
    )
