"""The addresses to which each run of Corosync was bound.

    [TOTEM ] Configured link number 0: local addr: 192.0.2.1, port=5405     knet
    [TOTEM ] The network interface [192.0.2.1] is now up.                   udp and udpu
    [TOTEM ] adding new UDPU member {192.0.2.2}                             udpu, for each node

The addresses of the peers are not logged with knet or multicast, except at level debug.
"""

import ipaddress
from bisect import bisect_right
from typing import NamedTuple

from pcmklog.database.rows import group_rows
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.model import Line
from pcmklog.state.config.config_files import NodeEntry, list_nodes, read_files
from pcmklog.store import Query, Row, Store, once

BIND_BEFORE_START_S = 0.5  # by which the line about an address can be dated before the start of its Corosync
LINES = Query(
    requires="totem.link_configured | totem.interface_up",
    sql="""
select e.node, e.ts, e.kind, e.fields->>'address' as address, try_cast(e.fields->>'link' as integer) as link,
  try_cast(e.fields->>'port' as integer) as port, w.source, w.line
from event e join witness w on w.event = e.id and w.rank = 1
where e.kind in ('totem.link_configured', 'totem.interface_up', 'totem.member_added')
  and e.ts is not null and address is not null
order by e.ts, e.id
""",
)


class BoundAddress(NamedTuple):
    """An address of Corosync on a node; only knet logs `link` and `port`, and only udpu the `peers` of the run.

    `run_began` tells the runs apart; it is None for one that began before the logs.
    """

    ts: float
    node: str
    address: str
    link: int | None
    port: int | None
    run_began: float | None
    proof: Line
    peers: tuple[tuple[str, Line], ...] = ()

    @property
    def is_loopback(self) -> bool:
        """Whether no other node can reach it."""
        return is_loopback(self.address)


def is_loopback(address: str) -> bool:
    """Return whether a text is a loopback address."""
    try:
        return ipaddress.ip_address(address).is_loopback
    except ValueError:
        return False


def list_bound_addresses(store: Store, node: str) -> list[BoundAddress]:
    """Return the addresses of a node in order of time, each once for each run of Corosync."""
    runs = (run for run in store.table("life") if (run.node, run.role) == (node, "messaging"))
    begins = sorted(run.began for run in runs if run.began is not None)
    by_run: dict[float | None, list[Row]] = {}
    for row in _group_lines(store).get(node, ()):
        place = bisect_right(begins, row.ts + BIND_BEFORE_START_S)
        by_run.setdefault(begins[place - 1] if place else None, []).append(row)
    return [bound for began, rows in by_run.items() for bound in _list_of_run(node, began, rows)]


@once
def _group_lines(store: Store) -> dict[str, list[Row]]:
    return dict(group_rows(store.rows(LINES), "node"))


def find_own_entry(store: Store, node: str) -> NodeEntry | None:
    """Return the entry of a node's own corosync.conf that has the address which its Corosync took last."""
    entries = [one for file in read_files(store, "corosync.conf") if file.node == node for one in list_nodes(file)]
    taken = list_bound_addresses(store, node)[-1:] if entries else []
    return next((entry for entry in entries for one in taken if one.address in entry.addresses), None)


@once
def list_own_names(store: Store) -> set[str]:
    """Return what the nodes with logs are called in their own corosync.conf or cluster.conf."""
    hosts = [row.name for row in store.table("node") if row.has_logs]
    return {entry.name for host in hosts if (entry := find_own_entry(store, host))} | _find_misnamed(store, hosts)


def _find_misnamed(store: Store, hosts: list[str]) -> set[str]:
    """Return the only entry of cluster.conf that fits no host and never joined, if only its own host has no entry."""
    shorten = get_host_keys(store).shorten
    short = {*map(shorten, hosts)}
    for file in read_files(store, "cluster.conf"):
        names = {shorten(entry.name): entry.name for entry in list_nodes(file) if entry.name}
        spare = {names[name] for name in names.keys() - short}
        if len(spare) == 1 and short - names.keys() == {shorten(file.node or "")}:
            views = (row.value for row in store.table("state") if row.aspect == "members")
            return spare - {name for view in views for name in view.split(", ")}
    return set()


def _list_of_run(node: str, began: float | None, rows: list[Row]) -> list[BoundAddress]:
    own = group_rows((row for row in rows if row.kind != "totem.member_added"), "address")
    others = group_rows((row for row in rows if row.address not in own), "address")
    peers = tuple((address, Line(first.source, first.line)) for address, (first, *_) in others.items())
    return [
        BoundAddress(row.ts, node, row.address, row.link, row.port, began, Line(row.source, row.line), peers)
        for row, *_ in own.values()
    ]
