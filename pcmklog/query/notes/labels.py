"""Recognise the lines that give notes their structure: labels and headings."""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.notes.anchors import is_anchor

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
"""Stored notes may have these words within a value, so they are labels only where no value can continue."""
PROSE = ("question", "cause", "impact", "state", "risks", "doubts", "remarks")  # these can have paragraphs and lists
HEADER = ("author", "byline", "case", "zone")  # the fields that are about the notes, and not part of a conclusion
CASE_LABELS = ("case", "case number")  # these are labels only in the header, and ordinary words elsewhere
ZONE_LABELS = ("time zone", "timezone")  # these too
TIMELINE_EDITS = ("hidden_entries", "reworded_entries", "kept_entries")
WITHHELD = "withheld"  # the label of text that got a warning, and that only an engineer sees
PRIVATE = {"rejected": "Rejected", "hidden_entries": "Hide entry", "kept_entries": "Keep entry"}  # not for customers
ONE_LINE, STEPS = ("author", "evidence", "timeline", *TIMELINE_EDITS), ("now", "fix", "prevention", "actions")
BULLET = compile_lazily(r"(?:[-*+•·◦▪\uf0b7\uf0a7]|\d{1,3}[.)]|[o§](?=\t))\s+")
LABEL = compile_lazily(
    r"(?P<bold>[*_]{0,3})(?P<name>(?i:still at risk)|[A-Za-z]{2,20}(?: [A-Za-z]{2,20})?)"
    r"(?P<closed>[*_]{0,3}) ?[:\uff1a](?!//)"
)
HEADING = compile_lazily(r"(?:(?P<marks>#{1,6})(?:\s+|(?=[fi]\d))|h(?P<level>[1-6])\.\s+)(?P<title>.*)")
INCIDENT_LEVEL = 2
MODEL_AUTHOR = "a language model"  # how the first `Author` of a model's notes begins


def split_label(line: str) -> tuple[str, str]:
    """Return the word before a colon in lower case, and the rest without the end of its emphasis."""
    if heading := HEADING.fullmatch(line):
        line = heading["title"] + ":" * (not re.search("[:\uff1a]", line))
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
    return INCIDENT_LEVEL * is_anchor(title), title
