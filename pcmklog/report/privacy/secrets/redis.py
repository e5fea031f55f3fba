"""The secrets of Redis and Valkey: in commands, in the rules of users, and in the errors that quote either."""

from pcmklog.parsers.secret_names import NAMES
from pcmklog.report.privacy.secrets.patterns import NO_QUOTES, make_secret_pattern

DIRECTIVE = rf"(?:requirepass|masterauth|primaryauth|[\w-]{{0,40}}(?:-pass|{NAMES}\w{{0,9}}))"
QUOTE = "[\"'`]"
NEXT = rf"{QUOTE},? {QUOTE}"
"""Between two quoted arguments."""
ARGUMENT = NO_QUOTES + rf"(?P<bare>.+?)(?={QUOTE},?(?:\s|$)|$)"
USER = rf"(?:[\w.@-]+{NEXT}(?!setname\b))?"
ECHO = "with args beginning with: "
RULE = r"(?:on|off|reset\w*|all\w+|[~&%+-]\S+)"
"""A rule of a user that has no password."""
IN_RULES = frozenset(("~*", "allkeys", "+@", "+psync", " on >", " off >"))
"""One of these tells the rules of a user from a command whose output is redirected."""

REDIS_LINES = (
    (None, make_secret_pattern("cli_auth", r"cli_auth=")),
    (
        r"unknown command [^\n]{0,2000}",
        make_secret_pattern("beginning", rf"{QUOTE}auth(?:{QUOTE}, {ECHO}{QUOTE}|{NEXT}){USER}", ARGUMENT),
    ),
    (None, make_secret_pattern("""set' set" set`""", rf"{QUOTE}set{NEXT}{DIRECTIVE}{NEXT}(?!{QUOTE})", ARGUMENT)),
    (None, make_secret_pattern(">>>", rf">>> '{DIRECTIVE}\s+", NO_QUOTES + r"(?P<bare>.+?)(?='?\s*$)")),
    (None, make_secret_pattern("declaration", "in user declaration '[<>#!]", NO_QUOTES + "(?P<bare>.+?)(?=': |$)")),
    (
        r"(?i)(?:\bsetuser\b|>>> 'user )[^\n]{0,2000}",
        make_secret_pattern("setuser >>>", r"""[\s"'`](?:[<>](?![\s<>])|[#!](?=[\da-f]{32}))"""),
    ),
    (
        rf"\buser\s+\S+\s+(?:{RULE}\s+){{0,30}}>[^\n]{{0,2000}}",
        make_secret_pattern("", r"\s>(?![\s>])")._replace(needs=IN_RULES),
    ),
)
"""Lines, and where the secret stands in them."""
