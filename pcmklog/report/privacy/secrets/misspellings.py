"""Correct the misspelt name of a secret, so that the patterns find its value."""

from __future__ import annotations

import re
from collections.abc import Sequence

from pcmklog.lazy_regex import compile_lazily
from pcmklog.parsers.software.spelling import is_misspelt_secret

BEFORE_PARAMETERS = (
    "resource create ", "resource update ", "stonith create ", "stonith update ", "resource param ", " params ",
    "crm_resource -", " attributes: ", ">>> '",
)  # fmt: skip
"""In commands and listings with the parameters of a resource, and where Redis quotes a line of its file."""
MARKS = frozenset(("value=", *BEFORE_PARAMETERS))
IN_ELEMENT = compile_lazily(r"""(name=\\*["'])([\w.-]+)""")
IN_CHANGE = compile_lazily(r"(nvpair\[@id=')([\w.-]+)")
IN_COMMAND = compile_lazily(r"""( set | -p ?|--set-parameter[ =]|>>> '|[\s"'](?=\w[\w-]*=))([\w-]+)""")


def correct_names(text: str, words: set[str]) -> str:
    """Return a text with a secret's name of the same length for each misspelt one; `words` has its MARKS."""
    if "value=" in words:
        text = (IN_CHANGE if "@value=" in text else IN_ELEMENT).sub(_correct_name, text)
    return text if words.isdisjoint(BEFORE_PARAMETERS) else IN_COMMAND.sub(_correct_name, text)


def list_misspelt_lines(lines: Sequence[str]) -> list[str]:
    """Return the lines of a CIB that have the misspelt name of a secret."""
    names = {name for _, name in IN_ELEMENT.findall("\n".join(lines))}
    return [line for name in filter(is_misspelt_secret, names) for line in lines if name in line]


def _correct_name(found: re.Match[str]) -> str:
    before, name = found.groups()
    return before + "passwd".rjust(len(name), "_")[: len(name)] if is_misspelt_secret(name) else found[0]
