"""The descriptions that packages give their systemd units.  An older systemd logs them instead of the names.

To name the unit of a message, use `state/host/boots/unit_names.py`, which also reads the unit files of the bundle.

Source: the unit files of each project.
"""

from collections.abc import Iterable

CLUSTER_UNITS = {
    "corosync.service": "Corosync Cluster Engine",
    "corosync-qdevice.service": "Corosync Qdevice daemon",
    "corosync-notifyd.service": "Corosync Dbus and snmp notifier",
    "pacemaker.service": "Pacemaker High Availability Cluster Manager",
    "pve-cluster.service": "The Proxmox VE cluster filesystem",
    "sbd.service": "Shared-storage based fencing daemon",
    "dlm.service": "dlm control daemon",
}
"""No other unit has one of these descriptions."""

PACKAGED_UNITS = CLUSTER_UNITS | {
    "dbus.service": "D-Bus System Message Bus",
    "dbus-broker.service": "D-Bus System Message Bus",
    "rsyslog.service": "System Logging Service",
    "iscsi.service": "Login and scanning of iSCSI devices",
    "open-iscsi.service": "Login to default iSCSI targets",
    "iscsi-shutdown.service": "Logout off all iSCSI sessions on shutdown",
    "multipathd.service": "Device-Mapper Multipath Device Controller",
    "blk-availability.service": "Availability of block devices",
    "local-fs.target": "Local File Systems",
    "remote-fs.target": "Remote File Systems",
    "network.target": "Network",
    "network-online.target": "Network is Online",
    "time-sync.target": "System Time Synchronized",
    "multi-user.target": "Multi-User System",
    "resource-agents-deps.target": "resource-agents dependencies",
}


def match_unit(label: str, units: Iterable[str]) -> str:
    """Return the first of these packaged units that has a label as its name or description, or an empty text.

    >>> match_unit("Network is Online", ["network.target", "network-online.target"])
    'network-online.target'
    """
    return next((unit for unit in units if label in (unit, PACKAGED_UNITS[unit])), "")
