"""Find messages in the middle of a sentence, without quotation marks, by their templates alone.

Since the update we see Corosync main process was not scheduled for 4987.3 ms on node 2.
"""

import re
from collections.abc import Iterable
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.catalog import HOLE, Template

HOLES = {"int": rb"-?\d+", "word": rb"[^\s<>%]+?", "": rb"[^\s<>%](?:[^\n<>%]{0,80}?[^\s<>%])??"}
# What ends a message that may end with anything: the end of a sentence, or a word in another script.
ENDS = rb"(?=[.,;:!?)\]]*(?:\s*$|[.,;!?)\]]\s)|\s*(?:[\"`\xc2]|\xe2\x80|\xe3\x80[\x81\x82\x8d]|\xef\xbc|\xef\xbd))"
BEFORE = rb"(?<![\w/.%-])"
BLANK = compile_lazily(r"[ \t]+")


def find_message(line: bytes, templates: Iterable[Template]) -> tuple[int, int] | None:
    """Return the span of the most specific known message inside a line, among the given templates."""
    for template in sorted(templates, key=lambda template: -template.rank):
        if template.distinct and (found := _compile_template(template).search(line)):
            return found.span()
    return None


@lru_cache(1000)
def _compile_template(template: Template) -> re.Pattern[bytes]:
    """Compile a template for use inside a line: its holes are short, and anything may follow."""
    first, *rest = HOLE.split(template.text)
    parts = [_escape_words(first)]
    for type_, after in zip(rest[1::3], rest[2::3], strict=True):
        hole = HOLES[type_ or ""] if parts != [b""] else rb"[^\s\"'(<>%:]+"
        parts.append(b"(?>" + hole + (_escape_words(after) if after.strip() else ENDS) + b")")
    return re.compile(BEFORE + b"".join(parts) + rb"(?![A-Za-z0-9_%])")


def _escape_words(text: str) -> bytes:
    return rb"[ \t]+".join(re.escape(word.encode()) for word in BLANK.split(text))
