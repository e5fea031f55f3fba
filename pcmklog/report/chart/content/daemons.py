"""The rows of Corosync and Pacemaker on a node, and those of single daemons."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from pcmklog.database.rows import group_rows
from pcmklog.parsers.daemons import get_family
from pcmklog.report.chart.content.rows import stack_phases
from pcmklog.report.chart.content.tracks import Period, Track, group_alike, label, merge_tracks, name_all, stack_periods
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, read_runs
from pcmklog.store import Store, once
from pcmklog.timeline.phases.daemons import (
    Life,
    list_corosync_pauses,
    list_daemon_phases,
    list_pacemaker_phases,
    select_lives,
)
from pcmklog.timeline.phases.model import Frame

MEMBERSHIP_ROLES = {MESSAGING: "Corosync", "heartbeat": "Heartbeat"}
MAX_ROWS = 6  # of daemons that ended in an unusual way; Pacemaker has as many children
MAX_DEPTH = 4
PLUGIN_VERSIONS = {"plugin-v0": "ver: 0", "plugin-v1": "ver: 1"}


def build_daemon_tracks(store: Store, node: str, frame: Frame) -> list[Track]:
    """Return the rows of the membership layer and of Pacemaker, and of the daemons that ended unexpectedly."""
    lives = select_lives(store, node, frame)
    tracks = [*_list_membership_layers(store, node, lives, frame)]
    tree = _build_tree(store, [life for life in lives if life.run.role not in MEMBERSHIP_ROLES], frame)
    of_pacemaker = [track for track in tree if get_family(track.names[0]) == "pacemaker"]
    if of_pacemaker:
        family = [life for life in lives if get_family(life.run.daemon) == "pacemaker"]
        periods = stack_phases(frame, list_pacemaker_phases(store, node, family, frame))
        count = f"{len(of_pacemaker)} daemons" if of_pacemaker[1:] else ""
        tracks.append(Track("pacemaker", ["Pacemaker"], periods, ("pacemakerd",), count, details=of_pacemaker))
    elif tracks:
        tracks[0].details = tree
    unusual = _select_unusual(tree, frame, has_parent=bool(of_pacemaker))
    if tracks:
        tracks[-1].periods = stack_periods(frame, tracks[-1].periods, _list_named_ends(unusual[MAX_ROWS:]))
    return [*tracks, *unusual[:MAX_ROWS]]


def drop_details(track: Track) -> Track:
    """Return the row of Corosync or Pacemaker without its daemons and their count."""
    return replace(track, details=[], remark=track.remark if track.kind == "corosync" else "")


def map_versions(store: Store, kind: str, until: float) -> dict[str, str | None]:
    """Return the version that each node had last started by a time, for the row of Corosync or of Pacemaker."""
    role = MESSAGING if kind == "corosync" else MCP
    runs = (run for run in read_runs(store) if run.role == role)
    return {run.node: run.version for run in runs if run.began is None or run.began <= until}


def _list_membership_layers(store: Store, node: str, lives: Sequence[Life], frame: Frame) -> Iterator[Track]:
    for role, title in MEMBERSHIP_ROLES.items():
        of_role = [life for life in lives if life.run.role == role]
        if phases := [*list_daemon_phases(store, of_role)]:
            periods = stack_phases(frame, phases, list_corosync_pauses(store, node, frame))
            names = tuple(dict.fromkeys(life.run.daemon for life in of_role))
            stacks = dict.fromkeys(_map_differing_stacks(store).get(life.run.stack) for life in of_role)
            if periods:
                yield Track("corosync", [title], periods, names, ", then ".join(filter(None, stacks)))


@once
def _map_differing_stacks(store: Store) -> dict[str | None, str]:
    """Return the label of each stack, if the nodes have not all used the plugin in the same way."""
    used = {(run.node, run.stack) for run in read_runs(store) if run.role == MESSAGING and run.stack}
    nodes, stacks = {node for node, _ in used}, {stack for _, stack in used}
    if len(nodes) < 2 or len(stacks) < 2 or stacks.isdisjoint(PLUGIN_VERSIONS):
        return {}
    return {stack: PLUGIN_VERSIONS.get(stack, "CMAN" if stack == "cman" else "no plugin") for stack in stacks}


def _list_named_ends(tracks: Iterable[Track]) -> Iterator[Period]:
    """Yield the failures of the daemons that have no row of their own."""
    for track in tracks:
        for period in track.list_faults():
            named = label("<name>: <what>", name=track.title, what=period.labels[0])
            yield period._replace(labels=[*named, *period.labels])


def _build_tree(store: Store, lives: Sequence[Life], frame: Frame) -> list[Track]:
    """Return a row for each daemon, below that of the daemon that forked it."""
    names = {life.run.id: life.run.daemon for life in lives}
    by_name = group_rows(lives, "run.daemon")
    children: dict[str, list[str]] = {}
    for name, series in by_name.items():
        parents = (names[life.run.parent] for life in series if life.run.parent in names)
        children.setdefault(next((parent for parent in parents if parent != name), ""), []).append(name)

    def descend(parent: str, depth: int) -> Iterator[Track]:
        for name in children.get(parent, ()) if depth <= MAX_DEPTH else ():
            if periods := stack_phases(frame, list_daemon_phases(store, by_name[name])):
                yield Track("daemon", name_all([name]), periods, (name,), depth=depth)
            yield from descend(name, depth + 1)

    return [*descend("", 0)]


def _select_unusual(tree: Sequence[Track], frame: Frame, *, has_parent: bool) -> list[Track]:
    """Return the rows of the daemons that failed.  The row of Pacemaker shows a failure of their parent."""
    failed = (track for track in tree if track.list_faults())
    shown = (replace(track, depth=0) for track in failed if not (has_parent and track.names == ("pacemakerd",)))
    groups = sorted(group_alike(shown), key=lambda group: group[0].list_faults()[0].began)
    merged = [merge_tracks(group, frame) for group in groups]
    for track in (track for track in merged if track.names[1:]):
        track.title = name_all([name.removeprefix("pacemaker-") for name in track.names])
    return merged
