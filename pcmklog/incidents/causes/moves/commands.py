"""Which command was it?  Match commands, changes and reloads to effects by their target.

Nearness in time alone never makes a trigger or a cause.
"""

import posixpath
from collections.abc import Iterator
from dataclasses import replace
from itertools import chain
from math import inf

from pcmklog.common.times import are_near, is_after
from pcmklog.common.windows import COMMAND_EFFECT_S, RECENT_ACTIVITY_S, RECENT_CHANGE_S, ROUNDING_S, SAME_MOMENT_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.citations import cite_activity, cite_change
from pcmklog.incidents.causes.questions import Case, Link, WhoRanUnit, WhoSet, WhoStopped, WhyFound
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.failures.subjects import is_operation, names_program
from pcmklog.incidents.findings.tables import load_finding_roles
from pcmklog.model import Finding, Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import list_program_names
from pcmklog.rules.engine import causes
from pcmklog.state.config.changes import WORD
from pcmklog.state.config.origins import find_next_change, find_origin, narrow_change
from pcmklog.state.history.change import is_on
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.actions.activities import Activity, read_activities, read_effects, read_typed_commands
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.roster import map_last_states
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.resources.untried import is_setup

LONG_COMMAND_S = 120.0  # from the start of a command to its effect, if the command runs for a while
PROPERTY_SET = "cib-bootstrap-options"  # the tools put it before the name of a property, to make its id


# ---------------------------------------------------------------------- changes of the CIB


def find_change(case: Case, question: WhoSet) -> Link | None:
    """Return the change that set an element: as the trigger if the outage followed at once."""
    change = find_origin(case.store, question.ids, question.seen)
    if not (change and change.by_hand):
        return None
    is_trigger = question.began is not None and abs(question.began - change.ts) <= COMMAND_EFFECT_S
    stops = (find_shutdown(case.store, row.source, row.began + ROUNDING_S) for row in case.incident.outages)
    is_trigger &= not any(run and is_after(run.stopping, change.ts + ROUNDING_S) for run in stops)  # that set it off
    is_trigger &= not has_started_since(case, change.ts)
    change = narrow_change(change, question.ids)
    claim = cite_change(case.store, change, "trigger" if is_trigger else "before", "inferred")
    undo = find_next_change(case.store, question.ids, max(change.ts, question.seen)) if question.seen else None
    if not (is_trigger or undo) and is_setup(
        case.store, change
    ):  # it made all elements, and says nothing about this one
        return None
    return Link((replace(claim, repair=cite_change(case.store, undo, "clue", "inferred") if undo else None),))


def has_started_since(case: Case, changed: float) -> bool:
    """Return whether all that went down had been started between a change and its outage.

    A start without a time counts from when the copy was first found running; not if only its end shows that it ran.
    """
    rows = case.incident.outages
    runs = [run for run in list_runs(case.store) if run.since is not None or run.covers(run.first_seen)]
    return bool(rows) and all(
        any(run.resource == row.resource and changed < run.first_seen < row.began for run in runs) for row in rows
    )


def find_named_property(case: Case, question: WhyFound) -> Link | None:
    """Ask who set the cluster property that a daemon named when it failed."""
    finding = question.finding
    if not finding.daemon or finding.severity not in ("critical", "error"):
        return None
    events = case.store.known({proof for proof in finding.evidence if isinstance(proof, int)}).values()
    names = {word for event in events for word in WORD.findall(event.text) if "-" in word}
    ids = tuple(f"{PROPERTY_SET}-{name}" for name in sorted(names))
    return Link(questions=(WhoSet(ids, finding.at, finding.at),)) if ids else None


# ---------------------------------------------------------------------- processes, units and the cluster's own stop


def find_unit_commands(case: Case, question: WhoRanUnit) -> Link | None:
    """Return what made systemd start or stop a unit outside the cluster, and who enabled it."""
    unit, at = question.unit, question.at
    activities = [
        one for one in read_activities(case.store, at - RECENT_ACTIVITY_S, at + ROUNDING_S) if one.node == question.node
    ]
    activities.reverse()
    naming = [one for one in activities if unit in {w.removesuffix(".service") for w in WORD.findall(one.subject)}]
    recent = (one for one in naming if one.ts >= at - COMMAND_EFFECT_S)
    direct = (one for one in recent if is_command_of_kind(one.subject, "starts_or_stops_unit"))
    upgrades = (one for one in naming if one.kind == "package" and one.ts >= at - RECENT_CHANGE_S)
    boots = case.store.events("system.booted", "kernel.booted", node=question.node)
    has_booted = any(are_near(event.ts, at, COMMAND_EFFECT_S) for event in boots)
    reboots = (
        one for one in activities if one.ts >= at - RECENT_CHANGE_S and is_command_of_kind(one.subject, "reboots")
    )
    claims = []
    stops = _list_own_stops(case, question) if question.has_ended else ()
    if trigger := next(chain(direct, stops, upgrades, reboots if has_booted else ()), None):
        claims.append(cite_activity(trigger, "trigger", "inferred"))
    earlier = () if question.has_ended else naming
    enabling = (one for one in earlier if one is not trigger and is_command_of_kind(one.subject, "enables_unit"))
    claims += [cite_activity(one, "before", "inferred") for one in enabling][:1]
    return Link(tuple(claims))


def _list_own_stops(case: Case, question: WhoRanUnit) -> Iterator[Activity]:
    """Yield the commands with which a service's own tool, such as pg_ctl, stopped it at that time."""
    names = list_program_names(question.unit)
    for one in read_change_history(case.store).dated:
        is_own = one.kind == "stopped" and one.target in names and is_on(one, question.node)
        if is_own and question.at - COMMAND_EFFECT_S <= one.ts <= question.at + ROUNDING_S:
            yield one.activity


def find_cluster_stop(case: Case, question: WhoStopped) -> Link | None:
    """Return the command that stopped the cluster on a node, and the one that started only Corosync again."""

    def find_last(at: float, role: Role, *kinds: str) -> list[AnyClaim]:
        commands = read_typed_commands(case.store, at - LONG_COMMAND_S, at + ROUNDING_S, {question.node})
        return [cite_activity(one, role, "inferred") for one in commands if is_command_of_kind(one.subject, *kinds)][:1]

    claims = find_last(question.at, question.role, "stops_cluster", "reboots")
    claims += find_last(question.restarted, "before", "starts_corosync") if question.restarted else ()
    return Link(tuple(claims))


def find_end_by_host(case: Case, question: WhyFound) -> Link | None:
    """Return the act of the host with which a node or a resource ended, without the cluster having asked for it."""
    return _find_forced_reset(case, question) or _find_stopped_scope(case, question)


def _find_forced_reset(case: Case, question: WhyFound) -> Link | None:
    """Return the command that ends a machine at once, if it was run on a node just before that node went down."""
    typed = (
        one for window in _list_node_ends(case, question.finding) for one in read_typed_commands(case.store, *window)
    )
    if (reset := next((one for one in typed if is_command_of_kind(one.subject, "resets_node")), None)) is None:
        return None
    node, support = reset.node or "", cite("inferred", reset.proof, reset.ts, reset.node)
    cause = conclude("forced-reset", support, "cause", node=node, command=reset.subject)
    remedies = [make_remedy("forced-reset", question.finding, {"node": node})]
    if map_last_states(case.store).get(node) != "member":
        remedies.append(replace(make_remedy("start-after-reset", node, {"node": node}), is_addition=True))
    return Link((cause, cite_activity(reset, "cause", "inferred")), remedies=tuple(remedies))


def _list_node_ends(case: Case, finding: Finding) -> Iterator[tuple[float, float, set[str]]]:
    """Yield from when to when, and on which node, a command can have ended the machine that a finding is about."""
    roles, at = load_finding_roles(), finding.at
    if at is None:
        return
    is_end_of_node = finding.code in roles["dated_by_last_line"] and finding.variant != "pacemakerd"
    if finding.node and (is_end_of_node or finding.variant == "sysrq"):
        # The finding may be dated by the last line of the cluster's own logs, so the command can be later than that.
        yield at - COMMAND_EFFECT_S, min(at + COMMAND_EFFECT_S, finding.until or inf) + ROUNDING_S, {finding.node}
    elif finding.code in roles["lost_contact"]:
        # If a node stays down, only its peers show its end.  A command after their first alarm is not its cause.
        absences = read_absences(case.store)
        for lost in (one for one in absences if not one.is_planned and abs(one.noticed - at) <= LONG_COMMAND_S):
            returns = (one.rejoined for one in absences if one.node == lost.node and one.rejoined)
            since = max([at - LONG_COMMAND_S, *(ts for ts in returns if ts <= lost.noticed)])
            yield since, min(at, case.incident.began or inf) + ROUNDING_S, {lost.node}


def _find_stopped_scope(case: Case, question: WhyFound) -> Link | None:
    """Return that systemd stopped the scope of a resource in a shutdown, if a monitor or a stop then failed."""
    finding = question.finding
    if not is_operation(finding) or finding.operation not in ("monitor", "stop", "demote") or finding.at is None:
        return None
    if (shutdown := find_host_shutdown(case.store, finding.node, finding.at)) is None:
        return None
    resource = strip_instance(finding.resources[0])
    names = _list_scope_names(case, resource, finding.at)
    for step in read_unit_changes(case.store, finding.node, shutdown.began - SAME_MOMENT_S, finding.at + ROUNDING_S):
        words = {posixpath.basename(word) for word in (step.unit.removesuffix(".scope"), *step.description.split())}
        if step.action == "stopping" and step.unit.endswith(".scope") and not names.isdisjoint(words):
            support = cite("inferred", step.proof, step.ts, step.node)
            cause = conclude("scope-stopped", support, "cause", unit=step.unit, node=step.node, resource=resource)
            return Link((cause,), remedies=(make_remedy("scope-stopped", finding, dict(cause.values)),))
    return None


def _list_scope_names(case: Case, resource: str, at: float) -> set[str]:
    """Return the names by which a scope shows that it runs a resource: those of the resource and of its programs."""
    cib = case.load_cib(at)
    if cib is None or (config := cib.resources.get(resource)) is None:
        return {resource}
    parameters = (name for name in config.parameters if names_program(config.agent_type, name))
    programs = (posixpath.basename(config.parameters.text(name)) for name in parameters)
    return {resource, *list_program_names(config.agent_type), *programs}


# ---------------------------------------------------------------------- what touched the cause


def _is_copy_of(collected: str, original: str) -> bool:
    """Return whether a collected file is the one at a path; crm_report omits the directories."""
    has_same_name = collected.rpartition("/")[2] == original.rpartition("/")[2]
    return collected.endswith(original) or (has_same_name and original.startswith("/etc/") and "/etc/" not in collected)


def find_file_edit(case: Case, question: WhyFound) -> Link | None:
    """Return the last command that wrote the file of its node in which a finding shows a wrong setting."""
    finding = question.finding
    if not (causes.is_setting(finding) or "path" in finding.extra) or finding.at is None:
        return None
    cited = {proof.source for proof in finding.evidence if isinstance(proof, Line)}
    paths = tuple(f"/{row.path}" for row in case.store.sources if row.id in cited and row.node == finding.node)
    written = (one for one in read_effects(case.store) if (one.kind, one.node) == ("written", finding.node))
    edits = [
        one
        for one in written
        if one.ts < finding.at and not one.is_comment and any(_is_copy_of(path, one.target) for path in paths)
    ]
    return Link((cite_activity(edits[-1].activity, "before", "inferred"),)) if edits else None
