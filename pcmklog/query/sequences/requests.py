"""Who asked for a startup or shutdown, as far as a line shows it."""

from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.ingest.identity.host_keys import is_same_host
from pcmklog.model import Line
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import FOLDER, Command, read_commands
from pcmklog.state.nodes.shutdown_requests import OWN_DECISIONS, SHUTDOWN_REQUEST_S, index_shutdown_requests
from pcmklog.state.sequences.record import SequenceRecord
from pcmklog.store import Store, once

COMMAND_KINDS = {"startup": "starts_cluster", "shutdown": "stops_cluster"}
UNITS = r"(?i)\b(corosync|pacemaker|cman|openais)"
BRIEF_REQUESTERS = {
    "system.shutting_down": "host shutdown",
    "unit.stopping": "systemd",
    "pacemakerd.lost_messaging": "pacemakerd (lost Corosync)",
    "join.refused": "controller (join refused)",
    **dict.fromkeys(("child.fatal", "child.respawn_inhibited"), "pacemakerd (daemon failed)"),
    "pacemakerd.signalled": "a signal",
    "corosync.stopped_by_signal": "a signal",
    "corosync.stopped_by_admin": "corosync-cfgtool or init script",
}


class SequenceRequest(NamedTuple):
    """Who asked, in a few words, and the line that shows it."""

    words: str
    proof: int | Line


def find_request(store: Store, sequence: SequenceRecord) -> SequenceRequest | None:
    """Return the cluster's own decision, or else a typed command, or else what passed the request on."""
    if sequence.kind == "startup":
        since = max(sequence.earliest, sequence.began - SHUTDOWN_REQUEST_S)
        unit = _index_unit_starts(store).first(sequence.node, since, sequence.began + ROUNDING_S)
        return _find_command(store, sequence) or (SequenceRequest("systemd", unit.id) if unit else None)
    words, events = index_shutdown_requests(store).find_requester(sequence.node, sequence.began)
    if words is None:
        return _find_command(store, sequence)
    kind = store.event(events[0]).kind
    logged = SequenceRequest(BRIEF_REQUESTERS.get(kind, words), events[0])
    return logged if kind in OWN_DECISIONS else _find_command(store, sequence) or logged


def is_aimed_at(command: Command, node: str) -> bool:
    """Return whether a command starts or stops this node: pcs and crmsh can name others, or all."""
    words = command.text.split()
    if "cluster" not in words:
        return command.node == node
    named = [word for word in words[words.index("cluster") + 2 :] if not word.startswith("-")]
    return "--all" in words or (any(is_same_host(node, name) for name in named) if named else command.node == node)


def _find_command(store: Store, sequence: SequenceRecord) -> SequenceRequest | None:
    for row in reversed(
        _index_commands(store).between(
            [sequence.kind], sequence.began - SHUTDOWN_REQUEST_S, sequence.began + ROUNDING_S
        )
    ):
        command = row.command
        is_spent = command.ts < sequence.earliest - ROUNDING_S and "restart" not in command.text.split()
        if is_aimed_at(command, sequence.node) and not is_spent:
            where = f"on {command.node}" if command.node not in (None, sequence.node) else ""
            who = f"{command.user} {where}".strip()
            return SequenceRequest(f"{who}: {command.text}" if who else command.text, command.proof)
    return None


@once
def _index_commands(store: Store) -> TimeIndex:
    """Return the commands of all nodes, with the kind of sequence that they ask for in place of a node."""
    commands = (command._replace(text=FOLDER.sub("", command.text)) for command in read_commands(store))
    return TimeIndex(
        make_row(id=number, node=kind, ts=command.ts, command=command)
        for number, command in enumerate(commands)
        for kind, name in COMMAND_KINDS.items()
        if is_command_of_kind(command.text, name)
    )


@once
def _index_unit_starts(store: Store) -> TimeIndex:
    return TimeIndex(store.events_where("kind = 'unit.starting' and regexp_matches(text, ?)", UNITS))
