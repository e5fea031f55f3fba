"""Find the secrets in the value of a parameter or of an environment variable.

The name decides first.  If it does not mark the whole value, the value is read as a command line: its assignments
and long options are judged by their own names, and any other word by its position and its appearance.

    password    tulip                                       the whole value
    run_opts    -e DB_PW=tulip --basic-auth ops:tulip       named options
    trap_opts   -a SHA -A tulip                             a short option that usually takes a password
    recipient   https://chat.example/hooks/x7k2m9q4w1z8     a generated part of a URL
    extra       kestrel28vx                                 a word that looks like a password
"""

import re
from collections.abc import Iterator
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.spans import merge_spans
from pcmklog.parsers.secret_names import (
    Rating,
    describes_value,
    is_descriptive,
    is_flag,
    locate_secret,
    may_name_secret,
    rate_name,
)
from pcmklog.state.host.commands.option_owners import is_other_argument
from pcmklog.state.host.peers.plain_values import Span, is_built_from_words, is_plain_value

NO_SECRET = compile_lazily(
    r"(?i)\**|true|false|yes|no|on|off|none|null|\(null\)"
    r"|(?-i:\$\{?[A-Z_]+\}?|<[a-z_ -]+>)|@/(?:etc|root|var|opt|home|run)/[\w./-]+"
)
"""A value that a collector has masked, a switch, a placeholder, or a reference to a variable or a file."""
MASK = "[hidden by pcmklog]"
"""What outputs have instead of a secret.  A redacted copy has it in its input too."""
PATH = compile_lazily(
    r"@?(?:~|\.{1,2}|\$\{?\w+\}?)?/(?:(?:[a-z.][\w.@:%,-]*|[A-Z]\w{1,9})(?:/[\w.@:%,*&-]*)+|[a-z_.-]*\d{0,3})"
)
DIRECTORY_NAME = compile_lazily(r"(?i)(?:dir|directory|mount_?point|home|(?<![a-z])device|(?<![a-z])path)$")
"""The value of such a parameter is one path, whatever characters it has."""
FILE_OR_HOST = compile_lazily(r"[\w.@+-]+\.[a-z]{2,8}\d?(?:\.\d+)*(?::\d+)?")
RESERVATION_KEY = compile_lazily(r"(?i)(?:0x)?[\da-f]{1,16}")
"""The parameter `key` of fence_scsi and fence_mpath, which any node can read from the disk."""
MAPS_OF_NODES = ("pcmk_host_map", "pcmk_delay_base")

NAME = r"[^\W\d][\w.-]{0,80}+"
NAMED = compile_lazily(
    rf"""(?<![\w.-])(?:(?:-D|--?)?(?P<assigned>{NAME})(?:\\?["']?\s?=>?[ ]?(?!{NAME}=[^=])|\\?["']:\s*|:\s+)"""
    rf"""|(?P<prefix>{NAME}):(?=[^\s:/])"""
    rf"""|(?<![^\s"'])(?:--?(?P<option>(?=\w\w){NAME})|(?P<word>{NAME}))\s+(?![-=]))"""
    r"(?:(?i:bearer|basic|token)\s+(?!-)|(?<=[Aa]uthorization: )[A-Za-z-]{2,20} (?=[^\s-]))?"
)
"""What introduces a value: `name=`, `"name":`, `name:`, `Header: Bearer`, `--option` or a mere word."""
VALUE = compile_lazily(
    r"""\\?(["'])(?P<quoted>.*?)(?:\\?\1|$)|\{(?P<braced>[^{}"]+)\}"""
    r"""|(?P<bare>(?:\\ |(?![;,&][\w .-]{1,40}=|;?["']?(?:\s|$)).)+)"""
)
SHORT_OPTION = compile_lazily(
    r"""(?<![^\s"'])-(?P<letter>[A-Za-z])(?:\s+(?!-)|(?<=[pPw])(?=\S{5})(?![a-z-]+(?:[\s=]|$)))"""
)
PASSWORD_LETTERS = frozenset("pPwWaAXkKy")
"""As in mysql, ipmitool, ldapsearch, redis-cli, the SNMP tools, openssl and nsupdate."""
WITHOUT_PASSWORD_LETTERS = compile_lazily(
    r"(?i)(?:run|ssh|java|catalina|tomcat_start|edir_jvm|squid|named|rndc|send_arp|qnetd|migrate)_opt(?:s|ions)"
)
"""Documented parameters of agents that are passed to a program in which none of these letters takes a password."""
TSIG_KEY_NAME = compile_lazily(r"hmac-[a-z\d-]{3,12}:[\w.-]{1,80}:(?=.)")
"""What precedes the secret in the option `-y` of nsupdate and dig."""
STORED_SECRET = compile_lazily(r"--secret[ =][a-z]+(?:[_.-][a-z]+\d?)+(?![^\s,])")
"""An option of a container engine, which takes the name of a secret that the engine has stored."""
KEY_LETTERS = frozenset("kKy")
TAKES_WORD_AS_KEY = compile_lazily(r"openssl|ipmi|pk12util|\benc\b")
NAME_LETTERS = frozenset("hHuUlnrdiI")
"""Options that usually take a host, user, database or interface."""
SNMP = compile_lazily(r"(?i)snmp|trap|-v ?(?:1|2c)\b")
"""In the name or the value, if `-c` is followed by a community."""
ALGORITHM = compile_lazily(
    r"(?i)(?:sha|md5|aes|des|rsa)[\d-]*|basic|digest|password|plain|ldap|pam|krb5\w?|kerberos|sourceip[a-z-]*"
)
USER_NAME = compile_lazily(r"(?i)(?:user(?:name|id|s|_?list|_?info)?|login(?:_?info)?|logon|account|admin|connect|^u)$")
AFTER_USER = compile_lazily(r"[\w.@\\-]{1,80}[:%/,](?!/)(?P<secret>[^\s@]{5,}+)")
LOGINS = compile_lazily(r"[\w.-]{1,80}:[^\s,]+(?:[, ][\w.-]{1,80}:[^\s,]+)+")
LISTED_PASSWORD = compile_lazily(r":([^\s,]+)")
BEFORE_HOST = compile_lazily(
    r"""://[^\s/:@]{0,100}:(?!\d{1,5}/)(?P<in_url>[^\s"']{1,300})@"""
    r"""|(?:(?<![^\s"'=])|(?<=thin:)|(?<=oci:))[\w.-]{1,64}[:/](?!/)(?P<bare>[^\s"'/]{3,300})@(?!sha256:)(?=[\w/])"""
)
LOGIN_AT_HOST = compile_lazily(r"[a-z][a-z_.-]{0,30}\d{0,2}:[^\s@]+@(?:[a-z][a-z\d-]*\.){2,6}[a-z]{2,12}(?::\d{1,5})?")
URL_USER = (
    r"(?:(?:sql|postgres|db|rediss?|amqps?)://[\w.-]{0,64}:(?=\d{1,5}/\S{1,200}@)"
    r"|://[\w.-]{0,64}:(?!\d{1,5}\b|[$%{<\[*/\s]))"
)
"""What precedes the password in a URL.  In the URL of a database, the password may begin like a port."""
UNENCODED_PASSWORD = r"(?P<bare>(?:[^\s@<>]{1,64} ){0,5}[^\s<>]{1,200})(?=@\w)"  # noqa: S105 - a pattern
"""A password in a URL, which may have blanks and quotes."""
URL_LOGIN = compile_lazily(URL_USER + UNENCODED_PASSWORD)
URL = compile_lazily(r"""://(?:(?P<user>[^\s/:@"']{1,300})@)?(?P<host>[^\s/?#"']*)(?P<rest>[^\s"']*)""")
URL_PART = compile_lazily(r"[^/?#&=;@:]{8,}")
HOST_LABEL = compile_lazily(r"[\w-]{12,}")
RECEIVER_NAME = compile_lazily(r"(?i)^recipient$|webhook|hook_?(?:url|uri|path|id)")
HOOK_FOLDER = compile_lazily(r"(?i)/(?:\w*hooks?|ping|push|tokens?|keys?)/")
"""Whoever knows the address of such a receiver can post to it, so the address itself is the credential."""
ROUTE_WORD = compile_lazily(
    r"(?i)(?:(?:alert|api|channel|enqueue|event|hook|incident|incoming|integration|manager|message|notification|notify"
    r"|publish|send|service|trigger|web|workflow)s?[_.-]?){1,4}\d?"
)
"""A usual part of a receiver's address.  Any other word may be the credential, as the topic of ntfy is."""
HOST_SCHEMES = ("http", "https", "snmp", "smtp", "smtps", "tcp", "udp", "syslog", "amqp", "amqps", "mqtt", "file")
"""Other schemes of receivers, such as `slack://`, have a token in the place of the host."""
WORD = compile_lazily(r"""[^\s"',;=(){}\[\]|]+(?:=+(?![^\s"',;]))?""")
NAME_OR_KEY = compile_lazily(r"""(?<![^\s"',;=])(?!-)[^\s"',;=/@]++(?![/=])""")
"""A word that is neither an option nor part of a path."""
SEPARATOR = compile_lazily(r"[_.:/@-]")
SIGNS = "!#$%^&*+?~"
GENERATED = compile_lazily(
    r"(?=\w{8})(?:\d*+[A-Za-z]++\d++[A-Za-z]{2}|(?:[A-Za-z]*+\d++[A-Za-z]){2})\w*"  # digits between letters
    r"|[A-Za-z]{5,}\d{3,}|\d{3,}[A-Za-z]{5,}|[A-Za-z]{20,}|[A-Z]{16,}|\d{16,}"
    r"|(?=[a-z]{12})[a-z]*?[b-df-hj-np-tv-z]{7}[a-z]*"  # too many consonants for words
    r"|(?=\w{10})[A-Z]*(?:[a-z]{1,2}[A-Z]+){3}[A-Za-z]*",  # the case changes too often for words
    re.ASCII,
)
WORDS_WITH_NUMBER = compile_lazily(
    r"[A-Z][a-z]+[_.@-]\d{4}\W?|[A-Z][a-z]{2,}(?:[_.-][A-Za-z][a-z]{2,}){1,5}[_.-]?\d{1,6}\W?"
)
NUMBERED_NAME = compile_lazily(
    r"(?!spring|summer|autumn|fall|winter|welcome|change|letmein|qwert|admin|pass|secret)[a-z]{3,16}\d{1,8}"
)
"""One word with a number, unless people commonly begin their passwords with that word."""
RANDOM_PART = compile_lazily(r"[A-Za-z\d]{12,}")
CHARACTER_RUN = compile_lazily(r"[A-Z]?[a-z]+|[A-Z]+|\d+")
UUID = compile_lazily(r"(?i)[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}")
GROUPED = compile_lazily(r"(?=.*\d)[A-Z\d]{4,6}(?:-[A-Z\d]{4,6}){2,}|(?:(?=[a-z]*\d)[a-z\d]{4,6}(?:-|$)){3,}")
"""A licence key."""
BEFORE_RECEIVER = compile_lazily(
    r"snmp://([^\s@]+)@|([^\s@]+)@[\w.-]+:162$|((?=[a-z]*\d[a-z]+\d+[a-z]+\d)[a-z\d]{16,})@"
)
"""The community of an SNMP trap, or the generated address of a service that receives alerts by mail."""
TECHNICAL = compile_lazily(r"(?i)0x[\da-f]{1,16}|(?:sha|aes|utf|tls|iso|latin|cp|java|jdk|python)v?\d+[a-z]{0,4}\d?")
SHORTEST_KEY = 6  # characters; a shorter value of a parameter such as `auth` selects a method
LONGEST_MEAN_RUN = 2.5  # characters of one kind in a random string; names have longer syllables
SHORTEST = 8  # characters of a password that is recognised by its appearance

KNOWN_VARIABLE = compile_lazily(
    r"(?i:(?:PCMK|HA)_(?:log|debug|stderr|trace|blackbox|node|fail_fast|panic|authkey|remote|(?:ca|cert|crl|key)_file|tls"
    r"|dh_|ipc|cluster_type|quorum_type|stack|schema|valgrind|callgrind|use_logd|cib_timeout|shutdown_delay))\w*"
    r"|SBD_(?:DEVICE|PACEMAKER|STARTMODE|DELAY_START|WATCHDOG|TIMEOUT_ACTION|MOVE_TO|SYNC_RESOURCE|PIDFILE)\w*"
    r"|(?:SBD|COROSYNC|CMAN|FENCED|DLM|CONFIG_LOADER|CCSD|GROUPD|NOTIFYD)\w*_(?:OPTS|OPTIONS)|CONFIG_LOADER"
    r"|(?:LIBQB|VALGRIND|MALLOC|G|LC|LD)_\w+|LANG|TZ|PATH"
)
"""The variables of the daemons and their libraries.  A prefix is not enough, because sites use it too."""
NAMING_VARIABLE = compile_lazily(r"(?i)(?:user|name|host|server|node|group|domain|dev|device|file|dir|mode|type)s?$")


@lru_cache(1 << 14)
def find_secrets(name: str, value: str) -> tuple[Span, ...]:
    """Return the sorted and disjoint positions of the secrets in the value of a parameter.

    >>> find_secrets("smtp_pw", "tulip"), find_secrets("options", "-v -A tulip"), find_secrets("timeout", "20s")
    (((0, 5),), ((6, 11),), ())
    """
    value = value.replace(MASK, "*" * len(MASK))
    if _is_wholly_secret(name, value):
        return ((locate_secret(name, value), len(value)),)
    if name in MAPS_OF_NODES or value.isdecimal() or _is_cipher_list(name, value):
        return ()
    if _is_directory(name, value) or (NUMBERED_NAME.fullmatch(value) and is_descriptive(name)):
        return ()
    if name == "run_opts":
        value = STORED_SECRET.sub(lambda option: " " * len(option[0]), value)
    spans = [*_find_named_values(value), *_find_short_options(name, value), *_find_in_urls(name, value)]
    spans += (word.span() for word in NAME_OR_KEY.finditer(value) if _is_random(word[0]))
    spans += _find_after_user(name, value, 0)
    is_command = value.startswith(("/", "-")) and " " in value
    if is_command or (rate_name(name) is Rating.UNKNOWN and not describes_value(name, value)):
        spans += _find_by_appearance(value)
    return tuple(merge_spans(_drop_key_name(value, span) for span in spans if not NO_SECRET.fullmatch(value, *span)))


def find_variable_secrets(name: str, value: str) -> tuple[Span, ...]:
    """The same for a variable of a cluster daemon; one that the site added is secret unless it is plainly harmless."""
    is_name = NAMING_VARIABLE.search(name) and not may_name_secret(name) and not looks_generated(value)
    if KNOWN_VARIABLE.fullmatch(name) or is_name or all(map(_is_plain_argument, value.split())):
        return find_secrets(name, value)
    return ((0, len(value)),)


def has_secret(name: str, value: str) -> bool:
    """Return whether the value of a parameter is a secret or contains one."""
    return bool(find_secrets(name, value))


def replace_secrets(name: str, value: str, placeholder: str) -> str:
    """Return the value of a parameter with a placeholder instead of each secret."""
    for begin, end in reversed(find_secrets(name, value)):
        value = value[:begin] + placeholder + value[end:]
    return value


def looks_generated(word: str) -> bool:
    """Return whether a word looks like a password or a key, and not like a name, a path or a quantity.

    >>> [*map(looks_generated, ("kestrel28vx", "Autumn-2031", "p@ss+w0rd", "rsc_SAP_HA1", "db01.example.com"))]
    [True, True, True, False, False]
    """
    if GROUPED.fullmatch(word):
        return True
    if len(word) < SHORTEST or _is_harmless(word) or FILE_OR_HOST.fullmatch(word) or is_built_from_words(word):
        return False
    if any(map(WORDS_WITH_NUMBER.fullmatch, word.split(":"))) or UUID.fullmatch(word):
        return True
    parts = [part for part in SEPARATOR.split(word) if not TECHNICAL.fullmatch(part)]
    if any(GENERATED.fullmatch(part) or _is_mixed(part) for part in parts):
        return True
    has_sign = any(sign in word[1:] for sign in f"{SIGNS}@")
    return has_sign and _count_kinds(word) > 2


def _is_random(word: str) -> bool:
    """Return whether a word is so unlike any name that it is hidden even where a name is expected."""
    if _count_kinds(word) < 3 or len(word) < SHORTEST or _is_harmless(word):
        return False
    if _count_kinds(word) > 3 and "%" not in word and "$" not in word:
        return True
    parts = filter(_is_mixed, RANDOM_PART.findall(word))
    return any(len(part) / len(CHARACTER_RUN.findall(part)) < LONGEST_MEAN_RUN for part in parts)


def _is_mixed(part: str) -> bool:
    return len(part) >= SHORTEST and _count_kinds(part) > 2


def _count_kinds(word: str) -> int:
    return sum(any(map(is_kind, word)) for is_kind in (str.islower, str.isupper, str.isdigit, SIGNS.__contains__))


def _is_harmless(value: str) -> bool:
    return bool(PATH.fullmatch(value) or NO_SECRET.fullmatch(value) or ALGORITHM.fullmatch(value)) or is_plain_value(
        value
    )


def _is_plain_argument(word: str) -> bool:
    return _is_harmless(word.partition("=")[2] if word.startswith("-") and "=" in word else word)


def _is_wholly_secret(name: str, value: str) -> bool:
    rating = rate_name(name)
    if may_name_secret(name) and describes_value(name, value):
        return False
    if rating is Rating.SECRET:
        return not NO_SECRET.fullmatch(value)
    if not may_name_secret(name) or (name == "key" and RESERVATION_KEY.fullmatch(value)):
        return False
    is_pin = value.isdecimal() and len(value) > 3 and name.lower().endswith(("code", "key"))
    if is_pin or GROUPED.fullmatch(value):
        return True
    if rating is Rating.DESCRIPTION and value.isdecimal():  # a number that `describes_value` takes for a PIN
        return len(value) >= SHORTEST_KEY
    is_choice = rating in (Rating.SUSPECT, Rating.DESCRIPTION) and len(value) < SHORTEST_KEY
    return not (is_choice or _is_harmless(value) or _is_url(value))


def _is_directory(name: str, value: str) -> bool:
    """Return whether a value is only a path, without options, a login or the query of a URL."""
    if not DIRECTORY_NAME.search(name) or may_name_secret(name) or RECEIVER_NAME.search(name):
        return False
    return value.startswith("/") and not re.search(r" -|[=@]", value) and not HOOK_FOLDER.search(value)


def _is_cipher_list(name: str, value: str) -> bool:
    is_list = re.fullmatch(r"[!+@-]?[\w=@.-]+(?:[:,][!+@-]?[\w=@.-]+)+", value) is not None
    return is_list and "cipher" in name.lower() and not may_name_secret(name)


def _is_url(value: str) -> bool:
    return re.fullmatch(r"[a-z]{2,10}://\S+", value) is not None


def _locate_value(text: str, begin: int) -> Span:
    """Return the position of the value that begins at an offset, without its quotes."""
    found = VALUE.match(text, begin)
    return found.span(found.lastgroup) if found and found.lastgroup else (begin, begin)


def _find_named_values(text: str) -> Iterator[Span]:
    done = 0
    for named in NAMED.finditer(text):
        name = named["assigned"] or named["option"] or named["word"] or named["prefix"]
        if named["word"] or named["prefix"]:
            is_relevant = rate_name(name) is Rating.SECRET
        else:
            is_relevant = may_name_secret(name) or USER_NAME.search(name) is not None
        if named.end() < done or not is_relevant or (named["option"] and is_flag(f"-{name}")):
            continue
        begin, done = _locate_value(text, named.end())
        value = text[begin:done]
        if _is_wholly_secret(name, value) and not PATH.fullmatch(value):
            yield begin, done
        else:
            yield from _find_after_user(name, value, begin)


def _find_short_options(name: str, text: str) -> Iterator[Span]:
    letters = PASSWORD_LETTERS | {"c"} if SNMP.search(f"{name} {text}") else PASSWORD_LETTERS
    done = 0
    for option in SHORT_OPTION.finditer(text):
        letter = option["letter"]
        if option.end() < done or not (letter in letters or letter in "uU"):
            continue
        begin, done = _locate_value(text, option.end())
        value = text[begin:done]
        if letter in "uU":
            yield from _find_after_user(letter, value, begin)
        elif len(value) > 3 and _may_be_password_argument(name, text, letter, (begin, done)):
            yield begin, done


def _may_be_password_argument(name: str, text: str, letter: str, span: Span) -> bool:
    """Return whether the argument of an option that takes a password in some programs may be one here."""
    value = text[slice(*span)]
    if _is_harmless(value) or _is_port_mapping(value):
        return False
    if WITHOUT_PASSWORD_LETTERS.fullmatch(name) and letter != "p":
        return looks_generated(value)
    if is_other_argument(text, span[0]):
        return looks_generated(value) and not value.isalpha()
    if letter in KEY_LETTERS and re.fullmatch(r"[a-z-]{1,16}", value):  # most programs take no plain word as a key
        return TAKES_WORD_AS_KEY.search(f"{name} {text}") is not None
    return letter in "pP" or not is_built_from_words(value)


def _is_port_mapping(value: str) -> bool:
    return re.fullmatch(r"[\d.-]+:[\d.:-]+(?:/(?:tcp|udp))?", value) is not None


def _find_after_user(name: str, value: str, offset: int) -> Iterator[Span]:
    """Yield the password in a value such as `ops:tulip`, where the name only announces a user."""
    if not USER_NAME.search(name):
        return
    if LOGINS.fullmatch(value):
        listed = (found for found in LISTED_PASSWORD.finditer(value) if not _is_harmless(found[1]))
        yield from ((offset + found.start(1), offset + found.end(1)) for found in listed)
        return
    login = AFTER_USER.match(value)
    if login and not _is_harmless(login["secret"]) and not value.startswith(f"{login['secret']}:"):
        yield offset + login.start("secret"), offset + login.end("secret")


def _find_in_urls(name: str, text: str) -> Iterator[Span]:
    yield from _find_before_hosts(text)
    is_receiver = RECEIVER_NAME.search(name) is not None
    if is_receiver and name != "recipient" and "://" not in text:  # a part of an address, as in `webhook_path`
        yield from (part.span() for part in URL_PART.finditer(text) if looks_generated(part[0]))
    for url in URL.finditer(text):
        if _has_token_as_user(url):
            yield url.span("user")
        yield from _find_in_path(text, *url.span("rest"), is_receiver=is_receiver)
        if is_receiver:
            yield from _find_in_receiver_host(url)


def _find_before_hosts(text: str) -> Iterator[Span]:
    """Yield the passwords and communities that precede an `@` and a host."""
    if "@" not in text:
        return
    if receiver := BEFORE_RECEIVER.match(text):
        yield receiver.span(receiver.lastindex or 0)
    yield from (login.span("in_url" if login["in_url"] else "bare") for login in BEFORE_HOST.finditer(text))
    yield from (login.span("bare") for login in URL_LOGIN.finditer(text))


def _has_token_as_user(url: re.Match[str]) -> bool:
    user = url["user"] or ""
    is_web = url.string.endswith(("http", "https"), 0, url.start())
    return looks_generated(user) or (is_web and len(user) >= SHORTEST)


def _find_in_receiver_host(url: re.Match[str]) -> Iterator[Span]:
    """Yield the tokens in the host of a receiver's URL."""
    text, host = url.string, url.span("host")
    if text.endswith(HOST_SCHEMES, 0, url.start()):
        yield from (part.span() for part in HOST_LABEL.finditer(text, *host) if _is_token(part[0]))
    else:
        yield from (part.span() for part in URL_PART.finditer(text, *host))


def _find_in_path(text: str, begin: int, end: int, *, is_receiver: bool) -> Iterator[Span]:
    """Yield the secret parts of the path and the query of a URL.  Of a receiver, only words of the route stay."""
    folder = HOOK_FOLDER.search(text, begin, end)
    for part in URL_PART.finditer(text, begin, end):
        is_in_hook = folder is not None and part.start() >= folder.end() and not text.startswith("=", part.end())
        is_argument = text[part.start() - 1] in "=:#" and not _is_harmless(part[0])
        is_no_route = is_argument or not ROUTE_WORD.fullmatch(part[0])
        if is_in_hook or (is_receiver and is_no_route) or looks_generated(part[0]):
            yield part.span()


def _is_token(label: str) -> bool:
    """Return whether a label of a host name changes between letters and digits more often than a name does."""
    return "-" not in label and len(label) / len(CHARACTER_RUN.findall(label) or [label]) < LONGEST_MEAN_RUN


def _find_by_appearance(text: str) -> Iterator[Span]:
    """Yield the words that look like passwords, unless what precedes them announces a name."""
    named = (found for found in NAMED.finditer(text) if found["assigned"] or found["option"])
    exempt = {found.end() for found in named if rate_name(found["assigned"] or found["option"]) is Rating.HARMLESS}
    exempt.update(found.end() for found in SHORT_OPTION.finditer(text) if found["letter"] in NAME_LETTERS)
    for word in WORD.finditer(text):
        is_name = text.startswith("=", word.end()) or word[0].startswith("-")
        is_announced = word.start() in exempt or (word.start() - 1 in exempt and text[word.start() - 1] in "\"'")
        if not (is_name or is_announced or _is_endpoint(word)) and looks_generated(word[0]):
            yield word.span()


def _is_endpoint(word: re.Match[str]) -> bool:
    """Return whether a word is an address, whose password the rules for URLs and logins find."""
    if "://" in word[0] or re.fullmatch(r"[\w.-]+:(?:\d{2,5}|(?:\d{2,5}:)?/.*)", word[0]):
        return True
    return bool(LOGIN_AT_HOST.fullmatch(word[0]) and BEFORE_HOST.match(word.string, word.start()))


def _drop_key_name(text: str, span: Span) -> Span:
    key_name = TSIG_KEY_NAME.match(text, *span)
    return (key_name.end(), span[1]) if key_name else span
