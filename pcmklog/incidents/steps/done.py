"""Find out from the history whether somebody has already taken a step, and whether it helped."""

import re
from collections.abc import Collection, Iterable, Sequence
from math import inf

from pcmklog.incidents.failures.subjects import BLOCKING
from pcmklog.model import AdviceStep, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.history.change import Change, is_on
from pcmklog.state.history.changes import ChangeHistory
from pcmklog.state.history.repairs import find_done
from pcmklog.state.host.actions.activities import read_typed_commands
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.store import Store


def find_step_done(
    step: AdviceStep, step_nodes: Sequence[str], everyone: Sequence[str], since: float, history: ChangeHistory
) -> list[Change]:
    """Return the logged changes that carried out a whole step, or nothing if any of its commands is missing on a node.

    A command is for `everyone`, for the nodes that it names, or else for the `step_nodes`.
    """
    commands: list[tuple[str, str]] = []
    for line, on, named in step.changes:
        nodes = everyone if on == "each" else re.split(", | and ", named) if named else step_nodes
        if on not in ("each", "node", "any") or not nodes:
            return []
        commands += ((line, node) for node in (nodes[:1] if on == "any" else nodes))
    return find_done(commands, since, history)


def map_vain_cleanups(store: Store, findings: Sequence[Finding]) -> dict[str, float]:
    """Return the time of each resource's last cleanup that did not help, as the start or promotion failed again."""
    failures: dict[tuple[str, str], list[float]] = {}
    for finding in findings:
        if finding.operation in BLOCKING and finding.resources and finding.node and finding.at:
            times = failures.setdefault((strip_instance(finding.resources[0]), finding.node), [])
            times += finding.at, finding.until or finding.at
    cleanups: dict[str, float] = {}
    for (resource, node), times in failures.items():
        if min(times) == max(times):
            continue
        for command in read_typed_commands(store, min(times), max(times), None):
            if clears_failure(command.subject, {*list_cleanup_names(store, resource), node}):
                cleanups[resource] = max(command.ts, cleanups.get(resource, -inf))
    return cleanups


def is_supplied(effects: Iterable[Change], path: str, failures: Collection[Finding]) -> bool:
    """Return whether a command wrote a missing file on the node of each failure after that failure."""
    written = [effect for effect in effects if effect.kind == "written" and effect.target == path]
    return bool(failures) and all(
        any(is_on(effect, failure.node) and effect.ts > (failure.until or failure.at or inf) for effect in written)
        for failure in failures
    )


def has_booted(store: Store, node: str | None, since: float) -> bool:
    """Return whether a node has logged a boot after some time."""
    return any(row.node == node and row.ts > since for row in store.table("boot"))


def list_cleanup_names(store: Store, resource: str) -> set[str]:
    """Return the names with which a cleanup reaches a resource: its own, and that of its group or clone."""
    return {resource, *(row.parent for row in store.table("service") if row.resource == resource and row.parent)}


def clears_failure(command: str, names: Collection[str]) -> bool:
    """Return whether a command is a cleanup that is not limited to other resources or nodes than those named.

    >>> [clears_failure(one, {"db", "n1"}) for one in ("crm_resource --cleanup", "pcs resource cleanup db node=n2")]
    [True, False]
    """
    command = re.sub(r"^timeout \S+ ", "", command)
    words = (word.rpartition("=")[2] for word in command.split()[1:])
    limits = {word for word in words if not word.startswith("-")} - {"resource", "cleanup", "refresh"}
    return is_command_of_kind(command, "clears_failures") and limits <= {*names}
