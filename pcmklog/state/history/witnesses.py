"""The changes that no logged command shows, but a job or a line of the system does.  They are read near a harm."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from pcmklog.state.history.change import Change, is_within
from pcmklog.state.history.changes import ChangeHistory
from pcmklog.state.host.activity import Activity
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.commands.effects import list_effects
from pcmklog.state.host.file_times import PRECISION_S
from pcmklog.state.host.job_effects import list_job_effects, list_last_runs
from pcmklog.state.host.written_files import list_written_files
from pcmklog.store import Store

SAME_ACT_S = 5.0  # from a command to the line that shows its effect


def list_job_changes(store: Store, node: str, since: float, until: float) -> Iterator[Change]:
    """Yield what the last run of each job did."""
    return (found.effect for run in list_last_runs(store, node, since, until) for found in list_job_effects(store, run))


def list_logged_changes(
    store: Store, known: ChangeHistory, nodes: Collection[str], since: float, until: float
) -> Iterator[Change]:
    """Yield what the system logged of some nodes in a time range, unless a `known` command did just that."""
    for change in (*_list_reloads(store, since, until), *_list_written_files(store, known)):
        near = known.list_between(
            change.ts - SAME_ACT_S, change.ts + (PRECISION_S if change.ts % 60 == 0 else SAME_ACT_S)
        )
        alike = (one for one in near if (one.kind, one.node) == (change.kind, change.node))
        is_known = any(change.kind != "written" or is_within(change.target, one.target) for one in alike)
        if change.node in nodes and not is_known:
            yield change


def _list_written_files(store: Store, known: ChangeHistory) -> Iterator[Change]:
    """Yield the last write of each file; if a history without times has one, that may tell its text."""
    typed = {(one.node, one.target): one for one in known.undated if one.kind == "written"}
    for file in list_written_files(store):
        act = Activity(file.ts, file.node, "file", f"{file.path} was last modified", file.path, file.proof)
        change = Change("written", file.path, file.node, act)
        text = typed.get((file.node, file.path), change)
        yield change._replace(old=text.old, new=text.new)


def _list_reloads(store: Store, since: float, until: float) -> Iterator[Change]:
    for one in (one for one in read_unit_changes(store, None, since, until + 1) if one.action == "reloading"):
        text, command = f"systemd reloaded {one.name}", f"systemctl reload {one.name}"
        yield from list_effects(Activity(one.ts, one.node, "unit", text, command, one.proof, is_equivalent=True))
