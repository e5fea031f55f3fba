"""The storage array: an iSCSI target in the run's own namespaces, with a portal on eth1's and on eth2's network."""

import subprocess
from pathlib import Path

from tools.lab import network
from tools.lab.guest.image import TREE
from tools.lab.machine import LabError, call
from tools.lab.node import wait_until

NAME = "iqn.2024-03.org.example:array1"
PORTALS = tuple(network.get_address(network.CLIENT_NUMBER, link) for link in (1, 2))


class Target:
    """The tgtd of the guests' tree, which serves images of one folder. It starts with its first LUN."""

    def __init__(self, disks: Path) -> None:
        self._disks = disks
        self._luns = 0

    def add_lun(self, disk: Path) -> str:
        """Show a disk to all initiators, and return its WWID."""
        if not self._luns:
            self._start()
        self._luns += 1
        self._tell("logicalunit", "new", f"--lun={self._luns}", f"--backing-store=/srv/{disk.name}")
        return f"360000000000000000e0000000001{self._luns:04x}"

    def _start(self) -> None:
        call("mount", "-t", "proc", "proc", TREE / "proc")  # only this run sees these mounts
        call("mount", "-t", "tmpfs", "run", TREE / "run")
        call("mount", "--bind", self._disks, TREE / "srv")
        self._daemon = subprocess.Popen(["chroot", TREE, "tgtd", "-f", "-t", "2"], stderr=subprocess.DEVNULL)
        if not wait_until((TREE / "run/tgtd/socket.0").exists, 60):
            raise LabError("The iSCSI target does not start.")
        self._tell("target", "new", f"--targetname={NAME}")
        self._tell("target", "bind", "--initiator-address=ALL")

    def _tell(self, mode: str, operation: str, *options: str) -> None:
        call("chroot", TREE, "tgtadm", "--lld=iscsi", "--tid=1", f"--mode={mode}", f"--op={operation}", *options)
