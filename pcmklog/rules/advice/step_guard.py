"""Collect the cautions for the risks that the sentences and commands of a step declare."""

from collections.abc import Iterable
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.rules.advice.edits import ANNOUNCED, Assessment, Edit, EditCautions, Lookup, describe_without_cib
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.guard import list_command_risks, list_marks, load_risks
from pcmklog.rules.advice.table import load_commands
from pcmklog.state.host.boots.unit_hosts import is_disabled_on_any_node
from pcmklog.state.nodes.roster import is_cluster_stopped
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement

WITH_WANTS, WITHOUT_WANTS = "@order-before-pacemaker", "@only-order-before-pacemaker"


class StepGuard(NamedTuple):
    """The guard for the steps of one advice.  Without a `cluster`, they are for a manual page."""

    cluster: Store | Placement | None
    lookup: Lookup

    def find_replacement(self, text: str) -> str:
        """Return the template that is advised instead of a step, if the step must not be taken in this cluster."""
        risks = (risk for risk in _list_declared(text) if load_risks()[risk].instead)
        return next(filter(None, (self._assess(risk, self.lookup).replacement for risk in risks)), "")

    def drop_wants(self, text: str, commands: Iterable[tuple[str, Lookup]]) -> str:
        """Return a step whose drop-in only orders its unit, if that unit is deliberately not started on a node."""
        if WITH_WANTS not in text or not isinstance(self.cluster, Store):
            return text
        unit = next((lookup("unit") for name, lookup in commands if f"@{name}" == WITH_WANTS), None)
        return text.replace(WITH_WANTS, WITHOUT_WANTS) if unit and is_disabled_on_any_node(self.cluster, unit) else text

    def list_cautions(self, text: str, commands: Iterable[tuple[str, Lookup]]) -> list[str]:
        """Return the cautions for some sentences, and for the commands below them with their arguments."""
        cautions: list[str] = []
        for risk in _list_declared(text):
            found = self._assess(risk, self._narrow_lookup(text))
            cautions += [load_risks()[risk].general] if found.is_undecided else found.cautions
        for name, lookup in commands:
            has_own_caution = bool(load_commands()[name].default.precondition)
            for risk in list_command_risks(name):
                found = self._assess(risk, lookup)
                needs_general = found.is_undecided and not has_own_caution
                cautions += [load_risks()[risk].general] if needs_general else found.cautions
        return [*dict.fromkeys(filter(None, cautions))]

    def forecast_edits(self, edits: tuple[Edit, ...], earlier: tuple[Edit, ...]) -> EditCautions:
        """Return the cautions for some edits of the CIB, which follow the `earlier` edits of the same advice."""
        if not edits or self.cluster is None:
            return EditCautions()
        if isinstance(self.cluster, Store) and not self.cluster.has("setting"):
            return describe_without_cib(edits)
        from pcmklog.rules.advice.edit_cautions import load_forecaster  # noqa: PLC0415 - most steps edit nothing

        return load_forecaster(self.cluster).describe(edits, earlier, self.lookup(ANNOUNCED))

    def runs_nothing(self, node: str | None) -> bool:
        """Return whether the cluster is known to be stopped on a node, or Pacemaker is and has left no resource."""
        if node is None or not isinstance(self.cluster, Store):
            return False
        state = read_final_state(self.cluster)
        is_vacant = state.nodes.get(node) == "no pacemaker" and not state.may_host([node])
        return is_vacant or is_cluster_stopped(self.cluster, node)

    def _assess(self, risk: str, lookup: Lookup) -> Assessment:
        if self.cluster is None:
            return Assessment(is_undecided=True)
        from pcmklog.rules.advice.risks import assess_risk  # noqa: PLC0415 - most steps declare no risk

        return assess_risk(self.cluster, risk, lookup)

    def _narrow_lookup(self, text: str) -> Lookup:
        """Return a lookup without the finding's node or path if a step does not mention it, and so can reach others."""
        unmentioned = [name for name in ("node", "path") if f"<{name}>" not in text]
        return lambda name: None if name in unmentioned else self.lookup(name)


def _list_declared(text: str) -> list[str]:
    return [risk for mark in list_marks(text) for risk in mark.risks]
