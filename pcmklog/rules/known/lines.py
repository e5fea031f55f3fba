"""Search the lines of a bundle for known problems: all lines of a short input, and chosen ones of a long one."""

from collections.abc import Iterable, Sequence
from math import inf

from pcmklog.common.windows import LEAD_UP_S
from pcmklog.ingest.files.cluster_talk import OF_TOOL, is_about_cluster_trouble, mentions_cluster_software
from pcmklog.ingest.files.excerpts import MAX_SHORT_LINES, is_excerpt, is_paste, is_short_copy
from pcmklog.ingest.files.locations import SOFTWARE_NOTE
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.model import Event, Line
from pcmklog.parsers.cleanup.copied_lines import repair_characters
from pcmklog.parsers.explained import has_only_examples
from pcmklog.parsers.software.meanings import read_service_line
from pcmklog.rules.known.matching import Match, NoSetup, Proof, Record, is_harmless, match_problems
from pcmklog.rules.known.setup import BundleSetup
from pcmklog.rules.known.speakers import list_speakers
from pcmklog.rules.known.table import Problem, select_problems
from pcmklog.rules.known.wording import fold_text
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.store import Store, once

EXCERPT_SYMPTOMS_S = 900.0  # around a symptom in a short input, in which the lines of all nodes count
PLACES = "select source, line, event from witness"


@once
def read_short_input(store: Store) -> list[Record]:
    """Return all records of the logs and texts if they have only a few screens together; else none."""
    if not (lines := _read_text(store)):
        return []
    numbers = {Line(row.source, row.line): row.event for row in store.rows(PLACES)}
    events, records = store.known({*numbers.values()}), dict[Proof, Record]()
    dated = {one.proof: one for one in read_lines(store, None, -inf, inf)}
    for line, places in lines:
        if event := next((events[numbers[place]] for place in places if place in numbers), None):
            record = convert_event(event)._replace(text=line.text if event.text in line.text else event.text)
        elif logged := next((dated[place] for place in places if place in dated), None):
            level = "" if logged.continues else logged.level
            record = Record(line.text, line.proof, logged.program, logged.node, logged.ts, level, line.speaker)
        else:
            record = line
        records.setdefault(record.proof, record)
    return [*records.values()]


@once
def _read_text(store: Store) -> list[tuple[Record, list[Line]]]:
    """Return the lines of a short input as their programs wrote them, each with the places that it fills."""
    files = [row for row in store.sources if row.role in ("log", "text") and row.same_as is None]
    if sum(row.lines or 0 for row in files) > MAX_SHORT_LINES:
        return []
    found = []
    for file in files:
        lines = [*store.whole_lines(file.id)]
        for one, speaker in zip(lines, list_speakers(one.text for one in lines), strict=True):
            places = [Line(file.id, at) for at in range(one.first, one.last + 1)]
            found.append((Record(repair_characters(one.text), places[0], speaker=speaker), places))
    return found


def is_short_input(store: Store) -> bool:
    """Return whether the logs and texts have only a few screens together, so that all their lines are searched."""
    return bool(_read_text(store))


def has_known_line(store: Store) -> bool:
    """Return whether a known problem fits a line of a short input; this needs no table but that of the files."""
    return bool(match_problems([line for line, _ in _read_text(store)], NoSetup()))


def is_worth_answering(store: Store) -> bool:
    """Return whether an input without a cluster log has a known problem, or is an excerpt on a cluster or service."""
    lines = [line.text for line, _ in _read_text(store)]
    if has_known_line(store) or (is_paste(store) and any(map(read_service_line, lines))):
        return not has_only_examples("\n".join(lines))
    has_source_code = any(row.note == SOFTWARE_NOTE for row in store.sources)
    if is_short_copy(store) and not has_source_code and mentions_cluster_software(lines):
        return True
    is_of_tool = any(line.speaker for line, _ in _read_text(store)) or any(map(OF_TOOL.search, lines))
    return is_excerpt(store) and is_about_cluster_trouble(lines, is_of_tool=is_of_tool)


def resolve_proof(store: Store, proof: Proof) -> Proof:
    """Return the event of a line, if it is one; records have that as their proof."""
    found = store.one(f"{PLACES} where source = ? and line = ?", *proof) if isinstance(proof, Line) else None
    return found.event if found else proof


def convert_event(event: Event) -> Record:
    """Return an event as a line to search."""
    return Record(event.text, event.id, event.daemon, event.node, event.ts, event.level)


@once
def match_short_input(store: Store) -> list[Match]:
    """Return the problems that fit any line of a short input."""
    whole = "\n".join(fold_text(line.text) for line, _ in _read_text(store))
    problems = select_problems(whole) if whole else []
    records = read_short_input(store) if problems else []

    def list_nearby(record: Record) -> list[Record]:
        near = [
            one
            for one in records
            if record.ts is None or one.ts is None or abs(one.ts - record.ts) <= EXCERPT_SYMPTOMS_S
        ]
        return [*near, *_find_transport(store, record)]

    return match_problems(records, BundleSetup(store), list_nearby, problems)


def _find_transport(store: Store, record: Record) -> list[Record]:
    """Return the line with the transport that Corosync used at the time of a record.  It is logged only at startup."""
    if record.ts is None:
        return []
    logged = store.events("totem.transport", node=record.node)
    earlier = [event for event in logged if event.ts is not None and event.ts <= record.ts]
    return [convert_event(earlier[-1])] if earlier else []


def match_lines(store: Store, proofs: Iterable[Proof]) -> list[Match]:
    """Return the problems that fit these events and lines; those around them may confirm or rule out."""
    proofs = [*dict.fromkeys(proofs)]
    if is_short_input(store):
        return [one for one in match_short_input(store) if any(record.proof in proofs for record in one.records)]
    events = store.known([one for one in proofs if isinstance(one, int)])
    places = [one for one in proofs if isinstance(one, Line)]
    records = [
        *map(convert_event, events.values()),
        *(
            Record(line.text, place, node=line.node)
            for place, found in zip(places, store.evidences(places), strict=True)
            for line in found
        ),
    ]

    def read_nearby(record: Record) -> Sequence[Record]:
        is_whole_line = isinstance(record.proof, Line)  # only events have their time with them
        ts = get_clock(store, record.node).read_time(record.text) if is_whole_line else record.ts
        if ts is None:
            return records
        lines = read_lines(store, record.node, ts - LEAD_UP_S, ts + LEAD_UP_S)
        others = (one for one in lines if one.proof != record.proof and record.text not in one.message)
        near = (Record(one.message, one.proof, one.program, one.node, one.ts) for one in others)
        return [*records, *near, *_find_transport(store, record._replace(ts=ts))]

    return match_problems(records, BundleSetup(store), read_nearby) if records else []


def explain_harmless_lines(store: Store, proofs: Sequence[Proof]) -> Problem | None:
    """Return the problem that makes the first of these lines of a short input harmless, if all of them are."""
    if not (proofs and match_short_input(store)):
        return None
    matches = [match_lines(store, [resolve_proof(store, proof)]) for proof in proofs]
    return matches[0][0].problem if all(map(is_harmless, matches)) else None


def find_harmless_problem(store: Store, event: Event) -> Problem | None:
    """Return the problem that makes an event harmless; in a long input only one for which its wording is enough."""
    if is_short_input(store):
        return explain_harmless_lines(store, [event.id])
    matches = match_problems([convert_event(event)], BundleSetup(store))
    has_doubt = any(condition.line for one in matches for condition in one.problem.rule_out)
    return matches[0].problem if is_harmless(matches) and not has_doubt else None
