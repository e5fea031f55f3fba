"""Find the first step that went wrong in an incident, and the other failures that no reader may miss."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from math import inf
from operator import attrgetter

from pcmklog.common.spans import split_runs
from pcmklog.common.times import are_near, is_after, is_before, keep_dated_findings, unknown_first
from pcmklog.common.windows import BURST_GAP_S, SAME_MOMENT_S
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.concluded import EffectStands
from pcmklog.incidents.claims.grades import is_root_cause, is_symptom
from pcmklog.model import GRAVE, Finding
from pcmklog.rules.engine.causes import is_service_end, list_ancestors, load_graph
from pcmklog.store import Row

MAX_MAIN_FACTS = 2
OF_ONE_RESOURCE = ("address", "pid", "process", "login rules")  # needs that no two resources share


def find_first_failure(headline: Finding, findings: Sequence[Finding]) -> Finding | None:
    """Return the earliest link on the way to the gravest finding that can open a headline; none if that is itself."""
    chain = [*list_ancestors(headline, {finding.id: finding for finding in findings})][::-1]
    leading = [finding for finding in chain if f"{finding.code}:{finding.variant}".startswith(load_graph().leading)]
    leading = [finding for finding in leading if finding.severity != "info" and not _is_awaited(finding, headline)]
    splits = (finding for finding in leading if finding.code in load_graph().splits)
    is_link = bool(leading) and leading[0].code in load_graph().link_losses  # the split says more than one link
    return next(splits, leading[0]) if is_link else next(iter(leading), None)


def _is_awaited(failure: Finding, headline: Finding) -> bool:
    """Return whether the gravest finding is a wait that began before a failure, and names its resource already."""
    is_later = is_after(failure.at, headline.at)
    return is_later and bool(failure.resources) and failure.resources == headline.resources


def find_second_fault(findings: Iterable[Finding], told: Sequence[Finding]) -> Finding | None:
    """Return the failure of what should have mended the first one, such as a fork or a fencing."""
    codes = {*load_graph().failed_recoveries} - {finding.code for finding in told}
    own = (finding for finding in findings if finding.code in codes and finding.severity in GRAVE)
    return min(own, key=lambda finding: finding.at or inf, default=None)


def is_restated(first: Finding, headline: Finding) -> bool:
    """Return whether two findings are the same event, as two rules see it."""
    is_pair = f"{first.code} {headline.code}" in load_graph().same_event and first.node == headline.node
    return is_pair and are_near(first.at, headline.at, SAME_MOMENT_S)


def list_main_facts(findings: Iterable[Finding], told: Sequence[Finding]) -> Iterator[Finding]:
    """Yield one finding for each of the most important failures of the stack that are not `told` otherwise."""
    codes, seen = load_graph().main_facts, {*map(_classify, told)}
    own = [finding for finding in findings if finding.code in codes and _classify(finding) not in seen]
    own = [finding for finding in own if finding.severity in GRAVE or not finding.caused_by]
    own = [finding for finding in own if not any(is_restated(other, finding) for other in told)]
    own.sort(key=lambda finding: ("aborted" in finding.extra, -unknown_first(finding.at)))
    firsts = {finding.code: finding for finding in own}
    yield from [firsts[code] for code in codes if code in firsts and firsts[code].severity != "info"][:MAX_MAIN_FACTS]


def list_last_repeat(root: Finding, findings: Iterable[Finding], told: Sequence[Finding]) -> list[Finding]:
    """Return the last time that a start or stop failed like the first one, without following from it."""
    alike = (finding for finding in findings if finding.code == root.code and root.code in load_graph().retried)
    later = (finding for finding in alike if not finding.caused_by and is_after(finding.at, root.at))
    return sorted((finding for finding in later if finding not in told), key=lambda finding: unknown_first(finding.at))[
        -1:
    ]


def _classify(finding: Finding) -> tuple[str, bool]:
    """Return the kind of a failure; that the parent of the daemons aborted is one of its own."""
    return finding.code, "aborted" in finding.extra


def list_series(first: Finding, findings: Iterable[Finding]) -> list[Finding]:
    """Return the kills of daemons that came in one row with this one, also in other incidents; none if it is alone."""
    if not first.daemon or first.variant not in load_graph().from_outside:
        return []
    alike = (finding for finding in findings if (finding.code, finding.variant) == (first.code, first.variant))
    dated = sorted(keep_dated_findings(alike), key=attrgetter("at"))
    rows = split_runs(dated, lambda last, finding: finding.at - last.at <= BURST_GAP_S)
    own = next((row for row in rows if any(finding is first for finding in row)), [])
    return [*own] if len({(finding.node, finding.daemon) for finding in own}) > 1 else []


# ---------------------------------------------------------------------- failures beside the cause
# Find the failures of an incident that its cause does not explain: two faults may come at one time.


def list_open_failures(
    root: Finding, findings: Sequence[Finding], causes: Sequence[AnyClaim], outages: Sequence[Row]
) -> Iterator[Finding]:
    """Yield the first fault of a node or link, and the failed monitors of other services, each for one resource."""
    services = {row.resource: row.parent or row.resource for row in outages}
    hit = {
        services.get(one.user) if isinstance(one, EffectStands) and one.part in OF_ONE_RESOURCE else None
        for one in filter(is_root_cause, causes)
    }
    if not hit or None in hit:
        return
    if not root.resources and is_symptom(root):
        yield root
    for one in (one for one in findings if one.operation == "monitor" and is_symptom(one) and not one.caused_by):
        for name in (name for name in one.resources if name in services and services[name] not in hit):
            hit.add(services[name])
            yield replace(one, resources=(name,), quote="") if one.resources[1:] else one


def list_relapses(
    root: Finding, findings: Sequence[Finding], causes: Sequence[AnyClaim], outages: Sequence[Row]
) -> Iterator[Finding]:
    """Yield the ends of services that had failed over well, if the cause lies only on the node that they left."""
    places = {one.node for one in filter(is_root_cause, causes)}
    if root.resources or not places or None in places:
        return
    for one in (one for one in findings if is_service_end(one) and not one.caused_by and one.node not in places):
        arrivals = (row for row in outages if row.resource in one.resources and row.source != one.node == row.target)
        if is_symptom(one) and any(is_before(row.ended, one.at) for row in arrivals):
            yield one
