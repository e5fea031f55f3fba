"""Find the entry of a timeline that `Hide entry` or `Reword entry` refers to."""

from __future__ import annotations

import re
from collections.abc import Mapping

from pcmklog.model import PcmklogError
from pcmklog.query.show.citations import MARKDOWN_ESCAPE
from pcmklog.report.paths import match_paths, split_path
from pcmklog.words import list_first

KEY = re.compile(r"(?s)`?(?P<key>.{1,600}?:\d{1,12}Z?(?:#\d{1,3})?)`?[:,.]?(?:\s+(?P<text>.*))?")
MAX_CANDIDATES = 3


def resolve_entry(value: str, nodes: Mapping[str, str | None]) -> tuple[str, str]:
    """Return the key with which a value begins, and the text after it.

    `nodes` has the keys, each with the node of its line, so that a citation can be as short as in the post-mortem.
    Raise PcmklogError with a sentence unless exactly one key matches.

    >>> resolve_entry("n1/messages:7 The link failed.", {"log/messages:7": "n1"})
    ('log/messages:7', 'The link failed.')
    """
    if not (found := KEY.fullmatch(value)):
        raise PcmklogError("This does not begin with the citation of a timeline entry, such as node1/messages:12.")
    written = found["key"].removesuffix("#1")
    readings = (written, MARKDOWN_ESCAPE.sub("", written), written.replace("\\", "/"))
    candidates = (match_paths([*nodes], split_path(reading), lambda key: (key, nodes[key])) for reading in readings)
    matches: list[str] = next(filter(None, candidates), [])
    if not matches:
        raise PcmklogError(f"The timeline of this incident has no entry {written}.")
    if matches[1:]:
        raise PcmklogError(f"{written} matches several timeline entries: {list_first(matches, MAX_CANDIDATES)}.")
    return matches[0], found["text"] or ""
