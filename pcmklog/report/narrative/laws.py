"""Check what a sentence asserts against the timeline, the final state and the cited lines.

A sentence that only spells out a row of the timeline or a part of the final state needs no check.  Every other one is a
`Statement`, which lists its assertions.  The premises of steps are checked where the plan is made.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.model import Line
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.types import Prose, Violation
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.state.host.commands.logged import decode_audit_commands
from pcmklog.state.resources.tables import Outage
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, Proof, load_kinds

ORDER = "a cause is not later than its effect"
END = "a period has an end only if the final state agrees"
ROWS = "a count, time or duration equals that of its rows"
QUOTATION = "a quotation occurs in the bundle"

FOLLOWING_LINES = 8  # over which a program can continue one message
WORD = compile_lazily(r"[^\W_]+")


class Precedes(NamedTuple):
    """A cause came before its effect.  A time that is not known contradicts nothing."""

    cause_at: float | None
    effect_at: float | None
    law: str = ORDER

    def holds(self, _case: IncidentContext) -> bool:
        """Return whether the times allow that."""
        return self.cause_at is None or self.effect_at is None or self.cause_at <= self.effect_at + SAME_MOMENT_S


class ServiceCameBack(NamedTuple):
    """An outage is over."""

    outage: Outage
    law: str = END

    def holds(self, case: IncidentContext) -> bool:
        """Return whether the service is not down at the end of the logs, or went down once more."""
        places = read_final_state(case.store).find_places()
        down = {name for name in self.outage.resources if name in places and places[name].state == "down"}
        if not down:
            return True
        later = (entry for entry in read_timeline(case.store) if entry.ts > self.outage.began + SAME_MOMENT_S)
        return any(_is_milestone(entry, self.outage, "down") for entry in later)


class NodeCameBack(NamedTuple):
    """A node could run services again from some time on."""

    node: str
    at: float
    law: str = END

    def holds(self, case: IncidentContext) -> bool:
        """Return whether the node is a full member at the end of the logs, or had rejoined before it left again."""
        if read_final_state(case.store).nodes.get(self.node, "member") == "member":
            return True
        joins = (entry for entry in read_timeline(case.store) if entry.kind in ("node-joined", "node-rejoined"))
        full_joins = (entry for entry in joins if entry.node == self.node and not entry.details.program)
        return any(entry.ts >= self.at - SAME_MOMENT_S for entry in full_joins)


class OutageHasRows(NamedTuple):
    """An outage began and ended at the times that its sentence gives."""

    outage: Outage
    law: str = ROWS

    def holds(self, case: IncidentContext) -> bool:
        """Return whether the timeline has these times.  It has no row for a time that no line shows."""
        if not case.has_timeline:
            return True
        outage = self.outage
        has_begin = outage.began_proof is None or self._has_row(case, "down", outage.began)
        has_end = outage.ended is None or outage.ended_proof is None or self._has_row(case, "up", outage.ended)
        return has_begin and has_end

    def _has_row(self, case: IncidentContext, milestone: str, at: float) -> bool:
        return any(int(entry.ts) == int(at) and _is_milestone(entry, self.outage, milestone) for entry in case.entries)


class WasFenced(NamedTuple):
    """The incident includes a fencing operation."""

    law: str = ROWS

    def holds(self, case: IncidentContext) -> bool:
        """Return whether the incident counts one."""
        return bool(case.fenced)


class Quotes(NamedTuple):
    """A message or a command is in some lines of the bundle."""

    text: str
    proofs: Sequence[Proof]
    law: str = QUOTATION

    def holds(self, case: IncidentContext) -> bool:
        """Return whether these lines, or the lines that continue them, have all words of the quotation."""
        missing = set(WORD.findall(self.text.lower()))
        if self.text.endswith(("…", "...")):  # the last word may be cut
            missing -= set(WORD.findall(self.text.lower())[-1:])
        for text in _read_lines(case, self.proofs):
            lowered = decode_audit_commands(text).lower()
            missing = {word for word in missing if word not in lowered}
            if not missing:
                return True
        return not missing


Assertion = Precedes | ServiceCameBack | NodeCameBack | OutageHasRows | WasFenced | Quotes


class Statement(NamedTuple):
    """A sentence with what it asserts.  A sentence about an outage, a caution or a lasting fault has a `weaker` one."""

    text: Prose
    assertions: Sequence[Assertion] = ()
    weaker: Statement | None = None


def holds(case: IncidentContext, *assertions: Assertion) -> bool:
    """Return whether all assertions hold, for code that chooses between two sentences."""
    return all(assertion.holds(case) for assertion in assertions)


def settle(case: IncidentContext, statement: Statement) -> Prose:
    """Return the sentence if it holds, or else a weaker one, or nothing.  The case keeps a record of each violation."""
    broken = next((assertion for assertion in statement.assertions if not assertion.holds(case)), None)
    if broken is None or not statement.text:
        return statement.text
    violation: Violation = {"law": broken.law, "is_left_out": statement.weaker is None}
    if violation not in case.violations:
        case.violations.append(violation)
    return settle(case, statement.weaker) if statement.weaker else []


def list_quotations(sentence: Prose, proofs: Iterable[Proof]) -> list[Assertion]:
    """Return the assertion of each message and command in a sentence.  A whole quoted line needs none."""
    cited = tuple(dict.fromkeys(proofs))[:MAX_EVIDENCE]
    spans = (part for part in sentence if not isinstance(part, str) and part["kind"] in ("quote", "command"))
    return [Quotes(span["text"], cited) for span in spans if span["text"] and cited]


def _is_milestone(entry: Entry, outage: Outage, milestone: str) -> bool:
    return load_kinds()[entry.kind].milestone == milestone and entry.details.service == outage.service


def _read_lines(case: IncidentContext, proofs: Sequence[Proof]) -> Iterator[str]:
    """Yield the cited lines, and only then those around them, which few quotations need."""
    yield from (line.text for proof in proofs if (line := case.report.read_line(proof)))
    sources = {source.path: source for source in case.store.sources}
    for lines in case.store.evidences(proofs):
        for line in lines:
            source = sources[line.file]
            own = Line(source.id, line.line - source.first_line + 1)
            yield from case.store.raw_lines(own.source, max(own.line - FOLLOWING_LINES, 1), own.line + FOLLOWING_LINES)
