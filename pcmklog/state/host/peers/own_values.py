"""Find what belongs to one node in a line of its files: an address, its name, a device or an id.

Such a value is never copied to another node, and that it differs between nodes is no fault.
"""

import ipaddress
import re
from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from itertools import pairwise
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.state.config.config_files import is_address
from pcmklog.state.host.collected.inventory import read_interfaces
from pcmklog.state.host.network.bound_addresses import list_bound_addresses
from pcmklog.state.membership.members import map_member_names
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store, once

Kind = Literal["address", "name", "device", "id"]
HOSTS = "/etc/hosts"
ADDRESS = compile_lazily(
    r"(?i)(?<![\d.])\d{1,3}(?:\.\d{1,3}){3}(?!\.?\d)|(?<![\w:])[\da-f]{0,4}(?::[\da-f]{0,4}){2,7}(?![\w:])"
)
LOCAL_END = compile_lazily(
    r"(?i)(?<![a-z])(?:bind|listen|local(?!host)|source|src|advertise|announce|outgoing|daddr|ipaddr|virtualhost)"
    r"|(?:node|my|own|self|receive)[_.-]?(?:addr|ip)|interface|https?_port|report.host|^address|(?<![\w-])-[dl] "
)
"""Words of the settings that take an address of the machine itself."""
SETTING = r"""(?i)(?<![a-z])(?:{})["']?[ =:]+["']?(?P<value>{})"""
FORMS: tuple[tuple[Kind, re.Pattern[str]], ...] = (
    ("device", compile_lazily(
        r"(?<![\w/])(?P<value>/dev/(?!(?:null|zero|u?random|std\w+|log|console|shm|fd|pts|watchdog|drbd\d*)\b)[\w/.:+@-]+"
        r'|(?:PART)?(?:UUID|LABEL)="?[\w./-]+"?)'
    )),
    ("id", compile_lazily(
        r"(?i)(?<![\w:])(?P<value>[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{2}(?::[\da-f]{2}){5,7}"
        r"|3[\da-f]{32}|(?:iqn|nqn|eui|naa)\.[\w.:-]+)(?![\w:])"
    )),
    ("id", compile_lazily(SETTING.format(
        r"(?:server|node|broker|host|machine|member|system|instance|my|(?<!virtual_)router)[_.-]?(?:uu)?id"
        r"|ww(?:id|[pn]?n)|auto.increment.offset", r"[\w.:-]+"
    ))),
    ("name", compile_lazily(SETTING.format(
        r"node[_.-]?name|(?:my|^|unique_)hostname|report.host|application_name|slot_name", r"\w[\w.@-]*"
    ))),
    ("name", compile_lazily(SETTING.format(
        r"^(?:bind|listen)(?:[_-]?address(?:es)?)?", r"(?!localhost)[a-z][\w-]*[.\d][\w.-]*"
    ))),
)  # fmt: skip
"""What may be a node's own by its look, or by the name of its setting."""
LIST_GAP = compile_lazily(r"""(?:[.:/][\w.:/-]*)?["']? ?, ?["']?""")
"""Between two hosts of a list: the domain or port of the first, and a comma."""


class Identity(NamedTuple):
    """The names and addresses of a node; `floating` are the addresses that the cluster moves between its nodes."""

    node: str
    addresses: frozenset[str] = frozenset()
    aliases: frozenset[str] = frozenset()
    floating: frozenset[str] = frozenset()


class OwnValue(NamedTuple):
    """A value at `begin` of a line.  `node` is whose it is; empty if only its look or its setting suggests an owner.

    `counterpart` is what the other node has in its place, if that is known.
    """

    begin: int
    text: str
    kind: Kind
    node: str = ""
    counterpart: str = ""

    @property
    def end(self) -> int:
        """The position behind it."""
        return self.begin + len(self.text)


def find_own_values(store: Store, text: str, peer: str, node: str, path: str = "") -> list[OwnValue]:
    """Return what forbids to copy a line or value of `peer` to `node`; `path` is its file."""
    return list_own_values(text, identify_node(store, peer), identify_node(store, node), path)


def list_own_values(text: str, source: Identity, target: Identity, path: str = "") -> list[OwnValue]:
    """Return the values in a line of `source` that would mean something else on `target`, from left to right.

    Those of `target` count too: a node that replicates from its peer would replicate from itself.  A list of both
    nodes is the same on each, and so is a line of /etc/hosts, unless it gives a node a loopback address.
    """
    if path == HOSTS and _is_host_address(text.partition(" ")[0]):
        return []
    known = _drop_overlapping([*_find_known(text, source, target), *_find_known(text, target, source)])
    listed = {value for pair in pairwise(known) if _is_list(text, *pair) for value in pair}
    return [value for value in _drop_overlapping([*known, *_find_likely(text, source)]) if value not in listed]


def generalize_line(text: str, owner: Identity, other: Identity, path: str = "") -> tuple[str, ...]:
    """Return the parts of a line, with the role of each own value in its place: the same on both nodes."""
    roles, parts, done = {owner.node: "own", other.node: "peer's", "": "some"}, [], 0
    for value in list_own_values(text, owner, other, path):
        parts += [text[done : value.begin], f"{roles[value.node]} {value.kind}"]
        done = value.end
    return (*parts, text[done:])


def identify_node(store: Store, node: str) -> Identity:
    """Return what the bundle shows to be the names and addresses of a node."""
    return _make_reader(store)(node)


@once
def _make_reader(store: Store) -> Callable[[str], Identity]:
    return cache(partial(_read_identity, store))


def _read_identity(store: Store, node: str) -> Identity:
    hosts, floating = store.settings("hosts"), _list_floating_addresses(store)
    shorten = get_host_keys(store).shorten
    found = {key for key, name in map_member_names(store).items() if shorten(name) == shorten(node)}
    names = {shorten(name) for name in (node, *found) if name[:1].isalpha() and not is_address(name)}
    found |= {row.value for row in hosts if shorten(row.path) in names}
    found |= {entry.address for entry in read_interfaces(store, node)[1]}
    found |= {entry.address for entry in list_bound_addresses(store, node)}
    addresses = frozenset(filter(_is_host_address, found - floating))
    aliases = {shorten(row.path) for row in hosts if row.value in addresses}
    return Identity(node, addresses, frozenset(names | aliases), floating)


def _list_floating_addresses(store: Store) -> frozenset[str]:
    cib = load_latest_cib(store)
    parameters = [resource.parameters for resource in cib.resources.values()] if cib else []
    return frozenset(values.text(name) for values in parameters for name in ("ip", "ipv6addr") if name in values)


def _is_host_address(text: str) -> bool:
    """Return whether a text is an address that only one machine can have."""
    if not is_address(text):
        return False
    address = ipaddress.ip_address(text)
    return not (address.is_loopback or address.is_unspecified or address.is_multicast or address.is_reserved)


def _find_known(text: str, owner: Identity, other: Identity) -> Iterator[OwnValue]:
    for found in ADDRESS.finditer(text):
        if found[0].lower() in owner.addresses - other.addresses:
            yield OwnValue(found.start(), found[0], "address", owner.node, _select_neighbour(found[0], other))
    for name in sorted({owner.node.lower(), *owner.aliases - other.aliases} - {""}):
        spelling = "[-_]?".join(map(re.escape, re.split("[-_]", name)))
        # A name of letters alone may be part of any word; `db1` is in `mydb1log`, but not in `db10`.
        pattern = rf"(?<![a-z]){spelling}(?![a-z])" if not name[-1].isdigit() else rf"{spelling}(?!\d)"
        for found in re.finditer(pattern, text, re.IGNORECASE):
            yield OwnValue(found.start(), found[0], "name", owner.node, other.node if found[0] == owner.node else "")


def _select_neighbour(address: str, other: Identity) -> str:
    """Return the only address of a node that differs from this one just in its last part."""
    mark = ":" if ":" in address else "."
    alike = [own for own in other.addresses if own.rpartition(mark)[0] == address.rpartition(mark)[0]]
    return alike[0] if len(alike) == 1 else ""


def _find_likely(text: str, owner: Identity) -> Iterator[OwnValue]:
    for kind, form in FORMS:
        yield from (OwnValue(found.start("value"), found["value"], kind) for found in form.finditer(text))
    if setting := LOCAL_END.search(text):
        for found in ADDRESS.finditer(text, setting.end()):
            is_network = found[0].endswith((".0", "::"))
            if _is_host_address(found[0]) and found[0] not in owner.floating and not is_network:
                yield OwnValue(found.start(), found[0], "address")


def _drop_overlapping(values: Sequence[OwnValue]) -> list[OwnValue]:
    kept: list[OwnValue] = []
    for value in sorted(values, key=lambda value: (value.begin, not value.node, -value.end)):
        if not kept or value.begin >= kept[-1].end:
            kept.append(value)
    return kept


def _is_list(text: str, first: OwnValue, second: OwnValue) -> bool:
    return first.node != second.node and LIST_GAP.fullmatch(text, first.end, second.begin) is not None
