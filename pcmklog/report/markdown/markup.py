"""Markdown in which no foreign text is markup, and no tracker finds somebody to be told or something to link."""

from __future__ import annotations

import re
from collections.abc import Iterable
from itertools import groupby
from textwrap import indent

from pcmklog.report import wording
from pcmklog.report.code_blocks import split_code

SPECIAL = re.compile(r"([\\`*\[\]<>|#~&]|(?<![^\W_])_|_(?![^\W_])|^[-+=](?=\s|$|[-=]))")
"""What Markdown may read as markup; an underscore within a word is none."""

LINKED = re.compile(
    r"((?:[a-z][a-z0-9+.-]*://|\bwww\.)[^\s`|<>\"]*[\w/]|[\w.+-]*@[\w.-]*\w|(?<!\w)[#!$%&~]\d+|\bGH-\d+)", re.IGNORECASE
)
"""What a tracker makes a link of, or a message to somebody, though it is no markup: it becomes code."""

STEP, COMMAND = re.compile(r"\d+\. "), re.compile(r"\s*`([^`]+)`\s*")
"""How a numbered step begins, and a line that is a command."""


def escape_markdown(text: object) -> str:
    """Return untrusted text on one line, with all Markdown syntax escaped."""
    return _escaped(wording.flatten_text(str(text)))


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


def format_prose(text: object) -> str:
    """Convert paragraphs and steps to Markdown; commands on consecutive lines of their own become one code block.

    The rest is escaped, for log text may stand in it.
    """
    pieces = split_code(wording.escape_controls(str(text or "")))
    blocks = (format_code_block(own.split("\n"), "sh") if is_code else _format_lines(own) for own, is_code in pieces)
    return "\n\n".join(filter(None, blocks))


def _format_lines(text: str) -> str:
    shown: list[str] = []
    inside = ""
    for are_commands, group in groupby(text.strip().split("\n"), lambda line: bool(COMMAND.fullmatch(line))):
        lines = [*group]
        for line in lines:
            inside = "   " if STEP.match(line) else inside if line.startswith(" ") else ""
        if are_commands:
            shown.append(indent(f"\n{format_code_block((line.strip()[1:-1] for line in lines), 'sh')}\n", inside))
        else:
            shown += map(_prose_line, lines)
    return re.sub(r"\n{3,}", "\n\n", "\n".join(shown)).strip()


def _prose_line(line: str) -> str:
    bullet = re.match(r"\s*[-*] ", line)
    step = STEP.match(line)
    start = "- " if bullet else step[0] if step else ""
    pieces = re.split(r"`([^`]+)`", line[bullet.end() :] if bullet else line[len(start) :].strip())
    return start + "".join(format_code_span(piece) if at % 2 else _escaped(piece) for at, piece in enumerate(pieces))


def escape_and_shorten(text: object, limit: int = 300) -> str:
    """Return untrusted text on one line, cut to `limit` characters and escaped for Markdown."""
    return escape_markdown(wording.shorten(wording.flatten_text(str(text)), limit))


def _escaped(text: str) -> str:
    """Give text that Markdown leaves as it is, and in which a tracker finds nobody to be told and nothing to link."""
    pieces = LINKED.split(text)
    return "".join(
        format_code_span(piece) if at % 2 else SPECIAL.sub(r"\\\1", piece) for at, piece in enumerate(pieces)
    )


def _longest_run(text: str) -> int:
    return max((len(run) for run in re.findall("`+", text)), default=0)
