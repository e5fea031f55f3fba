"""Judge by its words whether an author's cause is open, and whether a rejection rejects anything."""

import re

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.blocks.code_blocks import LIST_MARKER

WORDS = packaged.table(__package__, "note_phrases.toml")
NAMED_NOTES, UNNAMED_NOTES = "the notes of {}", "the case notes"
CLAUSE_END = r"(?:\s*(?:[,;:!?(\n\u2013\u2014]|\.(?!\w)|$)| -+ )"


def _join(*kinds: str) -> str:
    return f"(?:{'|'.join(phrase for kind in kinds for phrase in WORDS[kind])})"


END = rf"(?:{CLAUSE_END}| {_join('qualifiers')}\b)"
REJECTED_ELSEWHERE = "The cause that pcmklog found was rejected for a similar incident."
MISPLACED_LABEL = compile_lazily(
    r"""`+[^`]*`+|"[^"\n]*"|([*_(]*(?:\b(?:[Hh]ide|[Rr]eword|[Kk]eep) [Ee]ntr(?:y|ies)[*_:]* +`?\S+:\d"""
    r"|\bRejected[*_]*:))"
)
OPEN = compile_lazily(
    r"(?:(?:the )?(?:root )?cause (?:is |remains )?)?(?:still |currently |as yet |so far )?"
    rf"(?:not (?:yet )?established\b|tbd\b|{_join('empty', 'undecided')}{END})"
)
DENIAL = compile_lazily(rf"{_join('empty', 'denial')}(?: yet| so far| for now| at this time)?{CLAUSE_END}")
AGREEMENT = compile_lazily(rf"\W*{_join('agreement')}\W*")


def is_open(cause: str) -> bool:
    """Return whether a cause begins by saying that it is not known."""
    return bool(OPEN.match(_simplify(LIST_MARKER.sub("", cause))))


def is_removal(value: str) -> bool:
    """Return whether the value of a field removes its part."""
    return value.lower() in ("none", "none.")


def is_denial(rejection: str) -> bool:
    """Return whether a value of `Rejected` begins by saying that nothing is."""
    return bool(DENIAL.match(_simplify(rejection))) or is_agreement(rejection)


def is_agreement(rejection: str) -> bool:
    """Return whether a value of `Rejected` says no more than that nothing is, or that pcmklog is right."""
    words = _simplify(rejection)
    rest = words[denial.end() :] if (denial := DENIAL.match(words)) else words
    return not rest or bool(AGREEMENT.fullmatch(rest))


def _simplify(text: str) -> str:
    return re.sub(r'[*_"\[\]<>)]|^\(', "", text).replace("\u2019", "'").lower()


def find_misplaced_label(text: str) -> int | None:
    """Return where a label whose text is not for the customer begins within a value, outside code and quotations."""
    return next((found.start() for found in MISPLACED_LABEL.finditer(text) if found[1]), None)
