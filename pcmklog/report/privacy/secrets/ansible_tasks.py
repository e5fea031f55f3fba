"""Split the arguments of an Ansible task, so that each value is masked as what it is.

    Invoked with path=/etc/redis/redis.conf regexp=^requirepass line=requirepass x     as a module logs them
    path=/etc/redis/redis.conf regexp=^requirepass line='requirepass x'                as an ad hoc command has them

A module logs its values without quotes.  A pattern that reads on from one value would take the next argument for the
secret, and miss the real one.
"""

import re
from collections.abc import Iterator, Mapping
from functools import cache, lru_cache
from typing import NamedTuple

from pcmklog.common import automata
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import Rating, locate_secret, may_name_secret, rate_name
from pcmklog.state.config.secret_values import find_secrets
from pcmklog.state.host.commands.written_texts import FileEdit, WrittenText, find_hidden_in_edit, locate_lines
from pcmklog.state.host.peers.line_values import classify_files
from pcmklog.state.host.peers.plain_values import IsPublic, Span

# ruff: noqa: PLC0415 - few texts need the table of modules

FILES = ("path", "dest", "destfile", "name")
TEXTS = ("line", "block", "content", "replace")
"""The arguments whose value is written into the file."""
SELECTORS = ("regexp", "regex", "search_string", "insertafter", "insertbefore", "after", "before")
"""The arguments whose value matches a part of the file."""
SETTING_NAMES = ("option", "variable", "question", "xpath", "key", "name")
SETTING_VALUES = ("value", "values", "val")
COMMANDS = ("_raw_params", "cmd", "job")
NO_SECRETS = ("priv", "key", "key_options", "ssh_key_comment", "gpgkey", "gpgcakey", "authorization")
"""These sound like secrets, but hold privileges, public keys or the name of a setting."""
MODULES_BY_ARGUMENT = {"_raw_params": "command", "block": "blockinfile", "line": "lineinfile", "replace": "replace"}
MARKS = (
    *(f" {name}=" for name in (*TEXTS, "regexp", "search_string", "option", "variable", "question", "xpath")),
    " stdin=",
)
"""A text in lower case has one of these if it has a task with a secret that no other word suggests."""
INVOKED = compile_lazily(r"(?:ansible-([\w.]{1,120})(?:\[\d+\])?:? )?Invoked with ")
QUOTED_ARGUMENT = compile_lazily(
    r"""(?s)(?<![\w-])([a-z_][a-z\d_]*)=(?:\\?'((?:'"'"'|.)*?)(?:\\?'(?!"'")|$)|\\?"(.*?)(?:\\?"|$)"""
    r"""|(\[(?=').*?\](?!\])|\S*?(?=[.,;`"']{0,2}(?:\s|$))))"""
)
NO_VALUE = compile_lazily(
    r"None|True|False|\[\]|\{\}|NOT_LOGGING_(?:PARAMETER|PASSWORD)|VALUE_SPECIFIED_IN_NO_LOG_PARAMETER|"
)
REGEX_SYNTAX = compile_lazily(
    r"\(\?[a-z]*[:)]|\\+[sSdwWbt]|\[\^?(?:\[:[a-z]+:\]|[^\]]){1,20}\]|\{[\d,]+\}|\.(?=[*+])|[\\^$()?*+|#]"
)
SETTING_NAME = compile_lazily(r"[A-Za-z][A-Za-z_.-]*(?:\d\d?[A-Za-z_.-]{3,})?(?![^\s=:])")
LIST_SYNTAX = compile_lazily(r"""^\[['"]|['"], ['"]|['"]\]$""")


class Task(NamedTuple):
    """The arguments of a task in a text, each with the position of its value."""

    text: str
    arguments: Mapping[str, Span]

    def select(self, *names: str) -> list[Span]:
        """Return the positions of those of the named arguments that have a value."""
        spans = (self.arguments[name] for name in names if name in self.arguments)
        return [span for span in spans if not NO_VALUE.fullmatch(self.text, *span)]

    def read(self, *names: str) -> str:
        """Return the first value that one of the named arguments has."""
        return next((self.text[begin:end] for begin, end in self.select(*names)), "")


@lru_cache(256)
def parse_task(text: str) -> Task | None:
    """Return the task whose arguments a text has, if any."""
    if "Invoked with " in text and (invoked := INVOKED.search(text)):
        return _parse_logged(text, invoked)
    searchable = text.encode("ascii", "replace").decode()  # the automaton refuses the stand-ins for invalid bytes
    if not _build_finder().find_all(searchable):
        return None
    arguments: dict[str, Span] = {}
    for found in QUOTED_ARGUMENT.finditer(text):
        arguments.setdefault(found[1], found.span(found.lastindex or 0))
    task = Task(text, arguments)
    return task if task.read(*FILES).startswith(("/", "~")) or task.select(*SETTING_VALUES) else None


@cache
def _build_finder() -> automata.TextFinder:
    return automata.TextFinder(MARKS)


def _parse_logged(text: str, invoked: re.Match[str]) -> Task:
    from pcmklog.state.host.changes.ansible import locate_arguments

    offset, module = invoked.end(), (invoked[1] or "").removesuffix(".py").rpartition(".")[2]
    if not module:  # a report may quote the message without its tag
        module = next((known for name, known in MODULES_BY_ARGUMENT.items() if f" {name}=" in text), "")
    arguments = locate_arguments(text[offset:].rstrip(), module)
    return Task(text, {name: (offset + begin, offset + end) for name, (begin, end) in arguments.items()})


def is_task_syntax(task: Task, span: Span) -> bool:
    """Return whether a supposed secret is really the next argument, or Ansible's placeholder for a value."""
    from pcmklog.state.host.changes.ansible import list_argument_names

    for name, (begin, end) in task.arguments.items():
        has_no_value = NO_VALUE.fullmatch(task.text, begin, end) is not None
        name_begins = task.text.rfind(f"{name}=", 0, begin)
        if name_begins <= span[0] < begin - 1:
            return has_no_value or name in list_argument_names()
        if span[0] == begin and has_no_value and begin < end:
            return True
    return False


def list_inner_texts(task: Task) -> Iterator[Span]:
    """Yield the commands of a task, and the lines that it writes or looks for, each of which is a text of its own."""
    yield from task.select(*COMMANDS)
    for span in task.select(*TEXTS, *SELECTORS, *SETTING_VALUES):
        yield from locate_lines(task.text, span)


def find_named_secrets(task: Task) -> Iterator[Span]:
    """Yield the values that the name of their argument, or of the setting that they are for, marks as secret."""
    named = [(name, span) for name in task.arguments if name not in NO_SECRETS for span in task.select(name)]
    setting = task.read(*SETTING_NAMES).rpartition("/")[2]
    named += ((setting, span) for span in task.select(*SETTING_VALUES))
    for name, (begin, end) in named:
        if not may_name_secret(name):
            continue
        value = task.text[begin:end]
        start = locate_secret(name, value)
        is_whole_value = find_secrets(name, value) == ((start, len(value)),)
        if is_whole_value and (rate_name(name) is Rating.SECRET or not value.startswith(("[", "{"))):
            yield begin + start, end


def find_hidden_values(task: Task, is_public: IsPublic) -> Iterator[Span]:
    """Yield what is not shown of the texts that a task writes into a file or replaces."""
    path, selector = task.read(*FILES), task.read(*SELECTORS)
    written = [WrittenText(span, selector) for span in task.select(*TEXTS)]
    text = task.text
    if option := task.read("option"):
        for begin, end in task.select(*SETTING_VALUES):
            text = text[:begin] + LIST_SYNTAX.sub(_blank, text[begin:end]) + text[end:]
            written.append(WrittenText((begin, end), setting=option, section=task.read("section")))
    elif task.select(*SELECTORS):  # `value` is another name for `line`
        written += (WrittenText(span, selector) for span in task.select("value"))
    yield from find_hidden_in_edit(text, FileEdit(written, [path]), is_public)
    for span in task.select(*SELECTORS):
        yield from _find_hidden_in_selector(task, span, is_public)


def _find_hidden_in_selector(task: Task, span: Span, is_public: IsPublic) -> Iterator[Span]:
    """Yield the values in an expression that selects a line.  The name of the selected setting stays."""
    path, selector, written = task.read(*FILES), task.text[slice(*span)], task.read(*TEXTS)
    if selector in ("EOF", "BOF"):
        return
    words = REGEX_SYNTAX.sub(_blank, selector)
    name = SETTING_NAME.match(words, len(words) - len(words.lstrip(" ;")))
    if name and _is_selected_setting(name[0], selector, written, path):
        text, value = words, WrittenText((name.end(), len(words)), setting=name[0])
    else:
        text, value = selector, WrittenText((0, len(selector)), written)
    spans = find_hidden_in_edit(text, FileEdit([value], [path]), is_public)
    yield from ((span[0] + begin, span[0] + end) for begin, end in spans)


def _is_selected_setting(word: str, selector: str, written: str, path: str) -> bool:
    """Return whether the first word of a selector is the name of a setting, and not an old value."""
    if re.match(rf"[#;\s]*{re.escape(word)}[\s=:]", written) or re.fullmatch(r"[a-z]+(?:_[a-z]+)+", word):
        return True
    is_whole_line = selector.endswith(f"{word}$") or classify_files([path]) == "secret"
    return selector.lstrip("(?mi)").startswith("^") and (not is_whole_line or f"{word}=" in selector)


def _blank(found: re.Match[str]) -> str:
    return " " * len(found[0])
