"""Status output of a node whose Pacemaker runs, but has not joined: it knows no DC, and not even itself as online."""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.detectors.status import FIRST, status_candidate, status_finding
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.state.status.status_facts import group_by_snapshot, has_dated_logs
from pcmklog.store import Store

ABSENT = ("offline", "unclean")


def detect_not_joined(store: Store) -> Iterator[Candidate]:
    """Yield a candidate for each such status; where the bundle has logs, they show whether it lasted."""
    for facts in group_by_snapshot(store):
        no_dc = next((fact for fact in facts if (fact.subject, fact.state) == ("quorum", "no DC")), None)
        nodes = [fact for fact in facts if fact.subject == "node"]
        if (
            no_dc
            and nodes
            and all(one.state in ABSENT and not one.says_online for one in nodes)
            and not has_dated_logs(store)
        ):
            on = f" on {no_dc.host}" if no_dc.host else ""
            what = f"Pacemaker is running{on} but has not joined: it saw no DC and no node online"
            finding = status_finding(no_dc, no_dc.host, what, variant="not-joined", severity="warning")
            finding = replace(finding, nodes=tuple(dict.fromkeys((*finding.nodes, *(one.name for one in nodes)))))
            yield status_candidate(store, no_dc, finding, stage=FIRST)
