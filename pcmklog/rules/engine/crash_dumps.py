"""Date the findings that rest on a kernel crash dump alone.

Collectors take every dump that is on a node, however old, and its lines count seconds since boot only.
"""

from dataclasses import replace

from pcmklog.common.windows import LONGEST_REBOOT_S
from pcmklog.model import Finding, Line
from pcmklog.state.nodes.ends.consoles import find_crash_dumps
from pcmklog.store import Store
from pcmklog.words import clock, day

VARIANT = "crash-dump"
LOGS_BEGIN = "select min(ts) as ts from event"
OLD_DUMP_S = 30 * 86400.0  # a dump that is so much older than the bundle belongs to an earlier crash


def date_by_crash_dump(store: Store, finding: Finding) -> Finding:
    """Return an undated finding with the time of the kernel crash dump that it comes from.

    A dump older than the logs makes it a remark, and an undated dump a warning.
    """
    dumps = find_crash_dumps(store)
    if not dumps or finding.at is not None or not finding.evidence:
        return finding
    events = store.known([proof for proof in finding.evidence if not isinstance(proof, Line)])
    sources = {proof.source if isinstance(proof, Line) else events[proof].source for proof in finding.evidence}
    if not sources <= dumps.keys():
        return finding
    saved = max((ts for source in sources if (ts := dumps[source]) is not None), default=None)
    begin, severity = store.rows(LOGS_BEGIN)[0].ts, finding.severity
    if saved is None:
        origin = "a crash dump of unknown date"
        severity = "warning" if begin is not None and severity != "info" else severity
    else:
        origin = f"a crash dump of {day(saved)} {clock(saved)}"
        if begin is not None and saved < begin - LONGEST_REBOOT_S:
            origin, severity = f"{origin}, before these logs begin", "info"
        elif begin is None and any(row.ts and saved < row.ts - OLD_DUMP_S for row in store.table("snapshot")):
            origin, severity = f"{origin}, long before the status was taken", "info"
    title = f"{finding.title} This is from {origin}."
    return replace(finding, title=title, at=saved, severity=severity, variant=VARIANT)
