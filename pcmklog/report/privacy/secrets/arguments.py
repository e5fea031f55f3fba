"""Find the passwords among the arguments of commands, where no option or name says that they are passwords."""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import lru_cache
from itertools import pairwise

from pcmklog.bundle.files import SHELL_HISTORY
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.privacy.secrets import appearance, argument_roles
from pcmklog.report.privacy.secrets.argument_roles import Argument, Role, list_arguments
from pcmklog.report.privacy.secrets.known_values import ValueInContext
from pcmklog.report.privacy.secrets.named_arguments import is_mixed_value, is_password_name
from pcmklog.state.host.commands.options import split_logged, split_script
from pcmklog.store import Store, once

MAX_COMMAND_CHARS = 4000
MAX_DEPTH = 3  # of commands within quotes
LABEL = compile_lazily(r"^(?:[\w.-]+=(?=[^=]))*(?:[\w.@-]+:(?=[^:]+$))?")
"""An option, a variable or a user before the value."""
SHELL_SIGN = compile_lazily(r"[$&;#()<>|]")
SHELL = compile_lazily(r"(?<![^\s/])(?:(?:ba|da|[ckz]|tc)?sh|su|runuser|ssh|watch)\s")
"""A program that passes its arguments to a shell."""
SQL_ACCOUNT = compile_lazily(r"""(?i)\b(user|exists|for|to|from) \\?['"`][\w.-]+\\?['"`]@\\?['"`][\w.%-]+\\?['"`]""")
SAMBA_USER = compile_lazily(r"""(?<= -U )(["']?)[\w.-]+%""")
COMMENT = compile_lazily(r"(?<!\S)#+")
FOLDER = compile_lazily(r"/([\w.-]+)")
NAMES = """
select value as name from setting union select path from setting where file = 'hosts'
union select host from node_alias union select host from foreign_host union select name from node
union select resource from service union select parent from service union select device from fencing
union select name from snapshot_fact where subject in ('node', 'resource')
union select unnest(string_split(path, '/')) from source
"""


@lru_cache(4096)  # cron runs the same commands again and again
def guess_passwords(command: str) -> frozenset[str]:
    """Return the words of a command that are passwords by their position or appearance, unless its paths have them."""
    command = command[:MAX_COMMAND_CHARS].replace("#040", " ")
    if not (appearance.HINT.search(command) or argument_roles.HINT.search(command)):
        return frozenset()
    without_users = SAMBA_USER.sub(r"\1", SQL_ACCOUNT.sub(r"\1", command))
    arguments = [*_split_arguments(COMMENT.sub(";", without_users), 0)]
    found = {*_select_passwords(arguments, command)}
    words = (argument.word for argument in arguments)
    found.update(word for name, word in pairwise(words) if _is_named_value(name, word, command))
    found.difference_update(FOLDER.findall(command))
    return frozenset(found.union(*(_find_spellings(value, command) for value in found)))


@lru_cache(4096)
def guess_in_sudo_command(command: str) -> frozenset[str]:
    """The same for a command that sudo logged, in which `$`, `&`, `;`, `#` and brackets are ordinary characters.

    >>> sorted(guess_in_sudo_command("/opt/enrol $ecret123A k9&Tr0ub"))
    ['$ecret123A', 'k9&Tr0ub']
    """
    guesses = guess_passwords(command)
    if not SHELL_SIGN.search(command) or SHELL.search(command):
        return guesses
    words = [word.rstrip(";") for word in split_logged(command[:MAX_COMMAND_CHARS])]  # SQL ends with a semicolon
    arguments = (argument for argument in list_arguments(words, writes=False) if " " not in argument.word)
    return guesses.union(_select_passwords(arguments, command, is_expanded=True))


def read_histories(store: Store) -> Iterator[Sequence[str]]:
    """Yield the lines of each history file of a shell."""
    for source in store.sources:
        if "hist" in source.path and source.role == "text" and SHELL_HISTORY.search(source.path):
            yield store.raw_lines(source.id, 1, source.lines)


def guess_in_histories(store: Store) -> set[str]:
    """Return the words in the history files of shells that are passwords, and are in none of their paths."""
    commands = {command for lines in read_histories(store) for command in lines}
    found = {word for command in commands for word in guess_passwords(command)}
    return found.difference(FOLDER.findall("\n".join(commands)))


def guess_in_process(line: str) -> frozenset[str]:
    """Return the words in a line of a process list that look like passwords; its first column is no program."""
    return frozenset(map(_strip_context, guess_passwords(f": {line}")))


def drop_names(store: Store, guesses: Collection[str]) -> set[str]:
    """Return the guesses that the bundle does not have as a host, a resource, a file or the value of a setting."""
    return {word for word in guesses if _strip_context(word).rpartition("@")[2].lower() not in _list_names(store)}


def _strip_context(guess: str) -> str:
    return guess[guess.context_length :] if isinstance(guess, ValueInContext) else guess


@once
def _list_names(store: Store) -> frozenset[str]:
    names = (row.name.lower() for row in store.rows(NAMES) if row.name)
    parts = (part for name in names for part in (name, *re.split(r"[\s/.,;:=]", name), *re.split(r"[\W_]", name)))
    return frozenset(part for part in parts if part[:1].isalpha())


def _is_named_value(name: str, word: str, command: str) -> bool:
    """Return whether a word of letters and digits stands right behind an argument that names a password."""
    if not (is_password_name(name) and is_mixed_value(word)):
        return False
    return re.search(rf"""\s["']?{re.escape(name)}["']?\s+["']?{re.escape(word)}""", command) is not None


def _find_spellings(value: str, command: str) -> list[str]:
    """Return a value with the quotes and backslashes that were typed within it."""
    return [] if value in command else re.findall(r"""[\\'"]{0,3}""".join(map(re.escape, value)), command)


def _split_arguments(script: str, depth: int) -> Iterator[Argument]:
    """Yield the arguments of the commands in a line for a shell, and in the scripts that these quote."""
    for words, outputs in split_script(script):
        for argument in list_arguments(words, writes=bool(outputs)):
            is_script = " " in argument.word and argument.role not in (Role.PASSWORD, Role.LIKELY_PASSWORD)
            if not is_script:
                yield argument
            elif depth < MAX_DEPTH:
                yield from _split_arguments(argument.word, depth + 1)


def _select_passwords(arguments: Iterable[Argument], command: str, *, is_expanded: bool = False) -> Iterator[str]:
    for word, role in arguments:
        value = LABEL.sub("", word)
        if role is Role.NAME and appearance.looks_like_name(word.rpartition("=")[2]):
            continue
        if _is_password_by_position(value, role):
            yield value
            # A weak password is not hidden wherever it occurs, but it must be hidden in this command.
            contexts = re.findall(rf"""(\S{{1,20}}[\s:]["']?){re.escape(value)}""", command)
            yield from (ValueInContext(context, value) for context in contexts)
        elif appearance.looks_like_password(value, is_expanded=is_expanded):
            yield value


def _is_password_by_position(word: str, role: Role) -> bool:
    if role is Role.LIKELY_PASSWORD:
        return appearance.may_be_password(word) and appearance.is_more_than_words(word)
    return role is Role.PASSWORD and appearance.may_be_password(word)
