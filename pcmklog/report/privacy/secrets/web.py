"""Secrets in URLs, connection strings and the headers of HTTP."""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.privacy.secrets.patterns import (
    NO_QUOTES,
    OPERATION,
    VALUE,
    is_harmless_value,
    is_prose_word,
    is_unlike_password,
    make_secret_pattern,
)
from pcmklog.state.config.secret_values import UNENCODED_PASSWORD, URL_USER

PARAMETER_ENDINGS = ("key", "sid", "session", "sess", "auth", "ticket", "jwt", "assertion", "verifier", "hmac", "nonce")
PARAMETER_NAMES = ("code", "samlresponse", "samlrequest", "samlart", "wresult", "authcode", "authorization_code")
WHOLE_PARAMETERS = tuple(sign + name for name in PARAMETER_NAMES for sign in "?&")  # each operation has `rc-code=`
PARAMETER = (
    rf"(?:[\w.-]{{0,40}}?(?:{'|'.join(PARAMETER_ENDINGS)}|session[_-]?id|signature)|{'|'.join(PARAMETER_NAMES)})"
)
"""Parameters of a URL that grant access, under names that mean harmless things elsewhere."""
PARAMETER_VALUE = r"""[^\s&"'<>#]+"""
HARMLESS_PARAMETER = compile_lazily(rf"\d{{1,6}}|[a-z]{{1,6}}|{OPERATION}")
SCHEME = r"\b[a-z][a-z0-9+.-]{1,20}://"
HEADER_VALUE = r"""(?:\\*["'])?\]?\s*(?::|=>)\s*\[?(?:\\*["'])?"""
COOKIE = r"""[^\s=;"']+=(?:\\*"[^\s";]*"(?=[;\s"]|$)|[^\s;"'\\]*)"""
AUTHORIZATION = rf"(?:\b|_)(?:proxy-)?authorization{HEADER_VALUE}"
SCHEMES = r"(?:basic|bearer|digest|negotiate|ntlm|token|splunk|oauth|apikey)"


def _is_harmless(value: str) -> bool:
    return HARMLESS_PARAMETER.fullmatch(value) is not None or is_harmless_value(value)


def _is_user(value: str) -> bool:
    """Return whether what stands before the host is the name of a user, and no token."""
    return re.fullmatch(r"[A-Za-z._-]{1,19}\d{0,4}", value) is not None and is_unlike_password(value)


COOKIES = make_secret_pattern(
    "cookie curl",
    rf"""(?:(?<!set-)cookies?{HEADER_VALUE}|cookie[= ]["']?|\bcurl\s(?:[^|\n]{{0,300}}?\s)?-b ?["']?)""",
    NO_QUOTES + rf"(?P<bare>{COOKIE}(?:; ?{COOKIE})*)",
)._replace(options=("cookie", " -b"), is_certain=False)
"""All cookies of a request.  Of an answer only the first counts, since the rest are its attributes."""
WEB = (
    make_secret_pattern(
        " ".join(f"{name}=" for name in (*PARAMETER_ENDINGS, *WHOLE_PARAMETERS, "sessionid", "n_id", "signature")),
        rf"[?&]{PARAMETER}=",
        NO_QUOTES + f"(?P<bare>{PARAMETER_VALUE})",
        _is_harmless,
    )._replace(is_certain=False),
    # A password may have a slash or an @; digits before a slash are a port.
    make_secret_pattern(
        "://",
        rf"{SCHEME}(?:[^\s/:@\[]{{0,100}}|[\w.+-]{{1,64}}@[\w.-]{{1,100}}):",
        NO_QUOTES + r"""(?P<bare>[^\s/]{1,200}(?=@)|(?!\d{1,5}/|[${%])[^\s@"',]{1,200}(?=@))""",
    )._replace(hints=("@",)),
    make_secret_pattern("://", URL_USER, NO_QUOTES + UNENCODED_PASSWORD)._replace(hints=("@",)),
    make_secret_pattern(
        "://", r"\bhttps?://", NO_QUOTES + r"(?P<bare>[^\s/:@]{6,300})(?=(?::(?:x-oauth-basic)?)?@)", _is_user
    )._replace(hints=("@",)),
    make_secret_pattern(
        "proxy",
        r"""proxy\w{0,9}["']?(?:\s*=\s*|:?\s+(?:value=)?)["']?[\w.-]{1,64}:(?!//)""",
        NO_QUOTES + r"(?P<bare>\S{1,200})(?=@\w)",
    )._replace(hints=("@",)),
    # A connection string of Oracle, which the message of an exception may repeat.
    make_secret_pattern(
        "@// :1521", r"(?<![\w./:-])\w{1,64}/", NO_QUOTES + r"(?P<bare>[^\s@]{1,200})(?=@(?://|[\w.-]{1,99}:1521))"
    ),
    make_secret_pattern(
        "@tcp( @unix(", r"(?<![\w.-])[\w.-]{1,64}:(?!//)", NO_QUOTES + r"(?P<bare>\S{1,200})(?=@(?:tcp|unix)\()"
    ),
    make_secret_pattern(
        "authorization",
        rf"""{AUTHORIZATION}[a-z][\w-]{{1,30}} (?=\w+=(?:\\*"|[^\s,]+, ?\w+=))""",
        NO_QUOTES + r"""(?P<bare>(?:\w+=(?:\\*"[^"]*"|[^\s,"'\\]+)(?:, ?)?)+)""",
    )._replace(is_certain=False),
    make_secret_pattern("authorization", rf"{AUTHORIZATION}[a-z][\w-]{{1,30}} +(?=[\w+/=.~-]{{20}})", VALUE),
    # Any scheme may precede a shorter credential, if that ends the header.
    make_secret_pattern(
        "authorization",
        rf"""{AUTHORIZATION}(?-i:[A-Z])[\w-]{{1,30}} +(?=[\w+/=.~-]{{4,}}(?:\\*["']|\s*$))""",
        exempt=is_prose_word,
    ),
    make_secret_pattern(
        "authorization cookie x-",
        r"\b(?:(?:proxy-)?authorization|(?:set-)?cookie|x-[\w-]{0,40}(?:token|key|auth|secret|signature)[\w-]{0,20})"
        rf"{HEADER_VALUE}(?>(?:{SCHEMES}\s+)?)",
    ),
    make_secret_pattern("bearer", r"""\bbearer\s+(?=[^\s"']*\d)"""),
)
"""The places of this kind, in the order in which they are tried."""
