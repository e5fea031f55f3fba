"""Judge words of notes that no markup explains: command or sentence, an open cause, a rejection that is none."""

from __future__ import annotations

import re

from pcmklog import packaged

WORDS = packaged.table("pcmklog.query.notes", "phrases.toml")
PROGRAMS, PROSE = frozenset(WORDS["programs"].split()), frozenset(WORDS["prose"].split())
PROMPT = re.compile(r"(?:\$|\[[\w.-]+@[^\]]+\][#$]|[\w.@-]+:[~/]\S* ?[#$]) \S")
CALL = re.compile(r"[a-z/][\w./-]* (?:\S+ )?--?[a-zA-Z]|\./\w|(?:/\w+)*/s?bin/\w")
LITERAL = re.compile(r"""(?<!\w)'[^']*'|"[^"]*"| # .*""")
SENTENCE_END = re.compile(r"""[\w)`"'][.!?]$|。$""")
CLAUSE_END = r"(?:\s*(?:[,;:!?(\n\u2013\u2014]|\.(?!\w)|$)| -+ )"


def _join(*kinds: str) -> str:
    return f"(?:{'|'.join(phrase for kind in kinds for phrase in WORDS[kind])})"


END = rf"(?:{CLAUSE_END}| {_join('qualifiers')}\b)"
OPEN = re.compile(
    r"(?:(?:the )?(?:root )?cause (?:is |remains )?)?(?:still |currently |as yet |so far )?"
    rf"(?:not (?:yet )?established\b|tbd\b|{_join('empty', 'undecided')}{END})"
)
DENIAL = re.compile(rf"{_join('empty', 'denial')}(?: yet| so far| for now| at this time)?{CLAUSE_END}")
AGREEMENT = re.compile(rf"\W*{_join('agreement')}\W*")


def is_sentence(line: str) -> bool:
    """Return whether a line reads like prose, or like a part of it."""
    words = LITERAL.sub("''", line)
    return bool(
        SENTENCE_END.search(words) or re.match(r"[A-Z][a-z]+\b(?!-[A-Z])", words) or PROSE.intersection(words.split())
    )


def ends_sentence(line: str) -> bool:
    """Return whether a line ends with a full stop that is not printed by a command."""
    return bool(SENTENCE_END.search(line)) and not line.startswith(("echo ", "logger ", "#"))


def is_command(line: str) -> bool:
    """Return whether a line is a command by its prompt, its program or its options."""
    return bool(
        PROMPT.match(line) or ((line.split(" ", 1)[0] in PROGRAMS or CALL.match(line)) and not is_sentence(line))
    )


def is_open(cause: str) -> bool:
    """Return whether a cause begins by saying that it is not known."""
    return bool(OPEN.match(_simplify(cause)))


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
