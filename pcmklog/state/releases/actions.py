"""What was done before a refusal that can have caused the mismatch: an upgrade, a downgrade or a restore."""

import re
from collections.abc import Collection

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import COMMAND_EFFECT_S
from pcmklog.model import Event
from pcmklog.state.host.actions.activities import Activity, read_activities
from pcmklog.state.host.actions.packages import read_package_changes
from pcmklog.store import Store

RELEASE_ACTION_S = 30 * 86400.0  # from an action to a failure with which it is reported
UPGRADES_SCHEMA = compile_lazily(r"\bcibadmin\b.* (?:--upgrade|-u)\b|\bcib-upgrade\b|\bconfigure upgrade\b")
RESTORES_CIB = compile_lazily(
    r"^(?:\S*/)?(?:cp|mv|install|rsync|scp)\s.*\s/var/lib/(?:pacemaker/cib|heartbeat/crm)(?:/|/cib\.xml)?$"
    r"|\bpcs config restore\b"
)


def find_package_change(store: Store, names: Collection[str], at: float) -> Activity | None:
    """Return the last recent change of the version of one of these packages, on any node."""
    changes = read_package_changes(store, at - RELEASE_ACTION_S, at)
    own = (one for one in changes if one.subject in names and one.new_version not in ("", one.old_version))
    return max(own, key=lambda change: change.ts, default=None)


def find_schema_upgrade(store: Store, at: float) -> tuple[Event, Activity | None] | None:
    """Return the last accepted request to upgrade the schema, with the command that made it if that was logged."""
    requests = [one for one in store.dated_events("cib.upgraded") if "node" in one.fields and one.ts <= at]
    if not requests:
        return None
    origin, requested = requests[-1].fields["node"], requests[-1].ts
    return requests[-1], _find_command(store, UPGRADES_SCHEMA, origin, requested - COMMAND_EFFECT_S, requested + 1)


def find_cib_restore(store: Store, node: str | None, at: float) -> Activity | None:
    """Return the last recent command that replaced the CIB file of a node."""
    return _find_command(store, RESTORES_CIB, node, at - RELEASE_ACTION_S, at)


def _find_command(
    store: Store, pattern: re.Pattern[str], node: str | None, since: float, until: float
) -> Activity | None:
    commands = (one for one in reversed(read_activities(store, since, until)) if one.kind == "command")
    return next((one for one in commands if one.node == node and pattern.search(one.subject)), None)
