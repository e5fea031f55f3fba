"""Parse the names of resources as logs and status output write them."""

from __future__ import annotations

KINDS_OF_SERVICE = ("", "vm", "ct", "pvevm", "service")
"""What Proxmox HA and rgmanager put before a name, which may be a number."""


def strip_instance(name: str) -> str:
    """Return the name of a resource without the number of a clone's instance.

    >>> [strip_instance(name) for name in ("db:1", "db", "vm:100", "service:web")]
    ['db', 'db', 'vm:100', 'service:web']
    """
    resource, _, number = name.rpartition(":")
    return resource if number.isdigit() and resource not in KINDS_OF_SERVICE else name
