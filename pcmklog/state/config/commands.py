"""Select the commands that change a cluster from all that people typed, each at the time when it takes effect."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator

from pcmklog.state.host.commands import CONFIGURE, Command, changes_cluster, read_commands
from pcmklog.store import Store

__all__ = ["Command", "list_changing_commands"]

COMMITS = frozenset({"commit", "commit force", "end", "up", "back", "exit", "quit", "bye", "cd", "cd .."})


def list_changing_commands(store: Store) -> list[Command]:
    """Return the commands that change the cluster, in order of time."""
    return [*_move_to_commit(command for command in read_commands(store) if changes_cluster(command.text))]


def _move_to_commit(found: Iterable[Command]) -> Iterator[Command]:
    """Yield the commands when they take effect: crmsh holds back those of its level `configure` until that is left."""
    typed: dict[str | None, list[str]] = defaultdict(list)
    for each in found:
        if not each.text.startswith(CONFIGURE):
            yield each
        elif (text := each.text.removeprefix(CONFIGURE)) not in COMMITS:
            typed[each.node].append(text)
        elif typed[each.node]:
            yield each._replace(text=f"crm configure {'; '.join(typed.pop(each.node))}")
