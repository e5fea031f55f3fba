"""Tie the sections of notes to the incidents of a report, and check what can be checked: the key `case_notes`."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_LOSS_S
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import PcmklogError
from pcmklog.query.examined import Examined
from pcmklog.query.notes.citations import CitationChecker, Quotation
from pcmklog.query.notes.entry_keys import (
    BARE_KEY,
    EntryIndex,
    KeyOfRow,
    find_keys,
    is_entry,
    resolve_entry,
    split_keys,
)
from pcmklog.query.notes.grouping import Group, group_sections
from pcmklog.query.notes.labels import CASE_LABELS, MODEL_AUTHOR, TIMELINE_EDITS, WITHHELD, ZONE_LABELS, split_label
from pcmklog.query.notes.parse import UNKNOWN, Field, Section
from pcmklog.query.notes.times import TIME, describe_local_entry, find_stated_zone, read_event
from pcmklog.query.show.files import list_files
from pcmklog.query.show.reader import FileReader
from pcmklog.report import facts
from pcmklog.report.blocks.code_blocks import LIST_MARKER, join_texts
from pcmklog.report.data.types import Report
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.events import IncidentRow, list_incident_rows
from pcmklog.report.notes.note_phrases import find_misplaced_label, is_agreement, is_denial, is_open, is_removal
from pcmklog.report.notes.note_types import (
    TEXT_PARTS,
    CaseNotes,
    CheckedCitation,
    Conclusion,
    NotedEvent,
    NoteWarning,
    PartEdit,
)
from pcmklog.report.notes.timeline_edits import list_event_keys, list_own_events, list_pinned_events
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.wording import parse_epoch_ms
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.plan import Stage, plan_actions
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry, Proof, load_kinds

MIN_QUOTATION = 6  # characters in a row, as in "ver: 1"; a shorter one fits almost any line
NO = compile_lazily(r"(?i)(?:no|none|nothing|n/a|-)\.?")
OMITTED = "The customer's post-mortem omits this text."
KEPT_AS_REMARK = "The text is kept as a remark, which the customer will see."
CITED_EVENT = compile_lazily(rf"(?s)`?(?P<place>{BARE_KEY})`?[:,]?(?:\s+(?:[-\u2013\u2014] )?(?P<text>.+))?")
BELOW_HEADING = 'below the heading of an incident of this report, such as "## i1"'

JOINING = """
select id from event where kind = 'node.state' and (fields->>'state') = 'member' and (fields->>'node') = ?
  and ts between ? and ?
"""


def conclude_notes(
    done: Examined, report: Report, sections: Sequence[Section], *, secrets: bool = False, knows_secrets: bool = True
) -> CaseNotes:
    """Return the checked notes.  `report`, the sections and the result have the true names; the result is not masked.

    Unless the author `knows_secrets`, a quotation is compared only with the masked line, so that none can be guessed.
    """
    authors = [*dict.fromkeys(text for section in sections for text in _list_additions(section, "author"))]
    by_model = bool(authors) and authors[0].lower().startswith(MODEL_AUTHOR)
    if by_model:  # a model never gets to see a secret
        secrets = knows_secrets = False
    reader = FileReader(done.store, None if secrets else Redactor(done.store))
    checker = CitationChecker(reader, list_files(done.store, done.bundle.links, list), knows_secrets=knows_secrets)
    writer = _Writer(done, report, checker, sections)
    write = writer.write_for_model if by_model else writer.write
    conclusions = [*map(write, group_sections(report, sections, writer.warn))]
    checker.locate_quotations()
    writer.warn_of_unverified()
    for section in sections:
        for line, text in section.warnings:
            writer.warn(line, text)
    edits = writer.select_edits(sections, by_model=by_model)
    if not (conclusions or edits):
        writer.warn(1, "Nothing is filled in, so the report has no conclusion of yours.")
    omits_byline = writer.check_bylines(sections, by_model=by_model)
    warnings = sorted(writer.warnings, key=lambda warning: warning["line"])
    if by_model:
        return {"author": authors[0], "by_model": True, "conclusions": conclusions, "warnings": warnings}
    notes: CaseNotes = {"author": ", ".join(authors), "conclusions": conclusions, "warnings": warnings}
    if omits_byline:
        notes["omits_byline"] = True
    if edits:
        notes["edits"] = edits
    if numbers := dict.fromkeys(field.text for section in sections for field in section.select("case")):
        notes["case"] = ", ".join(numbers)
    return notes


class _Writer:
    """Writes the conclusions, and collects the warnings."""

    def __init__(self, done: Examined, report: Report, checker: CitationChecker, sections: Sequence[Section]) -> None:
        self._done, self._report, self._checker = done, report, checker
        self._incidents = {row["id"]: row for row in report["incidents"]}
        self.warnings: list[NoteWarning] = []
        self.citations: list[tuple[int, CheckedCitation]] = []
        self._stated_zone = find_stated_zone(done.store, sections, self.warn)

    def warn(self, line: int, text: str) -> None:
        self.warnings.append({"line": line, "text": text})

    def warn_of_unverified(self) -> None:
        for number, citation in self.citations:
            if not citation["verified"]:
                omitted = f"{citation['source']} is not verified, so the customer's post-mortem omits it."
                self.warn(number, f"{omitted} {citation['problem']}")

    def check_bylines(self, sections: Sequence[Section], *, by_model: bool) -> bool:
        """Return whether the notes remove the byline, and warn about each "Byline" line that has no effect."""
        bylines = [field for section in sections for field in section.select("byline")]
        ignored = [field for field in bylines if by_model or not is_removal(field.text)]
        for field in ignored:
            self.warn(field.line, 'The only value is "Byline: none", which a model cannot use. The line is ignored.')
        return len(ignored) < len(bylines)

    def select_edits(self, sections: Sequence[Section], *, by_model: bool) -> list[PartEdit]:
        """Return the edits of the finished post-mortem.  A model could use them to remove the warnings about it."""
        edits = [edit for section in sections for edit in section.edits]
        if by_model and edits:
            self.warn(edits[0]["line"], "A language model cannot edit the finished post-mortem. All edits are ignored.")
            return []
        return edits

    def write(self, group: Group) -> Conclusion:
        """Return a conclusion; text without a label becomes a remark, and an instruction that fails is withheld."""
        name, withheld = group.name, group.section.select(WITHHELD)
        fields = [self._cut_misplaced(field, withheld) for field in self._settle_title(group.section)]
        removals = [field for field in fields if field.label in ("evidence", "timeline") and is_removal(field.text)]
        section = replace(group.section, fields=[field for field in fields if field not in removals])
        cause = _join_prose(section.select("cause"))
        conclusion: Conclusion = {
            "heading": section.heading,
            "incident": name if name in self._incidents else None,
            "summary": join_texts(*_list_texts(section, "summary")),
            "cause": cause,
            "is_established": bool(cause) and not is_open(cause),
            "rejected": join_texts(*self._select_rejections(name, section.select("rejected"), withheld)),
            "evidence": [*self._check_evidence(section.select("evidence"), withheld)],
            "timeline": [*self._date_events(name, section.select("timeline"), withheld)],
            "now": _list_texts(section, "now"),
            "fix": _list_texts(section, "fix"),
            "prevention": _list_texts(section, "prevention"),
            "actions": _list_additions(section, "actions"),
            "remarks": self._list_remarks(section),
        }
        for key in TEXT_PARTS:
            if text := _join_prose(section.select(key)):
                conclusion[key] = text
        if removals:
            conclusion["removed_parts"] = sorted({field.label for field in removals})
        if withheld:
            conclusion["withheld"] = [field.text for field in withheld]
        if group.is_whole_case:
            conclusion["is_whole_case"] = True
        self._add_timeline_edits(conclusion, section)
        return conclusion

    def _settle_title(self, section: Section) -> Iterator[Field]:
        """Yield the fields with `Title` as `Summary`, or as a remark if the section has both."""
        for field in section.fields:
            if field.label != "title":
                yield field
            elif section.select("summary"):
                self.warn(field.line, f'"Summary:" already gives the title. {KEPT_AS_REMARK}')
                yield replace(field, label="remarks")
            else:
                yield replace(field, label="summary")

    def _list_remarks(self, section: Section) -> list[str]:
        for field in section.select(UNKNOWN):
            reason = "This has no known label, such as Cause: or Fix:."
            if split_label(field.text)[0] in CASE_LABELS:
                reason = '"Case:" is a label only at the top of the notes, or before a number.'
            elif split_label(field.text)[0] in ZONE_LABELS:
                reason = '"Time zone:" is a label only at the top of the notes.'
            self.warn(field.line, f"{reason} {KEPT_AS_REMARK}")
        return [*_list_additions(section, "remarks"), *_list_texts(section, UNKNOWN)]

    def _cut_misplaced(self, field: Field, withheld: list[Field]) -> Field:
        """Return a field without an instruction that begins in the middle of it."""
        if (
            field.label in ("hidden_entries", "kept_entries", WITHHELD)
            or (start := find_misplaced_label(field.text)) is None
        ):
            return field
        self.warn(
            field.line,
            '"Hide entry:", "Keep entry:", "Reword entry:" and "Rejected:" work only at the beginning of a line. '
            "This text has one of them elsewhere, so the customer's post-mortem omits the rest of it.",
        )
        withheld.append(replace(field, text=field.text[start:]))
        return replace(field, text=field.text[:start].rstrip())

    def _add_timeline_edits(self, conclusion: Conclusion, section: Section) -> None:
        fields = [field for label in TIMELINE_EDITS for field in section.select(label)]
        if not fields:
            return
        entries = EntryIndex(self._index_entries(conclusion), self._map_other_keys(conclusion["incident"]))
        has_timeline = conclusion["incident"] or (conclusion.get("is_whole_case") and not self._incidents)
        for field in fields:
            try:
                if not has_timeline:
                    self.warn(field.line, f"This works only {BELOW_HEADING}. The line is ignored.")
                elif field.label == "reworded_entries":
                    self._reword_entry(conclusion, field, entries)
                elif field.label == "hidden_entries":
                    for key in self._resolve_keys(field, entries, "hide"):
                        conclusion.setdefault("hidden_entries", []).append(key)
                elif is_removal(field.text):
                    conclusion.setdefault("kept_entries", [])
                else:
                    for key in self._resolve_keys(field, entries, "keep"):
                        conclusion.setdefault("kept_entries", []).append(key)
            except PcmklogError as error:
                self.warn(field.line, f"{error} The line is ignored.")

    def _resolve_keys(self, field: Field, entries: EntryIndex, verb: str) -> Iterator[str]:
        keys, reason = split_keys(field.text)
        for written in keys:
            try:
                yield resolve_entry(written, entries)[0]
            except PcmklogError as error:
                self.warn(field.line, f"{error} That key is ignored.")
        for written in find_keys(reason):
            advice = f"To {verb} that entry too, write its whole key before the reason."
            self.warn(field.line, f"{written} is part of the reason, and {verb}s nothing. {advice}")

    def _reword_entry(self, conclusion: Conclusion, field: Field, entries: EntryIndex) -> None:
        keys, _ = split_keys(field.text)
        if any(is_entry(written, entries) for written in keys[1:]):
            raise PcmklogError("A line can reword only one entry, but this one begins with several keys.")
        key, text = resolve_entry(field.text, entries)
        if not text:
            raise PcmklogError(f"The new text is missing after {key}.")
        conclusion.setdefault("reworded_entries", []).append({"entry": key, "text": text})

    def _index_entries(self, conclusion: Conclusion) -> dict[str, str | None]:
        """Return the keys of the entries that notes can change, each with the node of its line."""
        postmortem = self._report["postmortem"]
        incident = next((one for one in postmortem["incidents"] if one["id"] == conclusion["incident"]), None)
        ours = list_own_events(incident) if incident else postmortem.get("other_events", [])
        nodes = {}
        for events in (ours, list_pinned_events(conclusion["evidence"])):
            for key, event in zip(list_event_keys(events), events, strict=True):
                nodes[key] = event["line"]["node"] if event["line"] else None
        return nodes

    def _map_other_keys(self, incident: str | None) -> dict[str, KeyOfRow]:
        for report in self._done.reports or ():
            if report.incident.id == incident:
                store, _ = (self._done.whole or self._done).find_cluster(report.incident.root)
                return map_other_keys(store, report)
        return {}

    def write_for_model(self, group: Group) -> Conclusion:
        """Return a conclusion with the safeguards for data; without a verified quotation it overrules nothing."""
        name, section = group.name, group.section
        conclusion = self.write(group._replace(section=replace(section, fields=[*self._restrict_model(section)])))
        quotations = (Quotation(cited["quote"]) for cited in conclusion["evidence"] if cited["verified"])
        if not any(len(part) >= MIN_QUOTATION for quotation in quotations for part in quotation.parts):
            conclusion["is_established"] = False
        if not conclusion["is_established"]:
            self.warn(
                section.line, "The model gives no cause with a verified quotation, so this does not lead the report."
            )
            if rejected := conclusion["rejected"]:
                conclusion["remarks"].append(join_texts("Objections to pcmklog's cause:", rejected))
                conclusion["rejected"] = ""
            return conclusion
        stores = [part.store for part in self._done.parts] or [self._done.store]
        if name in self._incidents:
            stores = [self._done.find_cluster(self._incidents[name]["root"])[0]]
        plans = [plan_actions((), state, state.hazards) for state in map(read_final_state, stores)]
        conclusion["precautions"] = [step.text for plan in plans for step in plan.select(Stage.HAZARD)]
        conclusion["closing_steps"] = [step.text for plan in plans for step in plan.select(Stage.GOAL)]
        return conclusion

    def _restrict_model(self, section: Section) -> Iterator[Field]:
        """Yield the fields that a language model may use.  Its chatter is a remark, without a warning for each line."""
        for field in section.fields:
            if field.label in TIMELINE_EDITS:
                self.warn(field.line, "A language model cannot change the timeline's entries. The line is ignored.")
            elif field.label == UNKNOWN:
                yield replace(field, label="remarks")
            elif field.label == "cause" or not is_removal(field.text):
                yield field

    def _select_rejections(self, name: str | None, fields: Sequence[Field], withheld: list[Field]) -> Iterator[str]:
        for field in fields:
            if not is_denial(field.text):
                if name is None:
                    self.warn(field.line, f"This rejects nothing, because it works only {BELOW_HEADING}.")
                yield field.text
            elif not NO.fullmatch(field.text):
                withheld.append(replace(field, text=f"Objections to pcmklog's cause: {field.text}"))
                if not is_agreement(field.text):
                    self.warn(field.line, f"This begins with a no, so nothing is rejected. {OMITTED}")

    def _check_evidence(self, fields: Sequence[Field], withheld: list[Field]) -> Iterator[CheckedCitation]:
        for field in fields:
            if citation := self._checker.check(field.text):
                self.citations.append((field.line, citation))
                yield citation
            else:
                self.warn(field.line, f'Write evidence as FILE:LINE "quotation". {OMITTED}')
                withheld.append(field)

    def _date_events(self, name: str | None, fields: Sequence[Field], withheld: list[Field]) -> Iterator[NotedEvent]:
        """Yield the entries for the timeline; a time without a date is the one nearest to the incident."""
        near = parse_epoch_ms(self._report["bundle"]["span"][1])
        near = parse_epoch_ms(self._incidents[name]["began"]) or near if name in self._incidents else near
        near_s, zone = near and near / 1000, self._stated_zone or self._done.typed_zone or self._done.store.zone
        incidents = [self._incidents[name]] if name in self._incidents else [*self._incidents.values()]
        for field in fields:
            cited = None if TIME.match(field.text) else CITED_EVENT.fullmatch(field.text)
            try:
                if cited:
                    yield self._read_cited_event(cited["place"], cited["text"] or "")
                else:
                    yield read_event(field.text, near_s, zone)
                if self._stated_zone:
                    continue
                if hint := describe_local_entry(self._done.store, field.text, zone, near_s, incidents):
                    self.warn(field.line, hint)
            except PcmklogError as error:
                self.warn(field.line, f"{str(error).removesuffix('.')}. {OMITTED}")
                withheld.append(field)

    def _read_cited_event(self, place: str, text: str) -> NotedEvent:
        """Return an entry with the time and the node of a line; raise PcmklogError if the line gives it no time."""
        citation = self._checker.check(place)
        if not (citation and (line := citation["line"])):
            raise PcmklogError(citation["problem"] if citation else f"{place} is not a line of a file.")
        if not citation["at"]:
            raise PcmklogError(f"{place} has no time. Begin the entry with a time such as 14:20 instead.")
        if not text:
            raise PcmklogError(f"The text of the entry is missing after {place}.")
        return {"at": citation["at"], "text": text, "line": {key: line[key] for key in ("node", "file", "line")}}


def _list_texts(section: Section, label: str) -> list[str]:
    return [field.text for field in section.select(label)]


def _list_additions(section: Section, label: str) -> list[str]:
    """Return the texts of fields that only add something to the report, so that "none" has nothing to remove."""
    return [text for text in _list_texts(section, label) if not is_removal(text)]


def _join_prose(fields: Sequence[Field]) -> str:
    """Return the values of a repeated label as paragraphs.  A list with a single item is an ordinary sentence."""
    text = "\n\n".join(field.text for field in fields)
    return text if "\n" in text else LIST_MARKER.sub("", text)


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
