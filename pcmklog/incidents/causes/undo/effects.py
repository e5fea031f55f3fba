"""Take back what a command left behind.  A kind of effect without a function here is described in words."""

import posixpath
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.catalogue import Remedy, get_entry, get_step
from pcmklog.incidents.causes.configuration import CONFIGURATION_FILE
from pcmklog.incidents.causes.undo.edits import CONFIGURATION_SUFFIXES
from pcmklog.incidents.causes.undo.guard import Undo, make_undo
from pcmklog.incidents.failures.footprints import Mount, Need
from pcmklog.model import Finding
from pcmklog.parsers.config.packages import list_versions
from pcmklog.state.history.change import Change, is_on, is_within
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.history.witnesses import list_twins
from pcmklog.state.host.actions.activities import read_effects
from pcmklog.state.host.actions.packages import read_versions
from pcmklog.state.host.commands.access import is_owners_only
from pcmklog.state.host.commands.copies import has_target_folder, is_new_name
from pcmklog.state.host.commands.effects import ON_SHARED_FILES
from pcmklog.state.host.commands.mounts import parse_fstab_line, parse_mount
from pcmklog.state.host.commands.options import parse_call, split_logged
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.state.resources.places import find_places
from pcmklog.store import Store
from pcmklog.words import fill_placeholders, listing

FSTAB = "/etc/fstab"
DROP_IN = compile_lazily(r"/etc/systemd/system/[^/]+\.d/[^/]+\.conf")
PACKAGED_PROGRAMS = ("/usr/bin/", "/usr/sbin/", "/bin/", "/sbin/")
WILDCARD = compile_lazily(r"[*?\[{]")
ONE_AT_A_TIME = ("moved", "masked", "uninstalled", "immutable", "unmounted", "link-down")
"""The effects whose step names a single target."""
LINK_INVERSES = {
    "ip": "invert-link-down",
    "ifconfig": "invert-link-down",
    "ifdown": "invert-ifdown",
    "wicked": "invert-wicked",
}


class Damage(NamedTuple):
    """An effect with the `need` of a `user` that it hit, and all `targets` of its command in that footprint.

    The user runs as `account`, if that is known, and `mounts` are the file systems of the cluster.
    """

    effect: Change
    need: Need
    user: str
    targets: Sequence[str] = ()
    account: str = ""
    mounts: Sequence[Mount] = ()
    usual_account: str = ""  # of its software

    @property
    def path(self) -> str:
        """What has to be restored."""
        is_wider = WILDCARD.search(self.effect.target) or self.effect.kind == "swept"
        is_folder = self.need.part == "folder" and self.effect.kind == "removed"
        return self.need.name if is_wider or is_folder else self.effect.target

    @property
    def mount(self) -> Mount | None:
        """The file system of the cluster on which that lies."""
        return next((mount for mount in self.mounts if is_within(self.path, mount.directory)), None)


def advise_undo(store: Store, finding: Finding, damage: Damage) -> Remedy:
    """Return the step that takes an effect back, where it stands."""
    effect, path = damage.effect, damage.path
    undo = INVERTERS[effect.kind](store, damage) if effect.kind in INVERTERS else Undo(effect.kind)
    is_plural = len(damage.targets) > 1 and path == effect.target
    alike = (other for other in read_effects(store) if (other.activity, other.kind) == (effect.activity, effect.kind))
    others = [other.target for other in alike if other.target != effect.target and effect.kind in ONE_AT_A_TIME]
    values = dict.fromkeys(("target", "unit", "package", "name", "interface", "port"), effect.target) | {
        "path": path,
        "paths": listing(damage.targets) if is_plural else path,
        "others": listing(others),
        "user": damage.user,
        "source": damage.need.source,
        "place": name_place(store, damage),
    }
    remedy = make_undo(undo, finding, values)
    below = f" and all below {'them' if is_plural else 'it'}" if effect.is_recursive else ""
    steps = [fill_placeholders(remedy.step, {"below": below})]
    if effect.kind == "read-only" and damage.need.part == "storage":  # a bind mount keeps the flag of its source
        steps.append(make_undo(Undo("undo-inherited-read-only", "invert-inherited-read-only"), finding, values).step)
    if others:
        steps.append(get_step("undo-others"))
    return replace(remedy, step="\n".join(steps))


def name_place(store: Store, damage: Damage) -> str:
    """Return the nodes on which the same command has left the same; shared files go with their file system."""
    effect, mount = damage.effect, damage.mount
    if mount and mount.resource != damage.user and effect.kind in ON_SHARED_FILES:
        hosts = place.nodes if (place := find_places(store).get(mount.resource)) else ()
        return f"the node that has {mount.resource} mounted" + f" (last: {listing(hosts)})" * bool(hosts)
    if effect.node and not get_entry(effect.kind).restores:  # it has left nothing behind
        return effect.node
    same = [other for other in read_effects(store) if (other.call, other.target) == (effect.call, effect.target)]
    same += list_twins(store, effect._replace(kind="written")) if effect.activity.kind == "file" else ()
    typed = (one for one in read_change_history(store).undated if one.activity == effect.activity)
    same += (twin for one in typed if one.target == effect.target for twin in list_twins(store, one))
    last = {other.node: other for other in same if effect.kind in (other.kind, "not-executable", "unit-written")}
    standing = [other for other in (effect, *last.values()) if read_change_history(store).find_end(other).at == inf]
    nodes = [row.name for row in store.table("node") if any(is_on(other, row.name) for other in standing)]
    return listing(sorted(nodes)) or effect.node or "the node"


# ---------------------------------------------------------------------- files


def _invert_removal(_store: Store, damage: Damage) -> Undo:
    """What was deleted has no inverse; only a folder for logs serves as well when it is empty."""
    effect, mount = damage.effect, damage.mount
    is_log_folder = effect.target.startswith("/var/log/") and "." not in damage.path
    if effect.kind == "removed" and (damage.need.part == "folder" or is_log_folder):
        return Undo("undo-removed-folder", "invert-removed-folder")
    if mount is None or mount.resource == damage.user:
        return Undo("removed")
    folder, name = posixpath.split(damage.path)
    files = folder if is_within(folder, mount.directory) else mount.directory
    return Undo("undo-removed-shared", values={"first": mount.resource, "word": name, "files": files})


def _invert_move(store: Store, damage: Damage) -> Undo:
    effect, mount = damage.effect, damage.mount
    if mount and effect.detail.startswith("/") and not is_within(effect.detail, mount.directory):
        return Undo("undo-moved-off-storage", values={"new path": effect.detail, "peer": effect.node or ""})
    return invert_move(effect, [other for other in read_effects(store) if is_on(other, effect.node)])


def invert_move(effect: Change, effects: Sequence[Change]) -> Undo:
    """Return the undo of a move; the `effects` of its node may show a folder at the new place, or that it is gone."""
    path, call = effect.detail, effect.call
    inside = posixpath.join(path, posixpath.basename(effect.target))
    at = effects.index(effect) if effect in effects else len(effects)
    earlier = [other for other in effects[:at] if is_within(other.target, path)]
    is_certain = call.has("-T") or has_target_folder(call)
    if not is_certain and earlier and earlier[-1].call.program == "mkdir":
        path, is_certain = inside, True
    is_certain |= is_new_name(effect.target, path) and (not earlier or earlier[-1].kind in ("removed", "moved"))
    values = {"new path": path, "inner path": inside}
    later = (other for other in effects[at + 1 :] if other.kind in ("removed", "moved", "swept"))
    if any(is_within(path, other.target) for other in later):
        return Undo("undo-moved-on", values=values)
    if WILDCARD.search(effect.target + path) or re.search(r"^[^/]|[$`]", path):
        return Undo("moved", values=values)
    return Undo("moved", "invert-move", values) if is_certain else Undo("undo-moved-or-renamed", values=values)


def invert_chown(damage: Damage) -> Undo:
    """Return how to give a service its data back, if its account is known; a group that was not changed stays."""
    effect, need = damage.effect, damage.need
    user, *group = re.split("[:.]", effect.detail)
    if effect.call.program == "chgrp" or not user:
        return Undo("undo-group")
    is_data = need.part in ("parameter", "data") and not CONFIGURATION_FILE.fullmatch(need.source)
    if not (damage.account and is_data) or effect.call.has("--from", "-h", "--no-dereference", "-H", "-L"):
        return Undo("owner")
    values = {"name": damage.account}
    if all(is_within(target, need.name) and " " not in target for target in damage.targets):
        values["files"] = " ".join(damage.targets)
    elif effect.is_recursive and is_within(need.name, effect.target):
        return Undo("owner", "invert-wider-chown" if group else "", values | {"path": need.name})
    entry = ("invert-chown" if group else "invert-chown-user") + "-trees" * effect.is_recursive
    return Undo("owner", entry, values)


def _invert_mode(_store: Store, damage: Damage) -> Undo:
    """The former mode is not known; a service only has to read its configuration, which may hold secrets."""
    effect = damage.effect
    is_configuration = effect.target.startswith("/etc/") and effect.target.endswith(CONFIGURATION_SUFFIXES)
    is_exact = is_configuration and is_owners_only(effect) and damage.path == effect.target and not damage.targets[1:]
    return Undo("mode", "invert-closed-configuration" * is_exact, {"name": damage.account or damage.usual_account})


def _invert_flag(_store: Store, damage: Damage) -> Undo:
    """Which files of a tree had the execute bit or the attribute before is not known."""
    effect = damage.effect
    if effect.kind == "not-executable":
        is_closed = is_owners_only(effect) and effect.target.startswith(PACKAGED_PROGRAMS)
        entry = "invert-closed-program" if is_closed else "invert-not-executable"
        return Undo("mode") if effect.is_recursive else Undo("not-executable", entry)
    is_exact = effect.call.operands[0] == "+i" and not (effect.is_recursive or WILDCARD.search(effect.target))
    return Undo("immutable", "invert-immutable" * is_exact)


# ---------------------------------------------------------------------- mounts, units, packages and links


def _invert_remount(_store: Store, damage: Damage) -> Undo:
    entry = parse_mount(damage.effect.call)
    is_exact = {*entry.options} <= {"remount", "bind", "ro"}
    return Undo("read-only", ("invert-read-only-bind" if entry.is_bind else "invert-read-only") * is_exact)


def _invert_umount(store: Store, damage: Damage) -> Undo:
    effect = damage.effect
    if mount := next((mount for mount in damage.mounts if effect.target in (mount.directory, mount.device)), None):
        return Undo("undo-unmounted-resource", values={"first": mount.resource})
    lines = read_etc_files(store, effect.node, lambda path: path == FSTAB).get(FSTAB, ())
    entries = (parse_fstab_line(line.text) for line in lines)
    is_exact = any(entry.directory == effect.target and not entry.may_be_exclusive for entry in entries)
    return Undo("unmounted", "invert-umount" * is_exact)


def _invert_drop_in(_store: Store, damage: Damage) -> Undo:
    """A file that was edited in place has older settings too."""
    effect = damage.effect
    is_whole = effect.call.program in ("cp", "install", "mv", "tee") and not effect.call.has("-a", "--append")
    is_whole |= effect.activity.kind == "file"  # only its time is known, and the step has a caution
    entry = "invert-drop-in" if is_whole and DROP_IN.fullmatch(effect.target) else ""
    return Undo("unit-written", entry, {"new path": f"{effect.target}.off"})


def _invert_listening(_store: Store, damage: Damage) -> Undo:
    program, *arguments = split_logged(damage.effect.activity.subject) or [""]
    call = parse_call(program, arguments)
    units = call.list_values("-u") if program == "systemd-run" and not call.has("--user", "--scope") else ()
    return Undo("listening", "invert-listening-unit", {"holder": units[0]}) if units else Undo("listening")


def _invert_uninstall(store: Store, damage: Damage) -> Undo:
    peers = (row.name for row in store.table("node") if not is_on(damage.effect, row.name))
    versions = {version for peer in peers for version in _read_installed(store, peer, damage.effect.target)}
    if len(versions) != 1:
        return Undo("uninstalled")
    return Undo("uninstalled", "invert-uninstall", {"version": versions.pop()})


def _read_installed(store: Store, node: str, package: str) -> set[str]:
    """Return the versions of a package by a node's lists, or else by its history; apt needs them with their epoch."""
    lists = {row.source for row in store.settings("packages", node=node)}
    lines = (text for row in store.sources if row.id in lists for text in store.raw_lines(row.id, 1, row.lines))
    if versions := list_versions(lines, package):
        return versions
    logged = read_versions(store, node, inf).get(package)
    if logged is None or logged.proof.source in lists:  # a banner has no version that could be installed
        return set()
    text = " ".join(store.raw_lines(logged.proof.source, logged.proof.line, logged.proof.line))
    return {*re.findall(rf"(?:\b\d+:)?{re.escape(logged.text)}", text)[-1:]}


def invert_link_down(effect: Change) -> Undo:
    """Return the undo with the tool that took a link down; `ip` alone brings back no address that another removed."""
    call = effect.call
    if call.program == "nmcli":
        return Undo("link-down", "invert-connection-down" * call.operands[0].startswith("c"))
    rest = {*call.operands[2 if call.program == "ip" else 0 :]} - {"dev", "down", "ifdown", effect.target}
    return Undo("link-down", "" if rest else LINK_INVERSES[call.program])


INVERTERS: Mapping[str, Callable[[Store, Damage], Undo]] = {
    "removed": _invert_removal,
    "swept": _invert_removal,
    "moved": _invert_move,
    "owner": lambda _, damage: invert_chown(damage),
    "mode": _invert_mode,
    "listening": _invert_listening,
    "not-executable": _invert_flag,
    "immutable": _invert_flag,
    "read-only": _invert_remount,
    "unmounted": _invert_umount,
    "shrunk": lambda _, damage: Undo("shrunk", "invert-shrunk-memory" * (damage.need.part == "shared memory")),
    "masked": lambda _, damage: Undo("masked", "invert-runtime-mask" if damage.effect.detail else "invert-mask"),
    "unit-written": _invert_drop_in,
    "account-removed": lambda _, damage: Undo(
        "account-removed", "invert-cluster-account" * (damage.effect.target == "hacluster")
    ),
    "uninstalled": _invert_uninstall,
    "link-down": lambda _, damage: invert_link_down(damage.effect),
}
