"""The password in `user/password@database`, as the clients of Oracle take it and any script may pass it on."""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.lazy_regex import compile_lazily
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


def find_passwords(text: str) -> Iterator[Span]:
    """Yield the passwords of the logons in a text."""
    logons = LOGON.finditer(text) if SIGN.search(text) else ()
    return (logon.span("password") for logon in logons if logon["password"].strip("*"))
