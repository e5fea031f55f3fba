"""Look up the file of a service by the name of an agent, a unit or a program."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, lru_cache
from importlib.resources import files
from typing import Any, Protocol

from pcmklog.common import packaged
from pcmklog.parsers.user_patterns import compile_pattern

PACKAGE = "pcmklog.parsers.software.services"
THINGS = (
    "address", "interface", "connectivity", "mount", "volume-group", "drbd", "iscsi-session", "nfs-server",
    "nfs-export", "hana",
)  # fmt: skip
"""What an agent can provide: pcmklog has a model of each."""
STORAGE = ("mount", "volume-group")
"""What the agents provide whose stop fails while it is in use."""
OF_ANY_AGENT = ("master-.+", "#health.*")
"""The attributes that any agent may set: its promotion score, and the health of its node."""
NOT_INHERITED = ("agents", "reason", "source")
Table = Mapping[str, Any]
_user_files: dict[str, Table] = {}


@dataclass(frozen=True)
class Software:
    """The facts of one file, with those of the `service` that it belongs to.  Without a file, `name` is empty."""

    name: str = ""
    service: str = ""
    agents: Sequence[str] = ()
    provider: str = "heartbeat"
    names: Sequence[str] = ()
    binary: str = ""
    tools: Sequence[str] = ()
    units: Sequence[str] = ()
    ports: Mapping[str, Sequence[str]] = field(default_factory=dict)
    account: Mapping[str, str] = field(default_factory=dict)
    usual_accounts: Sequence[str] = ()
    configuration: Sequence[str] = ()
    settings: Mapping[str, str] = field(default_factory=dict)
    login_rules: Sequence[str] = ()
    folders: Sequence[str] = ()
    logs: Sequence[str] = ()
    log_path: str = ""
    test: str = ""
    is_infrastructure: bool = False
    is_in_kernel: bool = False
    provides: str = ""
    parameter: str = ""  # that names what it provides
    attributes: Sequence[str] = ()
    measures: Mapping[str, str] = field(default_factory=dict)
    standby: Mapping[str, Sequence[str]] = field(default_factory=dict)
    replication: Table = field(default_factory=dict)
    optional: Sequence[str] = ()  # parameters that are declared as required, but that some release does without
    needs_monitor: bool = True
    monitor_harm: str = ""
    full_disk: str = ""  # the warning before a step that frees disk space
    default_data: str = ""  # the data directory, unless the parameter `settings.folder` has another
    without_effect: Sequence[str] = ()  # agents that only write a state file
    fencing: Mapping[str, str] = field(default_factory=dict)
    arguments: Mapping[str, str] = field(default_factory=dict)
    wordings: Mapping[str, str] = field(default_factory=dict)
    reason: Sequence[Table] = ()  # only those that count `anywhere`; `read_reasons` has all
    source: str = ""

    @property
    def is_database(self) -> bool:
        """Whether it is a program that replicates its own data."""
        return bool(self.replication) and not self.is_in_kernel

    @property
    def has_own_log(self) -> bool:
        """Whether it may have a program that writes a log."""
        return not (self.is_infrastructure or self.is_in_kernel)


UNKNOWN = Software()


@lru_cache(1024)
def find_software(name: str) -> Software:
    """Return the facts of an agent, a unit or a program; `UNKNOWN` if no file has that name.

    >>> [find_software(name).name for name in ("ocf:heartbeat:pgsql", "systemd:redis-server@6379.service", "shopd")]
    ['postgresql', 'redis', '']
    """
    own, index = strip_agent(name), _index_names()
    return index.get(own) or index.get(own.removesuffix("-server"), UNKNOWN)


def strip_agent(name: str) -> str:
    """Return an agent or unit in lower case, without its class, provider, instance and suffix."""
    return name.rpartition(":")[2].lower().removesuffix(".service").partition("@")[0]


def list_other_names(names: Collection[str]) -> set[str]:
    """Return all names of the services that have one of these names.

    >>> sorted(list_other_names({"apache"}))
    ['apache', 'apache2', 'apachectl', 'httpd', 'httpd2']
    """
    return {name for group in _group_names() if not group.isdisjoint(names) for name in group}


def list_program_names(agent: str) -> set[str]:
    """Return the names that the programs, folders and packages of an agent or unit may have."""
    own = strip_agent(agent)
    return {own, own.removesuffix("-server")} | list_other_names({own})


def list_agents(*things: str) -> list[str]:
    """Return the agents that provide one of these things."""
    return [agent for one in list_software() if one.provides in things for agent in one.agents]


def list_wordings(key: str) -> list[str]:
    """Return the patterns that the files have under a key of their `wordings`."""
    return [*dict.fromkeys(one.wordings[key] for one in list_software() if key in one.wordings)]


def is_known_attribute(name: str) -> bool:
    """Return whether a known agent or hook maintains an attribute or property of this name."""
    patterns = (*OF_ANY_AGENT, *(pattern for one in list_software() for pattern in one.attributes))
    return any(compile_pattern(pattern).fullmatch(name) for pattern in patterns)


def list_port_units(port: str) -> list[str]:
    """Return the units that listen on a port unless they are configured otherwise."""
    return [unit for one in list_software() if port in one.ports for unit in one.units]


@cache
def list_software() -> list[Software]:
    """Return the facts of all files, the user's first."""
    built_in = {name: table for name, table in _load_facts().items() if name not in _user_files}
    tables = {name: _select_facts(table) for name, table in _user_files.items()} | built_in

    def inherit(name: str) -> Table:
        parent = tables.get(tables[name].get("service", ""), {})
        return {key: value for key, value in parent.items() if key not in NOT_INHERITED} | {**tables[name]}

    return [Software(name, **inherit(name)) for name in tables]


@cache
def read_reasons(name: str) -> tuple[Table, ...]:
    """Return the `[[reason]]` entries of one file; without a name, the general forms."""
    package, file = (PACKAGE, f"{name}.toml") if name else (__package__, "general.toml")
    return (*(_user_files.get(name) or packaged.table(package, file)).get("reason", ()),)


class _Cache(Protocol):
    def cache_clear(self) -> None: ...


_dependent_caches: list[_Cache] = []


def clear_with_user_software[Cached: _Cache](cached: Cached) -> Cached:
    """Have the cache of a function cleared whenever other files of a user are used."""
    _dependent_caches.append(cached)
    return cached


def is_user_software(software: Software) -> bool:
    """Return whether the facts are from a file of the user."""
    return software.name in _user_files


def use_user_software(tables: Iterable[tuple[str, Table]]) -> None:
    """Use these checked files in place of those that were given before."""
    if (given := {name: _normalize_names(table) for name, table in tables}) != _user_files:
        _user_files.clear()
        _user_files.update(given)
        for cached in (find_software, list_software, read_reasons, _index_names, _group_names, *_dependent_caches):
            cached.cache_clear()


def _normalize_names(table: Table) -> Table:
    """Return a file with the bare names of its agents and units, which people also write as the CIB has them.

    >>> _normalize_names({"agents": ["ocf:acme:shopd"], "units": ["systemd:ShopD@1.service"]})
    {'provider': 'acme', 'agents': ['shopd'], 'units': ['ShopD']}
    """
    agents = [name.replace("::", ":").split(":") for name in table.get("agents", ())]
    bare = {
        "agents": [parts[-1] for parts in agents],
        "units": [one.rpartition(":")[2].removesuffix(".service").partition("@")[0] for one in table.get("units", ())],
        "names": [name.lower() for name in table.get("names", ())],
    }
    provider = next(({"provider": parts[1]} for parts in agents if parts[0] == "ocf" and parts[2:]), {})
    return {**provider, **table, **{key: names for key, names in bare.items() if names}}


@cache
def _index_names() -> Mapping[str, Software]:
    """Return the files by name: an agent's comes before a unit's, and that before a program's."""
    roots = [one for one in list_software() if not one.service]
    index = {name: one for one in reversed(_list_with_own_names()) for name in one.names}
    index |= {one.name: one for one in list_software()}
    index |= {unit.lower(): one for one in reversed(roots) for unit in one.units}
    return index | {agent.lower(): one for one in reversed(list_software()) for agent in one.agents}


@cache
def _group_names() -> list[frozenset[str]]:
    return [frozenset((one.name, *one.names)) for one in _list_with_own_names()]


def _list_with_own_names() -> list[Software]:
    """Return the files that have `names`, and not from their service."""
    names = {one.name: one.names for one in list_software()}
    return [one for one in list_software() if one.names and one.names != names.get(one.service)]


@cache
def _load_facts() -> Mapping[str, Table]:
    """Return the facts of the package's files from one cache; the lines of an agent are loaded when it fails."""
    found = sorted((file for file in files(PACKAGE).iterdir() if file.name.endswith(".toml")), key=lambda one: one.name)

    def select_all() -> dict[str, Table]:
        return {file.name.removesuffix(".toml"): _select_facts(packaged.table(PACKAGE, file.name)) for file in found}

    facts: Mapping[str, Table] = packaged.derive_cached(found, ".facts", select_all)
    return facts


def _select_facts(table: Table) -> Table:
    return {**table, "reason": [entry for entry in table.get("reason", ()) if entry.get("anywhere")]}
