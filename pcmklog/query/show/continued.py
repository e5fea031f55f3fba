"""Find the secrets that only the lines above them show to be such.

The search of the whole bundle skips a line that it has seen before, and keeps no ordinary word.  So the lines that
are shown are searched again.
"""

import re
from collections.abc import Collection, Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.privacy.secrets.masking import HIDDEN
from pcmklog.report.privacy.secrets.multiline import OPEN_END, OPEN_END_REACH, find_continued_secrets
from pcmklog.state.host.peers.peer_files import COMMENTS

VALUE_BELOW = compile_lazily(r"\s*(?:\\|(?<=\s)[|>][+-]?|\"\"\"|''')$")
"""The end of a line whose value follows: in a shell, in YAML and in TOML."""
LIST_NAME = compile_lazily(r"\s*([A-Za-z][\w.-]*):\s*")
LIST_ITEM = compile_lazily(r"""\s*- +["']?[\w.-]+["']?\s*""")
LOGIN_SECTION = compile_lazily(r"(?i)\s*[\w.-]*credentials?:")
LOGIN_DETAIL = compile_lazily(
    r"""(?i)\s*(?:user_?(?:name)?|host(?:name)?|port|domain|realm|type): ["']?[\w.@-]+["']?"""
)
"""A setting in such a section of YAML that says who logs in where."""
LINES_BELOW = 5  # in which a value is sought; some may be empty
MAX_COMMAND_CHARS = 1000  # of the lines above that end in a backslash


def find_values_below(lines: Sequence[str]) -> list[tuple[str, ...]]:
    """Return for each line the secrets in it that a line above announces or begins."""
    found: list[tuple[str, ...]] = [()] * len(lines)
    command = ""
    for index, line in enumerate(lines, 1):
        below = lines[index : index + LINES_BELOW]
        for value in find_continued_secrets(command + line, "\n".join(below)):
            if (place := next((at for at, text in enumerate(below, index) if value in text), None)) is not None:
                found[place] += (value,)
        command = f"{command}{line[:-1]} "[-MAX_COMMAND_CHARS:] if line.endswith("\\") else ""
    return found


def hide_values_in_line(line: str, values: Collection[str]) -> str:
    """Return a line without the values; what is hidden already stays as it is."""
    if not any(values):
        return line
    return re.sub(
        "|".join(map(re.escape, (HIDDEN, *sorted(filter(None, values), key=len, reverse=True)))), HIDDEN, line
    )


def measure_indent(line: str) -> int:
    """Return the number of blanks with which a line begins."""
    return len(line) - len(line.lstrip())


def name_list_items(lines: Sequence[str]) -> Iterator[str]:
    """Yield for each line the name of the YAML list in which it is an item of one word, or else an empty string.

    >>> [*name_list_items(["methods:", "  - rsync", "port: 22", "  - tulip"])]
    ['', 'methods', '', '']
    """
    name = ""
    for line in lines:
        if LIST_ITEM.fullmatch(line):
            yield name
        else:
            name = found[1] if (found := LIST_NAME.fullmatch(line)) else ""
            yield ""


def mark_secret_blocks(lines: Sequence[str]) -> Iterator[bool]:
    """Yield for each line whether it is part of a setting's value, below the name of a secret."""
    indent: int | None = None  # of that name
    closing, is_continued, is_login = "", False, False
    for line in map(str.rstrip, lines):
        if not line:
            yield False
        elif closing or is_continued or (indent is not None and measure_indent(line) > indent):
            closing = "" if closing in line else closing
            is_continued = line.endswith("\\")
            yield not (is_login and LOGIN_DETAIL.fullmatch(line))
        else:
            end = line[-OPEN_END_REACH:]
            is_open = OPEN_END.search(VALUE_BELOW.sub("", end)) and not line.lstrip().startswith((*COMMENTS, "</"))
            indent = measure_indent(line) if is_open else None
            closing = line[-3:] if is_open and line.endswith(('"""', "'''")) else ""
            is_continued = bool(is_open) and line.endswith("\\")
            is_login = LOGIN_SECTION.fullmatch(line) is not None
            yield False
