"""The questions that are asked about an incident, and the links of a chain that answer them."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from math import inf
from typing import TYPE_CHECKING

from pcmklog.incidents.catalogue import Remedy
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role
from pcmklog.incidents.claims.concluded import RuledOut
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.failures.ranking import Telling
from pcmklog.incidents.failures.subjects import Subject
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.trace import Recorder, get_recorder
from pcmklog.model import Finding, Line
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib


@dataclass(frozen=True)
class Case:
    """The incident that is diagnosed; `by_id` has all findings of its cluster."""

    store: Store
    incident: Incident
    by_id: Mapping[str, Finding]

    @cached_property
    def findings(self) -> list[Finding]:
        """The findings of the incident."""
        return [self.by_id[name] for name in self.incident.findings]

    @cached_property
    def recorder(self) -> Recorder:
        """Takes the offers of the sources, if the incident is traced."""
        return get_recorder(self.store, self.incident.id)

    def narrow_to(self, finding: Finding) -> Case:
        """Return the case of one of its findings alone."""
        alone = replace(self.incident, root=finding.id, headline=finding.id, findings=(finding.id,))
        return replace(self, incident=alone)

    def load_cib(self, at: float | None = None) -> Cib | None:
        """Return the CIB that was in force at a time, or else the newest."""
        return load_latest_cib(self.store, at)


@dataclass(frozen=True, eq=False)
class WhyFound:
    """Asks what led to the fault of a finding; of one that `is_earlier` than the outage, not why it was planned."""

    finding: Finding
    is_earlier: bool = False


@dataclass(frozen=True, eq=False)
class WhyFailed:
    """Asks why an operation, a process or a node failed; `lines` are those that stand out, the best first.

    It `is_explained` if its rule or the CIB states a cause; then only what lies behind that is sought.
    """

    subject: Subject
    lines: tuple[Telling, ...]
    is_explained: bool = False

    @property
    def has_cause(self) -> bool:
        """Whether the failed program has said why."""
        return bool(self.lines) and self.lines[0].is_cause


@dataclass(frozen=True, eq=False)
class WhatChanged:
    """Asks only which change led to the harms of a finding."""

    finding: Finding


@dataclass(frozen=True, eq=False)
class WhyAlsoFailed:
    """Asks why a start failed of a service that does not share the cause of the first failure."""

    finding: Finding


@dataclass(frozen=True)
class WhyPlanned:
    """Asks why the cluster ran an operation, which had ended by `at`."""

    resource: str
    operation: str
    node: str
    at: float


@dataclass(frozen=True)
class WhyValue:
    """Asks why a `resource` gave a node a worse value `at` a time, or why its copy there stopped following.

    What is logged after `until` has other reasons.  `refused` is the line of a write that sudo did not allow.
    """

    resource: str
    node: str
    at: float
    until: float = inf
    refused: int | Line | None = None


@dataclass(frozen=True)
class WhyNoTakeover:
    """Asks why the services of the incident did not run elsewhere at once."""


@dataclass(frozen=True)
class WhyRedundancyFailed:
    """Asks why the loss of one link or node took more with it."""


@dataclass(frozen=True)
class WhoSet:
    """Asks who set these elements of the CIB, as they were `seen` at a time; at `began` an outage followed."""

    ids: tuple[str, ...]
    seen: float | None
    began: float | None


@dataclass(frozen=True)
class WhoStopped:
    """Asks who stopped the cluster on a node; `role` is the part of that stop in the incident."""

    node: str
    at: float
    role: Role
    restarted: float | None = None  # when Corosync alone was started again


@dataclass(frozen=True)
class WhoRanUnit:
    """Asks who made systemd start or stop a unit.  That a unit `has_ended` is not explained by who enabled it."""

    unit: str
    node: str | None
    at: float
    has_ended: bool = False


@dataclass(frozen=True)
class WhyNotJoined:
    """Asks why the Corosync that a node had started by this time did not find its peers."""

    node: str
    at: float


@dataclass(frozen=True)
class WhyFenced:
    """Asks what the fencings of the incident show."""


Question = (
    WhyFound | WhyFailed | WhyPlanned | WhyNoTakeover | WhoSet | WhoStopped | WhoRanUnit | WhyNotJoined | WhyFenced
    | WhyRedundancyFailed | WhatChanged | WhyValue | WhyAlsoFailed
)  # fmt: skip


@dataclass(frozen=True)
class Link:
    """The answer of a move or of the judge: what it claims, what is to be explained next, and what would undo it.

    A link that `is_fallback` gives way to one that is conclusive, and leaves only its `residue`.
    """

    claims: tuple[AnyClaim, ...] = ()
    questions: tuple[Question, ...] = ()
    remedies: tuple[Remedy, ...] = ()
    is_fallback: bool = False
    residue: tuple[AnyClaim, ...] = ()
    ruled_out: tuple[RuledOut, ...] = ()

    @property
    def is_conclusive(self) -> bool:
        """Whether it has a cause that is more than a quoted line."""
        return any(claim.role == "cause" and not isinstance(claim, ProgramLogged) for claim in self.claims)

    def has_role(self, *roles: Role) -> bool:
        """Return whether a claim has one of these roles."""
        return any(claim.role in roles for claim in self.claims)
