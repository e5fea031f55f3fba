"""What was fenced, as the fencer remembers it: `stonith_admin --history`, `pcs stonith history`.

    db2 was able to reboot node db1 on behalf of pacemaker-controld.41 from db2 at Wed Jan  7 09:04:58 2026
    reboot of db1 failed (no route to host): delegate=db2, client=stonith_admin.41, origin=db2, completed='...'

Sources: tools/stonith_admin.c (1.1.9 to 2.0.2), lib/fencing/st_output.c (2.0.3 and later).
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._operations import read_fencing_entry
from pcmklog.parsers.status._snapshot import Snapshot, TextLine, join_continued_lines

TOOL = "stonith_admin --history"
HOLDS = ()
BEGINS = compile_lazily(
    r"[ \t]*(?:\* )?(?:(?:This node|\S+) (?:was able|failed|succeeded) [\w ]+ node \S+ on behalf of"
    r"|[\w-]+ of \S+ (?:(?:failed|successful|pending)(?: \([^\n]*\))? ?: (?:delegate|client)="
    r"|(?:by \S+ )?for \S+@\S+ (?:last )?(?:failed|successful|pending)))"
)
CONTINUED = compile_lazily(r"\s*(?:last-failed|last-successful|completed)=")


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse the fencing history into one fact for each entry."""
    found = Snapshot(TOOL, lines[0].number)
    for line in join_continued_lines(lines, CONTINUED):
        read_fencing_entry(found, line.number, line.text.strip().removeprefix("* "))
    return found if found.facts else None
