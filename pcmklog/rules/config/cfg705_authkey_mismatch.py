"""Nodes discard each other's packets, or their keys or `secauth` differ.

## What it finds
Packets that could not be decrypted or had a wrong digest although all nodes have the same encryption; authkey files
in the bundle that differ; and Corosync 1.x or CMAN with `secauth` on some nodes only. With three or more nodes the
node with the different key is named. If only some nodes of a knet cluster have encryption, see CFG704.

A wrong digest alone does not show that the keys differ: another release of Corosync or other encryption gives the same
lines. The report then names the candidates that the bundle does not rule out.

## Why it matters
The nodes cannot form one cluster. Without quorum no resource starts; if both sides have quorum, they run the same
resources or fence each other.

## What to do
1. [changes] Compare the keys (with CMAN the file that `keyfile` in cluster.conf names):
   @hash-files files=/etc/corosync/authkey on=each
   Give the node that differs the key that the others run with:
   @copy-authkey
   @goal node-restarted restored=key when='If <node> got another key'
2. [changes] If the keys are equal, set `secauth`, `crypto_cipher` and `crypto_hash` to the same values on all nodes.
   Corosync reads them at its next start; see `pcmklog explain restart-all-nodes`.
3. [changes] In future, run `corosync-keygen` on one node only, and copy the new key to all others.
"""

from collections import Counter
from collections.abc import Iterator
from itertools import pairwise
from math import inf

from pcmklog.database.rows import sort_rows
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.config import config_files
from pcmklog.state.disruptions import STABLE_CLUSTER_S, find_disruptions
from pcmklog.state.membership.unreadable_packets import IS_NOT_OF_OTHER_VERSION
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing, times

DISCARDS = f"""
from event
where kind in ('knet.decrypt_failed', 'knet.digest_invalid', 'totem.digest_invalid')
  and coalesce(try_cast(fields->>'size' as integer), 99) > 40   -- without salt and hash a packet of knet has 26
  and {IS_NOT_OF_OTHER_VERSION}
"""
SECONDS = Query(
    f"select distinct floor(ts) as ts {DISCARDS} and ts is not null order by 1",
    requires="knet.decrypt_failed | knet.digest_invalid | totem.digest_invalid",
)
UNREAD = Query(
    requires="knet.decrypt_failed | knet.digest_invalid | totem.digest_invalid",
    sql=f"""
select node, min(ts) as began, max(ts) as until, list(id order by ts, id) as ids,
  -- knet logs a wrong digest, and then the sender of the same packet
  greatest(count(*) filter (kind = 'knet.decrypt_failed'), count(*) filter (kind <> 'knet.decrypt_failed')) as n,
  bool_or(kind = 'totem.digest_invalid') as old,
  list(distinct regexp_replace(fields->>'address', ':\\d+$', '')) filter (fields->>'address' is not null) as senders
{DISCARDS} and coalesce(ts, '-infinity'::double) >= ? and coalesce(ts, '-infinity'::double) < ?
group by node
order by began nulls first, node
""",
)
ADDRESSES = """
select unnest(addresses) as address, name from node
union all
select a.value, n.value from setting a join setting n on n.source = a.source
  and n.path = regexp_replace(a.path, '\\.ring\\d+_addr$', '.name')
where a.file = 'corosync.conf' and a.path like 'nodelist.node[%].ring%!_addr' escape '!'
"""
Secauth = dict[str, tuple[bool, tuple[Line, ...]]]
OFF = ("off", "no", "0")
CRYPTO = ("totem.crypto_cipher", "totem.crypto_hash", "totem.crypto_model")


@rule(
    "CFG705", "authkey-mismatch", "critical", reads=("corosync.started", "knet.decrypt_failed", "totem.digest_invalid")
)
def authkey_mismatch(store: Store) -> Iterator[Finding]:
    """Report that the nodes' keys or `secauth` settings differ, in one finding for each time that they did."""
    keys: dict[str, Row] = {}
    files = (row for row in store.sources if _is_corosync_key(row.path))
    for row in sort_rows((row for row in files if row.node is not None and row.digest), "node", "id"):
        keys.setdefault(row.node, row)
    series = find_disruptions(store).split_repeats([row.ts for row in store.rows(SECONDS)], float, STABLE_CLUSTER_S)
    for since, until in pairwise((-inf, *(seconds[0] for seconds in series[1:]), inf)):
        # The files are those of the end, and say nothing about a mismatch that was mended before.
        yield from _report(store, store.rows(UNREAD, since, until), keys if until == inf else {})


def _is_corosync_key(path: str) -> bool:
    """Return whether a file is named like Corosync's key, and is not the key of Pacemaker Remote or booth."""
    return f"/{path}".endswith("/authkey") and not path.endswith(("pacemaker/authkey", "booth/authkey"))


def _report(store: Store, unread: list[Row], keys: dict[str, Row]) -> Iterator[Finding]:
    unequal = len({row.digest for row in keys.values()}) > 1
    secauth = _secauth(store) if unread else {}
    if not unequal and not _mutual(store, unread, secauth):
        return
    odd = _odd_key(keys) if unequal else _odd_sender(store, unread)
    nodes = tuple(dict.fromkeys((*(row.node for row in unread if row.node), *(keys if unequal else ()))))
    lines = (
        *(line for _, own in secauth.values() for line in own),
        *(Line(row.id, 1) for row in keys.values() if unequal),
    )
    is_proven = unequal or bool(secauth)
    switches = {node: on for node, (on, _) in secauth.items()}
    yield Finding(
        odd,
        f"{_title(odd, nodes, switches)}{_since(unread)}." if is_proven else _describe_symptom(odd, unread),
        at=unread[0].began if unread else None,
        until=max((row.until for row in unread if row.until is not None), default=None),
        evidence=(*(event for row in unread for event in row.ids[:5]), *lines),
        nodes=nodes,
        variant="" if is_proven else "unreadable",
        extra={} if is_proven else dict.fromkeys(_list_equal(store, keys), "equal"),
    )


def _describe_symptom(odd: str | None, unread: list[Row]) -> str:
    receivers = listing(row.node for row in unread if row.node and row.node != odd) or odd or "A node"
    source = f" from {odd}" if odd and receivers != odd else ""
    return f"{receivers} could not authenticate packets{source} at {clock(unread[0].began)} and discarded them."


def _list_equal(store: Store, keys: dict[str, Row]) -> Iterator[str]:
    """Yield `key` and `encryption` if the bundle shows that all nodes, at least two, have the same."""
    nodes = {row.name for row in sort_rows(store.table("node"), "name")}
    files = [file for file in config_files.read_files(store, "corosync.conf") if file.node is not None]
    settings = {tuple(file.get(path, "").lower() for path in (*CRYPTO, "totem.transport")) for file in files}
    if len(nodes) > 1 and nodes <= keys.keys():
        yield "key"
    if len(nodes) > 1 and nodes <= {file.node for file in files} and len(settings) == 1:
        yield "encryption"


def _title(odd: str | None, nodes: tuple[str, ...], secauth: dict[str, bool]) -> str:
    if secauth:
        on, off = ([node for node, value in secauth.items() if value == wanted] for wanted in (True, False))
        return f"secauth is on for {listing(on)} and off for {listing(off)}"
    if odd and len(nodes) > 2:
        return f"The authkey of {odd} differs from that of {listing(node for node in nodes if node != odd)}"
    return f"{listing(nodes)} have different authkeys"


def _since(unread: list[Row]) -> str:
    if not unread:
        return ""
    return f". Packets have been discarded {times(sum(row.n for row in unread))} since {clock(unread[0].began)}"


def _odd_key(keys: dict[str, Row]) -> str | None:
    """The one node whose key file is not that of all others."""
    count = Counter(row.digest for row in keys.values())
    alone = [node for node, row in keys.items() if count[row.digest] == 1]
    return alone[0] if len(alone) == 1 and len(keys) > 2 else None


def _odd_sender(store: Store, unread: list[Row]) -> str | None:
    """The one node that is an end of every pair that cannot read each other, where there are several pairs."""
    names = {row.address: row.name for row in store.rows(ADDRESSES)}
    pairs = {frozenset((row.node, names.get(sender, sender))) for row in unread for sender in row.senders or ()}
    shared = frozenset.intersection(*pairs) if len(pairs) > 1 else frozenset()
    return next(iter(shared)) if len(shared) == 1 else None


def _secauth(store: Store) -> Secauth:
    """Whether each node authenticates its packets, where that differs; without a setting it does."""
    found = {
        file.node: (
            file.get("totem.secauth", "on").lower() not in OFF,
            tuple(file.locate("totem.secauth")),
        )
        for file in config_files.read_files(store, "corosync.conf")
        if file.node is not None
    }
    for node in (
        row.name for row in sort_rows(store.table("node"), "name") if row.stack == "cman"
    ):  # it reads cluster.conf only
        rows = store.settings("cluster.conf", "%totem%secauth", node)[:1]
        found[node] = all(row.value.lower() not in OFF for row in rows), tuple(Line(r.source, r.line) for r in rows)
    return found if len({on for on, _ in found.values()}) > 1 else {}


def _mutual(store: Store, unread: list[Row], secauth: Secauth) -> bool:
    """Both sides suffer, with one format of packets and one setting of the encryption."""
    logged = [row for row in sort_rows(store.table("node"), "name") if row.has_logs]
    stacks = {(row.stack or "").removesuffix("-v0").removesuffix("-v1") for row in logged if row.stack}
    if not unread or (len(stacks) > 1 and stacks != {"cman", "plugin"}):  # these two are both Corosync 1.x
        return False
    if any(row.old for row in unread):
        return True  # without `secauth` Corosync 1.x says nothing of what it cannot read
    files = [file for file in config_files.read_files(store, "corosync.conf") if file.node is not None]
    settings = {tuple(file.get(path, "none").lower() for path in CRYPTO) for file in files}
    return len(settings) < 2 and not secauth and (len(unread) > 1 or len(logged) < 2)
