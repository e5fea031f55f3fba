"""Where secrets stand in configuration, logs and commands: expressions, each with words that must be there for it.

What sos, supportconfig, crm report and scanners of source code look for is in them, and what cluster software adds.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from functools import cache
from string import ascii_letters, digits
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import (
    NAMES,
    WORDS,
    Rating,
    describes_value,
    is_flag,
    locate_secret,
    may_name_secret,
    rate_name,
)
from pcmklog.parsers.setting_names import FILE
from pcmklog.state.config.secret_values import MASK

HIDDEN = MASK

REACH = 24  # letters around one of IN_NAMES within which the whole name stands, and what may not follow it
REACH_BEFORE = 100  # characters before a match in which its name, or a script of sed, begins
SESSION_IDS = ("sessid", "sessionid", "session-id")
"""One is in each of NAMES that has no other of IN_NAMES than "sess", which each login has too."""
# A quote is doubled where the text around it is quoted too: in SQL and CSV.  Within a value it is doubled or escaped;
# a value whose quote is not closed, because its line was cut, goes on to the end.
IN_QUOTES = r"""(?:(?P=quote){2}|'\\''|'"'"'|(?!(?P=quote))(?>\\.|.))"""
QUOTED = (
    r"""(?:(?-i:[ENbu])(?=')|\$(?='))?(?P<quote>(?:"{2,3}|'{2,3})(?![\s"',;)\]}])|\\*["'`]|&quot;|&\#3[49];|\$\w{0,9}\$)"""
    rf"""(?P<quoted>{IN_QUOTES}+(?=(?P=quote))|(?<!\$)(?![\s,;)\]}}"'/>])(?>{IN_QUOTES}+)$)(?P=quote)?"""
)
BARE = (
    r"""(?![,;&"'`<>])(?P<bare>(?:[^\s,;"'`<>&\\#]|\#(?!012[\w.-]+\s*[=:])|\\ |\\(?!["']|n[\w.-]+\s*[=:])"""
    r"""|(?!["'][)\]}]+(?:[\s,;]|$))[,;&"'`<>](?=[^\s,;"'`<>&/])(?!\w[\w.-]*=))+)"""
)
VALUE = rf"(?:{QUOTED}|{BARE})"
NO_QUOTES = "(?P<quote>)(?P<quoted>)"
REST_OF_LINE = NO_QUOTES + r"(?P<bare>\S.*)"
KEY_BEGINS = r"(?:-----BEGIN [A-Z0-9 ]{0,30}(?:PRIVATE|SECRET) KEY(?: BLOCK)?-----|Private-Lines: \d+\b)"
KEY_ENDS = r"-----END|Private-MAC:"
CHANGED_VALUE = "@value="
"""What follows the id of a parameter in a logged change of the CIB."""
OPERATION = r"\S+_(?:monitor|start|stop|promote|demote|notify|reload|migrate_to|migrate_from|last|last_failure)_\d+"

MEANS_NOTHING = frozenset(
    ("(null)", "(none)", "(unset)", "%s", "true", "false", "yes", "no", "on", "off", "none", "null",
     "yes)", "no)")  # MySQL's "(using password: YES)"
)  # fmt: skip
LEVELS = frozenset(("emerg", "alert", "crit", "err", "error", "warning", "notice", "info", "debug"))
# What stands behind "password:" or "password is" in sentences, also in ours, and in nsswitch.conf.
PROSE = frozenset(
    ("a", "an", "and", "any", "are", "as", "at", "authentication", "bad", "be", "by", "can", "cannot", "check",
     "compat", "correct", "database", "db", "denied", "different", "do", "does", "either", "empty", "enter", "equal",
     "error", "expired", "expires", "expiry", "failed", "failure", "file", "files", "for", "from", "has", "have",
     "hidden", "if", "in", "incorrect", "info", "internal", "invalid", "is", "it", "its", "ldap", "long", "lost",
     "may", "mismatch", "missing", "misspelt", "must", "needed", "never", "new", "nis", "not", "now", "of", "ok",
     "old", "or", "other", "outside", "overdue", "prompt", "provided", "rejected", "required", "reset", "root",
     "same", "set", "should", "sss", "still", "success", "systemd", "text", "that", "the", "their", "this", "to",
     "too", "unchanged", "unknown", "user", "using", "valid", "vote", "was", "were", "will", "winbind", "with",
     "without", "wrong", "you", "your")
)  # fmt: skip
PLAIN_ARGUMENT = compile_lazily(
    r"\d{1,6}[/|](?:token:)?|[\d:.]{1,9}(?:ms|s)?|/.*|0x[0-9a-f]+|\d+:\d+:\d+:[\da-f-]+"
    r"|(?:[\d.]{7,15}:)?\d{2,5}:\d{2,5}(?:/(?:tcp|udp))?",  # the ports of a container
    re.IGNORECASE,
)
VERSION = compile_lazily(r"\(|/|https?:|\d[\w:]*[.-]\d", re.IGNORECASE)
COVERED_VALUE = compile_lazily(r"\**|[@\w.-]+[=:]\*+|\*+@(?://)?[\w.-]+:\d{4,5}[:/][\w.-]+")
ANY_TEXT = compile_lazily(r"[()]*(?:(?:\.|\\+[sSdw]|\[0-9\])\\?[*+][?()$]*)+")
"""A regular expression that stands for any value, as in `^password=.*`."""
NAME_END = compile_lazily(r"[\w.-]{0,60}\Z")
NAME_CHARACTERS = f"{ascii_letters}{digits}_.-"
IN_SUBSTITUTION = compile_lazily(r"""[\s'";]s([/|#,])""")
ASSIGNMENT = compile_lazily(r"([\w.-]+)(?: ?[=:] ?| )(\S+)")
FILE_NAME = compile_lazily(r"(?i)[_-](?:script|file)(?![\w-])")
"""The end of a name whose value is a file, such as `passwd_script`."""
PATH_AND_MOUNT_FLAGS = compile_lazily(
    r"(?P<path>[^,]+)(?:,(?:_netdev|defaults|r[ow]|hard|soft|seal|multiuser|mfsymlinks|x-systemd\.automount"
    r"|(?:no)?(?:auto|exec|suid|dev|user|atime|perm|serverino|brl)|nofail|relatime))+"
)
"""The value of one option of a mount, and the options without a value that follow it."""
RANDOM = compile_lazily(r"(?<![A-Za-z0-9])(?=[A-Za-z0-9]{10})(?=\d*[A-Za-z]+\d+[A-Za-z]|[A-Za-z0-9]{24})[A-Za-z0-9]+")
"""A word as generated keys have them, and names do not: long, with digits between its letters."""
MIXED = compile_lazily(r"(?![A-Za-z]+\d*$)[^_./:-]+")
SHORTEST = 6  # letters of a password that is known by its look only


@cache
def compile_pattern(expression: str) -> re.Pattern[str]:
    """Compile a regular expression on first use and cache it; a bundle needs few of the hundred patterns."""
    return re.compile(expression)


def is_harmless_value(value: str) -> bool:
    """Return whether a value is a time, a port, a path or a word that means "no value"."""
    return PLAIN_ARGUMENT.fullmatch(value) is not None or _nothing(value)


def _nothing(value: str) -> bool:
    return value.lower().rstrip(".,:") in MEANS_NOTHING


def is_prose_word(value: str) -> bool:
    """Return whether a value is an ordinary word of a sentence, and not a secret."""
    return value.lower().rstrip(".,:;!?)") in PROSE or _nothing(value)


def _word(value: str) -> bool:
    return is_harmless_value(value) or is_prose_word(value)


def _directive(value: str) -> bool:
    """What may stand behind a name on a line of two words that sets no secret."""
    return _word(value) or VERSION.match(value) is not None or value[-1] in ".:,;)]"


def is_unlike_password(value: str) -> bool:
    """Return whether a value lacks a password's length or mix of characters, or is a version or a plain word."""
    kinds = (str.islower, str.isupper, str.isdigit, "!#$%^&*+~?=".__contains__)
    mixed = sum(any(map(is_kind, value)) for is_kind in kinds) > 2
    return len(value) < SHORTEST or not mixed or VERSION.match(value) is not None or is_prose_word(value)


def is_harmless_argument(value: str) -> bool:
    """Return whether a value is a number, a path or a log level, as in the options of other programs."""
    return is_harmless_value(value) or is_level_or_nothing(value)


def is_level_or_nothing(value: str) -> bool:
    """Return whether a value is a log level, or a word that means "no value"."""
    return _nothing(value) or value.lower().rpartition(".")[2] in LEVELS


def names_file(name: str, value: str) -> bool:
    """Return whether a parameter only names the file or script that has a secret; a script's arguments may be one.

    >>> names_file("passwd_script", "/usr/local/bin/bmc"), names_file("passwd_script", "/usr/bin/echo tulip")
    (True, False)
    """
    is_path = FILE.fullmatch(value.removeprefix("@")) is not None
    return is_path and (value.startswith("@") or FILE_NAME.search(name) is not None)


def _is_no_key(value: str) -> bool:
    """What a variable with KEY at the end of its name holds if that is no secret: a name, a number, an operation."""
    return _word(value) or len(value) < SHORTEST or re.fullmatch(OPERATION, value) is not None


def is_random(value: str) -> bool:
    """Return whether a value looks like a generated key or a password, and not like a name.

    >>> [is_random(value) for value in ("9f86d081884c", "Zq7+wv!x", "rsc_SAP_HA1_ASCS00", "SAPHana01")]
    [True, True, False, False]
    """
    return RANDOM.search(value) is not None or (MIXED.fullmatch(value) is not None and not is_unlike_password(value))


def _is_not_random(value: str) -> bool:
    return _is_no_key(value) or not is_random(value)


def _has_no_later_secret(value: str) -> bool:
    """Words that begin a sentence, or of which none but the first looks like a password."""
    first, *others = value.split()
    return _word(first) or not any(map(is_random, others))


def _is_no_pin(value: str) -> bool:
    """Return whether a value is a path, a switch or a list of processors."""
    return bool(FILE.fullmatch(value) or re.fullmatch(r"\d{1,3}(?:[-,]\d{1,3})*", value)) or _nothing(value)


def _never(_value: str) -> bool:
    return False


class SecretSpan(NamedTuple):
    """The position of a secret in a text. An uncertain one may be a harmless name, and is not masked elsewhere."""

    begin: int
    end: int
    is_certain: bool = True


class SecretPattern(NamedTuple):
    """A regular expression for a secret; it is only tried on text that has one of the words in `needs`."""

    needs: frozenset[str]
    expression: str
    exempt: Callable[[str], bool]
    begins_with_name: bool = False
    options: tuple[str, ...] = ()
    """One of these is always there, in lower case: it is sooner looked for than the program that has it."""
    is_certain: bool = True
    head: str = ""
    """The expression without the value, which takes most of the time to compile."""
    hints: tuple[str, ...] = ()
    """For `line_sieve`, where `needs` are in routine lines: each match has one of these; its one space is any blank."""

    def stands(self, text: str, names: Sequence[int]) -> bool:
        """Whether there may be something to replace; `names` is where each of NAMES begins in the text."""
        return not self.begins_with_name or any(compile_pattern(self.expression).match(text, at) for at in names)

    def find(self, text: str, offset: int = 0) -> Iterator[SecretSpan]:
        """Yield the secrets of a text that begins at `offset`; asterisks are none, nor is the path of a key's file."""
        if not self.begins_with_name and not compile_pattern(self.head).search(text):
            return
        place = 0
        while place < len(text) and (found := compile_pattern(self.expression).search(text, place)):
            group = "quoted" if found["quoted"] else "bare"
            value, place = found[group] or "", max(found.end(), place + 1)
            is_file = _is_file_of_secret(found["head"], value)
            if COVERED_VALUE.fullmatch(value) or ANY_TEXT.fullmatch(value) or is_file or self.exempt(value):
                continue
            begin = found.start(group)
            if not self.needs.isdisjoint(BEHIND_NAMES):
                if described := _find_described(found, value):
                    place = begin + len(described)
                    continue
                name, separator = _read_last_name(found)
                is_bare_flag = separator.isspace() and is_flag(name) and not is_random(value)
                if is_bare_flag or _is_next_assignment(found, value):
                    place = begin
                    continue
                begin += locate_secret(name, value)
            yield SecretSpan(begin + offset, found.end(group) + offset, self.is_certain)


def _is_file_of_secret(head: str, value: str) -> bool:
    """Return whether a value is only the path of a file with a key, or with the credentials for a mount."""
    if head.lower() == "credentials=" and (options := PATH_AND_MOUNT_FLAGS.fullmatch(value)):
        return FILE.fullmatch(options["path"]) is not None
    return bool(FILE.fullmatch(value) and "key" in head.lower()) or names_file(head, value)


def _read_last_name(found: re.Match[str]) -> tuple[str, str]:
    """Return the name directly before the value of a match, and what separates the two."""
    before = found.string[max(found.end("head") - REACH_BEFORE, 0) : found.end("head")]
    rest = before.removesuffix(" value=").removesuffix(CHANGED_VALUE).rstrip(" \t=:\"']")
    return rest[len(rest.rstrip(NAME_CHARACTERS)) :], before[len(rest) :]


def _find_described(found: re.Match[str], value: str) -> str:
    """Return the beginning of a value if each name that made a pattern match describes it as a limit, time or choice.

    In a script of sed, the value ends at the next delimiter, and it may be an expression for any value.
    """
    begin = found.start("head")
    before = max(begin - REACH_BEFORE, 0), begin
    first_part = NAME_END.search(found.string, *before)
    words = re.findall(r"[\w.-]+", (first_part[0] if first_part else "") + found["head"])
    names = [word for word in words if may_name_secret(word) or compile_pattern(f"(?i){NAMES}|{WORDS}").search(word)]
    script = IN_SUBSTITUTION.search(found.string, *before)
    own = value.partition(script[1] if script else "\\n")[0]
    is_expression = script and ANY_TEXT.fullmatch(own)
    is_described = all(
        rate_name(name) is Rating.DESCRIPTION if is_expression else describes_value(name, own.rstrip(".,;)"))
        for name in names
    )
    return own if names and is_described else ""


def _is_next_assignment(found: re.Match[str], value: str) -> bool:
    """Return whether a match only spans two assignments, of which the first has a harmless value like a name.

    An example is `password_hashing_module=rabbit_password_hashing_sha512 iflabel=frontend2026`.
    """
    if "=" not in value or not found["head"][-1:].isspace() or not ASSIGNMENT.fullmatch(value):
        return False
    words = found.string[max(found.start("head") - REACH_BEFORE, 0) : found.end("head")].split()
    return bool(words) and _is_described_setting(words[-1])


def _is_described_setting(line: str) -> bool:
    setting = ASSIGNMENT.fullmatch(line)
    return setting is not None and "_" in setting[1] and describes_value(setting[1], setting[2])


def make_secret_pattern(
    needs: str, head: str, value: str = VALUE, exempt: Callable[[str], bool] = _never
) -> SecretPattern:
    """Build the pattern for a secret after the prefix `head`; the words in `needs` are separated by spaces."""
    before = f"(?im)(?P<head>{head})"
    return SecretPattern(frozenset(needs.split()), before + value, exempt, head.startswith(NAMES), head=before)


ANY_NAME, ANY_WORD = "<name>", "<word>"
"""What a place needs that stands behind one of NAMES, or of WORDS."""
BEHIND_NAMES = frozenset((ANY_NAME, ANY_WORD))
REST = r"[\w.-]{0,60}(?<!_file)(?<!-file)(?<!_path)(?<!_location)"
NO_UNIT = r"(?<!\.service)(?<!\.socket)(?<!\.timer)(?<!\.mount)(?<!\.target)"
"""systemd begins its messages with the name of the unit and a colon."""
CLOSED = r"""(?:\[(?!\d+\])[\w.-]{1,60}\])?(?:\\*["'`]{1,2}|&quot;)?\]?[ \t\xa0]*(?:\(\w+\)[ \t]*)?"""
UNLESS_EMPTY = r"(?>(?:[ \t]+(?!\w[\w.-]*=))?)"  # else the next parameter follows, which stays
GOES_ON = r"\s(?:is|was|has|had|did|does|from|for|to|in|on|at|and|could|can|will|received|left|joined|failed)\s"
"""Behind the first word of a sentence."""
SENTENCE = r"(?-i:[A-Z][a-z]+ [a-z]+(?![\w=:])|local value ')"
"""How an error message begins, or that of the attribute manager about two values."""
OPTION = r"""(?>["'],\s*|["']\s+|\s+|=)"""
FOLLOWS = r"""(?>["'],\s*|["']\s+|\s*)"""
USER = r"""(?:-[ulUL]|--(?:user(?:name)?|login))(?:[ =]|["'],?\s*)"""
KEY = (
    r"(?<![a-z0-9])(?!(?:op|operation|transition|reservation|res|pr|public|pub|primary|foreign|unique|sort|partition"
    r"|cache|lookup|host|gpg|sense|object|row|lock|idempotency)[_.-]?key)[a-z][a-z0-9]{0,30}(?:[_.-]key|(?-i:Key))"
)
"""The end of a name for any kind of key, but for the kinds that identify something."""
MESSAGE_BEGINS = r"(?:^|(?<=: ))"
"""At the beginning of a line, or behind the header that a log has put before it."""
IPV6_ADDRESS = r"[\da-f]{4}(?::[\da-f]{0,4}){5,7}(?![\w:])"
PARTICIPLE = r"(?-i:[a-z]+(?:ed|ing|ly|en)) [a-z]"
TIMEOUT = (
    r"token[=:](?: |#040)*(?:\d{1,6}|(?:\.|\[0-9\])\\?[*+])\$?"
    r"""(?:[/|]\S{0,12}token\b|(?:[/|]g?)?[\\"'`)\]}.,;:]*(?!\S))"""
)
"""Corosync's token timeout, also at the end of a quotation and on either side of a substitution."""
WAYS = (
    # The quote of an assignment stands before its name: Environment="A=x y".  Not so that of a shell's command.
    make_secret_pattern(
        "<name> <word> _key=",
        rf"""(?=[\\"'])(?<!-c )(?<!cmd=)(?<!title=)(?<![^\s=\[(,])(?P<around>\\*["'])(?=[\w.-]{{1,80}}=)"""
        rf"[\w.-]{{0,60}}?(?:{NAMES}{REST}|{WORDS}|(?-i:_KEY))=",
        NO_QUOTES + r"""(?P<bare>[^\s"'\\]+(?: +(?![\w.-]+=|-)[^\s"'\\]+){1,12})(?=(?P=around))""",
    ),
    # In a connection string of ODBC or ADO.NET a value ends at a semicolon, or is in braces.
    make_secret_pattern(
        "<name> pwd",
        r"; ?(?:password|pwd) ?= ?",
        NO_QUOTES + r"""(?P<bare>\{(?:[^}\n]|\}\}){1,200}\}|[^\s;"'=/{][^\n;"'=]{0,100}(?<! )(?=;[\w ]{1,40}=))""",
    ),
    # In YAML a value without quotes ends with its line.
    make_secret_pattern(
        "<name>",
        rf"^[ \t-]*[\w.-]{{0,60}}{NAMES}{REST}:[ \t]+",
        NO_QUOTES + r"""(?P<bare>[^\s"']+(?: [^\s#]\S*){1,8})$""",
        lambda value: not is_random(value.rpartition(" ")[2]),
    ),
    # So it does in files of properties, whose lines a log repeats behind its header.
    make_secret_pattern(
        "<name>",
        rf"{NAMES}{REST}{NO_UNIT}(?: =|:) +(?!{SENTENCE})",
        NO_QUOTES + r"""(?P<bare>[^\s"'=,;]+(?: [^\s"'=,;(]+){1,3})$""",
        _has_no_later_secret,
    )._replace(is_certain=False),
    make_secret_pattern("<name>", r"\bpassword\s*/\*.{0,200}?\*/\s*", QUOTED + "(?P<bare>)"),
    make_secret_pattern("<name>", rf"{NAMES}{REST}{CLOSED}(?:=>?|:=){UNLESS_EMPTY}", exempt=_nothing),
    make_secret_pattern(
        "<name>",
        rf"{NAMES}{REST}{NO_UNIT}{CLOSED}(?:::?+|\uff1a)(?>[ \t]*(?:{CHANGED_VALUE})?)(?!{SENTENCE})",
        exempt=is_prose_word,
    ),
    make_secret_pattern(
        "_key", rf"(?=(?-i:[A-Z0-9]+_KEY)){KEY}{CLOSED}[=:]{UNLESS_EMPTY}(?!{SENTENCE})", exempt=_is_no_key
    ),
    make_secret_pattern("key", rf"{KEY}{CLOSED}(?:=>?|:){UNLESS_EMPTY}", exempt=_is_not_random),
    make_secret_pattern(
        "<word>",
        rf"(?!{TIMEOUT}){WORDS}{CLOSED}[=:]{UNLESS_EMPTY}(?:{CHANGED_VALUE})?+(?!\S+{GOES_ON}|{SENTENCE})",
        exempt=_word,
    ),
    make_secret_pattern("token_", rf"(?<![a-z0-9])token_\w{{1,40}}{CLOSED}={UNLESS_EMPTY}", exempt=_is_not_random),
    make_secret_pattern(
        "auth", r"""(?:auth(?:entication)?["']?\s*=\s*|--auth\s+)["']?[\w.@-]+:""", exempt=is_harmless_value
    ),
    # corosync.conf, its map in memory, and authkeys of Heartbeat.
    make_secret_pattern("key", r"^[ \t]*key[ \t]*:[ \t]*", exempt=is_harmless_value),
    make_secret_pattern("totem.key", r"\btotem\.key[ \t]*(?:\(\w+\)[ \t]*)?[=:][ \t]*", exempt=is_harmless_value),
    make_secret_pattern("sha1 md5", r"^[ \t]*\d+[ \t]+(?:sha1|md5)[ \t]+", VALUE + r"(?=[ \t]*$)"),
    # Names and values side by side: in XML, and as objects of JSON.
    make_secret_pattern("<name>", rf"""{NAMES}{REST}(?:&quot;|\\*["'])?\s+value="""),
    make_secret_pattern(
        "<name> <word>",
        rf"""<(?:[\w:.-]{{0,60}}|[^<>]{{0,200}}\s(?:name|key|id)=["'][^"'<>]{{0,60}})(?:{NAMES}|{WORDS})[^<>]{{0,200}}>"""
        r"(?:\s*</\w+>\s*<\w*value>)?(?!\s*<)",
        NO_QUOTES + "(?P<bare>[^<]+)(?=</)",
    ),
    make_secret_pattern("<name>", rf"{NAMES}{REST}>\s*<!\[CDATA\[", NO_QUOTES + r"(?P<bare>.+?)(?=\]\]>|$)"),
    make_secret_pattern("<name>", rf"{NAMES}{REST}\s*</\w+>\s*<\w*value>", NO_QUOTES + "(?P<bare>[^<]+)(?=</)"),
    make_secret_pattern("<name>", rf"""{NAMES}{REST}\\*["']\s*,\s*\\*["']\w*value\\*["']\s*:\s*"""),
    # Options of commands.
    make_secret_pattern(
        "<name> <word> --key -psk",
        rf"-(?<![\w-]-)-?(?:[\w-]{{0,40}}{NAMES}{REST}|(?:{REST}[-_])?(?:pass|pwd|pw|token|community|key|psk))"
        rf"{OPTION}(?!-)",
        exempt=is_harmless_argument,
    ),
    make_secret_pattern(
        "-pin _pin= creds regcode -cookie",
        rf"(?:(?<![\w-])--(?:\w+-){{0,2}}(?<!cpu-)(?:pin|creds|regcode|cookie){OPTION}|(?-i:[A-Z](?<!CPU)_(?:PIN|CREDS)=))(?!-)",
        VALUE + "(?<!:)",
        _is_no_pin,
    ),
    make_secret_pattern("<name>", rf"{NAMES}\S{{0,60}}\s+(?:-v|-U|--update|--value|--parameter-value){OPTION}"),
    make_secret_pattern("_pw -pw", rf"[_-]pw\s+(?:-v|-U|--update|--value|--parameter-value){OPTION}"),
    make_secret_pattern(
        "-p", rf"""\s["']?{USER}\s*\S+\s(?:[^|\n]{{0,300}}\s)?["']?-p{FOLLOWS}(?!-)""", exempt=is_harmless_argument
    )._replace(hints=(" -p", '"-p', "'-p")),
    # The user may also follow the password.
    make_secret_pattern(
        "-p",
        r"\s-p +(?!-)(?=[^|;&\n]{1,300} (?:-[uU]|--user(?:name)?|--login)[ =][^\s-])",
        exempt=is_harmless_argument,
    )._replace(hints=(" -p",), is_certain=False),
    # A quote before the user encloses the password too.
    make_secret_pattern(
        "-u",
        r"\b(?:curl|wget|https?|\w+client|etcdctl)\b[^|\n]{0,300}?"
        r"""\s(?:-u|--user|--proxy-user)(?:\s*|=)(?P<around>["'])[\w.@\\-]+[:%](?!//)""",
        NO_QUOTES + r"(?P<bare>.{1,200}?)(?=(?P=around)(?!\S))",
    )._replace(hints=(" -u", "--user", "--proxy-user")),
    make_secret_pattern(
        "-u",
        r"\b(?:curl|wget|https?|\w+client|etcdctl)\b[^|\n]{0,300}?"
        r"""\s(?:-u|--user|--proxy-user|-U)(?:\s*|=)["']?[\w.@\\-]+[:%](?!//)""",
    )._replace(hints=(" -u", "--user", "--proxy-user")),
    # chpasswd splits its input at the first colon.
    make_secret_pattern(
        "chpasswd",
        r"""\b(?:echo|printf)\s+(?>(?:-\w+\s+)*)\\?["']?[a-z_][\w.-]{0,31}:["']?""",
        NO_QUOTES + r"""(?P<bare>(?:(?!&& |; )[^\n]){1,300}?)(?=\\?["']?\s*\|\s*(?:sudo\s+)?[\w/]{0,20}chpasswd)""",
    ),
    make_secret_pattern(
        "echo yes printf",
        r"""\b(?:echo|yes|printf)\s+(?>(?:-\w+\s+|["']?%s\S*\s+)*)""",
        VALUE + r"(?=[^|\n]{0,80}(?:\|[^|]{0,40}(?:passwd|sudo\s+-S|cryptsetup|kinit|zfs\s+\w+-key|clevis\s|-stdin)"
        r"|>>?\s*\S*(?:authkey|passw|secret|pwdfile|cookie|credential)))",
        _is_described_setting,
    ),
    make_secret_pattern("<<<", r"\b(?:passwd|sudo\s+-S|cryptsetup|kinit|zfs|clevis)\b[^|\n]{0,200}<<<\s*"),
    make_secret_pattern("assword:", r"assword:[^\n]*\bsend\s+(?:--\s+)?", QUOTED + "(?P<bare>)"),
    make_secret_pattern(
        "thin:", r"\bthin:\w+/", NO_QUOTES + r"(?P<bare>\S{1,200})(?=@(?://)?[\w.-]+:\d{4,5}[:/][\w.-]+(?![^\s\"']))"
    ),
    # The password is first taken without its database, because other lines may repeat it alone.
    *(
        make_secret_pattern(
            "sqlplus rman dp dgmgrl brconnect thin:",
            r"\b(?:sqlplus|rman(?:\s+target)?|expdp|impdp|dgmgrl|brconnect|thin:)\s*(?:-\w+\s+)*\w+/",
            value,
        )._replace(hints=("sqlplus", "rman", "expdp", "impdp", "dgmgrl", "brconnect", "thin:"))
        for value in (NO_QUOTES + r"""(?P<bare>[^\s@"'\\]+)(?=@[\w.-]+(?!\S))""", VALUE + r"(?=@|\s|$)")
    ),
    make_secret_pattern("connect", r"\bconnect\s+\w+/", VALUE + r"(?=@|\s|$)", is_unlike_password)._replace(
        hints=("connect ",)
    ),
    # Commands of Redis, as they are typed and as its MONITOR shows them.
    make_secret_pattern("auth", r"(?<![\w-])(?-i:AUTH) (?:\w+ )?", VALUE + r"(?=\s*$)", is_unlike_password),
    make_secret_pattern('"auth-pass"', r'"auth-pass" ', QUOTED + "(?P<bare>)"),
    # What is told in sentences, and in files without a sign between.
    make_secret_pattern(
        "<name>", rf"\bset\s+(?:[\w.-]+\s+)?[\w.-]*{NAMES}[\w-]*\s+(?>(?:\d{{1,2}}\s+)?)(?!-)", exempt=is_prose_word
    ),
    make_secret_pattern("<name>", rf"^[ \t]*[\w.-]*{NAMES}[\w-]*[ \t]+", VALUE + r"(?=[ \t]*$)", exempt=_directive),
    make_secret_pattern("<name>", rf"""{NAMES}[\w-]{{0,20}}\s+(?!\\*["'`]\s)""", QUOTED + "(?P<bare>)"),
    make_secret_pattern(
        "<name> token",
        r"(?<!/etc/)\b(?:password|passwd|passphrase|secret|token)"
        r"(?!(?<=totem\.token) (?:is|was|to) \d{1,6}[,.;]?(?!\S))"  # Corosync's timeout
        r"\s+(?:(?:for|of)\s+(?:\w+\s+)?\S+\s+)?"
        rf"(?:is|was|to|(?:set|changed)\s+to)\s+(?!{PARTICIPLE})",
        exempt=is_prose_word,
    ),
    make_secret_pattern("<name>", r"\bpassword\s+for\s+\S{1,200}\s*=\s*(?!password\()", exempt=is_prose_word),
    make_secret_pattern(
        "<name>",
        r"\b(?:password|passphrase|token|secret)\s+(?:is|was|has\s+been)(?>(?:\s+(?:now|generated|created|set|reset))*)"
        rf"(?:\s+(?:for|to|as)(?:\s+user)?(?:\s+\S{{1,100}}?)?)?:[ \t]+(?!{SENTENCE})",
        NO_QUOTES + r"(?P<bare>\S+)(?=\s*$)",
        exempt=_word,
    ),
    make_secret_pattern(
        "<name>",
        rf"\b(?:password|passwd|passphrase)\s+(?:for|of)\s+(?>(?:user\s+)?)\S{{1,100}}?:[ \t]+(?!{SENTENCE})",
        exempt=is_prose_word,
    ),
    make_secret_pattern(
        "<name>",
        rf"{NAMES}\w{{0,5}}(?: [^\s:=]{{1,60}}){{1,8}} ?: +",
        NO_QUOTES + r"(?P<bare>\S+)(?=\s*$)",
        exempt=_is_not_random,
    )._replace(is_certain=False),
    make_secret_pattern(
        "<name>", rf"{NAMES}[\w-]{{0,20}}\s+(?>(?:was\s+)?)changed\s+from\s+\S+\s+to\s+", exempt=is_prose_word
    ),
    make_secret_pattern("<name>", rf"{NAMES}[\w-]{{0,20}}\s+(?>(?:was\s+)?)changed\s+from\s+", exempt=is_prose_word),
    make_secret_pattern("<name>", rf"{NAMES}[\w-]{{0,20}}\s+(?>(?:\d\s+)?)", exempt=is_unlike_password),
    make_secret_pattern(
        "login logon credential",
        r"\b(?:login|logon|credentials?)\s+(?:with|as|using)\s+[\w.-]+[/:]",
        exempt=is_unlike_password,
    )._replace(hints=("login ", "logon ", "credential")),
    make_secret_pattern(
        "auth_pass auth-pass <name> requirepass masterauth primaryauth pw",
        r"\b(?:auth_pass|auth-pass\s+\S+|shared-secret|requirepass|(?:master|primary)auth|bindpw|bindpassword|insecure-password"
        r"|rootpw(?>(?:\s+--\w+)*)|pre-shared-key|(?:login|user)\s+\S+\s+password(?>(?:\s+\d{1,2}(?=\s))?))\s+",
    ),
    make_secret_pattern(
        "community com2sec sink identified inguser radius tacacs pre-shared",
        r"\b(?:r[ow]community6?|(?:trap|def)community|snmp\S*\s+community|com2sec\s+\S+\s+\S+"
        r"|(?:trap2?|inform)sink\s+\S+|identified\s+(?:(?:with|via)\s+\S+\s+)?(?:by|as|using)(?!\s+password\b(?=\s*[('\"]))|pre-shared-key"
        r"|(?:radius|tacacs)\S*\s+key|(?:incoming|outgoing)user\s+\S+)\s+",
    ),
    make_secret_pattern("identified", r"\bidentified\s[^;\n]{1,300}?\sreplace\s+", QUOTED + "(?P<bare>)"),
    make_secret_pattern(
        "crypt(",
        r"""\b(?:pgp_sym|aes|des)_(?:en|de)crypt\((?:'[^']{0,2000}'|[^,'()]{1,200}),\s*""",
        QUOTED + "(?P<bare>)",
    ),
    # What audit records of the keys that were typed at the prompt for a password.
    make_secret_pattern(" data=", r"""\bcomm="?(?:su|sudo|passwd|login|ssh|kinit)"? data=(?=")"""),
    make_secret_pattern("createuser", r"\bcreateuser\s+\S+\s+(?:md5|sha\S*)\s+(?:\"[^\"]*\"|\S+)\s+(?:des|aes\S*)\s+"),
    make_secret_pattern("createuser", r"\bcreateuser\s+\S+\s+(?:md5|sha\S*)\s+"),
    make_secret_pattern("usmuser", r"\busmuser\s+(?:\S+\s+){6}", REST_OF_LINE),
    make_secret_pattern("stonith_host", r"\bstonith_host\s+(?:\S+\s+){4}", REST_OF_LINE),
    make_secret_pattern(
        "authentication-key digest-key isakmp",
        r"\b(?:authentication-key|message-digest-key\s+\d+\s+md5|isakmp\s+key)\s+(?>(?:\d\s+)?)",
    ),
    make_secret_pattern("authentication", r"^[ \t]*(?:vrrp\s+\d+\s+)?authentication\s+text\s+"),
    make_secret_pattern("=s:", r"\bkey\d?=s:"),
    make_secret_pattern("iscsi:", r"\biscsi:[^\s:@]+:", NO_QUOTES + r"(?P<bare>[^\s@]+)(?=@)"),
    make_secret_pattern("secret,", r"\bsecret,\S{0,200}\bdata="),
    make_secret_pattern("securestring", r"\bconvertto-securestring\s+(?>(?:-string\s+)?)"),
    # Names and values as arguments: define('DB_PASSWORD', 'x'), db.auth("admin", "x").
    make_secret_pattern(
        "<name>", rf"""\(\s*["'][\w.-]{{0,60}}{NAMES}[\w.-]{{0,60}}["']\s*,\s*""", QUOTED + r"(?P<bare>)(?=\s*\))"
    ),
    make_secret_pattern(".auth(", r"""\.auth\(\s*["'][^"'\n]{1,99}["']\s*,\s*""", QUOTED + "(?P<bare>)"),
    make_secret_pattern("password(", r"\bpassword\(\s*", QUOTED + "(?P<bare>)"),
    make_secret_pattern("stats", r"\bstats\s+auth\s+[^\s:]+:")._replace(hints=("stats ",)),
    make_secret_pattern("ommysql ompgsql", r":om(?:my|pg)sql:(?:[^\s,]+,){3}"),
    make_secret_pattern("$user", r"^\$user\d+\$=", exempt=is_harmless_value),
    make_secret_pattern("sst_auth", r"""sst_auth["']?\s*:\s*["']?[\w.@-]+:"""),
    # A line of Postfix's sasl_passwd.  Its host has the name or the port of a mail server.  Behind the header of a
    # log line, where other messages look similar, it needs brackets and a port.
    make_secret_pattern(
        ":587 :465 ]:25 smtp mail. relay.",
        r"(?:^(?=\S*(?:\]:|:587\s|:465\s|smtp|mail\.|relay\.))\[?[\w-]+(?:\.[\w-]+)+\]?(?::\w+)?"
        rf"|{MESSAGE_BEGINS}\[[\w.-]+\]:(?:25|465|587)|^[\w-]+:(?:465|587))\s+[^\s:]+:",
        NO_QUOTES + r"(?P<bare>(?!//)\S+)$",
    ),
    make_secret_pattern(
        '"auth" "encrypt"', r"""["'](?:auth|encrypt)["']\s*:\s*""", QUOTED + "(?P<bare>)", is_unlike_password
    ),
    make_secret_pattern("<name>", r"^\s*secret\s+", VALUE + r"(?=\s*;)"),
    make_secret_pattern("psk xauth eap ntlm", r":\s*(?:psk|xauth|eap|ntlm)\s+", QUOTED + "(?P<bare>)"),
    # What `pveum user token add` prints, and what chpasswd reads for the user of pcsd.
    make_secret_pattern(
        "value",
        r"^\s*[|\u2502]\s*value\s*[|\u2502]\s*",
        NO_QUOTES + r"(?P<bare>[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})",
    ),
    make_secret_pattern("hacluster:", r"^\s*hacluster:", NO_QUOTES + r"(?P<bare>(?!haclient\b)[^\s:]+)$"),
    # ~/.pgpass and /etc/shadow.
    make_secret_pattern(
        ":*: :5432: :5433: :6432:",
        rf"{MESSAGE_BEGINS}(?!{IPV6_ADDRESS})[\w.*-]+:(?:\d{{4,5}}|\*):[\w*-]+:[\w*.-]+:",
        NO_QUOTES + r"(?P<bare>\S+)$",
    ),
    make_secret_pattern(":::", r"^[\w.-]+:", NO_QUOTES + r"(?P<bare>[^\s:*!]{8,})(?=:\d{4,5}:\d*:\d*:\d*:)"),
    make_secret_pattern(
        "private secret",
        KEY_BEGINS,
        NO_QUOTES + rf"(?P<bare>(?=(?s:.){{0,300}}?[A-Za-z0-9+/]{{20}})(?s:.)+?)(?={KEY_ENDS}|-----BEGIN|\Z)",
    ),
    # Tokens of known makers, JSON web tokens and hashes of passwords show by themselves what they are.
    make_secret_pattern(
        "akia asia aiza ghp_ gho_ ghu_ ghs_ ghr_ hub_pat glpat xox k_live_ k_test_ eyj hvs. ya29. grub. == slack bot",
        "",
        NO_QUOTES
        + r"(?P<bare>(?-i:\b(?:AKIA|ASIA)[0-9A-Z]{16}\b|\bAIza[\w-]{35}|\bgh[pousr]_\w{20,}|\bgithub_pat_\w{20,}"
        r"|\bglpat-[\w-]{20,}|\bxox[abeoprs]-[\w-]{10,}|\b[sr]k_(?:live|test)_\w{10,}|\b(?:hvs|ya29)\.[\w-]{20,}"
        r"|\beyJ[\w-]{10,}\.[\w-]{10,}(?:\.[\w-]*)?|\bgrub\.pbkdf2\.\w+\.\d+\.[\w.]{20,}|\bAQ[\w+/]{36}=="
        r"|(?<=\.slack\.com/services/)[\w/]{20,}|\bbot\d{8,}:[\w-]{30,}))",
    ),
    make_secret_pattern(
        "ls0tls1crudjti scram-sha",
        "",
        NO_QUOTES  # the first is a private key that was encoded in Base64 once more
        + r"(?P<bare>(?-i:LS0tLS1CRUdJTi\w{0,24}?(?:UFJJVkFUR|QUklWQVRF|BSSVZBVE)[\w+/=]+"
        r"|SCRAM-SHA-\d+\$\d+:[\w+/=$:]+))",
    ),
    make_secret_pattern(
        "$ {s {m",
        "",
        NO_QUOTES + r"(?P<bare>(?-i:\$(?:1|2[abxy]|5|6|7|g?y|apr1)\$[\w./$=]{20,}|\{S{0,2}(?:SHA|MD5)\d*\}[\w+/=]{16,}"
        r"|\$(?:argon2(?:id?|d)|scrypt|pbkdf2(?:-sha\d+)?)\$[\w.,+/$=]{20,}))",
    ),
)

# <property name="passwd" value="x"/>; the elements and changes of a CIB are read by `parameters`.
ELEMENT = compile_lazily(r"<[^<>]+")
NAMED = rf"""(?i)\b(?:id|name)=\\*["'][^"']{{0,200}}?(?:{NAMES}|{WORDS})[^"']{{0,60}}["']"""
BESIDE = make_secret_pattern("value=", r"\bvalue=")
