"""What the page's editor starts from: the customer's post-mortem, the notes, and the edits that reject each cause."""

import json

from markupsafe import Markup

from pcmklog.report import facts
from pcmklog.report.data.types import Report
from pcmklog.report.editing.edits import get_edits, list_changes
from pcmklog.report.editing.units import Figure, Unit, build_units
from pcmklog.report.facts import Row
from pcmklog.report.html.customer import CopyWriter
from pcmklog.report.html.customer_chart import CAUSE, format_editable_chart
from pcmklog.report.html.packed_accounts import AccountPacker
from pcmklog.report.html.secret_signs import list_secret_signs
from pcmklog.report.notes.note_types import PartEdit
from pcmklog.report.notes.rejection import reject_cause

MAX_REJECTION_WORK = 600  # rejections times incidents, because the whole post-mortem is built for each rejection


def build_notes_form(report: Report) -> Row:
    """Return what assets/draft.js needs at once."""
    return {
        "notes": report.get("written_notes", []),
        "edits": get_edits(report),
        "isByModel": bool(facts.get_section(report, "case_notes").get("by_model")),
        "shortPaths": {row["path"]: row["short"] for row in report["postmortem"].get("short_paths", ())},
        "secretSigns": list_secret_signs(),
    }


def pack_editable_copy(report: Report) -> str:
    """Return the markup of the customer's post-mortem before any edit, and the rejections by their incidents."""
    root = build_units(report)
    charts: dict[str, Markup] = {
        unit.key: format_editable_chart(unit.key, unit.part) for unit in root.walk() if isinstance(unit.part, Figure)
    }
    incidents = report["postmortem"]["incidents"]
    most_urgent = incidents[: MAX_REJECTION_WORK // max(len(facts.get_rows(report, "incidents")), 1) + 1]
    proposed = {one["id"] for one in most_urgent if "cause" not in one.get("noted", {})}
    rejections = {
        unit.incident: _list_rejection(report, root, unit) for unit in root.walk() if unit.incident in proposed
    }
    markup = CopyWriter(charts, {}, is_editable=True).format_document(root)
    return AccountPacker().pack(json.dumps({"markup": markup, "rejections": rejections}))


def _list_rejection(report: Report, root: Unit, section: Unit) -> list[PartEdit]:
    """Return the edits that have the same effect on the document as the field `Rejected`."""
    edits = [*list_changes(root, build_units(reject_cause(report, section.incident)))]
    charts = (unit.key for unit in section.children if isinstance(unit.part, Figure))
    return [*edits, *(PartEdit(action="remove", key=key + CAUSE, texts=[]) for key in charts)]
