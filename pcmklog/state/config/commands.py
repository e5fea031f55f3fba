"""Select the commands that change a cluster from all that people typed, each at the time when it takes effect."""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from operator import attrgetter

from pcmklog.common.windows import CIB_COMMAND_S, SAME_MOMENT_S
from pcmklog.database.rows import group_rows
from pcmklog.state.host.commands.logged import CONFIGURE, Command, changes_cluster, read_commands
from pcmklog.store import Store, once

__all__ = ["Command", "find_changing_command", "list_changing_commands"]

MAX_OVERLAPPING = 100  # commands that began after the one that made a change
COMMITS = frozenset({"commit", "commit force", "end", "up", "back", "exit", "quit", "bye", "cd", "cd .."})


def list_changing_commands(store: Store) -> list[Command]:
    """Return the commands that change the cluster, in order of time."""
    return [*_move_to_commit(command for command in read_commands(store) if changes_cluster(command.text))]


def find_changing_command(store: Store, node: str | None, ts: float, *, is_exact: bool = True) -> Command | None:
    """Return the command that made a change on a node; if `ts` is not exact, the change was made shortly before."""
    return match_command(_group_by_node(store).get(node, ()), ts, is_exact=is_exact)


def match_command(commands: Sequence[Command], ts: float, *, is_exact: bool = True) -> Command | None:
    """Return the last of the commands, which are in order of time, that was running at a time.

    A session that only touches that time counts if no other one contains it.
    """
    last = bisect_right(commands, ts + SAME_MOMENT_S, key=attrgetter("ts"))
    lag = SAME_MOMENT_S if is_exact else CIB_COMMAND_S
    near = [
        one
        for one in commands[max(last - MAX_OVERLAPPING, 0) : last]
        if ts <= (one.ts + CIB_COMMAND_S if one.until is None else one.until + lag)
    ]
    sessions = [one for one in near if one.until is not None and one.ts <= ts <= one.until]
    if sessions and is_exact:
        near = [one for one in near if one.until is None or one in sessions]
    return near[-1] if near else None


@once
def _group_by_node(store: Store) -> dict[str | None, list[Command]]:
    return dict(group_rows(list_changing_commands(store), "node"))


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
