"""Why does a process list show a daemon without pacemakerd?  Corosync may have been stopped under Pacemaker."""

import re

from pcmklog.incidents.catalogue import get_entry, make_remedy
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect, link_suspect
from pcmklog.incidents.causes.questions import Case, Link, WhyFound
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.model import Line
from pcmklog.words import clock

ENTRY = "orphaned-by-stop"
STOPS = {"corosync.stopped_by_signal": "by a signal", "corosync.stopped_by_admin": "on request"}
MAX_LINES = 500  # above the orphan, in which an earlier list is sought


def explain_listed_orphan(case: Case, question: WhyFound) -> Link | None:
    """Return the last stop of Corosync if no line of pacemakerd tells more; it is proven if both were listed before."""
    store, finding = case.store, question.finding
    listed, node = next(iter(finding.evidence), None), finding.node
    if finding.code not in get_entry(ENTRY).harms or not (node and isinstance(listed, Line)):
        return None
    stop = next(reversed([*store.events(*STOPS, "corosync.started", node=node)]), None)
    if not (stop and stop.kind in STOPS) or store.one("select 1 from event where node = ? and role = 'mcp'", node):
        return None
    above = "\n".join(store.raw_lines(listed.source, max(1, listed.line - MAX_LINES), listed.line))
    processes = (rf"{stop.pid} .*\bcorosync", r"\d+ .*/pacemakerd")
    has_run = all(re.search(rf"(?m)^\s*root +{process}\b", above) for process in processes)
    values = {"node": node, "how": STOPS[stop.kind], "time": clock(stop.ts), "name": finding.daemon or "the daemon"}
    kind = ENTRY if has_run else f"maybe-{ENTRY}"
    claim = Concluded(kind=kind, values=tuple(values.items()), **cite("inferred", stop.id, stop.ts, node))
    return link_suspect(Suspect(PROVEN if has_run else POSSIBLE, [claim], [make_remedy(ENTRY, node, values)]))
