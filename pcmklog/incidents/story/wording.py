"""Put the timeline of an incident into a few words.  Nothing is concluded from the result.

Foreign text is never cut here: secrets are hidden later, and a part of one would not be recognised.
"""

from __future__ import annotations

from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.claims.concluded import KnownProblem
from pcmklog.incidents.claims.observed import Found
from pcmklog.incidents.leads.wording import describe_subject
from pcmklog.incidents.outage_sentences import format_outage_length
from pcmklog.incidents.sentences import capitalize_clause, describe_claim
from pcmklog.incidents.story.entry import (
    CameBack,
    Consequences,
    LastStart,
    MovedBack,
    NodeLeft,
    Recovered,
    StoryEntry,
    WentDown,
)
from pcmklog.model import Finding
from pcmklog.state.resources.tables import NO_WRITES
from pcmklog.words import clock, full_stop, list_first, times

MAX_NAMES = 6


def describe_entry(entry: StoryEntry) -> str:  # noqa: C901, PLR0911 - one case for each kind
    """Return what an entry says; its time, node and source stand beside it."""
    match subject := entry.subject:
        case LastStart():
            return f"{subject.service} was {subject.role}, and ran until this incident."
        case WentDown():
            return _describe_begin(subject)
        case CameBack():
            return _describe_end(subject)
        case MovedBack(row):
            move = f"{row.resource} moved back from {row.source} to {row.target}"
            return f"{move}, which interrupted it for {format_outage_length(row)}."
        case NodeLeft():
            what = f"The cluster software was {'stopped' if subject.is_complete else 'being stopped'} on {subject.node}"
            return f"{what}; {subject.order.text}" if subject.order else f"{what}."
        case Recovered():
            return "The cluster had recovered."
        case Consequences():
            return _describe_consequences(subject.findings)
        case Found(omits_quote=True) if subject.finding.lead:
            return subject.finding.lead
        case KnownProblem(role="candidate"):
            return f"Not proven, but a known problem matches: {describe_claim(subject)}"
        case Claim():
            return capitalize_clause(describe_claim(subject))
        case _:
            return describe_subject(subject)


def _describe_begin(down: WentDown) -> str:
    what = {"promoted": "lost the promoted instance", NO_WRITES: "stopped completing writes"}.get(
        down.role, "may have gone down" if down.is_doubted else "went down"
    )
    if down.earliest is None:
        when = f" at {clock(down.latest)} or earlier"
    elif down.is_estimate:
        when = f" between {clock(down.earliest)} and {clock(down.latest)}"
    else:
        when = ""
    return f"{list_first(down.services, MAX_NAMES)} {what}{when}."


def _describe_end(back: CameBack) -> str:
    verb = "was" if len(back.services) == 1 else "were"
    state = {"promoted": "promoted", NO_WRITES: "completing writes"}.get(back.role, "running")
    return f"{list_first(back.services, MAX_NAMES)} {verb} {'' if back.is_seen else 'found '}{state} again."


def _describe_consequences(findings: tuple[Finding, ...]) -> str:
    by_code: dict[str, list[Finding]] = {}
    for finding in findings:
        by_code.setdefault(finding.code, []).append(finding)
    return " ".join(full_stop(_describe_alike(alike)) for alike in by_code.values())


def _describe_alike(findings: list[Finding]) -> str:
    first, *others = findings
    nodes = [*dict.fromkeys(one.node for one in others if one.node and one.node != first.node)]
    where = f", also on {list_first(nodes, MAX_NAMES)}" if nodes else ""
    return f"{first.title.rstrip('.')} ({times(len(findings))}{where})" if others else first.title
