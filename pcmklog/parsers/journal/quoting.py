"""Quote the stored lines of a binary journal as `journalctl --utc -o short-iso-precise` prints them.

The stored form keeps the priority of each entry, which that output lacks.
"""

import shlex

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.journal.fields import ADDED_LEVEL

HEADER = compile_lazily(
    r"(?:<\d+>1 )?(?P<time>[\d-]{10}T[\d:.]{15})Z (?P<host>\S+) (?P<program>\S+) (?:(?P<pid>\d+)|-) "
    rf"(?:- - |{ADDED_LEVEL.decode()} - \w+: )"
)


def quote_entry(line: str) -> str:
    """Return a stored line in the form of journalctl."""
    if not (header := HEADER.match(line)):
        return line
    pid = f"[{header['pid']}]" if header["pid"] else ""
    return f"{header['time']}+0000 {header['host']} {header['program']}{pid}: {line[header.end() :]}"


def write_search_command(path: str, line: str) -> str:
    """Return the command that prints the entry of a stored line from the unpacked file."""
    command = f"journalctl --file={shlex.quote(path.rpartition('!')[2])} --utc -o short-iso-precise"
    header = HEADER.match(line)
    return f"{command} | grep -F {header['time']}" if header else command
