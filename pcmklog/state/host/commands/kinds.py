"""Tell what a typed command does, by `kinds.toml`."""

import re
from functools import cache

from pcmklog.common import packaged
from pcmklog.words import fill_placeholders


def is_command_of_kind(command: str, *kinds: str) -> bool:
    """Return whether a command, without the folder of its program, is of one of these kinds.

    >>> [is_command_of_kind(text, "changes_network") for text in ("iptables -F", "iptables -L -n", "ip addr")]
    [True, False, False]
    """
    return any(_compile_kind(kind).search(command) for kind in kinds)


def list_paths(command: str) -> list[str]:
    """Return the absolute paths among the arguments of a command, but for the folders at the top."""
    return [word.rstrip("/") for word in command.split()[1:] if word.count("/") > 1 and word[0] == "/"]


@cache
def _compile_kind(kind: str) -> re.Pattern[str]:
    table = packaged.table("pcmklog.state.host.commands", "kinds.toml")
    return re.compile(fill_placeholders("|".join(table[kind]), {"unit tool": table["unit_tool"]}))
