"""Find the other lines that show the event of a timeline's row, because notes may use any of them as its key."""

from collections.abc import Iterator, Sequence

from pcmklog.common.windows import SAME_LOSS_S
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.query.notes.entry_keys import KeyOfRow
from pcmklog.report import facts
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.events import IncidentRow, list_incident_rows
from pcmklog.report.notes.timeline_edits import list_event_keys
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry, Proof, load_kinds

JOINING = """
select id from event where kind = 'node.state' and (fields->>'state') = 'member' and (fields->>'node') = ?
  and ts between ? and ?
"""


def map_other_keys(store: Store, report: IncidentReport) -> dict[str, KeyOfRow]:
    """Return the row for each citation of a line that shows its event, in any file, and for the second of each row.

    If several rows share a line, the second has the suffix `#2`, as in their own keys.
    """
    with report.bind_day():
        rows = list_incident_rows(IncidentContext(store, report))
    keys = list_event_keys([row.line for row in rows])
    proofs = [*_list_proofs(store, report, rows)]
    meanings: dict[str, list[KeyOfRow]] = {}
    for (_, place), lines in zip(proofs, store.evidences([proof for proof, _ in proofs]), strict=True):
        for line in lines:
            meanings.setdefault(facts.format_location(line._asdict()), []).append(KeyOfRow(keys[place], line.node))
    for key, row in zip(keys, rows, strict=True):
        meanings.setdefault(f"{row.line['at'][:19]}Z", []).append(KeyOfRow(key, None))
    return {
        citation if number == 1 else f"{citation}#{number}": meaning
        for citation, candidates in meanings.items()
        for number, meaning in enumerate(dict.fromkeys(candidates), 1)
    }


def _list_proofs(store: Store, report: IncidentReport, rows: Sequence[IncidentRow]) -> Iterator[tuple[Proof, int]]:
    """Yield each line with the place of its row, beginning with the lines that are most specific to one row."""
    findings = {finding.id: finding for finding in report.findings}
    evidence = [[findings[name].evidence[:MAX_EVIDENCE] for name in row.line.get("findings", ())] for row in rows]
    for place, row in enumerate(rows):
        yield from ((proofs[0], place) for proofs in evidence[place] if proofs)
        yield from ((proof, place) for entry in row.entries for proof in _list_further_witnesses(store, report, entry))
    for place, row in enumerate(rows):
        yield from ((proof, place) for entry in row.entries for proof in entry.proofs)
    for place, row in enumerate(rows):
        yield from ((proof, place) for proofs in (row.cited, *evidence[place]) for proof in proofs)


def _list_further_witnesses(store: Store, report: IncidentReport, entry: Entry) -> Iterator[Proof]:
    """Yield the lines in which Pacemaker notices or confirms an event that another line dates."""
    if entry.kind in ("node-joined", "node-rejoined"):
        yield from (row.id for row in store.rows(JOINING, entry.node, entry.ts - SAME_LOSS_S, entry.ts + SAME_LOSS_S))
    elif (milestone := load_kinds()[entry.kind].milestone) in ("down", "up"):
        for outage in (claim.outage for claim in report.outages if claim.outage.resource == entry.details.resource):
            members = (outage, *outage.members)
            if milestone == "down" and int(outage.began) == int(entry.ts):
                yield from (member.began_event for member in members if member.began_event is not None)
            elif milestone == "up" and outage.ended_proof in entry.proofs:
                yield from (member.ended_event for member in members if member.ended_event is not None)
