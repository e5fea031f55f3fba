"""The word behind an argument that names a password: `rsecssfx put DB_CONNECT/DEFAULT_DB_PASSWORD x`.

Messages name such variables too, so the word is hidden only where the line shows that it is a value.  The match is
uncertain: it does not make an ordinary word a secret in other lines.
"""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.privacy.secrets.argument_roles import list_words
from pcmklog.report.privacy.secrets.patterns import SecretPattern, is_prose_word, make_secret_pattern
from pcmklog.state.config.secret_values import looks_generated

TAKES_NAMES = sorted(list_words("takes_names"))
ENDING = (
    r"(?:password|passphrase|(?<=[_.-])(?:passwd|pass|pwd?|secret)|(?:secret|api|access)[_-]?key"
    r"|(?:auth|api|access)[_-]?token)"
)
ACTION = r"(?:change|reset|check|ask|get|clear|delete|verify|native|sha2|sha256)[_-]pass"
"""Subcommands that a user follows, and plugins of MySQL."""
ARGUMENT = rf"(?=\w)(?![\w./:-]{{0,80}}{ACTION})[\w./:-]{{0,80}}{ENDING}"
"""No option, variable or absolute path."""
BEFORE_VALUE = rf"""["']?{ARGUMENT}["']?[ \t]+(?![-<>|&;#(\[$])"""
SPELLED_KEYS = "unseal|licen[cs]e|recovery|encryption|api|access|secret|activation|registration|master"
STORES = r"(?<![\w-])(?:put|set|setenv|add|store|write)[ \t]+"
LOGGED = r"(?:COMMAND=|\) CMD \(|HISTORY: (?>(?:PID=\d+ UID=\d+ )?))"
NO_VALUE = compile_lazily(r"(?i)\d{1,3}|[.~]{0,2}/.*|[\w./-]+\.[a-z]{2,5}|[\w.-]+=.*|.*[:,]")
"""A count, a path, a file or domain, the next parameter, or a part of a sentence."""
MIXED = compile_lazily(r"(?=.*\d)(?=.*[A-Za-z])(?!v?\d+\.\d)\S{6,}")


def is_password_name(argument: str) -> bool:
    """Return whether an argument of a command names a password.

    >>> [*map(is_password_name, ("DB/ADMIN_PASSWORD", "smtp.pass", "/etc/passwd", "bypass"))]
    [True, True, False, False]
    """
    return re.fullmatch(ARGUMENT, argument, re.IGNORECASE) is not None


def is_mixed_value(word: str) -> bool:
    """Return whether a word has letters and digits, and is no option, version, path or file."""
    return not (word.startswith(("-", "$")) or _is_no_value(word)) and MIXED.fullmatch(word) is not None


def _is_no_value(word: str) -> bool:
    return is_prose_word(word) or NO_VALUE.fullmatch(word) is not None


def _match_value(head: str, *, needs_mix: bool = False) -> SecretPattern:
    exempt = (lambda word: not is_mixed_value(word)) if needs_mix else _is_no_value
    return make_secret_pattern("<name> <word>", head, exempt=exempt)._replace(is_certain=False)


def _match_generated(needs: str, head: str) -> SecretPattern:
    return make_secret_pattern(needs, head, exempt=lambda word: not looks_generated(word))


NAMED_ARGUMENTS = (
    (None, _match_generated("key cookie", rf"\b(?:(?:{SPELLED_KEYS}) key(?: \d)?|erlang cookie):? +")),
    (None, _match_generated("authorization", r"\bauthorization header:? +basic +")),
    (None, _match_value(rf"""{STORES}(?!["']?pass(?:word|phrase)\b){BEFORE_VALUE}""")),
    (
        rf"{LOGGED}(?!(?:sudo )?(?:\S*/)?(?:{'|'.join(TAKES_NAMES)})\s)\S[^|;\n]{{0,2000}}",
        _match_value(rf"(?<!HISTORY:)[ \t]{BEFORE_VALUE}"),
    ),
    (None, _match_value(rf"""[ \t](?=["']?(?-i:[A-Z][A-Z\d_./:-]{{0,99}})["' \t]){BEFORE_VALUE}""", needs_mix=True)),
    (None, _match_value(r"\b(?:with|using)(?: the)?(?: new| old| default)? pass(?:word|phrase) +", needs_mix=True)),
)
"""A generated word counts behind the name of a key, and any word behind a verb that stores or in a logged command.
A word of letters and digits also counts behind a name in capitals, and in a sentence about a login."""
