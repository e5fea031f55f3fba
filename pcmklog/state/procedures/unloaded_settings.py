"""The changes in corosync.conf that a running Corosync has not loaded, and that a reload would therefore apply."""

from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.state.config.config_files import ConfigFile
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.procedures.witnesses.corosync import list_reloads
from pcmklog.state.procedures.witnesses.corosync_files import EDIT_TO_RELOAD_S, list_dated_backups, map_last_files
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.store import Store

UNKNOWN_SETTING = "unknown"
"""Takes the place of the paths if a file was edited, and the bundle has no earlier version of it."""


def map_unloaded_settings(store: Store) -> dict[str, set[str]]:
    """Return the paths of the changed settings for each node whose file is newer than its last start or reload."""
    files = map_last_files(store)
    unedited = [version.file for version in files.values() if version.written is None]
    last_reload = max((reload.ts for reload in list_reloads(store)), default=-inf)
    unloaded = {}
    for node, version in files.items():
        run = find_last_run(store, node, MESSAGING, inf)
        if version.written is None or (run and run.how != "running"):
            continue
        loaded = max(last_reload, run.began if run and run.began else -inf)
        if version.written <= loaded + SAME_MOMENT_S:
            continue
        since = max(loaded, version.written - EDIT_TO_RELOAD_S)
        earlier = [file for saved, file in list_dated_backups(store, node) if saved >= since] or unedited
        if earlier:
            unloaded[node] = {path for old in earlier for path in _list_changed_paths(old, version.file)}
        else:
            unloaded[node] = {UNKNOWN_SETTING}
    return unloaded


def _list_changed_paths(old: ConfigFile, new: ConfigFile) -> set[str]:
    return {path for path in {*old.values, *new.values} if old.get(path) != new.get(path)}
