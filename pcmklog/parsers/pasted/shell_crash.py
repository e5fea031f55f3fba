"""Convert what a shell says of a crashed program of the cluster into a record that names the program.

[root@node1 ~]# corosync -f
Segmentation fault (core dumped)
"""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.logs.daemon_stderr import HEADER
from pcmklog.parsers.records import format_undated_record
from pcmklog.parsers.transform import Context

PROMPT = compile_lazily(rb"(?:\[[^\]]{1,200}\]|\S{0,200}) ?[#$>] +(?P<command>.*)")
# Only compiled programs, since a script may print "Aborted" itself; of several commands, any may have crashed.
COMMAND = compile_lazily(
    rb"(?:sudo |\w+=\S* )*(?:\S*/)?(?P<program>corosync(?:-[a-z-]+)?|pacemakerd|pacemaker[-_][a-z]+d"
    rb"|crm_(?!report)[a-z]+"
    rb"|cibadmin|crmadmin|stonith_admin|attrd_updater|sbd|dlm_(?:controld|tool)|boothd?|pmxcfs)"
    rb"(?: [^|;&`]*)?"
)
CRASH = compile_lazily(
    rb"(?:Segmentation fault|Aborted|Bus error|Illegal instruction|Floating point exception)(?: +\(core dumped\))?"
)
# The crm shell reports the exit status of a tool that it ran, which is 128 plus the number of the signal.
WRAPPED_CRASH = compile_lazily(rb"ERROR: (?P<program>crm_[a-z]+|cibadmin) exited with code (?P<status>13[24569])\b")
SIGNALS = {
    b"132": b"Illegal instruction",
    b"134": b"Aborted",
    b"135": b"Bus error",
    b"136": b"Floating point exception",
    b"139": b"Segmentation fault",
}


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
                lines[index] = _format_crash(command["program"], text)
                command = None
            elif wrapped := WRAPPED_CRASH.match(text):
                lines[index] = _format_crash(wrapped["program"], SIGNALS[wrapped["status"]])
            elif prompt := PROMPT.match(text):
                command = COMMAND.fullmatch(prompt["command"])
            elif HEADER.match(text):  # which says more
                command = None
        yield b"\n".join(lines)


def _format_crash(program: bytes, reason: bytes) -> bytes:
    message = b" %s ended in the shell with: %s" % (program, reason)
    return format_undated_record(b"localhost", program, b"", message)
