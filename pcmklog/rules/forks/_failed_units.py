"""Units that status output calls failed.  How the process ended decides which rule reports one."""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.detectors.status import LAST, NORMAL, facts_about, status_candidate, status_finding
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.state.divergence.exits import find_daemon_by_unit
from pcmklog.state.status.status_facts import Stated
from pcmklog.store import Store

SUPERSEDED_BY = ("ORD", "FRK", "CFG701", "VER308", "FEN604")  # findings of the logs that say why a daemon is gone
ENDINGS = {
    "signal": "killed",
    "core-dump": "killed",
    "timeout": "not-started",
    "start": "not-started",
    "dependency": "blocked",
    "stop": "not-stopped",
}


def detect_failed_units(store: Store, ending: str) -> Iterator[Candidate]:
    """Yield a candidate for each systemd unit that status output shows as failed in a given way.

    The way is one of `ENDINGS`, or `exited` for all others.
    """
    for fact in facts_about(store, "unit", "failed"):
        if ENDINGS.get(fact.action, "exited") == ending:
            finding = status_finding(fact, fact.host, _describe(fact), variant="unit-failed")
            finding = replace(finding, extra={"unit": fact.name}, daemon=find_daemon_by_unit(fact.name) or fact.name)
            stage = LAST if ending == "blocked" else NORMAL  # the unit that could not start wins
            candidate = status_candidate(store, fact, finding, SUPERSEDED_BY, stage=stage)
            # `systemctl status` names year and zone, the log lines below it do not: one moment may have two times.
            yield candidate._replace(merge=candidate.merge._replace(any_zone=True))


def _describe(fact: Stated) -> str:
    where = f" on {fact.host}" if fact.host else ""
    how = f" ({', '.join(part for part in (fact.action, fact.reason) if part)})" if fact.action else ""
    return {
        "start": f"{fact.name} could not be started{where}{f': {fact.reason}' if fact.reason else ''}",
        "stop": f"{fact.name} could not be stopped{where}",
        "stopped": f"{fact.name} had terminated unexpectedly{where}",
        "dependency": f"{fact.name} was not started{where}, because a unit that it requires could not be started",
    }.get(fact.action, f"{fact.name} failed{where}{how}")
