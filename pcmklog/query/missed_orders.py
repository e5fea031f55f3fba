"""The ordering faults that the diagnosis finds in a bundle, in the form that the checks take."""

from collections.abc import Iterator, Sequence

from pcmklog.incidents.causes.diagnose import diagnose_incident
from pcmklog.incidents.claims.concluded import UnitStartedLate, UnitStoppedFirst
from pcmklog.incidents.grouping.incidents import Incident
from pcmklog.model import Finding
from pcmklog.rules.checks.setup import MissedOrder
from pcmklog.state.host.boots.unit_jobs import find_phase
from pcmklog.store import Store

MAX_DIAGNOSED = 10


def find_missed_orders(
    store: Store, incidents: Sequence[Incident], findings: Sequence[Finding]
) -> Iterator[MissedOrder]:
    """Diagnose the last incidents of a cluster with a fault in a boot or a shutdown, and yield what they missed."""
    by_id = {one.id: one for one in findings if not one.is_only_quoted}
    own = sorted((one for one in incidents if one.root in by_id), key=lambda one: one.began or 0.0)
    in_reboots = [one for one in own if any(_is_in_reboot(store, by_id[name]) for name in one.findings)]
    for incident in in_reboots[-MAX_DIAGNOSED:]:
        for claim in diagnose_incident(store, incident, by_id).claims:
            if isinstance(claim, UnitStartedLate | UnitStoppedFirst) and claim.node and claim.at is not None:
                yield MissedOrder(
                    phase="boot" if isinstance(claim, UnitStartedLate) else "shutdown",
                    node=claim.node,
                    ts=claim.at,
                    unit=claim.unit,
                    resource=claim.resource,
                    proofs=claim.evidence,
                    is_proven=claim.role != "candidate",
                )


def _is_in_reboot(store: Store, finding: Finding) -> bool:
    if finding.severity == "info" or finding.node is None or finding.at is None:
        return False
    return find_phase(store, finding.node, finding.at) is not None
