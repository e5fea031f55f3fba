"""Write the rows of the timeline as text, Markdown, CSV or JSON."""

from typing import Any, cast

from pcmklog.query.chronicle.select import Chronicle
from pcmklog.query.data_formats import format_csv, format_json
from pcmklog.report.blocks.model import Document, make_paragraphs, plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.types import Report
from pcmklog.report.markdown.document import render_document as render_markdown
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.report.narrative.types import EventLine
from pcmklog.report.parts.events import write_event_table
from pcmklog.report.text.document import render_document as render_text
from pcmklog.report.wording import get_zone_name
from pcmklog.words import format_iso, local, shown_in

SCHEMA = "pcmklog.timeline/2"
CSV_HEADS = ("at", "earliest", "latest", "node", "subject", "kind", "is_routine", "text", "file", "line")
NO_ENTRIES = "The timeline has no event here. To see the log messages of this period, add `--raw`."


def render_chronicle(chronicle: Chronicle, fmt: str, *, width: int, colour: bool = False) -> str:
    """Return the timeline as `text`, `md`, `csv` or `json`."""
    if fmt == "json":
        return format_json(serialize_chronicle(chronicle))
    if fmt == "csv":
        return _render_csv(chronicle)
    with shown_in(chronicle.zone):
        document = _build_document(chronicle)
        return render_markdown(document) if fmt == "md" else render_text(document, width, colour=colour)


def serialize_chronicle(chronicle: Chronicle) -> dict[str, Any]:
    """Return the timeline as the dictionary that the JSON format has."""
    return {
        "schema": SCHEMA,
        "bundle": chronicle.bundle,
        "nodes": [*chronicle.nodes],
        "since": format_iso(chronicle.since),
        "until": format_iso(chronicle.until),
        "entries": [_serialize_row(row) for row in chronicle.rows],
    }


def _serialize_row(row: EventLine) -> dict[str, Any]:
    return {
        "at": row["at"],
        "is_coarse": row["is_coarse"],
        "earliest": row["earliest"],
        "latest": row["latest"],
        "node": row["node"],
        "subject": row["subject"],
        "kind": row["kind"],
        "is_routine": row["is_routine"],
        "is_inferred": row["is_inferred"],
        "text": spell_prose(row["text"]),
        "details": row["details"],
        "lines": [*filter(None, [row["line"]]), *row["further_lines"]],
    }


def _render_csv(chronicle: Chronicle) -> str:
    table = []
    for row in chronicle.rows:
        line = row["line"] or {}
        cells = _serialize_row(row) | {"file": line.get("file"), "line": line.get("line")}
        cells["is_routine"] = "true" if row["is_routine"] else "false"
        table.append([cells[head] for head in CSV_HEADS])
    return format_csv([CSV_HEADS, *table])


def _build_document(chronicle: Chronicle) -> Document:
    writer = Writer(cast("Report", {"postmortem": {"short_paths": chronicle.short_paths}}), "engineer")
    first, last = local(chronicle.since), local(chronicle.until)
    end = f"{last:%H:%M:%S}" if first.date() == last.date() else f"{last:%Y-%m-%d %H:%M:%S}"
    blocks = make_paragraphs(plain(f"It covers {first:%Y-%m-%d %H:%M:%S} to {end} {get_zone_name()}."))
    if chronicle.rows:
        date = f"{first:%Y-%m-%d}" if first.date() == last.date() else ""
        blocks.append(write_event_table(writer, chronicle.rows, date, with_support=True))
    else:
        blocks += make_paragraphs(writer.read_markup(NO_ENTRIES))
    return Document(plain(f"Timeline of {chronicle.bundle}"), blocks)
