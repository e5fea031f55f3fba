"""Why did an agent set a value, or a secondary stop following?  Ask its service, then the changes."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING

from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.harms import describe_lost_connection
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect, link_suspect
from pcmklog.incidents.causes.moves.statements import advise_on_line, find_lines
from pcmklog.incidents.causes.questions import Case, Link, WhyFailed, WhyValue
from pcmklog.incidents.causes.suspects.agent_lines import list_stated_causes
from pcmklog.incidents.causes.suspects.changes import blame_changes, explain_harm
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.failures.agent_lines import read_meaning
from pcmklog.incidents.failures.footprints import Need
from pcmklog.incidents.failures.ranking import Telling, list_own_lines
from pcmklog.incidents.failures.subjects import Subject, describe_subject
from pcmklog.model import Finding
from pcmklog.state.attributes.refusals import RefusedWrite, list_refused_writes
from pcmklog.state.history.change import is_on
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.replication.databases import find_port
from pcmklog.state.replication.lags import FLAP_S
from pcmklog.state.replication.signs import FOLLOWING, index_signs
from pcmklog.state.resources.tables import list_runs

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource

RECONNECT_S = 15.0  # after a flip, in which a service tries again and says why it cannot
REPLICATION_TIMEOUT_S = 120.0  # for which a replication may wait for a silent peer
SUDO_RULES = "/etc/sudoers"
WORDED = 100  # points, more than any other line has
MAX_NODES = 3


def explain_value(case: Case, question: WhyValue) -> Link | None:
    """Return the reason that a service gave for a value, and the change that led to it."""
    cib = case.load_cib(question.at)
    if cib is None or (resource := cib.resources.get(question.resource)) is None:
        return None
    refusals = list_refused_writes(case.store) if question.refused else ()
    if refused := next((one for one in refusals if one.wanted.proof == question.refused), None):
        return _explain_refusal(case, refused)
    runs = (run for run in list_runs(case.store) if run.resource == resource.id and run.covers(question.at - 1))
    nodes = [*dict.fromkeys((question.node, *(run.node for run in runs if resource.is_promotable)))][:MAX_NODES]
    failures = [one for node in nodes if (one := _describe_failure(case, question, node))]
    spoken = max((one for one in failures if one.lines), key=lambda one: one.lines[0].score, default=None)
    said = _quote_reason(spoken) if spoken else Link()
    changes = [*_blame_network(case, resource, nodes, question.at)]
    for failure in [spoken] if spoken else failures:
        changes += blame_changes(failure)
    if proven := next((link for link in changes if link.has_role("cause")), None):
        return Link((*proven.claims, *said.claims), said.questions, (*said.remedies, *proven.remedies))
    if said.claims:
        return said
    suspected = next((link for link in changes if link.has_role("candidate")), None)
    return suspected or _explain_timeout(case, question, resource)


def _explain_timeout(case: Case, question: WhyValue, resource: Resource) -> Link | None:
    """Return that a replication fell silent.  If both servers waited, neither hung, and the network is at fault."""
    runs = (run for run in list_runs(case.store) if (run.resource, run.role) == (resource.id, "promoted"))
    primary = next((run.node for run in runs if run.covers(question.at) and run.node != question.node), None)
    own = [one for one in index_signs(case.store).get(resource.id, ()) if one.node in (primary, question.node)]
    followed = (one.ts for one in own if one.shows in FOLLOWING and one.ts < question.at)
    since, until = max([question.at - REPLICATION_TIMEOUT_S, *followed]), min(question.at + RECONNECT_S, question.until)
    timeouts = {one.node: one for one in reversed(own) if one.shows == "timeout" and since < one.ts <= until}
    if primary is None or not timeouts:
        return None
    first, port = min(timeouts.values(), key=lambda one: one.ts), find_port(resource)
    values = {"node": question.node, "primary": primary, "port": f"port {port}" if port else "the database"}
    values |= {"waiting": first.node, "silent": primary if first.node != primary else question.node}
    kind, ruling = ("replication-cut", PROVEN) if len(timeouts) > 1 else ("replication-silent", POSSIBLE)
    claim = Concluded(kind=kind, values=tuple(values.items()), **cite("inferred", first.proof, first.ts, first.node))
    claim = replace(claim, evidence=tuple(one.proof for one in sorted(timeouts.values(), key=lambda one: one.ts)))
    about = resource.id if ruling is PROVEN else f"network of {resource.id}"
    return link_suspect(Suspect(ruling, [claim], [make_remedy(kind, about, values)]))


def _describe_failure(case: Case, question: WhyValue, node: str) -> Failure | None:
    """Return the flip as a failed monitor on a node, with only those lines that give a reason."""
    at = min(question.at + RECONNECT_S, question.until)
    monitor = Finding(node, "", at=at, severity="error", resources=(question.resource,), operation="monitor")
    if (subject := describe_subject(case.store, monitor)) is None:
        return None
    subject = replace(subject, began=max(subject.since, subject.began - (at - question.at)))
    lines = [one for one in find_lines(case, subject) if one.is_cause and one.has_reason and not one.is_symptom]
    signs = (sign for sign in index_signs(case.store).get(question.resource, ()) if sign.node == question.node)
    followed = (sign.ts for sign in signs if sign.shows in FOLLOWING and not sign.is_stated)
    mended = max((ts for ts in followed if ts < question.at - FLAP_S), default=-inf)
    lines = [told for told in lines if told.line.ts > mended]
    return Failure(case, WhyFailed(subject, (*(_find_worded_line(case, subject, question.at) or lines),)))


def _find_worded_line(case: Case, subject: Subject, at: float) -> list[Telling]:
    """Return the nearest line whose cause the service's file words; at a flip, one that is only likely counts too."""
    own = ((line, read_meaning(subject.software, line.message)) for line in list_own_lines(case.store, subject))
    worded = (line for line, meaning in own if meaning and meaning.is_own and line.ts >= at - RECONNECT_S)
    line = min(worded, key=lambda one: abs(one.ts - at), default=None)
    return [Telling(line, WORDED - round(abs(line.ts - at)), is_cause=True, has_reason=True)] if line else []


def _quote_reason(failure: Failure) -> Link:
    line = failure.lines[0].line
    support = cite("inferred", line.proof, line.ts, line.node)
    quote = ProgramLogged(role="cause", program=line.program, quote=line.message, **support)
    meaning = next((link_suspect(replace(one, ruling=PROVEN)) for one in list_stated_causes(failure)), Link())
    remedies = meaning.remedies or (advise_on_line(failure.case, failure.subject, failure.lines),)
    return Link((*meaning.claims, quote), meaning.questions, tuple(replace(one, is_specific=True) for one in remedies))


def _blame_network(case: Case, resource: Resource, nodes: Sequence[str], at: float) -> Iterator[Link]:
    if port := find_port(resource):
        harm = describe_lost_connection(
            "the replication", nodes, (at - REPLICATION_TIMEOUT_S, at), Need("traffic", f"tcp/{port}")
        )
        yield from explain_harm(case, replace(harm, is_between_nodes=True))


def _explain_refusal(case: Case, refused: RefusedWrite) -> Link:
    """Return that sudo refused a write, and the change of its rules."""
    wanted, command, reason = refused
    node, values = command.node or "", {"name": wanted.name, "value": wanted.value, "account": command.user}
    values |= {"node": node, "reason": reason}
    support = cite("inferred", command.proof, command.ts, node)
    claim = Concluded(role="cause", kind="write-refused", values=tuple(values.items()), **support)
    history = read_change_history(case.store)
    edits = (one for one in history.list_between(-inf, command.ts) if one.target.startswith(SUDO_RULES))
    standing = [one for one in edits if is_on(one, node) and history.find_end(one).at > command.ts]
    acts = (cite_activity(one.activity, "before", "inferred") for one in standing[-1:])
    return Link((claim, *acts), remedies=(make_remedy("write-refused", wanted.name, values),))
