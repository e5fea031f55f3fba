"""Repeat and save a change that a boot undid, unless it takes a disk or an address that another node may use."""

from collections.abc import Iterator, Mapping
from math import inf

from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.citations import quote_act
from pcmklog.incidents.causes.undo.guard import Undo, make_undo
from pcmklog.model import Finding
from pcmklog.parsers.secret_names import mentions_secret
from pcmklog.state.host.commands.mounts import parse_mount
from pcmklog.state.host.commands.runtime_changes import LostChange, find_other_holder
from pcmklog.state.host.peers.own_values import find_own_values, identify_node
from pcmklog.state.host.peers.peer_files import FileLine
from pcmklog.state.host.peers.quoted_lines import word_peer_line
from pcmklog.store import Store

OWN_KINDS = ("mount", "address", "route", "sysctl")
"""The settings whose line on a peer says nothing about the right one here."""
REPEATS = {"folder": "repeat-folder", "address": "repeat-address", "unit": "repeat-start"}


def advise_repeat(store: Store, change: LostChange, about: str | Finding, line: FileLine | None) -> Iterator[Remedy]:
    """Yield how to make a change again, and how to keep it; a peer has saved the like in `line`."""
    kind, node = change.setting.kind, change.node
    values = {"node": node, "earlier command": change.command, "target": change.target, "unit": change.target}
    values["act"] = quote_act(change.activity) if change.activity.is_equivalent else f'"{change.command}"'
    if kind == "mount":
        values["device"] = parse_mount(change.call).source or f"the device of {change.target}"
    if holder := find_other_holder(store, change):
        yield make_remedy(f"share-{kind}", about, values | {"peer": holder})
        return
    if change.repeated == inf:
        yield make_undo(_choose_repeat(store, change), about, values)
    entry, saved = _choose_saving(store, change, line)
    yield make_remedy(entry, f"{node} at boot", {**values, **saved})


def _choose_repeat(store: Store, change: LostChange) -> Undo:
    kind, call = change.setting.kind, change.call
    if kind == "mount" and parse_mount(call).may_be_exclusive:
        return Undo("redo-disk-mount")
    # The numbers of nftables' rules do not outlast a boot.
    has_rule_number = not {"handle", "position"}.isdisjoint(call.operands)
    has_secret = kind == "mount" and mentions_secret(",".join(parse_mount(call).options))  # the report hides it
    if _has_relative_path(change) or has_rule_number or has_secret:
        return Undo("redo-change")
    is_own = kind == "address" and change.target in identify_node(store, change.node).addresses
    return Undo("redo-change", "repeat-change" if is_own else REPEATS.get(kind, "repeat-change"))


def _has_relative_path(change: LostChange) -> bool:
    takes_paths = change.setting.kind == "folder" or (
        change.setting.kind == "mount" and parse_mount(change.call).is_bind
    )
    return takes_paths and not all(path.startswith("/") for path in change.call.operands)


def _choose_saving(store: Store, change: LostChange, line: FileLine | None) -> tuple[str, Mapping[str, str]]:
    kind = change.setting.kind
    if kind == "mount":
        entry = parse_mount(change.call)
        is_named = entry.source.startswith(("/", "UUID=", "LABEL=")) or not entry.may_be_exclusive
        if entry.source and is_named and not (_has_relative_path(change) or mentions_secret(",".join(entry.options))):
            return "save-disk-mount" if entry.may_be_exclusive else "save-mount-line", {"line": entry.write_line()}
    if line and kind not in OWN_KINDS and not find_own_values(store, line.text, line.node, change.node, change.file):
        return "save-like-peer", {
            "path": change.file,
            "line": word_peer_line(store, change.file, line, change.node),
            "peer": line.node,
        }
    return f"save-{kind}", {}
