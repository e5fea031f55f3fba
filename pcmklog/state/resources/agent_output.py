"""Judge the lines that an agent and its commands print.  The patterns are used in SQL too, and ignore case."""

import re
from collections.abc import Iterable
from functools import lru_cache

# Pacemaker's mark for no output, lines without a word, the warning of `su` for an account that has no home, and the
# report that all output of a command was empty.  The nginx agent reports each `include` pattern that matches no file.
NOISE = (
    r"^-- empty --$|^[-=*#_. ]*$|cannot change directory to /nonexistent\b|warning: setlocale: "
    r"|^ls: cannot access \x27/etc/nginx/[\w./-]*\*[\w.]*\x27: No such file"
    r"|^(?:[^\x27]*\b(?:stderr|stdout|output)(?: [a-z ]+ \x27[^\x27]*\x27)?(?: is| was)?:? \x27\x27)+\W*$"
)
# Scripts look for files that need not exist, and go on; a carriage return at the end of their lines stops none.
HARMLESS_WORDS = (
    r"warning|deprecat|ignor|\\r.: command not found|"
    r"^(?:cat|mv|rm|ls|cp|ln|grep|sed|awk|ch(?:own|mod)|touch|stat|kill|ps|head|tail|readlink): "
)
# Errors of the shell and the system.  A script goes on after them, so what it prints later is their consequence.
SPECIFIC_WORDS = (
    r": (?:command )?not found|syntax error|no such file or directory|permission denied|no space left"
    r"|read-only file system|already in use|error while loading shared"
)


@lru_cache(4096)
def is_noise(text: str) -> bool:
    """Return whether a line of output says nothing about its operation."""
    return re.search(NOISE, text, re.IGNORECASE) is not None


def find_first_error(lines: Iterable[str]) -> str | None:
    """Return the first specific error in the output of one operation.

    >>> find_first_error(["cat: a.pid: No such file or directory", "line 9: ip: command not found", "invalid address"])
    'line 9: ip: command not found'
    """
    specific = (line for line in lines if re.search(SPECIFIC_WORDS, line, re.IGNORECASE))
    return next((line for line in specific if not re.search(HARMLESS_WORDS, line, re.IGNORECASE)), None)
