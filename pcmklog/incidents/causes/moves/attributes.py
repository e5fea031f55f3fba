"""Explain why a location rule kept a service from a node, by the node attribute that the rule tests.

Either an agent measured a bad value, as when `pingd` falls to 0 because the gateway does not answer, or the node lacks
the attribute altogether. An explanation is a `Link`, which has claims, further questions and remedies.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from difflib import get_close_matches
from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.windows import COMMAND_EFFECT_S, DAMPENING_S, ROUNDING_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.catalogue.meaning_steps import describe_value, fill_cause, write_step
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.judging.harms import (
    DEFAULT_OPERATION_TIMEOUT_S,
    describe_lost_connection,
)
from pcmklog.incidents.causes.questions import Case, Link, Question, WhoSet, WhyFound, WhyValue
from pcmklog.incidents.causes.suspects.changes import explain_harm
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Basis, Role, Support, cite
from pcmklog.incidents.claims.concluded import Concluded, conclude
from pcmklog.incidents.claims.observed import NoPlace, Observed, ProgramLogged, observe
from pcmklog.incidents.failures.agent_lines import read_meaning
from pcmklog.incidents.failures.footprints import Need
from pcmklog.incidents.failures.ranking import list_agent_complaints
from pcmklog.model import Line
from pcmklog.parsers.software.declarations import find_declaration
from pcmklog.parsers.software.meanings import LineMeaning
from pcmklog.state.attributes.history import find_last_change, get_time, has_fallen, read_history
from pcmklog.state.attributes.setters import find_setter, is_maintained, name_measurement
from pcmklog.state.attributes.witnesses import Assignment
from pcmklog.state.config.changes import WORD
from pcmklog.state.config.origins import find_origin
from pcmklog.state.host.actions.activities import read_typed_commands
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.blocked import Blockage
from pcmklog.state.resources.evictions import find_eviction
from pcmklog.state.sequences.daemon_run import MCP
from pcmklog.store import Store
from pcmklog.words import list_first, listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource
    from pcmklog.state.placement.explain import Reason

MAX_TARGETS = 4
MIN_LIKENESS = 0.75  # the similarity, from 0 to 1, at which a name counts as a misspelling of another


def explain_eviction(case: Case, question: WhyFound) -> Link | None:
    """Return the attribute that drove services off a node, the rule that tests it, and why a ping attribute fell."""
    if (eviction := find_eviction(case.store, question.finding)) is None:
        return None
    row, reason, line = eviction.change, eviction.reason, eviction.line
    rule = NoPlace(role="cause", reason=reason, **cite("inferred", line))
    pings = find_silent_targets(case, eviction.cib, line.source, [reason], row.ts)
    setter = None if pings.claims else find_setter(eviction.cib, row.name)
    why = (WhyValue(setter.id, row.node, get_time(row)),) if setter else ()
    return Link((cite_assignment(row, "trigger"), rule, *pings.claims), (*pings.questions, *why), pings.remedies)


def find_silent_targets(case: Case, cib: Cib, source: int, reasons: Sequence[Reason], at: float | None) -> Link:
    """Return the ping targets that did not answer, if the ping attribute is 0 on the nodes that the `reasons` exclude.

    If no ping resource explains the reasons, return what the measurement of another agent means.
    """
    for resource in (one for one in cib.list_providing("connectivity") if one.provided):
        name, targets = name_measurement(resource), resource.provided.split()
        barred = {one.node for one in reasons if name in one.attributes and one.node in cib.nodes}
        silent = [node for node in cib.nodes if node in barred and cib.nodes[node].attributes.text(name) == "0"]
        if silent and targets:
            if at is not None and (complaint := explain_complaint(case.store, resource, silent, at)):
                return complaint
            claim = conclude(
                "TargetsSilent",
                cite("inferred", Line(source, resource.line or 1)),
                "cause",
                resource=resource.id,
                attribute=name,
                targets=targets,
                nodes=silent,
                count=len(targets),
                first_targets=list_first(targets, MAX_TARGETS),
            )
            values = {"resource": resource.id, "targets": listing(targets)}
            check = make_remedy("check-ping-target", resource.id, values)
            cut = _blame_change(case, resource, silent, inf if at is None else at) or Link()
            return Link((claim, *cut.claims), remedies=cut.remedies if cut.is_conclusive else (*cut.remedies, check))
    meaning = explain_measurement(cib, source, reasons, at)
    return replace(meaning, questions=(*(one for one in meaning.questions if not _has_worked(case, one, reasons)),))


def _has_worked(case: Case, question: Question, reasons: Sequence[Reason]) -> bool:
    """Return whether an attribute had a good value after the change that a question asks for."""
    if not isinstance(question, WhoSet) or (origin := find_origin(case.store, question.ids, question.seen)) is None:
        return False
    for name, node in ((name, one.node or "") for one in reasons for name in one.attributes):
        changes = read_history(case.store, re.escape(name)).list_changes(name, node)
        earlier = [one for one in changes if get_time(one) <= (question.seen or inf) + ROUNDING_S][:-1]
        if earlier and earlier[-1].value and get_time(earlier[-1]) > origin.ts:
            return True
    return False


def _blame_change(case: Case, ping: Resource, nodes: Sequence[str], until: float) -> Link | None:
    """Return the changes of the network that came within one monitor before the attribute fell to 0 on these nodes."""
    name = name_measurement(ping)
    monitors = (one for one in ping.operations if one.name == "monitor")
    detection_times = (
        one.interval_ms / 1000 + ((one.timeout_ms or 0) / 1000 or DEFAULT_OPERATION_TIMEOUT_S) for one in monitors
    )
    delay_s = max(detection_times, default=DEFAULT_OPERATION_TIMEOUT_S)
    changes = (one for one in read_history(case.store, re.escape(name)).changes if get_time(one) <= until + ROUNDING_S)
    last_drops = {row.node: row.ts for row in changes if row.node in nodes and row.ts and has_fallen(row)}
    drops = [*last_drops.values()]
    if not drops:
        return None
    traffic = Need("traffic", "icmp", ping.parameters.text("host_list"))
    harm = describe_lost_connection(ping.id, nodes, (min(drops) - delay_s, max(drops)), traffic)
    return next(explain_harm(case, replace(harm, is_confirmed=len(drops) == len(nodes), is_on_each=True)))


# ---------------------------------------------------------------------- other measurements
# Find the resource that measures an attribute, and look up the meaning of the value in the service file of its agent.


def explain_measurement(cib: Cib, source: int, reasons: Sequence[Reason], at: float | None) -> Link:
    """Return the meaning of the first tested attribute whose value can be explained, for all nodes with that value."""
    tested: dict[tuple[str, str], list[str]] = {}
    for reason in reasons:
        for name in reason.attributes if reason.node in cib.nodes else ():
            node = cib.nodes[reason.node or ""]
            tested.setdefault((name, node.attributes.text(name)), []).append(node.name)
    primitives = [primitive for primitive in cib.resources.values() if primitive.software.name]
    for (name, value), nodes in tested.items():
        is_never_measured = not value and all(name_measurement(primitive) != name for primitive in primitives)
        for resource in primitives:
            support = cite("inferred", Line(source, resource.line or 1))
            links = (
                _blame_name(resource, name, support, at)
                if is_never_measured
                else _read_value(resource, name, value, listing(nodes), support, at)
            )
            if link := next(links, None):
                return link
    return Link()


def _read_value(
    resource: Resource, name: str, value: str, node: str, support: Support, at: float | None
) -> Iterator[Link]:
    """Yield the meaning of a value.  The service file lists it as the line `NAME=VALUE`, under the default name."""
    software, usual = resource.software, name_measurement(resource, is_usual=True)
    if software.measures and name != name_measurement(resource):
        return
    meaning = read_meaning(software, f"{usual or name}={value}", is_of_agent=False)
    parameter, declared = meaning.entry.get("parameter", "") if meaning else "", find_declaration(resource.agent)
    if not (meaning and meaning.is_own):
        return
    if parameter and declared and parameter not in declared.parameters:
        return  # the entry is for another of the agents that share the service file
    yield _link_meaning(resource, meaning, node, support, at)


def explain_complaint(store: Store, resource: Resource, nodes: Sequence[str], at: float) -> Link | None:
    """Return why an agent could not measure at all, if it said so on each of the nodes shortly before a time."""
    said = []
    for node in nodes:
        lines = list_agent_complaints(store, resource.id, node, at - DAMPENING_S, at + ROUNDING_S)
        meanings = ((line, read_meaning(resource.software, line.message)) for line in lines)
        decisive = ((line, meant) for line, meant in meanings if meant and meant.is_own and meant.is_deciding)
        if (found := next(decisive, None)) is None:
            return None
        said.append(found)
    line, meaning = said[0]
    support = cite("inferred", line.proof, line.ts, nodes[0])
    link = _link_meaning(resource, meaning, listing(nodes), support, at)
    quote = ProgramLogged(role="cause", program=line.program, quote=line.message, **support)
    return Link((*link.claims, quote), link.questions, link.remedies)


def _link_meaning(resource: Resource, meaning: LineMeaning, node: str, support: Support, at: float | None) -> Link:
    parameter = meaning.entry.get("parameter", "")
    values = {"resource": resource.id, "node": node, "name": parameter, **meaning.values}
    texts = ("cause", fill_cause(meaning, values)), ("detail", describe_value(resource, parameter))
    claim = Concluded(role="cause", kind=f"agent-{meaning.means}", values=texts, **support)
    step = write_step(meaning, resource.software, values)
    remedy = Remedy(resource.id, step, values, meaning.entry.get("prevent", ""))
    ids = resource.parameters.ids(*resource.parameters) if parameter else ()  # any of them may spoil the measurement
    return Link((claim,), (WhoSet(ids, at, at),) if ids else (), (remedy,))


def _blame_name(resource: Resource, tested: str, support: Support, at: float | None) -> Iterator[Link]:
    """Yield the mismatch if the tested name has this agent's prefix, but the resource sets another attribute."""
    measures = resource.software.measures
    prefix, _, rest = measures.get("default", "").partition("{")
    if prefix and tested.startswith(prefix):
        named = measures.get("parameter", "")
        parameter = named if named in resource.parameters else rest.rstrip("}") or named
        values = {"resource": resource.id, "tested": tested, "own": name_measurement(resource), "name": parameter}
        claim = Concluded(role="cause", kind="attribute-not-measured", values=tuple(values.items()), **support)
        ids, remedy = resource.parameters.ids(parameter), make_remedy("attribute-not-measured", resource.id, values)
        yield Link((claim,), (WhoSet(ids, at, at),) if ids else (), (remedy,))


# ---------------------------------------------------------------------- missing attributes
# A node lacks an attribute because a restart erased it, because its name is misspelt, or because only peers have it.


def cite_assignment(change: Assignment, role: Role, basis: Basis = "inferred") -> Observed:
    """Return the claim that an attribute got a new value."""
    support = cite(basis, change.proof, change.ts)
    old, new = change.old or "(unset)", change.value or "(unset)"
    return observe("AttributeChanged", support, role, name=change.name, owner=change.node, old=old, new=new)


def list_lacking(cib: Cib, reason: Reason) -> list[str]:
    """Return the attributes that a rule tests, that its node lacks, and that no agent sets."""
    node = cib.nodes.get(reason.node or "")
    names = [name for name in reason.attributes if node and name not in node.attributes and name[:1] != "#"]
    return [name for name in names if not is_maintained(cib, name)]


def find_wiped_value(store: Store, cib: Cib, reason: Reason, at: float | None) -> tuple[Assignment, float] | None:
    """Return the line that gave a node the transient attribute that it now lacks, and the later start of Pacemaker."""
    names, node = list_lacking(cib, reason), reason.node or ""
    run = find_last_run(store, node, MCP, at) if names and at is not None else None
    if run is None or run.began is None or at is None:
        return None
    last = find_last_change(store, names[0], node, at)
    return (last, run.began) if last and get_time(last) < run.began and last.value else None


def map_later_losses(store: Store, blockage: Blockage, reasons: Sequence[Reason]) -> dict[Reason, str]:
    """Return the later bans by the rules of these reasons, each with the value that a restart of its node wiped."""
    alike = [
        later for later in blockage.later if later.attributes and any(later.ids == reason.ids for reason in reasons)
    ]
    newest = find_input(store) if alike else None
    if newest is None or (cib := load_cib(store, newest.source)) is None:
        return {}
    return {later: wiped[0].value for later in alike if (wiped := find_wiped_value(store, cib, later, inf))}


def _cite_setting_command(store: Store, cib: Cib, change: Assignment, name: str, node: str) -> list[AnyClaim]:
    """Return the claim on the first typed command that set an attribute of a node, if there is such a command."""
    at = get_time(change)
    for command in read_typed_commands(store, at - COMMAND_EFFECT_S, at + ROUNDING_S, None):
        words = {*WORD.findall(command.subject)}
        targets = words & {*cib.nodes} or {command.node}  # a command that names no node is for the local node
        if name in words and node in targets:
            return [cite_activity(command, "cause", "inferred")]
    return []


def trace_lacking_attribute(store: Store, cib: Cib, blockage: Blockage, reasons: Sequence[Reason]) -> Link:
    """Return why the first node that is barred for the lack of an attribute does not have it."""
    for reason in (one for one in reasons if list_lacking(cib, one)):
        name, node = list_lacking(cib, reason)[0], cib.nodes[reason.node or ""]
        if wiped := find_wiped_value(store, cib, reason, blockage.at):
            row, restarted = wiped
            support = cite("inferred", row.proof, restarted, node.name)
            claim = conclude("AttributeLacking", support, "cause", name=name, how="wiped", value=row.value)
            if peers := listing(later.node or "" for later in map_later_losses(store, blockage, [reason])):
                claim = conclude(
                    "AttributeLostInTurn", support, "cause", name=name, how="wiped", value=row.value, peers=peers
                )
            commands = _cite_setting_command(store, cib, row, name, node.name)
            return Link((claim, *commands), remedies=(make_remedy("keep-attributes", name),))
        holders = [peer for peer in cib.nodes.values() if name in peer.attributes]
        # A name that exists together with the correct one on a peer is no misspelling, and `#` marks built-in names.
        known = {other for peer in holders for other in peer.attributes}
        others = {other.lower(): other for other in node.attributes if other not in known and other[:1] != "#"}
        if alike := get_close_matches(name.lower(), others, 1, MIN_LIKENESS):
            found, other = node.attributes[others[alike[0]]], others[alike[0]]
            how = "misspelt"
        elif holders:
            found, other = holders[0].attributes[name], holders[0].name
            how = "transient on peer" if found.owner == "status" else "on peer"
        else:
            continue
        claim = conclude(
            "AttributeLacking",
            cite("inferred", Line(blockage.input.source, found.line or 1), node=node.name),
            "cause",
            name=name,
            how=how,
            value=found.value,
            other=other,
        )
        return Link((claim,), remedies=(make_remedy("keep-attributes", name),))
    return Link()
