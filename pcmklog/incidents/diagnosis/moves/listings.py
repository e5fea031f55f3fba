"""What do the collector's listings add?  They show the time of the collection, so they give clues and no causes."""

from __future__ import annotations

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import HostRecorded
from pcmklog.incidents.diagnosis.questions import Case, Link, WhyFailed
from pcmklog.incidents.diagnosis.subjects import load_results
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.unit_order import UNIT_FILE
from pcmklog.state.host.file_times import PRECISION_S, read_file_times


def find_modified_file(case: Case, question: WhyFailed) -> Link | None:
    """Return the unit file of a resource, or a program in its parameters, that was modified since its last start."""
    store, subject, finding = case.store, question.subject, question.subject.finding
    if not subject.is_operation:
        return None
    resource = strip_instance(finding.resources[0])
    results = load_results(store).by_place.get((resource, finding.node or ""), ())
    starts = [row.ts for row in results if row.ok and row.task == "start" and row.ts < subject.began]

    def is_used(path: str) -> bool:
        if unit := UNIT_FILE.search(path):
            return subject.agent_name in (unit["unit"], unit["unit"].removesuffix(".service"))
        return path in subject.names and (path.startswith("/etc/") or "bin/" in path)  # not what it writes itself

    for file in read_file_times(store, finding.node, is_used) if starts else ():
        if max(starts) < file.ts <= subject.began - PRECISION_S:
            text = f"{file.path} was modified after the last good start of {resource}, according to ls -l"
            return Link((HostRecorded(role="clue", text=text, **cite("inferred", file.proof, None, finding.node)),))
    return None
