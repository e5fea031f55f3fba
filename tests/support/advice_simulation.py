"""Apply advised commands with the real tools, and compare what the scheduler runs with and without them."""

import re
from collections.abc import Iterable, Iterator
from functools import lru_cache
from typing import NamedTuple

from pcmklog.words import PLACEHOLDER
from tests.support.advised_changes import Answers, PrintedCommand, list_advice, list_changes
from tests.support.scheduler import (
    ToolError,
    adapt_cib,
    copy_status,
    has_same_content,
    has_status,
    run_command,
    settle,
    start_all_nodes,
)

APPLIED = "simulated"
FORCED = "simulated, with --force because the agent is not installed or differs"
RESPELLED = "simulated with Pacemaker's own tool, because pcs or crmsh cannot do it on this file"
UNCHANGED = "run, but it changes nothing in the newest CIB"
NO_CIB = "not applied: the bundle has no CIB, or several clusters"
UNREADABLE = "not applied: the CIB is a listing or a fragment, or Pacemaker rejects it"
NEEDS_VALUE = "not applied: the reader has to fill in a value"
NEEDS_EARLIER = "not applied: it follows a new fence device or a restored configuration"
NEEDS_CLUSTER = "not applied: it needs a running cluster or its files, as a cleanup does"
REFUSED = "FAILED: the tool refuses it"
REJECTED = "FAILED: the scheduler fails on the changed CIB"
UNKNOWN = "FAILED: it is not in the table of commands"

WITHOUT_EDITS = {
    "disable-resource",
    "start-standby",
    "delete-transient-attribute",
    "remove-node-id",
    "activate-ticket",
    "create-fence-device",
}
"""Commands that write the CIB, although the table lists no edits for them."""
ASKS_DAEMON = re.compile(r"crm node (online|standby) ")  # crmsh 4.4.1 runs `crm_node -l`
ABOUT_AGENT = re.compile(
    r"(?i)not installed|meta-?data|no such resource agent|use --force|parameter .* (not known|not exist)"
)


class InstanceLoss(NamedTuple):
    """A resource that has fewer instances in a role with a change than without it."""

    scenario: str
    resource: str
    role: str
    left: int


class Outcome(NamedTuple):
    """What became of a command.  The last one of a step has the `losses` that the step does not announce."""

    line: str
    result: str
    losses: tuple[InstanceLoss, ...] = ()
    output: str = ""

    @property
    def is_failure(self) -> bool:
        return bool(self.losses) or self.result in (REFUSED, REJECTED, UNKNOWN)


def simulate_answers(answers: Answers) -> list[Outcome]:
    """Return an outcome for each distinct command; of several, a failure or else a simulation."""
    outcomes = [
        outcome
        for steps in dict.fromkeys(list_advice(answers.by_command))
        for outcome in simulate_steps(answers.cib, steps, answers.at)
    ]
    outcomes.sort(key=lambda outcome: (outcome.is_failure, outcome.result in (APPLIED, FORCED, RESPELLED)))
    return [*{outcome.line: outcome for outcome in outcomes}.values()]


def simulate_steps(xml: str, steps: Iterable[str], at: float | None = None) -> Iterator[Outcome]:
    """Apply the steps of one advice in their order, and compare with the unchanged cluster after each."""
    cib, lacks_earlier = "", False
    earlier: set[InstanceLoss] = set()
    for step in steps:
        outcomes = []
        for command in list_changes(step):
            obstacle = _find_obstacle(command, xml, at) or (NEEDS_EARLIER if lacks_earlier else "")
            lacks_earlier |= bool(command.entry and command.entry.default.is_free_form)
            if obstacle:
                yield Outcome(command.line, obstacle)
            else:
                cib, outcome = _apply(cib or _prepare(xml, at), command.line)
                outcomes.append(outcome)
        if not outcomes:
            continue
        yield from outcomes[:-1]
        try:
            losses = [loss for loss in list_losses(_prepare(xml, at), cib) if loss not in earlier]
        except ToolError as error:
            yield Outcome(outcomes[-1].line, REJECTED, output=str(error))
        else:
            earlier.update(losses)
            yield outcomes[-1]._replace(losses=tuple(loss for loss in losses if not _is_announced(loss, step)))


def list_losses(before: str, after: str) -> Iterator[InstanceLoss]:
    """Yield what would run or be promoted without a change, but not with it."""
    for scenario, simulate in (("present state", settle), ("start of all nodes", start_all_nodes)):
        left = simulate(after).instances
        for resource, role in simulate(before).instances - left:
            yield InstanceLoss(scenario, resource, role, left[resource, role])


def _is_announced(loss: InstanceLoss, step: str) -> bool:
    """A standby says that resources start elsewhere, so it may only cost a clone an instance."""
    if re.search(r"this stops \S+ and all that depends on it", step):
        return True
    return loss.left > 0 and "this stops all resources on" in step


def _find_obstacle(command: PrintedCommand, xml: str, at: float | None) -> str:
    if command.entry is None:
        return UNKNOWN
    if not (command.entry.default.edits or command.entry.name in WITHOUT_EDITS):
        return NEEDS_CLUSTER
    if not xml:
        return NO_CIB
    if PLACEHOLDER.search(command.line.replace("<operations>", "")):
        return NEEDS_VALUE
    return "" if _prepare(xml, at) else UNREADABLE


@lru_cache(4)
def _prepare(xml: str, at: float | None) -> str:
    """Return the CIB to change; nothing if it cannot be simulated.  One without a status is started first."""
    try:
        cib = adapt_cib(xml, at)
        cib = cib if has_status(cib) else copy_status(cib, start_all_nodes(cib).cib)
        list(list_losses(cib, cib))
    except ToolError:
        return ""
    return cib


@lru_cache(64)
def _apply(cib: str, line: str) -> tuple[str, Outcome]:
    try:
        changed, result = _run_as_printed(cib, line)
    except ToolError as error:
        return cib, Outcome(line, REFUSED, output=str(error))
    return (cib, Outcome(line, UNCHANGED)) if has_same_content(cib, changed) else (changed, Outcome(line, result))


def _run_as_printed(cib: str, line: str) -> tuple[str, str]:
    """Return the changed CIB, and how the command had to be run."""
    if ASKS_DAEMON.match(line):
        return run_command(cib, _respell(line)), RESPELLED
    try:
        return run_command(cib, line), APPLIED
    except ToolError as error:
        if not (line.startswith(("pcs ", "crm ", "printf ")) and ABOUT_AGENT.search(str(error))):
            raise
    return run_command(cib, line, force=True), FORCED


def _respell(line: str) -> str:
    (command,) = list_changes(f"`{line}`")
    assert command.entry is not None
    return PLACEHOLDER.sub(lambda found: command.values[found[1]], command.entry.default.run[0])
