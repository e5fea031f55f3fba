"""Which finding led to which, and where it began.

`causes.toml` says which fault may lead to which, on the same node or anywhere, within how many seconds.  Among its
possible causes a finding prefers one that shares an id or a name with it, then the strongest edge, then the nearest in
time.  No finding becomes the cause of its own ancestor.  No link that is only inferred crosses a recovery of the
cluster.  What has no cause is a root; roots are ranked by their severity and by how much followed from them.
"""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from itertools import product
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.times import keep_dated_findings, unknown_last
from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.rows import group_rows
from pcmklog.model import GRAVE, SAYS_WHY, SEVERITIES, Finding, Link
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.identities import BASES, BY_TIME, SHORT_LIVED, find_shared_kinds, list_identities
from pcmklog.rules.engine.patterns import EventPattern
from pcmklog.rules.engine.periods import Periods
from pcmklog.rules.engine.strict_toml import read_section
from pcmklog.state.disruptions import Disruptions

LASTING_CAUSE_S = 60.0  # a fault that lasts longer may be a cause at any time


@dataclass(frozen=True)
class Edge:
    """One line of `causes.toml`: a fault of `cause` may lead to one of `effect` within `within` seconds."""

    cause: str
    effect: str
    within: float
    anywhere: bool
    after: float
    rank: int
    same_node: bool
    dated: bool = False
    variant: str = ""
    daemon: str = ""
    by: str = ""
    forces: bool = False
    one_fault: bool = False
    effect_variant: str = ""

    def allows(self, cause: Finding) -> bool:
        """Return whether a finding of the right code can be the cause, whatever its node and time."""
        if cause.severity == "info" or cause.is_only_quoted or cause.variant in load_graph().results:
            return False
        if cause.at is None and (self.dated or cause.variant in load_graph().of_any_age):
            return False
        return self.variant in ("", cause.variant) and self.daemon in ("", cause.daemon)


class Bystander(NamedTuple):
    """A `[[bystander]]` entry of `causes.toml`: when a fault of the machine did not affect the cluster."""

    quiet_s: float
    effects: Mapping[str, float]
    routine_effects: tuple[str, ...] = ()


class Aftermath(NamedTuple):
    """An entry `[[aftermath]]` of `causes.toml`: known errors that come with a fault."""

    codes: tuple[str, ...]
    pattern: EventPattern
    node_field: str
    resource_field: str
    at_end_of: str = ""  # the role of the daemon at whose end they come, if not at once


class Graph(NamedTuple):
    """The content of `causes.toml`, which describes its keys; `edges` are by the code of the effect."""

    edges: Mapping[str, Sequence[Edge]]
    bystanders: Mapping[str, Bystander]
    aftermaths: tuple[Aftermath, ...]
    seldom: tuple[str, ...]
    aside: tuple[str, ...]
    lasting: tuple[str, ...]
    background: tuple[str, ...]
    remarks: tuple[str, ...]
    about_bundle: tuple[str, ...]
    of_any_age: tuple[str, ...]
    results: tuple[str, ...]
    restating: tuple[str, ...]
    closing: tuple[str, ...]
    of_machine: tuple[str, ...]
    fencings: tuple[str, ...]
    failed_fencings: tuple[str, ...]
    node_losses: tuple[str, ...]
    node_ends: tuple[str, ...]
    self_fencings: tuple[str, ...]
    deliberate: tuple[str, ...]
    from_outside: tuple[str, ...]
    lingering: tuple[str, ...]
    unbroken: tuple[str, ...]
    absences: tuple[str, ...]
    stuck: tuple[str, ...]
    with_fencing: tuple[str, ...]
    coincidences: tuple[str, ...]
    symptoms: tuple[str, ...]
    self_explaining: tuple[str, ...]
    with_reason: tuple[str, ...]
    halting: tuple[str, ...]
    refused_starts: tuple[str, ...]
    service_ends: tuple[str, ...]
    quorum_losses: tuple[str, ...]
    pauses: tuple[str, ...]
    fatal_stops: tuple[str, ...]
    of_stops: tuple[str, ...]
    hung_shutdowns: tuple[str, ...]
    failed_operations: tuple[str, ...]
    late_starts: tuple[str, ...]
    respawns: tuple[str, ...]
    left_running: tuple[str, ...]
    fail_counts: tuple[str, ...]
    of_data: tuple[str, ...]
    unreachable: tuple[str, ...]
    leading: tuple[str, ...]
    link_losses: tuple[str, ...]
    same_event: tuple[str, ...]
    main_facts: tuple[str, ...]
    failed_recoveries: tuple[str, ...]
    retried: tuple[str, ...]
    automatic_stops: tuple[str, ...]
    of_startups: tuple[str, ...]
    of_stack: tuple[str, ...]
    barring_start: tuple[str, ...]
    unsaved: tuple[str, ...]
    failed_joins: tuple[str, ...]
    of_forks: tuple[str, ...]
    daemon_ends: tuple[str, ...]
    orphans: tuple[str, ...]
    without_fencing: tuple[str, ...]
    lost_messaging: tuple[str, ...]
    of_copies: tuple[str, ...]
    splits: tuple[str, ...]
    beside_stack: tuple[str, ...]


@cache
def load_graph() -> Graph:
    """Load the graph of causes."""
    by_effect: dict[str, list[Edge]] = defaultdict(list)
    with read_section(packaged.table("pcmklog.rules.engine", "causes.toml"), "causes.toml") as table:
        for rank, entry in enumerate(table.entries("edge")):
            entry.require("cause", "effect", "within")
            terms = (
                entry.get("within", 0.0), entry.flag("anywhere"), entry.get("after", -ROUNDING_S), rank,
                entry.flag("same_node"), entry.flag("dated"), entry.get("variant", ""), entry.get("daemon", ""),
                entry.choice("by", tuple(BASES)), entry.flag("forces"), entry.flag("one_fault"),
                entry.get("effect_variant", ""),
            )  # fmt: skip
            for cause, effect in product(entry.strings("cause"), entry.strings("effect")):
                edge = Edge(cause, effect, *terms)
                if cause != effect or edge.by:
                    by_effect[effect].append(edge)
        bystanders: dict[str, Bystander] = {}
        for entry in table.entries("bystander"):
            effects = {
                prefix: effect.get("within", 0.0)
                for effect in entry.entries("effect")
                for prefix in effect.strings("codes") or ("",)
            }
            bystander = Bystander(entry.get("quiet", 0.0), effects, entry.strings("routine_effect"))
            bystanders |= dict.fromkeys(entry.strings("codes"), bystander)
        aftermaths = tuple(
            Aftermath(
                entry.strings("codes"),
                EventPattern.read(entry),
                entry.get("node_field", ""),
                entry.get("resource_field", ""),
                entry.get("at_end_of", ""),
            )
            for entry in table.entries("aftermath")
        )
        return Graph(dict(by_effect), bystanders, aftermaths, *map(table.strings, Graph._fields[3:]))


def is_fault(finding: Finding) -> bool:
    """Return whether a finding reports a fault, as opposed to information or background on logs and stack."""
    return finding.severity != "info" and not finding.code.startswith(load_graph().background)


def is_known_fault(finding: Finding) -> bool:
    """Return whether a finding reports the fault of its rule, and does not only quote a line."""
    return is_fault(finding) and not finding.is_only_quoted


def is_remark(finding: Finding) -> bool:
    """Return whether a finding only quotes, or is about configuration, versions, clocks or logs and nothing failed."""
    return finding.is_only_quoted or (is_setting(finding) and finding.severity not in GRAVE)


def is_setting(finding: Finding) -> bool:
    """Return whether a finding is about configuration or versions, whatever its severity.

    Such a fault lasts until it is corrected.
    """
    return finding.code.startswith(load_graph().remarks)


def is_mismatch(finding: Finding) -> bool:
    """Return whether nodes cannot work together because of their plugins, stacks or releases."""
    return finding.code.startswith("VER") and finding.severity in GRAVE and len(finding.nodes) > 1


def is_coincidence(finding: Finding) -> bool:
    """Return whether a finding only says that a change and a failure were near in time."""
    return finding.code in load_graph().coincidences


def is_from_outside(finding: Finding) -> bool:
    """Return whether a finding is something that was done to the cluster, such as a kill or a fencing by hand."""
    return finding.variant in load_graph().from_outside


def is_service_end(finding: Finding) -> bool:
    """Return whether a finding says that a running service ended."""
    return not {finding.code, finding.variant}.isdisjoint(load_graph().service_ends)


def outlasts_recovery(finding: Finding) -> bool:
    """Return whether a fault is still there when the cluster has recovered from what it caused."""
    is_repeated = finding.code in load_graph().symptoms and not is_coincidence(finding)  # as long as it is there
    return finding.at is None or (is_setting(finding) and not is_repeated) or finding.code in load_graph().lingering


def is_about_bundle(finding: Finding) -> bool:
    """Return whether a finding says what the bundle lacks."""
    return finding.code.startswith(load_graph().about_bundle)


def says_why(finding: Finding) -> bool:
    """Return whether the rule declares that the title gives a reason, or the program that it quotes gives one."""
    is_listed = not {finding.code, finding.variant}.isdisjoint(load_graph().with_reason)
    return is_listed or SAYS_WHY in finding.extra or " because " in finding.quote


def restates_cause(code: str, severity: str | None, caused_by: Sequence[str]) -> bool:
    """Return whether a finding only says what its cause says, so that a summary can leave it out."""
    return code in load_graph().restating and severity == "warning" and bool(caused_by)


def number_findings(findings: Sequence[Finding]) -> list[Finding]:
    """Sort findings by time and severity, and give them ids."""
    return [replace(finding, id=f"f{n}") for n, finding in enumerate(sorted(findings, key=make_sort_key), 1)]


def make_sort_key(finding: Finding) -> tuple[float, int, str, bool, str]:
    """Return what orders findings: time, then severity.  Ids must not, since a saved database has other ones."""
    # With whole seconds, a failed operation has the same time as the scheduler's reaction, which names no operation.
    is_reaction = not finding.operation
    return unknown_last(finding.at), -_grave(finding), finding.code, is_reaction, finding.node or ""


def link_findings(findings: Sequence[Finding], disruptions: Disruptions | None = None) -> list[Finding]:
    """Return the findings with `caused_by` and `link` filled in; no inferred link crosses a recovery."""
    disruptions, linker = disruptions or Disruptions(), _Linker(findings)
    # What came from outside may end a period itself, so it is settled first.
    recoveries = Periods(disruptions)
    findings = [linker.link(one, recoveries) if is_from_outside(one) else one for one in findings]
    periods = find_periods(findings, disruptions)
    return [one if is_from_outside(one) else linker.link(one, periods) for one in findings]


def find_periods(findings: Iterable[Finding], disruptions: Disruptions) -> Periods:
    """Return the periods between the recoveries of a cluster, and between the acts from outside among its findings."""
    acts = (one.at for one in findings if is_from_outside(one) and not one.caused_by and one.at is not None)
    return Periods(disruptions, acts)


def confine_to_period(finding: Finding, periods: Periods, disruptions: Disruptions) -> Finding:
    """Return a finding with only that part of its time range which counts for its incident.

    A state that a fault leaves behind does not prolong the incident.  The last line of a lost node may be older than
    the previous recovery.
    """
    if finding.at is None or finding.until is None or not periods.are_apart(finding.at, finding.until):
        return finding
    if finding.code in load_graph().absences:
        lost = disruptions.find_loss(finding.node or "", finding.at, finding.until)
        return replace(finding, at=lost) if periods.are_apart(finding.at, lost) else finding
    is_state = (finding.severity == "warning" and not is_late_start(finding)) or outlasts_recovery(finding)
    return replace(finding, until=None) if is_state else finding


def find_roots(findings: Sequence[Finding]) -> list[Finding]:
    """Return the findings that nothing caused, the weightiest first; those of severity info are left out."""
    weight = _followers(findings)
    found = [f for f in findings if not f.caused_by and f.severity != "info"]
    return sorted(found, key=lambda f: (-_score(f, weight[f.id]), unknown_last(f.at)))


def find_origin(finding: Finding, by_id: Mapping[str, Finding]) -> Finding:
    """Return the finding at which the links from one end."""
    return [finding, *list_ancestors(finding, by_id)][-1]


def is_aside(finding: Finding) -> bool:
    """Return whether a finding is only about another program."""
    return finding.code in load_graph().aside and finding.severity not in GRAVE


def is_seldom_root(finding: Finding) -> bool:
    """Return whether a finding tells a state, a hint or the last link of a chain."""
    return finding.is_only_quoted or (finding.code in load_graph().seldom and not is_from_outside(finding))


def list_ancestors(finding: Finding, by_id: Mapping[str, Finding]) -> Iterator[Finding]:
    """Yield the findings that led to one, the nearest cause first."""
    while finding.caused_by and finding.caused_by[0] in by_id:
        finding = by_id[finding.caused_by[0]]
        yield finding


def _followers(findings: Sequence[Finding]) -> dict[str, int]:
    """How many findings go back to each."""
    by_id = {finding.id: finding for finding in findings}
    count = dict.fromkeys(by_id, 0)
    for finding in findings:
        for cause in list_ancestors(finding, by_id):
            count[cause.id] += 1
    return count


def _grave(finding: Finding) -> int:
    return SEVERITIES.index(finding.severity or "info")


def _score(finding: Finding, followers: int) -> float:
    """How likely it began here: by what followed, and how grave it is."""
    score = _grave(finding) + min(followers, 6) * 0.7 + finding.confidence * 0.5
    aside = finding.severity == "warning" and not followers and is_aside(finding)
    return score - 4.0 if aside or is_seldom_root(finding) else score


class _Dated:
    """Findings of one code, from which those near a moment are taken without a look at all others."""

    def __init__(self, findings: Sequence[Finding]) -> None:
        self._always = [
            f for f in findings if f.at is None or (f.until is not None and f.until - f.at > LASTING_CAUSE_S)
        ]
        once = {f.id for f in self._always}
        self._dated = sorted(keep_dated_findings(f for f in findings if f.id not in once), key=attrgetter("at"))
        self._times = [f.at for f in self._dated]

    def near(self, effect: Finding, edge: Edge) -> Iterator[Finding]:
        """What may be the cause by its time: what lasted long or has no time, and what began shortly before."""
        yield from self._always
        if effect.at is None:
            yield from self._dated if edge.by == "line" else ()
            return
        last = max(
            effect.at - edge.after, effect.until or effect.at if effect.code in load_graph().lasting else effect.at
        )
        first = bisect_left(self._times, effect.at - edge.within - LASTING_CAUSE_S)
        yield from self._dated[first : bisect_right(self._times, last)]


class _Linker:
    """Finds the cause of one finding after the other, so that none becomes the cause of its own ancestor."""

    def __init__(self, findings: Sequence[Finding]) -> None:
        grouped: dict[str, list[Finding]] = group_rows(findings, "code")
        self._by_code = {code: _Dated(found) for code, found in grouped.items()}
        self._identities = {finding.id: list_identities(finding) for finding in findings}
        self._parents: dict[str, str] = {}

    def link(self, finding: Finding, periods: Periods) -> Finding:
        """Return a finding with its best cause: by identity, then by the strongest edge, then the nearest in time."""
        best = min(self._list_causes(finding, periods), default=None)
        if best is None:
            return finding
        self._parents[finding.id] = best.id
        return replace(finding, caused_by=(best.id,), link=best.link)

    def _list_causes(self, finding: Finding, periods: Periods) -> Iterator[_Cause]:
        for edge in () if finding.is_only_quoted else load_graph().edges.get(finding.code, ()):
            if edge.cause not in self._by_code or (is_from_outside(finding) and not edge.forces):
                continue
            if edge.effect_variant not in ("", finding.variant):
                continue
            for other in self._by_code[edge.cause].near(finding, edge):
                gap = _gap(other, finding, edge) if other.id != finding.id and edge.allows(other) else None
                if gap is None or gap > edge.within or not _is_in_reach(edge, other, finding):
                    continue
                shared = find_shared_kinds(self._identities[other.id], self._identities[finding.id])
                if (edge.by and edge.by not in shared) or _descends(other.id, finding.id, self._parents):
                    continue
                link = Link(BASES[shared[0]], shared[0]) if shared else BY_TIME
                is_tied = (link.basis == "logged" and link.by not in SHORT_LIVED) or edge.one_fault
                if is_tied or not _was_over(other, finding, periods, is_alike=bool(shared)):
                    is_old = periods.was_mended(other.at, finding.at)
                    yield _Cause(not shared, is_old, edge.rank, abs(gap), other.id, link)


class _Cause(NamedTuple):
    """A possible cause of a finding; the best one sorts first."""

    is_by_time_only: bool
    is_of_earlier_incident: bool
    rank: int
    gap: float
    id: str
    link: Link


def _is_in_reach(edge: Edge, cause: Finding, effect: Finding) -> bool:
    """Return whether two findings are on nodes that an edge can join, and the cause did not spare the effect."""
    if cause.spared and effect.resources and {*map(strip_instance, effect.resources)} <= {*cause.spared}:
        return False
    if edge.same_node and cause.node and effect.node and cause.node != effect.node:
        return False
    return edge.anywhere or _same_place(cause, effect)


def _was_over(cause: Finding, effect: Finding, periods: Periods, *, is_alike: bool) -> bool:
    """Return whether the cluster had recovered from a fault before another began.

    The span of most findings is a series of repeats, and only its first moment is known.  The later ones count for an
    effect that is about the same thing.  A node that the cluster has recovered without is no cause on other nodes.
    A setting that did harm, and was not complained of since the recovery, has been corrected.
    """
    if outlasts_recovery(cause):
        is_fatal = is_setting(cause) and cause.severity in GRAVE
        return is_fatal and periods.was_mended(cause.until or cause.at, effect.at)
    is_left_out = cause.code in load_graph().absences and effect.node != cause.node
    is_whole_span = is_alike or (cause.code in load_graph().unbroken and not is_left_out)
    return periods.are_apart(cause.until or cause.at if is_whole_span else cause.at, effect.at)


def _same_place(a: Finding, b: Finding) -> bool:
    places_a = {a.node, *a.nodes} - {None}
    places_b = {b.node, *b.nodes} - {None}
    return not places_a or not places_b or bool(places_a & places_b)


def _gap(cause: Finding, effect: Finding, edge: Edge) -> float | None:
    """Seconds from the cause to the effect, None if it came too early.

    0 while the cause lasts or where it comes into what hangs; a cause without a time (a configuration) fits always.
    So does one that cites the line of a file which its effect is about.
    """
    if cause.at is None:
        return 0.0
    if effect.at is None:
        return 0.0 if edge.by == "line" else None
    if _began_during_hang(cause, effect) and not _can_result_from(cause, effect):
        return 0.0
    if effect.at - cause.at < edge.after:
        return None
    if cause.until is not None and cause.at <= effect.at <= cause.until:
        return 0.0
    return effect.at - cause.at


def _began_during_hang(finding: Finding, hang: Finding) -> bool:
    """Return whether a fault began during a wait or a hang, which is dated by its start and may be blocked later."""
    if hang.code not in load_graph().lasting or finding.at is None or hang.at is None or hang.until is None:
        return False
    return hang.at <= finding.at <= hang.until


def _can_result_from(finding: Finding, hang: Finding) -> bool:
    """Return whether a hang can explain a fault that began during it.  The order in time then decides the direction."""
    edges = (edge for edge in load_graph().edges.get(finding.code, ()) if edge.cause == hang.code)
    return any(edge.allows(hang) and _is_in_reach(edge, hang, finding) for edge in edges)


def _descends(finding: str, ancestor: str, parents: dict[str, str]) -> bool:
    while finding in parents:
        finding = parents[finding]
        if finding == ancestor:
            return True
    return False


def is_failed_restart(failure: Finding, start: Finding, tasks: Collection[str] = ("start", "promote")) -> bool:
    """Return whether a resource failed while it ran, and then in one of these tasks of its recovery."""
    is_same = bool(failure.resources) and strip_instance(failure.resources[0]) in map(strip_instance, start.resources)
    is_later = failure.at is not None and start.at is not None and failure.at <= start.at
    has_failed = failure.operation == "monitor" and not is_setting(failure)
    return is_same and is_later and has_failed and start.operation in tasks


def is_late_start(finding: Finding) -> bool:
    """Return whether a node lacked Pacemaker, which was started when the finding ends."""
    return finding.code in load_graph().late_starts and finding.severity == "warning" and finding.until is not None
