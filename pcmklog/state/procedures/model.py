"""The values that describe planned work, and the tables of steps and procedures."""

from collections.abc import Mapping
from functools import cache
from math import inf
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_record
from pcmklog.common.windows import REACTION_S, SAME_MOMENT_S
from pcmklog.model import Line
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.resources.tables import Outage

STEP_REACTION_S = 30.0  # after a step, in which the cluster reacts to it
MAINTENANCES = ("maintenance", "unmanaged")  # the kinds of steps that keep the cluster from acting


class WorkStep(NamedTuple):
    """Something that was done to the cluster; `steps.toml` has the kinds.

    A step that has to be taken back, such as a standby, lasts `until` then: `inf` if the logs do not show its end.
    It is about a `node`, or else the whole cluster; `subject` is a resource, link or setting, and `old` and `new` are
    its values.  `setting` is the meta attribute that holds a resource.  `off_since` is when a node halted that was
    booted only much later.
    """

    ts: float
    kind: str
    proof: int | Line
    node: str = ""
    subject: str = ""
    old: str = ""
    new: str = ""
    until: float | None = None
    end_proof: int | Line | None = None
    command: Activity | None = None
    setting: str = ""
    off_since: float | None = None

    @property
    def began(self) -> float:
        """When it was asked for, or else when it took effect."""
        return min(self.ts, self.command.ts) if self.command else self.ts

    @property
    def last_seen(self) -> float:
        """The last time at which the logs show work on it."""
        return self.ts if self.until is None or self.until == inf else self.until

    def covers(self, at: float) -> bool:
        """Return whether it was in force at a time."""
        return self.until is not None and self.ts - SAME_MOMENT_S <= at <= self.until + SAME_MOMENT_S


class Procedure(NamedTuple):
    """An entry of `procedures.toml`, which describes the fields."""

    name: str
    text: str
    marks: tuple[str, ...]
    before: tuple[str, ...] = ()
    within: tuple[str, ...] = ()
    after: tuple[str, ...] = ()
    during: tuple[str, ...] = ()
    brings: tuple[str, ...] = ()
    needs: tuple[str, ...] = ()
    lasting: tuple[str, ...] = ()
    normal: tuple[str, ...] = ()
    unless: tuple[str, ...] = ()
    checks: tuple[str, ...] = ()
    risks: tuple[str, ...] = ("",)
    pause_s: float = 600.0
    needs_end: bool = False
    is_routine: bool = False
    is_change: bool = False


class Misstep(NamedTuple):
    """A deviation from a procedure: its `kind` in the catalogue of causes, and the `values` of the placeholders.

    It can do harm from `at` on, to the nodes and resources that it is `about`, or else to any.  The `trigger` is the
    step that put it into effect.  One that `is_open` still stands when the logs end.
    """

    kind: str
    at: float
    proof: int | Line
    values: Mapping[str, str]
    about: tuple[str, ...] = ()
    trigger: WorkStep | None = None
    is_open: bool = True
    targets: tuple[str, ...] = ()  # the nodes to which something has to be copied
    change: WorkStep | None = None  # the logged step that went wrong, if a later one put it into effect


class Work(NamedTuple):
    """One run of a procedure, with its steps in order of time."""

    procedure: Procedure
    steps: tuple[WorkStep, ...]
    missteps: tuple[Misstep, ...] = ()

    @property
    def began(self) -> float:
        return min(step.began for step in self.steps)

    @property
    def ended(self) -> float:
        """The time of its last step."""
        return max(step.last_seen for step in self.steps)

    @property
    def marks(self) -> list[WorkStep]:
        """The steps for whose sake it was done."""
        return self.select(*self.procedure.marks)

    def select(self, *kinds: str) -> list[WorkStep]:
        """Return its steps of some kinds."""
        return [step for step in self.steps if step.kind in kinds]

    def date_step_for(self, outage: Outage, ordered: float = -inf) -> float | None:
        """Return when the last step was taken that can have led to an orderly stop of a service.

        A stop that was `ordered` after that step belongs to its own command.
        """
        if outage.cause not in ("stopped", "removed"):
            return None
        own = "", outage.source, outage.target
        steps = (step for step in self.steps if step.node in own or abs(outage.began - step.ts) <= SAME_MOMENT_S)
        times = (at for step in steps for at in (step.ts, step.last_seen) if ordered <= at + SAME_MOMENT_S)
        stops = (step.ts for step in self.select("stop") if step.node == outage.source and step.covers(outage.began))
        return max(
            (*stops, *(at for at in times if -SAME_MOMENT_S <= outage.began - at <= STEP_REACTION_S)), default=None
        )

    def is_unwatched_before(self, outage: Outage, wrapper: str | None = None) -> bool:
        """Return whether an outage began in or right after a maintenance of its resource, group, clone or node."""
        names = "", outage.resource, outage.parent, wrapper, outage.source
        holds = (hold for hold in self.select(*MAINTENANCES) if hold.subject in names)
        return any(hold.ts + SAME_MOMENT_S < outage.began <= (hold.until or inf) + REACTION_S for hold in holds)


@cache
def load_step_kinds() -> dict[str, dict[str, Any]]:
    """Return the entries of `steps.toml`."""
    return packaged.table(__package__, "steps.toml")


@cache
def load_procedures() -> tuple[Procedure, ...]:
    """Return the procedures, the most specific first."""
    tables = packaged.table(__package__, "procedures.toml")
    return tuple(
        read_record(Procedure, _freeze_lists(table), f"procedures.toml, [{name}]", name=name)
        for name, table in tables.items()
    )


def _freeze_lists(table: Mapping[str, Any]) -> dict[str, Any]:
    return {key: tuple(value) if isinstance(value, list) else value for key, value in table.items()}
