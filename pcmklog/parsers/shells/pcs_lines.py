"""Join the lines of a pcs listing that were wrapped, and take ids and options off them.

On a terminal pcs 0.11.3 and later wrap long lines themselves, also at hyphens and inside long words.
Source: pcs/cli/common/output.py.
"""

from collections.abc import Iterator
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.paste import MAX_JOINED_LINES, Line, join_open_quotes

WRAP_INDENT = 4  # what is nested in a line is indented by 1 or 2, further operations by 12
MIN_WIDTH = 40
MIN_MAIL_WIDTH = 68
LABEL = compile_lazily(r"[A-Z][A-Za-z]*+(?>(?: [A-Za-z]++){0,3})(?: \([a-z ]++\))?:(?: |$)")
ID = compile_lazily(r"\(id: ?([^\s()]*+)\)$")


def join_wrapped_lines(lines: list[Line]) -> Iterator[Line]:
    """Yield the lines that are not empty, as pcs would print them into a file."""
    groups: list[list[Line]] = []
    brackets = 0
    for line in lines:
        if not line.text:
            continue
        if groups and len(groups[-1]) < MAX_JOINED_LINES and _is_rest(groups[-1][0], line, brackets):
            groups[-1].append(line)
        else:
            groups.append([line])
            brackets = 0
        brackets += line.text.count("(") - line.text.count(")")
    widths = (line.indent + len(line.text) for group in groups if len(group) > 1 for line in group)
    width = max(MIN_WIDTH, max(widths, default=0))
    return join_open_quotes([_join_group(group, width) for group in groups], LABEL.match)


def _is_rest(first: Line, line: Line, open_brackets: int) -> bool:
    if first.command is not None or line.command is not None or LABEL.match(line.text) or line.is_omission:
        return False
    if line.text.startswith("(") or (
        open_brackets > 0 and "=" not in first.text.partition("(")[0][-40:].split(" ")[-1]
    ):
        return True
    if first.text.startswith("set ") and line.indent < first.indent:  # its beginning alone would be understood too
        return first.indent + len(first.text) + len(line.text.partition(" ")[0]) >= MIN_MAIL_WIDTH
    return line.indent == first.indent + WRAP_INDENT and not first.text.endswith(":")


def _join_group(group: list[Line], width: int) -> Line:
    if len(group) == 1:
        return group[0]
    parts = [group[0].text]
    for before, line in pairwise(group):
        word = before.text.rpartition(" ")[2] + line.text.partition(" ")[0]
        is_cut = before.indent + len(before.text) == width and len(word) > width - line.indent > 0
        is_hyphenated = before.text.endswith("-") and not before.text.endswith(" -")
        is_by_pcs = line.indent == group[0].indent + WRAP_INDENT
        parts += ("" if is_hyphenated or (is_cut and is_by_pcs) else " ", line.text)
    return group[0]._replace(text="".join(parts))


def split_id(text: str) -> tuple[str, str | None]:
    """Return the text without the `(id:x)` at its end, and the id."""
    start = text.rfind("(id:")
    found = ID.match(text, start) if start >= 0 else None
    return (text[:start].rstrip(), found[1] or None) if found else (text, None)


def split_label(text: str) -> tuple[str, str]:
    """Return the label without a remark such as `(expired)`, and the rest; the label is empty if there is none."""
    found = LABEL.match(text)
    return (found[0].rstrip(": ").partition(" (")[0], text[found.end() :].strip()) if found else ("", text)
