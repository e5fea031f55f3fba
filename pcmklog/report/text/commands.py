"""Long commands over several lines, as a terminal shows them and a shell takes them."""

import re

from pcmklog.common.lazy_regex import compile_lazily

WORD = r"""(?:"[^"]*"|'[^']*'|<\w[\w -]*>|[^\s"'])+"""
UNBROKEN = compile_lazily(rf"(?:(?:--[\w-]+|-\w|[>|]+) (?![-|>]))?{WORD}")
"""A word or placeholder, with the option, pipe or redirection before it."""


def wrap_shell_command(command: str, width: int, indent: str = "    ") -> list[str]:
    """Break a command into lines with backslashes, never inside quotes or a placeholder, or before a value."""
    if len(indent + command) <= width:
        return [indent + command]
    lines: list[str] = []
    words = UNBROKEN.findall(command)
    if " ".join(words) != command:  # more than plain words with single blanks between them
        return [indent + command]
    if re.search(r"(?:^| )#(?: |$)", command):  # a backslash does not continue a comment
        return [indent + command]
    room = width - len(indent) - 4  # beside the further indent and the backslash
    for word in (part for unit in words for part in (re.findall(WORD, unit) if len(unit) > room else [unit])):
        if lines and len(indent) + len(lines[-1]) + len(word) + 3 <= width:
            lines[-1] += f" {word}"
        else:
            lines.append(word if not lines else f"  {word}")
    return [f"{indent}{line} \\" for line in lines[:-1]] + [f"{indent}{line}" for line in lines[-1:]]
