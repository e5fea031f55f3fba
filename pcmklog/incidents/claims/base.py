"""What every claim has: its basis, its evidence and its role."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from threading import Lock
from typing import Literal, NamedTuple, Self, TypedDict, dataclass_transform

from pcmklog.model import Evidence, Finding, Line

Basis = Literal["logged", "inferred", "same time", "not in the logs"]
"""The logs state the link to the incident; it follows from names or ids; only the time is near; nothing was found."""
Role = Literal["trigger", "cause", "candidate", "before", "clue", "worse"]
"""What set it off; what was wrong; what may have been, on one piece of evidence; an earlier act that touched the cause;
what only stands out; what made it worse."""
ReadLine = Callable[[int | Line], Evidence | None]
"""Gives the best log line of an event or an address."""


class LogSpan(NamedTuple):
    """The logs of some nodes in a time range; no nodes are all, and no times are the whole bundle."""

    nodes: tuple[str, ...] = ()
    since: float | None = None
    until: float | None = None


class Ground(NamedTuple):
    """The result of a test of a cause: its entry in `catalogue/grounds.toml`, with what failed, a node and a time."""

    kind: str
    user: str = ""
    node: str | None = None
    at: float | None = None


_defining = Lock()
_defined: set[type] = set()


def _define_fields(value_type: type) -> None:
    """Make a subclass of `_Value` a dataclass, after those from which it inherits fields."""
    if value_type is not _Value and value_type not in _defined:
        for base in value_type.__bases__:
            _define_fields(base)
        dataclass(frozen=True, kw_only=True, eq=False, repr=False)(value_type)
        _defined.add(value_type)


@dataclass_transform(kw_only_default=True, frozen_default=True)
class _Value:
    """Makes each subclass a frozen dataclass at its first instance: that takes 0.4 ms, and a bundle needs few."""

    def __new__(cls, **_fields: object) -> Self:
        with _defining:
            _define_fields(cls)
        return super().__new__(cls)

    def __eq__(self, other: object) -> bool:
        return type(self) is type(other) and vars(self) == vars(other)

    def __hash__(self) -> int:
        return hash(tuple(vars(self).values()))

    def __repr__(self) -> str:
        return f"{type(self).__name__}({', '.join(f'{name}={value!r}' for name, value in vars(self).items())})"


class Claim(_Value):
    """Something that is said about an incident.

    It rests on `evidence`, the best first, or on the logs that were `searched` as a whole.  `role` is its part in a
    diagnosis, and `finding` the finding that reports the same.  `grounds` say why it has that role.
    """

    basis: Basis
    evidence: tuple[int | Line, ...] = ()
    searched: LogSpan | None = None
    at: float | None = None
    node: str | None = None
    role: Role | None = None
    finding: Finding | None = None
    grounds: tuple[Ground, ...] = ()
    repair: Claim | None = None  # the act that ended a cause

    def __post_init__(self) -> None:
        if not self.evidence and self.searched is None:
            raise ValueError(f"{type(self).__name__} has no evidence, and names no logs that were searched")

    @property
    def family(self) -> str:
        """The name that claims of one sort share."""
        return type(self).__name__

    def says_the_same(self, other: Claim) -> bool:
        """Return whether two claims differ only in their role and in what they rest on."""
        own = {name: getattr(self, name) for name in ("basis", "evidence", "searched", "role", "grounds", "repair")}
        return self == replace(other, **own)


class Support(TypedDict):
    """The fields of a claim that say what it rests on, where and when."""

    basis: Basis
    evidence: tuple[int | Line, ...]
    searched: LogSpan | None
    at: float | None
    node: str | None


def cite(basis: Basis, proof: int | Line | None, at: float | None = None, node: str | None = None) -> Support:
    """Return the support of one line; where no single line states a claim, it rests on the node's log at that time."""
    searched = LogSpan((node,) if node else (), at, at) if proof is None else None
    return Support(basis=basis, evidence=() if proof is None else (proof,), searched=searched, at=at, node=node)
