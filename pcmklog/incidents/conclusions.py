"""Put into words what the moves of a diagnosis conclude, each with its node, its time and what it rests on."""

from __future__ import annotations

from collections.abc import Sequence
from typing import assert_never

from pcmklog import packaged
from pcmklog.incidents.claims import concluded
from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.claims.concluded import Conclusion
from pcmklog.incidents.diagnosis.catalogue import fill_entry, fill_phrase, get_entry
from pcmklog.model import Finding
from pcmklog.rules.known.words import describe_match
from pcmklog.state.config.values import HIDDEN, ValueChange
from pcmklog.words import NOBODY, PLACEHOLDER, clock, duration, listing


def describe_conclusion(claim: Conclusion) -> str:  # noqa: C901, PLR0911, PLR0912 - one case for each kind
    """Return a conclusion as a clause."""
    at, on = _format_time(claim.at), _format_place(claim)
    match claim:
        case concluded.Concluded():
            return fill_entry(claim.kind, "text", collect_values(claim))
        case concluded.NodeUnavailable():
            return _describe_absence(claim)
        case concluded.WaitsForAll():
            why = f"it has not seen {listing(claim.missing)} since its startup at {at}, and wait_for_all is in effect"
            return f"{claim.node} gets no quorum, so it fences no node and starts nothing: {why} (two_node implies it)"
        case concluded.StartHeldUp():
            wait = f"its Corosync starts only after {claim.unit}, which takes {duration(claim.seconds)}"
            return f"{claim.node} was late because at boot {wait} and had been running since {at}"
        case concluded.CutOff():
            peers = f"cut off from {listing(claim.peers)}, whose logs show it running"
            return f"Corosync{on} remained isolated after its startup at {at}, {peers}"
        case concluded.RecoveryWaited():
            return _describe_wait(claim)
        case concluded.UnitStoppedFirst():
            order = f"during the shutdown systemd stopped {claim.unit} at {at}, before {claim.resource} had stopped"
            return order + _describe_good_orders(claim.good_orders, "shutdown")
        case concluded.UnitStartedLate():
            order = f"in the same boot {claim.unit} was ready only at {at}, too late for {claim.resource}"
            return order + _describe_good_orders(claim.good_orders, "boot")
        case concluded.FileDiffers():
            changed = f", changed at {at}," if at else ""
            peer = f", unlike that of {claim.peer}," if claim.peer else ""
            quotes = f"{claim.quote}; {claim.peer} has: {claim.peer_quote}" if claim.peer_quote else claim.quote
            return f"the file {claim.path}{on}{changed}{peer} {'lacks' if claim.is_missing else 'has'}: {quotes}"
        case concluded.ParameterChanged():
            return _describe_parameter(claim.value, at)
        case concluded.RuledOut():
            return f"{claim.act} ({', '.join(filter(None, (claim.node, at)))}). {describe_grounds(claim)}"
        case concluded.EffectStands():
            return _describe_effect(claim, at, on)
        case concluded.WrongNodeFenced():
            return _describe_wrong_node(claim, at)
        case concluded.OperationWasSlow():
            timeout = f"the {claim.operation} timeout of {claim.resource}, {duration(claim.seconds)}, is too short"
            return f"{timeout}; {claim.program}{on} was still making progress at {at}: {claim.quote}"
        case concluded.ReleasesDiffer():
            return _describe_releases(claim)
        case concluded.KnownProblem():
            return describe_match(claim.match)
        case concluded.TookOverUnfenced():
            disabled = "Fencing is disabled (stonith-enabled=false) although a device is configured"
            return f"{disabled}, so the cluster took over from a node that was still running."
        case _:
            assert_never(claim)


def name_concluded(claim: concluded.Concluded) -> str:
    """Return a cause as a short clause to follow "because"; empty if it has none, or a name in it is not known."""
    values = collect_values(claim)
    needed = PLACEHOLDER.findall(get_entry(claim.kind).because)
    if claim.is_derived and (NOBODY in values.values() or not all(map(values.get, needed))):
        return ""
    return fill_entry(claim.kind, "because", values)


def collect_values(claim: concluded.Concluded) -> dict[str, str]:
    """Return the values for the placeholders of a claim's entry in the catalogue."""
    values = {"node": claim.node or "", "on": _format_place(claim), "role": claim.role or ""}
    values |= {"at": _format_time(claim.at), "booted": _format_time(claim.booted)}
    return values | {"length": duration(claim.seconds) if claim.seconds else ""} | dict(claim.values)


def _format_place(claim: Claim) -> str:
    return f" on {claim.node}" if claim.node and claim.node != NOBODY else ""


def _format_time(at: float | None) -> str:
    return "" if at is None else clock(at)


def _describe_good_orders(count: int, phase: str) -> str:
    good = f"{count} {phase}s" if count > 1 else f"a {phase}"
    return f"; in {good} that went well, the order was the other way round" if count else ""


def _describe_absence(claim: concluded.NodeUnavailable) -> str:
    away = claim.away
    since, again = (_format_time(at) for at in (away.since, away.restarted))
    only = f"; only Corosync was started, at {again}" if again else "; Corosync went on running"
    why = {
        "failed to start": f"it had left at {since}, and {_describe_failed_start(claim)}",
        "stopped": f"it had been shut down at {since}",
        "not started": f"it had left at {since} and booted at {again}, but the cluster was not started on {away.node}",
        "lost": f"it had been lost at {since}, and had not rejoined",
        "separated": f"it had left at {since}, and its Corosync had not rejoined since its start at {again}",
        "not joined": f"its Pacemaker had not joined the cluster since its start at {since}",
        "no pacemaker": f"Pacemaker was not restarted on {away.node} after it terminated at {since}{only}",
    }[away.how]
    return (
        f"the vote of {away.node} was missing: {why}" if claim.is_voter else f"{away.node} could not take over: {why}"
    )


def _describe_failed_start(claim: concluded.NodeUnavailable) -> str:
    if (failure := claim.away.failure) is None:
        return ""
    reason = f" ({failure.reason})" if failure.reason else ""
    return f"{failure.name} failed to start there at {_format_time(failure.at)}{reason}"


def _describe_wrong_node(claim: concluded.WrongNodeFenced, at: str) -> str:
    fell = f"{claim.victim} went down at {at}, just as {claim.device or 'the device'} acted"
    outlived = f", and {claim.target} went on logging" * claim.has_outlived
    setting = f"; {claim.device} has {claim.setting}, which is the outlet of {claim.victim}" * bool(claim.setting)
    return f"the fencing of {claim.target} hit the wrong node: {fell}{outlived}{setting}"


def describe_mechanism(claim: Claim) -> str:
    """Return the sentence on how a cause leads to its failure; nothing if the cause says that itself."""
    if not isinstance(claim, concluded.EffectStands):
        return fill_phrase("mechanisms", claim.family, {})
    names = {name: getattr(claim, name) for name in ("target", "user", "need")}
    keys = f"{claim.effect} {claim.user.lower()}", f"{claim.effect} {claim.part}", claim.effect
    return next(filter(None, (fill_phrase("mechanisms", key, names) for key in keys)), "")


def describe_reactions(findings: Sequence[Finding], decisions: set[str], *, has_outage: bool) -> list[str]:
    """Return why the cluster answers these faults as it did, for a reader who does not know Pacemaker."""
    codes = {one.id: one.code for one in findings}
    links = {f"{codes.get(cause)} {one.code}" for one in findings for cause in one.caused_by}
    links |= {*codes.values(), *(f"{one.code}:{one.variant}" for one in findings)}
    links |= {f"{one.code}:{detail}" for one in findings for detail in (one.operation, one.daemon)}
    reactions = packaged.table("pcmklog.incidents.story", "story.toml")["reactions"]
    fitting = (one for one in reactions.values() if links.intersection(one["links"]))
    fitting = (one for one in fitting if has_outage or not one.get("needs_outage"))
    return [one["text"] for one in fitting if (links | decisions).isdisjoint(one.get("unless", ()))]


def describe_grounds(claim: Claim) -> str:
    """Return the sentences on the tests that gave a claim its role."""
    sentences, last = [], ""
    for one in claim.grounds:
        values = {"user": "It" if one.user == last else one.user, "node": one.node or "", "time": _format_time(one.at)}
        sentences.append(fill_phrase("grounds", one.kind, values))
        last = one.user
    return " ".join(filter(None, sentences))


def _describe_effect(claim: concluded.EffectStands, at: str, on: str) -> str:
    names = {name: getattr(claim, name) for name in ("target", "detail", "user", "need", "source")}
    names["it"] = "it" if claim.need == claim.target or not claim.need.startswith("/") else claim.need
    state, part = fill_entry(claim.effect, "text", names), fill_phrase("parts", claim.part, names)
    part = (claim.role == "candidate" and fill_phrase("suspicions", claim.effect, names)) or part
    part = "" if claim.target.lower() == claim.user.lower() else part
    text = f' ("{claim.old}" became "{claim.new}")' if claim.old else f' ("{claim.new}" is new)'
    doubt = " (the log shows the request, not its result)" if claim.is_requested and claim.role == "candidate" else ""
    on = f" on {listing(claim.nodes)}" if len(claim.nodes) > 1 else on
    return f"{state}{on}{at and f' at {at}'}{text if claim.new else ''}{doubt}{part and f'; {part}'}"


def _describe_parameter(value: ValueChange, at: str) -> str:
    if HIDDEN in (value.old, value.new):
        how = "changed" if value.new else "removed"
    elif value.new is None:
        how = f"removed (it was {value.old})" if value.old else "removed"
    else:
        how = f"changed from {value.old} to {value.new}" if value.old else f"set to {value.new}"
    what = {"meta": "meta attribute", "operation": value.operation}.get(value.kind, "parameter")
    return f"the {what} {value.name} of {value.owner} was {how} at {at}"


def _describe_releases(claim: concluded.ReleasesDiffer) -> str:
    mismatch = claim.mismatch
    releases = f"{mismatch.product.capitalize()} {mismatch.format_releases()}"
    if mismatch.fit == "incompatible":
        return f"the nodes have different releases that cannot run together: {releases}"
    if claim.is_refused:
        return f"the upgrade is half done ({releases}), and an older node cannot join once a newer one has been the DC"
    return f"the different releases ({releases}) are at fault, although a rolling upgrade allows them"


def _describe_wait(claim: concluded.RecoveryWaited) -> str:
    length = "" if claim.seconds is None else f" for {duration(claim.seconds)}"
    device = f" with {claim.device}" if claim.device else ""
    since = _format_time(claim.failing_since)
    earlier = f", a device that had failed at {since} already" if since else ""
    error = f": {claim.quote}" if claim.quote else ""
    return f"no service was recovered{length}, because the fencing of {claim.target} failed{device}{earlier}{error}"
