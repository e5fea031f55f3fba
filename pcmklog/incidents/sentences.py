"""Put claims into words.  Nothing is concluded from the result."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple, assert_never

from pcmklog.database.rows import group_rows
from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.claims.observed import EndState
from pcmklog.incidents.conclusions import describe_conclusion
from pcmklog.incidents.diagnosis.catalogue import fill_entry
from pcmklog.incidents.impact import describe_effect, locate_findings
from pcmklog.incidents.lessons import find_lesson, find_reason_lesson
from pcmklog.incidents.outage_sentences import (
    MAX_MEMBERS,
    MAX_NODES,
    describe_moves,
    describe_outage,
    describe_unstopped,
)
from pcmklog.incidents.takeover_sentences import describe_data, describe_lone_primary
from pcmklog.model import Evidence
from pcmklog.rules.engine.causes import is_setting
from pcmklog.state.host.changes.as_activities import TOOLS
from pcmklog.state.host.changes.change import choose_run_verb
from pcmklog.state.nodes.absences import describe_return
from pcmklog.state.nodes.presence import NodeState
from pcmklog.state.placement.reasons import Reason
from pcmklog.state.resources.blocked import FAILED
from pcmklog.state.resources.places import Place
from pcmklog.state.resources.transitions import Move
from pcmklog.state.sequences.gaps import describe_gap
from pcmklog.words import (
    NOBODY,
    clock,
    day,
    duration,
    full_stop,
    is_other_day,
    list_first,
    listing,
)

UNIT_CHILD = re.compile(r"\([^()]+\)")  # until it executes the program of a unit; systemd: rename_process_from_path
MAX_EDITS = 2
MAX_DESCRIBED = 1  # known problems of which the cause says more than their title
NO_PLACE_EFFECTS = {
    "blocked": "",
    "blocked later": "a further reason came later: ",
    "no recovery": "the cluster did not recover the service: ",
    "no failover": "no other node could take over: ",
}
OLDER_THAN_LOGS = "; that failure is older than the logs of that node, and no new start was tried"
CLUE = "A clue, not shown to be the cause: "
ONLY_ORDERLY = "During this incident, these logs record only orderly stops and moves of services."
NO_OUTAGE = "These logs record no downtime of a service in this incident."
NO_OTHER_OUTAGE = "These logs record no other downtime in this incident."
NO_SERVICES = "These logs do not show whether a service was down."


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
        case observed.ServiceDown() if claim.may_have_run:
            return describe_unstopped(claim.outage)
        case observed.ServiceDown():
            return describe_outage(claim.outage, is_only_started=claim.is_only_started, status=claim.status)
        case observed.NoOutage():
            told = _describe_open_stops(claim.open_stops) if claim.open_stops else _describe_no_outage(claim)
            return " ".join(filter(None, (claim.effect, told)))
        case observed.ServicesMoved():
            return describe_moves(claim.outages)
        case observed.PrimaryLost():
            return describe_data(claim)
        case observed.SecondaryMissing():
            return describe_lone_primary(claim)
        case observed.NodeReturned():
            return next(describe_returns([claim]))
        case observed.ServiceEndState() | observed.NodeEndState():
            return next(describe_end_states([claim]))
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


def capitalize_clause(clause: str) -> str:
    """Begin a sentence with a clause; a name, such as that of a node or a path, keeps its spelling."""
    return (
        clause[0].upper() + clause[1:]
        if re.match(
            r"(?:at|in|on|no|new|the|its|both|during|neither|another|fencing|maintenance(?= mode)"
            r"|an?(?! (?:was|is|has|had|could|did|and|ran)\b)) ",
            clause,
        )
        else clause
    )


def _describe_finding(claim: observed.Found) -> str:
    finding = claim.finding
    if claim.also_on and finding.at is None and is_setting(finding):
        return f"{finding.title} Likewise on {listing(other.node or '' for other in claim.also_on)}."
    if claim.also_on:
        group = [finding, *claim.also_on]
        return full_stop(describe_effect(group, f"{len(group)} nodes" if len(group) > MAX_NODES else ""))
    likewise = f" Likewise {locate_findings(claim.earlier)}." if claim.earlier else ""
    return _date_title(claim, finding.title) + likewise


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


def _describe_no_outage(claim: observed.NoOutage) -> str:
    if names := claim.unplaced:
        who = f"{list_first(names, MAX_MEMBERS)} {'were' if len(names) > 1 else 'was'}"
        return f"{who} left with no node to run on; these logs do not show when this began."
    if names := claim.left_stopped:
        who = list_first(names, MAX_NODES)
        return f"{who} had been stopped cleanly, starting at {clock(claim.stopped_at)}, and stayed down."
    if names := claim.down_meanwhile:
        who = f"{list_first(names, MAX_NODES)} {'were' if len(names) > 1 else 'was'}"
        if claim.owners:
            owners = list_first(claim.owners, MAX_NODES)
            return f"A separate outage of {list_first(names, MAX_NODES)} belongs to incident {owners}."
        unrelated = f"{who} down during that time, but the logs do not show that this incident was the reason."
        return ONLY_ORDERLY if claim.is_orderly else unrelated
    if claim.is_vacuous or claim.has_moves:
        return NO_OTHER_OUTAGE if claim.are_services_logged and not claim.is_vacuous else ""
    return NO_OUTAGE if claim.are_services_logged else NO_SERVICES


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


# ---------------------------------------------------------------------- with node and time


class Sentence(NamedTuple):
    """Our words, and the text of a log that they introduce."""

    text: str
    quote: str = ""


def state_claim(claim: AnyClaim) -> str:
    """Return a claim as a sentence that begins with its node and time, for a paragraph."""
    if isinstance(claim, observed.Found):
        return describe_claim(claim)
    has_node = isinstance(claim, observed.RuleStates) and claim.node in claim.named
    if isinstance(claim, concluded.Conclusion) or (has_node and claim.at is None):
        return full_stop(capitalize_clause(describe_claim(claim)))
    place = f"{'' if has_node else _name_node(claim)} {'' if claim.at is None else f'at {clock(claim.at)}'}".strip()
    return full_stop(f"{capitalize_clause(place)}, {describe_claim(claim)}" if place else describe_claim(claim))


def introduce_claim(claim: AnyClaim, line: Evidence | None = None, lead: str = "") -> Sentence:
    """Return a claim as an entry of a post-mortem, above its `line`."""
    time, text = "" if claim.at is None else clock(claim.at), describe_claim(claim)
    if isinstance(claim, observed.Found):
        short = claim.omits_quote and claim.finding.lead
        return Sentence(f"{lead}{_date_title(claim, short) if short else text}")
    if isinstance(claim, concluded.Conclusion):
        return Sentence(capitalize_clause(f"{lead}{full_stop(describe_conclusion(claim))}"))
    if claim.role is None:
        return Sentence(full_stop(capitalize_clause(text)))
    if claim.role == "worse":
        text = ": ".join(filter(None, (text, _name_error(claim))))
    elif isinstance(claim, observed.ProgramLogged):
        return _introduce_line(claim, time, line, lead)
    elif (
        isinstance(claim, observed.CommandRun)
        or getattr(claim, "tool", "") in TOOLS
        or (claim.role != "cause" and not isinstance(claim, observed.NoPlace | observed.RuleStates))
    ):
        return _introduce_event(claim, time, line, lead)
    doubt = lead if claim.role == "candidate" and isinstance(claim, observed.RuleStates) else ""
    return Sentence(capitalize_clause(doubt + _append_place(text, claim, time)))  # a state of affairs


def _introduce_line(claim: observed.ProgramLogged, time: str, line: Evidence | None, lead: str) -> Sentence:
    program, quote = split_quote(claim, line)
    program, where = "systemd" if UNIT_CHILD.fullmatch(program) else program, _name_node(claim)
    who = f"{program} {where}".strip() if program else claim.node if where else "the node"
    return Sentence(capitalize_clause(f"{lead}{_name_failure(claim)}{who} logged{time and f' at {time}'}:"), quote)


def _introduce_event(claim: AnyClaim, time: str, line: Evidence | None, lead: str) -> Sentence:
    has_node = isinstance(claim, observed.ShutdownRequested | observed.PacemakerStarted)
    place = " ".join(filter(None, (time and f"at {time}", "" if has_node else _name_node(claim))))
    opening, text = f"{lead}{place if lead else capitalize_clause(place)}{', ' * bool(place)}", describe_claim(claim)
    if not isinstance(claim, observed.CommandRun):
        return Sentence(capitalize_clause(f"{opening}{full_stop(text)}"))
    if line is not None and claim.quote in " ".join(line.text.split()):
        return Sentence(f"{opening}{claim.user} {choose_run_verb(claim.tool)}:", claim.quote)
    return Sentence(f"{opening}{text}")


def introduce_causes(
    entries: Iterable[tuple[AnyClaim, Evidence | None]], reason: str | None, *, is_nearby: bool
) -> Iterator[Sentence]:
    """Yield the claims of a cause, each worded by how well it is known; `reason` is the class of the cause.

    Of several lines that one program logged in the same second, only the first has an introduction.
    """
    entries = [*entries]
    goes_deeper = any(concluded.goes_deeper(claim) and claim.role == "cause" for claim, _ in entries)
    clause = "" if goes_deeper else find_reason_lesson(reason, "cause")
    opening, previous, has_clue = clause and f"{clause[0].upper()}{clause[1:]}.", None, False
    candidates = [claim for claim, _ in entries if claim.role == "candidate"]
    for claim, line in entries:
        if isinstance(claim, observed.Found):
            is_doubtful = claim.basis == "same time" and not is_nearby
            yield introduce_claim(claim, line, "Not shown to have led to it: " * is_doubtful)
        elif isinstance(claim, observed.NothingStandsOut):
            yield Sentence(f"The logs do not show why: {describe_claim(claim)}.")
        elif isinstance(claim, concluded.KnownProblem):
            yield _introduce_problem(claim, candidates)
        elif claim.role == "cause":
            text, quote = introduce_claim(claim, line)
            is_classed = isinstance(claim, observed.ProgramLogged)
            yield Sentence("" if quote and text == previous else f"{opening * is_classed} {text}".strip(), quote)
            opening, previous = "" if is_classed else opening, text
        elif claim.role == "candidate":
            first = "Not proven. Either " if len(candidates) > 1 else "A candidate, not proven: "
            yield introduce_claim(claim, line, first if claim is candidates[0] else "Or ")
        elif claim.role == "before":
            yield introduce_claim(claim, line, "Earlier: ")
        elif goes_deeper and isinstance(claim, observed.ProgramLogged):  # beside a cause it is the failure
            yield introduce_claim(claim, line)
        else:
            yield introduce_claim(claim, line, "Another clue: " if has_clue else CLUE)
            has_clue = True


def introduce_suspect(claim: AnyClaim, line: Evidence | None) -> Sentence:
    """Return a claim for a list whose heading says that it is not proven."""
    if isinstance(claim, concluded.KnownProblem):
        return Sentence(f"A known problem: {describe_claim(claim)}. [{claim.match.problem.id}]")
    return introduce_claim(claim, line)


def _introduce_problem(claim: concluded.KnownProblem, candidates: Sequence[AnyClaim]) -> Sentence:
    """Return a known problem with its id; what it is has room only beside few others."""
    if claim.role == "cause":
        lead = "This is a known problem: "
    elif len(candidates) == 1:
        lead = "Not proven, but a known problem matches: "
    else:
        lead = "Not proven. Either " if claim is candidates[0] else "Or "
    problem = claim.match.problem
    what = f" {problem.what}" if len(candidates) <= MAX_DESCRIBED else ""
    return Sentence(f"{lead}{describe_claim(claim)}.{what} [{problem.id}]")


def _name_node(claim: AnyClaim) -> str:
    return f"on {claim.node}" if claim.node and claim.node != NOBODY else ""


def _append_place(text: str, claim: AnyClaim, time: str) -> str:
    place = ", ".join(filter(None, (claim.node if claim.node != NOBODY else None, time)))
    return f"{text.rstrip('.')} ({place})." if place else full_stop(text)


def _name_error(claim: AnyClaim) -> str:
    """Return the error of what has to be repaired, from the finding that reports the same as a claim."""
    finding = claim.finding
    if finding is None or not find_lesson(finding, "repair"):
        return ""
    return finding.quote or finding.extra.get("reason", "")


def split_quote(claim: observed.ProgramLogged, line: Evidence | None) -> tuple[str, str]:
    """Return program and message; where the line has both in one piece, as a message without a program.

    What looks like a program may be the word by which a secret behind it is recognised later.
    """
    whole = f"{claim.program}: {claim.quote}"
    is_one_piece = claim.program and line is not None and " ".join(whole.split()) in " ".join(line.text.split())
    return ("", whole) if is_one_piece else (claim.program, claim.quote)


# ---------------------------------------------------------------------- services and nodes


def describe_returns(returns: Iterable[observed.NodeReturned]) -> Iterator[str]:
    """Yield when nodes booted and rejoined; those that did so in the same seconds share a sentence."""
    alike: dict[tuple[int | None, ...], list[observed.NodeReturned]] = {}
    for claim in returns:
        times = _in_seconds(claim.absence.booted, claim.absence.rejoined)
        alike.setdefault((*times, claim.lacks_pacemaker), []).append(claim)
    for same in alike.values():
        nodes = {claim.absence.node: None for claim in same}
        lack = " with Corosync only: Pacemaker did not start" * same[0].lacks_pacemaker
        yield f"{listing(nodes)} {describe_return(same[0].absence, is_plural=len(nodes) > 1)}{lack}."


def describe_end_states(states: Iterable[EndState]) -> Iterator[str]:
    """Yield the state of services and nodes; those in the same state share a sentence."""
    alike: dict[object, list[EndState]] = {}
    for claim in states:
        alike.setdefault(_identify_state(claim), []).append(claim)
    for first, *others in alike.values():
        if isinstance(first, observed.ServiceEndState) and first.may_run_on:
            words = f"{'are' if others else 'is'} blocked, and may still run on {first.may_run_on}"
        elif isinstance(first, observed.ServiceEndState):
            words = _describe_place(first.place, is_plural=bool(others))
            if first.second_copy_on:
                words += f", and may also still run on {first.second_copy_on}"
        else:
            has_ended = first.has_failed and first.state.state == "stopped"  # nobody asked it to stay down
            state = first.state._replace(state="no corosync") if has_ended else first.state
            words = _describe_node_state(state, is_plural=bool(others))
        yield f"{listing(claim.name for claim in (first, *others))} {words}."


def _identify_state(claim: EndState) -> object:
    """Return all that the words for a state depend on."""
    if isinstance(claim, observed.ServiceEndState):
        place = claim.place if claim.place.nodes else (claim.place.state, claim.may_run_on)
        return place, claim.second_copy_on
    state, absence = claim.state, claim.state.absence
    if state.state in ("member", "separated", "down") and absence:
        return "node", state.state, state.is_pacemaker_unseen, state.is_waiting
    times = (absence.booted, absence.rejoined) if state.state == "booted" and absence else (state.since,)
    return "node", state.state, *_in_seconds(*times)


def _in_seconds(*times: float | None) -> tuple[int | None, ...]:
    return tuple(None if at is None else int(at) for at in times)


def _describe_place(place: Place, *, is_plural: bool) -> str:
    is_, was, runs = ("are", "were", "run") if is_plural else ("is", "was", "runs")
    if not place.nodes:
        words = {
            "down": f"{is_} not running",
            "stopped": f"{was} stopped on request",
            "removed": f"{was} removed from the configuration",
        }
        return words.get(place.state, "may or may not run when these logs end")
    promoted = f", promoted on {listing(place.promoted)}" if place.promoted else ""
    role = ", with no instance promoted" if place.state == "unpromoted" else promoted
    taken = "" if place.taken is None else f" at {clock(place.taken)}"
    source = f", according to {place.tool}{taken}" if place.tool else ""
    return f"{runs} on {listing(place.nodes)}{role}{source}"


def _describe_node_state(state: NodeState, *, is_plural: bool) -> str:
    is_, has, its = ("are", "have", "their") if is_plural else ("is", "has", "its")
    if state.state == "broken pacemaker":
        return f"{has} Corosync running, but {f'no {state.lacks}' if state.lacks else 'no working Pacemaker'}"
    if state.state in ("no pacemaker", "no corosync") or state.absence is None:
        layer = "Corosync" if state.state == "no corosync" else "Pacemaker"
        return f"{has} had no {layer} running since {clock(state.since)}"
    if state.is_waiting:
        return f"{is_} running alone, without quorum; the logs of the other nodes end before {its} boot"
    doubt = f", but these logs do not show {its} Pacemaker working" if state.is_pacemaker_unseen else ""
    return {
        "member": ("are members again" if is_plural else "is a member again") + doubt,
        "booted": describe_return(state.absence, is_plural=is_plural),
        "separated": f"{is_} running but {has} not rejoined {'the full cluster' if is_plural else 'the other nodes'}",
        "stopped": f"stopped {its} cluster software at {clock(state.since)}",
        "down": f"{has} not rejoined the cluster in these logs",
    }[state.state]
