"""Decide whether the name of a parameter, option or variable marks its value as a secret.

This module owns all words that do so.  `rate_name` judges a name whose bounds are known.  The patterns `NAMES` and
`WORDS` find the least ambiguous of these names in free text, where an ordinary word must not hide what follows it.
"""

import re
import unicodedata
from enum import Enum, auto
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import setting_names
from pcmklog.parsers.software.spelling import count_edits


class Rating(Enum):
    """What a name says about its value."""

    SECRET = auto()  # any value is a secret: `password`
    REFERENCE = auto()  # the value should say where a secret is kept, but may be the secret: `password_file`
    SUSPECT = auto()  # the word has other meanings too: `ssl_key`, `auth`
    DESCRIPTION = auto()  # the value should be a limit, a time or a choice that concerns a secret: `token_expiry`
    UNKNOWN = auto()  # the name says nothing: `options`
    HARMLESS = auto()  # the value is a name, a place or a quantity: `hostname`


IPMI_KEY = "hexadecimal[_-]kg"
FENCE_SECRET = (
    rf"(?:(?:snmp[_-]priv[_-])?passw(?:or)?d|community|{IPMI_KEY}|(?:access|secret|api)[_-]?key|(?:api[_-])?token)"
)
"""A pattern for the secret parameters of all fence agents, as names and as long options."""
IN_OTHER_LANGUAGES = (
    "kennwort", "contrase", "mot de passe", "wachtwoord", "senha", "has\u0142o", "heslo", "l\u00f6senord", "salasana",
    "adgangskode", "\u043f\u0430\u0440\u043e\u043b\u044c", "密码", "密碼", "パスワード", "비밀번호",
)  # fmt: skip
"""The word for password, where it does not begin with "passw"."""
KEY_KINDS = (
    r"auth|api|access|private|account|encrypt(?:ion)?|enc|signing|shared|pre-?shared|master|session|client|hmac"
    r"|service|app|license|activation|registration|routing|integration|security"
)
NAMES = (
    r"(?:passw(?<!\bnopassw)|pass-?phrase|pass_phrase|passcode|secret|(?<!load)(?<!import)(?<!condition)credential|bindpw|rootpw|authtok(?!_type)"
    rf"|{'|'.join(IN_OTHER_LANGUAGES)}|{IPMI_KEY}"
    r"|(?:store|key)pass(?![a-z])|(?<=[a-z])(?<!by)(?<!com)pass(?=[\"']?=)|csrf\w{0,12}token|token[_-]?value"
    r"|(?<=[a-z])(?<!old)pwd?(?=[\"']?=|\[[a-z])"
    r"|(?:api-session-|jsession|phpsess)id|wep[_-]?key|(?:in|out|auth|session)cookie"
    rf"|(?:{KEY_KINDS})[_-]?key"
    r"|(?:auth|access|refresh|session|api|bearer|csrf|id|security|vault)[_-]?token)"
)
"""Parts of names whose value is secret, whatever surrounds them."""
WORDS = r"(?:(?<![a-z0-9])(?:pass|pwd|pw|token|community|psk|sig|signature|otp|cookie)(?![a-z0-9]))"
"""Whole words that name a secret, but also mean other things."""
IN_NAMES = frozenset(
    ("pass", "secret", "key", "token", "pw", "credential", "authtok", "sess", "hexadecimal", "cookie",
     *IN_OTHER_LANGUAGES)
)  # fmt: skip
"""Each match of NAMES contains one of these."""
IN_WORDS = frozenset(("pass", "pw", "token", "community", "psk", "sig", "otp", "cookie"))
"""Each match of WORDS contains one of these."""

SECRET_PART = compile_lazily(
    rf"{NAMES}|community|snmp_r[ow]$|geheim|(?:mot|mots)_?de_?passe|losenord|passord|haslo|jelszo|lozinka|palavra_?passe"
    r"|zugangs_?(?:code|daten|wort)|losungswort|codewor[dt]|secre[dt]|segre[dt]|sekret|hemmelig|credenci|credenzi"
)
"""Searched in a name that is written in lower case, without accents, and with an underscore between its words."""
SECRET_WORD = compile_lazily(
    r"\w*(?:(?<!by)(?<!com)pass|pw|(?<!old)pwd|psw|pswd?|pwrd|pword|psk|token|cookie|creds?|phrase)"
    r"|cak|pin|pincode|puk|otp|totp|bearer|jwt|tok|tkn|mdp|parola|parole?|clave|sifre|geslo|mima|sandi|kodeord|regcode|kennw|pwort"
)
SUSPECT_WORD = compile_lazily(
    r"\w*(?<!mon)(?<!hot)keys?|\w*auth|authentication|authorization|sig|signature|salt|pepper|seed|hash|hmac|nonce"
    r"|licen[cs]e|lizenz|session|ticket|code|pat|sas|priv|private|comm|kg|kw|ak|sk|zugang"
    r"|chap|unseal|unlock|encrypt|wallet|keytab|auth(?:info|str|string|data)"
    r"|\w*(?:schlu|schlue)ssel|cle|clef|jeton|llave|chave|chiave|sleutel|nyckel|klucz|klic|avain|anahtar"
)
NOT_SECRET = compile_lazily(
    r"(?:^|_)(?:(?:op|operation|transition|reservation|res|pr|public|pub|primary|foreign|unique|sort|partition|cache"
    r"|lookup|host|gpg|sense|object|row|lock|idempotency|dedup|shard|sharding|index|ordering|search|label|tag|metric|topology)_?keys?"
    r"|(?:rc|exit|return|status|error|http|country|zip|postal|area|site|region|currency|language|company|branch)_code"
    r"|pass_through"
    r"|(?:cpu|vcpu|numa|gpio)_pin|(?:proxy|fastcgi|uwsgi|grpc)_pass|(?:no|ask|use|skip)_\w+)$"
)
"""Keys that identify something, codes that report something, and switches."""
PROPERTY_WORD = compile_lazily(
    r"type|method|mode|prot|proto|protocol|algo|algorithm|backend|plugin|policy|level|profile|prompt|format|version"
    r"|\w*timeout|interval|delay|wait|ttl|lifetime|length|size|count|retries|limit|port|env|var|enabled?|required"
    r"|owner|group|ip|\w*addr|address|domain|realm|region|zone"
)
"""The last word of a name whose value only describes a secret or its use, as in `auth_type`."""
PLACE_WORD = compile_lazily(
    r"\w*(?:file|path|dir|directory|name|list|node|device|address|host|server|user|resource|instance)s?"
    r"|location|script|binary|bin|config|conf|cfg|home|root|socket|log|dev|disk|lun|volume|vg|lv|pool|share|export"
    r"|id|ids|uuid|guid|sid|wwn|wwid|iqn|sn|serial|mac|crn|arn|label|tag|map|plug|nic|interface|iface|network|subnet|vlan"
    r"|image|container|service|unit|db|database|(?:table|name|key)space|schema|queue|cluster|site|project|tenant|account|subscription|table"
    r"|targets?|portals?|peers?|master|primary|upstream|proxy|gateway|vm|login|email|mail|sender|subject|rsc"
    r"|attribute|roles?|state|status|score|release|baseline|loc|info|digest|fingerprint|infrastructure"
    r"|ref|url|uri|priorities|ciphers|functions|formats|tags|clientspec"
)
"""The last word of a name whose value is a name or a place, as in `password_file`."""
VAGUE_WORD = compile_lazily(r"root|master|primary|login|account|info|env|var|prompt|config|conf|cfg|list|script|ids?")
"""The last word of a name whose value is usually a name or a place, but may be a password, as in `DB_ROOT`."""
NAME_WORD = compile_lazily(r"[A-Z]{2,}(?=[A-Z][a-z]{2})|[A-Z]+(?![a-z])|[A-Z]*[^\W\dA-Z_]+")
LOGIN_USER = compile_lazily(r"[a-z][a-z_.-]{0,30}\d{0,2}:(?=.)")
SETTING_PARTS = compile_lazily(r"[.\[\]]")

MISSPELLABLE = {
    **dict.fromkeys(("password", "monpassword", "passphrase", "erlangcookie", "hexadecimalkg"), 2),
    **dict.fromkeys(("passwd", "testpass", "secret", "secretkey", "accesskey", "apikey", "token", "apitoken"), 1),
    **dict.fromkeys(("community", "requirepass", "masterauth", "primaryauth"), 1),
}
"""How the secret parameters of agents and the secret directives of Redis end, with the edits that a typo may have."""
OTHER_WORDS = frozenset(("passed", "passport", "taken", "tokens", "woken"))


@lru_cache(1 << 14)
def rate_name(name: str) -> Rating:
    """Return what the name of a parameter, option or variable says about its value.

    >>> [rate_name(name).name for name in ("smtp_pw", "ssl_key", "password_file", "options", "auth_type")]
    ['SECRET', 'SUSPECT', 'REFERENCE', 'UNKNOWN', 'HARMLESS']
    """
    words = _split_name(name)
    if not words:
        return Rating.UNKNOWN
    joined, last = "_".join(words), words[-1]
    if PROPERTY_WORD.fullmatch(last) or setting_names.names_agent_parameter(words):
        return Rating.HARMLESS
    has_secret_word = bool(SECRET_PART.search(f"{joined} {name.lower()}")) or any(map(SECRET_WORD.fullmatch, words))
    if NOT_SECRET.search(joined):
        return Rating.UNKNOWN if has_secret_word else Rating.HARMLESS
    if PLACE_WORD.fullmatch(last) and not SECRET_PART.fullmatch(last):
        return Rating.REFERENCE if has_secret_word else _rate_place(words)
    if setting_names.names_quantity(words) or setting_names.names_choice(words):
        return Rating.DESCRIPTION if has_secret_word or any(map(SUSPECT_WORD.fullmatch, words)) else Rating.HARMLESS
    return Rating.SECRET if has_secret_word or last in MISSPELLABLE or is_misspelt_secret(name) else _rate_other(words)


def _rate_other(words: list[str]) -> Rating:
    """Rate a name that has no certain word for a secret, and does not end like that of a place, quantity or choice."""
    if any(map(SUSPECT_WORD.fullmatch, words)):
        return Rating.SUSPECT
    return Rating.HARMLESS if setting_names.names_label(words) else Rating.UNKNOWN


def _rate_place(words: list[str]) -> Rating:
    """Rate a name that ends like that of a place; `session_id` or `auth_info` may still hold a secret."""
    if not any(map(SUSPECT_WORD.fullmatch, words)):
        return Rating.HARMLESS
    return Rating.SUSPECT if words[-1] == "info" else Rating.UNKNOWN


def may_name_secret(name: str) -> bool:
    """Return whether a name is that of a secret, or suggests one."""
    return rate_name(name) in (Rating.SECRET, Rating.REFERENCE, Rating.SUSPECT, Rating.DESCRIPTION)


@lru_cache(1 << 12)
def describes_value(name: str, value: str) -> bool:
    """Return whether the whole name describes a limit, a time or a choice, and the value is of that kind.

    >>> [describes_value(name, "12") for name in ("password_min_length", "token_jitter", "password", "pin_code")]
    [True, True, False, False]
    """
    words = _split_name(name)
    if not words:
        return False
    if setting_names.matches_kind(words, value):
        return True
    if len(words) == 1 or rate_name(words[-1]) is Rating.SECRET:
        return False
    if setting_names.ALGORITHM.fullmatch(value) or setting_names.SWITCH.fullmatch(value):
        return True
    return not may_name_secret(words[-1]) and _is_property(words, value)


def _is_property(words: list[str], value: str) -> bool:
    """Return whether a value is harmless under a name in which another word follows the word for the secret."""
    if setting_names.names_carrier(words):
        return re.fullmatch(r"\d\d?", value) is not None
    if setting_names.UNLIKE_PIN.fullmatch(value) or setting_names.MEASUREMENT.fullmatch(value):
        return True
    is_plain = setting_names.PLAIN_WORD.fullmatch(value) or ("pin" not in words and re.fullmatch(r"\d{1,5}", value))
    if setting_names.names_quantity(words) or setting_names.names_label(words) or setting_names.names_choice(words):
        is_plain = is_plain or setting_names.JOINED_WORDS.fullmatch(value)
    return setting_names.is_keyword(value) or (bool(is_plain) and _has_only_topics(words))


def _has_only_topics(words: list[str]) -> bool:
    """Return whether a name suggests a secret only by words with other meanings, as `token_issuer` does."""
    suggestive = [*filter(may_name_secret, words)]
    return bool(suggestive) and all(map(setting_names.is_topic, suggestive)) and not SECRET_PART.search("_".join(words))


@lru_cache(1 << 12)
def is_descriptive(name: str) -> bool:
    """Return whether a name of several words says what its value is for, and nothing in it suggests a secret.

    >>> [*map(is_descriptive, ("on_failure", "RUN_AS", "ldap_bind", "link", "session_word"))]
    [True, True, False, False, False]
    """
    words = _split_name(name)
    if len(words) < 2 or setting_names.names_carrier(words):
        return False
    return not (may_name_secret(name) or any(map(may_name_secret, words)))


@lru_cache(1 << 12)
def announces_name(name: str) -> bool:
    """Return whether a setting clearly holds a name, a place, a quantity or a choice.

    >>> [*map(announces_name, ("db_user", "auth_user", "iflabel", "DB_ROOT", "link"))]
    [True, True, True, False, False]
    """
    words = _split_name(name)
    if not words or may_name_secret(name) or VAGUE_WORD.fullmatch(words[-1]):
        return False
    return rate_name(name) is Rating.HARMLESS or PLACE_WORD.fullmatch(words[-1]) is not None


@lru_cache(1 << 12)
def leaves_value_open(name: str) -> bool:
    """Return whether a name only says whose value it is, or does not say what the value is.

    >>> [*map(leaves_value_open, ("value", "ldap_bind", "session_id", "merchant_id", "barcode", "PermitRootLogin"))]
    [True, True, True, False, False, False]
    """
    words = _split_name(name)
    if len("".join(words)) < 2 or any(map(may_name_secret, words)):
        return True
    is_qualified = len(words) > 1 and words[-1] in ("id", "env")
    return setting_names.names_carrier(words) and not (is_qualified or is_switch(name))


def is_single_word(name: str) -> bool:
    """Return whether a name consists of one word, as `upstream` does and `UpstreamHost` does not."""
    return len(_split_name(name)) == 1


def declares_name(name: str) -> bool:
    """Return whether a directive begins a section and takes its name, as `connection` does."""
    return setting_names.is_declaration(name.lower())


def is_switch(name: str) -> bool:
    """Return whether a setting permits or forbids something, as `PermitRootLogin` does."""
    return setting_names.names_switch(_split_name(name))


def is_flag(option: str) -> bool:
    """Return whether an option takes no value, so that the next word is an operand.

    >>> [*map(is_flag, ("--password-stdin", "--ask-vault-pass", "--password", "no_password"))]
    [True, True, False, False]
    """
    return option.startswith("-") and setting_names.names_flag(_split_name(option))


def locate_secret(name: str, value: str) -> int:
    """Return where the secret may begin in the value of a secret's name.

    A login keeps its user, and a command keeps its program and its paths.

    >>> locate_secret("password_command", "/bin/echo tulip"), locate_secret("password", "/bin/echo tulip")
    (10, 0)
    """
    words = _split_name(name)
    if setting_names.names_login(words) and (user := LOGIN_USER.match(value)):
        return user.end()
    if not setting_names.names_command(words):
        return 0
    begin = setting_names.measure_plain_command(value)
    return begin if begin < len(value) else 0


def takes_choices(name: str) -> bool:
    """Return whether the value of a setting lists several methods or components."""
    words = _split_name(name)
    return bool(words) and setting_names.names_choices(words)


@lru_cache(1 << 12)
def takes_words(name: str) -> bool:
    """Return whether all words behind the name of a setting are part of a title, a label or a choice.

    >>> [*map(takes_words, ("site_title", "replacement_policy", "auth_type", "server"))]
    [True, True, False, False]
    """
    words = _split_name(name)
    if not words or any(map(may_name_secret, (name, *words))):
        return False
    return setting_names.names_label(words) or (len(words) > 1 and setting_names.names_choice(words))


def mentions_secret(text: str) -> bool:
    """Return whether any word of a text, such as a list of mount options, may name a secret."""
    names = re.findall(r"[\w-]+", text)
    return any(may_name_secret(name) and rate_name(name) is not Rating.DESCRIPTION for name in names)


def is_secret_setting(path: str) -> bool:
    """Return whether any value of a setting is secret; the path may be a bare name.

    >>> [*map(is_secret_setting, ("totem.key", "totem.token", "node[0].attribute.db_pw", "PCMK_authkey_location"))]
    [True, False, True, False]
    """
    parts = SETTING_PARTS.split(path)
    if "totem" in parts:  # whose token is a timeout
        return parts[-1] == "key"
    return path.endswith("_KEY") or any(rate_name(part) is Rating.SECRET for part in parts)


@lru_cache(1 << 12)
def is_misspelt_secret(name: str) -> bool:
    """Return whether a name ends nearly, but not exactly, like that of a secret.

    >>> [*map(is_misspelt_secret, ("replication_paswd", "acess-key", "token", "secure"))]
    [True, True, False, False]
    """
    parts = name.lower().replace("-", "_").rsplit("_", 2)
    endings = {parts[-1], "".join(parts[-2:])}
    is_word = parts[-1] in OTHER_WORDS or not endings.isdisjoint(MISSPELLABLE)
    return not is_word and any(map(_is_near_secret, endings))


@lru_cache(1 << 12)
def _is_near_secret(ending: str) -> bool:
    letters = {*ending}
    return any(
        count_edits(ending, secret) <= allowed
        for secret, allowed in MISSPELLABLE.items()
        if abs(len(ending) - len(secret)) <= allowed and len(letters.difference(secret)) <= allowed
    )


@lru_cache(1 << 12)
def _split_name(name: str) -> list[str]:
    """Return the words of a name in lower case, without accents and digits."""
    if not name.isascii():
        name = "".join(letter for letter in unicodedata.normalize("NFD", name) if not unicodedata.combining(letter))
    return [word.lower() for word in NAME_WORD.findall(name)]
