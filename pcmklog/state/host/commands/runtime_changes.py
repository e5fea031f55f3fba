"""What a boot changed on a node: it undid what was never saved, and loaded what had only been saved.

`runtime_changes.toml` has the commands and their files.
"""

import re
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from functools import cache
from math import inf
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.table_keys import read_records
from pcmklog.common.windows import BOOT_S
from pcmklog.state.history.change import Change
from pcmklog.state.host.actions.activities import Activity, read_administration, read_effects
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.commands.effects import list_commands
from pcmklog.state.host.commands.mounts import parse_fstab_line, parse_mount
from pcmklog.state.host.commands.options import Call
from pcmklog.state.host.peers.own_values import identify_node
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.store import Store, once
from pcmklog.words import fill_placeholders

FIREWALL_UNIT = compile_lazily(r"(?i)nftables|ip6?tables|netfilter|firewall|\bufw\b")
SETS_AT_BOOT = compile_lazily(r"systemctl (?:-\S+ )*(enable|disable|mask) ")
SETS_ADDRESS = compile_lazily(r"ip (?:-\S+ )*a\w* (?:add|replace|del)")
MAX_COMMANDS = 500  # the latest before a boot


class Setting(NamedTuple):
    """An entry of the table, which describes the fields."""

    kind: str
    command: str
    files: Sequence[str] = ()
    ended_by: str = ""
    errors: str = ""
    is_specific: bool = False
    filters: bool = False

    def is_saved_in(self, path: str) -> bool:
        """Return whether a boot reads this setting from a file."""
        return any(fnmatchcase(path, pattern) for pattern in self.files)


class Reboot(NamedTuple):
    """The first boot of a node after something last worked there; `since` is the boot before it worked."""

    node: str
    since: float
    at: float


class LostChange(NamedTuple):
    """A command whose effect a boot undid.  `file` is one of the bundle that should have it, and does not."""

    setting: Setting
    target: str
    command: str
    activity: Activity
    file: str = ""
    repeated: float = inf  # when it was run again after the boot
    node: str = ""
    call: Call = Call()


def find_reboot(store: Store, node: str, worked: float, failed: float) -> Reboot | None:
    """Return the boot between the last time that something worked, which may be -inf, and its failure."""
    boots = [one.began for one in list_boot_spans(store, node, until=failed + BOOT_S) if one.began <= failed]
    later = [at for at in boots if at > worked]
    if not later:
        return None
    return Reboot(node, max((at for at in boots if at <= worked), default=-inf), later[0 if worked > -inf else -1])


def list_lost_changes(store: Store, reboot: Reboot) -> Iterator[LostChange]:
    """Yield the changes that neither a logged command nor a file of the bundle shows as saved, the latest first."""
    own = [one for one in _read_commands(store) if one.node == reboot.node and one.ts > reboot.since]
    before = [one for one in own if one.ts < reboot.at][-MAX_COMMANDS:]
    for place, one in reversed([*enumerate(before, 1)]):
        setting, target = match_setting(one.detail) or (None, "")
        if setting is None:
            continue
        ending = fill_placeholders(setting.ended_by, {"target": re.escape(target)})
        # A rule may be made permanent first, and added for the present afterwards.
        others = before if setting.kind == "firewalld-rule" else before[place:]
        if ending and any(re.search(ending, other.detail) for other in others):
            continue
        files = read_etc_files(store, reboot.node, setting.is_saved_in) if target else {}
        if any(names_value(line.text, target) for lines in files.values() for line in lines):
            continue
        edits = [edit for edit in list_edits(store, reboot, setting) if edit.target not in files]
        if not any(edit.ts >= one.ts or not setting.filters for edit in edits):
            again = (other.ts for other in own if other.ts > reboot.at and other.detail == one.detail)
            yield LostChange(
                setting,
                target,
                one.detail,
                one.activity,
                min(files, default=""),
                next(again, inf),
                reboot.node,
                one.call,
            )


def find_other_holder(store: Store, change: LostChange) -> str:
    """Return another node that has the same address, or mounts a disk of the same name, by a command or a file."""
    peers = (row.name for row in store.table("node") if row.name != change.node)
    if change.setting.kind == "address":
        return next((peer for peer in peers if _has_address(store, peer, change)), "")
    if change.setting.kind == "mount" and parse_mount(change.call).may_be_exclusive:
        return next((peer for peer in peers if _mounts_disk(store, peer, change)), "")
    return ""


def _has_address(store: Store, node: str, change: LostChange) -> bool:
    typed = (command.detail for command in reversed(_read_commands(store)) if command.node == node)
    last = next((text for text in typed if SETS_ADDRESS.match(text) and names_value(text, change.target)), "")
    return (
        match_setting(last) == (change.setting, change.target) or change.target in identify_node(store, node).addresses
    )


def _mounts_disk(store: Store, node: str, change: LostChange) -> bool:
    source = parse_mount(change.call).source
    lines = (line for lines in read_etc_files(store, node, change.setting.is_saved_in).values() for line in lines)
    entries = [parse_fstab_line(line.text) for line in lines]
    for call in (command.call for command in _read_commands(store) if command.node == node):
        entries += [parse_mount(call)] if call.program == "mount" else []
    return bool(source) and any(entry.source == source for entry in entries)


def list_edits(store: Store, reboot: Reboot, setting: Setting) -> list[Change]:
    """Return the commands that wrote a file of a setting between the two boots."""
    written = (one for one in read_effects(store) if one.kind == "written" and one.node == reboot.node)
    return [one for one in written if reboot.since < one.ts < reboot.at and setting.is_saved_in(one.target)]


def find_enabled_firewall(store: Store, reboot: Reboot) -> Activity | None:
    """Return the command that enabled a firewall before a boot, unless a later one disabled it."""
    for one in reversed(_read_commands(store)):
        found = SETS_AT_BOOT.match(one.detail) if one.node == reboot.node and one.ts < reboot.at else None
        if found and FIREWALL_UNIT.search(one.detail):
            return one.activity if found[1] == "enable" else None
    return None


def match_setting(command: str) -> tuple[Setting, str] | None:
    """Return the setting that a command changes until the next boot, and its target.

    >>> setting, target = match_setting("iptables -I INPUT -p udp --dport 5405 -j ACCEPT")
    >>> setting.kind, target
    ('iptables-rule', '5405')
    """
    for setting in load_settings():
        if found := re.search(setting.command, command):
            return setting, next(filter(None, found.groups()), "")
    return None


def names_value(text: str, value: str) -> bool:
    """Return whether a text has a value as a whole word, or as the folder of a path."""
    return (
        bool(value)
        and re.search(rf"(?<![\w.]){re.escape(value)}(?!\w|\.\d)", text.replace("/var/run/", "/run/")) is not None
    )


@once
def _read_commands(store: Store) -> list[Change]:
    return [one for activity in read_administration(store) for one in list_commands(activity)]


@cache
def load_settings() -> list[Setting]:
    """Return the entries of the table."""
    table = packaged.table("pcmklog.state.host.commands", "runtime_changes.toml")
    return read_records(Setting, table, "change", "runtime_changes.toml")
