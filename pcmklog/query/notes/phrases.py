"""Judge words of notes that no markup explains: whether a line is a command or a sentence."""

import re

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily

WORDS = packaged.table("pcmklog.query.notes", "phrases.toml")
PROGRAMS, PROSE = frozenset(WORDS["programs"].split()), frozenset(WORDS["prose"].split())
PROMPT = compile_lazily(r"(?:\$|\[[\w.-]+@[^\]]+\][#$]|[\w.@-]+:[~/]\S* ?[#$]) \S")
CALL = compile_lazily(r"[a-z/][\w./-]* (?:\S+ )?--?[a-zA-Z]|\./\w|(?:/\w+)*/s?bin/\w")
LITERAL = compile_lazily(r"""(?<!\w)'[^']*'|"[^"]*"| # .*""")
SENTENCE_END = compile_lazily(r"""[\w)`"'][.!?]$|。$""")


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
