"""The password in `user/password@database`, as the clients of Oracle take it and any script may pass it on."""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.peers.plain_values import Span

SIGN = compile_lazily(r"@(?<=[^\s\[/]@)[\w(/$]")
"""Part of each logon, and not of the paths in a change of the CIB."""
PRINCIPAL = r"(?i:host|nfs|http|ldap|cifs|krbtgt)/"  # of Kerberos
NO_DATABASE = (
    r"sha256:|v?\d+\.\d+\.\d+(?![.\d])|[\w.:\\-]{0,200}\.(?:service|socket|target|timer|slice|mount)\b"
    r"|[\da-f-]{33,66}\.journal\b"
)
"""The digest of an image, the version of a module, the instance of a unit, or an archived journal."""
LOGON = compile_lazily(
    rf"(?<![\w./@\\-])(?!{PRINCIPAL})[A-Za-z][\w$#]{{0,63}}/"
    rf"""(?P<password>\\?"[^"\n]{{1,99}}"|[^\s/:,'"\[]{{1,99}})@(?!{NO_DATABASE})[\w(/$]"""
)
BEFORE_NAME = compile_lazily(r"(?<![\w.-])(?:zfs [a-z]++|kinit|kvno)(?: -\w++| /[\w./-]++| [\w/.-]++@[\w.-]++){0,8} \Z")
"""These programs take a snapshot or a principal, which has the form of a logon."""
REACH = 200  # characters before a logon in which such a program is sought


def find_passwords(text: str) -> Iterator[Span]:
    """Yield the passwords of the logons in a text."""
    for logon in LOGON.finditer(text) if SIGN.search(text) else ():
        is_name = BEFORE_NAME.search(text, max(logon.start() - REACH, 0), logon.start())
        if logon["password"].strip("*") and not is_name:
            yield logon.span("password")
