"""What a program is, by the name that it logs under; the data stands in `daemons.toml`."""

from functools import cache

from pcmklog.common import packaged
from pcmklog.words import version_key

PACEMAKER_CHILDREN = ("cib", "fencer", "executor", "attrd", "scheduler", "controller")
BYSTANDERS = ("script", "audit")  # roles that are known for what they say of the cluster, and are no part of it
ON_ANY_STACK = ("dlm_controld", "dlm_tool", "clvmd")  # they came with CMAN, and run without it too


@cache
def _table() -> dict[str, tuple[str, str]]:
    data = packaged.table("pcmklog.parsers.daemons", "daemons.toml")
    agents = packaged.table("pcmklog.parsers.software", "log_names.toml")
    tools = {name: ("", family) for family, names in (data["tools"] | agents["tools"]).items() for name in names}
    roles = [(role, family, names) for family, roles in data["family"].items() for role, names in roles.items()]
    roles.append(("script", "system", agents["script"]))
    return tools | {name: (role, family) for role, family, names in roles for name in names}


def get_role(daemon: str) -> str:
    """Return what a daemon does, such as `messaging` or `controller`; an empty string for other programs."""
    return _table().get(daemon, ("", ""))[0]


def get_daemon_name(role: str, version: str | None) -> str:
    """Return the name that one of Pacemaker's daemons has in a version.  Pacemaker 2.0 renamed all of them."""
    names = [name for name, own_role in get_roles().items() if own_role == role]
    return names[-1] if version_key(version) >= (2,) else names[0]


def get_family(daemon: str) -> str:
    """Return the suite of a daemon: `corosync`, `pacemaker`, `cman`, `heartbeat`, `sbd`, `system` or nothing."""
    return _table().get(daemon, ("", ""))[1]


def is_needed(daemon: str) -> bool:
    """Return whether a program belongs to the cluster, or is a system program that the cluster depends on."""
    return bool(get_family(daemon)) and get_role(daemon) not in BYSTANDERS


def get_roles() -> dict[str, str]:
    """Return the role of each known daemon by its name."""
    return {name: role for name, (role, _) in _table().items() if role}
