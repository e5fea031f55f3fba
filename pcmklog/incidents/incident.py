"""An incident as the grouping finds it: its findings, its time range and its outages."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from pcmklog.common.windows import SAME_INCIDENT_S
from pcmklog.state.disruptions import Recovery
from pcmklog.state.nodes.absences import Absence
from pcmklog.state.resources.tables import Outage

SHARED_FAULT_S = 10.0  # within which the same fault on several nodes is one incident


@dataclass(frozen=True)
class Incident:
    """What happened in one time range.  Findings are given by their IDs.

    `headline` is the finding that matters most, and `root` is the finding that it goes back to. In `findings`, each
    cause precedes its effects. `ended` is the time of the last finding or outage. `follows` has the roots of the
    earlier incidents that left behind a cause of this incident.
    """

    id: str
    severity: str
    began: float | None
    ended: float | None
    findings: tuple[str, ...]
    headline: str
    root: str
    nodes: tuple[str, ...]
    outages: tuple[Outage, ...] = ()
    absences: tuple[Absence, ...] = ()
    recovery: Recovery = field(default_factory=Recovery)
    follows: tuple[str, ...] = ()

    @property
    def recovered(self) -> float | None:
        """When the cluster was whole again, if the logs show it."""
        return self.recovery.at

    @property
    def is_open(self) -> bool:
        """Whether a service or node that it hit is still down when the logs end."""
        return self.recovery.fact.is_no

    @property
    def returned(self) -> dict[str, float]:
        """The time at which each fenced node booted or rejoined, whichever came first."""
        signs = ((away.node, [*filter(None, (away.booted, away.rejoined))]) for away in self.absences if away.fenced)
        return {node: min(times) for node, times in signs if times}

    def covers(self, at: float | None) -> bool:
        """Return whether a time lies in the incident, or within seconds of it."""
        if self.began is None or self.ended is None:
            return False
        return at is not None and self.began - SHARED_FAULT_S <= at <= self.ended + SAME_INCIDENT_S

    def renamed(self, names: Mapping[str, str]) -> Incident:
        """The incident with other ids of its findings."""
        ids = tuple(names[name] for name in self.findings)
        follows = tuple(names[name] for name in self.follows)
        return replace(self, headline=names[self.headline], root=names[self.root], findings=ids, follows=follows)
