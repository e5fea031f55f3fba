"""Correct the misspelt name of a secret, so that the patterns find its value."""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import is_misspelt_secret
from pcmklog.report.privacy.secrets import parameters

BEFORE_PARAMETERS = (*parameters.BEFORE_PARAMETERS, "resource param ", "crm_resource -", ">>> '")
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


def _correct_name(found: re.Match[str]) -> str:
    before, name = found.groups()
    return before + "passwd".rjust(len(name), "_")[: len(name)] if is_misspelt_secret(name) else found[0]
