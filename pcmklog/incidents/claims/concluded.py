"""Claims that the moves of a diagnosis conclude."""

from __future__ import annotations

from typing import TYPE_CHECKING, Literal

from pcmklog.incidents.claims.base import Claim

if TYPE_CHECKING:
    from pcmklog.rules.known.matching import Match
    from pcmklog.state.config.values import ValueChange
    from pcmklog.state.nodes.away import Away
    from pcmklog.state.releases.installed import Mismatch

UsualReason = Literal["corosync", "pacemaker", "key", "encryption", "other cluster", "startup", "lost messages"]
"""What may keep nodes apart; the first two stand for the releases of these products."""
OwnerState = Literal["not started", "not running", "stopped", "elsewhere"]
OrderGap = Literal["one-way", "optional", "missing"]
DeviceValue = Literal["plug", "login", "address"]

MISSTEP = "misstep"  # the entry of the catalogue for a deviation from a procedure


class Concluded(Claim):
    """A cause that the catalogue words: the name of its entry, and the values of its placeholders."""

    kind: str
    values: tuple[tuple[str, str], ...]


class NodeUnavailable(Claim):
    """A node was out of service before the incident, so it could not take over, or its vote was missing."""

    away: Away
    is_voter: bool = False


class VoteOfRetiredNode(Claim):
    """corosync.conf lists the claim's node beside the `remaining` ones; the CIB lacks it, or a command removed it."""

    remaining: tuple[str, ...]
    is_by_command: bool


class BothVotesNeeded(Claim):
    """corosync.conf lists two `nodes`, and has nothing that lets one of them keep the quorum."""

    nodes: tuple[str, ...]


class DeviceVoteMissing(Claim):
    """A node lacked the vote of its quorum device since `at`: the client did not run, or did not reach its server."""

    why: Literal["stopped", "not started", "no server"]


class VotesFellShort(Claim):
    """The nodes that stayed had `votes` of the `expected`, and no quorum because of a `setting` of corosync.conf.

    `favored` is the node that left, and that the setting lets decide.
    """

    votes: int
    expected: int
    setting: Literal["auto_tie_breaker", "expected_votes", "quorum_votes"]
    favored: str = ""


class TokenLowered(Claim):
    """`token` went from `old_ms` to `new_ms`, and so the timeout in effect from `former_ms` to `effective_ms`."""

    old_ms: int
    new_ms: int
    former_ms: int
    effective_ms: int


class StoppedUnderUser(Claim):
    """The stop of a `resource` failed before its `user` had stopped; a `constraint` ties them, but not their stops."""

    resource: str
    user: str
    gap: OrderGap
    constraint: str


class RestartedBehind(Claim):
    """The `followers` of a failed `resource` in its `group`, or else by an order, were restarted with it."""

    resource: str
    followers: tuple[str, ...]
    group: str


class StartHeldUp(Claim):
    """In a boot of the claim's node, Corosync starts only after a `unit` that takes so many `seconds`."""

    unit: str
    seconds: float


class CutOff(Claim):
    """The Corosync of the claim's node stayed alone after its start, while those of `peers` ran."""

    peers: tuple[str, ...]


class ChangeLost(Claim):
    """A boot undid a `command` of a `kind` of `runtime_changes.toml`; `path` lacks it, unlike that of a `peer`."""

    kind: str
    command: str
    booted: float
    path: str = ""
    peer: str = ""


class LoadedAtBoot(Claim):
    """A file that a boot loads was changed at the claim's time, and what failed has not worked since that boot."""

    path: str
    booted: float


class WaitsForAll(Claim):
    """Since its start, the claim's node has not seen the `missing` nodes, and `wait_for_all` withholds its quorum."""

    missing: tuple[str, ...]


class TargetsSilent(Claim):
    """The hosts that a ping resource tests stopped answering these nodes."""

    resource: str
    attribute: str
    targets: tuple[str, ...]
    nodes: tuple[str, ...]


class RecoveryWaited(Claim):
    """Nothing was recovered while the fencing of a node failed: for so many `seconds`, or to the end of the logs.

    `failing_since` is when its device had failed already.
    """

    target: str
    device: str
    quote: str
    seconds: float | None
    failing_since: float | None = None


class FencingLimited(Claim):
    """The setting whose time a fencing used up; `default_s` is None if it is not set.  The agent waits `delay_s`."""

    device: str
    name: str
    is_property: bool
    seconds: float
    default_s: float | None
    delay_s: float = 0.0


class AttributeLacking(Claim):
    """Why a node lacks an attribute; `other` is the peer that has it, or the name that the node has instead."""

    name: str
    how: Literal["wiped", "misspelt", "on peer", "transient on peer"]
    value: str
    other: str = ""


class UnitStoppedFirst(Claim):
    """In a shutdown, systemd stopped a unit before the cluster had stopped a resource.

    In `good_orders` other shutdowns the operation succeeded while the unit was still there.
    """

    unit: str
    resource: str
    good_orders: int = 0


class UnitStartedLate(Claim):
    """In a boot, a unit was ready only after a resource had failed; `resource` may also be Corosync.

    In `good_orders` other boots the unit came first, and all went well.
    """

    unit: str
    resource: str
    good_orders: int = 0


class FailedInShutdown(Claim):
    """An operation timed out while Pacemaker was shutting down; the logs may not show whether its host was too."""

    resource: str
    operation: str
    is_host_known: bool


class OwnerNotReady(Claim):
    """The address or path that the error of a resource names belongs to another one, which did not run there."""

    thing: str
    owner: str
    resource: str
    state: OwnerState
    is_reversed: bool = False  # an order lets the owner wait for the resource


class FileLeftBehind(Claim):
    """A file on the shared storage `owner` is from a run of a resource that ended with its node, `source`."""

    path: str
    owner: str
    resource: str
    source: str


class ValueNotOnNode(Claim):
    """A parameter names an interface that is not among those `present` on the claim's node."""

    resource: str
    name: str
    value: str
    present: tuple[str, ...]


class PortHeld(Claim):
    """Another program listened on a port when the bundle was collected."""

    port: int
    program: str


class ValueRejected(Claim):
    """Each of the `attempts` of a fence device failed with an error that names the value of one of its parameters."""

    device: str
    kind: DeviceValue
    name: str
    value: str
    attempts: int


class AddressWasMoving(Claim):
    """The cluster had just begun to move the resource `owner` when a fence agent could not reach its address."""

    address: str
    owner: str
    agent: str


class PackageDiffers(Claim):
    """The claim's node has another version of a package than a `peer` on which the resource has worked."""

    package: str
    version: str
    peer: str
    peer_version: str
    resource: str


class AddressChanged(Claim):
    """Corosync took another address than in its last good run, or a loopback address."""

    new: str
    old: str | None
    is_loopback: bool


class RingAddressGone(Claim):
    """A node lacks the `address` that corosync.conf has for it; `new` is the one in its place, if that is known."""

    address: str
    new: str


class ValueDiffers(Claim):
    """A program logged another value than in its last good run."""

    program: str
    old: str
    new: str


class FileDiffers(Claim):
    """A file of the claim's node has a line, or lacks it, unlike that of a `peer`; `at` is when it was modified.

    `peer_quote` is the line that the peer has in its place.
    """

    path: str
    quote: str
    peer: str = ""
    is_missing: bool = False
    peer_quote: str = ""


class AccountDiffers(Claim):
    """A user or group has another id on the claim's node than on a `peer`, or none; `storage` has its files."""

    kind: Literal["user", "group"]
    name: str
    number: int | None
    peer: str
    peer_number: int
    storage: str = ""


class LoginRefused(Claim):
    """The user whose login was refused is a parameter of the resource, and so is its password."""

    resource: str
    user: str
    user_parameter: str
    password_parameter: str


class ParameterChanged(Claim):
    """A value of the CIB was changed after the last success."""

    value: ValueChange


class OldValueUsed(Claim):
    """The error of a resource names the value that a parameter of another one, `owner`, had until it was changed."""

    resource: str
    owner: str
    name: str
    old: str
    new: str


class RuledOut(Claim):
    """An `act` near a harm did not lead to it, on the claim's grounds."""

    act: str


class AgentMisreported(Claim):
    """The agent in the file `path` gave a result for an `operation` that the OCF standard does not allow."""

    resource: str
    path: str
    operation: str


class EffectStands(Claim):
    """What a command did to a `target` was still in force when `user`, a resource or a daemon, failed.

    `need` is what the user has there, as a `part` of it (see `footprints.toml`), and `source` where that is stated.
    """

    effect: str
    target: str
    detail: str
    user: str
    part: str
    need: str
    source: str = ""
    nodes: tuple[str, ...] = ()  # all on which it was done
    old: str = ""  # the texts of an edit, as far as they may be shown
    new: str = ""
    is_requested: bool = False  # a tool logged the command before it acted
    cut_off: tuple[str, ...] = ()  # the address resources that it took along
    spares_clients: bool = False  # it cut only Corosync off


class NotInstalled(Claim):
    """The claim's node lacks a `part` of a resource: its unit, agent or program.  The resource has run on `peer`."""

    resource: str
    part: str
    name: str
    peer: str = ""


class AgentNotRun(Claim):
    """The executor could not run the file of a resource's agent; `error` is the system's text."""

    resource: str
    path: str
    error: str


class LinkWasDown(Claim):
    """A link from the node `end` to its `peers` was down already when `last_link` fell."""

    link: str
    end: str
    peers: tuple[str, ...]
    last_link: str
    was_never_up: bool = False


class JobCoincided(Claim):
    """A job ran at each of the `failures` of an operation; `seconds` is the length of one run, if known."""

    job: str
    resource: str
    operation: str
    failures: int
    seconds: float | None = None
    unjudged: int = 0  # further failures, too far away


class OperationWasSlow(Claim):
    """A service made progress until its operation was killed after so many seconds; `quote` is its last step."""

    resource: str
    operation: str
    seconds: float
    program: str
    quote: str


class SlowOrStuck(Claim):
    """An operation was killed after so many seconds, without a line of progress or trouble from the service."""

    resource: str
    operation: str
    seconds: float
    has_logged: bool = False


class WentDownTogether(Claim):
    """Several nodes went down uncleanly at once, before any fencing of them."""

    nodes: tuple[str, ...]


class FenceRace(Claim):
    """Two nodes fenced each other, with requests so many seconds apart; the CIB may show that neither has a delay."""

    nodes: tuple[str, ...]
    seconds: float
    is_undelayed: bool


class WrongNodeFenced(Claim):
    """`victim` fell as `target` was fenced; a `setting` of the device leads to it, or the target lived on."""

    target: str
    victim: str
    device: str
    setting: str = ""
    has_outlived: bool = False


class ReleasesDiffer(Claim):
    """The nodes had different releases; with `is_refused`, an older one was not let in."""

    mismatch: Mismatch
    is_refused: bool = False


class ReleaseTooOld(Claim):
    """The claim's node lacks a feature set, schema or request `name`, which Pacemaker has `since` a release."""

    kind: Literal["feature_set", "schema", "request"]
    name: str
    since: str | None


class NotRuledOut(Claim):
    """A usual reason for a symptom, which the bundle neither shows nor excludes."""

    suspect: UsualReason


class KnownProblem(Claim):
    """A line has a symptom of a known problem; the second evidence, if there is one, confirms it."""

    match: Match


class DeathUnnoticed(Claim):
    """The monitor of a resource did not bring it back; `gap` is the kind of a `MonitorGap`, if the CIB shows one."""

    resource: str
    gap: str | None = None
    interval_ms: int = 0  # of a monitor that is too slow
    wrapped_unit: str = ""


class NoDeviceCouldFence(Claim):
    """The CIB left `target` without a fence device; `cause` and `reason` are those of the check of fencing."""

    target: str
    cause: str
    reason: str


class StartedOutside(Claim):
    """A second copy of a resource was started on `host` since its boot; a command may show that it was by hand."""

    resource: str
    host: str
    is_by_command: bool


class StartedAtBoot(Claim):
    """The boot of `host` brings up the `thing` of a resource of a `kind` of `starters.toml`, perhaps through `path`."""

    kind: str
    resource: str
    host: str
    thing: str
    path: str
    is_proven: bool


class TookOverUnfenced(Claim):
    """With fencing disabled, the cluster started what still ran on a lost node."""


Circumstance = KnownProblem | DeathUnnoticed | NoDeviceCouldFence | StartedOutside | StartedAtBoot | TookOverUnfenced
"""Conclusions that are told beside the findings and quotations of an incident; others may take their place."""
Conclusion = (
    WaitsForAll | SlowOrStuck | TargetsSilent | RecoveryWaited | FencingLimited | AttributeLacking
    | NodeUnavailable | UnitStoppedFirst | OwnerNotReady | FileLeftBehind | ValueNotOnNode | PortHeld | AddressChanged
    | ValueDiffers | FileDiffers | ParameterChanged | JobCoincided | OperationWasSlow | FenceRace
    | WentDownTogether | Concluded
    | EffectStands | AgentNotRun | NotInstalled
    | OldValueUsed | RuledOut | AgentMisreported
    | UnitStartedLate | FailedInShutdown
    | VoteOfRetiredNode | BothVotesNeeded | CutOff | ChangeLost | LoadedAtBoot
    | ValueRejected | AddressWasMoving | PackageDiffers | AccountDiffers | LoginRefused
    | VotesFellShort | TokenLowered | StartHeldUp | StoppedUnderUser | RestartedBehind
    | ReleasesDiffer | ReleaseTooOld | NotRuledOut
    | DeviceVoteMissing | RingAddressGone
    | LinkWasDown | WrongNodeFenced | Circumstance
)  # fmt: skip


def goes_deeper(claim: Claim) -> bool:
    """Return whether a claim is a conclusion that says more than the finding or quotation that it rests on."""
    return isinstance(claim, Conclusion) and not isinstance(claim, Circumstance)


def is_misstep(claim: Claim) -> bool:
    """Return whether a claim blames a deviation from a procedure."""
    return isinstance(claim, Concluded) and claim.kind == MISSTEP
