"""Bundles with the lines of tools on one node, and the changes that are read from them."""

from math import inf

from pcmklog.state.host.changes.gather import read_host_changes, read_sessions, sort_changes
from tests.support.logs import loaded
from tests.support.surroundings import NODES


def write_syslog(*messages):
    """Messages of n1, one each ten seconds from 10 s after noon UTC."""
    return "".join(
        f"2026-12-25T13:{number // 6:02}:{number % 6}0+01:00 n1 {message}\n"
        for number, message in enumerate(messages, 1)
    )


def read_changes(folder, files):
    store = loaded(folder, NODES | {f"n1/{name}": text for name, text in files.items()})
    return sort_changes([*read_host_changes(store), *read_sessions(store, -inf, inf)])


def read_messages(folder, *messages):
    return read_changes(folder, {"var/log/messages": write_syslog(*messages)})


def pick(changes, *names):
    return [tuple(getattr(change, name) for name in names) for change in changes]
