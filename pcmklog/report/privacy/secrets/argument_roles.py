"""Decide from its position in a command whether an argument is a name, a password, or unknown.

podman stop WebShop24                   a name, because the program is known to take names
/opt/site/appctl stop Billing2go        a name, because it is the object of a verb
samba-tool user create bob Otter_52     a name and a password, because the subcommand creates a user
/opt/site/join.sh Autumn2031            unknown, so only its appearance can decide

An operand is an argument that is neither an option nor an option's value.  A program `is_known` if `arguments.toml`
lists it in `takes_objects`, which means that its operands are normally the names of databases, volumes and the like.
"""

import fnmatch
import re
from collections.abc import Iterator, Sequence
from enum import Enum, auto
from functools import cache, lru_cache
from itertools import pairwise
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import NAME_WORD, announces_name, leaves_value_open, mentions_secret

VARIABLE = compile_lazily(r"\w+=")
ASSIGNMENT = compile_lazily(r"(?s)(-{0,2}[A-Za-z][\w.-]*)=(.*)")
LONG_OPTION = compile_lazily(r"--?[a-z][A-Za-z-]{1,40}")
NAME_OPTIONS = ("-u", "-U", "-h", "-H", "--recipient")
PASSWORD_OPTIONS = ("-p", "-P", "-w", "-W")
LOGIN_OPTIONS = ("-login", "-auth", "--auth", "--authenticate")
SUBCOMMAND = compile_lazily(r"[A-Za-z][A-Za-z_-]*")
PLAIN_USER = compile_lazily(r"[a-z][a-z_.-]*\d{0,2}|[A-Z][A-Z_]*\d{0,2}")
CACHED_WORDS = 4096
MAX_SUBCOMMANDS = 4  # as in `mc admin user add`, with one to spare
ABOUT_PASSWORDS = compile_lazily(r"passw|passphrase|\b(?:ch|set|new|reset)?(?:pass|pwd?)\b")
ABOUT_SECRETS = compile_lazily(r"secret|credential|wallet|keystore|crypt|\b(?:creds|login|logon|token|unlock|unseal)\b")
"""Counts only in the name of a program.  As a subcommand, such a word is usually followed by a name."""
ABOUT_NEW_USERS = compile_lazily(
    r"\b(?:add|create|new|make|mk|alter|authenticate) ?(?:\w+ )?(?:user|account|admin)\b"
    r"|\b(?:user|account) ?(?:add|create)\b|(?<!sr )\bregister\b"
)
UNLIKE_INFRASTRUCTURE = compile_lazily(r"(?i)pass|pw|secret|key|admin|root|user|\d{3}|[^\w.-]")
"""People put such words, a year or a symbol into a password.  Their machines have short serial numbers."""
HINT = compile_lazily(
    r"(?i)pass|pw|secret|key|token|cred|log[io]n|unlock|unseal|wallet|crypt|auth|user|account|admin|register"
)
"""Part of each command that concerns passwords or new users, or that has an argument which names a password."""


class Role(Enum):
    """What an argument is, as far as its position shows."""

    NAME = auto()
    UNKNOWN = auto()
    LIKELY_PASSWORD = auto()  # the command takes a password, and this argument may be it
    PASSWORD = auto()


class Argument(NamedTuple):
    """A word of a command, which may be a quoted script, with its role."""

    word: str
    role: Role


class Subject(NamedTuple):
    """The part of a command that concerns passwords or new users, such as `user create` in `samba-tool user create`.

    The operands follow from the position `first_operand`.  If the command `begins_with_user`, the first is a user name.
    """

    first_operand: int
    is_about_passwords: bool
    begins_with_user: bool


def list_arguments(words: Sequence[str], *, writes: bool) -> Iterator[Argument]:
    """Yield the words of one command that may be passwords or names, with their roles.

    `writes` means that the output is redirected.  The text that `echo` writes to a file is left to the rules for edits.
    """
    start = _find_program(words)
    yield from (Argument(word, Role.UNKNOWN) for word in words[:start] if VARIABLE.match(word) or " " in word)
    if start == len(words):
        return
    program = words[start].rpartition("/")[2]
    if program in list_words("takes_names") or (writes and program in ("echo", "printf")):
        return
    command = [program, *words[start + 1 :]]
    is_known = _takes_objects(command)
    roles = [*_list_roles(command, is_known=is_known)]
    if subject := _find_subject(command, is_known=is_known):
        _mark_passwords(command, roles, subject)
    for position, before in enumerate(command[:-1], start=1):
        if before in LOGIN_OPTIONS:
            _mark_login(command, roles, position)
        elif position > 1 and before in ("pass", "pw", "pwd"):  # the patterns know the longer words for a password
            roles[position] = Role.LIKELY_PASSWORD
    yield from map(Argument, words[start:], roles, strict=True)


@cache
def list_words(key: str) -> frozenset[str]:
    """Return one list of the table `arguments.toml`."""
    return frozenset(_load_table()[key].split())


@cache
def _load_table() -> Any:
    return packaged.table("pcmklog.report.privacy.secrets", "arguments.toml")


def _find_program(words: Sequence[str]) -> int:
    """Return the position of the program, behind variables and behind wrappers such as `sudo` with their options."""
    wrappers, with_operand = _load_table()["wrappers"], _load_table()["wrappers_with_operand"]
    options: list[str] | None = None  # the last wrapper's options that take a value, such as `-u` for `sudo`
    awaits_value = awaits_operand = False
    for position, word in enumerate(words):
        program = word.rpartition("/")[2]
        if awaits_value or VARIABLE.match(word) or " " in word:
            awaits_value = False
        elif options is not None and word.startswith("-"):
            awaits_value = word in options
        elif awaits_operand:
            awaits_operand = False
        elif program in wrappers or program in with_operand:
            options = (wrappers | with_operand)[program].split()
            awaits_operand = program in with_operand
        else:
            return position
    return len(words)


def _takes_objects(command: Sequence[str]) -> bool:
    if not _compile_known_programs().fullmatch(command[0]):
        return False
    return list_words("starts_programs").isdisjoint(command)


@cache
def _compile_known_programs() -> re.Pattern[str]:
    return re.compile("|".join(map(fnmatch.translate, sorted(list_words("takes_objects")))))


def _list_roles(command: Sequence[str], *, is_known: bool) -> Iterator[Role]:
    """Yield NAME or UNKNOWN for each word of a command.

    `awaits_object` is true after a word such as `stop`, which is followed by the name of the object that it acts on.
    """
    yield Role.UNKNOWN
    awaits_object = _announces_object(command[0].partition(".")[0])
    for before, word in pairwise(command):
        assignment = ASSIGNMENT.fullmatch(word)
        if assignment:
            is_name = _is_assigned_name(assignment[1], is_known=is_known)
        elif before.startswith("-") and "=" not in before:
            is_name = _is_announced_name(before, is_expected=is_known or awaits_object)
        else:
            follows_secret_name = before != command[0] and mentions_secret(before)
            is_name = (is_known or awaits_object) and not follows_secret_name
        if is_name or (_is_infrastructure_name(word) and not _is_password_option(before)):
            yield Role.NAME
        else:
            yield Role.UNKNOWN
        is_operand = not (assignment or word.startswith("-") or word.isdecimal())
        if is_operand:
            is_option_value = before.startswith("-") and _is_announced_name(before, is_expected=False)
            awaits_object = not is_option_value and bool(SUBCOMMAND.fullmatch(word)) and _announces_object(word)


@lru_cache(CACHED_WORDS)
def _is_infrastructure_name(word: str) -> bool:
    """Return whether a word is built like the names that sites give to their hosts, volumes and resources.

    >>> [*map(_is_infrastructure_name, ("OraGrp01", "NodeB2prd", "DbAdmin01", "Cluster01", "MyHost2031"))]
    [True, True, False, False, False]
    """
    parts = _split_name(word)
    has_noun = any(part in list_words("nouns") or part in list_words("name_parts") for part in parts)
    return len(parts) > 1 and has_noun and not UNLIKE_INFRASTRUCTURE.search(word)


@lru_cache(CACHED_WORDS)
def _announces_object(word: str) -> bool:
    """Return whether the name of a program or a subcommand, such as `stop_instance`, is followed by an object."""
    parts = _split_name(word)
    if len(parts) == 1:
        return parts[0] in list_words("verbs") or parts[0] in list_words("nouns")
    may_be_user = word.isupper() or parts[-1:] in (["user"], ["admin"])  # as `CHECK_USER` and `failover_user` are
    return not may_be_user and not list_words("verbs").isdisjoint(parts)


@lru_cache(CACHED_WORDS)
def _is_assigned_name(name: str, *, is_known: bool) -> bool:
    """Return whether the value in `--option=value` or `name=value` is a name."""
    if mentions_secret(name):
        return False
    is_open = leaves_value_open(name)
    return _names_object(name) or (not is_open and (is_known or name.startswith("-")))


@lru_cache(CACHED_WORDS)
def _is_announced_name(option: str, *, is_expected: bool) -> bool:
    """Return whether the word behind an option is a name.  If the option takes no value, that word is an operand."""
    if option in PASSWORD_OPTIONS or mentions_secret(option):
        return False
    if option in NAME_OPTIONS:
        return True
    if not LONG_OPTION.fullmatch(option):
        return is_expected
    return _names_object(option) or (is_expected and not leaves_value_open(option))


def _names_object(option: str) -> bool:
    return announces_name(option) or not list_words("nouns").isdisjoint(_split_name(option)[-1:])


def _split_name(name: str) -> list[str]:
    return [part.lower() for part in NAME_WORD.findall(name)]


def _find_subject(command: Sequence[str], *, is_known: bool) -> Subject | None:
    """Return how the name or the subcommands of a command concern passwords or new users, or None if they do not."""
    subject = None
    phrase = ""
    for position in [0, *_list_subcommands(command)]:
        word = " ".join(_split_name(command[position]))
        phrase, earlier_phrase = f"{phrase} {word}", phrase
        may_be_option_value = position > 0 and command[position - 1].startswith("-")
        if ABOUT_PASSWORDS.search(word) and not may_be_option_value:
            subject = Subject(position + 1, is_about_passwords=True, begins_with_user=is_known)
        elif ABOUT_NEW_USERS.search(phrase) and not ABOUT_NEW_USERS.search(earlier_phrase):
            subject = Subject(position + 1, is_about_passwords=False, begins_with_user=True)
        elif position == 0 and ABOUT_SECRETS.search(word) and not is_known:
            subject = Subject(1, is_about_passwords=False, begins_with_user=False)
    return subject


def _list_subcommands(command: Sequence[str]) -> Iterator[int]:
    """Yield the positions of the first words that may be subcommands; the value of an option does not use up one."""
    count = 0
    for position, (before, word) in enumerate(pairwise(command), start=1):
        if count < MAX_SUBCOMMANDS and SUBCOMMAND.fullmatch(word):
            count += not before.startswith("-")
            yield position


def _mark_passwords(command: Sequence[str], roles: list[Role], subject: Subject) -> None:
    """Change the roles of the arguments that can be passwords, in a command that concerns passwords or new users."""
    operands = [*_list_operands(command, subject.first_operand)]
    for position in operands:
        roles[position] = Role.LIKELY_PASSWORD
    if not operands:
        return
    first = command[operands[0]]
    is_login = ":" in first  # as in `etcdctl user add NAME:PASSWORD`
    if not is_login and not _is_password_option(command[operands[0] - 1]):
        if subject.begins_with_user:
            roles[operands[0]] = Role.NAME
        elif len(operands) > 1 and PLAIN_USER.fullmatch(first):  # any other word may be the old password
            roles[operands[0]] = Role.UNKNOWN
    # In `setpasswd bob Otter_52`, the last operand is the password, unless an option such as `-p` provides that.
    if subject.is_about_passwords and len(operands) > 1 and not any(map(_is_password_option, command)):
        roles[operands[-1]] = Role.PASSWORD


def _mark_login(command: Sequence[str], roles: list[Role], user: int) -> None:
    """Mark the password behind an option that takes `USER:PASSWORD`, or a user and then a password."""
    position = user if ":" in command[user] else user + 1
    if position < len(command) and roles[position] is not Role.NAME:
        roles[position] = Role.LIKELY_PASSWORD


def _is_password_option(word: str) -> bool:
    return word in PASSWORD_OPTIONS or (word.startswith("-") and mentions_secret(word.partition("=")[0]))


def _list_operands(command: Sequence[str], start: int) -> Iterator[int]:
    """Yield the positions of the words that are neither options, assignments, paths nor announced names."""
    for position in range(start, len(command)):
        before, word = command[position - 1], command[position]
        is_announced = before.startswith("-") and "=" not in before and _is_announced_name(before, is_expected=False)
        is_other = word.startswith(("-", "/")) or word.lower() in list_words("nouns") or ASSIGNMENT.fullmatch(word)
        if not (is_announced or is_other):
            yield position
