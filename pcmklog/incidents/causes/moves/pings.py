"""Whose is the node attribute that a rule tests?  If it is a ping resource's, its targets fell silent."""

import re
from collections.abc import Sequence
from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.judging.harms import (
    DEFAULT_OPERATION_TIMEOUT_S,
    describe_lost_connection,
)
from pcmklog.incidents.causes.moves.attributes import cite_assignment
from pcmklog.incidents.causes.moves.measurements import explain_complaint, explain_measurement
from pcmklog.incidents.causes.questions import Case, Link, Question, WhoSet, WhyFound, WhyValue
from pcmklog.incidents.causes.suspects.changes import explain_harm
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.claims.observed import NoPlace
from pcmklog.incidents.failures.footprints import Need
from pcmklog.model import Line
from pcmklog.state.attributes.history import get_time, has_fallen, read_history
from pcmklog.state.attributes.setters import find_setter, name_measurement
from pcmklog.state.config.origins import find_origin
from pcmklog.state.resources.evictions import find_eviction
from pcmklog.words import list_first, listing

MAX_TARGETS = 4
if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource
    from pcmklog.state.placement.explain import Reason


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
    """Return the targets of the ping resource whose attribute is 0 on the nodes that these reasons bar.

    Without one, the value of another agent may have a meaning.
    """
    for resource in (one for one in cib.list_providing("connectivity") if one.provided):
        name, targets = name_measurement(resource), resource.provided.split()
        barred = {one.node for one in reasons if name in one.attributes and one.node in cib.nodes}
        silent = [node for node in cib.nodes if node in barred and cib.nodes[node].attributes.text(name) == "0"]
        if silent and targets:
            if at is not None and (own := explain_complaint(case.store, resource, silent, at)):
                return own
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
    rounds = (
        one.interval_ms / 1000 + ((one.timeout_ms or 0) / 1000 or DEFAULT_OPERATION_TIMEOUT_S) for one in monitors
    )
    delay_s = max(rounds, default=DEFAULT_OPERATION_TIMEOUT_S)
    changes = (one for one in read_history(case.store, re.escape(name)).changes if get_time(one) <= until + ROUNDING_S)
    drops = [*{one.node: one.ts for one in changes if one.node in nodes and one.ts and has_fallen(one)}.values()]
    if not drops:
        return None
    traffic = Need("traffic", "icmp", ping.parameters.text("host_list"))
    harm = describe_lost_connection(ping.id, nodes, (min(drops) - delay_s, max(drops)), traffic)
    return next(explain_harm(case, replace(harm, is_confirmed=len(drops) == len(nodes), is_on_each=True)))
