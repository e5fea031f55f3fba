"""What did the boot change?  Find a change that was never saved, or a saved one that took effect only then.

The failure is a Corosync that stays isolated from its running peers, or a service that has not worked since the boot.
A change counts only if its content explains that failure.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import BOOT_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.citations import quote_act
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.harms import describe_lone_start
from pcmklog.incidents.causes.judging.judge import Condition, judge_condition
from pcmklog.incidents.causes.judging.reach import Strength
from pcmklog.incidents.causes.judging.rulings import NOTED, POSSIBLE, PROVEN, Ruling, Suspect
from pcmklog.incidents.causes.questions import Case, WhyNotJoined
from pcmklog.incidents.causes.suspects.differences import compare_startup
from pcmklog.incidents.causes.undo.boots import advise_repeat
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import CutOff, FileDiffers, conclude
from pcmklog.incidents.failures.harm import Harm
from pcmklog.model import GRAVE, Finding
from pcmklog.rules.engine import causes
from pcmklog.state.config.config_files import list_nodes, read_files
from pcmklog.state.host.actions.activities import read_typed_commands
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.collected.inventory import HostsEntry, find_inventory
from pcmklog.state.host.commands.runtime_changes import (
    FIREWALL_UNIT,
    LostChange,
    Reboot,
    find_enabled_firewall,
    find_reboot,
    list_edits,
    list_lost_changes,
    load_settings,
    names_value,
)
from pcmklog.state.host.commands.substitutions import parse_any_substitution
from pcmklog.state.host.filters.rules import DROPS, is_in_network
from pcmklog.state.host.network.bound_addresses import is_loopback, list_bound_addresses
from pcmklog.state.host.peers.peer_files import FileLine, compare_peer_files, read_etc_files
from pcmklog.state.membership.isolation import Isolation, find_isolation, find_last_membership
from pcmklog.store import Store
from pcmklog.words import listing

DEFAULT_PORT = 5405
FIREWALLD_SERVICE = "high-availability"
PORT_RANGE = compile_lazily(r"\b(\d+)[-:](\d+)\b")
NETWORK_KINDS = ("address", "route")
NO_NETWORK_FILES = ("/etc/hosts", "/etc/corosync/")

# ---------------------------------------------------------------------- a node that does not join


def list_isolating_changes(asked: tuple[Case, WhyNotJoined]) -> Iterator[Suspect]:
    """Yield why a Corosync did not find its running peers; where the bundle does not show it, what to check."""
    case, question = asked
    store, node = case.store, question.node
    if changed := compare_startup(case, question):
        yield changed
        return
    isolation = find_isolation(store, node, question.at)
    if isolation is None or any(causes.is_setting(one) and one.severity in GRAVE for one in case.findings):
        return
    ports = {one.port for one in list_bound_addresses(store, node) if one.port} or {DEFAULT_PORT}
    values = {"node": node, "ports": ", ".join(map(str, sorted(ports)))}
    reboot = find_reboot(store, node, find_last_membership(store, node, isolation.since), isolation.since)
    harm = describe_lone_start(store, node, isolation.since, isolation.peers)
    suspects = [*_list_lost_changes(store, harm, reboot, ports, values)] if reboot else []
    suspects += _list_firewall_files(store, harm, reboot, ports, values) if reboot else ()
    suspects += _list_lost_address(store, harm, isolation)
    cause = next((suspect for suspect in suspects if suspect.ruling.role == "cause"), None)
    if cause:
        yield cause
    elif any((fault.node, fault.variant) == (node, "isolated-start") for fault in case.findings):
        return  # the same Corosync joined later, so its key and its file are right
    else:
        yield Suspect(POSSIBLE, [], [make_remedy("check-isolation", node, values)])
    support = cite("inferred", isolation.event, isolation.since, node)
    yield Suspect(PROVEN if cause else NOTED, [CutOff(peers=isolation.peers, **support)])


def _judge_since_boot(harm: Harm, reboot: Reboot | None, until: float = inf) -> Ruling:
    return judge_condition(Condition(Strength.FITS, harm.nodes, reboot.at if reboot else None, until), harm)


def _list_lost_address(store: Store, harm: Harm, isolation: Isolation) -> Iterator[Suspect]:
    """Yield that a node lacks its ring address: proven by its list of addresses, or by both an edit and /etc/hosts."""
    node = isolation.node
    bound = [one for one in list_bound_addresses(store, node) if (one.run_began or one.ts) <= isolation.since + 1]
    current = [one for one in bound if one.run_began == bound[-1].run_began]
    if len(current) != 1:  # another link would have carried on
        return
    ring, inventory = current[0], find_inventory(store, node)
    listed = {one.address for one in inventory.addresses or ()}
    if ring.address in listed:
        return
    since = max((one.ts for one in bound if one is not ring), default=-inf)
    commands = read_typed_commands(store, since, isolation.since, {node})
    edit, new = next(
        ((one, new) for one in commands if (new := find_new_address(one.subject, ring.address))), (None, "")
    )
    named = _find_renamed_address(store, node, inventory.hosts or ())
    if not (listed or (named and named == new)):
        return
    support = cite("inferred", ring.proof, ring.ts, node)
    claim = conclude("RingAddressGone", support, address=ring.address, new=new or named)
    files = _list_network_files(edit.subject) if edit else []
    values = {"node": node, "old": ring.address, "new": new or named or "its present address"}
    values |= {"key": f"ring{ring.link or 0}_addr", "place": listing(files) or "its network configuration"}
    remedy = make_remedy("align-ring-address", node, values)
    yield Suspect(_judge_since_boot(harm, None), [claim], [remedy], commands=[edit] if edit else ())


def find_new_address(command: str, old: str) -> str:
    """Return the address that a command puts in the place of another, in a file that may set up the network.

    >>> [find_new_address(f"sed -i s/10.0.0.2/10.0.0.9/ /etc/{name}", "10.0.0.2") for name in ("netplan/a", "hosts")]
    ['10.0.0.9', '']
    """
    edit = parse_any_substitution(command)
    return (
        edit.new if edit.old == old and re.fullmatch(r"[\da-f.:]+", edit.new) and _list_network_files(command) else ""
    )


def _list_network_files(command: str) -> list[str]:
    return [word for word in command.split() if word.startswith("/etc/") and not word.startswith(NO_NETWORK_FILES)]


def _find_renamed_address(store: Store, node: str, hosts: Sequence[HostsEntry]) -> str:
    """Return the address of a node in /etc/hosts, if that has the ring addresses of its peers but not its own."""
    rings = {one.name: one.addresses for file in read_files(store, "corosync.conf") for one in list_nodes(file)}
    given = {one.name: one.address for one in reversed(hosts) if not is_loopback(one.address)}
    differing = [name for name, addresses in rings.items() if given.get(name) not in addresses]
    return given.get(node, "") if differing == [node] and len(rings) > 1 else ""


def _list_lost_changes(
    store: Store, harm: Harm, reboot: Reboot, ports: Collection[int], values: dict[str, str]
) -> Iterator[Suspect]:
    """Yield the lost changes that bear on Corosync's packets; a lost rule matters only if a firewall was loaded."""
    rows = [row for row in store.settings("corosync.conf") if row.path.endswith("_addr")]
    addresses = {row.value for row in rows}
    for change in list_lost_changes(store, reboot):
        kind, target = change.setting.kind, change.target
        covers = any(is_in_network(address, target) for address in addresses)
        if change.setting.filters:
            has_admitted = kind == "firewall-off" or covers or names_port(target, ports)
            is_needed = has_admitted and (bool(change.file) or _has_loaded_firewall(store, reboot))
        else:
            is_needed = kind in NETWORK_KINDS and covers
        if is_needed:
            ruling = _judge_since_boot(harm, reboot, change.repeated)
            yield _suspect_change(store, change, reboot, reboot.node, values, ruling)


def _list_firewall_files(
    store: Store, harm: Harm, reboot: Reboot, ports: Collection[int], values: dict[str, str]
) -> Iterator[Suspect]:
    """Yield the firewall's files that the boot loaded, and that do not admit Corosync's ports."""
    node = reboot.node
    for setting in (one for one in load_settings() if one.filters):
        edits = list_edits(store, reboot, setting)[-1:]
        files = read_etc_files(store, node, setting.is_saved_in)
        texts = [line.text for lines in files.values() for line in lines]
        if any(names_port(text, ports) for text in texts):
            continue
        lacking = ((path, line) for path, line in _list_peer_lines(store, node) if path in files)
        peer = next(((path, line) for path, line in lacking if names_port(line.text, ports)), None)
        shuts_out = bool(peer) or any(map(DROPS.search, texts))
        if not (shuts_out and (edits or _has_loaded_firewall(store, reboot))):
            continue
        claims: list[AnyClaim] = [
            conclude(
                "LoadedAtBoot", cite("inferred", edit.activity.proof, edit.ts, node), path=edit.target, booted=reboot.at
            )
            for edit in edits
        ]
        for path, line in [peer] if peer else ():
            support = cite("inferred", line.proof, None, node)
            claims.append(FileDiffers(path=path, quote=line.text, peer=line.node, is_missing=True, **support))
        if claims:
            remedy = make_remedy("open-ports-in-file", node, values | {"path": peer[0] if peer else edits[0].target})
            yield Suspect(_judge_since_boot(harm, reboot), claims, [remedy], commands=[edit.activity for edit in edits])


def names_port(text: str, ports: Collection[int]) -> bool:
    """Return whether a rule has one of Corosync's ports: alone, in a range, or as the service of firewalld.

    >>> [names_port(text, {5405}) for text in ("udp dport 5405", "5404:5412", "54050", "high-availability")]
    [True, True, False, True]
    """
    is_in_range = any(int(low) <= port <= int(high) for low, high in PORT_RANGE.findall(text) for port in ports)
    return is_in_range or any(names_value(text, str(value)) for value in (*ports, FIREWALLD_SERVICE))


def _has_loaded_firewall(store: Store, reboot: Reboot) -> bool:
    """Return whether the boot started a firewall; that may come before syslog, so it counts that one was enabled."""
    changes = read_unit_changes(store, reboot.node, reboot.at, reboot.at + BOOT_S)
    return find_enabled_firewall(store, reboot) is not None or any(
        one.action != "failed" and FIREWALL_UNIT.search(one.name) for one in changes
    )


def _list_peer_lines(store: Store, node: str) -> list[tuple[str, FileLine]]:
    return [(file.path, line) for file in compare_peer_files(store, node) for line in file.only_on_peers]


# ---------------------------------------------------------------------- what fails after a boot


def list_undone_by_boot(failure: Failure) -> Iterator[Suspect]:
    """Yield the lost change that explains an error of the failure."""
    if not failure.name or failure.node is None:
        return
    store, node = failure.store, failure.node
    reboot = find_reboot(store, node, max(failure.list_starts(node), default=-inf), failure.at)
    if reboot is None:
        return
    for change in list_lost_changes(store, reboot):
        if explains_error(change, failure.errors) and not _is_managed(failure.case, change):
            loss = Condition(Strength.FITS, [node], reboot.at, change.repeated, is_named=True)
            if (ruling := judge_condition(loss, failure.outline)).role:
                yield _suspect_change(store, change, reboot, failure.finding, {"node": node}, ruling)
                return


def explains_error(change: LostChange, errors: Sequence[str]) -> bool:
    """Return whether an error is of the kind that the loss of a change leads to, and identifies its target."""
    setting = change.setting
    fitting = (error for error in errors if setting.errors and re.search(setting.errors, error, re.IGNORECASE))
    return any(setting.is_specific or names_value(error, change.target) for error in fitting)


def _is_managed(case: Case, change: LostChange) -> bool:
    """Return whether the mount, address or unit is a resource, which nobody may start beside the cluster."""
    cib = case.load_cib()
    if cib is None:
        return change.setting.kind in ("mount", "address", "unit")
    resources = cib.resources.values()
    owned = {
        one.parameters.text(name).rstrip("/")
        for one in resources
        for name in ("directory", "ip")
        if name in one.parameters
    }
    owned |= {one.agent_type.removesuffix(".service") for one in resources}
    return bool(change.target) and change.target in owned


# ---------------------------------------------------------------------- both


def _suspect_change(
    store: Store, change: LostChange, reboot: Reboot, about: str | Finding, values: dict[str, str], ruling: Ruling
) -> Suspect:
    lines = (pair for pair in _list_peer_lines(store, reboot.node) if pair[0] == change.file)
    line = next(
        (line for _, line in lines if names_value(line.text, change.target) and not DROPS.search(line.text)), None
    )
    is_task = change.activity.is_equivalent
    claim = conclude(
        "ChangeLost",
        cite("inferred", change.activity.proof, change.activity.ts, reboot.node),
        kind=change.setting.kind,
        command="" if is_task else change.command,
        task=quote_act(change.activity) if is_task else "",
        booted=reboot.at,
        path=change.file,
        peer=line.node if line else "",
    )
    if change.setting.kind == "firewall-off":
        return Suspect(ruling, [claim], [make_remedy("open-ports", about, values)])
    return Suspect(ruling, [claim], [*advise_repeat(store, change, about, line)])
