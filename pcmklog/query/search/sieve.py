"""Rule out raw text that cannot have a wanted text once it is masked, which is far quicker than to mask it.

Masking inserts the mark of a hidden value and stand-ins, and decodes audit's fields.  What a wanted text has besides
these must stand in the raw text.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from pcmklog.privacy.standins import NAMED, StandIns
from pcmklog.report.privacy.secrets.encodings import decode_audit_fields
from pcmklog.report.privacy.secrets.known_values import fold_case
from pcmklog.report.privacy.secrets.masking import HIDDEN

BLANKS = re.compile(r"\s+")
WORD = re.compile(r"([a-z]+|[^\x00-\x7f]+)\d*")
NETWORK = re.compile(r"(?<![\d.])\d+\.\d+\.\d+(?=\.)")
NUMBER = re.compile(r"(?<!\w)(?!2001)\d{4,7}(?!\w)")
"""A pid or a port: a shorter number may be part of an address, as 2001 is, and a longer one a replaced node id."""
HEXADECIMAL = re.compile(r"[a-f]+")
INSERTED = " ".join((HIDDEN, *(NAMED[kind] for kind in ("host", "mail", "serial"))))
"""With the stand-ins that are assigned only when their line is shown, so that no map has all of them."""


def fold_text(text: str) -> str:
    """Return a text as it is compared: in lower case, and with one blank for each run of white space."""
    return BLANKS.sub(" ", fold_case(text))


class Sieve:
    """Admits each text that may have `wanted` after its secrets are hidden and its `names` replaced."""

    def __init__(self, wanted: str, names: StandIns | None) -> None:
        wanted = fold_text(wanted)
        needs = _list_spellings(wanted, names) if names else _list_phrases(wanted)
        self._needs = [re.compile("|".join(map(_write_pattern, spellings))) for spellings in needs]

    def admit(self, text: str) -> bool:
        """Return whether a line, or a block of lines, is worth masking."""
        if not self._needs:
            return True
        decoded = decode_audit_fields(text)
        low = fold_case(text if decoded == text else f"{text}\n{decoded}")
        return all(need.search(low) for need in self._needs)


def _write_pattern(phrase: str) -> str:
    """Return a pattern that begins with fixed letters, which is found many times as fast."""
    return r"\s+".join(map(re.escape, fold_text(phrase).lstrip().split(" ")))


def _list_phrases(wanted: str) -> Iterator[set[str]]:
    """Yield the parts that cannot come from the mark of a hidden value, which stands in brackets."""
    return ({phrase} for phrase in re.split(r"[\[\]]", wanted) if phrase not in HIDDEN)


def _list_spellings(wanted: str, names: StandIns) -> Iterator[set[str]]:
    """Yield for each word, number and network what the raw text can have in its place."""
    pairs = [(fold_case(old), fold_case(new)) for kind in NAMED for old, new in names.known[kind].items()]
    standins = {new for _, new in pairs}
    words = (one for one in WORD.finditer(wanted) if one[1] not in INSERTED and not HEXADECIMAL.fullmatch(one[1]))
    for word in (*(one[0] if one[0] in standins else one[1] for one in words), *NUMBER.findall(wanted)):
        yield {word, *(old for old, new in pairs if word in new)}
    for network in NETWORK.findall(wanted):
        if true := {old for old, new in names.known["network"].items() if new == network}:
            yield {network, *true}
