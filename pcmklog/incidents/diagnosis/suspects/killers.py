"""Who killed a daemon?  A signal names no sender, but the sender may log its victims, or have started just then."""

from collections.abc import Iterator, Mapping, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.diagnosis.catalogue import make_remedy
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.rulings import POSSIBLE, PROVEN, Ruling, Suspect
from pcmklog.incidents.failures.line_ties import load_vocabulary, names_any
from pcmklog.incidents.failures.ranking import is_foreign
from pcmklog.incidents.failures.tied_lines import KILLED
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.words import clock

NOTICED_S = 2.0  # between a kill and the parent's line on it
STARTED_S = 3.0  # from the start of a unit to its first kill
WITNESSES = ("kernel", "systemd", "sudo", "audit", "auditd", "audispd")  # they report the kills of others
UNIT_STARTED = compile_lazily(r"Start(?:ed|ing) (?!pacemaker|corosync|sbd|pcsd|user[@-])(\S+\.service)\b")


def list_killers(failure: Failure) -> Iterator[Suspect]:
    """Yield the program that reports the kill of a daemon's pid; else the only unit that started as a series began."""
    finding = failure.finding
    if failure.is_operation or not (finding.variant == KILLED or finding.extra.get("signal") == "9"):
        return
    ends = (one for one in failure.events if one.kind == "child.signalled" and one.node == failure.node)
    kills = {str(one.fields["pid"]): one.ts for one in ends if one.ts and "pid" in one.fields}
    kills = kills or ({str(finding.pid): failure.at} if finding.pid else {})
    lines = read_lines(failure.store, failure.node, failure.at - STARTED_S, failure.at + NOTICED_S)
    if line := select_admission(lines, kills):
        yield _suspect(failure, PROVEN, "daemon-killer", line.program, line)
    elif len(kills) > 1:
        before = (one for one in lines if one.program == "systemd" and one.ts <= failure.at)
        units = {found[1]: one for one in before if (found := UNIT_STARTED.match(one.message))}
        if len(units) == 1:
            yield _suspect(failure, POSSIBLE, "started-with-kills", *units.popitem())


def select_admission(lines: Sequence[LogLine], kills: Mapping[str, float]) -> LogLine | None:
    """Return the line in which a program says that it ended a pid; `kills` has the time of each pid's end."""
    for line in lines:
        if line.program and line.program not in WITNESSES and load_vocabulary("killing").search(line.message):
            pids = [pid for pid, at in kills.items() if abs(line.ts - at) <= NOTICED_S]
            if pids and is_foreign(line) and names_any(line.message, pids):
                return line
    return None


def _suspect(failure: Failure, ruling: Ruling, entry: str, name: str, line: LogLine) -> Suspect:
    values = {"name": name, "daemon": failure.finding.daemon, "node": failure.node or "the node"}
    told = (*values.items(), ("time", clock(line.ts)), ("line", line.message))
    claim = Concluded(kind=entry, values=told, **cite("inferred", line.proof, line.ts, failure.node))
    return Suspect(ruling, [claim], [make_remedy(entry, failure.finding, values)], gives_way=True)
