"""Read the old and the new text from a logged `sed -i`."""

import re
from collections.abc import Iterable
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import mentions_secret
from pcmklog.state.history.change import ANY
from pcmklog.state.host.commands.options import Call, parse_call, split_logged

SCRIPT = compile_lazily(
    r"(?P<address>/\^(?P<first>\w+)/|/[^/]+/|[\d,$]+)?s(?P<mark>[/|#,@!%])"
    r"(?P<old>(?:\\.|(?!(?P=mark))[^\\])+)(?P=mark)(?P<new>(?:\\.|(?!(?P=mark))[^\\])*)(?P=mark)(?P<flags>g?)"
)
"""One substitution, on all lines or on those of an address."""
WHOLE_SCRIPT = compile_lazily(r"[^s]*s([/|#,@!%])(?:(?:\\.|(?!\1)[^\\])*\1){2}\w*|(?:/.*/|[\d,$]+)d")
ADDITION = compile_lazily(r"(?:\d+|\$|/[^/]*/) ?[ai]\\? *(.+)")
DELETION = compile_lazily(r"/\^?([^/]+)/d")
TOKEN_TIMEOUT = compile_lazily(r"\btoken: *\d{1,6}(?!\S)")  # of Corosync, and no secret
ESCAPED = compile_lazily(r"\\([/.#,@!% ])")
PLAIN = compile_lazily(r"[\w ./:=,;@%#\"-]+", re.ASCII)


class Substitution(NamedTuple):
    """The texts of a substitution; one that is a pattern, or may be a secret, is empty.

    `first_word` begins the lines to which it is limited, if its address says so.
    """

    old: str = ""
    new: str = ""
    is_global: bool = False
    anchors: tuple[str, str] = ("", "")
    first_word: str = ""

    @property
    def pattern(self) -> str:
        """The regular expression for the new text, which sed and Python read alike."""
        return self.new.replace(".", r"\.").join(self.anchors)

    def find_new(self, lines: Iterable[str]) -> list[int]:
        """Return the number of its line for each place at which the new text stands."""
        return [number for number, line in enumerate(lines, 1) for _ in re.finditer(f"(?={self.pattern})", line)]

    def write_inverse(self) -> str:
        """Return the script that takes it back; empty unless both texts are known."""
        return f"s|{self.pattern}|{self.old}|{'g' * self.is_global}" if self.old and self.new else ""


def parse_substitution(command: str) -> Substitution:
    """Return what a command replaced on all lines, as far as it says so.

    >>> parse_substitution("sed -i 's/^port 80$/port 81/' /etc/a.conf")
    Substitution(old='port 80', new='port 81', is_global=False, anchors=('^', '$'), first_word='')
    >>> parse_substitution("sed -i 's/token: 5000/token: 1000/' /etc/corosync/corosync.conf").old
    'token: 5000'
    """
    found = _match_script(command)
    if found is None or found["address"] or mentions_secret(TOKEN_TIMEOUT.sub("", f"{found['old']} {found['new']}")):
        return Substitution()
    return _read_script(found)


def parse_any_substitution(command: str) -> Substitution:
    """Return what a command replaced, be it only on some lines; the caller has to see to secrets."""
    return _read_script(found) if (found := _match_script(command)) else Substitution()


def _match_script(command: str) -> re.Match[str] | None:
    program, *arguments = split_logged(command) or [""]
    call = parse_call(program, arguments)
    is_edit = program == "sed" and call.has("-i") and not call.has("-n", "-z", "-f")
    return SCRIPT.fullmatch(split_sed(call)[0]) if is_edit else None


def _read_script(found: re.Match[str]) -> Substitution:
    texts = (ESCAPED.sub(r"\1", text) for text in (found["old"].removeprefix("^").removesuffix("$"), found["new"]))
    old, new = (text if PLAIN.fullmatch(text) else "" for text in texts)
    anchors = "^" * found["old"].startswith("^"), "$" * found["old"].endswith("$")
    return Substitution(old, new, bool(found["flags"]), anchors, found["first"] or "")


def read_sed_texts(call: Call) -> tuple[str, str]:
    """Return the text that a sed took out and the one that it put in; either may be unknown."""
    script = split_sed(call)[0]
    if found := ADDITION.fullmatch(script):
        return "", found[1]
    if found := DELETION.fullmatch(script):
        return found[1], ""
    if (found := SCRIPT.fullmatch(script)) and not found["address"]:
        return ESCAPED.sub(r"\1", found["old"]).strip("^$") or ANY, ESCAPED.sub(r"\1", found["new"])
    return ANY, ANY


def split_sed(call: Call) -> tuple[str, tuple[str, ...]]:
    """Return the script of a sed and its files.

    sudo before 1.9.13 logs no quotes; where the end of a script cannot be told, only the last word counts as a file.
    """
    if call.has("-f"):
        return "", call.operands
    scripts = call.list_values("-e")
    words = (*scripts[-1:], *call.operands)
    ends = (end for end in range(1, len(words)) if " " in words[0] or WHOLE_SCRIPT.fullmatch(" ".join(words[:end])))
    end = next(ends, max(1, len(words) - 1))
    script = " ".join(words[:end])
    is_intact = not scripts[1:] and script in " ".join(call.arguments)  # a word of it may look like an option
    is_split = scripts[1:] and not all(" " in text or WHOLE_SCRIPT.fullmatch(text) for text in scripts)
    return script if is_intact else "", call.operands[-1:] if is_split else words[end:]
