"""Build the data for the editor in the HTML report, in which an author edits the customer's post-mortem.

The editor needs the unedited post-mortem, the existing notes, and the patterns that find passwords in a draft.  The
browser cannot write a post-mortem, so the edits that reject an incident's cause (a "rejection") are computed here too.
"""

import json
from typing import TypedDict

from markupsafe import Markup

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import NAMES, WORDS
from pcmklog.report import facts
from pcmklog.report.data.types import Report
from pcmklog.report.editing.edits import get_edits, list_changes
from pcmklog.report.editing.units import Figure, Unit, build_units
from pcmklog.report.facts import Row
from pcmklog.report.html.customer import CopyWriter
from pcmklog.report.html.customer_chart import CAUSE, format_editable_chart
from pcmklog.report.html.packed_accounts import AccountPacker
from pcmklog.report.notes.apply import reject_cause
from pcmklog.report.notes.note_types import PartEdit
from pcmklog.report.privacy.secrets.commands import PROGRAMS
from pcmklog.report.privacy.secrets.patterns import HIDDEN

MAX_REJECTION_WORK = 600  # rejections times incidents, because the whole post-mortem is built for each rejection

FLAGS = compile_lazily(r"^\(\?[im]+\)")
CASE_SENSITIVE = "(?-i:"
POSSESSIVE = compile_lazily(r"(\\.|\[(?:\\.|[^\]\\])*\])|([*+?}])\+")
"""A possessive quantifier; escapes and character classes are matched too, so that they stay as they are."""
PYTHON_GROUP = compile_lazily(r"\(\?(?:P<\w+>|>|-i:)")


def build_notes_form(report: Report) -> Row:
    """Return what assets/draft.js needs at once."""
    return {
        "notes": report.get("written_notes", []),
        "edits": get_edits(report),
        "isByModel": bool(facts.get_section(report, "case_notes").get("by_model")),
        "shortPaths": {row["path"]: row["short"] for row in report["postmortem"].get("short_paths", ())},
        "secretSigns": _list_secret_signs(),
    }


def pack_editable_copy(report: Report) -> str:
    """Return the markup of the customer's post-mortem before any edit, and the rejections by their incidents."""
    root = build_units(report)
    charts: dict[str, Markup] = {
        unit.key: format_editable_chart(unit.key, unit.part) for unit in root.walk() if isinstance(unit.part, Figure)
    }
    max_rejections = MAX_REJECTION_WORK // max(len(facts.get_rows(report, "incidents")), 1) + 1
    most_urgent = report["postmortem"]["incidents"][:max_rejections]
    # A cause that an author has already replaced cannot be rejected.
    rejectable = {incident["id"] for incident in most_urgent if "cause" not in incident.get("noted", {})}
    rejections = {
        unit.incident: _list_rejection(report, root, unit) for unit in root.walk() if unit.incident in rejectable
    }
    markup = CopyWriter(charts, {}, is_editable=True).format_document(root)
    return AccountPacker().pack(json.dumps({"markup": markup, "rejections": rejections}))


def _list_rejection(report: Report, root: Unit, section: Unit) -> list[PartEdit]:
    """Return the edits that have the same effect on the document as the field `Rejected`."""
    edits = [*list_changes(root, build_units(reject_cause(report, section.incident)))]
    charts = (unit.key for unit in section.children if isinstance(unit.part, Figure))
    return [*edits, *(PartEdit(action="remove", key=key + CAUSE, texts=[]) for key in charts)]


# Give the page the names and commands that announce a password, so that it can check a draft of notes.
#
# The page cannot mask a draft as pcmklog would, because it must not contain the secrets of the bundle.


class CommandSign(TypedDict):
    """Patterns in JavaScript's syntax for a command, and for what precedes the password in that command."""

    program: str
    before: str
    flags: str


class SecretSigns(TypedDict):
    """What assets/export-check.js looks for, and the text that replaces a masked value."""

    names: str
    commands: list[CommandSign]
    mask: str


def _list_secret_signs() -> SecretSigns:
    """Return the patterns by which pcmklog itself finds passwords, as far as a browser can use them."""
    commands: list[CommandSign] = []
    for program, place in PROGRAMS:
        if program:
            flags = "" if CASE_SENSITIVE in place.head else "i"
            commands.append({"program": _translate(program), "before": _translate(place.head), "flags": flags})
    return {"names": _translate(f"{NAMES}|{WORDS}"), "commands": commands, "mask": HIDDEN}


def _translate(pattern: str) -> str:
    """Turn the groups and quantifiers that JavaScript lacks into plain ones, which match at least as much."""
    return PYTHON_GROUP.sub("(?:", POSSESSIVE.sub(r"\1\2", FLAGS.sub("", pattern)))
