"""Whether sbd had lost its disks when it let the watchdog reset its node.

sbd renews the watchdog while it reads the majority of its disks, or else while Pacemaker and Corosync are healthy, if
it watches them.  Its `healthy servants` are those of the disks.  Source: sbd, src/sbd-inquisitor.c.
"""

from collections.abc import Sequence

from pcmklog.model import Event
from pcmklog.store import Store

KINDS = (
    "sbd.servant_outdated", "sbd.servant_healthy", "sbd.disk_failed", "sbd.majority_lost", "sbd.latency",
    "sbd.message_received", "sbd.reset_requested", "sbd.watchdog_used",
)  # fmt: skip
DISK_LOSS_TO_RESET_S = 300.0  # from the loss of a disk to the reset
OFF = ("no", "n", "false", "off", "0")


def find_disk_loss(store: Store, node: str, reset: float) -> Event | None:
    """Return the line with which sbd lost the disk for whose lack the node was reset."""
    return select_disk_loss(
        [one for one in store.dated_events(*KINDS, node=node) if 0 <= reset - one.ts <= DISK_LOSS_TO_RESET_S]
    )


def select_disk_loss(events: Sequence[Event]) -> Event | None:
    """Return the first loss of a disk that lasted until sbd had no liveness; None if a peer asked for the reset."""
    lost: list[Event] = []
    found = None
    for event in events:
        servant = event.fields.get("servant", "")
        if event.kind == "sbd.reset_requested" or event.fields.get("command") in ("reset", "off", "crashdump"):
            return None
        if event.kind == "sbd.watchdog_used":  # sbd has started, so it had its disks
            lost = []
        elif event.kind == "sbd.servant_healthy" and servant.startswith("/"):
            lost, found = [one for one in lost if one.fields.get("servant", servant) != servant], None
        elif servant.startswith("/") or event.kind in ("sbd.disk_failed", "sbd.majority_lost"):
            lost.append(event)
        elif event.kind == "sbd.latency" and event.fields.get("count") in ("0", "1"):  # of at most three disks
            found = next(iter(lost), None)
    return found


def ignores_pacemaker(store: Store, node: str) -> bool:
    """Return whether sbd is set to rely on its disks alone."""
    row = store.setting("pacemaker.env", "SBD_PACEMAKER", node)
    return row is not None and row.value.lower() in OFF
