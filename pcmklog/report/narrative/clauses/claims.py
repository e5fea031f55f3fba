"""Put claims into words.  Nothing is concluded from the result."""

from collections.abc import Sequence
from math import inf
from typing import assert_never

from pcmklog.database.rows import group_rows
from pcmklog.incidents.catalogue import fill_entry
from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.report.narrative.clauses.conclusions import describe_conclusion
from pcmklog.report.narrative.clauses.effects import describe_effect, locate_findings
from pcmklog.report.narrative.clauses.outages import (
    MAX_MEMBERS,
    MAX_NODES,
    describe_data,
    describe_lone_primary,
    describe_moves,
)
from pcmklog.report.narrative.end_states import describe_end_states
from pcmklog.report.narrative.outage_sentences import describe_outage
from pcmklog.rules.engine.causes import is_setting
from pcmklog.state.host.changes.change import choose_run_verb
from pcmklog.state.nodes.absences import describe_return
from pcmklog.state.placement.reasons import Reason
from pcmklog.state.resources.blocked import FAILED
from pcmklog.state.resources.transitions import Move
from pcmklog.state.sequences.gaps import describe_gap
from pcmklog.words import (
    capitalize_clause,
    clock,
    day,
    duration,
    full_stop,
    is_other_day,
    list_first,
    listing,
)

MAX_EDITS = 2
NO_PLACE_EFFECTS = {
    "blocked": "",
    "blocked later": "a further reason came later: ",
    "no recovery": "the cluster did not recover the service: ",
    "no failover": "no other node could take over: ",
}
OLDER_THAN_LOGS = "; that failure is older than the logs of that node, and no new start was tried"


def describe_claim(claim: AnyClaim) -> str:  # noqa: C901, PLR0911, PLR0912 - one case for each kind
    """Return what a claim says, as a clause without its node and time, or as sentences where it has neither."""
    if isinstance(claim, concluded.Conclusion):
        return describe_conclusion(claim)
    match claim:
        case observed.Found():
            return _describe_finding(claim)
        case observed.RuleStates() | observed.HostRecorded():
            return claim.text
        case observed.Observed():
            return fill_entry(claim.entry, "text", dict(claim.values))
        case observed.ProgramLogged():
            return f"{_name_failure(claim)}{claim.program}{': ' * bool(claim.program)}{claim.quote}"
        case observed.CommandRun():
            return f"{claim.user} {choose_run_verb(claim.tool)}: {claim.quote}"
        case observed.ConfigurationChanged():
            return _describe_change(claim)
        case observed.ShutdownRequested():
            return f"Pacemaker was asked to shut down on {claim.node}"
        case observed.PacemakerStarted():
            return f"Pacemaker started on {listing(claim.nodes)}"
        case observed.FencingDelayed():
            attempts = "1 attempt" if claim.attempts == 1 else f"{claim.attempts} attempts"
            return f"{attempts} to fence {claim.target} failed, which delayed the recovery by {duration(claim.seconds)}"
        case observed.StopTimedOut():
            return f"the stop of {claim.resource} timed out after {duration(claim.seconds)}"
        case observed.NoPlace():
            text = f"{NO_PLACE_EFFECTS[claim.effect]}{_describe_reason(claim.reason)}"
            text += OLDER_THAN_LOGS * claim.is_older_than_logs
            return capitalize_clause(text) if claim.effect == "blocked" else text
        case observed.ServiceDown():
            return describe_outage(claim)
        case observed.NoOutage():
            return " ".join(filter(None, (claim.effect, describe_idle_services(claim))))
        case observed.ServicesMoved():
            return describe_moves(claim.outages)
        case observed.PrimaryLost():
            return describe_data(claim)
        case observed.SecondaryMissing():
            return describe_lone_primary(claim)
        case observed.NodeReturned():
            return _describe_return(claim)
        case observed.ServiceEndState() | observed.NodeEndState():
            return describe_end_states([claim])[0]
        case observed.NothingStandsOut(gap=(began, until)):
            return (
                f"the logs of {claim.node} {describe_gap(began, until)}{', before the failure' if until == inf else ''}"
            )
        case observed.NothingStandsOut(has_logs=False):
            return f"the bundle has no logs of {claim.node}"
        case observed.NothingStandsOut():
            return f"no reason was found in the logs of {claim.node}"
        case _:
            assert_never(claim)


def _describe_finding(claim: observed.Found) -> str:
    finding = claim.finding
    if claim.also_on and finding.at is None and is_setting(finding):
        return f"{finding.title} Likewise on {listing(other.node or '' for other in claim.also_on)}."
    if claim.also_on:
        group = [finding, *claim.also_on]
        return full_stop(describe_effect(group, f"{len(group)} nodes" if len(group) > MAX_NODES else ""))
    likewise = f" Likewise {locate_findings(claim.earlier)}." if claim.earlier else ""
    return _date_title(claim, finding.title) + likewise


def state_finding(claim: observed.Found) -> str:
    """Return the sentence on a finding, without the message that it quotes if another claim has that message."""
    if claim.omits_quote and claim.finding.lead:
        return _date_title(claim, claim.finding.lead)
    return _describe_finding(claim)


def _date_title(claim: observed.Found, title: str) -> str:
    """Return the sentence of a rule, behind its date if that is another than the incident's."""
    at = claim.finding.at
    return full_stop(f"{day(at)}: {title}" if at is not None and is_other_day(at) else title)


def _describe_open_stops(moves: Sequence[Move]) -> str:
    plans = (
        f"to {action} {list_first([move.resource for move in own], MAX_MEMBERS)} on {node}"
        for (action, node), own in group_rows(moves, "action", "source").items()
    )
    return (
        f"At {clock(moves[0].ts)} the scheduler planned {list_first([*plans], MAX_NODES)}. "
        "These logs show neither the result nor a takeover by another node."
    )


def describe_idle_services(claim: observed.NoOutage) -> str:
    """Return which services did not run although the incident has no outage; nothing if all of them ran."""
    if claim.open_stops:
        return _describe_open_stops(claim.open_stops)
    if names := claim.unplaced:
        who = f"{list_first(names, MAX_MEMBERS)} {'were' if len(names) > 1 else 'was'}"
        return f"{who} left with no node to run on; these logs do not show when this began."
    if names := claim.left_stopped:
        who = list_first(names, MAX_NODES)
        return f"{who} had been stopped cleanly, starting at {clock(claim.stopped_at)}, and stayed down."
    if names := claim.down_meanwhile:
        who = f"{list_first(names, MAX_NODES)} {'were' if len(names) > 1 else 'was'}"
        return f"{who} down during that time, but the logs do not show that this incident was the reason."
    return ""


def _name_failure(claim: observed.ProgramLogged) -> str:
    return f"the {claim.operation} of {claim.resource} failed: " if claim.resource else ""


def _describe_change(claim: observed.ConfigurationChanged) -> str:
    if not claim.user:
        return "the configuration was changed"
    edits = "; ".join(claim.edits[:MAX_EDITS]) + ("; and more" if len(claim.edits) > MAX_EDITS else "")
    return f"{claim.user} changed the configuration with {claim.tool}: {edits}"


def _describe_reason(reason: Reason) -> str:
    """Return the text of a reason with the id of its element in the CIB."""
    is_named = not reason.ids or reason.ids[0] in reason.text or reason.kind in (*FAILED, "no-promotion-score")
    return reason.text if is_named else f"{reason.text} (id {reason.ids[0]})"


def _describe_return(claim: observed.NodeReturned) -> str:
    """Return when a node booted and rejoined."""
    lack = " with Corosync only: Pacemaker did not start" if claim.lacks_pacemaker else ""
    return f"{claim.absence.node} {describe_return(claim.absence)}{lack}."
