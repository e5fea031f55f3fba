"""Find the incidents of an archive that resemble an incident of a bundle, and show what their notes conclude."""

import json
from collections.abc import Iterator, Mapping, Sequence
from importlib.resources import files
from typing import Any, NamedTuple

from duckdb import DuckDBPyConnection

from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.cli.fleet.cited_lines import SimilarLines
from pcmklog.cli.fleet.rows import Tables
from pcmklog.common.text_fit import wrap
from pcmklog.report.blocks.code_blocks import join_texts, split_code
from pcmklog.report.notes.note_types import CaseNotes, CheckedCitation, Conclusion
from pcmklog.report.wording import escape_controls, flatten_text

MIN_ERROR_WORDS = 4  # fewer are a result that any fault has, such as "not running"
SAID = 6  # traits that are told of each kind
# The given bundle takes the rejections from its own notes, if the archive has those.  Older parts lack the columns.
MARK_REJECTED = """
update memory.main.incidents given set cause_rejected = true
from ((from memory.main.incidents limit 0) union all by name from {}) kept
where kept.cause_rejected and given.cause_rejected is null
  and kept.bundle = given.bundle and kept.id = given.id and kept.headline is not distinct from given.headline
"""
RECURRING_LINES = """
create or replace temp table recurring_lines as
select unnest(from_json(?, '[{"bundle": "text", "incident": "text", "lines": "integer"}]'), recursive := true)
"""


class SimilarIncident(NamedTuple):
    """An incident of another bundle: its similarity from 0 to 1, and what both or only one of the two have."""

    likeness: float
    bundle: str
    path: str
    customer: str | None
    cluster: str | None
    releases: str
    title: str
    common: tuple[str, ...]
    only_there: tuple[str, ...]
    only_here: tuple[str, ...]
    incident: str = "i1"
    notes: CaseNotes | None = None
    similar_lines: tuple[str, ...] = ()  # of the given bundle
    has_causes: bool = True  # earlier releases kept none


def find_similar_incidents(  # noqa: PLR0913 - all but three have a default
    archive: Archive,
    given: Tables,
    bundle: str,
    incident: str = "i1",
    most: int = 10,
    *,
    lines: SimilarLines | None = None,
    error: str = "",
) -> list[SimilarIncident]:
    """Return the incidents of other bundles that resemble one of the given bundle, the most similar first.

    `error` is what its gravest finding quotes from a log.
    """
    with archive.reading(given, ["bundles", "incidents", "findings"]) as database:
        if archive.parts:
            database.execute(MARK_REJECTED.format(archive.read_parts("incidents")))
        return rank_incidents(database, bundle, incident, most, lines or {}, error)


def rank_incidents(
    database: DuckDBPyConnection, bundle: str, incident: str, most: int, lines: SimilarLines, error: str = ""
) -> list[SimilarIncident]:
    """Return the incidents of an open archive that are most like one of its own."""
    question = files("pcmklog.cli.fleet").joinpath("like.sql").read_text("utf-8")
    recurring = [{"bundle": key[0], "incident": key[1], "lines": len(found)} for key, found in lines.items() if found]
    database.execute(RECURRING_LINES, [json.dumps(recurring)])
    error = error if len(error.split()) >= MIN_ERROR_WORDS else ""
    for name, value in {"bundle": bundle, "incident": incident, "most": most, "error": error}.items():
        database.execute(f"set variable {name} = ?", [value])
    return [_alike(row, lines) for row in fetch_rows(database, question)]


def _alike(row: Mapping[str, Any], lines: SimilarLines) -> SimilarIncident:
    common = tuple(row["common"] or ())
    return SimilarIncident(
        likeness=row["likeness"],
        bundle=row["name"],
        path=row["path"],
        customer=row["customer"],
        cluster=row["cluster"],
        releases=", ".join(f"{name} {row[name.lower()]}" for name in ("Pacemaker", "Corosync") if row[name.lower()]),
        title=row["title"],
        common=("the error text", *common) if row["has_error"] else common,
        only_there=tuple(row["only_there"] or ()),
        incident=row["incident"],
        notes=json.loads(row["case_notes"]) if row["case_notes"] else None,
        similar_lines=tuple(lines.get((row["bundle"], row["incident"]), ())),
        has_causes=row["has_causes"],
        only_here=tuple(row["only_here"] or ()),
    )


def format_similar_incidents(
    given: Tables, incident: str, found: Sequence[SimilarIncident], width: int, min_likeness: float = 0.0
) -> str:
    """Format a list of similar incidents for the terminal, without those below `min_likeness`."""
    title = next(row["title"] for row in given["incidents"] if row["id"] == incident)
    lines = [*wrap(f"{incident}: {title}", width), ""]
    if not found:
        lines.append("No incident in the archive has anything in common with it.")
    listed = [one for one in found if round(one.likeness, 2) >= min_likeness]
    for number, one in enumerate(listed, 1):
        whose = " · ".join(part for part in (one.bundle, one.customer, one.cluster, one.releases) if part)
        lines += wrap(f"{number}. {one.likeness:.0%} alike: {whose}", width, rest="   ")
        for label, said in (
            ("", one.title),
            ("In common: ", ", ".join(one.common[:SAID])),
            ("Only there: ", ", ".join(one.only_there[:SAID])),
            ("Only here: ", ", ".join(one.only_here[:SAID])),
            ("", "" if one.has_causes else "An earlier release added it, without its cause."),
            ("File: ", one.path),
        ):
            if said:
                lines += wrap(label + said, width, first="   ", rest="     ")
        if one.notes:
            lines += format_conclusions(one.notes, one.incident, width)
        if one.similar_lines:
            lines.append("   Lines here that are like the cited ones:")
            lines += (f"     {flatten_text(line)}" for line in dict.fromkeys(one.similar_lines[:SAID]))
    if len(listed) < len(found):
        subject = "The other incidents" if listed else "All incidents"
        lines += wrap(
            f"{subject} in the archive are less than {min_likeness:.0%} alike. Use --most N to list them.", width
        )
    return "\n".join(lines) + "\n"


def format_conclusions(notes: CaseNotes, incident: str, width: int) -> Iterator[str]:
    """Yield the lines of the notes on an incident and on the whole case; a bar marks the author's text."""
    source = f"the notes of {flatten_text(notes['author'])}" if notes["author"] else "the case notes"
    shown = [own for name in (incident, None) for own in notes["conclusions"] if own["incident"] == name]
    for conclusion in shown:
        about = "" if conclusion["incident"] else f", on {flatten_text(conclusion['heading']) or 'the whole case'}"
        heading = f"From {source}{about} (reasoning and commands not checked):"
        yield from wrap(heading, width, first="   ", rest="     ")
        for line, is_code in _list_lines(conclusion):
            if is_code or "`" in line:  # a command stays whole, so that it can be copied
                yield f"   | {escape_controls(line)}"
            else:
                yield from wrap(flatten_text(line), width, first="   | ", rest="   |   ")
    if not shown:
        yield "   Its notes are about other incidents."


def _list_lines(conclusion: Conclusion) -> Iterator[tuple[str, bool]]:
    fields = {
        "Summary": [conclusion["summary"]],
        "Question": [conclusion.get("question", "")],
        "Impact": [conclusion.get("impact", "")],
        "Cause": [conclusion["cause"]],
        "pcmklog's cause was rejected": [conclusion["rejected"]],
        "Evidence": [*map(_format_citation, conclusion["evidence"])],
        "Final state": [conclusion.get("state", "")],
        "Still at risk": [conclusion.get("risks", "")],
        "Open questions": [conclusion.get("doubts", "")],
        "Now": conclusion["now"],
        "Fix": conclusion["fix"],
        "Prevent": conclusion["prevention"],
        "Action": conclusion["actions"],
        "Timeline": [f"{event['at']} {event['text']}" for event in conclusion["timeline"]],
        "Remark": [*conclusion["remarks"], *conclusion.get("withheld", ())],
    }
    for label, texts in fields.items():
        for text in filter(None, texts):
            for piece, language in split_code(join_texts(f"{label}:", text)):
                yield from ((line, bool(language)) for line in piece.split("\n"))


def _format_citation(citation: CheckedCitation) -> str:
    quote, doubt = citation["quote"] and f'"{citation["quote"]}"', "" if citation["verified"] else "(not verified)"
    return " ".join(filter(None, (citation["source"], quote, doubt, citation["remark"])))
