"""Claims about what rules report, what was logged and done, and what became of services and nodes."""

from typing import TYPE_CHECKING, Literal

from pcmklog.incidents.claims.base import Claim, Role, Support
from pcmklog.model import Finding

if TYPE_CHECKING:
    from pcmklog.state.nodes.absences import Absence
    from pcmklog.state.nodes.presence import NodeState
    from pcmklog.state.placement.reasons import Reason
    from pcmklog.state.replication.redundancy import LonePrimary
    from pcmklog.state.replication.takeovers import Takeover
    from pcmklog.state.resources.places import Place
    from pcmklog.state.resources.tables import Outage
    from pcmklog.state.resources.transitions import Move


# ---------------------------------------------------------------------- what rules report


class Found(Claim):
    """A finding.  With `omits_quote`, a better line is quoted beside it; `also_on` are nodes with the same finding."""

    finding: Finding
    omits_quote: bool = False
    also_on: tuple[Finding, ...] = ()
    earlier: tuple[Finding, ...] = ()  # the same fault of other nodes, without which this one had done no harm


class RuleStates(Claim):
    """What the table of a rule says about one of its findings; `because` is a cause as a headline has it."""

    text: str
    because: str = ""
    named: tuple[str, ...] = ()  # the values of the placeholders in `text`


# ---------------------------------------------------------------------- what programs logged, and people did


class ProgramLogged(Claim):
    """A line of any program.  `operation` and `resource` name what failed, if that is not the incident's subject.

    One that `is_symptom` is known to say only that something failed.  One that `is_fatal` ended a start.  One that
    `stands_alone` is all that is known of its failure: beside the cause of another service, or of a new resource.
    One that `is_unknown` has no known meaning, so it is reported only as evidence for another cause.
    """

    program: str
    quote: str
    operation: str = ""
    resource: str = ""
    is_symptom: bool = False
    is_fatal: bool = False
    stands_alone: bool = False
    is_unknown: bool = False


class CommandRun(Claim):
    """A command that somebody ran; `tool` is that of a `HostChange`."""

    user: str
    quote: str
    tool: str = ""


class HostRecorded(Claim):
    """A login, a change of packages, a measurement or another record of the machine, in the words of its reader."""

    text: str
    tool: str = ""
    job_command: str = ""  # the command line, if the record is that of a scheduled job


class Observed(Claim):
    """An event that the catalogue words: the name of its entry, and the values of its placeholders."""

    entry: str
    values: tuple[tuple[str, str], ...] = ()

    @property
    def family(self) -> str:
        """The name of its entry."""
        return self.entry


def observe(entry: str, support: Support, role: Role | None = None, **values: str) -> Observed:
    """Return the claim of an entry of `catalogue/observed.toml`."""
    return Observed(entry=entry, values=(*values.items(),), role=role, **support)


class ConfigurationChanged(Claim):
    """A change of the CIB whose command is not known; without `edits`, nothing but its time is."""

    user: str = ""
    program: str = ""  # that made it by itself, such as "DRBD's fence handler"; `user` then repeats this name
    tool: str = ""
    edits: tuple[str, ...] = ()


# ---------------------------------------------------------------------- what the cluster did


class ShutdownRequested(Claim):
    """Pacemaker was asked to stop on the claim's node."""


class PacemakerStarted(Claim):
    """Pacemaker started on these nodes."""

    nodes: tuple[str, ...]


class FencingDelayed(Claim):
    """Attempts to fence a node failed before one succeeded."""

    target: str
    attempts: int
    seconds: float


class StopTimedOut(Claim):
    """The cluster waited until the stop of a resource timed out."""

    resource: str
    seconds: float


class NoPlace(Claim):
    """A reason in the CIB that kept a resource from running: from the start, later, from recovery, or from failover."""

    reason: Reason
    effect: Literal["blocked", "blocked later", "no recovery", "no failover"] = "blocked"
    is_older_than_logs: bool = False

    def says_the_same(self, other: Claim) -> bool:
        """Return whether both are one fact; a setting of the whole cluster is a reason for each resource and node."""
        if isinstance(other, NoPlace) and self.reason.subject == other.reason.subject == "crm_config":
            return (self.reason.ids, self.effect) == (other.reason.ids, other.effect)
        if isinstance(other, NoPlace) and self.role == other.role == "worse" and self.reason.kind == "standby":
            return (other.reason.kind, other.reason.node) == ("standby", self.reason.node)
        return Claim.says_the_same(self, other)


# ---------------------------------------------------------------------- what it did to services and nodes


class ServiceDown(Claim):
    """An outage of a resource or a group; `is_earlier` if it was over before the fault.

    `is_only_started` says that a finding doubts whether its clients got it back.  One that `may_have_run` was
    not seen to fail, and could not be stopped on a node that was not fenced.  One that `is_aftermath` is a failback
    after the fault, which the cause of the incident does not explain.
    """

    outage: Outage
    may_have_run: bool = False
    is_earlier: bool = False
    is_aftermath: bool = False
    is_only_started: bool = False
    status: str = ""  # what undated status output in a paste says of it

    @property
    def is_of_fault(self) -> bool:
        """Whether it belongs to the harm of the incident's fault, so that a headline may count it."""
        return not (self.is_earlier or self.is_aftermath)


class NoOutage(Claim):
    """The incident has no outage; without `are_services_logged`, none could have been found.

    `effect` is from the rule's table.  `down_meanwhile` are the services whose outages only overlap the incident.
    In an excerpt it `is_vacuous` that no outage is seen.
    """

    are_services_logged: bool
    unplaced: tuple[str, ...] = ()  # the services that the CIB shows without a place
    effect: str = ""
    down_meanwhile: tuple[str, ...] = ()
    absences: tuple[Absence, ...] = ()  # with which it began
    started_by_hand: tuple[str, ...] = ()  # the nodes of those that a command ended
    owners: tuple[str, ...] = ()  # the incidents that have all those outages
    is_orderly: bool = False  # what was down meanwhile had been stopped or moved in order
    left_stopped: tuple[str, ...] = ()  # those of them that did not start again
    stopped_at: float | None = None
    is_vacuous: bool = False
    open_stops: tuple[Move, ...] = ()  # with whose plan an excerpt ends


class ServicesMoved(Claim):
    """The orderly `outages` with which services left one node."""

    outages: tuple[Outage, ...]


class PrimaryLost(Claim):
    """What became of the data when a primary went down; the file of its service `is_described`, with this `caveat`."""

    takeover: Takeover
    caveat: str = ""
    reporter: str = ""  # who sets the attribute that shows a copy in sync
    is_described: bool = False


class SecondaryMissing(Claim):
    """A primary ran without any other instance."""

    alone: LonePrimary


class NodeReturned(Claim):
    """A node booted or rejoined after an absence."""

    absence: Absence
    lacks_pacemaker: bool = False  # only Corosync came back, up to the end of the logs


class ServiceEndState(Claim):
    """Where a resource, or these `resources` of a group, run when the logs end; `incidents` are those that hit it."""

    name: str
    resources: tuple[str, ...]
    place: Place
    incidents: tuple[str, ...]
    may_run_on: str = ""  # the node on which its stop failed
    second_copy_on: str = ""  # the node on which Pacemaker ended and left it running

    @property
    def is_well(self) -> bool:
        """Whether nothing has to be done about it."""
        return self.place.state in ("running", "stopped", "removed") and not self.second_copy_on


class NodeEndState(Claim):
    """The state of a node when the logs end; `incidents` are those in which it was absent.

    It `is_premature` if an excerpt ends before the node could be back.
    """

    name: str
    state: NodeState
    incidents: tuple[str, ...]
    is_premature: bool = False
    has_failed: bool = False  # since it left
    may_be_joining: bool = False  # the logs end just after its boot

    @property
    def is_well(self) -> bool:
        """Whether it is a member, or was stopped on purpose."""
        absence = self.state.absence
        is_stopped = bool(absence and absence.is_planned and absence.rejoined is None and not self.has_failed)
        return self.state.state == "member" or (is_stopped and self.state.state != "separated")


# ---------------------------------------------------------------------- what was searched in vain


class NothingStandsOut(Claim):
    """No line of the claim's node tells why; without `has_logs`, because the bundle has none, or has this `gap`."""

    has_logs: bool = True
    gap: tuple[float, float] | None = None


EndState = ServiceEndState | NodeEndState
Observation = (
    Found | RuleStates | ProgramLogged | CommandRun | HostRecorded | Observed | ConfigurationChanged
    | ShutdownRequested | PacemakerStarted | FencingDelayed | StopTimedOut | NoPlace | ServiceDown | NoOutage
    | NodeReturned | EndState | NothingStandsOut | PrimaryLost | SecondaryMissing | ServicesMoved
)  # fmt: skip
