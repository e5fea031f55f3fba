"""Which known problems fit the lines of an incident?  One is the cause only on a second piece of evidence."""

from collections.abc import Callable, Iterator, Sequence
from ipaddress import ip_address, ip_interface
from math import inf
from typing import TYPE_CHECKING

from pcmklog.incidents.catalogue import Remedy, name_subject
from pcmklog.incidents.causes.moves.statements import has_complaint_ended
from pcmklog.incidents.causes.questions import Case, Link
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.concluded import Conclusion, KnownProblem, goes_deeper
from pcmklog.incidents.claims.observed import ProgramLogged, RuleStates
from pcmklog.incidents.failures.concern import Concern, list_failed_output
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import describe_subject, is_operation
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.guard import PROBLEM_CONFIRMED
from pcmklog.rules.engine import causes
from pcmklog.rules.known.errors import find_exception
from pcmklog.rules.known.lines import is_short_input, match_lines, match_short_input, resolve_proof
from pcmklog.rules.known.matching import Match, Proof, Record
from pcmklog.rules.known.speakers import name_speaker
from pcmklog.rules.known.words import write_checked_remedy, write_step
from pcmklog.state.config.config_files import list_nodes, read_files
from pcmklog.state.host.collected.inventory import read_interfaces
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.sequences.daemon_run import MESSAGING

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource

MAX_CANDIDATES = 4
MAX_EVIDENCE = 5  # of each finding, that is searched
KNOWN_PROBLEM_AFTER_S = 5.0  # after the first fault, in which that symptom can still be logged
KNOWN_PROBLEM_BEFORE_S = 300.0  # before the first fault, in which the symptom of a known problem can explain it


def find_known_problems(case: Case, claims: Sequence[AnyClaim]) -> Link:
    """Return the problems that say more than the `claims` of the chains; candidates are the causes of one line.

    A wrong setup is a candidate only for the first fault, and only if neither a move nor a rule has explained that:
    the lines of what followed have their usual causes too, which would all be wrong here.
    """
    root = case.by_id[case.incident.root]
    first = [*_list_open_lines(case, root, claims)]
    later = [proof for one in case.findings for proof in one.evidence[:MAX_EVIDENCE]]
    output = _list_agent_output(case, root)
    matches = [one for one in match_lines(case.store, [*first, *later]) if not one.is_harmless]
    matches = _drop_refuted(case, root, _drop_foreign(case, root, matches))
    misfits = [one for one in match_lines(case.store, output) if one.problem.packages and one.confirmation]
    matches += (one for one in misfits if all(one.problem != other.problem for other in matches))
    first += (record.proof for one in misfits for record in one.records)
    chosen = _choose_rivals(_rank_matches(matches, first, claims))
    advised = chosen if is_short_input(case.store) else chosen[:1]
    remedies = (_advise(root, one, has_rivals=len(chosen) > 1) for one in advised)
    return Link((*map(_claim, chosen), *_list_versions(case, chosen)), remedies=tuple(remedies))


def _rank_matches(matches: Sequence[Match], first: Sequence[Proof], claims: Sequence[AnyClaim]) -> list[Match]:
    """Return the problems that add to the claims: the confirmed ones, and then in the order of the `first` lines."""
    places = {proof: place for place, proof in reversed([*enumerate(first)])}
    has_candidates = any(one.role == "candidate" and isinstance(one, Conclusion | RuleStates) for one in claims)

    def find_place(match: Match) -> float:
        return min(places.get(record.proof, inf) for record in match.records)

    def adds_to_claims(match: Match) -> bool:
        if match.problem.kind == "bug":
            return bool(match.confirmation) or not _is_proven(claims)
        is_setup_of_first_fault = match.problem.kind == "setup" and find_place(match) < inf
        return is_setup_of_first_fault and (bool(match.confirmation) or not has_candidates)

    return sorted(filter(adds_to_claims, matches), key=lambda one: (not one.confirmation, find_place(one)))


def _choose_rivals(ranked: Sequence[Match]) -> list[Match]:
    """Return the best problem alone if it is confirmed, or else with the others that share a line with it."""
    rivals = [one for one in ranked if not {*one.records}.isdisjoint(ranked[0].records)]
    return rivals[: 1 if rivals and rivals[0].confirmation else MAX_CANDIDATES]


def _drop_foreign(case: Case, root: Finding, matches: Sequence[Match]) -> list[Match]:
    """Return the problems without the wrong setups whose lines do not concern the operation that failed."""
    setups = [one for one in matches if one.problem.kind == "setup"]
    if (subject := describe_subject(case.store, root) if setups and is_operation(root) else None) is None:
        return [*matches]
    concern = Concern(case.store, subject)
    foreign = [one for one in setups if all(concern.rejects(record.text) for record in one.records)]
    return [one for one in matches if one not in foreign]


def _drop_refuted(case: Case, root: Finding, matches: Sequence[Match]) -> list[Match]:
    """Return the problems that the collected state of the node does not contradict."""
    return [one for one in matches if not is_refuted_by_state(case, root, one)]


def _list_agent_output(case: Case, root: Finding) -> list[int]:
    """Return the last lines that the agent of the first fault wrote to stderr; there it shows that it does not fit."""
    if root.at is None:
        return []
    return list_failed_output(
        case.store,
        root,
        root.at - (KNOWN_PROBLEM_AFTER_S if root.operation else KNOWN_PROBLEM_BEFORE_S),
        root.at + KNOWN_PROBLEM_AFTER_S,
    )


def _list_versions(case: Case, chosen: Sequence[Match]) -> Iterator[AnyClaim]:
    for match in (one for one in chosen if one.confirmation and one.problem.packages):
        from pcmklog.incidents.causes.package_versions import list_package_claims  # noqa: PLC0415 - seldom needed

        if node := match.records[0].node:
            yield from list_package_claims(case.store, match.problem.packages, node, match.records[0].ts)


def _is_proven(claims: Sequence[AnyClaim]) -> bool:
    return any(one.role == "cause" and goes_deeper(one) for one in claims)


def _list_open_lines(case: Case, root: Finding, claims: Sequence[AnyClaim]) -> Iterator[Proof]:
    """Yield the lines of the first fault whose cause is still open, those that say most first."""
    store, is_paste = case.store, is_short_input(case.store)
    if any(one.role == "cause" and isinstance(one, Conclusion | RuleStates) for one in claims):
        return
    if causes.is_setting(root) and (root.id != case.incident.headline or not is_paste):
        return  # its rule has found what is wrong
    telling = [one for one in claims if isinstance(one, ProgramLogged) and one.role in ("cause", "clue")]
    if telling and telling[0].role == "cause" and classify_reason(telling[0].quote):
        yield from [resolve_proof(store, telling[0].evidence[0])] if is_paste else ()
        return
    yield from (resolve_proof(store, one.evidence[0]) for one in telling)
    yield from root.evidence[:MAX_EVIDENCE]
    if not (causes.is_setting(root) and root.at is None):  # no line leads up to what is wrong in a file
        yield from _list_loose_lines(case, root)


def _list_loose_lines(case: Case, root: Finding) -> Iterator[Proof]:
    """Yield the lines of a paste that have a symptom, may report trouble, lead up to a fault, and are no evidence."""
    taken = {proof for one in case.by_id.values() for proof in one.evidence}
    since, until = (
        (-inf, inf)
        if root.at is None
        else (root.at - KNOWN_PROBLEM_BEFORE_S, (root.until or root.at) + KNOWN_PROBLEM_AFTER_S)
    )
    for record in (record for match in match_short_input(case.store) for record in match.records):
        is_trouble = record.may_report_trouble or find_exception(record) or _is_own_output(record, root)
        if is_trouble and record.proof not in taken and (record.ts is None or since <= record.ts <= until):
            near = read_lines(case.store, record.node, record.ts - 1, record.ts + 1) if record.ts else ()
            own = (line for line in near if line.message in record.text and is_operation(root))
            if not any(has_complaint_ended(case, line, root.at or -inf) for line in own):
                yield record.proof


def _is_own_output(record: Record, root: Finding) -> bool:
    """Return whether a daemon relays what the agent of a failed resource printed, which it does as a notice."""
    return bool(name_speaker(record.text)) and any(f"{name}_" in record.text for name in root.resources)


def _claim(match: Match) -> KnownProblem:
    first, second = match.records[0], match.confirmation.proof if match.confirmation else None
    return KnownProblem(
        role="candidate" if match.confirmation is None else "cause",
        match=match,
        basis="inferred",
        evidence=(first.proof,) if second is None else (first.proof, second),
        at=first.ts,
        node=first.node,
    )


def _advise(root: Finding, match: Match, *, has_rivals: bool) -> Remedy:
    """Return the remedy of a confirmed problem, in place of that of its failure; else the check with the remedy."""
    values = {**dict(match.fields), "node": match.records[0].node or ""}
    if match.confirmation:
        return Remedy(
            name_subject(root), write_checked_remedy(match.problem, values), failure=root, signs=(PROBLEM_CONFIRMED,)
        )
    return Remedy(
        match.problem.id, write_step(match.problem, values, has_rivals=has_rivals), is_proven=False, is_addition=True
    )


# ---------------------------------------------------------------------- the collected state
# Check known problems against the state that was collected from a node, such as the output of `ip address`.
#
# The state was collected after the failure. It refutes a problem only if nothing suggests a repair in between.


def is_refuted_by_state(case: Case, finding: Finding, match: Match) -> bool:
    """Return whether the collected state of a finding's node contradicts an unconfirmed known problem."""
    if match.confirmation or not finding.node or not match.problem.refuted_by:
        return False
    return CHECKS[match.problem.refuted_by](case, finding, finding.node)


def _has_subnet(case: Case, finding: Finding, node: str) -> bool:
    """Return whether a node has an active interface that matches the parameters of an address resource."""
    if (resource := _find_unrepaired_resource(case, finding)) is None:
        return False
    ip, nic, netmask = map(resource.parameters.text, ("ip", "nic", "cidr_netmask"))
    try:
        wanted = ip_address(ip)
    except ValueError:
        return False
    interfaces, addresses = read_interfaces(case.store, node)
    active = {interface.name for interface in interfaces if interface.is_up}
    for own in addresses:
        is_as_configured = own.interface in active and nic in ("", own.interface) and netmask in ("", str(own.prefix))
        if is_as_configured and own.address != ip and wanted in ip_interface(f"{own.address}/{own.prefix}").network:
            return True
    return False


def _has_interface(case: Case, finding: Finding, node: str) -> bool:
    resource = _find_unrepaired_resource(case, finding)
    interfaces, _ = read_interfaces(case.store, node)
    return resource is not None and resource.parameters.text("nic") in {one.name for one in interfaces}


def _has_ring_address(case: Case, finding: Finding, node: str) -> bool:
    last_run = find_last_run(case.store, node, MESSAGING, inf)
    if last_run and last_run.how == "running" and (last_run.began or -inf) > (finding.at or -inf):
        return False
    _, addresses = read_interfaces(case.store, node)
    own = {one.address for one in addresses if one.interface != "lo"}
    files = (file for file in read_files(case.store, "corosync.conf") if file.node == node)
    return any(not own.isdisjoint(entry.addresses[:1]) for file in files for entry in list_nodes(file))


def _find_unrepaired_resource(case: Case, finding: Finding) -> Resource | None:
    """Return the resource that failed, unless it has run on that node since."""
    cib = case.load_cib(finding.at)
    if cib is None or len(finding.resources) != 1:
        return None
    name = strip_instance(finding.resources[0])
    runs = (run for run in list_runs(case.store) if (run.resource, run.node) == (name, finding.node))
    if any(run.first_seen > (finding.at or -inf) for run in runs):
        return None
    return cib.resources.get(name)


CHECKS: dict[str, Callable[[Case, Finding, str], bool]] = {
    "subnet-present": _has_subnet,
    "interface-present": _has_interface,
    "ring-address-present": _has_ring_address,
}
"""The checks by the values of `refuted_by` in a known problem."""
