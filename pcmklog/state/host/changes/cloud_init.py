"""Read what cloud-init wrote, removed and ran, from cloud-init.log or syslog.

    2026-11-22 07:12:41,180 - util.py[DEBUG]: Writing to /etc/hosts - wb: [644] 210 bytes
    2026-11-22 07:12:41,190 - subp.py[DEBUG]: Running command ['netplan', 'generate'] with allowed return codes [0] ...

It writes some files at each boot, whether or not their content changes.

Source: cloud-init 22.4.2, cloudinit/util.py, subp.py and distros/__init__.py; config/cloud.cfg.d/05_logging.cfg.
"""

import shlex
from collections.abc import Iterable, Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.scripts import add_command, split_list
from pcmklog.state.host.logs.search import Hit

ACTIONS = {  # the first group is the target
    "write": compile_lazily(r"Writing to (/.*) - [wa]b?: .*"),
    "remove": compile_lazily(r"(?:Attempting to remove|Recursively deleting) (/.*)"),
    "chown": compile_lazily(r"Changing the ownership of (/.*) to \S+"),
    "link": compile_lazily(r"Creating symbolic link from '(/.*?)' => .*"),
    "user": compile_lazily(r"Adding user (\S+)"),
}
WORDS = (
    b"]: Writing to /", b"]: Attempting to remove /", b"]: Recursively deleting /", b"]: Changing the ownership of /",
    b"]: Creating symbolic link ", b"]: Adding user ", b"]: Running command ",
)  # fmt: skip
COMMAND = compile_lazily(r"(?s)Running command (.*) with allowed return codes ")
OWN_FILES = ("/var/lib/cloud/", "/run/cloud-init/", "/var/log/", "/tmp/", "/var/tmp/", "/dev/")  # noqa: S108


def read_cloud_init(hits: Iterable[Hit]) -> Iterator[HostChange]:
    """Yield the changes outside of cloud-init's own folders."""
    return filter(None, map(_parse_record, hits))


def _parse_record(hit: Hit) -> HostChange | None:
    message = hit.text.partition(".py[DEBUG]: ")[2]
    if command := COMMAND.match(message):
        text = shlex.join(split_list(command[1])) if command[1].startswith(("[", "(")) else command[1]
        return add_command(HostChange(ts=hit.ts, node=hit.node, tool="cloud-init", action="", proof=hit.proof), text)
    for action, pattern in ACTIONS.items() if message else ():
        if (found := pattern.fullmatch(message)) and not found[1].startswith(OWN_FILES):
            return HostChange(
                ts=hit.ts,
                node=hit.node,
                tool="cloud-init",
                action=action,
                targets=(found[1],),
                detail=message,
                proof=hit.proof,
            )
    return None
