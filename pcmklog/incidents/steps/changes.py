"""Choose the steps for an open cause when a change shares an object with the failure."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.since_success.sentences import load_sentences
from pcmklog.incidents.since_success.value import PackageChanged, RankedChange, SinceSuccess
from pcmklog.incidents.steps.action import render_step
from pcmklog.rules.advice.plan import Action
from pcmklog.store import Store


def add_change_steps(store: Store, report: IncidentReport, actions: Sequence[Action]) -> list[Action]:
    """Return the actions with a warning against repeating the first change, and with a check of its object."""
    since = report.since_success
    if since is None or report.select_graded("cause") or not since.changes or since.changes[0].strength != "strong":
        return [*actions]
    change = since.changes[0]
    values = _list_values(since, change)
    known = {line for action in actions for line in action.step.command_lines}

    def make_action(entry: str, *, restores: bool) -> list[Action]:
        template = load_sentences()["step"].get(entry)
        step = render_step(store, report.root, template, values) if template else None
        if step is None or not step.text or not known.isdisjoint(step.command_lines):
            return []
        return [Action(step, restores=restores, origin=(entry,), is_preamble=restores)]

    is_package = isinstance(change.act, PackageChanged)
    kind = "package" if is_package else change.shared.kind if change.shared else ""
    check = make_action(f"check-{kind}", restores=False)
    is_only_on_failed_node = change.node == since.failed.node and not change.other_nodes
    if not (since.is_success_on_peer and is_only_on_failed_node and report.incident.is_open):
        return [*actions, *check]
    postponement = make_action("postpone-package" if is_package else "postpone-change", restores=True)
    return [*postponement, *actions, *check]


def _list_values(since: SinceSuccess, change: RankedChange) -> dict[str, str]:
    values = {"node": change.node or since.failed.node, "peer": since.success.node if since.success else ""}
    if change.shared:
        values |= {change.shared.kind: change.shared.name, "object": change.shared.name}
    if isinstance(change.act, PackageChanged):
        values["package"] = change.act.package
    return values
