"""A cluster of guests."""

import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any
from xml.etree import ElementTree as ET

from tools.lab import network, workstation
from tools.lab.cluster import Cluster
from tools.lab.collectors import Collector
from tools.lab.guest import bundle
from tools.lab.guest.cib import fill_cib
from tools.lab.guest.image import SYSTEM, TREE
from tools.lab.guest.node import Guest
from tools.lab.guest.system import install_system
from tools.lab.guest.target import Target
from tools.lab.machine import LabError, call
from tools.lab.node import Node
from tools.lab.setup import SSH_CONFIG, Setup, build_cib, install_cib, install_files


def check_setup(setup: Setup) -> None:
    """Raise LabError if a set-up asks for what guests lack."""
    if setup.list_suites() != [SYSTEM["suite"]]:
        raise LabError(f'Guests run one suite: write suite="{SYSTEM["suite"]}".')
    if setup.site_seed is not None or setup.hosts:
        raise LabError("A cluster of guests has no site_seed and no hosts.")
    if setup.logs_like:
        raise LabError("Only containers can log like another system, because guests cannot run its collector.")


class GuestCluster(Cluster):
    """What a scenario with kind="guest" prepares and drives. `guests` are its `nodes`, with their own type."""

    node_class = Guest
    join_s = 400

    def _equip(self, cgroup: Path) -> None:  # noqa: ARG002 (guests need no further machine)
        self.guests = [node for node in self.nodes if isinstance(node, Guest)]
        self.disks = self._work / "disks"
        self.disks.mkdir()
        self.target = Target(self.disks)
        network.create_bridges(Guest.links)
        network.run_ip(f"address add {network.get_address(workstation.ADMIN_NUMBER)}/24 dev br0")
        (self._work / "ssh_config").write_text(SSH_CONFIG + " KexAlgorithms curve25519-sha256\n IdentityAgent none\n")
        install_files(self.setup, self.nodes, [], self._work)
        for guest in self.guests:
            guest.memory_mb = self.setup.memory_mb
            guest.audit = self.setup.audit
            install_system(guest)

    def install(self, path: str, text: str, mode: int = 0o644) -> None:
        """Put a file on all nodes before the first boot."""
        for guest in self.guests:
            guest.install(path, text, mode)

    def define(self, *parts: ET.Element, stickiness: int = 100, properties: Mapping[str, str] | None = None) -> None:
        """Set all resources and constraints before the first boot; resources.py makes them."""
        cib = fill_cib(build_cib(TREE, self.setup.nodes), parts, stickiness, properties or {})
        call("chroot", TREE, "crm_verify", "--verbose", "--xml-pipe", stdin=cib)
        install_cib(self.nodes, TREE, cib)

    def type_as_root(self, node: Node, *commands: str) -> None:
        source = network.get_address(workstation.ADMIN_NUMBER)
        options = ["-F", f"{self._work}/ssh_config", "-i", f"{self._work}/key", "-b", source, "-tt"]
        login = ["env", "TERM=dumb", *workstation.SSH, *options, f"root@{node.address}"]
        workstation.record_session(node, login, commands, self.journal)

    def run_playbook(self, *_tasks: Any, **_options: Any) -> None:
        raise LabError("Guests have no Ansible.")

    def reboot_as_root(self, guest: Guest) -> None:
        """Have root type `reboot`, and wait until the next boot begins."""
        boots = guest.boots
        self.type_as_root(guest, "reboot")
        guest.wait_until_booted(boots + 1)

    def wait_until_idle(self, then_s: float = 0, longest_s: int = 300) -> None:
        """Wait until all nodes that are on have joined and have nothing left to do, and some seconds more."""
        self.wait_until_at_rest(longest_s)
        time.sleep(then_s)

    def collect(self, tool: Collector = "tar", on: Node | None = None, also: Sequence[str] = ()) -> None:
        """Make the bundle. `also` are further files or folders, and "console" for the kernel's console."""
        if tool != "tar":
            raise LabError(f'Guests are collected with "tar", not with "{tool}".')
        super().collect(tool, on, also)

    def clear_logs(self) -> None:
        """Empty the logs of an idle cluster, so that the next bundle begins here."""
        for guest in self.guests:
            guest.run(bundle.CONTENT["clear"])

    def pack_logs(self, name: str, also: Sequence[str]) -> list[Path]:
        return [bundle.pack_guests(self.guests, also, self._work / name, self._out)]
