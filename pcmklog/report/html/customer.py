"""The customer's post-mortem as HTML: the page of `--format customer`, and the copy that an author edits."""

import json
from collections.abc import Iterable, Mapping

from markupsafe import Markup

from pcmklog.report import wording
from pcmklog.report.blocks.model import (
    Code,
    Items,
    ListedLine,
    Listing,
    Paragraph,
    Section,
    Table,
    TableRow,
    Text,
    spell_plainly,
)
from pcmklog.report.data.types import Report
from pcmklog.report.editing.edits import apply_edits, get_edits, make_document
from pcmklog.report.editing.units import Figure, Item, Unit, build_units, spell_unit, split_blocks
from pcmklog.report.html.customer_chart import format_final_chart
from pcmklog.report.html.document import DEEPEST_HEADING, format_text
from pcmklog.report.html.scripts import read_styles

PAGE = Markup("""<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; \
form-action 'none'">
<title>{title}</title><style>{style}</style></head>
<body><main>{body}</main></body></html>
""")
LISTED_CELLS = Markup('<code class="file"{0}>{1}</code> <span class="listed-time"{0}>{2}</span> <code{0}>{3}</code>')


def render(report: Report) -> str:
    """Render the post-mortem with the author's edits and with the charts, but without scripts, logs or files."""
    edits = get_edits(report)
    root = apply_edits(build_units(report), edits)
    shown = {unit.key for unit in root.walk()}
    removed = {edit["key"] for edit in edits if edit["action"] == "remove"}
    charts = {}
    marks: dict[str, int] = {}
    for unit in root.walk():
        if isinstance(unit.part, Figure):
            charts[unit.key], numbers = format_final_chart(unit.key, unit.part, shown, removed)
            marks |= numbers
    body = CopyWriter(charts, marks).format_document(root)
    return str(PAGE.format(title=spell_plainly(make_document(root).title), style=read_styles(), body=body))


class CopyWriter:
    """Writes the HTML of the post-mortem from its units, which are the sections, paragraphs and rows that have keys.

    `charts` has the markup of each chart, and `marks` has the number by which a chart refers to a timeline row.

    If the copy `is_editable`, each unit has its key and its texts as attributes, for assets/edited-copy.js.
    """

    def __init__(self, charts: Mapping[str, Markup], marks: Mapping[str, int], *, is_editable: bool = False) -> None:
        self._charts, self._marks, self._is_editable = charts, marks, is_editable
        self._cell = Markup(" data-cell") if is_editable else Markup("")

    def format_document(self, root: Unit) -> Markup:
        return Markup('<article class="customer-copy">{}</article>').format(self._format(root, 1))

    def _format_all(self, units: Iterable[Unit], level: int) -> Markup:
        return Markup("").join(self._format(unit, level) for unit in units)

    def _format(self, unit: Unit, level: int) -> Markup:
        tag, classes, content = self._lay_out(unit, level)
        attributes: dict[str, object] = {"class": classes}
        if isinstance(unit.part, Items) and unit.part.first_number is not None:
            attributes["start"] = unit.part.first_number
        if self._is_editable and unit.key:
            texts = spell_unit(unit)
            attributes |= {"data-key": unit.key, "data-texts": texts and json.dumps(texts, ensure_ascii=False)}
            attributes |= {"data-incident": unit.incident}
        written = (Markup(' {}="{}"').format(name, value) for name, value in attributes.items() if value or value == 0)
        return Markup("<{0}{1}>{2}</{0}>\n").format(tag, Markup("").join(written), content)

    def _lay_out(self, unit: Unit, level: int) -> tuple[str, str, Markup]:  # noqa: PLR0911 - one for each kind of unit
        """Return the tag, the classes and the content of a unit's element."""
        match part := unit.part:
            case Section():
                words = Markup("<span{}>{}</span>").format(self._cell, _format_words(part.heading))
                heading = Markup("<h{0}>{1}{2}</h{0}>").format(min(level, DEEPEST_HEADING), words, ":" * part.is_inline)
                return "section", "is-inline" * part.is_inline, heading + self._format_all(unit.children, level + 1)
            case Paragraph():
                return "div", part.tone, Markup("<p>{}</p>").format(_format_words(part.text))
            case Code():
                return (
                    "div",
                    "",
                    Markup("<pre><code>{}</code></pre>").format(wording.escape_controls("\n".join(part.lines))),
                )
            case Items():
                return "ul" if part.first_number is None else "ol", "", self._format_all(unit.children, level)
            case Item():
                return "li", "", self._format_all(split_blocks(part.blocks), level)
            case Table():
                heads = Markup("").join(Markup('<th scope="col">{}</th>').format(head) for head in part.heads)
                rows = self._format_all(unit.children, level)
                return "table", "", Markup("<thead><tr>{}</tr></thead><tbody>{}</tbody>").format(heads, rows)
            case TableRow():
                return "tr", "", self._format_cells(part, self._marks.get(unit.key))
            case Listing():
                return "div", "listed-lines", self._format_all(unit.children, level)
            case ListedLine():
                return "div", "listed-line", LISTED_CELLS.format(self._cell, *spell_unit(unit))
            case _:
                return "div", "of-chart", self._charts[unit.key]

    def _format_cells(self, row: TableRow, mark: int | None) -> Markup:
        cells = []
        for place, cell in enumerate(row.cells):
            attributes = self._cell + Markup(' class="strong"') if place == row.emphasis else self._cell
            if mark and not place:
                attributes += Markup(' data-mark="{}"').format(mark)
            cells.append(Markup("<td{}>{}</td>").format(attributes, _format_words(cell)))
        return Markup("").join(cells)


def _format_words(text: Text) -> Markup:
    """Return a text whose citations are plain code, because the customer's page has no log to open."""
    return format_text([piece._replace(line=None) for piece in text])
