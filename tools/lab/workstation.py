"""The administrators' machine, on which every ssh login and every run of Ansible begins."""

import itertools
import json
import shlex
import threading
from collections.abc import Sequence

from tools.lab import network
from tools.lab.container import build_entry
from tools.lab.journal import Journal
from tools.lab.machine import LabError
from tools.lab.node import COMMAND_TIMEOUT_S, Node
from tools.lab.playbooks import Task, format_inventory, format_playbook
from tools.lab.terminal import type_commands
from tools.lab.trees import get_tree

NAME = "workstation"
# It has three addresses, so that the nodes' logs show three machines.
ADMIN_NUMBER, MONITORING_NUMBER, SCANNER_NUMBER = 201, 202, 203
SSH = ("ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=20", "-o", "ServerAliveInterval=10")
ANSIBLE_CONFIG = """\
[defaults]
timeout = 40
[ssh_connection]
pipelining = true
ssh_args = -o ControlMaster=auto -o ControlPersist=10s -o ServerAliveInterval=10
"""


def record_session(node: Node, login: Sequence[str], commands: Sequence[str], journal: Journal, mark: str = "") -> None:
    """Start root's login, type commands, and put them into the journal with their output."""
    journal.add(node.name, f"{mark}root logs in")
    for command, output in type_commands(login, commands, COMMAND_TIMEOUT_S):
        printed = f" -> {' '.join(output.split())[:200]}" if output else ""
        journal.add(node.name, f"{mark}root's shell: {command}{printed}")


class Workstation:
    """A machine of the run that boots when it is first needed. No bundle has its logs."""

    def __init__(self, machine: Node, journal: Journal) -> None:
        self._machine = machine
        self._journal = journal
        self._booting = threading.Lock()
        self._play_numbers = itertools.count(1)
        machine.install("/etc/ansible/ansible.cfg", ANSIBLE_CONFIG)

    def boot(self) -> int:
        """Switch the machine on, unless it is on, and return the pid of its systemd."""
        with self._booting:
            if self._machine.pid is None:
                self._machine.power_on()
                for number in (MONITORING_NUMBER, SCANNER_NUMBER):
                    network.run_ip(f"address add {network.get_address(number)}/24 dev eth0", namespace=NAME)
            assert self._machine.pid
            return self._machine.pid

    def run_ssh(self, node: Node, user: str, command: str, source_number: int = ADMIN_NUMBER) -> int:
        """Run a command on a node through ssh, without a terminal, and return the exit status."""
        self.boot()
        login = [*SSH, "-b", network.get_address(source_number), f"{user}@{node.address}", command]
        return self._machine.try_run(shlex.join(login)).returncode

    def type_as_root(self, node: Node, commands: Sequence[str], mark: str = "") -> None:
        """Log in as root with a terminal, and type commands. `mark` begins their entries in the journal."""
        login = build_entry(self.boot(), "exec " + shlex.join([*SSH, "-tt", f"root@{node.address}"]))
        record_session(node, login, commands, self._journal, mark)

    def run_playbook(self, nodes: Sequence[Node], tasks: Sequence[Task], user: str, mark: str = "") -> None:
        """Run tasks that must succeed with ansible-playbook. `mark` begins their entries in the journal."""
        tree = get_tree(self._machine.suite)
        if not (tree / "usr/bin/ansible-playbook").exists():
            raise LabError(f"The tree {tree} has no Ansible: delete it, and the next run builds it anew.")
        self.boot()
        folder, names = f"/root/play{next(self._play_numbers)}", ",".join(node.name for node in nodes)
        self._machine.write(f"{folder}/hosts", format_inventory({node.name: node.address for node in nodes}))
        self._machine.write(f"{folder}/play.yml", format_playbook(tasks, user))
        self._journal.add(names, f"{mark}ansible as {user}: {json.dumps(tasks, ensure_ascii=False)}")
        self._machine.run(f"ansible-playbook --inventory {folder}/hosts {folder}/play.yml")
        self._journal.add(names, f"{mark}ansible has ended")
