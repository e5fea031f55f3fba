"""Names of nodes that Corosync would resolve to a loopback address at its next start."""

from collections.abc import Sequence
from ipaddress import IPv4Address, IPv6Address, ip_address

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.rules.checks.setup import Setup, Trap, Traps, locate_row
from pcmklog.store import Row

RESOLVED = {
    "corosync.conf": compile_lazily(r"nodelist\.[^.]+\.ring\d+_addr"),
    "cluster.conf": compile_lazily(r"cluster\.clusternodes\.clusternode[^.]*\.(?:altname[^.]*\.)?name"),
}
"""The settings that are looked up.  `name` in corosync.conf is only compared with the name of the host."""
ONLY_FAMILY = {"ipv4": 4, "ipv6": 6}  # by totem.ip_version


def check_node_names(setup: Setup) -> Traps:
    """Find the lines of /etc/hosts that give a loopback address to the name of a link."""
    store = setup.store
    file = "cluster.conf" if store.settings("cluster.conf") else "corosync.conf"
    settings = store.settings(file) or setup.corosync.file.values.values()
    links = [row for row in settings if RESOLVED[file].fullmatch(row.path)]
    names = {row.value.lower(): row for row in links if _parse_address(row.value) is None}
    if not names or len({row.value for row in links}) < 2:  # a single node needs no network
        return None
    version = next((row.value for row in settings if row.path == "totem.ip_version"), "")
    hosts = store.settings("hosts")
    entries: dict[tuple[int, str], list[Row]] = {}
    for row in (row for row in hosts if row.path.lower() in names and _parse_address(row.value)):
        entries.setdefault((row.source, row.path.lower()), []).append(row)
    traps = [trap for (_, name), rows in entries.items() if (trap := _judge_name(rows, names[name], version))]
    if not traps:
        setup.require_of_all_nodes("/etc/hosts", {row.node for row in hosts})
    return traps


def _parse_address(text: str) -> IPv4Address | IPv6Address | None:
    try:
        return ip_address(text)
    except ValueError:
        return None


def _judge_name(entries: Sequence[Row], link: Row, ip_version: str) -> Trap | None:
    """It is a remark if the name has a usable address too: the resolver and the release then decide which is taken."""
    family = ONLY_FAMILY.get(ip_version)
    usable = [row for row in entries if family in (None, ip_address(row.value).version)]
    loopback = next((row for row in usable if ip_address(row.value).is_loopback), None)
    if loopback is None:
        return None
    first = {ip_address(row.value).version: row for row in reversed(usable)}
    other = next((row.value for row in first.values() if not ip_address(row.value).is_loopback), None)
    where = f" on {loopback.node}" if loopback.node else ""
    also = f" beside {other}" if other else ""
    return Trap(
        f"/etc/hosts{where} gives {link.value} the address {loopback.value}{also}, and {link.file} uses that name.",
        (*locate_row(loopback), *locate_row(link)),
        values={"name": link.value} | ({"node": loopback.node} if loopback.node else {}),
        is_remark=other is not None,
    )
