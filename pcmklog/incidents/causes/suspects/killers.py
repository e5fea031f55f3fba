"""Find the program that killed a daemon. A signal does not identify its sender, but the sender may log the kill."""

from collections.abc import Iterator, Mapping, Sequence

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.failures.line_ties import load_vocabulary, names_any
from pcmklog.incidents.failures.ranking import is_foreign
from pcmklog.incidents.failures.tied_lines import KILLED
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.words import clock

ENTRY = "daemon-killer"
WITNESSES = ("kernel", "systemd", "sudo", "audit", "auditd", "audispd")  # they report the kills of others


def list_killers(failure: Failure) -> Iterator[Suspect]:
    """Yield the program that logged that it killed the daemon's process ID."""
    finding = failure.finding
    if failure.is_operation or not (finding.variant == KILLED or finding.extra.get("signal") == "9"):
        return
    ends = (one for one in failure.events if one.kind == "child.signalled" and one.node == failure.node)
    kills = {str(one.fields["pid"]): one.ts for one in ends if one.ts and "pid" in one.fields}
    kills = kills or ({str(finding.pid): failure.at} if finding.pid else {})
    lines = read_lines(failure.store, failure.node, failure.at - SAME_MOMENT_S, failure.at + SAME_MOMENT_S)
    if line := select_admission(lines, kills):
        values = {"name": line.program, "daemon": finding.daemon, "node": failure.node or "the node"}
        quoted = (*values.items(), ("time", clock(line.ts)), ("line", line.message))
        claim = Concluded(kind=ENTRY, values=quoted, **cite("inferred", line.proof, line.ts, failure.node))
        yield Suspect(PROVEN, [claim], [make_remedy(ENTRY, finding, values)], gives_way=True)


def select_admission(lines: Sequence[LogLine], kills: Mapping[str, float]) -> LogLine | None:
    """Return the line in which a program says that it ended a pid; `kills` has the time of each pid's end."""
    for line in lines:
        if line.program and line.program not in WITNESSES and load_vocabulary("killing").search(line.message):
            pids = [pid for pid, at in kills.items() if abs(line.ts - at) <= SAME_MOMENT_S]
            if pids and is_foreign(line) and names_any(line.message, pids):
                return line
    return None
