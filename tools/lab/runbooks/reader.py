"""Follows printed steps as a quick reader does, who waits for nothing unless the text says so."""

import shlex
import time
from collections.abc import Container, Iterator, Sequence

from pcmklog.model import AdviceStep
from tools.lab.node import Node, wait_until
from tools.lab.runbooks.judge import REPEATED, Typed, list_announced
from tools.lab.runbooks.scenes import ARBITER
from tools.lab.runbooks.stage import LONGEST_S, Stage
from tools.steps import list_powered, parse_step

READING_S = 3  # before each command
BOOT_S = 22  # longer than token and consensus, so that a fenced node is not back too early
POWER_ON = "(power on)"


def follow_steps(stage: Stage, steps: Sequence[AdviceStep]) -> Iterator[Typed]:
    """Do what the steps say. "Any node" is alpha."""
    for node in stage.cluster.nodes:
        node.boot_s = BOOT_S
    watched = []  # the steps to repeat on a fenced node, with how often their nodes had gone down before
    for step in steps:
        for name in list_powered(step.text, stage.cluster.setup.nodes):
            time.sleep(READING_S)
            if stage.machines[name].pid is None:
                stage.machines[name].reset()
            yield Typed(name, POWER_ON)
        ends = {name: len(stage.machines[name].ends) for name in sorted(list_announced(step.text, *REPEATED))}
        yield from _type_step(stage, step, stage.machines)
        if ends:
            watched.append((step, ends))
    for step, ends in watched:
        stage.settle()
        yield from _type_step(stage, step, [name for name in ends if len(stage.machines[name].ends) > ends[name]])


def _type_step(stage: Stage, step: AdviceStep, only_on: Container[str]) -> Iterator[Typed]:
    changing = {line for line, _, _ in step.changes}
    for advised in parse_step(step.text, stage.cluster.setup.nodes, device_host=ARBITER):
        if not advised.nodes:
            yield Typed("no named node", advised.command, has_failed=True)
        for node in (stage.machines[name] for name in advised.nodes if name in only_on):
            ends = len(node.ends)
            has_failed = not _type_command(node, advised.command) and advised.command in changing
            is_cut_short = len(node.ends) > ends  # by a fencing, which is judged as such
            yield Typed(node.name, advised.command, has_failed and not is_cut_short, advised.has_caution)


def _type_command(node: Node, command: str) -> bool:
    """Log in, as soon as the node has booted, and tell whether a command succeeds."""
    time.sleep(READING_S)
    wait_until(lambda: not node.is_about_to_boot, LONGEST_S)
    return bool(node.pid) and not node.sudo(f"timeout {LONGEST_S} bash -c {shlex.quote(command)}").returncode
