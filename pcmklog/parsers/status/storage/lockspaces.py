"""What DLM and fenced wait for: `dlm_tool ls`, `dlm_tool status`, `fence_tool ls` and `group_tool`.

    node 2 X add 22 rem 1200 fail 1200 fence 0 at 0 0
    flags         0x00000004 kern_stop
    fence            0     default    00010001 FAIL_START_WAIT

Source: dlm_tool/main.c of dlm 4, group/tool/main.c and fence/fence_tool/fence_tool.c of Red Hat's cluster 2 and 3.
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine

TOOL = "dlm_tool"
HOLDS = ()
BEGINS = compile_lazily(
    r"[ \t]*(?:dlm lockspaces|fence domain|cluster nodeid \d+ quorate [01]|type +level +name +id +state)\b"
)
ALONE = compile_lazily(
    r"[ \t]*(?:(?:flags|id) +0x[\da-f]{8}\b|node \d+ [MX] add \d+ rem \d+"
    r"|(?:fence|dlm|gfs) +[012] +\S+ +[\da-f]{8} +(?:FAIL|JOIN|LEAVE)_)"
)
CLUSTER = compile_lazily(r"\s*cluster nodeid \d+ quorate (?P<quorate>[01])")
FAILED = compile_lazily(r"\s*node (?P<node>\d+) X add \d+ rem \d+ fail (?P<failed>\d+) fence (?P<fenced>\d+)")
STOPPED = compile_lazily(r"\s*flags +0x[\da-f]+.* kern_stop\b")
WAITING = compile_lazily(r"\s*new status .*\bfencing\b|\s*victim now +[1-9]")  # `answers.toml` has both
GROUP = compile_lazily(r"\s*(?:fence|dlm|gfs) +[012] +\S+ +[\da-f]{8} +(?P<event>FAIL|JOIN)_\w+")


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse the status of DLM or fenced into facts on quorum and on the fencing that locks wait for."""
    found = Snapshot(TOOL, lines[0].number)
    waits = any(WAITING.match(line.text) for line in lines)
    for line in lines:
        if cluster := CLUSTER.match(line.text):
            found.add(line.number, "quorum", "", "yes" if cluster["quorate"] == "1" else "no")
        elif (failed := FAILED.match(line.text)) and int(failed["failed"]) > int(failed["fenced"]):
            found.add(line.number, "fencing", failed["node"], "pending", said=line.text, action="reboot")
        elif group := GROUP.match(line.text):
            if group["event"] == "JOIN":
                found.add(line.number, "cluster", "", "not joined", said=line.text)
            elif not waits:
                waits = True
                found.add(line.number, "fencing", "the lost node", "pending", said=line.text, action="reboot")
        elif STOPPED.match(line.text) and not waits:
            waits = True
            found.add(line.number, "fencing", "the lost node", "pending", said=line.text, action="reboot")
    return found if found.facts else None
