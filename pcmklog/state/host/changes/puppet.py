"""Read the changes that Puppet's agent reports, in syslog, on its console or in a log file.

    puppet-agent[812]: (/Stage[main]/Web::Config/File[/etc/x.conf]/mode) mode changed '0644' to '0600' (corrective)
    puppet[812]: Notice: /Stage[main]/Web/Service[nginx]: Triggered 'refresh' from 1 event
    2026-11-22 07:12:41 +0100 /Stage[main]/Web/Exec[/usr/bin/x -f]/returns (notice): executed successfully

The command of an `exec` is logged only where it is the title.

Source: Puppet 7.23.0, lib/puppet: util/log/destinations.rb, property.rb, property/ensure.rb, type/exec.rb and
transaction/{resource_harness,event_manager}.rb.
"""

from collections.abc import Iterable, Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.scripts import LIKE_COMMAND, add_command
from pcmklog.state.host.logs.search import Hit

WORDS = (b"/Stage[",)
EVENT = compile_lazily(
    r"/Stage\[\w+\]/(?P<owner>[\w:]*)(?P<path>/.*?)\](?:/(?P<property>\w+))?(?:\)|:| \(\w+\):) (?P<message>.*)"
)
RESOURCE = compile_lazily(r"(?:^|\])/([A-Z][\w:]*)\[")  # defined types stand before the resource that they declare
CHANGED = compile_lazily(r"(?:created|removed|(?:un)?defined|(?:\w+ )?changed)\b|Triggered '")
EXECUTED = compile_lazily(r"executed successfully|change from \S*notrun.* failed|Triggered '")
NO_CHANGES = ("Notify", "Filebucket")


def read_puppet(hits: Iterable[Hit]) -> Iterator[HostChange]:
    """Yield a change for each property that was set and each resource that was refreshed; none for `--noop`."""
    return filter(None, map(_parse_event, hits))


def _parse_event(hit: Hit) -> HostChange | None:
    event = EVENT.match(hit.text, max(hit.text.find("/Stage["), 0))
    if event is None or not (resources := [*RESOURCE.finditer(event["path"])]):
        return None
    kind, title, message = resources[-1][1], event["path"][resources[-1].end() :], event["message"]
    if kind in NO_CHANGES or not (EXECUTED if kind == "Exec" else CHANGED).match(message):
        return None
    change = HostChange(
        ts=hit.ts,
        node=hit.node,
        tool="puppet",
        action=kind.lower(),
        targets=() if kind == "Exec" else (title.removesuffix(".service") if kind == "Service" else title,),
        detail=f"{kind}[{title}]: {message}",
        origin=event["owner"] or None,
        proof=hit.proof,
    )
    return add_command(change, title) if kind == "Exec" and LIKE_COMMAND.search(title) else change
