"""Name a cause in a short clause that can follow "because"."""

from pcmklog.incidents.catalogue import expand_entry, fill_entry, get_entry
from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.observed import Found, NoPlace, ProgramLogged, RuleStates
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments
from pcmklog.incidents.findings.tables import find_reason_lesson, get_impact
from pcmklog.report.narrative.clauses.conclusions import name_concluded
from pcmklog.report.narrative.clauses.effects import describe_effect, locate_findings
from pcmklog.state.host.boots.unit_names import describe_unit
from pcmklog.words import NOBODY, PLACEHOLDER, fill_placeholders, listing

LISTS = ("nodes", "missing")  # the fields that a headline enumerates


def name_cause(claim: AnyClaim) -> str:
    """Return a cause as a short clause to follow "because"; empty if there is none for its kind."""
    match claim:
        case ProgramLogged():
            return _name_reason(claim)
        case RuleStates():
            return claim.because
        case concluded.KnownProblem() if claim.match.problem.packages:
            return claim.match.problem.title
        case NoPlace():
            return claim.reason.text
        case Found():
            return _name_finding(claim)
        case _:
            return _name_conclusion(claim)


def _name_finding(claim: Found) -> str:
    extra = claim.finding.extra
    if "setting" in extra and "working node" in extra:
        return f"corosync.conf differs between {claim.node} and {extra['working node']} ({extra['setting']})"
    if not get_impact(claim.finding.code).text:
        return ""
    earlier = f", as it had {locate_findings(claim.earlier)}" if claim.earlier else ""
    return describe_effect([claim.finding]) + earlier


def _name_conclusion(claim: AnyClaim) -> str:
    if isinstance(claim, concluded.Concluded):
        return name_concluded(claim)
    if isinstance(claim, concluded.FileDiffers) and claim.node:
        return f"{claim.path} on {claim.node} {'lacks a' if claim.is_missing else 'has a wrong'} line"
    if isinstance(claim, concluded.NodeUnavailable):
        return f"the cluster was not running on {claim.node}"
    if isinstance(claim, concluded.ParameterChanged):
        name = f"{claim.value.operation} {claim.value.name}".strip()
        return fill_entry(claim.value.kind, "because", {"target": claim.value.owner, "detail": name})
    return _fill_catalogue_entry(claim)


def _fill_catalogue_entry(claim: AnyClaim) -> str:
    """Fill the catalogue's template `because` with the claim's fields.  Return nothing if a value is unknown."""
    fields = {name: listing(value) if name in LISTS else str(value) for name, value in vars(claim).items() if value}
    if isinstance(claim, concluded.EffectStands) and len(claim.nodes) > 1:
        fields["node"] = fields["nodes"]
    if isinstance(claim, concluded.UnitOutOfOrder | concluded.StartHeldUp):
        fields["unit"] = describe_unit(claim.unit)
    entry = concluded.name_entry(claim)
    # The catalogue can have an entry for the affected daemon, such as `stopped-corosync` instead of `stopped`.
    if isinstance(claim, concluded.EffectStands) and get_entry(special := f"{entry}-{claim.user.lower()}").because:
        entry = special
    needed = PLACEHOLDER.findall(expand_entry(entry, "because", fields))
    has_all_values = fields.keys() >= {*needed} and NOBODY not in fields.values()
    return fill_entry(entry, "because", fields) if has_all_values else ""


def _name_reason(claim: ProgramLogged) -> str:
    """Return a clause for the error that a program logged, preferably a clause with the affected path."""
    reason = found.name if (found := classify_reason(claim.quote)) else None
    path = extract_arguments(claim.quote).get("path")
    of_path = fill_placeholders(find_reason_lesson(reason, "of_path"), {"path": path}) if path else ""
    clause = of_path or (found.cause if found else "") or find_reason_lesson(reason, "cause")
    is_node_known = claim.node not in (None, NOBODY)
    return f"{clause} on {claim.node}" if clause and is_node_known else clause
