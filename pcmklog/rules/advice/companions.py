"""Find the services that a node runs beside Corosync and Pacemaker, and that a start of these two does not bring up."""

from pcmklog.state.host.boots.unit_names import CONTROLLED, NAMED_EVENTS, list_name_columns
from pcmklog.state.sequences.model import version_key
from pcmklog.store import Query, Store, once

QDEVICE = "corosync-qdevice"
UNITS = (QDEVICE, "corosync-notifyd", "dlm")
"""The units with `Requires=corosync.service`.  They do not count if they run as cluster resources."""
CONFIGURED = Query(
    requires="setting:corosync.conf | setting:cmap",
    sql="""
select bool_or(path = 'quorum.device.model') as has_device from setting
where file in ('corosync.conf', 'cmap') and starts_with(path, 'quorum.') having count(*) > 0
""",
)
STARTED = Query(
    requires="unit.starting",
    sql=f"select distinct unit from {NAMED_EVENTS} where kind = 'unit.starting' and not regexp_matches(text, ?)",  # noqa: S608
)
LOGGED = """
select bool_or(starts_with(kind, 'qdevice.')) as qdevice, bool_or(daemon = 'clvmd' or contains(text, 'clvmd')) as clvmd
from event
"""


@once
def list_companion_units(store: Store) -> tuple[str, ...] | None:
    """Return the systemd units that a node runs beside Corosync and Pacemaker, and that these do not start.

    Return None if the bundle shows none, and lacks the configuration that would tell.
    """
    started = {row.unit for row in store.rows(STARTED, *list_name_columns(store), CONTROLLED.pattern)}
    seen = {unit for unit in UNITS if f"{unit}.service" in started}
    if configured := store.one(CONFIGURED):
        seen = seen | {QDEVICE} if configured.has_device else seen - {QDEVICE}
    elif store.rows(LOGGED)[0].qdevice:
        seen.add(QDEVICE)
    releases = (version_key(node.corosync) for node in store.table("node"))
    is_older = () < max(releases, default=()) < (2, 4)  # corosync-qdevice came with 2.4.0
    return tuple(unit for unit in UNITS if unit in seen) if seen or configured or is_older else None


@once
def has_clustered_lvm(store: Store) -> bool:
    """Return whether clvmd is seen; with CMAN its own init script starts it."""
    return bool(store.rows(LOGGED)[0].clvmd)
