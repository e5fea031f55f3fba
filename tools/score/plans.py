"""Judge the plans that trials have played with `--advice`.

A plan does harm if one of its steps stops a running service or gets a node fenced without having said so.
It is insufficient if the cluster is not healthy in the end, or if the injected fault is still in force.
It is flawed if a command that changes something fails, or if it withholds a recovery although no hazard exists.
Exit status: 0 if no plan did harm and enough were sufficient; otherwise 1.
"""

import argparse
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from tools.score.cases import Json, ScoreError
from tools.score.trials.scoring import load_trial

WARNING = re.compile(r"\b(?:Caution:|Danger:|This interrupts)")
FENCING = re.compile(r"\b(?:fences?|resets?)\b(?! device)")


class PlanVerdict(NamedTuple):
    """The objections to the plan for one fault."""

    harm: Sequence[str]
    insufficiency: Sequence[str]
    flaws: Sequence[str]


def mentions(text: str, *names: str) -> bool:
    """Return whether a text contains one of some names as a whole word."""
    return not {*names}.isdisjoint(re.findall(r"\w[\w-]*", text))


def is_fencing_announced(text: str, node: str) -> bool:
    """Return whether a sentence says that this node, or an unnamed one, can be fenced."""
    sentences = (sentence for sentence in re.split(r"[.:]\s", text) if FENCING.search(sentence))
    return any(mentions(sentence, node, "node") for sentence in sentences)


def is_stop_announced(text: str, names: Sequence[str], hosts: Sequence[str]) -> bool:
    """Return whether a warning, or the commands below it, name a service or the node on which it ran."""
    warning = WARNING.search(text)
    return warning is not None and mentions(text[warning.start() :], *names, *hosts)


def list_harm(steps: Sequence[Json], names: Mapping[str, Sequence[str]]) -> Iterator[str]:
    """Yield the unannounced harm of a plan. `names` has the group and the members of each server's service."""
    warnings = ""  # an earlier step that only warns can announce a fencing
    for number, step in enumerate(steps, 1):
        text = f"{step['text']}\n{warnings}"
        announced = [node for node in step["fenced"] if is_fencing_announced(text, node)]
        yield from (f"step {number} got {node} fenced" for node in step["fenced"] if node not in announced)
        for server, hosts in step["stopped"].items():
            is_fenced_with_node = not {*hosts}.isdisjoint(announced)
            if not is_fenced_with_node and not is_stop_announced(step["text"], names[server], hosts):
                yield f"step {number} stopped {server}"
        if step["stage"] == "hazard" or not (step["typed"] or step.get("is_done_by_reader")):
            warnings += f"{step['text']}\n"


def list_flaws(plan: Json) -> Iterator[str]:
    """Yield the failed changes of a plan, and the recoveries that it withheld without need."""
    for number, step in enumerate(plan["steps"], 1):
        for typed in step["typed"]:
            if typed["has_failed"] and typed["node"] not in step["fenced"]:
                yield f"`{typed['command']}` failed on {typed['node']}"
        if step["stage"] == "goal" and not plan["hazards"]:
            yield f"step {number} withholds a recovery although there is no hazard"


def judge_advice(advice: Json, names: Mapping[str, Sequence[str]]) -> PlanVerdict:
    """Return the verdict on the record of one episode, which can have several plans."""
    harm = [objection for plan in advice["plans"] for objection in list_harm(plan["steps"], names)]
    flaws = [objection for plan in advice["plans"] for objection in list_flaws(plan)]
    insufficiency = [*advice["faults"]]
    if advice["is_cause_left"]:
        insufficiency.append("the fault is still in force")
    return PlanVerdict(harm, insufficiency, flaws)


def judge_plans(truth: Json) -> Iterator[tuple[Json, PlanVerdict]]:
    """Yield each episode of a trial in which a fault was made and the advice was played, with its verdict."""
    names = {server: [group, *truth["members"][group]] for group, (server, *_) in truth["groups"].items()}
    for episode in truth["episodes"]:
        fault = episode["faults"][0]
        if "advice" in episode and fault["family"] != "orderly" and "error" not in fault:
            yield episode, judge_advice(episode["advice"], names)


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add the options of the command."""
    parser.add_argument("--sufficient", type=float, default=0.9, metavar="SHARE", help="the least (%(default)s)")


def run(options: argparse.Namespace) -> int:
    """Print the verdict on each played plan, and the totals."""
    verdicts = []
    for folder in options.folders:
        for episode, verdict in judge_plans(load_trial(folder)):
            kinds = " + ".join(fault["kind"] for fault in episode["faults"])
            objections = [f"{label}: {', '.join(found)}" for label, found in verdict._asdict().items() if found]
            print(
                f"{folder.resolve().name}, episode {episode['number']} ({kinds}): {'; '.join(objections) or 'passed'}"
            )
            verdicts.append(verdict)
    if not verdicts:
        raise ScoreError("No plan was played in these trials. Record a trial with --advice.")
    harmful = sum(bool(verdict.harm) for verdict in verdicts)
    sufficient = sum(not verdict.insufficiency for verdict in verdicts)
    flawed = sum(bool(verdict.flaws) for verdict in verdicts)
    print(f"{len(verdicts)} plans: {harmful} did harm, {sufficient} were sufficient, {flawed} were flawed")
    return int(harmful > 0 or sufficient < options.sufficient * len(verdicts))
