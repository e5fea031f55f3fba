"""Word the entries of the timeline, each with the sentence of its kind in `timeline/kinds.toml`."""

import re
from collections.abc import Mapping, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Evidence
from pcmklog.report.narrative.lengths import spell_duration
from pcmklog.report.narrative.prose import Value, command, list_prose, locate, quote, say, unmarked
from pcmklog.report.narrative.types import EventLine, Place, Prose
from pcmklog.store import Store
from pcmklog.timeline.entry import MAX_CHANGES, Details, Entry, Proof, load_kinds
from pcmklog.timeline.selection import FoldedEntry
from pcmklog.words import NOBODY, PLACEHOLDER, format_iso

OPTIONAL_PART = compile_lazily(r"\[([^]|]*)(?:\|([^]]*))?\]")
MAX_ROWS = 400  # of one timeline in a report, after its repeats are folded; `pcmklog timeline` has no limit


def word_entry(entry: Entry) -> Prose:
    """Return the sentence of an entry, without its time."""
    values = _list_values(entry.details)

    def choose_part(part: re.Match[str]) -> str:
        return part[1] if all(name in values for name in PLACEHOLDER.findall(part[1])) else part[2] or ""

    return say(OPTIONAL_PART.sub(choose_part, load_kinds()[entry.kind].sentence), values)


def _list_values(details: Details) -> dict[str, Value]:
    """Return the values for the placeholders of a sentence.  An empty field has none."""
    values: dict[str, Value] = {name: str(value) for name, value in _select_known(details).items()}
    if details.nodes:
        values["nodes"] = details.nodes
    if len(details.nodes) > 1:
        values["several"] = ""
    if details.command:
        values["command"] = command(details.command)
    if details.reason:
        values["reason"] = quote(details.reason)
    if details.seconds is not None:
        values["seconds"] = spell_duration(details.seconds)
    if details.changes:
        shown = [command(change) for change in details.changes[:MAX_CHANGES]]
        further = len(details.changes) - len(shown)
        values["changes"] = list_prose([*shown, unmarked(f"{further} more" if further else "")])
    return values


def _select_known(details: Details) -> dict[str, object]:
    known = {name: value for name, value in details._asdict().items() if value not in (None, "", ())}
    return {name: [*value] if isinstance(value, tuple) else value for name, value in known.items()}


def limit_rows[Row](rows: Sequence[Row]) -> Sequence[Row]:
    """Return the rows that a report holds.  Of very many, these are the first and the last ones."""
    return rows if len(rows) <= MAX_ROWS else [*rows[: MAX_ROWS // 2], *rows[-MAX_ROWS // 2 :]]


def write_report_rows(store: Store, entries: Sequence[FoldedEntry]) -> list[EventLine]:
    """Return the rows that `limit_rows` keeps, without the typed details, which no document needs."""
    rows = write_entry_lines(store, limit_rows(entries))
    for row in rows:
        del row["details"]
    if len(rows) < len(entries):
        rows[MAX_ROWS // 2]["left_out_before"] = len(entries) - len(rows)
    return rows


def write_entry_lines(store: Store, entries: Sequence[FoldedEntry]) -> list[EventLine]:
    """Return the rows for some entries."""
    proofs = [*{proof for folded in entries for proof in (*folded.entry.proofs, *folded.entry.support)}]
    lines = dict(zip(proofs, store.locate_lines(proofs), strict=True))
    return [_write_line(folded, lines) for folded in entries]


def _write_line(folded: FoldedEntry, lines: Mapping[Proof, Evidence | None]) -> EventLine:
    entry, kind = folded.entry, load_kinds()[folded.entry.kind]
    own = dict.fromkeys(filter(None, (lines[proof] for proof in entry.proofs)))
    support = dict.fromkeys(filter(None, (lines[proof] for proof in entry.support)))
    places = [*map(locate, own | support)]
    return {
        "at": format_iso(entry.ts) or "",
        "node": None if entry.node == NOBODY else entry.node,
        "text": word_entry(entry),
        "line": places[0] if places else None,
        "further_lines": places[1:],
        "support_count": len(places) - len(own),
        "kind": entry.kind,
        "subject": kind.subject,
        "details": _select_known(entry.details),
        "is_milestone": bool(kind.milestone) or entry.is_fencing,
        "is_cause": False,
        "is_fault": kind.is_fault and not entry.is_routine,
        "is_inferred": kind.is_inferred or entry.is_inferred,
        "is_routine": entry.is_routine,
        "is_coarse": entry.is_coarse,
        "is_estimate": entry.bounds is not None,
        "earliest": format_iso(entry.bounds.earliest) if entry.bounds else None,
        "latest": format_iso(entry.bounds.latest) if entry.bounds else None,
        "count": 1 + len(folded.repeats),
        "last": format_iso(folded.repeats[-1].ts) if folded.repeats else None,
    }


def list_own_places(row: EventLine) -> list[Place]:
    """Return the lines that show the event of a row, without those that only support a name or a value in it."""
    places = [*filter(None, [row["line"]]), *row.get("further_lines", ())]
    return places[: len(places) - row.get("support_count", 0)]


def spell_prose(prose: Prose) -> str:
    """Return the sentence of an entry as plain text, for a table that programs read."""
    spelled = []
    for part in prose:
        if isinstance(part, str):
            spelled.append(part)
        elif part["kind"] == "quote" and not part["text"]:
            spelled.append(f'"{part["line"]["text"]}"')
        else:
            spelled.append(f'"{part["text"]}"' if part["kind"] in ("quote", "command") else part["text"])
    return "".join(spelled)
