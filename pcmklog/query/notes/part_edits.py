"""Read and check the lines that edit the finished post-mortem, such as `Remove part: "Timeline > n1/messages:7"`.

Their texts are JSON strings, and are taken out of the notes before anything is read as Markdown.
"""

import json
import re
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.notes.note_types import EditAction, PartEdit

if TYPE_CHECKING:
    from pcmklog.report.data.types import Report
    from pcmklog.report.privacy.redactor import Redactor

ACTIONS: dict[str, EditAction] = {
    "remove part": "remove", "replace part": "replace", "add before": "before", "add after": "after",
}  # fmt: skip
STRING = r'"(?:[^"\\\n]|\\.)*+"'
# This also finds a damaged line, whose text must not reach the customer as a remark.
LINES = compile_lazily(
    rf'(?im)^[ \t>*_-]*+(?P<label>{"|".join(ACTIONS)})[*_: ]++(?P<value>["“].*(?:\n[ >]++["“].*)*)'
    r"|^Report zone: *(?P<zone>\S+) *$"
)
# `"KEY"` or `"KEY" => "TEXT"`.  A `|` separates the cells of a table row, and a line break separates the lines of a
# text.  With `(no password)`, the author confirms that a text which looks like a secret is none.
VALUE = compile_lazily(
    rf"(?P<key>{STRING})(?: *=> *(?P<texts>{STRING}(?:(?: *\| *| *\n[ >]+){STRING})*+))?"
    r"(?P<confirmed> *\(no password\))?\s*"
)


class PartEdits(NamedTuple):
    """The edits in some notes, the zone of the report in which they were made, and the lines that are damaged."""

    edits: list[PartEdit]
    zone: str
    warnings: list[tuple[int, str]]


def extract_edits(text: str) -> tuple[str, PartEdits]:
    """Return notes in which the lines with edits are empty, and these edits."""
    edits, warnings, zone = [], [], ""
    line, position = 1, 0
    for found in LINES.finditer(text):
        line, position = line + text.count("\n", position, found.start()), found.start()
        if found["zone"]:
            zone = found["zone"]
        elif edit := _read_edit(ACTIONS[found["label"].casefold()], found["value"], line):
            edits.append(edit)
        else:
            form = 'Write Remove part: "KEY" or Replace part: "KEY" => "TEXT", with straight quotation marks.'
            warnings.append((line, f"This edit cannot be read, so the post-mortem keeps pcmklog's text. {form}"))
    return LINES.sub(lambda found: "\n" * found[0].count("\n"), text), PartEdits(edits, zone, warnings)


def _read_edit(action: EditAction, value: str, line: int) -> PartEdit | None:
    found = VALUE.fullmatch(value)
    needs_text = action != "remove"
    if not found or bool(found["texts"]) != needs_text:
        return None
    cells: list[list[str]] = [[]] if found["texts"] else []
    try:
        key = _read_string(found["key"])
        for token in re.findall(rf"{STRING}|\|", found["texts"] or ""):
            if token == "|":  # noqa: S105 - no password
                cells.append([])
            else:
                cells[-1].append(_read_string(token))
    except json.JSONDecodeError:
        return None
    edit: PartEdit = {"action": action, "key": key, "texts": [*map("\n".join, cells)], "line": line}
    if found["confirmed"]:
        edit["is_confirmed"] = True
    return edit


def _read_string(written: str) -> str:
    """Return a JSON string.  An escape for a lone surrogate becomes `?`, because UTF-8 cannot encode it."""
    return str(json.loads(written, strict=False)).encode(errors="replace").decode()


def check_edits(report: Report, written: list[PartEdit], redactor: Redactor | None) -> Report:
    """Return a masked report in which the edits are ready to apply, with a warning for each edit that cannot apply.

    The `redactor` has masked the edits together with the rest of the report, and `written` are the unmasked edits.
    Two things are restored from them: a key that matches the masked post-mortem, and a text that the author marked with
    `(no password)`.  The secrets that are known from the bundle stay hidden even in such a text.

    A *unit* is a part of the post-mortem that can be edited, such as a paragraph or a table row (see `units.py`).
    """
    from pcmklog.report import use_report_zone  # noqa: PLC0415 - the documents are needed only with edits
    from pcmklog.report.editing.units import JOINT, Figure, build_units, spell_unit  # noqa: PLC0415

    with use_report_zone(report):
        units = {unit.key: unit for unit in build_units(report).walk()}
    # The parts of a chart have keys such as `Chart > Caption`.  They are not units, so their keys cannot be checked.
    chart_prefixes = tuple(key + JOINT for key, unit in units.items() if isinstance(unit.part, Figure))
    notes = report["case_notes"]
    edits, warnings = [], [*notes["warnings"]]
    for masked, original in zip(notes["edits"], written, strict=True):
        edit = masked.copy()
        if original["key"] in units:  # the masked document has these words, so they are no secret
            edit["key"] = original["key"]
        if redactor and edit.get("is_confirmed"):
            edit["texts"] = [*map(redactor.hide_known, original["texts"])]
        edits.append(edit)
        problem = ""
        if unit := units.get(edit["key"]):
            expected = len(spell_unit(unit))  # one text for each cell of a row, and one for most other units
            if edit["action"] != "replace":  # a chart or a whole list has no text, but one can be added next to it
                expected = max(expected, 1)
            if edit["texts"] and len(edit["texts"]) != expected:
                problem = f'The part "{edit["key"]}" takes {expected} texts, but the edit has {len(edit["texts"])}.'
        elif not edit["key"].startswith(chart_prefixes):
            problem = (
                f'The post-mortem has no part "{edit["key"]}", so this edit has no effect. '
                "Text that you removed or replaced may be back. Read the post-mortem before you send it."
            )
        if problem:
            warnings.append({"line": edit["line"], "text": problem})
    warnings.sort(key=lambda warning: warning["line"])
    return {**report, "case_notes": notes | {"edits": edits, "warnings": warnings}}
