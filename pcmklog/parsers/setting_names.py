"""Tell whether the name of a setting describes a limit, a time or a choice, and whether a value is of that kind.

One word of a name does not make its value secret: `password_min_length` is a length, and `session_store` is a choice.
"""

import re
from collections.abc import Sequence
from functools import cache, lru_cache

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily

UNIT = r"(?i: ?(?:[kmgt]i?b?|[mu]?s|sec(?:ond)?s?|min(?:ute)?s?|h(?:our)?s?|d(?:ay)?s?|w(?:eek)?s?|[yb%]))"
PHYSICAL_UNIT = (
    r"[kMG]?Hz|dB(?:FS|[Amiu])?|LUFS|[kMG]?(?:bps|bit|baud)|[kMG]?(?:B|bit|l|m3?|req|r)?/(?:s|sec|min|m|h)|[km]?(?:V|Wh?|VA|Ah)"
    r"|m?bar|[hk]?Pa|psi|rpm|fps|ppm|dpi|px|[kcmn]m|kg|ml|ns|(?:\u00b0|deg)[CF]?|iops|EUR|USD|GBP|CHF"
)
PERIOD = r"(?:(?:every|each|after)[_ -])?\d{1,4}[_-]?(?:(?:sec(?:ond)?|min(?:ute)?|hour|day|week|month|year)s?|ms)"
MEASUREMENT = compile_lazily(
    rf"[+-]?\d{{1,5}}(?:[.-]\d{{1,5}})? ?(?:{PHYSICAL_UNIT})|{PERIOD}|(?:every|each|after)[_ -]\d{{1,4}}[smhdw]"
    r"|20\d\d-[01]\d-[0-3]\d"
)
"""A date, or a number with a unit that no password ends in, such as `85Hz` or `every-10min`."""
QUANTITY = compile_lazily(
    rf"[+-]?\d{{1,12}}(?:\.\d{{1,3}})?{UNIT}?|\d{{1,4}}(?:[-,:]\d{{1,4}}){{1,16}}|(?:\d{{1,3}}[dhms]){{2,4}}"
    r"|PT?(?:\d{1,4}[DHMS]){1,3}|(?i:unlimited|infinity|infinite|never|forever|auto|default|disabled)"
)
"""A number with or without a unit, a range or list of numbers, a duration, or a word for the lack of a limit."""
UNLIKE_PIN = compile_lazily(rf"-?\d{{1,3}}|\d{{1,5}}(?:00|{UNIT})|\d{{1,3}}(?:[-,]\d{{1,3}}){{1,16}}")
"""A quantity that is too short or too round for a PIN, or that has a unit or is a range."""
LIKE_PIN = compile_lazily(r"\d{6,}(?<!00)")
ALGORITHM = compile_lazily(
    r"(?i)(?:hmac-?|scram-)?(?:s?sha|md|aes|rsa|[ehr]s)-?\d[\d-]{0,6}(?:_?crypt)?|(?:xxhash|murmur|crc|siphash)\d{0,3}|[bs]crypt|yescrypt|argon2(?:id?|d)?|pbkdf2(?:[_-]sha\d+)?"
)
PLAIN_WORD = compile_lazily(r"(?:[A-Z]?[a-z]{2,16}|[A-Z]{2,16})(?:[_-](?:[a-z]{2,16}|[A-Z]{2,16}))?")
JOINED_WORDS = compile_lazily(
    r"[a-z]{2,16}(?:(?:[_.,-](?:[a-z]{2,16}|v?\d{1,4})){1,3}|:\d{2,5})|urn(?::[a-z-]{2,20}){2,8}"
)
DOTTED_WORDS = compile_lazily(r"[a-z_]{2,20}(?:\.(?:[a-z_-]{1,20}\d{0,3}|[*#])){1,5}")
FILE = compile_lazily(r"~?/(?:etc|var|usr|opt|home|root|srv|run|tmp|mnt|\.ssh)/[\w./@-]*")
FILE_WORD = compile_lazily(r"\w*(?:file|path|dir|directory)|location")
CHOICE_PART = (
    r"(?:[A-Za-z]{1,5}\d{1,3}(?:id)?|(?:ed|x|curve)25519|(?>(?:[A-Z]?[a-z]{2,16}){1,3})[A-Z]{0,4}|[A-Z]{1,16})"
)
CHOICE = compile_lazily(rf"(?=.{{1,60}}$)[+^-]?{CHOICE_PART}(?:[_.,+-](?:{CHOICE_PART}|\d{{1,3}}[a-z]?))*")
"""Plain words, and the names of algorithms such as `scram-sha-256`."""
SWITCH = compile_lazily(r"(?i)[01]|always|never|on_create|required|optional|mandatory|auto|(?:en|dis)abled?")
PASSWORD_WORD = compile_lazily(r"\w*(?:pass|pw)\w*|pin")
LIST_WORD = compile_lazily(r"\w*(?:s|cipher|suite)")
BOUNDS = frozenset(("max", "min", "maximum", "minimum", "num", "total"))
NAME_PART = rf"(?>(?:[a-z]{{1,16}}\d{{1,4}}|{CHOICE_PART}|[a-z]|\d{{1,4}}(?:[a-z]\d?)?)(?![A-Za-z\d]))"
NAME = compile_lazily(
    rf"(?=.{{1,80}}$)(?!\d){NAME_PART}(?:[_./-]{NAME_PART}|:[a-z]+(?=:))*(?:@[A-Z-]+(?:\.[A-Z-]+)+|[_.:/-])?"
)
"""Words and small numbers, as people choose them for names."""
PATH = r"~?(?:/[a-z.][a-z_.-]*\d{0,3}){2}[\w./@-]*"
HOST = (
    r"(?:[a-z][a-z\d-]*\.){2,8}[a-z]{2,12}|[a-z][a-z\d-]*\.(?:com|net|org|local|lan|internal)|\d{1,3}(?:\.\d{1,3}){3}"
)
MAILBOX = r"[a-z][a-z._-]{1,40}@(?:[a-z][a-z\d-]{1,40}\.){1,4}[a-z]{2,3}"
FORMS_BY_HEAD = tuple(
    (compile_lazily(head), compile_lazily(form))
    for head, form in (
        (
            FILE_WORD.pattern,
            rf"{FILE.pattern}|{PATH}|[\w./-]+\.(?:txt|key|pem|gpg|json|ya?ml|jks|p12)",
        ),
        (
            "header",
            r"(?i:authorization|cookie|x(?:-[a-z]{2,16}){1,5})|[A-Z][a-z]+(?:-[A-Z][a-z]+)*-(?:Key|Token|Auth|Id)",
        ),
        ("env|var|envvar", r"[A-Z]{2,16}\d?(?:_[A-Z]{1,16}\d?)+|[A-Z]{0,12}(?:PASS|PASSWORD|PWD|TOKEN|SECRET|KEY)"),
        (
            "url|uri|endpoint|issuer|audience",
            r"https?://[a-z\d.-]+(?::\d{1,5})?(?!\S*hook)(?:/[a-z._-]{0,24}+[\d.]{0,4})*",
        ),
        ("host|hostname|server|address|addr|domain", rf"(?:{HOST})(?::\d{{1,5}})?"),
        (
            "prompt",
            r"(?:[A-Za-z]{1,16} ){0,8}(?i:password|passphrase|pin|token|code)(?: [A-Za-z%]{1,16}){0,4} ?[:?>] ?",
        ),
        ("id", r"[a-z]+(?:[/_-][a-z]+\d{0,4})+|[a-z][a-z_.-]*\d{0,2}@[a-z]+![a-z][a-z_-]*\d{0,2}"),
        ("module|plugin|provider|handler|driver|engine|backend", r"[a-z]+(?:[_.][a-z]+\d{0,3}){1,7}"),
        ("path", r"(?:kv|secrets?)\d?(?:/[a-z_-]+\d{0,4})+|[a-z_-]+(?:/[a-z_-]+\d{0,4}){2,}"),
        (r"\w*dir|directory", r"/[a-z]+/?"),
        (r"credentials|\w*secrets|key", FILE.pattern),
        ("mail|email|sender|recipient", MAILBOX),
        ("pass", r"\d{1,5}(?:[.-]\d{1,5})? ?[kM]?Hz"),  # of a filter
        ("maps?", rf"(?:hash|lmdb|btree|regexp|pcre|ldap):{FILE.pattern}"),
        ("store|keystore|truststore", r"(?:classpath:|file:)?[\w./-]+\.(?:jks|p12|pfx)"),
        ("scopes?|audience", r"(?:api://)?[a-z_.-]{2,30}(?:[:,][a-z_.-]{2,30}){0,8}"),
    )
)
"""For the last word of a name, the form that its value has if the value is what that word says."""
COMMAND_WORD = compile_lazily(r"\S+")
PLAIN_ARGUMENT = compile_lazily(rf"{FILE.pattern}|{PATH}|/s?bin/[a-z\d_.-]+|--[a-z-]+|-[A-Za-z]|%[a-z]|\|")
PRINTERS = ("echo", "printf", "yes")
VERBS = frozenset(("update", "use", "ask", "require", "enable", "disable", "allow", "permit", "skip", "no", "force"))


def names_quantity(words: Sequence[str]) -> bool:
    """Return whether the words of a name end like those of a limit, a time or a count."""
    return _is_listed("quantities", words[-1])


def names_choice(words: Sequence[str]) -> bool:
    """Return whether the words of a name end like those of a choice between methods or components."""
    return any(_is_listed(kind, words[-1]) for kind in ("choices", "components"))


def names_choices(words: Sequence[str]) -> bool:
    """Return whether the words of a name end like those of a list of methods, as in `ssl_ciphers`."""
    return names_choice(words) and LIST_WORD.fullmatch(words[-1]) is not None


def names_label(words: Sequence[str]) -> bool:
    """Return whether the words of a name end like those of another name, or of a pattern for names."""
    return _is_listed("labels", words[-1])


def names_carrier(words: Sequence[str]) -> bool:
    """Return whether the last word of a name leaves open what its value is, as in `token_value` and `DB_ROOT`."""
    return _is_listed("carriers", words[-1])


def names_command(words: Sequence[str]) -> bool:
    """Return whether the words of a name end like those of a command, as in `ssl_passphrase_command`."""
    return len(words) > 1 and _is_listed("commands", words[-1])


def names_login(words: Sequence[str]) -> bool:
    """Return whether the words of a name announce a value of the form `user:password`."""
    return [*words[-2:]] in (["sst", "auth"], ["basic", "auth"], ["stats", "auth"])


def names_switch(words: Sequence[str]) -> bool:
    """Return whether the words of a name begin like those of a permission, as in `PermitRootLogin`."""
    return len(words) > 1 and words[0] in ("permit", "allow", "deny", "enable", "disable")


def names_flag(words: Sequence[str]) -> bool:
    """Return whether an option with these words takes no value, as `--password-stdin` and `--ask-pass` do."""
    return len(words) > 1 and (_is_listed("flag_beginnings", words[0]) or _is_listed("flag_endings", words[-1]))


def measure_plain_command(command: str) -> int:
    """Return where the first word of a command that supplies a secret begins which may be that secret.

    >>> [*map(measure_plain_command, ("/usr/bin/getpw -f /etc/pw", "/usr/bin/getpw tulip", "echo /a/b", "tulip"))]
    [25, 15, 5, 0]
    """
    prints = False
    for word in COMMAND_WORD.finditer(command):
        is_printer = word[0].rpartition("/")[2] in PRINTERS
        if word.start() == 0:
            is_plain = word[0] in PRINTERS or _is_listed("readers", word[0]) or _is_program_path(word[0])
        else:
            is_plain = not prints and PLAIN_ARGUMENT.fullmatch(word[0]) is not None
        if not is_plain:
            return word.start()
        prints = is_printer or re.fullmatch(r"-[pPw]|--[a-z-]*(?:pass|password|passphrase|secret)", word[0]) is not None
    return len(command)


def _is_program_path(word: str) -> bool:
    return word.startswith("/") and PLAIN_ARGUMENT.fullmatch(word) is not None


def is_keyword(value: str) -> bool:
    """Return whether a value is a word between which the settings of many programs choose, such as `hourly`."""
    return _is_listed("keywords", value.lower())


def is_declaration(word: str) -> bool:
    """Return whether a directive of one word begins a section and takes its name."""
    return _is_listed("declarations", word)


def is_topic(word: str) -> bool:
    """Return whether a word may name a secret, but before another word only says what a setting is about."""
    return _is_listed("topics", word)


def names_agent_parameter(words: Sequence[str]) -> bool:
    """Return whether a known agent documents this parameter as a name, an id or a pattern."""
    return _is_listed("agent_parameters", "".join(words))


def matches_kind(words: Sequence[str], value: str) -> bool:
    """Return whether a value is the number, duration, switch or plain word that the words of a name announce.

    >>> [matches_kind(["token", "ttl"], value) for value in ("15m", "tulip")], matches_kind(["auth", "mode"], "ldap")
    ([True, False], True)
    """
    is_about_password = any(map(PASSWORD_WORD.fullmatch, words))
    if words[0] in VERBS and SWITCH.fullmatch(value):
        return True
    if words[-2:] == ["routing", "key"]:  # the topic of a message broker, unlike the key of a paging service
        return DOTTED_WORDS.fullmatch(value) is not None
    if QUANTITY.fullmatch(value):
        if is_about_password and LIKE_PIN.fullmatch(value):
            return False
        return names_quantity(words) or words[0] in BOUNDS or _is_listed("choices", words[-1])
    return _matches_word(words, value, is_about_password=is_about_password)


def _matches_word(words: Sequence[str], value: str, *, is_about_password: bool) -> bool:
    if any(head.fullmatch(words[-1]) and form.fullmatch(value) for head, form in FORMS_BY_HEAD):
        return True
    if names_command(words):
        return 0 < measure_plain_command(value) == len(value)
    if is_about_password and _is_listed("components", words[-1]):
        return _is_password_store(value) or is_keyword(value) or bool(ALGORITHM.fullmatch(value))
    if _is_listed("references", words[-1]):
        may_be_password = is_about_password and _is_listed("ambiguous_references", words[-1])
        return not may_be_password and bool(CHOICE.fullmatch(value) or NAME.fullmatch(value))
    if _is_listed("accounts", words[-1]):
        is_unlike_word = not (is_about_password or value.isalpha() or words[-1] == "id")
        return len(words) > 1 and (is_unlike_word or _names_other_subject(words)) and NAME.fullmatch(value) is not None
    return names_choice(words) and CHOICE.fullmatch(value) is not None


def _is_password_store(value: str) -> bool:
    """Return whether a value names a place for passwords, perhaps with a qualifier as in `vault-agent`."""
    parts = re.split("[_-]", value.lower())
    return (
        len(parts) <= 2 and all(map(str.isalpha, parts)) and any(_is_listed("password_stores", part) for part in parts)
    )


def _names_other_subject(words: Sequence[str]) -> bool:
    """Return whether the last word does not say whose secret a value is, as it may in `password_user`."""
    if words[-1] == "id":
        return words[-2] == "key" and "access" not in words
    return words[-1] not in ("user", "host") or _is_listed("facilities", words[-2])


@lru_cache(1 << 12)
def _is_listed(kind: str, word: str) -> bool:
    words, endings = _load_words(kind)
    return word in words or word.endswith(endings)


@cache
def _load_words(kind: str) -> tuple[frozenset[str], tuple[str, ...]]:
    """Return the entries of a list, and those that also match the end of a longer word."""
    entries = packaged.table("pcmklog.parsers", "setting_names.toml")[kind].split()
    return frozenset(entries), tuple(entry[1:] for entry in entries if entry.startswith("*"))
