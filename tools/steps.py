"""Reads the commands of an advised step, and where to run them, from its text."""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple


class Advised(NamedTuple):
    """A command of a step. It has no nodes if the step names no place, or another one."""

    command: str
    nodes: Sequence[str]
    has_caution: bool
    names_nodes: bool  # instead of "any node" or "each node"


def parse_step(step: str, nodes: Sequence[str], device_host: str = "") -> Iterator[Advised]:
    """Yield the commands of a step, each with the last place that the text before it names. Any node is the first."""
    name = rf"(?:{'|'.join(map(re.escape, nodes))}|node \d+)(?![\w-])"
    places = re.compile(
        rf"\b[Oo]n (?:(any node|one node)|(each node|every node|all nodes)|({name}(?:(?:, | and ){name})*))|\bOn "
    )
    place: Sequence[str] = ()
    has_caution, named = False, ""
    for line in step.splitlines():
        if command := re.fullmatch(r"`([^`]+)`", line):
            yield Advised(command[1], place, has_caution, bool(named))
            continue
        has_caution = "Caution" in line
        for is_any, is_each, named in places.findall(line):
            place = nodes[:1] if is_any else nodes if is_each else re.findall(name, named)
        if device_host and line.endswith("On the host of the quorum device:"):
            place = [device_host]


def list_powered(step: str, nodes: Sequence[str]) -> list[str]:
    """Return the nodes that a step has the reader power on."""
    sentences = " ".join(re.findall(r"[^.\n]*\b[Pp]ower (?:\w+ )?on\b[^.\n]*", step))
    return [word for word in re.findall(r"[\w-]+", sentences) if word in nodes]
