"""Recognise the lines that give an engineer's case notes their structure: headings and labels.

A label is the word before the colon in a line such as `Cause: The switch failed.`  `LABELS` maps it to a field.

A *slip* is a label that is nearly right.  If its meaning is certain, as with `Causes:`, it counts as the label.
Otherwise, as with `Cuase:`, `blocks.py` warns the author and keeps the text out of the customer's post-mortem.
"""

import re
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.software.spelling import count_edits
from pcmklog.query.notes.entry_keys import BARE_KEY
from pcmklog.report.notes.anchors import is_anchor

# ---------------------------------------------------------------------- labels and their fields

LABELS = {
    "author": "author", "byline": "byline",
    "summary": "summary", "cause": "cause", "root cause": "cause", "evidence": "evidence",
    "now": "now", "fix": "fix", "action": "actions", "actions": "actions", "prevent": "prevention",
    "prevention": "prevention", "timeline": "timeline", "reject": "rejected", "rejected": "rejected",
    "remark": "remarks", "remarks": "remarks", "note": "remarks", "impact": "impact",
    "hide entry": "hidden_entries", "reword entry": "reworded_entries", "keep entry": "kept_entries",
}  # fmt: skip
PART_LABELS = {
    "title": "title", "question": "question", "final state": "state", "still at risk": "risks",
    "open questions": "doubts", "open question": "doubts",
}  # fmt: skip
"""Stored notes may have these words within a value, so they are labels only where they cannot continue a value.

For example, `question: ...` in lower case directly below a line of `Cause:` is a wrapped line of that cause.
"""
CASE_LABELS = ("case", "case number")  # these are labels only in the header, and ordinary words elsewhere
ZONE_LABELS = ("time zone", "timezone")  # these too
WITHHELD = "withheld"  # the label of text that got a warning, and that only an engineer sees
MODEL_AUTHOR = "a language model"  # how the first `Author` of a model's notes begins

# ---------------------------------------------------------------------- kinds of fields

HEADER = ("author", "byline", "case", "zone")  # the fields that are about the notes, and not part of a conclusion
PROSE = ("question", "cause", "impact", "state", "risks", "doubts", "remarks")  # these can have paragraphs and lists
STEPS = ("now", "fix", "prevention", "actions")  # these are instructions, and can have commands
TIMELINE_EDITS = ("hidden_entries", "reworded_entries", "kept_entries")
ONE_LINE = ("author", "evidence", "timeline", *TIMELINE_EDITS)  # each value of these is one line
PRIVATE = {"rejected": "Rejected", "hidden_entries": "Hide entry", "kept_entries": "Keep entry"}  # not for customers

# ---------------------------------------------------------------------- the syntax of a line

BULLET = compile_lazily(r"(?:[-*+•·◦▪\uf0b7\uf0a7]|\d{1,3}[.)]|[o§](?=\t))\s+")
LABEL = compile_lazily(
    r"(?P<bold>[*_]{0,3})(?P<name>(?i:still at risk)|[A-Za-z]{2,20}(?: [A-Za-z]{2,20})?)"
    r"(?P<closed>[*_]{0,3}) ?[:\uff1a](?!//)"
)
HEADING = compile_lazily(r"(?:(?P<marks>#{1,6})(?:\s+|(?=[fi]\d))|h(?P<level>[1-6])\.\s+)(?P<title>.*)")
INCIDENT_LEVEL = 2  # a bare anchor such as `i1` counts as the heading `## i1`

# ---------------------------------------------------------------------- slips

HIDE, REWORD, REJECTED = "hide entry", "reword entry", "rejected"
EDIT_VERBS = {"hide": HIDE, "hidden": HIDE, "reword": REWORD, "reworded": REWORD}
SIMILAR_VERBS = {
    **dict.fromkeys(("remove", "delete", "drop", "omit", "exclude", "skip", "suppress", "redact"), HIDE),
    **dict.fromkeys(("edit", "change", "rename", "replace", "rephrase", "rewrite"), REWORD),
}
ENTRY_NOUNS = ("entry", "entries", "event", "events", "line", "lines")
OTHER_FORMS = {
    "rejection": REJECTED, "rejections": REJECTED, "rejectedcause": REJECTED, "rejectedcauses": REJECTED,
    "rejectedbecause": REJECTED, "causes": "cause", "rootcause": "cause", "rootcauses": "cause", "fixes": "fix",
    "summaries": "summary", "impacts": "impact", "evidences": "evidence", "timelines": "timeline",
    "timelineentry": "timeline", "timelineentries": "timeline", "preventions": "prevention", "authors": "author",
    "notes": "note",
}  # fmt: skip
SENTENCE_OPENERS = ("now", "note")  # without a colon, these are ordinary words
MAX_SHORT_LABEL = 4  # letters

# The first words of a line, if they could be a label, and the rest of the line.
OPENING = compile_lazily(
    r"[*_`]*(?P<words>[A-Za-z][A-Za-z _-]{1,30}?)"
    r"(?:"  # The words are followed by one of these:
    r"[*_`]* *(?P<colon>[:\uff1a])(?!//)(?:[*_`]+(?!\S))?"  # a colon, as in `**Cause:**`, but not that of a URL
    r"|[*_`]*(?: *[;=]| +[-\u2013\u2014](?= )|$)"  # a separator, as in `Cause =` or `Cause -`, or the end of the line
    r"|[*_`]+(?= )"  # the end of emphasis, as in `**Cause** The switch failed.`
    rf"|[,.]?(?= +(?:`?{BARE_KEY}|\d\d?:\d\d))"  # a citation or a time, as in `Hide n1/messages:7`
    r")\s*(?P<value>.*)"
)
# A label that runs straight into its sentence: `Rejected because ...` or `Cause The switch failed.`
SENTENCE_AFTER_LABEL = compile_lazily(
    r"(?P<words>Rejected(?=,? (?:because|since|as|the|this|pcmklog)\b)|(?:Rejected|Cause)(?= [A-Z][a-z]* ))"
    r"(?P<value>.*)"
)


def split_label(line: str) -> tuple[str, str]:
    """Return the word before a colon in lower case, and the rest without the end of its emphasis."""
    if heading := HEADING.fullmatch(line):
        line = heading["title"] if re.search("[:\uff1a]", line) else f"{heading['title']}:"  # `## Cause` is `Cause:`
    line = line[bullet.end() :] if (bullet := BULLET.match(line)) else line
    if not (found := LABEL.match(line)):
        return "", line
    rest, open_mark = line[found.end() :], "" if found["closed"] else found["bold"]
    rest = rest.removeprefix(open_mark) if rest.startswith(open_mark) else rest.removesuffix(open_mark)
    return found["name"].lower(), rest.strip()


def split_heading(line: str) -> tuple[int, str]:
    """Return the level and title of a heading of Markdown or Jira, or of a bare anchor; level 0 for another line."""
    if heading := HEADING.fullmatch(line):
        return int(heading["level"] or len(heading["marks"])), heading["title"].strip("#*_` ")
    title = line.strip("*_: ")
    return (INCIDENT_LEVEL if is_anchor(title) else 0), title


class Slip(NamedTuple):
    """A line whose label is nearly right.  It is carried out only if its meaning `is_certain`."""

    label: str  # a key of LABELS
    value: str
    is_certain: bool


def read_slip(line: str) -> Slip | None:
    """Return what a line without a known label probably means, or None if it is ordinary text.

    >>> read_slip("Hide entries: n1/messages:7"), read_slip("Hide the banner.")
    (Slip(label='hide entry', value='n1/messages:7', is_certain=True), None)
    """
    line = line.lstrip("> ")
    if heading := HEADING.fullmatch(line):
        line = heading["title"]
    elif bullet := BULLET.match(line):
        line = line[bullet.end() :]
    if opening := OPENING.fullmatch(line):
        # "Hide the timeline entry" becomes "hideentry".
        name = re.sub(r"(?i) (?:the|this|timeline)(?= )|[ _-]", "", opening["words"]).lower()
        if slip := _read_edit(name, opening):
            return slip
        if heading:  # any other heading is a title, such as "Notes"
            return Slip(REJECTED, opening["value"], is_certain=True) if OTHER_FORMS.get(name) == REJECTED else None
        if opening["words"][0].isupper() and (slip := _read_other(name, opening)):
            return slip
    if not heading and (sentence := SENTENCE_AFTER_LABEL.fullmatch(line)):
        return Slip(sentence["words"].lower(), sentence["value"].strip(), is_certain=False)
    return None


def _read_edit(name: str, opening: re.Match[str]) -> Slip | None:
    """Read a variant of `Hide entry` or `Reword entry`.  The key of an entry after it confirms the meaning.

    `name` has the opening words in lower case without spaces.  The certain variants are tried before the doubtful ones.
    """
    value, has_colon = opening["value"], bool(opening["colon"])
    has_key = bool(re.match(rf"`?{BARE_KEY}", value))
    for verb, label in EDIT_VERBS.items():
        looks_like_label = has_colon and opening["words"][0].isupper()
        if name == verb and (has_key or looks_like_label):  # `Hide: ...`
            return Slip(label, value, is_certain=True)
        typos = min(count_edits(name, verb + noun) for noun in ENTRY_NOUNS) if name[0] == verb[0] else len(name)
        if typos <= 1 and (has_key or has_colon or name.startswith(f"{verb}entr")):  # `Hide events: ...`
            return Slip(label, value, is_certain=True)
    for verb, label in EDIT_VERBS.items():
        is_misspelled = count_edits(name, verb) <= 1 or count_edits(name, f"{verb}entry") <= 2
        if has_key and is_misspelled:  # `Hid n1/messages:7`
            return Slip(label, value, is_certain=False)
    for verb, label in SIMILAR_VERBS.items():
        is_about_entry = name in (f"{verb}entry", f"{verb}entries") or (name == verb and has_colon)
        if has_key and is_about_entry:  # `Delete entry n1/messages:7` or `Delete: n1/messages:7`
            return Slip(label, value, is_certain=False)
    return None


def _read_other(name: str, opening: re.Match[str]) -> Slip | None:
    """Read another form of a label, a label with a typing slip, or a label that lacks its colon."""
    value = opening["value"]
    if not opening["colon"]:
        label = OTHER_FORMS.get(name, name)
        return Slip(label, value, is_certain=False) if label in LABELS and label not in SENTENCE_OPENERS else None
    if name in OTHER_FORMS or name in LABELS:
        return Slip(OTHER_FORMS.get(name, name), value, is_certain=True)
    meant = next((label for label in LABELS if _is_typo(name, label)), None)
    return Slip(meant, value, is_certain=False) if meant and name not in CASE_LABELS else None


def _is_typo(name: str, label: str) -> bool:
    if name[0] != label[0]:
        return False
    if len(label) <= MAX_SHORT_LABEL and set(name) != set(label):  # `Not:` is another word, not a typo for `Now:`
        return False
    return count_edits(name, label.replace(" ", "")) <= 1
