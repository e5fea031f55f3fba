"""Find the possible secrets in the here-documents of shell histories.

A history has each line of a here-document on its own, so that no rule for single lines can tell it from a command.
"""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.privacy.secrets.arguments import drop_names, read_histories
from pcmklog.report.privacy.secrets.known_values import ValueInContext
from pcmklog.state.host.commands.written_texts import FileEdit, WrittenText, find_hidden_in_edit
from pcmklog.store import Store

OPENING = compile_lazily(r"""\b(?:cat|tee)\b.{0,300}?(?<!<)<<-? ?\\?["']?(?P<end>\w+)""")
PATH = compile_lazily(r"""[^\s<>|;&"'\\]*/[^\s<>|;&"'\\]+""")
WORD = compile_lazily(r"\S+")
TIME_LINE = compile_lazily(r"#\+?\d{9,10}")


def collect_written_secrets(store: Store, is_distinctive: Callable[[str], bool]) -> set[str]:
    """Return the words that a file would not show, each together with the text that precedes it in its line.

    Common words and the names of the bundle stay, because a written script may have the same commands as our advice.
    """
    found: set[str] = set()
    for history in read_histories(store):
        for command, lines in _list_here_documents(history):
            for context, value in _find_values(command, lines):
                if is_distinctive(value) and drop_names(store, [value]):
                    found.add(ValueInContext(context, value) if context else value)
    return found


def _list_here_documents(history: Sequence[str]) -> Iterator[tuple[str, list[str]]]:
    """Yield each command that has a complete here-document, and the lines of that document."""
    openings = [
        (number, found) for number, line in enumerate(history) if "<<" in line and (found := OPENING.search(line))
    ]
    if not openings:
        return
    lines = [line.removesuffix("\\").strip() for line in history]  # zsh ends each line but the last with a backslash
    numbers_by_line: dict[str, list[int]] = defaultdict(list)
    for number, line in enumerate(lines):
        numbers_by_line[line].append(number)
    done = -1
    for number, opening in openings:
        ends = numbers_by_line[opening["end"]]
        position = bisect_right(ends, number)
        if number > done and position < len(ends):
            done = ends[position]
            yield lines[number], [line for line in lines[number + 1 : done] if not TIME_LINE.fullmatch(line)]


def _find_values(command: str, lines: list[str]) -> Iterator[tuple[str, str]]:
    """Yield each hidden word in the lines that a command wrote, with the beginning of its line."""
    text = "\n".join(lines)
    edit = FileEdit([WrittenText((0, len(text)))], PATH.findall(command))
    for begin, end in find_hidden_in_edit(text, edit, lambda _: False):
        line_begin = text.rfind("\n", 0, begin) + 1
        for word in WORD.finditer(text, begin, end):
            yield text[line_begin : word.start()], word[0]
