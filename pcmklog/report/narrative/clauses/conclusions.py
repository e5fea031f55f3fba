"""Put into words what the moves of a diagnosis conclude, each with its node, its time and what it rests on."""

from collections.abc import Mapping, Sequence
from typing import Any, assert_never

from pcmklog.incidents.catalogue import fill_entry, fill_phrase, get_entry
from pcmklog.incidents.claims import concluded
from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.claims.concluded import Conclusion
from pcmklog.incidents.findings.tables import load_finding_roles
from pcmklog.model import Finding
from pcmklog.rules.known.words import describe_match
from pcmklog.state.config.values import HIDDEN, ValueChange
from pcmklog.state.host.boots.unit_names import describe_unit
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
            why = f"wait_for_all is in effect and it has not seen {listing(claim.missing)} since its startup at {at}"
            return f"{claim.node} has no quorum because {why}. The two_node setting implies wait_for_all"
        case concluded.StartHeldUp():
            unit = describe_unit(claim.unit)
            wait = f"Corosync starts only after {unit}, which began at {at} and takes {duration(claim.seconds)}"
            return f"{claim.node} was late at boot because {wait}"
        case concluded.CutOff():
            peers = f"cut off from {listing(claim.peers)}, whose logs show it running"
            return f"Corosync{on} remained isolated after its startup at {at}, {peers}"
        case concluded.RecoveryWaited():
            return _describe_wait(claim)
        case concluded.UnitStoppedFirst():
            stopped = "Pacemaker" if claim.daemon else claim.resource
            unit = describe_unit(claim.unit)
            return f"during the shutdown systemd stopped {unit} at {at}, before {stopped} had stopped"
        case concluded.UnitStartedLate():
            values = {"unit": describe_unit(claim.unit), "resource": claim.resource, "at": at}
            return fill_entry(concluded.name_entry(claim), "text", values)
        case concluded.FileDiffers():
            return _describe_file(claim, at, on)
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


def _describe_file(claim: concluded.FileDiffers, at: str, on: str) -> str:
    line = f"a line (see {claim.place})" if claim.place else f'the line "{claim.quote}"'
    sentences = [f"the file {claim.path}{on} {'lacks' if claim.is_missing else 'contains'} {line}"]
    if claim.peer_place:
        sentences.append(f"The copy on {claim.peer} contains a different line (see {claim.peer_place})")
    elif claim.peer_quote:
        sentences.append(f'The copy on {claim.peer} contains "{claim.peer_quote}" instead')
    elif claim.peer:
        sentences.append(f"The copy on {claim.peer} {'contains' if claim.is_missing else 'does not contain'} that line")
    if at:
        sentences.append(f"The file{on} was changed at {at}")
    return ". ".join(sentences)


def _describe_absence(claim: concluded.NodeUnavailable) -> str:
    away = claim.away
    since, again = (_format_time(at) for at in (away.since, away.restarted))
    only = f"Only Corosync was started, at {again}" if again else "Corosync kept running"
    why = {
        "failed to start": f"had left the cluster at {since}. {_describe_failed_start(claim)}",
        "stopped": f"had been shut down at {since}",
        "not started": f"had left the cluster at {since}. The node booted at {again}, but the cluster was not started",
        "lost": f"had been lost at {since} and had not rejoined",
        "separated": f"had left the cluster at {since}. Its Corosync started at {again} but had not rejoined",
        "not joined": f"had not joined the cluster since Pacemaker started there at {since}",
        "no pacemaker": f"had not been running Pacemaker since {since}. {only}",
    }[away.how]
    effect = f"the vote of {away.node} was missing" if claim.is_voter else f"{away.node} could not take over"
    return f"{effect} because that node {why}"


def _describe_failed_start(claim: concluded.NodeUnavailable) -> str:
    if (failure := claim.away.failure) is None:
        return ""
    reason = f" ({failure.reason})" if failure.reason else ""
    return f"At {_format_time(failure.at)}, {failure.name} failed to start there{reason}"


def _describe_wrong_node(claim: concluded.WrongNodeFenced, at: str) -> str:
    fell = f"At {at}, {claim.victim} went down just as {claim.device or 'the fence device'} acted"
    outlived = f", while {claim.target} kept logging" * claim.has_outlived
    setting = f". Device {claim.device} has {claim.setting}, which selects {claim.victim}" * bool(claim.setting)
    return f"the attempt to fence {claim.target} took down the wrong node. {fell}{outlived}{setting}"


def describe_mechanism(claim: Claim) -> str:
    """Return the sentence on how a cause leads to its failure; nothing if the cause says that itself."""
    if not isinstance(claim, concluded.EffectStands):
        return fill_phrase("mechanisms", claim.family, {})
    names = {name: getattr(claim, name) for name in ("target", "user", "need")}
    keys = f"{claim.effect} {claim.user.lower()}", f"{claim.effect} {claim.part}", claim.effect
    return next(filter(None, (fill_phrase("mechanisms", key, names) for key in keys)), "")


def select_reactions(findings: Sequence[Finding], decisions: set[str], *, has_outage: bool) -> list[Mapping[str, Any]]:
    """Return the entries of the table of reactions that apply to these faults."""
    codes = {one.id: one.code for one in findings}
    links = {f"{codes.get(cause)} {one.code}" for one in findings for cause in one.caused_by}
    links |= {*codes.values(), *(f"{one.code}:{one.variant}" for one in findings)}
    links |= {f"{one.code}:{detail}" for one in findings for detail in (one.operation, one.daemon, *one.extra)}
    reactions = load_finding_roles()["reactions"]
    fitting = (one for one in reactions.values() if links.intersection(one["links"]))
    fitting = (one for one in fitting if has_outage or not one.get("needs_outage"))
    return [one for one in fitting if (links | decisions).isdisjoint(one.get("unless", ()))]


def describe_grounds(claim: Claim) -> str:
    """Return the sentences on the tests that gave a claim its role."""
    sentences = []
    for one in claim.grounds:
        values = {"user": one.user, "node": one.node or "", "time": _format_time(one.at)}
        sentences.append(fill_phrase("grounds", one.kind, values))
    return " ".join(filter(None, sentences))


def _describe_effect(claim: concluded.EffectStands, at: str, on: str) -> str:
    names = {name: getattr(claim, name) for name in ("target", "detail", "user", "need", "source")}
    names["it"] = claim.need if claim.need.startswith("/") else claim.target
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
        return f"the nodes have different versions that cannot run together ({releases})"
    if claim.is_refused:
        rule = "A node with the older version cannot join once a newer node has been the Designated Controller (DC)"
        return f"only some of the nodes have been upgraded ({releases}). {rule}"
    return f"the different versions ({releases}) caused the failure, although a rolling upgrade supports them"


def _describe_wait(claim: concluded.RecoveryWaited) -> str:
    length = "" if claim.seconds is None else f" for {duration(claim.seconds)}"
    device = f" with {claim.device}" if claim.device else ""
    since = _format_time(claim.failing_since)
    earlier = f". That device had already failed at {since}" if since else ""
    error = f'. The error was "{claim.quote}"' if claim.quote else ""
    return f"no service was recovered{length} because the fencing of {claim.target} failed{device}{error}{earlier}"
