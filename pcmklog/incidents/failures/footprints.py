"""The footprint of a resource or a daemon: the paths, units, packages, accounts and interfaces that it needs."""

import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache, partial
from typing import TYPE_CHECKING, Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.failures.reasons import classify_reason, list_named_things
from pcmklog.incidents.failures.subjects import names_program
from pcmklog.parsers.software.facts import list_program_names, strip_agent
from pcmklog.state.history.change import is_within
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource

UNIT_CLASSES = ("systemd", "service")
CREATED = compile_lazily(r"(?i)pid|lock|sock|log(?:_?file)?$|state|^link$")
"""The parameters that name a file which the service creates itself."""
RUNTIME = compile_lazily(r"(?i)\w*(?:pid|socket)(?:_?file)?")
ACCOUNT = compile_lazily(r"(?i)(?:run_?as_?)?(?:user|group)|pgdba")
LOGIN = compile_lazily(r"""(?i)\b(?:user|role|for)[ =:]+['"]?(?!user\b)([\w.-]+)""")
NAMED = compile_lazily(
    r"""['"]([A-Za-z][\w.-]{5,})['"](?<!localhost.)|(?<![\w./-])([A-Za-z][\w-]*\.[a-z]+)(?![\w/-])"""
)
INTERFACE = compile_lazily(r"nic|interface")


class Need(NamedTuple):
    """A path or a name in a footprint; `footprints.toml` lists the parts.  `source` is what leads to it."""

    part: str
    name: str
    source: str = ""


class Mount(NamedTuple):
    """A Filesystem resource."""

    resource: str
    device: str
    directory: str


def list_resource_needs(store: Store, resource: Resource, node: str | None) -> Iterator[Need]:
    """Yield what a resource needs by its agent, its parameters and its files under /etc."""
    standard, name = resource.agent.partition(":")[0], resource.agent_type.removesuffix(".service")
    table = load_footprints()["software"]
    if path := find_agent_file(resource):
        yield Need("agent", path)
    yield from _list_parameter_needs(resource)
    if standard in UNIT_CLASSES:
        yield Need("unit", name)
        yield from _list_unit_files(name)
    if standard == "stonith":
        yield from (Need("package", one) for one in ("fence-agents", name.replace("fence_", "fence-agents-")))
    elif resource.agent.startswith("ocf:heartbeat:"):
        yield Need("package", "resource-agents")
    elif standard == "ocf":
        provider = resource.agent.split(":")[1]
        yield from (Need("package", pattern.format(provider=provider)) for pattern in table["agent_packages"])
    yield from (Need("data", folder) for folder in fill_paths(resource, resource.software.folders))
    if resource.software.is_infrastructure or standard == "stonith":
        return
    names = sorted(list_program_names(name))
    yield from (Need("program", pattern.format(name=strip_agent(name))) for pattern in table["programs"])
    yield from (
        Need("own", pattern.format(name=one)) for one in names for pattern in table["folders"] + table["programs"]
    )
    yield from (Need(part, one) for one in names for part in ("package", "account"))
    files = read_etc_files(store, node, lambda path: path.split("/")[2].removesuffix(".conf") in names)
    for file, lines in files.items():
        yield from (Need("configured", path, file) for path in list_absolute_paths(line.text for line in lines))


def _list_unit_files(unit: str) -> Iterator[Need]:
    return (Need("unit file", pattern.format(name=unit), unit) for pattern in load_footprints()["software"]["units"])


def list_limit_needs(resource: Resource, error: str) -> Iterator[Need]:
    """Yield the files that set the limit of an error for what an agent runs: Pacemaker's unit, and those of PAM."""
    reason = classify_reason(error)
    if reason is None or not (reason.item or reason.stops_commands) or not find_agent_file(resource):
        return
    yield from (need._replace(part="inherited") for need in _list_unit_files("pacemaker"))
    if reason.item and (find_account(resource) or error.startswith(("su: ", "runuser: "))):
        yield from (Need("limits", path, reason.item) for path in load_footprints()["limits"])


def list_sandboxes(store: Store, node: str | None, needs: Sequence[Need], errors: Sequence[str]) -> Iterator[Need]:
    """Yield the unit files that make all file systems read-only for what failed, if that is its error."""
    if any("Read-only file system" in error for error in errors):
        for need in (one for one in needs if one.part == "unit file"):
            for path, lines in read_etc_files(store, node, partial(_is_unit_file, need.name)).items():
                texts = [line.text.strip() for line in lines]
                if "ProtectSystem=strict" in texts and not any(text.startswith("ReadWritePaths") for text in texts):
                    yield Need("sandbox", path, need.source)


def _is_unit_file(place: str, path: str) -> bool:
    return place in (path, posixpath.dirname(path))


def list_error_needs(errors: Sequence[str]) -> Iterator[Need]:
    """Yield what errors name: paths, and in the first one ports, accounts, files and quoted words."""
    yield from (Need("error", path) for path in list_absolute_paths(errors))
    things = [thing for error in errors for thing in list_named_things(error)]
    yield from (Need("port", thing.value) for thing in things if thing.kind == "port")
    for error in errors[:1]:
        yield from (Need("login", name) for name in LOGIN.findall(error))
        yield from (Need("named", "".join(groups)) for groups in NAMED.findall(error))


def _list_parameter_needs(resource: Resource) -> Iterator[Need]:
    for name in resource.parameters:
        value = resource.parameters.text(name)
        if not value.startswith("/"):
            if part := "account" if ACCOUNT.fullmatch(name) else "interface" if INTERFACE.fullmatch(name) else "":
                yield Need(part, value)
        elif CREATED.search(name):
            yield Need("own", posixpath.dirname(value))  # agents often create the folder
        elif resource.software.provides == "mount" and name == resource.software.parameter:
            yield Need("own", posixpath.normpath(value))
        else:
            yield Need(
                "program" if names_program(resource.agent, name) else "parameter", posixpath.normpath(value), name
            )


def find_account(resource: Resource) -> str:
    """Return the account as which an agent runs its service; empty if that is not known."""
    entry = resource.software.account if resource.agent.startswith("ocf:") else {}
    return resource.parameters.text(entry.get("parameter", ""), entry.get("default", ""))


def fill_paths(resource: Resource, patterns: Iterable[str]) -> Iterator[str]:
    """Yield the paths of a service's file with the values of `{parameters}`; none whose parameter is not set."""
    values = {name: resource.parameters.text(name).rstrip("/") for name in resource.parameters}
    for pattern in patterns:
        with suppress(KeyError):
            yield pattern.format_map(values)


def list_runtime_needs(resource: Resource) -> Iterator[Need]:
    """Yield the pid files and sockets by which a monitor finds the running service."""
    values = ((name, resource.parameters.text(name)) for name in resource.parameters if RUNTIME.fullmatch(name))
    return (Need("runtime", posixpath.normpath(value), name) for name, value in values if value.startswith("/"))


def list_daemon_needs(store: Store, unit: str, node: str | None) -> Iterator[Need]:
    """Yield what one of the daemons of `footprints.toml` needs."""
    table = load_footprints()["daemon"][unit]
    yield Need("unit", unit)
    yield from _list_unit_files(unit)
    parts = "program", "file", "own", "package", "account", "shared memory"
    yield from (Need(part, name) for part in parts for name in table.get(part, ()))
    if unit == "corosync":  # exec/logconfig.c: it does not start if it cannot open its log file
        rows = store.settings("corosync.conf", "logging.%", node) or store.settings("corosync.conf", "logging.%")
        logging = {row.path: row.value for row in rows}
        if logging.get("logging.to_logfile") == "yes" and (file := logging.get("logging.logfile")):
            yield Need("folder", posixpath.dirname(file), f"its logfile {posixpath.basename(file)}")


def select_libraries(unit: str, paths: Iterable[str]) -> Iterator[Need]:
    """Yield those paths that are shared libraries of a daemon; their folders and versions differ between systems."""
    if names := load_footprints()["daemon"][unit].get("libraries"):
        pattern = rf"(?:/usr)?/lib(?:64|/[\w-]+-gnu\w*)?/lib(?:{names})\.so[.*][\d.*]*"
        yield from (Need("file", path) for path in dict.fromkeys(paths) if re.fullmatch(pattern, path))


def find_agent_file(resource: Resource) -> str | None:
    """Return the file that the executor runs for a resource; None for a unit, or a Linux-HA fencing plugin."""
    standard, *rest = resource.agent.split(":")
    if standard == "stonith" and not resource.agent.startswith("stonith:fence_"):
        return None
    patterns = load_footprints()["agent"].get(standard) if rest and "/" not in rest[-1] else None
    return patterns[0].format(provider=rest[0], name=rest[-1]) if patterns else None


def list_mounts(cib: Cib) -> list[Mount]:
    """Return the file systems that the cluster mounts."""
    found = (one for one in cib.list_providing("mount") if one.provided.rstrip("/"))
    return [Mount(one.id, one.parameters.text("device").rstrip("/"), one.provided.rstrip("/")) for one in found]


def list_storage_needs(needs: Iterable[Need], mounts: Iterable[Mount]) -> Iterator[Need]:
    """Yield the sources of the mounts on which these paths lie."""
    paths = [one.name for one in needs if one.part in ("parameter", "data", "error", "configured")]
    used = (
        one for one in mounts if one.device.startswith("/") and any(is_within(path, one.directory) for path in paths)
    )
    return (Need("storage", one.device, one.directory) for one in used)


def list_absolute_paths(texts: Iterable[str]) -> list[str]:
    """Return the paths that these texts name."""
    things = (one for text in texts if "/" in text for one in list_named_things(text))
    return [posixpath.normpath(one.value) for one in things if one.kind == "path" and one.value.startswith("/")]


@cache
def load_footprints() -> Mapping[str, Any]:
    """Return the table `footprints.toml`."""
    return packaged.table("pcmklog.incidents.failures", "footprints.toml")
