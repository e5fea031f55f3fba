"""The prompt of `pcmklog sql`: lines with history and completion, answers, and errors as sentences."""

import re
import signal
from collections.abc import Callable, Iterator
from contextlib import suppress

from pcmklog.cli.terminal import get_terminal_width, write_stdout
from pcmklog.common.text_fit import wrap
from pcmklog.model import PcmklogError
from pcmklog.query.sql import SqlSession, format_result

PROMPT, MORE = "pcmklog> ", "    ...> "
HELLO = (
    "Ask in SQL, for example: from findings;   `help` lists the views, `help events` the columns of one; Ctrl-D ends.\n"
)
LEAVE = frozenset({"exit", "quit", "\\q", ".quit", ".exit"})
HELP = frozenset({"help", "?", "\\d", ".tables", ".help"})
WORDS = (
    "select", "from", "where", "group", "by", "all", "order", "limit", "count", "distinct", "having", "join", "using",
    "with", "as", "and", "or", "not", "null", "like", "desc", "describe", "summarize", "between", "interval", "unnest",
    "list_contains",
)  # fmt: skip


def run_sql_prompt(known: SqlSession, fmt: str) -> None:
    """Read SQL queries at a prompt and print their results until the input ends."""
    # `nohup` ignores this signal, and libedit would then keep reading from the closed terminal in a busy loop.
    signal.signal(signal.SIGHUP, signal.SIG_DFL)
    _complete(known)
    write_stdout(HELLO)
    for question in _questions():
        if (answer := answer_help(known, question)) is not None:
            write_stdout(answer)
            continue
        try:
            # A reader who has seen enough ends the answer, not the talk.
            all(
                write_stdout(text)
                for result in known.ask(question)
                for text in format_result(result, fmt, get_terminal_width(100))
            )
        except PcmklogError as error:
            write_stdout(f"{error}\n")
        except KeyboardInterrupt:
            write_stdout("Interrupted.\n")


def answer_help(known: SqlSession, question: str) -> str | None:
    """Return the list of views for `help`, or the columns of a view for `help VIEW`; None for any other question."""
    word, *rest = question.strip().rstrip(";").split() or [""]
    return _help(known, " ".join(rest)) if word.lower() in HELP else None


def _questions() -> Iterator[str]:
    """What the user types, each question up to its `;` or an empty line."""
    lines: list[str] = []
    while True:
        try:
            line = input(MORE if lines else PROMPT)
        except EOFError:
            write_stdout("\n")
            return
        except KeyboardInterrupt:  # it takes back what was typed
            write_stdout("\n")
            lines = []
            continue
        first = line.strip().rstrip(";").lower()
        if not lines and first in LEAVE:
            return
        if not lines and first.partition(" ")[0] in HELP:
            yield line.strip()
            continue
        lines += [line] if line.strip() or lines else []
        if lines and (not line.strip() or line.rstrip().endswith(";")):
            question, lines = "\n".join(lines), []
            yield question


def _help(known: SqlSession, name: str) -> str:
    told = known.columns().get(name.lower()) if name else known.about()
    if told is None:
        return f"There is no view {name}; `help` lists them.\n"
    room, width = max(map(len, told)) + 2, get_terminal_width(100)
    paragraphs = (wrap(name.ljust(room) + text, max(width, room + 20), rest=" " * room) for name, text in told.items())
    return "".join(f"{line}\n" for lines in paragraphs for line in lines)


def _complete(known: SqlSession) -> None:
    """History and completion, where Python has them."""
    with suppress(ImportError):
        import readline

        readline.set_completer(_completer(known))
        readline.set_completer_delims(" \t\n,();=<>'.")
        is_editline = "libedit" in (readline.__doc__ or "")
        readline.parse_and_bind("bind ^I rl_complete" if is_editline else "tab: complete")


def _completer(known: SqlSession) -> Callable[[str, int], str | None]:
    columns_of = known.columns()

    def complete(begun: str, number: int) -> str | None:
        import readline

        typed = readline.get_line_buffer()
        named = [name for name in columns_of if re.search(rf"\b{name}\b", typed)]
        names = [*columns_of, *(column for name in named or columns_of for column in columns_of[name]), *WORDS]
        fitting = [name for name in dict.fromkeys(names) if name.startswith(begun.lower())]
        return fitting[number] if number < len(fitting) else None

    return complete
