"""Split a line of another program's configuration into values, and find the name that each value belongs to."""

import re
from collections.abc import Iterator
from itertools import groupby
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import is_flag, is_switch, may_name_secret
from pcmklog.state.host.peers.plain_values import MAX_VALUE_CHARS, Span

WORD = compile_lazily(
    r"(?:[#\\]0(?:40|1[12])|\\+[nt]|\\+s[*+]?|\\ )|(?P<word>(?:(?![#\\]0(?:40|1[12])|\\{1,4}[nst ])\S)+)"
)
"""Blanks may be escaped, as syslog, printf and sed have them."""
SHORT_WORD = r"(?:I[dnps]|D[bn]|U[pi]|To|O[fns]|By|A[st]|No|M[bs]|Ca|Fs|I[DP]s|CPUs|UR[IL]s)(?![a-z])"
"""Words in a name such as `clientId`.  Any other capital with a single small letter suggests a password."""
NAME = (
    rf"(?>[a-z]{{2,}}[246][a-z]{{2,}}|(?>(?:[A-Z]{{0,7}}+[a-z]{{2,}}+(?:11)?(?:{SHORT_WORD})?){{1,8}})[A-Z]{{0,7}}+"
    r"|[A-Za-z][a-z]+(?:[A-Z][a-z]+)*|[A-Z]+|[a-z])"
    r"(?:\d?[_.-][A-Za-z]+)*"
)
DIRECTIVE = compile_lazily(rf"{NAME}:?")
TITLE_WORD = rf"(?:{NAME}\d{{0,2}}|v?\d{{1,3}})"
TITLE = rf"""{NAME}\d{{0,2}}(?:[/ :._-]"?{TITLE_WORD}"?){{0,4}}"""
SECTION = compile_lazily(
    rf"\s*+(?:(?:- )?{NAME}\d{{0,2}}:|</?{NAME}(?::{NAME})? ?/?>|\[\[?{TITLE}\]\]?"
    r"""|<\?xml(?: (?:version|encoding|standalone)=["'][\w.-]{1,12}["']){1,3} ?\?>)\s*+"""
)
"""A key of YAML whose values follow on the next lines, a tag of XML, or a heading such as `[domain/shop]`."""
ATTRIBUTE = compile_lazily(rf'{NAME}="[^"\\]*"')
"""A setting with its whole value, so that the next word begins another setting."""
KEY_WORD = r"(?>[A-Za-z]+(?:\d{1,3}[a-z]?)?)"
KEY = rf"{KEY_WORD}(?>(?:[_.-](?:{KEY_WORD}|\d{{1,3}})|\[\d{{1,3}}\])+)"
"""A name with numbers, such as `auth_mechanisms.1`.  Only an operator behind it tells it from a password."""
NUMBERED_KEY = compile_lazily(rf"(?:{KEY}|[A-Za-z]++\d{{1,2}})(?=\s++=\s|:\s)")
SPACED_NAME = compile_lazily(r"\s*+([A-Za-z]++(?: [A-Za-z][a-z]*+){1,4})(?=\s++=\s)")
"""A name of several words, as Samba and Bacula have them."""
ASSIGNED = compile_lazily(rf"""-{{0,2}}({NAME}|(?![A-Z][a-z])(?:{KEY}|[A-Z]++\d)(?=..[^=]))(?:=(?!=)|":)["']?""")
ELEMENT = compile_lazily(rf"<({NAME})>(?=[^<>]{{1,{MAX_VALUE_CHARS}}}</\1>)")
CALL = compile_lazily(r"""[a-z_]{2,40}\((?=["'])""")
DEFINITION = compile_lazily(r"\s*+#!(?:define|trydef|redefine|ifn?def)\s")
"""A directive of Kamailio's preprocessor, which looks like a comment."""
LIST_ITEM = compile_lazily(rf"\s*+- (?={NAME}:\s)")
"""The dash before the first key of an item in YAML."""
OPENING, CLOSING = "\\\"'^#$(<{", "\\\"'$;,)>}"
LIST_BEGINS = compile_lazily(r"""^\[(?=["'])""")
BARE_LIST = compile_lazily(r"(?<=[:=] )\[([\w.-]++(?:, [\w.-]++){1,40})\](?=\s*+$)")
"""A list without quotes, as YAML has it."""
END_OF_TAG = compile_lazily(r'^(\s*+<[\w:-]++(?: [\w:-]++="[^"<>]*+"){1,20})>(?=[^\s<])')
"""The bracket between the last attribute of an XML element and its text."""
LIST_ENDS = compile_lazily(rf"""(?<=["'])(?:\],?|/>)$|(?<=[^>])</{NAME}>$""")
OPERATORS = ("=", ":", "=>", ":=", "to", "TO")
SPACED_OPERATOR = compile_lazily(r"""["']?(?::|\s++(?:=>?|:=?))\s""")
QUOTED = compile_lazily(rf"""(["'])[^"']{{1,{MAX_VALUE_CHARS}}}\1""")


class Value(NamedTuple):
    """A word of a line.  `name` is the setting that it belongs to, and `secret_name` a secret's name before it.

    `whole` is the value of the setting if the word is part of it, and empty if the word is one of several arguments.
    """

    span: Span
    name: str
    secret_name: str
    is_first: bool
    name_end: int
    whole: str = ""


def split_values(line: str, name: str = "", *, is_first: bool = True) -> list[Value]:
    """Return the values without names and quotes.

    If the text `is_first` in its line, it may begin with the name of a setting.  Otherwise `name` may give that.

    >>> [[value.whole for value in split_values(line)] for line in ("engine turbo;", "engine v8 turbo")]
    [['turbo'], ['', '']]
    """
    line = END_OF_TAG.sub(r"\1 ", BARE_LIST.sub(r" \1 ", line))
    words = _read_words(line, name, is_first=is_first)
    settings = [[*values] for _, values in groupby(words, lambda value: value.name_end)]
    is_alone = sum(bool(values[0].name) for values in settings) == 1
    found = []
    for values in settings:
        begin, end = _locate_whole_value(line, values, is_alone=is_alone)
        whole = line[begin:end]
        found += [value._replace(whole=whole) if begin <= value.span[0] < end else value for value in values]
    return found


def is_assignment(line: str, value: Value) -> bool:
    """Return whether an operator, and not only a blank, follows the name of a value."""
    return bool(SPACED_OPERATOR.match(line, value.name_end)) or line.startswith(("=", '":', ">"), value.name_end)


def _locate_whole_value(line: str, values: list[Value], *, is_alone: bool) -> Span:
    """Return the part of the words behind a name that is its value; nothing if they are several arguments."""
    words = [value.span for value in values if line[slice(*value.span)] not in OPERATORS]
    first = values[0]
    if not words or not first.name or line.startswith(")", first.name_end):
        return 0, 0
    begin, end = words[0][0], words[-1][1]
    quoted = QUOTED.match(line, max(begin - 1, 0))
    if first.name_end == 0 or SPACED_OPERATOR.match(line, first.name_end) or line.startswith(">", first.name_end):
        return begin, end
    if is_assignment(line, first):
        return (begin, quoted.end() - 1) if quoted else words[0]
    has_one_argument = len(words) == 1 or (quoted is not None and quoted.end() > end)
    return (begin, end) if is_alone and has_one_argument else (0, 0)


def _read_words(line: str, name: str, *, is_first: bool) -> Iterator[Value]:
    start, spaced_name = _read_beginning(line) if is_first else (0, "")
    name_end = 0
    if spaced_name:
        name, name_end, is_first = spaced_name, start, False
    words = [found for found in WORD.finditer(line, start) if found["word"]]
    secret_name, is_first_value = _keep_secret_name(name), True
    for found in words:
        begin, word = _strip_syntax(found, is_first=is_first)
        if found[0].startswith("#") and not is_first:  # a comment belongs to no setting
            name, name_end = "", found.start()
        if not word:
            continue
        label, length = "", 0
        if not secret_name:
            label, length = _read_name(found, begin, word, is_first=is_first, is_last=found is words[-1])
        if label:
            name, secret_name, is_first_value = label, _keep_secret_name(label), True
            name_end = line.index(label, begin) + len(label)
        if value := word[length:]:
            yield Value((begin + length, begin + len(word)), name, secret_name, is_first_value, name_end)
            is_first_value = is_first_value and _precedes_first_value(found, value)
        if label and _is_xml_attribute(found):
            name, secret_name, name_end = "", "", found.end()
        is_first = False


def _read_beginning(line: str) -> tuple[int, str]:
    """Return where the words of a line begin, and the name of its setting if that name has several words."""
    spaced = SPACED_NAME.match(line)
    if spaced and not any(map(_names_secret, spaced[1].split())):
        return spaced.end(), spaced[1]
    prefix = DEFINITION.match(line) or LIST_ITEM.match(line)
    return prefix.end() if prefix else 0, ""


def _read_name(found: re.Match[str], begin: int, word: str, *, is_first: bool, is_last: bool) -> tuple[str, int]:
    """Return the name with which a word begins, if any, and how many of its characters are not part of a value."""
    if assigned := _read_assignment(found, begin, word, is_first=is_first):
        return assigned
    label = "" if is_last else _read_label(found, word, is_first=is_first)
    return label, len(word) if label else 0


def _keep_secret_name(name: str) -> str:
    return name if _names_secret(name) else ""


def _precedes_first_value(found: re.Match[str], value: str) -> bool:
    """Return whether the next word still counts as the first value: this one is an operator or an item of a list."""
    return value in OPERATORS or found[0].endswith(('",', "',"))


def _is_xml_attribute(found: re.Match[str]) -> bool:
    return ATTRIBUTE.fullmatch(found[0]) is not None and found.string.lstrip().startswith("<")


def _strip_syntax(found: re.Match[str], *, is_first: bool) -> tuple[int, str]:
    """Return where a word begins behind its quotes, its list's bracket or its function, and the word without them."""
    call = CALL.match(found[0]) if is_first else None
    word = LIST_BEGINS.sub("", found[0][call.end() if call else 0 :]).lstrip(OPENING)
    return found.end() - len(word), LIST_ENDS.sub("", word).rstrip(CLOSING)


def _read_assignment(found: re.Match[str], begin: int, word: str, *, is_first: bool) -> tuple[str, int] | None:
    """Return the name with which a word such as `name=value` or `<name>value` begins, and where its value begins."""
    if element := ELEMENT.match(found.string, found.start()):
        return element[1], element.end() - begin
    assigned = ASSIGNED.match(word)
    return (assigned[1], assigned.end()) if assigned and (assigned.end() < len(word) or is_first) else None


def _read_label(found: re.Match[str], word: str, *, is_first: bool) -> str:
    """Return the name that a word gives to the values behind it: that of the line's setting, or that of a secret."""
    is_key = is_first and NUMBERED_KEY.match(found.string, found.start())
    if not (is_key or DIRECTIVE.fullmatch(word.lstrip("-"))) or is_flag(word):
        return ""
    name = word.strip("-:")
    if CALL.match(found[0]):
        return name if _names_secret(name) else ""
    is_quoted = found[0][0] in "\"'" and not found[0].endswith('":')
    return name if _names_secret(name) or (is_first and not is_quoted) else ""


def _names_secret(name: str) -> bool:
    """Return whether a setting may hold a secret; a login may include the password, and Corosync's token is a time."""
    if name in ("token", "totem.token"):
        return False
    return (name.lower().endswith("login") and not is_switch(name)) or may_name_secret(name)
