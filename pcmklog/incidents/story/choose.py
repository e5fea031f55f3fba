"""Choose the entries of an incident's timeline, from the last good state to the recovery.

It has the links of the incident's chains, and what else happened at that time.  Where no cause is known, a reader
should find the deciding line in it.
"""

from __future__ import annotations

import heapq
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from math import inf
from types import MappingProxyType
from typing import NamedTuple, get_args

from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.leads.collect import Leads, find_leads, read_lead_lines
from pcmklog.incidents.leads.focus import Span
from pcmklog.incidents.leads.lead import Lead, NewLine
from pcmklog.incidents.story.context import list_context
from pcmklog.incidents.story.entry import LinkedKind, StoryEntry
from pcmklog.incidents.story.links import list_links
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Evidence, Finding, Line
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.state.host.actions.activity import Activity
from pcmklog.store import Store

MAX_ENTRIES = 25
LOOK_BACK_S, LOOK_AHEAD_S = 900.0, 3.0  # before the first fault, and after the recovery
SAME_LINE_S = 3.0  # within which another file has the same line
NEAR_S = 15.0
MIN_QUOTE = 12  # characters; a shorter one, such as "failed", stands in other lines too
AGAIN, MIN_WEIGHT = -8, 35  # the change of weight for each earlier entry of its sort, and the least that is shown
MAX_LEADS, LEAST_SCORE = 5, 4.0  # of each list
FAULTS = ("cause", "worse", "fault", "down")
ORDER = (
    "good", "clue", "command", "trigger", "exposure", "change", "job", "unit", "host", "line",
    *get_args(LinkedKind)[3:],
)  # fmt: skip
"""Of the kinds of entries that have the same time."""


class Story(NamedTuple):
    """The entries in order of time, the line of each, and how many were `left_out`.

    It `is_redundant` if it only repeats what is said of an excerpt anyway.  `leads` are the best of what changed,
    differs and is new, at whatever time, and `lead_lines` their lines.
    """

    entries: tuple[StoryEntry, ...] = ()
    lines: tuple[Evidence | None, ...] = ()
    left_out: int = 0
    is_redundant: bool = True
    leads: Mapping[str, Sequence[Lead]] = MappingProxyType({})
    lead_lines: Mapping[int | Line, Evidence] = MappingProxyType({})
    reasons: Sequence[Claim] = ()  # on the cause and the trigger, the best first


def build_story(
    store: Store,
    report: IncidentReport,
    incidents: Sequence[Incident],
    is_private: Callable[[Evidence], bool] | None = None,
    findings: Sequence[Finding] = (),
) -> Story:
    """Return the timeline of an incident; `incidents` and `findings` are all of its cluster.

    A line that `is_private` gets an entry only if the report cites it.
    """
    links = list_links(store, report)
    period = find_period(links, report.incident, incidents)
    leads = find_leads(store, report.incident, findings or report.findings, incidents)
    context: list[StoryEntry] = []
    if leads and period:
        is_explained = any(claim.role == "cause" and claim.finding is None for claim in report.cause)
        times = sorted(
            {round(entry.at) for entry in links if entry.at is not None and entry.kind not in ("good", "repair")}
        )
        near = list_context(leads, period, times, report.incident, is_explained=is_explained)
        context = [*_drop_told(store, near, links, report)]

    def read_line(entry: StoryEntry) -> Evidence | None:
        return None if entry.proof is None else report.read_line(entry.proof)

    def may_be_shown(entry: StoryEntry) -> bool:
        is_cited = entry.is_linked or isinstance(entry.subject, Claim)
        return is_cited or not (is_private and (line := read_line(entry)) and is_private(line))

    chosen = choose_entries([*links, *context], may_be_shown)
    adds_nothing = all(entry.is_linked or entry.kind == "clue" for entry in chosen)
    is_redundant = adds_nothing and (len(chosen) < 3 or is_excerpt(store))
    story = Story((*chosen,), (*map(read_line, chosen),), len(links) + len(context) - len(chosen), is_redundant)
    story = story._replace(reasons=(*report.cause, *report.trigger))
    return _add_leads(store, story, leads, is_private) if leads and not is_excerpt(store) else story


def _add_leads(store: Store, story: Story, leads: Leads, is_private: Callable[[Evidence], bool] | None) -> Story:
    lists = {"changed": leads.changed, "differs": leads.differs, "new": leads.new}
    best = {name: [lead for lead in found[:MAX_LEADS] if lead.score >= LEAST_SCORE] for name, found in lists.items()}
    lines = read_lead_lines(store, [lead for found in best.values() for lead in found])
    if is_private:
        private = {proof for proof, line in lines.items() if is_private(line)}
        best = {
            name: [lead for lead in found if private.isdisjoint((lead.proof, *lead.lines))]
            for name, found in best.items()
        }
    return story._replace(leads=best, lead_lines=lines)


def find_period(links: Sequence[StoryEntry], incident: Incident, incidents: Iterable[Incident]) -> Span | None:
    """Return the time in which other things count: some minutes before the first fault, but after earlier incidents."""
    faults = sorted(entry.at for entry in links if entry.kind in FAULTS and entry.at is not None)
    faults = [at for at in faults if incident.began is None or at >= incident.began - LOOK_BACK_S]
    if not faults:
        return None
    ends = (other.ended + LOOK_AHEAD_S for other in incidents if other.ended)
    since = max([faults[0] - LOOK_BACK_S, *(ended for ended in ends if ended < faults[0] - NEAR_S)])
    until = max(
        incident.recovered or incident.ended or -inf, *(one.at or -inf for one in links if one.kind != "repair")
    )
    return since, until + LOOK_AHEAD_S


def choose_entries(
    entries: Sequence[StoryEntry], may_be_shown: Callable[[StoryEntry], bool] = lambda _: True
) -> list[StoryEntry]:
    """Return the entries of the greatest weight in order of time; twenty of one sort tell less than some of each.

    Those without a time, such as settings, come last.
    """
    seen: Counter[tuple[str, str]] = Counter()
    ranked = []
    for place, entry in sorted(enumerate(entries), key=lambda one: (-one[1].weight, _order(one[1]))):
        weight = entry.weight + AGAIN * seen[entry.kind, entry.sort] * bool(entry.sort)
        seen[entry.kind, entry.sort] += 1
        if entry.is_linked or weight >= MIN_WEIGHT:
            ranked.append((-weight, place))
    heapq.heapify(ranked)
    places: list[int] = []
    while ranked and len(places) < MAX_ENTRIES:
        _, place = heapq.heappop(ranked)
        places += [place] * may_be_shown(entries[place])
    return sorted((entries[place] for place in sorted(places)), key=lambda one: (one.at is None, _order(one)))


def _order(entry: StoryEntry) -> tuple[float, int]:
    return -inf if entry.at is None else round(entry.at, 3), ORDER.index(entry.kind)


def _drop_told(
    store: Store, context: Iterable[StoryEntry], links: Sequence[StoryEntry], report: IncidentReport
) -> Iterator[StoryEntry]:
    """Yield the entries whose line, in whichever file, no link or finding has or quotes."""
    proofs = {entry.proof for entry in links}
    claims = [one.subject for one in sorted(links, key=lambda one: -one.weight) if isinstance(one.subject, Claim)]
    del claims[MAX_ENTRIES:]
    findings = [claim.finding for claim in claims if claim.finding]
    events = store.known({proof for one in findings for proof in one.evidence[:MAX_EVIDENCE] if isinstance(proof, int)})
    lines = [(event.ts, event.text) for event in events.values()]
    lines += ((claim.at, line.text) for claim in claims if (line := report.find_line(claim)))
    quotes = [(claim.at, claim.finding.quote if claim.finding else getattr(claim, "quote", "")) for claim in claims]
    for entry in context:
        text = _get_quote(entry)
        is_in_line = text and any(text in line for line in _select_near(lines, entry))
        has_quote = entry.kind == "line" and any(
            len(one) >= MIN_QUOTE and one in text for one in _select_near(quotes, entry)
        )
        if not (entry.proof in proofs or is_in_line or has_quote):
            yield entry


def _select_near(texts: Iterable[tuple[float | None, str]], entry: StoryEntry) -> Iterator[str]:
    return (text for at, text in texts if at is not None and abs(at - (entry.at or 0.0)) <= SAME_LINE_S)


def _get_quote(entry: StoryEntry) -> str:
    """Return the part of a command or a new line that each file has alike."""
    if isinstance(entry.subject, NewLine):
        return entry.subject.line.message
    return entry.subject.subject if isinstance(entry.subject, Activity) and entry.kind == "command" else ""
