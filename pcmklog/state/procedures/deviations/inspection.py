"""What the checks of a piece of work have to know of the cluster around it."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING

from pcmklog.common.times import is_at_or_after
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.model import Line
from pcmklog.state.placement.history import Input, find_input, load_cib
from pcmklog.state.procedures.model import Work, WorkStep
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib


@dataclass(frozen=True)
class Inspection:
    """A piece of `work`, among `all_work` of its cluster."""

    store: Store
    work: Work
    all_work: Sequence[Work]

    def list_steps(self, *kinds: str) -> list[WorkStep]:
        """Return the steps of some kinds, of whatever work, in order of time."""
        steps = dict.fromkeys(step for work in self.all_work for step in work.select(*kinds))
        return sorted(steps, key=lambda step: step.ts)

    def is_last_with(self, check: str) -> bool:
        """Return whether no later work has a check, so that what is wrong at the end is left by this one."""
        own = (work for work in self.all_work if check in work.procedure.checks)
        return max(own, key=lambda work: work.marks[-1].ts) is self.work

    @cached_property
    def removed(self) -> set[str]:
        """The nodes that were removed for good."""
        last = {step.node: work.procedure.name for work in self.all_work for step in work.marks}
        return {node for node, name in last.items() if name == "remove-node"}

    @cached_property
    def _newest(self) -> Input | None:
        newest = find_input(self.store)
        return newest if newest and is_at_or_after(newest.ts, self.work.marks[0].ts - SAME_MOMENT_S) else None

    @cached_property
    def last_cib(self) -> Cib | None:
        """The newest CIB, unless it is older than the work."""
        return load_cib(self.store, self._newest.source) if self._newest else None

    def cite_cib(self, line: int) -> Line:
        """Return the address of a line of `last_cib`."""
        return Line(self._newest.source if self._newest else 0, max(line, 1))
