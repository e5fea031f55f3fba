"""Claims that the moves of a diagnosis conclude.  One has a class only if other code reads its fields."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Literal, TypeGuard

from pcmklog.incidents.catalogue import get_entry, load_derived
from pcmklog.incidents.claims.base import Claim, Role, Support
from pcmklog.model import Line
from pcmklog.words import listing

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

NOT_RULED_OUT = "NotRuledOut"  # a usual reason for a symptom, which the bundle neither shows nor excludes
DIVERGED = "diverged"
MISSTEP = "misstep"  # the entry of the catalogue for a deviation from a procedure


class Concluded(Claim):
    """A cause that the catalogue words: the name of its entry, and the values of its placeholders.

    `seconds` and `booted` are no values: a time is worded in the zone of the view, and repeats may differ in both.
    """

    kind: str
    values: tuple[tuple[str, str], ...]
    seconds: float | None = None
    booted: float | None = None

    @property
    def is_derived(self) -> bool:
        """Whether its evidence only supports it; else it says what that line means."""
        return self.kind in load_derived()

    @property
    def family(self) -> str:
        """The name of its entry if it is derived; all others are one family."""
        return self.kind if self.is_derived else super().family

    def get_value(self, name: str) -> str:
        """Return the value of a placeholder; empty if there is none."""
        return dict(self.values).get(name, "")


def conclude(
    entry: str,
    support: Support,
    role: Role | None = None,
    *,
    seconds: float | None = None,
    booted: float | None = None,
    **values: str | float | Sequence[str] | None,
) -> Concluded:
    """Return the claim of an entry of the catalogue.  Names are enumerated; None and False are empty."""
    texts = tuple((name, _format_value(value)) for name, value in values.items())
    return Concluded(kind=entry, values=texts, role=role, seconds=seconds, booted=booted, **support)


def _format_value(value: str | float | Sequence[str] | None) -> str:
    if value is None or value is False:
        return ""
    if isinstance(value, str | int):
        return str(value)
    return listing(value) if isinstance(value, Sequence) else f"{value:g}"


class NodeUnavailable(Claim):
    """A node was out of service before the incident, so it could not take over, or its vote was missing."""

    away: Away
    is_voter: bool = False


class StartHeldUp(Claim):
    """In a boot of the claim's node, Corosync starts only after a `unit` that takes so many `seconds`."""

    unit: str
    seconds: float


class CutOff(Claim):
    """The Corosync of the claim's node stayed alone after its start, while those of `peers` ran."""

    peers: tuple[str, ...]


class WaitsForAll(Claim):
    """Since its start, the claim's node has not seen the `missing` nodes, and `wait_for_all` withholds its quorum."""

    missing: tuple[str, ...]


class RecoveryWaited(Claim):
    """Nothing was recovered while the fencing of a node failed: for so many `seconds`, or to the end of the logs.

    `failing_since` is when its device had failed already.
    """

    target: str
    device: str
    quote: str
    seconds: float | None
    failing_since: float | None = None


class UnitOutOfOrder(Claim):
    """A resource lacked a unit.

    The unit provides a `thing` such as a path, or a `service` such as name resolution.  If neither its file nor its
    messages show that, it is `inferred_from` something else.  `daemon` is set if the resource is one of the cluster's.
    """

    unit: str
    resource: str
    logged_as: str = ""  # the description, if only this diagnosis has found the name of the unit
    daemon: str = ""
    thing: str = ""
    link: str = ""  # the symbolic link through which the resource reaches the thing
    service: str = ""
    inferred_from: str = ""
    has_file: bool = False
    line_times: tuple[tuple[int | Line, float], ...] = ()  # of those lines of the evidence that come from logs
    was_in_order_later: bool = False


class UnitStoppedFirst(UnitOutOfOrder):
    """In a shutdown, systemd stopped a unit before the cluster had stopped a resource, or before Pacemaker had."""

    seconds: float | None = None  # after which Corosync logged that its link was down


Lateness = Literal["late", "unready", "dropped", "not started"]
"""A unit finished starting after a failure; systemd called it started before it was ready, as its messages show;
systemd deleted its job to break an ordering cycle; or the boot did not start it at all."""


class UnitStartedLate(UnitOutOfOrder):
    """After a boot, a unit was not available when a resource or a daemon failed."""

    how: Lateness = "late"
    missed_at: float | None = None  # when the resource failed without it


class FileDiffers(Claim):
    """A file of the claim's node has a line, or lacks it, unlike that of a `peer`; `at` is when it was modified.

    `peer_quote` is the line that the peer has in its place.  A line that cannot be quoted has an empty quotation, and
    `place` or `peer_place` says where it is.
    """

    path: str
    quote: str
    peer: str = ""
    is_missing: bool = False
    peer_quote: str = ""
    place: str = ""
    peer_place: str = ""


class ParameterChanged(Claim):
    """A value of the CIB was changed after the last success."""

    value: ValueChange


class RuledOut(Claim):
    """An `act` near a failure failed a test. Unless it `is_refuted`, the test only found no link to the failure."""

    act: str
    is_refuted: bool = False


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


class OperationWasSlow(Claim):
    """A service made progress until its operation was killed after so many seconds; `quote` is its last step."""

    resource: str
    operation: str
    seconds: float
    program: str
    quote: str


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


class KnownProblem(Claim):
    """A line has a symptom of a known problem; the second evidence, if there is one, confirms it."""

    match: Match


class TookOverUnfenced(Claim):
    """With fencing disabled, the cluster started what still ran on a lost node."""


Conclusion = (
    Concluded | NodeUnavailable | StartHeldUp | CutOff | WaitsForAll | RecoveryWaited
    | UnitStoppedFirst | UnitStartedLate | FileDiffers | ParameterChanged | RuledOut | EffectStands
    | OperationWasSlow | WrongNodeFenced | ReleasesDiffer | KnownProblem | TookOverUnfenced
)  # fmt: skip


def date_statement(claim: Claim) -> float | None:
    """Return when a claim held.  A late unit did harm while it was missing, and its line only shows the end of that."""
    if isinstance(claim, UnitStartedLate) and claim.at is not None and claim.missed_at is not None:
        return min(claim.at, claim.missed_at)
    return claim.at


def name_entry(claim: Claim) -> str:
    """Return the entry of the catalogue that words a claim."""
    if isinstance(claim, Concluded):
        return claim.kind
    if isinstance(claim, EffectStands):
        return claim.effect
    if isinstance(claim, UnitStartedLate) and claim.how != "late":
        return f"unit {claim.how}"
    return type(claim).__name__


def goes_deeper(claim: Claim) -> bool:
    """Return whether a claim is a conclusion that says more than the finding or quotation that it rests on."""
    if isinstance(claim, Concluded):
        return not get_entry(claim.kind).is_circumstance
    return isinstance(claim, Conclusion) and not isinstance(claim, KnownProblem | TookOverUnfenced)


def is_misstep(claim: Claim) -> bool:
    """Return whether a claim blames a deviation from a procedure."""
    return isinstance(claim, Concluded) and claim.kind == MISSTEP


def is_divergence(claim: Claim | None) -> TypeGuard[Concluded]:
    """Return whether a claim says where a start or stop first differed from a good one."""
    return isinstance(claim, Concluded) and claim.kind == DIVERGED
