"""Complete the title that a rule wrote; this is the only place where one is read.

Rules, those of users too, write `clock(at)` and the name of a node without asking whether the log has either.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from math import ceil

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Event, Finding, Line
from pcmklog.rules.advice.arguments import EvidenceEvents
from pcmklog.state.disruptions import find_disruptions
from pcmklog.store import Store
from pcmklog.words import NOBODY, UNDATED, clock, dated, day, duration, hosted

LONG_FAULT_S = 3600.0  # the title of a longer fault does the same
BRIEF_FAULT_S = 10.0  # the title of a shorter fault gives its length instead of its end
SECOND_END = compile_lazily(r"(?<=[?!…])\.$")  # a quoted line has ended the sentence
BARE_TIME = compile_lazily(
    r"\b((?:[Aa]t|about|after|and|before|between|from|line:|[Ss]ince|to|until) )(\d\d:\d\d:\d\d)(?! on \d{4}-)"
)
QUOTE_MARK = "\ufffc"  # stands for the quotation while the words around it are changed


def complete_title(finding: Finding, proofs: EvidenceEvents) -> Finding:
    """Return the finding without unknown times and the stand-in for a nameless host, and with `omits_node`.

    Its `quote` is never changed.  Nor is what the title repeats of its evidence, for rules that set no `quote`.
    """
    has_stand_in = NOBODY in finding.title and any(node.name == NOBODY for node in proofs.store.table("node"))
    title, lead = finding.title, finding.lead
    if has_stand_in or UNDATED.search(title):
        lines = _read_evidence(finding, proofs)
        title = _complete_sentence(title, finding.quote, lines, has_stand_in=has_stand_in)
        lead = _complete_sentence(lead, "", lines, has_stand_in=has_stand_in)
    is_named = any(node and node in title for node in (finding.node, *finding.nodes))
    return replace(
        finding,
        title=title if finding.quote and title.endswith(finding.quote) else SECOND_END.sub("", title),
        lead=lead,
        omits_node=finding.node not in (None, "", NOBODY) and not is_named,
    )


def date_other_days(finding: Finding, written: Mapping[str, set[str]]) -> Finding:
    """Add the date to each time in a finding that is of another day; `written` is the result of `record_times`.

    A rule writes its times before the engine knows the day of its finding.  A time that may be of several days stays.
    """
    if finding.at is None:
        return finding
    own = day(finding.at)

    def add_date(found: re.Match[str]) -> str:
        date, *others = written.get(found[2], {own})
        is_plain = others or date == own or found[2] in finding.quote or found[2] == clock(finding.at)
        return found[0] if is_plain else f"{found[1]}{date} {found[2]}"

    title, lead, why = (BARE_TIME.sub(add_date, text) for text in (finding.title, finding.lead, finding.explanation))
    extra = {
        name: BARE_TIME.sub(add_date, value) if isinstance(value, str) else value  # a user's rule may give numbers
        for name, value in finding.extra.items()
    }
    return replace(finding, title=title, lead=lead, explanation=why, extra=extra)


def _complete_sentence(sentence: str, quote: str, lines: Sequence[str], *, has_stand_in: bool) -> str:
    own = dated(QUOTE_MARK.join(sentence.rsplit(quote, 1)) if quote else sentence, lines)
    return quote.join((hosted(own, lines) if has_stand_in else own).rsplit(QUOTE_MARK, 1 if quote else 0))


def _read_evidence(finding: Finding, proofs: EvidenceEvents) -> list[str]:
    """Return the messages of a finding's events, and its other lines."""
    others = [proof for proof in finding.evidence if isinstance(proof, Line)]
    found = proofs.store.evidences(others, most=1) if others else []
    return [*(event.text for event in proofs.events_of(finding)), *(line.text for lines in found for line in lines)]


def add_recovery(store: Store, finding: Finding, faults: Sequence[Event], *, is_repeated: bool = False) -> Finding:
    """Return the finding with the end of its fault in title and evidence, if the log shows it."""
    if (found := find_disruptions(store).find_mending(faults)) is None:
        return finding
    last, seconds = found
    when = f"at {clock(last.ts)}"
    if seconds <= BRIEF_FAULT_S:
        when = f"within {max(1, ceil(seconds))} s{' each time' if is_repeated else ''}"
    elif is_repeated:
        when = f"each time, last {when}"
    elif seconds > LONG_FAULT_S:  # the time of day alone may be of another day
        when = f"after {duration(seconds)}"
    title = f"{finding.title.removesuffix('.')}; {last.text} {when}."
    return replace(finding, title=title, evidence=(*finding.evidence, last.event))
