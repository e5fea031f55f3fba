"""One incident for a terminal: what was down, why, the proof, and one numbered list of steps."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import chain
from string import ascii_lowercase
from typing import Literal

from pcmklog.report import facts, wording
from pcmklog.report.facts import Row
from pcmklog.report.postmortem.plan_parts import PREVENT, RESTORE
from pcmklog.report.postmortem.types import (
    CHANGES_SINCE,
    LABELS,
    Entry,
    Incident,
    Part,
    has_code,
    is_concluded,
    name_basis,
    select_entries,
)
from pcmklog.report.quotations import describe_recorded_operation, format_message, format_quote
from pcmklog.report.text.blocks import (
    ALWAYS,
    ESSENTIAL,
    FIRST,
    FOURTH,
    LAST,
    SECOND,
    THIRD,
    Line,
    LineBlock,
    StyledText,
)
from pcmklog.report.text.key_lines import write_key_lines
from pcmklog.report.text.paragraphs import INDENT, ParagraphWriter

LABEL_WIDTH, MIN_WIDTH_FOR_COLUMNS = 9, 40

PARTS: tuple[tuple[Part, str, int, int | None], ...] = (
    ("impact", "Impact", FIRST, THIRD),
    ("trigger", "Trigger", SECOND, FOURTH),
    ("failure", "Failure", SECOND, FOURTH),
    ("evidence", "Proof", THIRD, None),
    ("exposure", f"{LABELS['exposure']}:", SECOND, FOURTH),
    ("cause", "Cause", FIRST, FIRST),
    ("grounds", "Grounds", SECOND, LAST),
    ("suspects", "Suspects", FIRST, THIRD),
    ("nearby", "At the same time:", SECOND, FOURTH),
    ("worse", f"{LABELS['worse']}:", SECOND, FOURTH),
    ("reactions", "Settings", FIRST, FOURTH),
    ("ruled_out", "Checked", FOURTH, None),
    ("state", "State at the end:", THIRD, LAST),
    ("done", "Actions", THIRD, FOURTH),
    ("remarks", "Remarks", THIRD, FOURTH),
)
"""Parts of an incident with their labels, and their ranks in the first incident and in the others."""

TRIGGERING: tuple[Part, ...] = ("trigger", "exposure")
QUOTING: tuple[Part, ...] = ("failure", "cause", "nearby")  # the parts that cite a line
BOOKKEEPING = re.compile(r'(?: (?:transition-key|transition-magic|call-id|queue-time|op-digest)="[^"]*")+')  # of a CIB
RESULT_S = 2.0  # from an agent's error to the result of its operation
MAX_STATE_CHARS = 200  # a longer state needs room
UNKNOWN = "not in the logs"  # a basis
READ_EVIDENCE = "Look for the cause among the changes and unusual log lines of that time:"

Position = Literal["first", "later", "minor"]
"""A later incident comes with its cause and first step; a minor one leaves its room to the first."""


class IncidentWriter:
    """Writes the blocks below the title of an incident; with `details`, in the words of the page."""

    def __init__(
        self, out: ParagraphWriter, incident: Incident, title: LineBlock, position: Position, *, details: bool
    ) -> None:
        self.out, self.incident, self.title = out, incident, title
        self.position, self.is_first = position, position == "first"
        self.details = details or "attribution" in incident
        self.has_cause = incident.get("grade") == "cause"
        # A paste seldom favours one of its suspects, so none of them is cut, nor its step.
        self.shows_all_suspects = "paste" in out.report["postmortem"] and not self.has_cause
        self.is_failure_proof = self.has_cause and not any(one["quote"] for one in select_entries(incident, "cause"))
        # Without a cause the failure and its proof are all that is known: they come before later incidents.
        self.guards_failure = not self.has_cause and len(out.report.get("incidents", ())) > 1
        self.is_only_proof = not any(one["lines"] for part in QUOTING for one in select_entries(incident, part))
        self.indent = INDENT + " " * LABEL_WIDTH * (out.width >= MIN_WIDTH_FOR_COLUMNS)
        self.key_lines = select_entries(incident, "key_lines") if self.is_first and not self.details else []
        self.quoted = {facts.format_location(line) for entry in self.key_lines for line in entry["lines"]}
        self.sequence, self.in_sequence = self._write_sequence()

    def _write_sequence(self) -> tuple[Sequence[Line], frozenset[str]]:
        """Return the lines of the startup or shutdown that went wrong, and the findings of which they say all."""
        waterfall = self.incident.get("waterfall")
        if not (self.is_first and waterfall and waterfall.get("is_first_fault")) or facts.is_excerpt(self.out.report):
            return (), frozenset()
        from pcmklog.report.text.sequence import write_broken_sequence  # noqa: PLC0415 - few incidents have one

        return write_broken_sequence(self.out.report, waterfall, self.out.width)

    def _drop_repeats(self, entries: Sequence[Entry]) -> Iterator[Entry]:
        """Yield the failures that the sequence does not show, and the proof of the others."""
        for entry in entries:
            if entry["finding"] not in self.in_sequence or entry["quote"]:
                yield entry
            elif entry["lines"]:
                yield entry | {"text": ""}

    def write_blocks(self) -> Iterator[LineBlock]:
        """Yield all that may be said."""
        for part, label, of_first, of_others in PARTS:
            if part == "trigger" and self.sequence:
                yield LineBlock(ALWAYS, self.sequence, self.title, is_inserted=True)
            if part == "nearby":
                yield from self._write_extras()
            rank = of_first if self.is_first else of_others
            if rank is None or not (entries := self._select(part)):
                continue
            if self.position == "minor":
                rank = max(rank, FOURTH)
            elif self.is_first and self._is_urgent(part, entries[0]):
                rank = FIRST
            if part == "evidence" and not entries[0]["lines"]:  # what a number means
                yield from self._write_part(part, "Note", entries, LAST)
            elif part == "suspects":
                yield from self._write_suspects(entries, max(rank, THIRD) if self.has_cause else rank)
            else:
                yield from self._write_part(part, label, entries, rank)
        yield from self._write_steps()
        if self.details:
            yield from self._write_prevention()

    def _write_extras(self) -> Iterator[LineBlock]:
        if self.is_first and "changes_since" in self.incident:
            yield LineBlock(ALWAYS, [*self._write_changes_since()], self.title, is_extra=True)
        if self.key_lines:
            yield LineBlock(ALWAYS, write_key_lines(self.out, self.key_lines), self.title, is_extra=True)

    def _write_changes_since(self) -> Iterator[Line]:
        section = self.incident["changes_since"]
        yield from self.out.wrap(CHANGES_SINCE, StyledText(INDENT), style="head")
        for mark, entries in (("", section["opening"]), ("- ", section["changes"]), ("", section["closing"])):
            for entry in entries:
                text = " ".join((entry["text"], *(f"({self.out.cite(line)})" for line in entry["lines"])))
                yield from self.out.wrap(text, StyledText(INDENT + mark), indent=INDENT + " " * len(mark))

    def _is_urgent(self, part: Part, first: Entry) -> bool:
        """Return whether a part tells of a fault that the cause does not."""
        if part in TRIGGERING:
            return bool(first["finding"])
        is_alone = not self.out.report["postmortem"]["overview"]
        return part == "failure" and (bool(first["quote"] and is_alone) or not self.has_cause)

    def _is_leading_fencing(self, failure: Entry) -> bool:
        """Return whether a failure is a fencing that comes first: the cause has told what led to it."""
        is_fencing = facts.is_fencing(self.out.by_id.get(failure["finding"], {}))
        has_quote = any(one["quote"] for one in self.incident["failure"])  # it may be the only proof
        return is_fencing and self.has_cause and not (self.details or has_quote)

    def _select(self, part: Part) -> list[Entry]:
        """Return the entries of a part in their words for this screen."""
        entries = select_entries(self.incident, part)
        if not self.details or part == "reactions":
            if part == "ruled_out" and self.has_cause:
                return []
            entries = [one | {"text": one.get("brief") or one["text"]} for one in entries if not one.get("is_omitted")]
        if part in ("evidence", "suspects"):
            entries = [entry for entry in entries if entry.get("test") or not self._is_quoted(entry)]
        if part == "grounds" and not self.details:
            return sorted(entries, key=lambda one: one["basis"] != UNKNOWN)
        if part == "failure":
            entries = entries if self.details else [*self._drop_repeats(entries)]
            return sorted(entries, key=lambda one: (not self._is_leading_fencing(one), one["at"] or ""))
        if part in ("state", "ruled_out") and entries and not any(map(has_code, entries)):  # one paragraph
            return [entries[0] | {"text": " ".join(entry["text"] for entry in entries)}]
        return entries

    def _is_quoted(self, entry: Entry) -> bool:
        """Return whether the key lines have the line of an entry."""
        return bool(entry["lines"]) and facts.format_location(entry["lines"][0]) in self.quoted

    def _write_part(self, part: Part, label: str, entries: Sequence[Entry], rank: int) -> Iterator[LineBlock]:
        """Yield the entries; those after the one that cites a line have a lower rank."""
        quoted = next((one for one in entries if part in QUOTING and one["lines"] and not one["finding"]), None)
        main = entries.index(quoted) + 1 if quoted else len(entries)
        before, is_inferred = self.title, name_basis(self.incident, part) == "inferred"
        for at, entry in enumerate(entries):
            is_main = at < main or (part == "cause" and self.is_first and not is_concluded(self.incident))
            own = rank if is_main else max(rank, THIRD)
            if part == "failure" and at and select_entries(self.incident, "exposure"):
                own = max(own, THIRD)  # the event that began the outage says more than a second failure
            if part == "reactions":
                own = self._rank_setting(entry, at)
            elif entry.get("is_minor"):
                own += min(at, 2)
            is_core = (part == "cause" and at < (main if quoted else 1)) or (part == "impact" and not at)
            if self.is_first and not self.details:
                own = ALWAYS if is_core else self._raise_rank(part, entry, at, own)
                if part == "failure" and not at:  # it has the label of those that stay
                    own = min(self._rank_failure(other, place, own) for place, other in enumerate(entries))
            leader = self.title if is_core and part == "cause" and self.position == "later" else None
            lines = self._write_entry("" if at else label, entry)
            is_proof = part == "cause" or not self.has_cause or self.details
            if entry is quoted and is_proof and (entry["text"] or entry["quote"]):
                lines += self._write_source(entry["lines"][0], is_inferred=is_inferred and not entry["quote"])
            yield (block := LineBlock(own, lines, before, leader, is_firm=part == "state" or bool(entry["lines"])))
            if not at or not (part == "impact" or entry.get("is_minor")):  # nothing waits for a minor entry
                before = block
            if self.is_first and part in QUOTING and entry["finding"] and entry["text"] and is_proof:
                later = FOURTH if quoted or at else ALWAYS if part == "cause" and entry.get("needs_proof") else SECOND
                later = min(later, own) if part == "failure" and self.guards_failure and not (at or quoted) else later
                proofs = (self._write_proof(line, "Proof") for line in entry["lines"] if not self._is_quoted(entry))
                yield from (LineBlock(later, proof, block, is_firm=True) for proof in proofs)

    def _rank_setting(self, entry: Entry, at: int) -> int:
        """Return the rank of a deciding setting; the first unusual one always stays, as a cause does."""
        if entry["is_minor"] or not self.is_first:
            return FOURTH
        return FIRST if at else ALWAYS

    def _explains_steps(self, entry: Entry) -> bool:
        """Return whether the steps need an entry: they have a warning, or it is the failed start that they repair."""
        starts = (row for row in facts.get_rows(self.out.report, "findings") if row.get("operation") == "start")
        delays = (wording.measure_seconds(entry["at"], row.get("at")) for row in starts)
        is_failed_start = any(delay is not None and 0 <= delay <= RESULT_S for delay in delays)
        return bool(self.incident.get("precautions")) or (is_failed_start and bool(self.incident.get("now")))

    def _raise_rank(self, part: Part, entry: Entry, at: int, rank: int) -> int:
        """Return the rank of an entry of the first incident: its cause and its only quoted proof always stay."""
        if entry.get("is_main_fact") or (part == "evidence" and entry["lines"] and self.is_only_proof):
            return ALWAYS
        if part == "worse" and not at and self._explains_steps(entry):  # such as why a copy does not start
            return ALWAYS
        if part in ("cause", "state"):
            is_long = part == "state" and len(entry["text"]) > MAX_STATE_CHARS
            return ESSENTIAL if is_long or entry.get("is_minor") else ALWAYS
        if (part in TRIGGERING and not at and entry["finding"]) or (part == "grounds" and entry["basis"] == UNKNOWN):
            return ESSENTIAL  # a fault that the cause does not explain
        return self._rank_failure(entry, at, rank) if part == "failure" else rank

    def _rank_failure(self, entry: Entry, at: int, rank: int) -> int:
        """Return the rank of a failure: a fencing always stays, and so does the message that is the only proof."""
        quoted = next((own for own in self._select("failure") if own["quote"]), None)
        is_proof = entry == quoted and (self.is_failure_proof or not self.has_cause)
        if is_proof or facts.is_fencing(self.out.by_id.get(entry["finding"], {})):
            return ALWAYS
        return min(rank, FIRST) if not at and (self.guards_failure or self.is_failure_proof) else rank

    def _write_suspects(self, entries: Sequence[Entry], rank: int) -> Iterator[LineBlock]:
        before = self.title
        for at, (letter, entry) in enumerate(zip(ascii_lowercase, entries, strict=False)):
            text = f"({letter}) {entry['text']}" if len(entries) > 1 else entry["text"]
            lines = self._write_entry("" if at else "Suspects", entry | {"text": text})
            if entry["lines"]:
                lines += self._write_source(entry["lines"][0])
            is_needed = self.is_first and not (self.has_cause or self.details)  # the steps refer to them
            own = max(rank, SECOND) if at else rank
            if is_needed:
                own = ALWAYS if self.shows_all_suspects else ESSENTIAL
            yield (before := LineBlock(own, lines, before))

    def _list_tests(self) -> list[str]:
        """Return the steps that would decide about the suspects; where no step is known, where to look."""
        incident, suspects = self.incident, self._select("suspects")
        tests = [
            f"For suspect ({letter}): {test}" if len(suspects) > 1 else test
            for letter, entry in zip(ascii_lowercase, suspects, strict=False)
            if (test := entry.get("test")) and test not in incident["actions"]
        ]
        if self.details:
            return tests
        if self.has_cause:
            return []
        if (
            tests
            or self.key_lines
            or incident["actions"]
            or self.out.report["postmortem"]["needed"]
            or facts.is_excerpt(self.out.report)
        ):
            return tests
        return [f"{READ_EVIDENCE}\n`pcmklog evidence <bundle> {incident['id']}`"]

    def _write_steps(self) -> Iterator[LineBlock]:
        """Yield the numbered steps; none is shown without those before it, and the required ones come together."""
        now, fix = self.incident["now"], self.incident["fix"]
        is_whole = self.is_first or self.incident.get("precautions")
        required = max(1, self.incident.get("required_steps", 1)) if is_whole else 1
        paragraphs = []
        for number, step in enumerate([*now, *fix, *self._list_tests()], 1):
            mark = f"{INDENT}{number}. "
            paragraphs.append(self.out.write_step(StyledText(mark, "head"), step, " " * len(mark)))
        if not paragraphs:
            return
        headings = {0: RESTORE if now else "What to do"} | ({len(now): PREVENT} if fix else {})
        for place, heading in headings.items():
            paragraphs[place] = [*self.out.wrap(heading, StyledText(INDENT), style="head"), *paragraphs[place]]
        lines = [*chain.from_iterable(paragraphs[:required])]
        leader = self.title if self.is_first or (self.position == "later" and required == 1) else None
        yield (before := LineBlock(ALWAYS if leader else FOURTH, lines, self.title, leader, steps=required))
        for place in range(required, len(paragraphs)):
            is_early = place < min(len(now), 2) or (place == 1 and not (now or self.has_cause))
            rank = FIRST if is_early or (fix and place <= len(now)) else SECOND
            if place == 1 and now[1:] and self.has_cause and not self.details:  # often the repair
                rank = ESSENTIAL
            elif self.shows_all_suspects and select_entries(self.incident, "suspects"):
                rank = ALWAYS
            yield (before := LineBlock(rank if self.is_first else FOURTH, paragraphs[place], before, steps=1))

    def _write_prevention(self) -> Iterator[LineBlock]:
        for text in self.incident["prevention"][:1]:
            start = self._make_label("Prevent")
            if text in self.incident.get("automatic", self.incident)["prevention"]:
                lines = self.out.wrap(text, start, indent=self.indent)
            else:
                lines = self.out.write_step(start, text, self.indent)
            yield LineBlock(THIRD if self.is_first else LAST, lines, self.title)

    def _make_label(self, label: str) -> StyledText:
        return StyledText(f"{INDENT}{label} ".ljust(len(self.indent)), "head")

    def _write_entry(self, label: str, entry: Entry) -> list[Line]:
        if has_code(entry) and not entry["lines"]:
            return self.out.write_step(self._make_label(label), entry["text"], self.indent)
        if not entry["text"] and not entry["quote"]:
            return self._write_proof(entry["lines"][0], label and "Proof")
        text = f"{entry['text']} {format_quote(entry['quote'])}"
        if self.details and entry["finding"] != self.incident["title"]["finding"]:
            text = self.out.refer(text, entry["finding"])
        if len(label) >= LABEL_WIDTH and self.indent == INDENT:  # too long for a narrow screen
            return self.out.wrap(f"{label} {text}", StyledText(INDENT))
        return self.out.wrap(text, self._make_label(label), indent=self.indent)

    def _write_proof(self, line: Row, label: str) -> list[Line]:
        raw = line["text"] or ""
        text = describe_recorded_operation(raw) or format_message(BOOKKEEPING.sub(" …", raw))
        message = self.out.wrap(text, self._make_label(label), indent=self.indent)
        return [*message, *self._write_source(line)]

    def _write_source(self, line: Row, *, is_inferred: bool = False) -> list[Line]:
        """Return where a line stands, and whether it only lets the cause be inferred."""
        lead = "inferred from " if is_inferred else ""
        place = self.out.cite(line, self.out.width - len(f"{self.indent}({lead})"))
        return self.out.write_remark(f"({lead}{place})", self.indent)
