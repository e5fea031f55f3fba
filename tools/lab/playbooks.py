"""Playbooks of Ansible. A task is written as there: {"name": "Banner", "copy": {"dest": ..., "content": ...}}."""

import json
from collections.abc import Mapping, Sequence
from typing import Any

Task = Mapping[str, Any]


def format_playbook(tasks: Sequence[Task], user: str) -> str:
    """Return a playbook of one play, as JSON, which is YAML too. A user other than root works through sudo."""
    play = {"hosts": "all", "remote_user": user, "become": user != "root", "gather_facts": False, "tasks": tasks}
    return json.dumps([play], indent=1) + "\n"


def format_inventory(addresses: Mapping[str, str]) -> str:
    """Return the inventory of the nodes that have these addresses."""
    python = "ansible_python_interpreter=/usr/bin/python3"
    return "".join(f"{name} ansible_host={address} {python}\n" for name, address in addresses.items())
