"""Choose the decisions that belong to an incident, and those of them that a summary shows."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import COMMAND_EFFECT_S
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.concluded import Concluded, ParameterChanged
from pcmklog.incidents.claims.observed import NoPlace
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.window import Window
from pcmklog.model import Finding, Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.reactions.history import list_decisions
from pcmklog.state.reactions.matching import load_entries
from pcmklog.state.reactions.model import Constraint, Decision, OptionValue, Setting
from pcmklog.state.resources.tables import list_outages
from pcmklog.store import Row, Store

MAX_TOLD, MAX_SHOWN = 8, 2
MIN_SHOWN_WEIGHT, MAX_WAIT_WEIGHT, DEFAULT_PENALTY, COMMON_PENALTY = 30, 60, 25, 10
MIN_WAIT_SHARE = 0.33  # of the downtime
REACTIONS_UNRECOVERED_S = 180.0  # the same after the last sign of an incident that has no recovery
REACTIONS_AFTER_S = 5.0  # after the recovery, until which the reactions belong to the incident
REACTIONS_BEFORE_S = 5.0  # before an incident, from which the cluster's reactions belong to the incident
ALWAYS_CHOSEN = frozenset(
    {"score", "boolean-op", "first-action", "then-action"}
)  # options of constraints, of which no value is unusual
REQUESTS = frozenset({"standby", "maintenance", "maintenance-mode", "is-managed", "target-role"})
REQUEST_PREFIXES = ("cli-ban-", "cli-prefer-", "cli-standby-")
"""The options and constraints by which people ask for a stop or a move."""


class ToldDecision(NamedTuple):
    """A decision with all `resources` that it holds for.  One that `is_shown` is worth a line of a summary."""

    decision: Decision
    resources: tuple[str, ...]
    is_shown: bool = False


def list_incident_decisions(store: Store, incident: Incident, findings: Sequence[Finding]) -> list[Decision]:
    """Return the decisions behind the harm of an incident, which has these findings."""
    if (span := _find_span(incident)) is None:
        return []
    resources = _collect_resources(incident, findings)
    failed = {strip_instance(name) for own in findings if own.operation for name in own.resources}
    harm = _collect_harm(store, span, incident.outages, failed)
    is_of_stack = bool(incident.absences) or not all(finding.resources for finding in findings)
    found = (each for each in list_decisions(store, *span) if _is_about(each, resources) and _has_decided(each, harm))
    if failed or any(finding.severity == "critical" for finding in findings):
        found = (each for each in found if not load_entries()[each.entry].unless_failed)
    return [each for each in found if each.reaction.resource or is_of_stack]


class _Harm(NamedTuple):
    """What an entry of the table `needs`, each with its resources or nodes, and the longest downtime."""

    subjects: Mapping[str, Collection[str]]
    downtime_s: float


def _collect_harm(store: Store, span: tuple[float, float], outages: Sequence[Row], failed: Collection[str]) -> _Harm:
    fenced = {row.target for row in read_fencings(store) if row.is_done and span[0] <= (row.ended or -inf) <= span[1]}
    down = {name for row in outages for name in (row.resource, row.parent) if name}
    longest = max((row.seconds or 0.0 for row in outages), default=0.0)
    return _Harm({"fencing": fenced, "outage": down, "failure": failed}, longest)


def _has_decided(decision: Decision, harm: _Harm) -> bool:
    """Return whether settings decided the harm, and were no defaults that acted as usual."""
    entry, reaction = load_entries()[decision.entry], decision.reaction
    need = entry.needs
    subjects = {reaction.node, reaction.resource, reaction.other if need == "failure" else ""}
    if need and subjects.isdisjoint(harm.subjects[need]):
        return False
    if is_fallback(decision) or (entry.is_wait and reaction.seconds < MIN_WAIT_SHARE * harm.downtime_s):
        return False
    is_by_group = all(setting.scope == "group" for setting in decision.settings)
    if entry.is_surprise and not is_by_group:
        return True
    return is_rare(decision) if entry.is_beside else is_unusual(decision)


def list_other_decisions(
    store: Store,
    incidents: Iterable[tuple[Incident, Sequence[Finding]]],
    window: Window,
    shown: Iterable[ToldDecision],
) -> list[ToldDecision]:
    """Return the latest decisions that belong to no incident, and whose settings may surprise and are not `shown`."""
    known = {identify_setting(setting) for told in shown for setting in told.decision.settings}
    spans = [(span, _collect_resources(one, own)) for one, own in incidents if (span := _find_span(one))]
    found = (
        each
        for each in list_decisions(store, window.since, window.until, latest_first=True)
        if window.is_about([each.reaction.resource])
        and not known.issuperset(map(identify_setting, each.settings))
        and not any(since <= each.reaction.ts <= until and _is_about(each, own) for (since, until), own in spans)
    )
    harm = _collect_harm(store, (window.since, window.until), list_outages(store), ())._replace(downtime_s=0.0)
    return select_decisions([each for each in found if _has_decided(each, harm) and _is_notable(each)])


def _find_span(incident: Incident) -> tuple[float, float] | None:
    if incident.began is None:
        return None
    began = min([incident.began, *(row.began for row in incident.outages)])
    ended = max(incident.ended or began, incident.recovered or began)
    return began - REACTIONS_BEFORE_S, ended + (REACTIONS_AFTER_S if incident.recovered else REACTIONS_UNRECOVERED_S)


def _collect_resources(incident: Incident, findings: Iterable[Finding]) -> set[str]:
    named = {strip_instance(name) for finding in findings for name in finding.resources}
    return named | {*incident.nodes} | {name for row in incident.outages for name in (row.resource, row.parent) if name}


def _is_about(decision: Decision, resources: Collection[str]) -> bool:
    reaction = decision.reaction
    return not reaction.resource or reaction.resource in resources or reaction.other in resources


def select_decisions(
    decisions: Sequence[Decision], claims: Sequence[AnyClaim] = (), codes: Collection[str] = ()
) -> list[ToldDecision]:
    """Return the weightiest decisions first, alike ones merged.

    None is shown whose settings the `claims` name, or that a finding with one of the `codes` explains.
    """
    alike: dict[tuple[object, ...], list[Decision]] = {}
    named, told, shown = _collect_named(claims), list[ToldDecision](), 0
    for each in sorted(decisions, key=_rank_decision):
        alike.setdefault((each.entry, *map(identify_setting, each.settings)), []).append(each)
    for first, *others in [*alike.values()][:MAX_TOLD]:
        places = first.reaction.node, first.reaction.target
        same = (each for each in others if (each.reaction.node, each.reaction.target) == places)
        resources = (*dict.fromkeys(each.reaction.resource for each in (first, *same)),)
        telling = [*filter(_is_unusual_setting, first.settings)]
        is_new = any(_is_unnamed(setting, named) for setting in telling or first.settings)
        is_new &= is_unusual(first) or not any(code in codes for code in load_entries()[first.entry].told_by)
        is_shown = is_new and shown < MAX_SHOWN and _is_notable(first)
        told.append(ToldDecision(first, resources, is_shown))
        if is_shown:
            shown += 1
            named.update(map(identify_setting, first.settings))
    return told


def is_fallback(decision: Decision) -> bool:
    """Return whether its settings are only rare, and nothing ties them to the reaction."""
    return load_entries()[decision.entry].is_fallback


def _rank_decision(decision: Decision) -> tuple[bool, float]:
    """Return a sort key: rare settings that something ties to the reaction come first, whatever their weight."""
    is_tied = _has_rare_option(decision) and _is_notable(decision)
    return not is_tied, -weigh_decision(decision)


def weigh_decision(decision: Decision) -> float:
    """Return how much a reader needs a decision: by its entry and its wait, and less for usual settings."""
    entry = load_entries()[decision.entry]
    weight: float = entry.weight + (min(decision.reaction.seconds, MAX_WAIT_WEIGHT) if entry.is_wait else 0)
    if not is_unusual(decision):
        return weight - DEFAULT_PENALTY
    is_common = any(isinstance(each, OptionValue) for each in decision.settings) and not _has_rare_option(decision)
    return weight - COMMON_PENALTY if is_common else weight


def _has_rare_option(decision: Decision) -> bool:
    options = (each for each in decision.settings if isinstance(each, OptionValue))
    return any(not (each.is_default or each.option.is_common) for each in options)


def is_rare(decision: Decision) -> bool:
    """Return whether it has a setting that few clusters have."""
    constraints = (each for each in decision.settings if isinstance(each, Constraint))
    return _has_rare_option(decision) or any(map(_is_unusual_setting, constraints))


def is_unusual(decision: Decision) -> bool:
    """Return whether an option differs from its default, be it one of a constraint."""
    return any(map(_is_unusual_setting, decision.settings))


def _is_unusual_setting(setting: Setting) -> bool:
    if isinstance(setting, Constraint):
        return not ALWAYS_CHOSEN.issuperset(dict(setting.options))
    return not setting.is_default


def _is_notable(decision: Decision) -> bool:
    is_surprise = is_unusual(decision) or load_entries()[decision.entry].is_surprise
    return is_surprise and weigh_decision(decision) >= MIN_SHOWN_WEIGHT and not _is_requested(decision)


def _is_requested(decision: Decision) -> bool:
    """Return whether it follows from what a command for a standby, a stop or a move has just set."""
    pairs = zip(decision.settings, decision.origins, strict=True)
    unusual = [(each, origin) for each, origin in pairs if isinstance(each, Constraint) or not each.is_default]

    def is_new_move(setting: Setting, changed: float | None) -> bool:
        is_move = isinstance(setting, Constraint) and setting.element.startswith(REQUEST_PREFIXES)
        return is_move and changed is not None and decision.reaction.ts - changed <= COMMAND_EFFECT_S

    def is_request(setting: Setting) -> bool:
        if isinstance(setting, Constraint):
            return False
        return setting.scope == "node" or (setting.name in REQUESTS and setting.owner != "rsc_defaults")

    if any(is_new_move(each, origin and origin.ts) for each, origin in unusual):
        return True
    return bool(unusual) and all(is_request(each) for each, _ in unusual)


def identify_setting(setting: Setting) -> object:
    """Return what is equal in a setting as several CIBs have it."""
    if isinstance(setting, Constraint):
        return setting.scope, setting.element
    return (
        setting.scope,
        setting.name,
        setting.value,
        setting.owner if setting.is_set or setting.scope != "resource" else "",
    )


def _collect_named(claims: Iterable[AnyClaim]) -> set[object]:
    """Return the CIB ids and the lines of the settings that some claims name."""
    named: set[object] = set()
    for claim in claims:
        named.update(proof for proof in claim.evidence if isinstance(proof, Line))
        if isinstance(claim, NoPlace):
            named.update(claim.reason.ids)
        elif isinstance(claim, Concluded) and not claim.is_derived:
            named.update(("whole", proof) for proof in claim.evidence)
        elif isinstance(claim, Concluded) and claim.kind == "RestartedBehind":
            named.add(("group", "ordered", "true", claim.get_value("group")))
        elif isinstance(claim, ParameterChanged):
            named.add(claim.value.element_id)
    return named


def _is_unnamed(setting: Setting, named: Collection[object]) -> bool:
    """Return whether a reader has not seen a setting yet; the id of a constraint does not tell its options."""
    if isinstance(setting, Constraint) and setting.element in named:
        return bool(setting.options) and {identify_setting(setting), ("whole", setting.proof)}.isdisjoint(named)
    return {setting.element, setting.proof, identify_setting(setting)}.isdisjoint(named)
