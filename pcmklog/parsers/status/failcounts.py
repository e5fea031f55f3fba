"""How often a resource failed on each node: `pcs resource failcount show`.

    Failcounts for resource 'vip'
      db1: INFINITY

Source: pcs/resource.py of pcs 0.9 to 0.12.
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine

TOOL = "pcs resource failcount"
HOLDS = ()
BEGINS = compile_lazily(r"[ \t]*(?:Failcounts|No failcounts) for ")
HEADING = compile_lazily(
    r"\s*Failcounts for .*?(?:resource )?'?(?P<name>[\w.:-]+)'?(?: on node '(?P<node>[^']+)')?\s*$"
)
COUNT = compile_lazily(r"\s*(?P<node>[\w.-]+): (?P<count>[1-9]\d*|INFINITY)\s*$")


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse the fail counts of a resource into one fact for each node; INFINITY keeps it from running there."""
    found, name = Snapshot(TOOL, lines[0].number), ""
    for line in lines:
        if heading := HEADING.match(line.text):
            name = heading["name"]
        elif name and (count := COUNT.match(line.text)):
            state = "too many" if count["count"] == "INFINITY" else "some"
            found.add(line.number, "failures", name, state, said=line.text, node=count["node"])
    return found if found.facts else None
