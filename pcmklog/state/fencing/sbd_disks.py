"""The disks that sbd is configured to use."""

from pcmklog.store import Store


def list_sbd_disks(store: Store, node: str | None = None) -> list[str]:
    """Return the disks in SBD_DEVICE of a node; without a node, the longest list that any has."""
    rows = store.settings("pacemaker.env", "SBD_DEVICE", node)
    return max(([part.strip() for part in row.value.split(";") if part.strip()] for row in rows), key=len, default=[])
