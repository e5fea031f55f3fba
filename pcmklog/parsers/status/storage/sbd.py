"""The slots and the header of sbd's disk: `sbd list`, `sbd dump` and `sbd query-watchdog`.

    1       db2     reset   db1

Source: src/sbd-md.c of sbd.
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine

TOOL = "sbd"
HOLDS = ()
BEGINS = compile_lazily(
    r"==Dumping header on disk |Timeout \((?:watchdog|msgwait)\)[ \t]*:|Discovered \d+ watchdog devices:"
)
ALONE = compile_lazily(
    r"[ \t]*\d{1,3}[ \t]+[A-Za-z][\w.-]*[ \t]+"
    r"(?:clear[ \t]*(?:[A-Za-z][\w.-]*[ \t]*)?$|(?:reset|off|crashdump)[ \t]+[A-Za-z][\w.-]*[ \t]*$)"
)
SLOT = compile_lazily(r"\s*\d+\s+(?P<name>\S+)\s+(?P<message>reset|off|crashdump)\s+(?P<by>\S+)\s*$")

TIMEOUTS = ("watchdog", "msgwait")
TIMEOUT = compile_lazily(rf"\s*Timeout \((?P<name>{'|'.join(TIMEOUTS)})\)\s*:\s*(?P<seconds>\d+)")
OTHERWISE = "msgwait ({msgwait} s) has to be longer than watchdog ({watchdog} s)"


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse sbd's slots into facts on the nodes that were told to fence themselves.

    sbd clears the message when it starts on that node again.
    """
    found, seconds = Snapshot(TOOL, lines[0].number), {}
    for line in lines:
        if timeout := TIMEOUT.match(line.text):
            seconds[timeout["name"]] = int(timeout["seconds"])
            if len(seconds) == len(TIMEOUTS) and seconds["msgwait"] <= seconds["watchdog"]:
                found.add(line.number, "device", "sbd", "mistimed", said=line.text, reason=OTHERWISE.format(**seconds))
        if slot := SLOT.match(line.text):
            found.add(
                line.number, "fencing", slot["name"], "successful", said=line.text, node=slot["by"],
                action=slot["message"],
            )  # fmt: skip
    return found if found.facts else None
