"""Why did the secondary of a database not take over, or not with all data?  Take what held when the primary failed."""

from collections.abc import Iterator
from dataclasses import replace
from math import inf

from pcmklog.common.windows import ROUNDING_S, SAME_MOMENT_S, SLOW_OPERATION_S
from pcmklog.incidents.catalogue import Remedy
from pcmklog.incidents.causes.citations import cite_activity, list_stated
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Ruling, Suspect, link_suspect
from pcmklog.incidents.causes.questions import Case, Link, Question, WhyFound, WhyNoTakeover, WhyPlanned, WhyValue
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.model import Finding
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.rules.advice.arguments import Arguments, EvidenceEvents, list_signs
from pcmklog.rules.advice.render import split_template
from pcmklog.rules.engine.tables import find_table
from pcmklog.state.attributes.history import find_last_change, get_time
from pcmklog.state.hana.attributes import is_database
from pcmklog.state.hana.takeover import TAKEOVER_FAILURE_S, list_failures
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.actions.activities import read_typed_commands
from pcmklog.state.replication import lags, stalls
from pcmklog.state.replication.copy_sign import CopySign
from pcmklog.state.replication.databases import index_databases
from pcmklog.state.replication.primaries import find_second_primary
from pcmklog.state.replication.signs import index_signs
from pcmklog.state.replication.takeovers import list_takeovers
from pcmklog.state.resources.blocked import find_blockage
from pcmklog.store import Store

VARIANTS = "hana-"  # how those of the findings on a secondary begin
NOT_SOK = ("hana-not-in-sync", "hana-stale-hook")
BARS_SECONDARY = (*NOT_SOK, "hana-not-running", "hana-no-score", "hana-barred", "hana-unmanaged")


def find_unready_secondary(case: Case, _question: WhyNoTakeover) -> Link | None:
    """Return what barred the secondary: the cause if it held before the primary failed, else a candidate."""
    for lapse in (one for one in case.by_id.values() if one.variant.startswith(VARIANTS)):
        if ruling := max(filter(None, _list_rulings(case, lapse)), key=lambda one: one is PROVEN, default=None):
            dated = replace(lapse, at=None) if _is_only_shown(lapse) else lapse  # a status does not say since when
            claims = [replace(claim, role=None) for claim in list_stated(case.store, dated, "cause")]
            if claims and lapse.id != case.incident.root:
                fix = _make_remedy(case.store, lapse)
                return link_suspect(Suspect(ruling, claims, fix=[fix], test=[replace(fix, is_proven=False)]))
    return None


def find_stale_copy(case: Case, _question: WhyNoTakeover) -> Link | None:
    """Return the copy that was behind when it was promoted, or that was not promoted for that, and ask why it was."""
    own = list_takeovers(case.store) if any(row.role == "promoted" for row in case.incident.outages) else ()
    for outage, ground, sign, _ in (one for one in own if one.outage in case.incident.outages):
        is_barred = ground == "not promoted" and (
            outage.ended is None or outage.ended - outage.latest > TAKEOVER_FAILURE_S
        )
        if sign and (ground == "behind" or (is_barred and _was_known(case.store, outage.resource, sign))):
            why = _ask_why_behind(outage.resource, sign, outage.earliest or outage.began)
            why = _ask_why_stopped(case, outage.resource, sign) if sign.is_stopped else why
            if ground != "behind" and is_database(case.store, outage.resource) and not sign.is_stopped:
                return Link(questions=(why,))  # `find_unready_secondary` has the claim
            values = (("node", sign.node), ("quote", sign.quote))
            support = cite("inferred", sign.proof, sign.ts, sign.node)
            kind = "secondary-stopped" if sign.is_stopped else "secondary-behind"
            claim = Concluded(role="cause", kind=kind, values=values, **support)
            return Link(() if sign.is_refused else (claim,), (why,))
    return None


def _was_known(store: Store, resource: str, first: CopySign) -> bool:
    """Return whether a copy was stopped, or its agent has noticed that it is behind: only that bars its promotion.

    A copy that has not followed since its start keeps the negative score with which it began.
    """
    score = find_last_change(store, f"master-{resource}", first.node, inf)
    never_followed = any(lag.first == first and lag.is_restart for lag in lags.list_lags(store))
    if first.is_stopped or (score and score.value.startswith("-") and (never_followed or get_time(score) >= first.ts)):
        return True
    later = (one for one in index_signs(store)[resource] if one.node == first.node and one.ts >= first.ts)
    return any(one.is_stated and one.shows == "behind" for one in (first, *later))


def explain_lag(case: Case, question: WhyFound) -> Link | None:
    """Ask why the secondary of a finding did not follow."""
    finding = question.finding
    if finding.variant not in (lags.VARIANT, NOT_SOK[0]) or finding.at is None:
        return None
    own = (one for one in lags.list_lags(case.store) if one.node == finding.node)
    if (lag := next((one for one in own if abs(one.since - finding.at) <= SAME_MOMENT_S), None)) is None:
        return None
    check = index_databases(case.store)[lag.resource].software.replication.get("check")
    values = {"resource": lag.resource, "node": lag.node, "primary": lag.primary}
    remedies = (Remedy(lag.resource, check, values, is_proven=False),) if check and lag.until is None else ()
    why = _ask_why_behind(lag.resource, lag.first._replace(ts=lag.since), lag.until or inf)
    return Link(questions=(why,), remedies=remedies)


def explain_stall(_case: Case, question: WhyFound) -> Link | None:
    """Ask why a primary could not write."""
    finding = question.finding
    if finding.variant != stalls.VARIANT or finding.at is None or finding.node is None:
        return None
    return Link(questions=(WhyValue(finding.resources[0], finding.node, finding.at),))


def _ask_why_stopped(case: Case, resource: str, end: CopySign) -> Question:
    """Ask about the failure with which an instance ended, or else why the cluster stopped it."""
    own = (one for one in case.by_id.values() if one.node == end.node and one.operation and resource in one.resources)
    failure = next((one for one in own if abs((one.at or inf) - end.ts) <= TAKEOVER_FAILURE_S), None)
    return (
        WhyFound(failure, is_earlier=True) if failure else WhyPlanned(resource, "stop", end.node, end.ts + ROUNDING_S)
    )


def _ask_why_behind(resource: str, sign: CopySign, until: float) -> Question:
    return WhyValue(resource, sign.node, sign.ts, until, sign.proof if sign.is_refused else None)


def explain_second_primary(case: Case, question: WhyFound) -> Link | None:
    """Return that a copy was promoted without the cluster, and the command; the second primary shows its effect."""
    if (second := find_second_primary(case.store, question.finding)) is None:
        return None
    pattern = index_databases(case.store)[second.resource].software.replication.get("by_hand", "(?!)")
    history, since = read_change_history(case.store), second.at - SLOW_OPERATION_S
    typed = read_typed_commands(case.store, since, second.at + ROUNDING_S, None)
    if history.has_session(second.node, since, second.at):
        typed += (one.activity for one in reversed(history.undated) if one.node == second.node)
    commands = [
        cite_activity(one, "cause", "inferred") for one in typed if compile_pattern(pattern).search(one.subject)
    ][:1]
    values = (("resource", second.resource), ("node", second.node))
    support = cite("inferred", second.proof, second.at, second.node)
    kind = "promoted-by-hand" if commands else "promoted-unasked"
    return Link((Concluded(role="cause", kind=kind, values=values, **support), *commands))


def _list_rulings(case: Case, lapse: Finding) -> Iterator[Ruling | None]:
    """Yield whether a lapse led to each fault of the database in the incident."""
    logged = [one for one in list_failures(case.store) if one.at is not None and _is_in_incident(case, one.at)]
    for failure in (one for one in logged if not one.is_taken_over and one.node != lapse.node):
        yield PROVEN if _covers(lapse, failure.at) else _rule_on_undated(lapse)
    for finding in (one for one in case.findings if one is not lapse):
        if not any(is_database(case.store, name) for name in finding.resources):
            continue
        if _is_refused(finding, lapse) or _lacks_promotion(case, finding):
            is_timely = _covers(lapse, finding.at, TAKEOVER_FAILURE_S) or (finding.at is None and lapse.until is None)
            is_former_primary = finding.operation == "start" and _is_only_shown(lapse)  # it had that role before
            yield PROVEN if is_timely or is_former_primary else _rule_on_undated(lapse)
        elif finding.operation == "monitor" and finding.node != lapse.node and not logged:
            is_primary = finding.node == lapse.extra.get("primary")
            yield (PROVEN if is_primary else POSSIBLE) if _covers(lapse, finding.at) else _rule_on_undated(lapse)


def _is_only_shown(lapse: Finding) -> bool:
    """Return whether a lapse lasts, and its begin is not known."""
    return lapse.until is None and "shown by" in lapse.extra


def _rule_on_undated(lapse: Finding) -> Ruling | None:
    """Return the ruling on a lapse that is not known to have held at a failure; a former primary shows a takeover."""
    return POSSIBLE if _is_only_shown(lapse) and lapse.variant in BARS_SECONDARY else None


def _is_refused(finding: Finding, lapse: Finding) -> bool:
    """Return whether the agent fails this operation in this state: a promotion, or the start of a former primary."""
    refused = "start" if lapse.variant == "hana-unregistered" else "promote" if lapse.variant in NOT_SOK else None
    return finding.operation == refused and lapse.node in (finding.node, None)


def _lacks_promotion(case: Case, finding: Finding) -> bool:
    blockage = find_blockage(case.store, finding)
    return blockage is not None and any(one.kind == "no-promotion-score" for one in blockage.roots)


def _is_in_incident(case: Case, at: float) -> bool:
    own = (one.at for one in case.findings if one.at is not None and not one.variant.startswith(VARIANTS))
    return any(abs(at - time) <= TAKEOVER_FAILURE_S for time in own)


def _covers(lapse: Finding, at: float | None, slack_s: float = 0.0) -> bool:
    return at is not None and lapse.at is not None and lapse.at - slack_s <= at <= (lapse.until or inf)


def _make_remedy(store: Store, lapse: Finding) -> Remedy:
    """Return the first step of the rule's advice."""
    step = split_template(find_table(lapse.code).variants[lapse.variant]["advice"])[1].strip()
    values = {name: text.replace("`", "'") for name, text in lapse.extra.items()}
    return Remedy(
        "secondary",
        step,
        values,
        restores=lapse.until is None and lapse.severity != "warning",
        entries=(lapse.code,),
        lapse=lapse,
        signs=tuple(list_signs(Arguments(EvidenceEvents(store, [lapse]), lapse))),
    )
