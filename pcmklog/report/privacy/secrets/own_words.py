"""Tell a word of pcmklog's own sentences from a secret.

"The parameter password of ilo was changed" has the form of "the password of root was tulip".  No word is harmless as
such, because any may be a password.  It is ours only as a fixed word of one of our clauses that stands whole around it.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Container, Iterator
from functools import cache

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import mentions_secret

WORDED_KEYS = (
    "text", "because", "brief", "fact", "so", "sentence", "mechanism", "explanation", "event", "step", "test",
    "prevent",
)  # fmt: skip
MIN_FIXED_WORDS = 5  # with four, "the password of root was WORD" could pass for a clause
REACH = 400  # characters on each side of a word
MARKS = ".,:;()"
PLAIN_WORD = compile_lazily(r"[A-Za-z][a-z]*[.,:;)]{0,2}")
CLAUSE_END = compile_lazily(r"[.,:;\]](?:\s|$)|[()\n]")
SUBJECT = compile_lazily(r"(?<![^\s(])([\w.-]+)(?: is| was|:) \Z")
QUOTATION_OR_NAME = compile_lazily(
    r'(?ms)^```.*?^```|"[^"\n]*"|`(?P<code>[^`\n]*)`|(?<![\w/.=@-])(?P<name>\w+(?:[.@-]\w+)*+)(?![=/])'
)
UNIT_ENDINGS = (".service", ".socket", ".timer", ".mount", ".target")
Clause = tuple[str | None, ...]
"""Words in lower case, with None for a placeholder."""


def is_own_word(text: str, span: tuple[int, int], list_resources: Callable[[], Container[str]]) -> bool:
    """Return whether pcmklog wrote this part of a text, and did not take it from the bundle."""
    begin, end = span
    before, after = text[max(begin - REACH, 0) : begin], text[end : end + REACH]
    if not PLAIN_WORD.fullmatch(text, begin, end) or before[-1:].strip() or after.lstrip(MARKS)[:1].strip():
        return False
    word = text[begin:end].strip(MARKS).lower()
    if word in _load_states() and (subject := SUBJECT.search(before)) and subject[1] in list_resources():
        return True
    earlier = _split_words(before)
    words = [*earlier, word, *_split_words(after)]
    return any(_has_clause(words, len(earlier) - place, clause) for clause, place in _index_clauses().get(word, ()))


def blank_names(text: str, own_commands: Container[tuple[int, int]], list_names: Callable[[], Container[str]]) -> str:
    """Return a sentence with neutral letters in place of the resources and units that are named like secrets.

    In "Change the agent of auth-token to nginx", the name announces no secret.  Quotations from the bundle stay as they
    are, and so do all commands that are not at one of the positions in `own_commands`.
    """

    def blank(found: re.Match[str]) -> str:
        if code := found["code"]:
            is_ours = " " not in code or found.span("code") in own_commands
            return f"`{QUOTATION_OR_NAME.sub(blank, code)}`" if is_ours else found[0]
        name = found["name"]
        is_compound = bool(name) and not name.isalpha()  # a resource may be called `password`, but so is a password
        if is_compound and mentions_secret(name) and (name.endswith(UNIT_ENDINGS) or name in list_names()):
            return "x" * len(name)
        return found[0]

    return QUOTATION_OR_NAME.sub(blank, text)


def list_wordings() -> Iterator[str]:
    """Yield the sentences on causes and on options, with their placeholders and without the commands."""
    from pcmklog.incidents.catalogue import load_catalogue  # noqa: PLC0415 - few secrets are plain words
    from pcmklog.parsers.options import SCOPES, load_options  # noqa: PLC0415 - likewise

    for option in (option for scope in SCOPES for option in load_options(scope).values()):
        yield from (option.what, *option.values.values())
    for entry in load_catalogue().values():
        texts = (getattr(entry, key) for key in WORDED_KEYS)
        yield from (line for text in texts for line in text.splitlines() if not line.startswith("@"))


@cache
def _load_states() -> frozenset[str]:
    return frozenset(packaged.table(__package__, "own_words.toml")["states"].split())


@cache
def _index_clauses() -> dict[str, list[tuple[Clause, int]]]:
    """Return for each word the clauses that have it, with its place in them."""
    parts = (_parse_clause(part) for wording in list_wordings() for part in CLAUSE_END.split(wording))
    clauses = {clause for clause in parts if len(clause) - clause.count(None) >= MIN_FIXED_WORDS}
    clauses.update(map(_parse_clause, packaged.table(__package__, "own_words.toml")["clauses"]))
    index = defaultdict(list)
    for clause in clauses:
        for place, word in enumerate(clause):
            if word:
                index[word].append((clause, place))
    return index


def _parse_clause(text: str) -> Clause:
    return tuple(None if "<" in word else word for word in _split_words(text))


def _split_words(text: str) -> list[str]:
    return [word.strip(MARKS) for word in text.lower().replace("`", "").split()]


def _has_clause(words: list[str], start: int, clause: Clause) -> bool:
    if start < 0 or start + len(clause) > len(words):
        return False
    return all(wanted in (None, word) for wanted, word in zip(clause, words[start:], strict=False))
