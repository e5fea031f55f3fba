"""What was done in a trial: the episodes, faults and acts of truth.json."""

import re
from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

from tools.score.cases import Json
from tools.score.trials.times import Span

LEAD_S = 12  # the incident of a lost node begins at its last line, in the quiet before the episode
# For a record whose faults have no family and no traces.
SERVICE_KINDS = ("kill_service", "stop_by_hand", "address_removed", "typo", "file_mode", "masked", "volume_full")
TRACELESS_KINDS = ("reset",)


class Loss(NamedTuple):
    """Acknowledged records that a primary lacks, with the times of the first and the last."""

    records: int
    since: float
    until: float


@dataclass(frozen=True)
class Act:
    """A command that the trial ran."""

    role: str
    way: str
    command: str
    nodes: list[str]
    span: Span
    task: Json | None = field(default=None, compare=False)  # what Ansible ran in place of the command

    @property
    def is_guilty(self) -> bool:
        return self.role in ("inject", "trigger")


@dataclass(frozen=True, eq=False)
class Fault:
    """An injected fault or, without names, orderly work."""

    kind: str
    family: str
    group: str
    at: float
    names: list[str]
    traces: list[str]
    nodes: list[str]
    shut_down: list[str]  # the nodes that were asked to
    acts: list[Act]
    is_broken: bool
    unlinked: float = inf  # when it cut the secondary off

    @property
    def is_of_one_group(self) -> bool:
        return self.family in ("service", "storage")

    def is_named_in(self, text: str) -> bool:
        return any(re.search(name, text, re.IGNORECASE) for name in self.names)


@dataclass(frozen=True, eq=False)
class Episode:
    """Faults, their repair, and the quiet after it.  A moment that did not come is infinite."""

    number: int
    span: Span  # up to that of the next episode
    began: float
    asked: float
    whole: float
    plays: list[Fault]  # with the orderly work
    losses: list[tuple[float, list[Loss] | None]] = field(default_factory=list)  # at each count

    def find_losses(self, until: float) -> list[Loss] | None:
        """Return what the primary lacked at the last count before a time; None if there was no primary."""
        return next((losses for at, losses in reversed(self.losses) if at <= until), None)

    @property
    def faults(self) -> list[Fault]:
        return [one for one in self.plays if one.names]

    @property
    def acts(self) -> list[Act]:
        return [act for one in self.plays for act in one.acts]

    @property
    def needed_cleanup(self) -> bool:
        """Whether the repair found a failed resource."""
        return any(act.role == "heal" and "cleanup" in act.command for act in self.acts)


def read_episodes(truth: Json) -> list[Episode]:
    """Return the episodes of a record."""
    starts = [*(row["began"]["at"] - LEAD_S for row in truth["episodes"]), inf]
    return [
        Episode(
            number=row["number"],
            span=Span(starts[place], starts[place + 1]),
            began=row["began"]["at"],
            asked=(row.get("asked") or {}).get("at", inf),
            whole=row.get("whole") or inf,
            plays=[*map(_read_fault, row["faults"])],
            losses=[*map(_read_count, row.get("data", {}).values())],
        )
        for place, row in enumerate(truth["episodes"])
    ]


def _read_fault(row: Json) -> Fault:
    acts = [*map(_read_act, row["acts"])]
    return Fault(
        kind=row["kind"],
        family=row.get("family", "service" if row["kind"] in SERVICE_KINDS else ""),
        group=row["group"],
        at=row["at"],
        names=row["names"],
        traces=row.get("traces", [] if row["kind"] in TRACELESS_KINDS else row["names"]),
        nodes=row.get("nodes", [node for act in acts if act.role == "inject" for node in act.nodes]),
        shut_down=[node for _, node in row.get("shutdowns", ())],
        acts=acts,
        is_broken=bool(row.get("error")),
        unlinked=row.get("unlinked", inf),
    )


def _read_count(row: Json) -> tuple[float, list[Loss] | None]:
    return row["at"], row["lost"] and [Loss(one["records"], one["since"], one["until"]) for one in row["lost"]]


def _read_act(row: Json) -> Act:
    span = Span(row["at"], row.get("until", row["at"]))
    return Act(row["role"], row["way"], row["command"], row["nodes"], span, row.get("task"))
