"""Find the commands of pcmklog's advice in a text, so that only the values in them are masked.

A pattern for secrets may match the fixed text of a command.  The masked command could then succeed and do nothing.
"""

import re
from collections.abc import Iterator, Sequence
from functools import cache
from itertools import pairwise
from typing import NamedTuple

from pcmklog.state.host.peers.plain_values import Span
from pcmklog.words import PLACEHOLDER

BLANK = r"(?: \\\n *| )"
"""The summary continues a long command on the next line, and an author may copy that into the notes."""
VALUE = r"(<[\w ]+>|'[^'`\n]*'|[^\s`]+?)"  # an unfilled placeholder, a quoted text or a word
QUOTED_VALUE = r"([^'`\n]+?)"


class OwnCommand(NamedTuple):
    """The position of a command from the table of commands, and the positions of the values that were put into it."""

    span: Span
    values: Sequence[Span]


def find_own_commands(text: str) -> list[OwnCommand]:
    """Return the commands of our table that a text has in backticks, or on lines of their own in fenced code."""
    if "`" not in text:
        return []
    templates = (template for word, template in _list_templates() if word in text)
    matches = (found for template in templates for found in _compile_template(template).finditer(text))
    return [OwnCommand(found.span(1), [*map(found.span, range(2, found.re.groups + 1))]) for found in matches]


def spare_fixed_text(span: Span, commands: Sequence[OwnCommand]) -> Iterator[Span]:
    """Yield the part of a supposed secret that is not the fixed text of a command.

    A match that begins in the fixed text is no secret at all, so it does not take the values behind it either.
    """
    begin, end = span
    for command in commands:
        start, stop = command.span
        if start <= begin < stop:
            value_end = next((last for first, last in command.values if first <= begin < last), None)
            if value_end is None:
                return
            end = min(end, value_end)
    yield begin, end


@cache
def _list_templates() -> list[tuple[str, str]]:
    """Return the spellings of all commands, each with its longest fixed word."""
    from pcmklog.rules.advice.table import load_commands  # noqa: PLC0415 - few sentences have a secret

    spellings = (spelling for command in load_commands().values() for spelling in (command.default, *command.variants))
    templates = {template for spelling in spellings for template in spelling.run}
    words = {template: PLACEHOLDER.sub(" ", template).split() for template in templates}
    return [(max(fixed, key=len), template) for template, fixed in words.items() if fixed]


@cache
def _compile_template(template: str) -> re.Pattern[str]:
    """Return the expression for a command.  Group 1 is the whole command, and each further group is a value."""
    fixed_parts = PLACEHOLDER.split(template)[::2]
    expression = _escape(fixed_parts[0])
    for before, fixed in pairwise(fixed_parts):
        expression += (QUOTED_VALUE if before.endswith("'") else VALUE) + _escape(fixed)
    return re.compile(rf"(?m)(?:^ *|`)({expression})(?:$|`)")


def _escape(fixed: str) -> str:
    return BLANK.join(map(re.escape, fixed.split(" ")))
