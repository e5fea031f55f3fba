"""Turn the changes of tools and shells into activities, so that they count wherever a command of sudo does."""

import shlex

from pcmklog.database.once import once
from pcmklog.database.store import Store
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.gather import read_host_changes

TOOLS = {"ansible": "Ansible", "puppet": "Puppet", "salt": "Salt", "chef": "Chef"}
"""Those that would make a change again."""
ACTS_EACH_TIME = ("copy", "systemd", "systemd_service", "service")  # other modules of Ansible are logged if idle too


@once
def list_tool_activities(store: Store) -> list[Activity]:
    """Return the changes that ran a command or did the same; those without a time come first."""
    activities: list[Activity] = []
    asked: set[tuple[str | None, str]] = set()
    for change in read_host_changes(store):
        paths = [target for target in change.targets if target.startswith("/") and change.tool != "ansible"]
        line = change.command or change.equivalent or (f"tee {shlex.join(paths)}" if paths else "")
        is_idle = bool(change.equivalent) and change.action not in ACTS_EACH_TIME and (change.node, line) in asked
        asked.add((change.node, line))
        if line and not is_idle:
            activities.append(_make_activity(change, line))
    return activities


def _make_activity(change: HostChange, line: str) -> Activity:
    who = TOOLS.get(change.tool) or change.user or ("cloud-init" if change.tool == "cloud-init" else "somebody")
    what = change.describe_action()
    ts = change.latest if change.ts is None else change.ts
    activity = Activity(ts, change.node, "command", f"{who} {what}", line, change.proof, who, folder=change.folder)
    if not change.command:
        activity = activity._replace(is_equivalent=True, module=change.action, arguments=change.arguments)
    return activity._replace(tool=change.tool, is_undated=change.ts is None)
