"""Find the entry of a timeline that `Hide entry` or `Reword entry` refers to."""

import re
from collections.abc import Mapping
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.query.show.citations import MARKDOWN_ESCAPE
from pcmklog.report.data.paths import match_paths, split_path
from pcmklog.words import list_first

KEY = compile_lazily(r"(?s)`?(?P<key>.{1,600}?:\d{1,12}Z?(?:#\d{1,3})?)`?[:,;.]?(?:\s+(?P<text>.*))?")
BARE_KEY = r"[^\s`,;:]*[^\W\d][^\s`,;:]*(?::\d\d)?:\d{1,12}Z?(?:#\d{1,3})?(?![\w:-])"
"""A key without spaces.  It has a letter, unlike a time of day or an IP address."""
FURTHER_KEY = compile_lazily(rf"(?:(?:and|[,;&+])\s+)?`?(?P<key>{BARE_KEY})`?[:,;.]?(?:\s+|$)")
BARE_NUMBER = compile_lazily(r"(?:and )?(\d+)(?=$|[,;.]| and \d)")
MAX_CANDIDATES = 3


class KeyOfRow(NamedTuple):
    """The key of the row that a citation means, and the node of the cited line."""

    key: str
    node: str | None


class EntryIndex(NamedTuple):
    """The keys of a timeline's rows with the `nodes` of their lines, and other citations that mean the same rows."""

    nodes: Mapping[str, str | None]
    other_keys: Mapping[str, KeyOfRow]


def split_keys(value: str) -> tuple[list[str], str]:
    """Return the keys with which a value begins, as they are written, and the text after them.

    >>> split_keys("n1/messages:7, n2/messages:9 Both are routine.")
    (['n1/messages:7', 'n2/messages:9'], 'Both are routine.')
    """
    found = _match_key(re.sub(rf"(?<=[\dZ`])[,;](?=`?{BARE_KEY})", ", ", value))
    keys, text = [found["key"]], found["text"] or ""
    while further := FURTHER_KEY.match(text):
        keys.append(further["key"])
        text = text[further.end() :]
    return keys, text


def find_keys(reason: str) -> list[str]:
    """Return what may be meant as a key in the text after the keys, including a line number at its beginning."""
    number = BARE_NUMBER.match(reason)
    words = (word.strip("`,;.()") for word in reason.split())
    return [*(number.groups() if number else ()), *(word for word in words if re.fullmatch(BARE_KEY, word))]


def _match_key(value: str) -> re.Match[str]:
    if not (found := KEY.fullmatch(value)):
        raise PcmklogError("This does not begin with the citation of a timeline entry, such as node1/messages:12.")
    return found


def resolve_entry(value: str, entries: EntryIndex) -> tuple[str, str]:
    """Return the key of the row with whose citation a value begins, and the text after it.

    A citation can be as short as in the post-mortem.  Raise PcmklogError unless exactly one row matches.

    >>> resolve_entry("n1/messages:7 The link failed.", EntryIndex({"log/messages:7": "n1"}, {}))
    ('log/messages:7', 'The link failed.')
    """
    found = _match_key(value)
    written = found["key"].removesuffix("#1")
    matches = _match_citations(written, entries.nodes)
    if not matches:
        other_nodes = {citation: row.node for citation, row in entries.other_keys.items() if row.key in entries.nodes}
        matches = [*dict.fromkeys(entries.other_keys[other].key for other in _match_citations(written, other_nodes))]
    if not matches:
        raise PcmklogError(f"The timeline of this incident has no entry {written}.")
    if matches[1:]:
        raise PcmklogError(f"{written} matches several timeline entries: {list_first(matches, MAX_CANDIDATES)}.")
    return matches[0], found["text"] or ""


def _match_citations(written: str, nodes: Mapping[str, str | None]) -> list[str]:
    readings = (written, MARKDOWN_ESCAPE.sub("", written), written.replace("\\", "/"))
    candidates = (match_paths([*nodes], split_path(reading), lambda key: (key, nodes[key])) for reading in readings)
    return next(filter(None, candidates), [])


def is_entry(written: str, entries: EntryIndex) -> bool:
    """Return whether a key means exactly one entry."""
    try:
        resolve_entry(written, entries)
    except PcmklogError:
        return False
    return True
