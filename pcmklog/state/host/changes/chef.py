"""Read the resources that Chef's client changed, from its log at the level `info`.

    [2026-11-22T07:12:41+01:00] INFO: Processing template[/etc/x.conf] action create (web::default line 12)
    [2026-11-22T07:12:41+01:00] INFO: template[/etc/x.conf] updated file contents /etc/x.conf

Each resource is processed; only a changed one has a line of the second kind.

Source: Chef 19.4.14, lib/chef: resource.rb, file_access_control/unix.rb and the providers of files, directories,
links, packages, services, mounts, users, groups, cron and execute.
"""

from collections.abc import Iterable, Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.scripts import LIKE_COMMAND, add_command
from pcmklog.state.host.logs.search import Hit

VERBS = (
    "created", "updated", "deleted", "added", "removed", "altered", "managed", "modified", "ran successfully",
    "enabled", "disabled", "masked", "unmasked", "started", "stopped", "restarted", "reloaded", "mounted", "unmounted",
    "remounted", "installed", "upgraded", "purged", "locked", "unlocked", "owner changed", "group changed",
    "mode changed",
)  # fmt: skip
WORDS = (b"] action ", *(f"] {verb}".encode() for verb in VERBS))
PROCESSING = compile_lazily(r": Processing (\w+\[.{1,2000}\]) action \w+ \((?:(\S+::\S+) line \d+\))?")
RESULT = compile_lazily(rf": (([a-z]\w*)\[(.{{1,2000}}?)\]) (?:{'|'.join(VERBS)})\b.*")


def read_chef(hits: Iterable[Hit]) -> Iterator[HostChange]:
    """Yield the changes from records in the order of their files."""
    recipes: dict[tuple[str | None, str], str | None] = {}
    for hit in hits:
        if begun := PROCESSING.search(hit.text):
            recipes[hit.node, begun[1]] = begun[2]
        elif recipes and (result := RESULT.search(hit.text)) and (hit.node, result[1]) in recipes:
            kind, name, is_script = result[2], result[3], result[0].endswith("ran successfully")
            change = HostChange(
                ts=hit.ts,
                node=hit.node,
                tool="chef",
                action=kind,
                targets=() if is_script else (name,),
                detail=result[0].removeprefix(": "),
                origin=recipes[hit.node, result[1]],
                proof=hit.proof,
            )
            if found := add_command(change, name) if kind == "execute" and LIKE_COMMAND.search(name) else change:
                yield found
