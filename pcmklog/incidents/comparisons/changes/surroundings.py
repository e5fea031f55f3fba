"""Find what a failed service depends on from its collected files and from the logs around its operations."""

from collections.abc import Collection, Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import MONITOR_DELAY_S, ROUNDING_S
from pcmklog.incidents.comparisons.changes.value import Link
from pcmklog.incidents.comparisons.objects import NamedObject, is_general, list_directories, list_objects
from pcmklog.incidents.failures.harm import Failed
from pcmklog.state.host.boots.dependencies import list_stop_dependencies
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.collected.symlinks import follow_symlinks, map_symlinks
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.host.peers.peer_files import FileLine, read_etc_files
from pcmklog.store import Store

MAX_FILES, MAX_LINES = 30, 200  # of the files in each round, and of the lines in each file
VALUE_KINDS = ("path", "address", "subnet", "host", "port", "interface", "user", "unit")
UNIT_DIRECTORY = "/etc/systemd/system"
USER_SWITCH_S = 30.0  # before its failure, in which an agent switches to the account of its service
SWITCHES_USER = compile_lazily(r"\(to ([\w.-]+)\) root on none|pam_unix\(runuser[\w-]*:\w+\): .*\buser ([\w.-]+)")
MAY_SWITCH_USER = compile_lazily(rb"\(to |runuser")


def link_files(store: Store, node: str, places: Collection[str]) -> list[Link]:
    """Return the objects in the collected files at or below some places, and in the files that those refer to."""
    links = [*_link_lines(_read_files(store, node, places))]
    needed = [link.needed for link in links if link.needed]
    included = {one.name for one in needed if one.kind == "path"}
    included |= {f"{UNIT_DIRECTORY}/{one.name}.service" for one in needed if one.kind == "unit"}
    return [*links, *_link_lines(_read_files(store, node, included.difference(places)))]


def _read_files(store: Store, node: str, places: Collection[str]) -> dict[str, list[FileLine]]:
    """Return the files of a node.  A peer's copy stands in for a file that was removed or not collected."""
    wanted = {place for place in places if place.startswith("/etc/") and not is_general(place)}
    if not wanted:
        return {}
    files: dict[str, list[FileLine]] = {}

    def is_wanted(path: str) -> bool:
        return path not in files and not wanted.isdisjoint((path, *list_directories(path)))

    for name in dict.fromkeys((node, *(row.name for row in store.table("node")))):
        if len(files) < MAX_FILES:
            files |= read_etc_files(store, name, is_wanted)
    return dict([*files.items()][:MAX_FILES])


def _link_lines(files: dict[str, list[FileLine]]) -> Iterator[Link]:
    for lines in files.values():
        texts = (line.text.replace("=-/", "=/") for line in lines[:MAX_LINES])  # systemd's mark of an optional file
        found = (one for text in texts for one in list_objects(text) if one.kind in VALUE_KINDS)
        yield from (Link("configured", one) for one in found)


def link_accounts(store: Store, failed: Failed) -> Iterator[Link]:
    """Yield the accounts to which root switched without a terminal during a failed operation, as agents do."""
    for line in read_lines(store, failed.node, failed.at - USER_SWITCH_S, failed.at + 1, having=MAY_SWITCH_USER):
        if (match := SWITCHES_USER.search(line.message)) and not is_general(name := match[1] or match[2]):
            yield Link("account", NamedObject("user", name))


def link_companions(store: Store, failed: Failed, units: Collection[str]) -> Iterator[Link]:
    """Yield the units that systemd stopped together with a failed one, as it does when one requires the other."""
    steps = read_unit_changes(store, failed.node, failed.at - MONITOR_DELAY_S, failed.at + ROUNDING_S)
    stops = [(step.name.removesuffix(".service"), step) for step in steps if step.action in ("stopping", "stopped")]
    own = [step for name, step in stops if name in units]
    first = next((step for step in reversed(own) if step.action == "stopping"), own[-1] if own else None)
    for dependency in list_stop_dependencies(store, first.node, first.name, first.ts) if first else ():
        yield Link("companion", NamedObject("unit", dependency.step.name.removesuffix(".service")))


def resolve_symlinks(store: Store, failed: Failed, links: Sequence[Link]) -> list[Link]:
    """Return the paths to which the needed ones lead through symbolic links."""
    symlinks = map_symlinks(store, failed.node, failed.at)
    paths = (link.needed.name for link in links if link.needed and link.needed.kind == "path")
    return [Link("symlink", NamedObject("path", to)) for path in paths for _, to in follow_symlinks(symlinks, path)]
