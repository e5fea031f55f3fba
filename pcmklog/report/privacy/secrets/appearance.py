"""Judge by its appearance whether a word of a command or a user name is a password."""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.peers.plain_values import is_plain_value

MIN_CHARS, MAX_CHARS = 8, 200
MIN_EXPECTED_CHARS = 6  # of a password in a place where one is expected
SIGNS = "!#$%^&*+?@~"
KINDS = (str.islower, str.isupper, str.isdigit, SIGNS.__contains__)
HINT = compile_lazily(rf"[A-Z{SIGNS}]|[a-z\d]{{20}}")
"""Part of each word that looks like a password."""
NO_PASSWORD = compile_lazily(
    r"^[-+%^*~./]|:/|^\w+/.+@[\w.-]+$|\*$|^[a-z][\w.-]{2,}@(?:[a-z][a-z\d.-]*|\d\d?)$"
    r"|^[a-z][\w.-]*@[A-Z-]+(?:\.[A-Z-]+)+$"
    r"|^v?\d+\.\d|^0x"
)
"""An option, an absolute path, a logon (see `logons.py`), a pattern, a user at a host, a version or a number."""
JOINER = compile_lazily(r"[/:,\\|`<>]")
"""Joins the parts of a relative path or of a list."""
EMPHATIC_SIGN = compile_lazily(r"[!#^&?]|\$(?![A-Za-z_{(])")
"""A symbol that people add to satisfy a password policy, and that paths and lists hardly have."""
BRACKET = compile_lazily(r"[\[\]{}()]")
BRACKETED_SYNTAX = compile_lazily(r"[$%@][({]|\[\^?\w-\w|\{\w*(?:,|\.\.)|\{\{|\(\)|^[\[{(]|^[a-z_.]+\(.*\)$")
"""A substitution, a range in a pattern, a brace expansion, a template, a call or a list."""
FILE_NAME = compile_lazily(r"(?!.@)[^!#^&]*\.[a-z][a-z\d_]{0,7}")
"""The name of a file, a unit or a domain.  With one of these symbols, as in `P@ss.w0rd`, a word is not such a name."""
EXPANSION = compile_lazily(r"^\$|\$[A-Z_]{3}")
"""A variable, in a word that a shell has yet to expand."""
WITHOUT_MIX = compile_lazily(
    r"[A-Z][a-z]+[_.-]\d{4}\W?|[A-Z][a-z]{3,}[_.-][1-9]\d\d?\W?|(?=.*[g-z])(?=(?:\d*+[a-z]++\d){4})[a-z\d]{20,}"
)
"""A word with a year or with another number that is not a serial number, and a generated token in lower case."""
PLACE_OR_OPTION = compile_lazily(r"-.*|[.~]{0,2}/[\w.@:/-]*|\w+://.*|\$\{?\w+\}?|(?:[a-z\d_@-]+\.)+[a-z]{2,8}(?::\d+)?")
"""An option, a path, a URL, a variable, or the name of a file, a host or a mailbox."""
NAME = compile_lazily(r"(?:[a-z]{3,20}@)?[A-Za-z\d][\w.-]{0,80}")
UNLIKE_NAME = compile_lazily(
    r"(?i)(?:[a-z]++\d++){3}|passw|pa55|s3cr|^(?:spring|summer|autumn|winter|welcome|secret|changeme)[_.-]?\d"
)
"""A generated string, or one of the most common passwords."""
ACCOUNT = compile_lazily(r"[\w.\\-]+(?:@[\w.-]+\.\w+|@[a-z]{3,}|\$)?")
"""A user name, with its domain or with the mark of a machine account."""


def looks_like_password(word: str, *, is_expanded: bool = False) -> bool:
    """Return whether a word is long, and mixes three kinds of characters without a separator between them.

    If a shell has already expanded the word, a `$` in it does not begin a variable.

    >>> [*map(looks_like_password, ("Autumn2031", "p@ssw0rd", "Meadow(27)x", "rsc_SAP_HA1", "Report2031.pdf"))]
    [True, True, True, False, False]
    """
    if not MIN_CHARS <= len(word) <= MAX_CHARS or not HINT.search(word):
        return False
    if NO_PASSWORD.search(word) or FILE_NAME.fullmatch(word) or (not is_expanded and EXPANSION.search(word)):
        return False
    if JOINER.search(word):
        return _has_both_cases_and_digit(word) and EMPHATIC_SIGN.search(word) is not None
    if BRACKET.search(word):
        return _has_both_cases_and_digit(word) and not BRACKETED_SYNTAX.search(word)
    is_mixed = any(sum(any(map(is_kind, part)) for is_kind in KINDS) > 2 for part in re.split("[_.-]", word))
    return bool(is_mixed or WITHOUT_MIX.fullmatch(word)) and not is_plain_value(word)


def may_be_password(word: str) -> bool:
    """Return whether a word can be a password at all, in a place where one is expected.

    >>> [*map(may_be_password, ("greenheron", "Sea/Gull.12", "/etc/shop/users", "chat.example", "disabled"))]
    [True, True, False, False, False]
    """
    is_long_enough = MIN_EXPECTED_CHARS <= len(word) <= MAX_CHARS
    return is_long_enough and not PLACE_OR_OPTION.fullmatch(word) and not is_plain_value(word)


def is_more_than_words(word: str) -> bool:
    """Return whether a word has a digit or a symbol that does not merely join words."""
    return not re.sub(r"[_.-]", "", word).isalpha()


def looks_like_name(word: str) -> bool:
    """Return whether a word is plausible in a place where a name is expected.

    >>> [*map(looks_like_name, ("QMOrders01", "rabbit@MQnode02", "P@ssw0rd", "x7K2m9Q4"))]
    [True, True, False, False]
    """
    return NAME.fullmatch(word) is not None and not UNLIKE_NAME.search(word)


def is_unlike_account(word: str) -> bool:
    """Return whether a word has symbols that passwords have and user names do not."""
    return may_be_password(word) and not ACCOUNT.fullmatch(word) and any(map(str.isalnum, word))


def is_unlike_unix_account(word: str) -> bool:
    """The same for the accounts of the operating system, which hardly mix both cases with digits."""
    return is_unlike_account(word) or (may_be_password(word) and _has_both_cases_and_digit(word))


def _has_both_cases_and_digit(word: str) -> bool:
    return all(any(map(is_kind, word)) for is_kind in (str.islower, str.isupper, str.isdigit))
