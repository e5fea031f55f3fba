"""Choose the steps for a change that shares an object with the failure, but is not its established cause."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.incidents.comparisons.changes.sentences import load_sentences
from pcmklog.incidents.comparisons.changes.value import PackageChanged, RankedChange, SinceSuccess
from pcmklog.incidents.diagnosis.catalogue import get_step
from pcmklog.incidents.diagnosis.undo.effects import invert_move
from pcmklog.incidents.diagnosis.undo.guard import is_exact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.steps.action import is_restored, render_step
from pcmklog.rules.advice.plan import Action
from pcmklog.state.history.change import is_on, is_within
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.actions.activities import read_effects
from pcmklog.store import Store

MOVE_BACK, RESTORE_MOVED = "move-back", "restore-moved-path"


def add_change_steps(store: Store, report: IncidentReport, actions: Sequence[Action]) -> list[Action]:
    """Return the actions with those for the first change: to undo it, not to repeat it, and to check its object."""
    since = report.since_success
    if since is None or not since.changes or since.changes[0].strength != "strong":
        return [*actions]
    change = since.changes[0]
    actions = [*_advise_moving_back(store, report, change, actions), *actions]
    if report.select_graded("cause"):
        return actions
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


def _advise_moving_back(
    store: Store, report: IncidentReport, change: RankedChange, actions: Sequence[Action]
) -> Iterator[Action]:
    """Yield the inverse of a move that is still in effect, if an error message refers to the old location."""
    if change.link.kind not in ("error", "earlier error") or change.shared is None:
        return
    if any(MOVE_BACK in action.step.commands for action in actions):
        return
    effects = [effect for effect in read_effects(store) if is_on(effect, change.node)]
    needed = change.link.needed or change.shared
    moves = (effect for effect in effects if effect.kind == "moved" and effect.activity.proof == change.proof)
    move = next((effect for effect in moves if is_within(needed.name, effect.target)), None)
    if move is None or read_change_history(store).find_end(move, is_shared=True).at != inf:
        return
    undo = invert_move(move, effects)
    values = {**undo.values, "path": move.target, "place": change.node or ""}
    if is_exact(undo, values) and (step := render_step(store, report.root, get_step(RESTORE_MOVED), values)):
        yield Action(step, (change.node,), restores=not is_restored(store, report), origin=(RESTORE_MOVED,))


def _list_values(since: SinceSuccess, change: RankedChange) -> dict[str, str]:
    values = {"node": change.node or since.failed.node, "peer": since.success.node if since.success else ""}
    if change.shared:
        values |= {change.shared.kind: change.shared.name, "object": change.shared.name}
    if isinstance(change.act, PackageChanged):
        values["package"] = change.act.package
    return values
