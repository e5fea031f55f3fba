"""Collect the cautions for the risks that the sentences and commands of a step declare."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import NamedTuple

from pcmklog.rules.advice.edits import Assessment, Lookup
from pcmklog.rules.advice.guard import list_command_risks, list_marks, load_risks
from pcmklog.rules.advice.table import load_commands


class StepGuard(NamedTuple):
    """The guard for the steps of one advice.  Without `assess`, they are for no particular cluster."""

    assess: Callable[[str, Lookup], Assessment] | None
    lookup: Lookup

    def find_replacement(self, text: str) -> str:
        """Return the template that is advised instead of a step, if the step must not be taken in this cluster."""
        if self.assess is None:
            return ""
        risks = (risk for risk in _list_declared(text) if load_risks()[risk].instead)
        return next(filter(None, (self.assess(risk, self.lookup).replacement for risk in risks)), "")

    def list_cautions(self, text: str, commands: Iterable[tuple[str, Lookup]]) -> list[str]:
        """Return the cautions for some sentences, and for the commands below them with their arguments."""
        cautions = []
        for risk in _list_declared(text):
            found = self.assess(risk, self._narrow_lookup(text)) if self.assess else Assessment(is_undecided=True)
            cautions += [load_risks()[risk].general] if found.is_undecided else found.cautions
        for name, lookup in commands:
            has_own_caution = bool(load_commands()[name].default.precondition)
            for risk in list_command_risks(name):
                found = self.assess(risk, lookup) if self.assess else Assessment()
                needs_general = found.is_undecided and not has_own_caution
                cautions += [load_risks()[risk].general] if needs_general else found.cautions
        return [*dict.fromkeys(filter(None, cautions))]

    def _narrow_lookup(self, text: str) -> Lookup:
        """Return a lookup without the finding's node or path if a step does not mention it, and so can reach others."""
        unmentioned = [name for name in ("node", "path") if f"<{name}>" not in text]
        return lambda name: None if name in unmentioned else self.lookup(name)


def _list_declared(text: str) -> list[str]:
    return [risk for mark in list_marks(text) for risk in mark.risks]
