"""The numeric ids of a node's users and groups.  Nothing else of their lists is read, or quoted.

sos never copies /etc/passwd, but runs `lslogins`; supportconfig runs `getent` if it is asked for PAM.
"""

from typing import Literal

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.collected.outputs import CommandOutput, read_node_outputs
from pcmklog.store import Store

AccountKind = Literal["user", "group"]
FILES: dict[AccountKind, str] = {"user": "/etc/passwd", "group": "/etc/group"}
ENTRY = compile_lazily(r"(?P<name>\w[\w.-]{0,31}):[^:]*:(?P<id>[0-9]{1,10}):")
LOGINS = CommandOutput.named("lslogins")
LOGIN = compile_lazily(r" *(?P<id>[0-9]{1,10}) +(?P<name>\w[\w.-]{0,31})(?: |$)")
LISTS = {  # what the name services answer comes before the file
    "user": (
        (CommandOutput.named("getent passwd"), ENTRY),
        (LOGINS, LOGIN),
        (CommandOutput.copied(FILES["user"]), ENTRY),
    ),
    "group": ((CommandOutput.named("getent group"), ENTRY), (CommandOutput.copied(FILES["group"]), ENTRY)),
}


def read_account_ids(store: Store, node: str | None, kind: AccountKind) -> dict[str, int]:
    """Return the ids by name, as they were when the bundle was collected; none if it has no list."""
    ids: dict[str, int] = {}
    for output, pattern in LISTS[kind]:
        texts = (text for lines in read_node_outputs(store, node, output) for _, text in lines)
        for entry in filter(None, map(pattern.match, texts)):
            ids.setdefault(entry["name"], int(entry["id"]))
    return ids
