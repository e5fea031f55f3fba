"""The daemons of the cluster in a list of processes: `ps -ef`, `ps aux`.

    hacluster   1235     1  0 Jan04 ?        00:00:10 /usr/libexec/pacemaker/pacemaker-attrd

A daemon of Pacemaker whose parent has ended belongs to process 1.

Source: src/ps/output.c of procps, mcp/pacemaker.c and daemons/pacemakerd/pcmkd_subdaemons.c of Pacemaker.
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine
from pcmklog.words import listing

TOOL = "ps"
CHILDREN = (
    "cib|stonithd|lrmd|attrd|pengine|crmd|"
    "pacemaker-(?:based|fenced|execd|attrd|schedulerd|controld)"
)  # fmt: skip
PARENTS = "pacemakerd|corosync|aisexec|heartbeat"
HOLDS = ()
FULL = r"[\w+-]+[ \t]+(?:\d+[ \t]+){3}(?:\S+[ \t]+){2}[\d:-]+[ \t]+"  # ps -ef
LONG = r"[\w+-]+[ \t]+\d+[ \t]+(?:[\d.]+[ \t]+){4}(?:\S+[ \t]+){3}[\d:]+[ \t]+"  # ps aux
PROGRAM = rf"(?:/\S+/)(?:pacemaker|heartbeat|s?bin)/(?:{CHILDREN}|{PARENTS})\b"
BEGINS = compile_lazily(rf"[ \t]*(?:{FULL}|{LONG}){PROGRAM}")
CHILD = compile_lazily(
    rf"\s*[\w+-]+\s+(?P<pid>\d+)\s+(?P<parent>[\d.]+)\s.*?/(?:pacemaker|heartbeat)/(?P<name>{CHILDREN})\b"
)
PARENT = compile_lazily(rf"/(?:{PARENTS})\b")
SEVERAL = 3  # daemons: a search for one does not show the parent


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse a process list into facts on cluster daemons that outlived their parent."""
    found = Snapshot(TOOL, lines[0].number)
    children = [(line, child) for line in lines if (child := CHILD.match(line.text))]
    orphans = [(line, child) for line, child in children if child["parent"] == "1"]
    if not orphans and len(children) >= SEVERAL and all("." in child["parent"] for _, child in children):
        orphans = [] if any(PARENT.search(line.text) for line in lines) else children
    if orphans:
        line, names = orphans[0][0], [child["name"] for _, child in orphans]
        found.add(line.number, "process", listing(names), "orphaned", said=line.text)
    return found if found.facts else None
