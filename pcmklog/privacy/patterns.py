"""Where secrets stand in configuration, logs and commands: expressions, each with words that must be there for it.

What sos, supportconfig, crm report and scanners of source code look for is in them, and what cluster software adds.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from functools import cache
from typing import NamedTuple

HIDDEN = "[hidden by pcmklog]"

# Parts of names whose value is secret, whatever stands around them, and whole words that also mean other things.
NAMES = (
    r"(?:passw|pass-?phrase|pass_phrase|passcode|secret|(?<!load)(?<!import)(?<!condition)credential|kennwort|contrase|bindpw|rootpw|authtok(?!_type)"
    r"|(?:store|key)pass(?![a-z])|(?<=[a-z])(?<!by)(?<!com)pass(?=[\"']?=)|csrf\w{0,12}token|token[_-]?value"
    r"|(?:api-session-|jsession|phpsess)id|wep[_-]?key"
    r"|(?:auth|api|access|private|account|encrypt(?:ion)?|enc|signing|shared|pre-?shared|master|session|client|hmac"
    r"|service|app|license|activation|registration|routing|integration)[_-]?key"
    r"|(?:auth|access|refresh|session|api|bearer|csrf|id|security|vault)[_-]?token)"
)
WORDS = r"(?:(?<![a-z0-9])(?:pass|pwd|pw|token|community|psk|sig|signature|otp|cookie)(?![a-z0-9]))"
REACH = 24  # letters around one of IN_NAMES within which the whole name stands, and what may not follow it
IN_NAMES = frozenset(("pass", "secret", "key", "token", "pw", "credential", "kennwort", "contrase", "authtok", "sess"))
IN_WORDS = frozenset(("pass", "pw", "token", "community", "psk", "sig", "otp", "cookie"))
QUOTED = r"""(?P<quote>\\*["'`]|&quot;|&\#3[49];)(?P<quoted>(?:\\.|(?!(?P=quote)).)+?)(?P=quote)"""
BARE = r"""(?![,;&"'`<>])(?P<bare>(?:[^\s,;"'`<>&\\]|[,;&"'`<>](?=[^\s,;"'`<>&/])(?!\w[\w.-]*=)"""
BARE += r"""|\\(?!["']|n[\w.-]+\s*[=:]))+)"""
VALUE = rf"""(?!\\*["']?\[hidden\ by\ )(?:{QUOTED}|{BARE})"""
NO_QUOTES = "(?P<quote>)(?P<quoted>)"
REST_OF_LINE = NO_QUOTES + r"(?P<bare>(?!\[hidden )\S.*)"

MEANS_NOTHING = frozenset(
    ("(null)", "(none)", "(unset)", "%s", "true", "false", "yes", "no", "on", "off", "none", "null")
)
LEVELS = frozenset(("emerg", "alert", "crit", "err", "error", "warning", "notice", "info", "debug"))
# What stands behind "password:" or "password is" in sentences, and in nsswitch.conf.
PROSE = frozenset(
    ("a", "an", "and", "any", "are", "as", "at", "authentication", "bad", "be", "by", "can", "cannot", "check",
     "compat", "correct", "database", "db", "denied", "different", "do", "does", "either", "empty", "enter",
     "equal", "error", "expired", "expires", "expiry", "failed", "failure", "file", "files", "for", "from", "has",
     "have", "hidden", "if", "in", "incorrect", "info", "internal", "invalid", "is", "it", "ldap", "long", "lost",
     "may", "mismatch", "missing", "must", "needed", "never", "new", "nis", "not", "now", "of", "ok", "old", "or",
     "prompt", "provided", "required", "reset", "root", "same", "set", "should", "sss", "success", "systemd",
     "text", "that", "the", "this", "to", "too", "unchanged", "unknown", "user", "using", "valid", "vote", "was",
     "were", "will", "winbind", "with", "wrong", "you", "your")
)  # fmt: skip
PLAIN_ARGUMENT = re.compile(r"[\d:.]{1,9}(?:ms|s)?|/.*|0x[0-9a-f]+|\d+:\d+:\d+:[\da-f-]+", re.IGNORECASE)
VERSION = re.compile(r"\(|/|https?:|\d[\w:]*[.-]\d", re.IGNORECASE)
SHORTEST = 6  # letters of a password that is known by its look only


@cache
def compiled(expression: str) -> re.Pattern[str]:
    """The expression, compiled when a text first has a word for it: there are a hundred, and a bundle needs few."""
    return re.compile(expression)


def _number(value: str) -> bool:
    """A time, a port, a path, or a word that says that there is nothing."""
    return PLAIN_ARGUMENT.fullmatch(value) is not None or _nothing(value)


def _nothing(value: str) -> bool:
    return value.lower().rstrip(".,:") in MEANS_NOTHING


def prose(value: str) -> bool:
    """A word that follows in sentences."""
    return value.lower().rstrip(".,:;!?)") in PROSE or _nothing(value)


def _word(value: str) -> bool:
    return _number(value) or prose(value)


def _directive(value: str) -> bool:
    """What may stand behind a name on a line of two words that sets no secret."""
    return _word(value) or VERSION.match(value) is not None or value[-1] in ".:,;)]"


def _unlike(value: str) -> bool:
    """No text of mixed letters, digits and signs, as passwords are: for places where any word may follow."""
    kinds = (str.islower, str.isupper, str.isdigit, "!#$%^&*+~?=".__contains__)
    mixed = sum(any(map(is_kind, value)) for is_kind in kinds) > 2
    return len(value) < SHORTEST or not mixed or VERSION.match(value) is not None or prose(value)


def argument(value: str) -> bool:
    """A number, a path or a level of logs, as options of other programs have them."""
    return _number(value) or value.lower().rpartition(".")[2] in LEVELS


def _never(_value: str) -> bool:
    return False


class Way(NamedTuple):
    """A place where secrets stand; without one of `needs` in the text in lower case it need not be looked for."""

    needs: frozenset[str]
    expression: str
    exempt: Callable[[str], bool]
    begins_with_name: bool = False
    options: tuple[str, ...] = ()
    """One of these is always there, in lower case: it is sooner looked for than the program that has it."""

    def stands(self, text: str, names: Sequence[int]) -> bool:
        """Whether there may be something to replace; `names` is where each of NAMES begins in the text."""
        return not self.begins_with_name or any(compiled(self.expression).match(text, at) for at in names)

    def replaced(self, text: str, hide: Callable[[str], str]) -> str:
        """The text with what `hide` makes of the secrets."""

        def hidden(found: re.Match[str]) -> str:
            value = found["quoted"] or found["bare"] or ""
            if not value.strip("*") or "[hidden" in value or self.exempt(value):
                return found[0]
            quote = found["quote"] or "" if found["quoted"] else ""
            return f"{found['head']}{quote}{hide(value)}{quote}"

        return compiled(self.expression).sub(hidden, text)


def way(needs: str, head: str, value: str = VALUE, exempt: Callable[[str], bool] = _never) -> Way:
    """The place behind `head`; `needs` are separated by blanks."""
    return Way(frozenset(needs.split()), f"(?im)(?P<head>{head}){value}", exempt, head.startswith(NAMES))


ANY_NAME, ANY_WORD = "<name>", "<word>"
"""What a place needs that stands behind one of NAMES, or of WORDS."""
REST = r"[\w.-]{0,60}(?<!_file)(?<!-file)(?<!_path)(?<!_location)"
CLOSED = r"""(?:\[(?!\d+\])[\w.-]{1,60}\])?(?:\\*["'`]|&quot;)?\]?[ \t]*(?:\(\w+\)[ \t]*)?"""
UNLESS_EMPTY = r"(?:[ \t]+(?!\w[\w.-]*=))?+"  # else the next parameter follows, which stays
GOES_ON = r"\s(?:is|was|has|had|did|does|from|for|to|in|on|at|and|could|can|will|received|left|joined|failed)\s"
"""Behind the first word of a sentence."""
SENTENCE = r"(?-i:[A-Z][a-z]+ [a-z]+(?![\w=:]))"
"""How an error message begins."""
OPTION = r"""(?>["'],\s*|["']\s+|\s+|=)"""
FOLLOWS = r"""(?>["'],\s*|["']\s+|\s*)"""
USER = r"""(?:-[ulUL]|--(?:user(?:name)?|login))(?:[ =]|["'],?\s*)"""
WAYS = (
    way("<name>", rf"{NAMES}{REST}{CLOSED}(?:=>?|:=){UNLESS_EMPTY}(?:N(?='))?+", exempt=_nothing),
    way("<name>", rf"{NAMES}{REST}{CLOSED}::?+[ \t]*(?!{SENTENCE})", exempt=prose),
    way("<word>", rf"{WORDS}{CLOSED}[=:]{UNLESS_EMPTY}(?!\S+{GOES_ON}|{SENTENCE})", exempt=_word),
    way("auth", r"""auth(?:entication)?["']?\s*=\s*["']?[\w.@-]+:""", exempt=_number),
    # corosync.conf, its map in memory, and authkeys of Heartbeat.
    way("key", r"^[ \t]*key[ \t]*:[ \t]*", exempt=_number),
    way("totem.key", r"\btotem\.key[ \t]*(?:\(\w+\)[ \t]*)?[=:][ \t]*", exempt=_number),
    way("sha1 md5", r"^[ \t]*\d+[ \t]+(?:sha1|md5)[ \t]+", VALUE + r"(?=[ \t]*$)"),
    # Names and values side by side: in XML, and as objects of JSON.
    way("<name>", rf"""{NAMES}{REST}(?:&quot;|\\*["'])?\s+value="""),
    way(
        "<name> <word>",
        rf"""<(?:[\w:.-]{{0,60}}|[^<>]{{0,200}}\s(?:name|key|id)=["'][^"'<>]{{0,60}})(?:{NAMES}|{WORDS})[^<>]{{0,200}}>"""
        r"(?:\s*</\w+>\s*<\w*value>)?(?!\s*<)",
        NO_QUOTES + "(?P<bare>[^<]+)(?=</)",
    ),
    way("<name>", rf"{NAMES}{REST}\s*</\w+>\s*<\w*value>", NO_QUOTES + "(?P<bare>[^<]+)(?=</)"),
    way("<name>", rf"""{NAMES}{REST}\\*["']\s*,\s*\\*["']\w*value\\*["']\s*:\s*"""),
    # Options of commands.
    way(
        "<name> <word> --key -psk",
        rf"(?<![\w-])--?(?:[\w-]{{0,40}}{NAMES}{REST}|(?:{REST}[-_])?(?:pass|pwd|pw|token|community|key|psk))"
        rf"{OPTION}(?!-)",
        exempt=argument,
    ),
    way("<name>", rf"{NAMES}\S{{0,60}}\s+(?:-v|-U|--update|--value|--parameter-value){OPTION}"),
    way("_pw -pw", rf"[_-]pw\s+(?:-v|-U|--update|--value|--parameter-value){OPTION}"),
    way("-p", rf"""\s["']?{USER}\s*\S+\s(?:[^|\n]{{0,300}}\s)?["']?-p{FOLLOWS}(?!-)""", exempt=argument),
    way(
        "-u",
        r"\b(?:curl|wget|https?|\w+client|etcdctl)\b[^|\n]{0,300}?"
        r"""\s(?:-u|--user|--proxy-user|-U)(?:\s*|=)["']?[\w.@\\-]+[:%](?!//)""",
    ),
    way(
        "echo yes printf",
        r"""\b(?:echo|yes|printf)\s+(?:-\w+\s+|["']?%s\S*\s+)*+""",
        VALUE + r"(?=[^|\n]{0,80}(?:\|[^|]{0,40}(?:passwd|sudo\s+-S|cryptsetup|kinit)"
        r"|>>?\s*\S*(?:authkey|passw|secret|pwdfile|cookie|credential)))",
    ),
    way("<<<", r"\b(?:passwd|sudo\s+-S|cryptsetup|kinit)\b[^|\n]{0,200}<<<\s*"),
    way("assword:", r"assword:[^\n]*\bsend\s+(?:--\s+)?", QUOTED + "(?P<bare>)"),
    way(
        "sqlplus rman dp dgmgrl brconnect thin:",
        r"\b(?:sqlplus|rman(?:\s+target)?|expdp|impdp|dgmgrl|brconnect|thin:)\s*(?:-\w+\s+)*\w+/",
        VALUE + r"(?=@|\s|$)",
    ),
    # What is told in sentences, and in files without a sign between.
    way("<name>", rf"\bset\s+(?:[\w.-]+\s+)?[\w.-]*{NAMES}[\w-]*\s+(?:\d{{1,2}}\s+)?+(?!-)", exempt=prose),
    way("<name>", rf"^[ \t]*[\w.-]*{NAMES}[\w-]*[ \t]+", VALUE + r"(?=[ \t]*$)", exempt=_directive),
    way("<name>", rf"""{NAMES}[\w-]{{0,20}}\s+(?!\\*["'`](?:\s|\[hidden ))""", QUOTED + "(?P<bare>)"),
    way(
        "<name> token",
        r"\b(?:password|passwd|passphrase|secret|token)\s+(?:(?:for|of)\s+(?:\w+\s+)?\S+\s+)?"
        r"(?:is|was|to|(?:set|changed)\s+to)\s+",
        exempt=prose,
    ),
    way(
        "<name>",
        rf"\b(?:password|passwd|passphrase)\s+(?:for|of)\s+(?:user\s+)?+\S{{1,100}}?:[ \t]+(?!{SENTENCE})",
        exempt=prose,
    ),
    way("<name>", rf"{NAMES}[\w-]{{0,20}}\s+(?:was\s+)?+changed\s+from\s+\S+\s+to\s+", exempt=prose),
    way("<name>", rf"{NAMES}[\w-]{{0,20}}\s+(?:was\s+)?+changed\s+from\s+", exempt=prose),
    way("<name>", rf"{NAMES}[\w-]{{0,20}}\s+(?:\d\s+)?+", exempt=_unlike),
    way("login logon credential", r"\b(?:login|logon|credentials?)\s+(?:with|as|using)\s+[\w.-]+[/:]", exempt=_unlike),
    way(
        "auth_pass auth-pass <name> requirepass masterauth pw",
        r"\b(?:auth_pass|auth-pass\s+\S+|shared-secret|requirepass|masterauth|bindpw|bindpassword|insecure-password"
        r"|rootpw(?:\s+--\w+)*+|pre-shared-key|(?:login|user)\s+\S+\s+password(?:\s+\d{1,2}(?=\s))?+)\s+",
    ),
    way(
        "community com2sec sink identified inguser radius tacacs pre-shared",
        r"\b(?:r[ow]community6?|(?:trap|def)community|snmp\S*\s+community|com2sec\s+\S+\s+\S+"
        r"|(?:trap2?|inform)sink\s+\S+|identified\s+(?:with\s+\S+\s+)?(?:by|as)|pre-shared-key"
        r"|(?:radius|tacacs)\S*\s+key|(?:incoming|outgoing)user\s+\S+)\s+",
    ),
    way("createuser", r"\bcreateuser\s+\S+\s+(?:md5|sha\S*)\s+(?:\"[^\"]*\"|\S+)\s+(?:des|aes\S*)\s+"),
    way("createuser", r"\bcreateuser\s+\S+\s+(?:md5|sha\S*)\s+"),
    way("usmuser", r"\busmuser\s+(?:\S+\s+){6}", REST_OF_LINE),
    way("stonith_host", r"\bstonith_host\s+(?:\S+\s+){4}", REST_OF_LINE),
    way(
        "authentication-key digest-key isakmp",
        r"\b(?:authentication-key|message-digest-key\s+\d+\s+md5|isakmp\s+key)\s+(?:\d\s+)?+",
    ),
    way("text", r"^[ \t]*(?:vrrp\s+\d+\s+)?authentication\s+text\s+"),
    way("=s:", r"\bkey\d?=s:"),
    way("~* allkeys", r"\buser\s+\S+\s+on\s+>"),
    way("iscsi:", r"\biscsi:[^\s:@]+:", NO_QUOTES + r"(?P<bare>[^\s@]+)(?=@)"),
    way("secret,", r"\bsecret,\S{0,200}\bdata="),
    way("securestring", r"\bconvertto-securestring\s+(?:-string\s+)?+"),
    # Names and values as arguments: define('DB_PASSWORD', 'x'), db.auth("admin", "x").
    way("<name>", rf"""\(\s*["'][\w.-]{{0,60}}{NAMES}[\w.-]{{0,60}}["']\s*,\s*""", QUOTED + r"(?P<bare>)(?=\s*\))"),
    way(".auth(", r"""\.auth\(\s*["'][^"'\n]{1,99}["']\s*,\s*""", QUOTED + "(?P<bare>)"),
    way("password(", r"\bpassword\(\s*", QUOTED + "(?P<bare>)"),
    way("stats", r"\bstats\s+auth\s+[^\s:]+:"),
    way("ommysql ompgsql", r":om(?:my|pg)sql:(?:[^\s,]+,){3}"),
    way("$user", r"^\$user\d+\$=", exempt=_number),
    way("sst_auth", r"""sst_auth["']?\s*:\s*["']?[\w.@-]+:"""),
    way("]:587 ]:465 ]:25", r"^\[[\w-]+(?:\.[\w-]+)+\]:\w+\s+[^\s:]+:", NO_QUOTES + r"(?P<bare>\S+)$"),
    way('"auth" "encrypt"', r"""["'](?:auth|encrypt)["']\s*:\s*""", QUOTED + "(?P<bare>)", _unlike),
    way("<name>", r"^\s*secret\s+", VALUE + r"(?=\s*;)"),
    way("psk xauth eap ntlm", r":\s*(?:psk|xauth|eap|ntlm)\s+", QUOTED + "(?P<bare>)"),
    # What `pveum user token add` prints, and what chpasswd reads for the user of pcsd.
    way(
        "value",
        r"^\s*[|\u2502]\s*value\s*[|\u2502]\s*",
        NO_QUOTES + r"(?P<bare>[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})",
    ),
    way("hacluster:", r"^\s*hacluster:", NO_QUOTES + r"(?P<bare>(?!haclient\b)[^\s:]+)$"),
    # ~/.pgpass and /etc/shadow.
    way(":*: :5432:", r"^[\w.*-]+:(?:\d{4,5}|\*):[\w*-]+:[\w*.-]+:", NO_QUOTES + r"(?P<bare>\S+)$"),
    way(":::", r"^[\w.-]+:", NO_QUOTES + r"(?P<bare>[^\s:*!]{8,})(?=:\d{4,5}:\d*:\d*:\d*:)"),
    # Addresses and headers of HTTP.
    way(
        "://",
        r"\b[a-z][a-z0-9+.-]{1,20}://[^\s/:@]{0,100}:(?!\[hidden )",
        NO_QUOTES + r"(?P<bare>[^\s/]{1,200})(?=@)",
    ),
    way(
        "authorization cookie x-",
        r"\b(?:(?:proxy-)?authorization|(?:set-)?cookie|x-[\w-]{0,40}(?:token|key|auth|secret)[\w-]{0,20})"
        r"""["']?\s*:\s*["']?(?:(?:basic|bearer|digest|negotiate|token|splunk|oauth|apikey)\s+)?+""",
    ),
    way("bearer", r"""\bbearer\s+(?=[^\s"']*\d)"""),
    way("private", r"-----BEGIN [A-Z ]*PRIVATE KEY-----", NO_QUOTES + r"(?P<bare>(?=\s*[^\s-])[^-]+)"),
    # Tokens of known makers, JSON web tokens and hashes of passwords show by themselves what they are.
    way(
        "akia asia aiza ghp_ gho_ ghu_ ghs_ ghr_ hub_pat glpat xox k_live_ k_test_ eyj hvs. ya29. grub. == slack bot",
        "",
        NO_QUOTES
        + r"(?P<bare>(?-i:\b(?:AKIA|ASIA)[0-9A-Z]{16}\b|\bAIza[\w-]{35}|\bgh[pousr]_\w{20,}|\bgithub_pat_\w{20,}"
        r"|\bglpat-[\w-]{20,}|\bxox[abeoprs]-[\w-]{10,}|\b[sr]k_(?:live|test)_\w{10,}|\b(?:hvs|ya29)\.[\w-]{20,}"
        r"|\beyJ[\w-]{10,}\.[\w-]{10,}(?:\.[\w-]*)?|\bgrub\.pbkdf2\.\w+\.\d+\.[\w.]{20,}|\bAQ[\w+/]{36}=="
        r"|(?<=\.slack\.com/services/)[\w/]{20,}|\bbot\d{8,}:[\w-]{30,}))",
    ),
    way(
        "$ {s {m",
        "",
        NO_QUOTES + r"(?P<bare>(?-i:\$(?:1|2[aby]|5|6|y|apr1)\$[\w./$=]{20,}|\{S{0,2}(?:SHA|MD5)\d*\}[\w+/=]{16,}))",
    ),
)


# <nvpair name="passwd" value="x"/> and nvpair[@id='st1-passwd']:  @value=x
ELEMENT = re.compile(r"<[^<>]+")
NAMED = rf"""(?i)\b(?:id|name)=\\*["'][^"']{{0,200}}?(?:{NAMES}|{WORDS})[^"']{{0,60}}["']"""
BESIDE = way("value=", r"\bvalue=")
CHANGE = rf"(?i)@(?:id|name)=[^\s,\]]{{0,200}}?(?:{NAMES}|{WORDS})"
CHANGED = way("@value=", r"@value=(?!\[hidden )", NO_QUOTES + r"(?P<bare>.+?)(?=,\s*@\w+=|$)")
SETTING = rf"(?i)(?:{NAMES}|(?<![a-z0-9])(?:pass|pwd|community|psk)(?![a-z0-9])|^totem\.key$)"
"""Names and paths of settings whose value is secret."""
