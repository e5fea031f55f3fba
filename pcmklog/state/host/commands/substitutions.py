"""Read the old and the new text from a logged `sed -i`."""

from __future__ import annotations

import re
from typing import NamedTuple

from pcmklog.state.config.values import SECRET

SED = re.compile(
    r"""sed(?: -[Eeir]\S*| --in-place\S*)+ (?P<quote>['"]?)s(?P<mark>[/|#,@!%])"""
    r"(?P<old>(?:\\.|(?!(?P=mark))[^\\])+)(?P=mark)(?P<new>(?:\\.|(?!(?P=mark))[^\\])*)(?P=mark)(?P<flags>g?)"
    r"(?P=quote)(?: [\w/.][\w/.*@+-]*)+"
)
"""One substitution on all lines; sudo before 1.9.13 logs it without quotes."""
TOKEN_TIMEOUT = re.compile(r"\btoken: *\d{1,6}(?!\S)")  # of Corosync, and no secret
ESCAPED = re.compile(r"\\([/.#,@!% ])")
PLAIN = re.compile(r"[\w ./:=,;@%#\"-]+", re.ASCII)


class Substitution(NamedTuple):
    """The texts of a substitution; one that is a pattern, or may be a secret, is empty."""

    old: str = ""
    new: str = ""
    is_global: bool = False

    def write_inverse(self) -> str:
        """Return the script that takes it back; empty unless both texts are known."""
        pattern = self.new.replace(".", r"\.")
        return f"s|{pattern}|{self.old}|{'g' * self.is_global}" if self.old and self.new else ""


def parse_substitution(command: str) -> Substitution:
    """Return what a command replaced, as far as it says so.

    >>> parse_substitution("sed -i 's/^port 80$/port 81/' /etc/a.conf")
    Substitution(old='port 80', new='port 81', is_global=False)
    >>> parse_substitution("sed -i 's/token: 5000/token: 1000/' /etc/corosync/corosync.conf").old
    'token: 5000'
    """
    found = SED.fullmatch(command)
    if found is None or SECRET.search(TOKEN_TIMEOUT.sub("", f"{found['old']} {found['new']}")):
        return Substitution()
    texts = (ESCAPED.sub(r"\1", text) for text in (found["old"].removeprefix("^").removesuffix("$"), found["new"]))
    old, new = (text if PLAIN.fullmatch(text) else "" for text in texts)
    return Substitution(old, new, bool(found["flags"]))
