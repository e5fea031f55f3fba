"""Convert what a shell says of a crashed program of the cluster into a record that names the program.

[root@node1 ~]# corosync -f
Segmentation fault (core dumped)
"""

import re
from collections.abc import Iterator

from pcmklog.parsers.logs.daemon_stderr import HEADER
from pcmklog.parsers.records import format_undated_record
from pcmklog.parsers.transform import Context

PROMPT = re.compile(rb"(?:\[[^\]]{1,200}\]|\S{0,200}) ?[#$>] +(?P<command>.*)")
# Only compiled programs, since a script may print "Aborted" itself; of several commands, any may have crashed.
COMMAND = re.compile(
    rb"(?:sudo |\w+=\S* )*(?:\S*/)?(?P<program>corosync(?:-[a-z-]+)?|pacemakerd|pacemaker[-_][a-z]+d"
    rb"|crm_(?!report)[a-z]+"
    rb"|cibadmin|crmadmin|stonith_admin|attrd_updater|sbd|dlm_(?:controld|tool)|boothd?|pmxcfs)"
    rb"(?: [^|;&`]*)?"
)
CRASH = re.compile(
    rb"(?:Segmentation fault|Aborted|Bus error|Illegal instruction|Floating point exception)(?: +\(core dumped\))?"
)


def detect(head: bytes) -> bool:
    """Return whether the text shows such a crash."""
    return next(apply(iter([head]), Context())) != head


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Turn the line of the shell into a record."""
    command = None
    for block in blocks:
        lines = block.split(b"\n")
        for index, text in enumerate(map(bytes.strip, lines)):
            if command and CRASH.fullmatch(text):
                message = b" %s ended in the shell with: %s" % (command["program"], text)
                lines[index] = format_undated_record(b"localhost", command["program"], b"", message)
                command = None
            elif prompt := PROMPT.match(text):
                command = COMMAND.fullmatch(prompt["command"])
            elif HEADER.match(text):  # which says more
                command = None
        yield b"\n".join(lines)
