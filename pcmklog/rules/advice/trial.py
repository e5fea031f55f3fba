"""Try a change of the configuration on our model of the cluster, before it is advised.

This module decides whether a check would fail afterwards.  edit_cautions.py names the services that are interrupted.
"""

from collections import Counter
from functools import cached_property
from itertools import islice

from pcmklog.common import packaged
from pcmklog.parsers.cib.edits import apply_edits
from pcmklog.rules.advice.edits import MAY_UNFENCE, SET_COROSYNC, Caution, Edit, Forecast
from pcmklog.rules.checks.regressions import Defects, list_defects
from pcmklog.rules.checks.setup import Setup
from pcmklog.state.placement.consequences import list_newly_fenced
from pcmklog.state.unfencing import uses_unfencing
from pcmklog.store import Store, once
from pcmklog.words import listing

MIN_TRIALS, MAX_TRIED_CELLS = 4, 20_000
"""Each kind of edit is tried so often, and beyond that until resources times nodes add up to so many."""
MAX_NAMED = 4


class Model:
    """The newest configuration of a bundle, and what each change that was tried would do to it."""

    def __init__(self, store: Store) -> None:
        self._setup = Setup(store)
        self._words = packaged.table("pcmklog.rules.advice", "trial.toml")
        self._forecasts: dict[tuple[Edit, ...], Forecast] = {}
        self._trials: Counter[str] = Counter()

    def forecast(self, edits: tuple[Edit, ...]) -> Forecast:
        """Return what follows from the edits of a step, of which the last is that of the command in question."""
        if edits not in self._forecasts:
            caution = self._warn_of_unfencing(edits[-1])
            self._forecasts[edits] = self._compare(edits)._replace(caution=caution)
        return self._forecasts[edits]

    @cached_property
    def _defects(self) -> Defects:
        return list_defects(self._setup)

    def _compare(self, edits: tuple[Edit, ...]) -> Forecast:
        if not all(edit.is_known for edit in edits):
            return Forecast()
        if not self._take_trial(edits[-1].verb):
            return Forecast(additions=(self._words["untried"],))
        if (changed := self._apply(edits)) is None:
            return Forecast()
        before, after = self._setup.placement, changed.placement
        if before and after and (fenced := list_newly_fenced(before, after)):
            return Forecast(self._words["fences"].format(nodes=listing(fenced)))
        new = [(key[0], trap) for key, trap in list_defects(changed).items() if key not in self._defects]
        completions = self._words["completion"]
        failures = (trap.text for check, trap in new if check not in completions)
        additions = (
            completions.get(trap.cause, completions[check]).format_map(trap.values)
            for check, trap in new
            if check in completions
        )
        restarts = any(check == "fence-race" for check, _ in new) and uses_unfencing(changed.cib)
        return Forecast(next(failures, ""), (*islice(additions, MAX_NAMED), *[MAY_UNFENCE] * restarts))

    def _take_trial(self, verb: str) -> bool:
        """Count a trial, and return whether it is within the limit: each takes as long as the CIB is large."""
        self._trials[verb] += 1
        cells = len(self._setup.cib.resources) * len(self._setup.cib.nodes) if self._setup.placement else 0
        return self._trials[verb] <= MIN_TRIALS or self._trials[verb] * cells <= MAX_TRIED_CELLS

    def _apply(self, edits: tuple[Edit, ...]) -> Setup | None:
        """Return the changed setup; None if the bundle lacks what is changed."""
        settings = {edit.arguments[0]: edit.arguments[1] or None for edit in edits if edit.verb == SET_COROSYNC}
        of_cib = [(edit.verb, *edit.arguments) for edit in edits if edit.verb != SET_COROSYNC]
        cib = apply_edits(self._setup.cib, of_cib) if of_cib and self._setup.placement else None
        return None if of_cib and cib is None else self._setup.with_changes(cib, settings)

    def _warn_of_unfencing(self, edit: Edit) -> Caution | None:
        """Return the caution for a changed fence device, which restarts all services if the cluster uses unfencing."""
        placement = self._setup.placement
        if placement is None or edit.verb not in ("set-parameter", "modify"):
            return None
        cib, subject = placement.cib, edit.arguments[0]
        owners = (
            rsc for rsc in cib.resources.values() if subject in (op.id for op in rsc.operations if op.interval_ms)
        )
        resource = cib.resources.get(subject) or next(owners, None)
        if (resource.is_fence_device if resource else edit.is_of_fence_device) and uses_unfencing(cib):
            return Caution(**self._words["unfencing"])
        return None


@once
def load_model(store: Store) -> Model:
    """Return the model of a bundle's cluster."""
    return Model(store)
