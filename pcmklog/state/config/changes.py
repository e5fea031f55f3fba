"""List the changes of the configuration, each once, with who made it, by which tool, and the difference in words."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Sequence
from itertools import takewhile
from operator import attrgetter
from typing import NamedTuple

from pcmklog.model import Line
from pcmklog.state.config.commands import Command, list_changing_commands
from pcmklog.state.config.edit_wording import describe_edit
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.updates.edit import list_ids
from pcmklog.state.config.updates.logged import CibUpdate
from pcmklog.store import Query, Row, Store, once

DAEMONS = frozenset(
    [
        "attrd",
        "cib",
        "crmd",
        "pacemaker-attrd",
        "pacemaker-based",
        "pacemaker-controld",
        "pacemaker-schedulerd",
        "pengine",
    ]
)
"""What changes the configuration by itself: new nodes, the release of the DC."""
MAX_CHANGES = 5000
SLACK_S = 2.0  # seconds: timestamps of whole seconds, and commands that are logged when they are done
MAX_COMMAND_DELAY_S = 20.0  # ... that a command may take before it changes anything
USERS = Query(
    requires="setting:cib.xml | setting:scheduler input",
    sql="""
select distinct on (admin, epoch) admin, epoch, origin, client, "user" from (
  select source,
    any_value(value) filter (path = 'cib.admin_epoch') as admin, any_value(value) filter (path = 'cib.epoch') as epoch,
    any_value(value) filter (path = 'cib.update-origin') as origin,
    any_value(value) filter (path = 'cib.update-client') as client,
    any_value(value) filter (path = 'cib.update-user') as "user"
  from setting where file in ('cib.xml', 'scheduler input') and path like 'cib.%' group by source
) where client is not null order by admin, epoch, source
""",
)


class Change(NamedTuple):
    """What one update of the CIB did: `edits` are its differences in words.

    `by_hand` says that no daemon of the cluster did it; `command` is what was typed, where a log has it.
    `ids` are the CIB ids of the elements that it added or set.
    """

    ts: float
    version: str
    node: str | None
    tool: str
    user: str
    command: str
    by_hand: bool
    edits: tuple[str, ...]
    proof: Line
    ids: tuple[str, ...] = ()


@once
def read_changes(store: Store) -> tuple[Change, ...]:
    """Return all changes in order of time, as far as the logs and the inputs of the scheduler show them."""
    users = {f"{row.admin}.{row.epoch}": row for row in store.rows(USERS)}
    nodes = {row.nodeid: row.name for row in store.rows("select nodeid, name from node where nodeid is not null")}
    every = list_updates(store)
    typed = list_changing_commands(store) if any(each.client not in DAEMONS for each in every) else []
    found: dict[tuple[str, str], Change] = {}
    before: dict[str, str] = {}
    for each in every:
        key = each.version.rpartition(".")[0], repr(each.edits)
        if key in found or len(found) >= MAX_CHANGES:
            continue
        words = tuple(dict.fromkeys(text for edit in each.edits for text in describe_edit(edit, before, nodes)))
        if words:
            found[key] = _make_change(each, users.get(key[0]), words, typed)
    return tuple(found.values())


def _make_change(each: CibUpdate, by: Row | None, words: tuple[str, ...], typed: Sequence[Command]) -> Change:
    tool = each.client or (by.client if by else "")
    user = each.user or ((by.user if by and by.client == tool else "") or "")
    node = each.origin or each.node
    by_hand = bool(tool) and tool not in DAEMONS
    command = _find_command(typed, each.ts, node) if by_hand else None
    return Change(
        each.ts, each.version, node, tool, (command.user if command else "") or user, command.text if command else "",
        by_hand, words, Line(each.source, each.line), tuple(name for edit in each.edits for name in list_ids(edit)),
    )  # fmt: skip


def _find_command(typed: Sequence[Command], ts: float, node: str | None) -> Command | None:
    """Return the last command that was given on the node shortly before."""
    last = bisect_right(typed, ts + SLACK_S, key=attrgetter("ts"))
    near = takewhile(
        lambda each: each.ts >= ts - MAX_COMMAND_DELAY_S, (typed[place] for place in range(last - 1, -1, -1))
    )
    return next((each for each in near if each.node == node), None)
