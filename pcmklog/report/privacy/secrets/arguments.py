"""Find the arguments of commands that look like passwords, where no option or name says that they are."""

import re
from collections.abc import Collection, Iterator, Sequence
from functools import cache, lru_cache
from itertools import pairwise

from pcmklog.bundle.files import SHELL_HISTORY
from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import announces_name, mentions_secret
from pcmklog.report.privacy.secrets.named_arguments import is_mixed_value, is_password_name
from pcmklog.state.host.commands.splitting import split_logged, split_script
from pcmklog.state.host.peers.plain_values import is_plain_value
from pcmklog.store import Store, once

MAX_COMMAND_CHARS = 4000
MAX_DEPTH = 3  # of commands within quotes
MIN_CHARS, MAX_CHARS = 8, 200
SIGNS = "!#$%^&*+?@~"
KINDS = (str.islower, str.isupper, str.isdigit, SIGNS.__contains__)
HINT = compile_lazily(rf"[A-Z{SIGNS}]|[a-z\d]{{20}}")
"""Part of each word that looks like a password."""
NAME_HINT = compile_lazily("pass|pw|secret|key|token")
VARIABLE = compile_lazily(r"\w+=")
LABEL = compile_lazily(r"^(?:[\w.-]+=(?=[^=]))*(?:[\w.@-]+:(?=[^:]+$))?")
"""An option, a variable or a user before the value."""
NO_PASSWORD = compile_lazily(
    r"^[-+%^*~.]|[/:,\\|`\[\]{}()<>]|\*$|^[a-z][\w.-]{2,}@(?:[a-z][a-z\d.-]*|\d\d?)$"
    r"|^[a-z][\w.-]*@[A-Z-]+(?:\.[A-Z-]+)+$"
    r"|^v?\d+\.\d|^0x"
)
"""An option, a path, a list, a pattern, a user at a host, a version or a number."""
FILE_NAME = compile_lazily(r"(?!.@)[^!#^&]*\.[a-z][a-z\d_]{0,7}")
"""The name of a file, a unit or a domain.  With one of these symbols, as in `P@ss.w0rd`, a word is not such a name."""
EXPANSION = compile_lazily(r"^\$|\$[A-Z_]{3}")
"""A variable, in a word that a shell has yet to expand."""
SHELL_SIGN = compile_lazily(r"[$&;#]")
SHELL = compile_lazily(r"(?<![^\s/])(?:(?:ba|da|[ckz]|tc)?sh|su|runuser|ssh|watch)\s")
"""A program that passes its arguments to a shell."""
WITHOUT_MIX = compile_lazily(r"[A-Z][a-z]+[_.-]\d{4}\W?|(?=.*[g-z])(?=(?:\d*+[a-z]++\d){4})[a-z\d]{20,}")
"""A word with a year, and a generated token in lower case."""
OBJECT_NAME = compile_lazily(r"(?:[A-Za-z]{2,30}+\d{0,4}+[_-]?){1,3}\d{0,8}")
"""Words and numbers, as in the name of a database or a volume."""
LONG_OPTION = compile_lazily(r"--?[a-z][a-z-]{2,40}")
NAME_OPTIONS = ("-u", "-U", "-h", "-H", "--recipient")
PASSWORD_OPTIONS = ("-p", "-P", "-w", "-W")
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


def looks_like_password(word: str, *, is_expanded: bool = False) -> bool:
    """Return whether a word is long, and mixes three kinds of characters without a separator between them.

    If a shell has already expanded the word, a `$` in it does not begin a variable.

    >>> [*map(looks_like_password, ("Autumn2031", "p@ssw0rd", "Autumn-2031", "rsc_SAP_HA1", "Report2031.pdf"))]
    [True, True, True, False, False]
    """
    if not MIN_CHARS <= len(word) <= MAX_CHARS or not HINT.search(word):
        return False
    if NO_PASSWORD.search(word) or FILE_NAME.fullmatch(word) or (not is_expanded and EXPANSION.search(word)):
        return False
    is_mixed = any(sum(any(map(is_kind, part)) for is_kind in KINDS) > 2 for part in re.split("[_.-]", word))
    return bool(is_mixed or WITHOUT_MIX.fullmatch(word)) and not is_plain_value(word)


@lru_cache(4096)  # cron runs the same commands again and again
def guess_passwords(command: str) -> frozenset[str]:
    """Return the words of a command that look like passwords or follow the name of one, unless its paths have them."""
    command = command[:MAX_COMMAND_CHARS].replace("#040", " ")
    if not (HINT.search(command) or NAME_HINT.search(command)):
        return frozenset()
    without_users = SAMBA_USER.sub(r"\1", SQL_ACCOUNT.sub(r"\1", command))
    words = [*_list_arguments(COMMENT.sub(";", without_users), 0)]
    found = {*filter(looks_like_password, (LABEL.sub("", word) for word in words))}
    found.update(word for name, word in pairwise(words) if _is_named_value(name, word, command))
    found.difference_update(FOLDER.findall(command))
    return frozenset(found.union(*(_find_spellings(value, command) for value in found)))


@lru_cache(4096)
def guess_in_sudo_command(command: str) -> frozenset[str]:
    """The same for a command that sudo logged, in which `$`, `&`, `;` and `#` are ordinary characters.

    >>> sorted(guess_in_sudo_command("/opt/enrol $ecret123A k9&Tr0ub"))
    ['$ecret123A', 'k9&Tr0ub']
    """
    guesses = guess_passwords(command)
    if not SHELL_SIGN.search(command) or SHELL.search(command):
        return guesses
    arguments = _select_arguments(split_logged(command[:MAX_COMMAND_CHARS]), writes=False)
    words = (LABEL.sub("", word.rstrip(";")) for word in arguments if " " not in word)  # SQL ends with a semicolon
    return guesses.union(
        word for word in words if SHELL_SIGN.search(word) and looks_like_password(word, is_expanded=True)
    )


def read_histories(store: Store) -> Iterator[Sequence[str]]:
    """Yield the lines of each history file of a shell."""
    for source in store.sources:
        if "hist" in source.path and source.role == "text" and SHELL_HISTORY.search(source.path):
            yield store.raw_lines(source.id, 1, source.lines)


def guess_in_histories(store: Store) -> set[str]:
    """Return the words in the history files of shells that look like passwords, and are in none of their paths."""
    commands = {command for lines in read_histories(store) for command in lines}
    found = {word for command in commands for word in guess_passwords(command)}
    return found.difference(FOLDER.findall("\n".join(commands)))


def guess_in_process(line: str) -> frozenset[str]:
    """Return the words in a line of a process list that look like passwords; its first column is no program."""
    return guess_passwords(f": {line}")


def drop_names(store: Store, guesses: Collection[str]) -> set[str]:
    """Return the guesses that the bundle does not have as a host, a resource, a file or the value of a setting."""
    return {word for word in guesses if word.rpartition("@")[2].lower() not in _list_names(store)}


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


def _list_arguments(script: str, depth: int) -> Iterator[str]:
    for words, outputs in split_script(script):
        for word in _select_arguments(words, writes=bool(outputs)):
            if " " not in word:
                yield word
            elif depth < MAX_DEPTH:
                yield from _list_arguments(word, depth + 1)


def _select_arguments(words: list[str], *, writes: bool) -> Iterator[str]:
    """Yield the words of one command that may be passwords; what `echo` writes into a file is judged as an edit."""
    takes_names, wrappers = _list_programs("takes_names"), _load_wrappers()
    rest, wrapper = iter(words), ""
    for word in rest:
        program = word.rpartition("/")[2]
        if VARIABLE.match(word) or " " in word:
            yield word
        elif wrapper and word.startswith("-"):
            if word in wrappers[wrapper]:
                next(rest, None)
        elif wrapper == "ssh":  # the host
            wrapper = ""
        elif program in wrappers:
            wrapper = program
        elif program in takes_names or (writes and program in ("echo", "printf")):
            return
        else:
            yield from _drop_announced_names([word, *rest], takes_objects=program in _list_programs("takes_objects"))


def _drop_announced_names(words: list[str], *, takes_objects: bool) -> Iterator[str]:
    """Yield the words of a command without the names that an option announces, or that the program is known to take."""
    for before, word in pairwise(["", *words]):
        option, value = word.split("=", 1) if word.startswith("--") and "=" in word else (before, word)
        is_announced = option in NAME_OPTIONS or (LONG_OPTION.fullmatch(option) and announces_name(option))
        may_be_password = option in PASSWORD_OPTIONS or mentions_secret(option)
        if not OBJECT_NAME.fullmatch(value) or may_be_password or not (is_announced or takes_objects):
            yield word


@cache
def _list_programs(key: str) -> frozenset[str]:
    return frozenset(packaged.table("pcmklog.report.privacy.secrets", "arguments.toml")[key].split())


@cache
def _load_wrappers() -> dict[str, list[str]]:
    table = packaged.table("pcmklog.report.privacy.secrets", "arguments.toml")
    return {name: text.split() for name, text in table["wrappers"].items()}
