"""Judge by its appearance whether a word of a command or a user name is a password.

The test depends on the word's position.  `looks_like_password` is strict, because it judges arbitrary arguments.
`may_be_password` is lenient, because it judges a place where a password is expected.
"""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.peers.plain_values import is_plain_value

MIN_CHARS, MAX_CHARS = 8, 200
MIN_EXPECTED_CHARS = 6  # of a password in a place where one is expected
SIGNS = "!#$%^&*+?@~"
KINDS = (str.islower, str.isupper, str.isdigit, SIGNS.__contains__)
MIN_KINDS = 3
HINT = compile_lazily(rf"[A-Z{SIGNS}]|[a-z\d]{{20}}")
"""A quick first test: a password has a capital letter, a symbol, or 20 lower-case letters and digits in a row."""
NO_PASSWORD = compile_lazily(
    r"^[-+%^*~./]"  # an option, a format or a path: `--Force2`, `+%Y%m%dT`, `/srv/Data1`
    r"|:/"  # a URL or a remote path: `Nas01:/export`
    r"|^\w+/.+@[\w.-]+$"  # a logon, whose password `logons.py` finds: `scott/Tiger1@orcl`
    r"|\*$"  # a file pattern: `Backup2031*`
    r"|^[a-z][\w.-]{2,}@(?:[a-z][a-z\d.-]*|\d\d?)$"  # a user at a host, or a unit's instance: `root@node1`, `osd@12`
    r"|^[a-z][\w.-]*@[A-Z-]+(?:\.[A-Z-]+)+$"  # a Kerberos principal: `admin@EXAMPLE.COM`
    r"|^v?\d+\.\d"  # a version: `v2.1.7-RC1`
    r"|^0x"  # a hexadecimal number: `0x5000C500a1`
)
JOINER = compile_lazily(r"[/:,\\|`<>]")
"""Joins the parts of a relative path or of a list."""
EMPHATIC_SIGN = compile_lazily(r"[!#^&?]|\$(?![A-Za-z_{(])")
"""A symbol that people add to satisfy a password policy, and that paths and lists hardly have."""
BRACKET = compile_lazily(r"[\[\]{}()]")
BRACKETED_SYNTAX = compile_lazily(
    r"[$%@][({]"  # a substitution: `Log$(date)`
    r"|\[\^?\w-\w"  # a range in a pattern: `Disk[1-4]`
    r"|\{\w*(?:,|\.\.)"  # a brace expansion: `Node{1..3}`
    r"|\{\{"  # a template: `Vm{{n}}`
    r"|\(\)"  # a call without arguments: `getV2()`
    r"|^[\[{(]"  # a list: `[Node1]`
    r"|^[a-z_.]+\(.*\)$"  # a call: `sleep(Wait1)`
)
FILE_NAME = compile_lazily(r"(?!.@)[^!#^&]*\.[a-z][a-z\d_]{0,7}")
"""The name of a file, a unit or a domain.  With one of these symbols, as in `P@ss.w0rd`, a word is not such a name."""
EXPANSION = compile_lazily(r"^\$|\$[A-Z_]{3}")
"""A variable, as in `$Target1` or `db$ORACLE_SID`, in a word that a shell has yet to expand."""
UNMIXED_PASSWORD = compile_lazily(
    r"[A-Z][a-z]+[_.-]\d{4}\W?"  # a word and a year: `Autumn_2031`
    r"|[A-Z][a-z]{3,}[_.-][1-9]\d\d?\W?"  # a word and a number: `Otter_52`, but not the serial number in `Otter_02`
    r"|(?=.*[g-z])(?=(?:\d*+[a-z]++\d){4})[a-z\d]{20,}"  # a token that is not hexadecimal: `k3x9q2m7w4z8r5t1v6y0`
)
"""The forms of passwords in which no part between separators mixes three kinds of characters."""
PLACE_OR_OPTION = compile_lazily(
    r"-.*"  # an option
    r"|[.~]{0,2}/[\w.@:/-]*"  # a path: `../etc/users`
    r"|\w+://.*"  # a URL
    r"|\$\{?\w+\}?"  # a variable: `${PASSWORD}`
    r"|(?:[a-z\d_@-]+\.)+[a-z]{2,8}(?::\d+)?"  # a file, a host or a mailbox: `users.txt`, `db.example:5432`
)
NAME = compile_lazily(r"(?:[a-z]{3,20}@)?[A-Za-z\d][\w.-]{0,80}")
UNLIKE_NAME = compile_lazily(
    r"(?i)(?:[a-z]++\d++){3}"  # a generated string, in which letters and digits alternate: `x7K2m9Q4`
    r"|passw|pa55|s3cr"  # a spelling of "password" or "secret"
    r"|^(?:spring|summer|autumn|winter|welcome|secret|changeme)[_.-]?\d"  # a common password: `Welcome1`
)
ACCOUNT = compile_lazily(r"[\w.\\-]+(?:@[\w.-]+\.\w+|@[a-z]{3,}|\$)?")
"""A user name, such as `bob`, `bob@example.com` or the machine account `NODE1$`."""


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
    # Names such as `rsc_SAP_HA1` have three kinds of characters too, but in separate parts.
    is_mixed = any(_count_character_kinds(part) >= MIN_KINDS for part in re.split("[_.-]", word))
    return bool(is_mixed or UNMIXED_PASSWORD.fullmatch(word)) and not is_plain_value(word)


def _count_character_kinds(text: str) -> int:
    return sum(any(map(is_kind, text)) for is_kind in KINDS)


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
