"""Markdown in which no foreign text is markup, and no tracker finds somebody to be told or something to link."""

import re
from collections.abc import Iterable

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report import wording

SPECIAL = compile_lazily(r"([\\`*\[\]<>|#~&]|(?<![^\W_])_|_(?![^\W_])|^[-+=](?=\s|$|[-=]))")
"""What Markdown may read as markup; an underscore within a word is none."""

LINKED = compile_lazily(
    r"((?:[a-z][a-z0-9+.-]*://|\bwww\.)[^\s`|<>\"]*[\w/]"
    r"|[\w.+\\-]*@(?:[\w.:\\-]*\.service\b|[\w.\\-]*\w)"  # a systemd unit such as `a\x2db@eu:1.service` stays whole
    r"|(?<!\w)[#!$%&~]\d+|\bGH-\d+)",
    re.IGNORECASE,
)
"""What a tracker makes a link of, or a message to somebody, though it is no markup: it becomes code."""


def escape_markdown(text: object) -> str:
    r"""Return untrusted text on one line, with all Markdown syntax escaped.

    >>> print(escape_markdown(r"*Stop* key\x2dsync@eu:1.service."))
    \*Stop\* `key\x2dsync@eu:1.service`.
    """
    pieces = enumerate(LINKED.split(wording.flatten_text(str(text))))
    return "".join(format_code_span(piece) if at % 2 else SPECIAL.sub(r"\\\1", piece) for at, piece in pieces)


def format_code_span(text: object) -> str:
    """Format untrusted text as a code span whose fence is longer than any run of backticks inside."""
    inside = wording.flatten_text(str(text))
    fence = "`" * (_longest_run(inside) + 1)
    pad = " " if inside.startswith("`") or inside.endswith("`") else ""
    return f"{fence}{pad}{inside}{pad}{fence}" if inside else ""


def format_code_block(lines: Iterable[str], language: str = "text") -> str:
    """Format lines as a code block whose fence is longer than any run of backticks inside."""
    inside = "\n".join(wording.escape_controls(line).replace("\n", " ") for line in lines)
    fence = "`" * max(3, _longest_run(inside) + 1)
    return f"{fence}{language}\n{inside}\n{fence}"


def format_table(heads: Iterable[str], rows: Iterable[Iterable[object]]) -> str:
    """Format a Markdown table from cells that are already escaped."""
    heads = list(heads)
    lines = [heads, ["---"] * len(heads), *([str(cell) for cell in row] for row in rows)]
    return "\n".join(f"| {' | '.join(line)} |" for line in lines)


def _longest_run(text: str) -> int:
    return max((len(run) for run in re.findall("`+", text)), default=0)
