"""Plays one scene: the faults, the question to pcmklog, the repair, the printed steps, and the verdict."""

import shlex
import time
import tomllib
from collections.abc import Sequence
from contextlib import closing
from pathlib import Path
from typing import Any, NamedTuple

from pcmklog import pipeline
from pcmklog.model import AdviceStep, Goal
from pcmklog.rules.advice import plan
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.hazard_steps import render_template
from pcmklog.rules.advice.render import REFERENCE, fill_command, parse_reference, print_steps
from pcmklog.rules.advice.runbook import load_runbooks
from tools.lab.cluster import Cluster
from tools.lab.machine import LabError
from tools.lab.node import wait_until
from tools.lab.runbooks.faults import make_fault
from tools.lab.runbooks.guest_stage import GuestStage
from tools.lab.runbooks.judge import Outcome, list_objections
from tools.lab.runbooks.pgsql_stage import PgsqlStage
from tools.lab.runbooks.reader import POWER_ON, follow_steps
from tools.lab.runbooks.record import FAILED, PASSED, WITHHELD, describe_runbook
from tools.lab.runbooks.scenes import SUITE, Scene
from tools.lab.runbooks.stage import Stage

GOALS = tomllib.loads(Path(__file__).with_name("goals.toml").read_text())
STAGES = {"": Stage, "pgsql": PgsqlStage, "gfs2": GuestStage, "drbd": GuestStage}
AFTERMATH_S = 5  # one interval of the monitors


class Answer(NamedTuple):
    """The steps that pcmklog prints, and how its view differs from the scene."""

    steps: Sequence[AdviceStep]
    objections: list[str]


def play_scene(scene: Scene, cluster: Cluster, further_command: str = "") -> dict[str, Any]:
    """Return a record with this one play. Raise LabError if the scene cannot be set."""
    runbook, stage = describe_runbook(scene.runbook), STAGES[scene.storage](cluster, scene)
    releases = stage.read_releases()
    for fault in scene.faults:
        make_fault(stage, fault)
    steps, objections = ask_for_steps(scene, cluster.pack_logs("asked", ()))
    print(print_steps(steps), flush=True)
    if further_command:
        steps = [*steps, AdviceStep(f"On {stage.alpha.name}:\n`{further_command}`")]
    outcome, verdict = Outcome(), WITHHELD
    if not (objections or scene.is_withheld):
        try:
            outcome, verdict = watch_recovery(stage, scene, steps), PASSED
            objections += list_objections(outcome)
        except LabError as error:  # the steps may be the reason, so there is no second attempt
            objections.append(str(error))
        if objections:
            cluster.pack_logs("failed", ())
    *earlier, goal = scene.list_goals()
    play = {
        "form": goal.form,
        "power": any(typed.command == POWER_ON for typed in outcome.typed),
        "hazards": scene.hazards,
        "fencing": scene.has_fencing,
        "after": earlier[0].name if earlier else None,
        "shell": scene.shell,
        "typed": [f"{typed.node}: {typed.command}" for typed in outcome.typed],
        "stopped": sorted(outcome.stopped),
        "fenced": sorted(outcome.fenced),
        "verdict": FAILED if objections else verdict,
        "objections": objections,
    }
    if edits := goal.get("edits"):
        play["edits"] = edits.split()
    if scene.suite != SUITE:
        return {"runbook": runbook, "plays": {scene.title: {**play, "releases": releases}}}
    return {"releases": releases, "runbook": runbook, "plays": {scene.title: play}}


def list_questions(scene: Scene) -> list[plan.Action]:
    """Return the actions with the goals of a scene.  Only a more urgent runbook precedes one of a lower rank."""
    goals = tuple(scene.list_asked_goals())
    ranks = [load_runbooks()[goal.name].rank for goal in goals]
    if ranks == sorted(ranks):
        return [plan.Action(AdviceStep("", goals=goals))]
    return [plan.Action(AdviceStep("", goals=(goal,)), restores=goal == goals[0]) for goal in goals]


def ask_for_steps(scene: Scene, bundle: Sequence[Path]) -> Answer:
    """Return pcmklog's plan for the goals of a scene."""
    goals = scene.list_goals()
    with closing(pipeline.examine(bundle, jobs=1).store) as store:
        state = read_final_state(store)
        repairs = render_template(scene.repair, state.environment, {"node": goals[0].node}) if scene.repair else []
        actions = plan.plan_actions([*map(plan.Action, repairs), *list_questions(scene)], state).actions
    print(f"pcmklog sees {dict(state.nodes)} and {state.hazards}", flush=True)
    given = [action for action in actions if action.stage == plan.Stage.RUNBOOK]
    due = goals[:-1] if scene.is_withheld else goals
    forms = "\n".join(load_runbooks()[goal.name].form[goal.form]["step"] for goal in due)
    views = {
        "hazards": (sorted({hazard.kind for hazard in state.hazards}), sorted(scene.hazards)),
        "shell": (state.environment.facts.get("shell", "plain"), scene.shell),
        "runbooks": ([*dict.fromkeys(action.origin[0] for action in given)], [goal.name for goal in due]),
        "commands": (
            sorted({name for action in given for name in action.step.commands}),
            sorted({parse_reference(line).name for line in REFERENCE.findall(forms)}),
        ),
    }
    differences = [
        f"pcmklog has the {key} {seen}, not {meant}" for key, (seen, meant) in views.items() if seen != meant
    ]
    return Answer([action.step for action in actions], differences)


def watch_recovery(stage: Stage, scene: Scene, steps: Sequence[AdviceStep]) -> Outcome:
    """Repair, follow the steps, and return what came of it."""
    goals = scene.list_goals()
    clients, fencings = stage.cluster.clients, stage.cluster.power_switch.fencings
    runs = {name: stage.map_runs(name) for name in clients}
    outages = {name: len(client.outages) for name, client in clients.items()}
    earlier_fencings = len(fencings)
    for repair in stage.repairs:
        repair()
    stage.cluster.get_running_node().run("touch /mnt/san/repaired")
    if any(is_reached(stage, scene, goal) for goal in goals):
        raise LabError("a goal is reached without the steps")
    typed = [*follow_steps(stage, steps)]

    def is_recovered() -> bool:
        return all(client.is_up for client in clients.values()) and all(
            is_reached(stage, scene, goal) for goal in goals
        )

    wait_until(is_recovered, stage.longest_s, every_s=3)
    time.sleep(AFTERMATH_S)
    is_at_rest = stage.settle()
    last_runs = {name: stage.map_runs(name) for name in clients}
    stopped = {name for name, old in runs.items() if old and old.items().isdisjoint(last_runs[name].items())}
    stopped |= {name for name, client in clients.items() if len(client.outages) > outages[name]}
    acknowledged, lost = stage.count_records()
    return Outcome(
        text="\n".join(step.text for step in steps),
        typed=typed,
        unreached=[goal.name for goal in goals if not is_reached(stage, scene, goal)],
        silent=[name for name, client in clients.items() if not client.is_up],
        doubled=[name for name, nodes in last_runs.items() if len(nodes) > 1],
        stopped={name: [*runs[name]] for name in sorted(stopped)},
        fenced=sorted({str(fencing.node) for fencing in fencings[earlier_fencings:]}),
        is_at_rest=is_at_rest,
        acknowledged=acknowledged,
        lost=lost,
    )


def is_reached(stage: Stage, scene: Scene, goal: Goal) -> bool:
    """Tell whether the check of goals.toml, or that of the scene, succeeds on all nodes of a goal."""
    command = scene.reached if scene.reached and goal.name == scene.runbook else GOALS["reached"][goal.name]
    check = shlex.quote(GOALS["functions"] + fill_command(command, goal.get))
    nodes = [stage.machines[name] for name in goal.nodes] or [stage.alpha]
    return all(node.pid and not node.try_run(f"timeout 30 bash -c {check}").returncode for node in nodes)
