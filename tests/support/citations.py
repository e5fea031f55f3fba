"""Check that the names and values in the sentence of a timeline entry are in the lines that the entry cites."""

import html
import re

from pcmklog.report.narrative.entries import spell_prose, word_entry
from pcmklog.state.config.changes import read_changes
from pcmklog.state.config.values import HIDDEN
from pcmklog.state.membership.members import map_member_names
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import MAX_CHANGES, load_kinds

DERIVED_FIELDS = ("operation", "seconds")  # a verb of our own, and the difference of two times
PRODUCTS = ("Corosync", "Pacemaker", "Pacemaker's plugin", "Heartbeat", "OpenAIS", "CMAN")
OPERATION = r"_(?:start|stop|monitor|promote|demote|migrate_to|migrate_from|notify|reload)_\d+"
WORD = re.compile(r"[^\W_]+")


def list_unsupported_values(store):
    """Yield each entry that is not marked as inferred, with each value of it that none of its lines has."""
    names = map_member_names(store)
    terms = {one.text: one.terms[1:] for change in read_changes(store) for one in change.differences}
    for entry in read_timeline(store):
        if entry.is_inferred or load_kinds()[entry.kind].is_inferred:
            continue
        lines = [found[0] for found in store.evidences([*entry.proofs, *entry.support], most=1) if found]
        text = html.unescape(" ".join(f"{line.node} {line.text}" for line in lines))
        for value in _list_printed_values(entry, terms):
            spellings = [value, *(number for number, name in names.items() if name == value)]
            if not any(_is_in(text, spelling) for spelling in spellings):
                yield entry, value


def _list_printed_values(entry, terms):
    sentence, template = spell_prose(word_entry(entry)), load_kinds()[entry.kind].sentence
    values = [entry.node, *(term for change in entry.details.changes[:MAX_CHANGES] for term in terms[change])]
    for field, value in entry.details._replace(changes=())._asdict().items():
        if f"<{field}>" in template and field not in DERIVED_FIELDS and value is not None:
            values += [one for one in map(str, value if isinstance(value, tuple) else [value]) if one in sentence]
    return [value for value in values if value and value not in PRODUCTS and HIDDEN not in value]


def _is_in(text, value):
    """Return whether a text has a name as a whole, or all words of a longer value, whose quoting may differ."""
    if " " in value:
        return set(WORD.findall(value)) <= set(WORD.findall(text))
    return re.search(rf"(?<![^\W_]){re.escape(value)}(?:{OPERATION})?(?!-?\w)", text, re.IGNORECASE) is not None
