"""Find the logged commands that worked on the device or directory of a resource, and were not undone."""

import posixpath
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.software.facts import find_software
from pcmklog.state.history.change import Change
from pcmklog.state.host.actions.activities import Activity, read_administration
from pcmklog.state.host.boots.boot_spans import find_last_boot
from pcmklog.state.host.commands.effects import ON_PATHS, list_commands, list_effects
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import TOOLS
from pcmklog.state.host.commands.mounts import parse_mount
from pcmklog.store import Store

DATA_PARAMETERS = ("device", "directory", "pgdata", "datadir", "path", "raiddev", "crypt_dev", "volgrpname", "vgname")
COPYING = ("cp", "rsync", "scp", "dd")  # they only read their sources
UNPACKING = ("tar", "unzip", "cpio")  # they write to the working directory
IMMEDIATE = ("mode", "opened", "owner", "created", "immutable", "mutable", "unmounted", "writable", "exec")
"""The effects that leave the data as it is, and nothing to wait for."""
CONFIGURATION_SUFFIXES = (".conf", ".cnf", ".cfg", ".ini")  # a database may keep such files among its data
LVM_TOOL = compile_lazily(r"(?:lv|vg)[a-z]+")
MAPPED_VOLUME = compile_lazily(r"/dev/mapper/((?:[^-/]|--)+)-((?:[^-/]|--)+)")
TAG_OPTION = compile_lazily(r"-[UL] *|--(?:uuid|label)[ =]")


class ManualWork(NamedTuple):
    """A command that names the storage of a resource.  `mounted` has its source and directory if it is a mount."""

    activity: Activity
    mounted: frozenset[str] = frozenset()
    has_ended: bool = False  # its session was closed, or its node has booted; a mount does not end with its session


def map_manual_work(store: Store, cib: Cib) -> dict[str, list[ManualWork]]:
    """Return the commands for each resource in order of time.  Of equal commands on a node, only the last is kept."""
    owners = _map_storage_owners(cib)
    if not owners:
        return {}
    commands = (own for own in read_administration(store) if own.kind == "command")
    latest = {(own.node, own.subject, own.folder): own for own in commands}
    unmounts: dict[tuple[str | None, str], float] = {}
    found: dict[str, list[ManualWork]] = {}
    for activity in sorted(latest.values(), key=lambda own: own.ts, reverse=True):
        effects = list_effects(activity)
        for effect in (effect for effect in effects if effect.kind == "unmounted"):
            unmounts.setdefault((effect.node, normalise_storage(effect.target)), effect.ts)
        if _has_only_immediate_effects(effects):
            continue
        names = _list_touched(activity, effects)
        if not (resources := {resource for name in names for resource in _find_owners(owners, name)}):
            continue
        work = _describe_work(store, activity, effects)
        is_unmounted = any((activity.node, name) in unmounts for name in work.mounted)
        if work.mounted and (is_unmounted or work.has_ended):
            continue
        for touched in resources:
            found.setdefault(touched, []).append(work)
    return {resource: works[::-1] for resource, works in found.items()}


def _map_storage_owners(cib: Cib) -> dict[str, list[str]]:
    """Return the ids of the resources that use each path or device."""
    owners: dict[str, list[str]] = {}
    for resource in cib.resources.values():
        for name in _list_storage(resource):
            owners.setdefault(name, []).append(resource.id)
    return owners


def _has_only_immediate_effects(effects: Sequence[Change]) -> bool:
    """Return whether a command has known effects, all of which finish immediately and leave the data unchanged."""
    return bool(effects) and all(_is_immediate(effect) for effect in effects)


def _is_immediate(effect: Change) -> bool:
    is_edit_of_settings = effect.kind == "written" and effect.target.endswith(CONFIGURATION_SUFFIXES)
    return (effect.kind in IMMEDIATE or is_edit_of_settings) and not effect.is_recursive


def _describe_work(store: Store, activity: Activity, effects: Sequence[Change]) -> ManualWork:
    boot = find_last_boot(store, activity.node) if activity.node else None
    has_booted = boot is not None and boot.began > activity.ts
    mounts = [effect for effect in effects if effect.kind == "mounted"]
    names = (name for mount in mounts for name in (mount.target, parse_mount(mount.call).source))
    mounted = frozenset(map(normalise_storage, filter(None, names)))
    return ManualWork(activity, mounted, has_booted or (activity.until is not None and not mounted))


def _list_storage(resource: Resource) -> Iterator[str]:
    """Yield the devices and directories that hold the data of a resource."""
    if resource.is_fence_device:
        return
    values = {name: resource.parameters.text(name) for name in DATA_PARAMETERS}
    software = find_software(resource.agent)
    if software.default_data and resource.agent_type in software.agents:
        parameter = software.settings.get("folder", "")
        values[parameter] = resource.parameters.text(parameter) or software.default_data
    for name, value in values.items():
        storage = normalise_storage(f"/dev/{value}" if name in ("volgrpname", "vgname") and value else value)
        if storage.startswith(("/", "UUID=", "LABEL=")) and storage != "/":
            yield storage


def _list_touched(activity: Activity, effects: Sequence[Change]) -> set[str]:
    """Return the paths and devices that a command may change."""
    names = {effect.target for effect in effects if effect.kind in ON_PATHS}
    names.update(parse_mount(effect.call).source for effect in effects if effect.kind == "mounted")
    for call in (command.call for command in list_commands(activity)):
        text = " ".join((call.program, *call.arguments, ""))
        is_reading = is_command_of_kind(text, "only_reads", "only_looks", "leaves_storage_unchanged")
        if is_reading or call.program in COPYING or TOOLS.match(text):
            continue
        names.update(call.arguments, (word.partition("=")[2] for word in call.arguments))
        if LVM_TOOL.fullmatch(call.program):
            names.update(f"/dev/{word}" for word in call.operands)
        if activity.folder:
            relative = (word for word in call.operands if word == "." or "/" in word)
            names.update(posixpath.join(activity.folder, word) for word in relative)
        if call.program in UNPACKING and not call.has("-C", "--directory", "-d"):
            names.add(activity.folder)
    return {normalise_storage(name) for name in names if name}


def _find_owners(owners: Mapping[str, list[str]], name: str) -> Iterator[str]:
    """Yield the resources whose storage is a path, or a directory above it."""
    while name:
        yield from owners.get(name, ())
        name = name.rpartition("/")[0]


def normalise_storage(name: str) -> str:
    """Return one spelling for the names of a device or directory.

    >>> [*map(normalise_storage, ("/dev/mapper/my--vg-data", "-U 5c1f", "/dev/disk/by-label/web", "/srv/web/"))]
    ['/dev/my-vg/data', 'UUID=5c1f', 'LABEL=web', '/srv/web']
    """
    if volume := MAPPED_VOLUME.fullmatch(name):
        return f"/dev/{volume[1]}/{volume[2]}".replace("--", "-")
    if tag := TAG_OPTION.match(name):
        return f"{'UUID' if tag[0].lstrip('-')[0] in 'Uu' else 'LABEL'}={name[tag.end() :]}"
    name = name.replace("/dev/disk/by-uuid/", "UUID=").replace("/dev/disk/by-label/", "LABEL=")
    return posixpath.normpath(name) if name.startswith("/") else name
