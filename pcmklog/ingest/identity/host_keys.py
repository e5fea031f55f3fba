"""Tell which host names mean one node: `db2` and `db2.example.com` do, unless there is a `db2.example.net` too."""

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from itertools import combinations

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.store import Store, once

# What syslog-ng adds to the host of a line with `chain-hostnames`: `s_sys@db2/relay.example.com`.
CHAIN = compile_lazily(r"^[\w-]+@(?=[\w.-]+(?:/|$))|(?<=[\w.-])/[\w.:-]+$")
ADDRESS = compile_lazily(r"[\d.]+|[\da-fA-F:]*:[\da-fA-F:]*")


@dataclass(frozen=True)
class HostKeys:
    """The form in which host names are compared; `namesakes` are the nodes that differ only in their domain.

    >>> keys = HostKeys(find_namesakes([["db.fra.example.com", "db.ams.example.com", "web.example.com"]]))
    >>> [keys.shorten(name) for name in ("Web.example.net", "db.fra", "db")]
    ['web', 'db.fra.example.com', 'db']
    """

    namesakes: frozenset[str] = frozenset()

    @cached_property
    def shared(self) -> frozenset[str]:
        """The short names that several nodes have."""
        return frozenset(map(drop_domain, self.namesakes))

    def shorten(self, name: str) -> str:
        """Return a name in lower case, and without its domain unless that tells it from another node."""
        short = drop_domain(name)
        if short not in self.shared:
            return short
        fitting = [full for full in self.namesakes if is_same_host(full, CHAIN.sub("", name))]
        return fitting[0] if len(fitting) == 1 else short

    def spell(self, name: str) -> str:
        """Return a name as `shorten` does; one that loses its domain keeps its capitals."""
        short = self.shorten(name)
        return short if "." in short else name.partition(".")[0]

    def is_ambiguous(self, name: str) -> bool:
        """Return whether a name may be that of several nodes."""
        return self.shorten(name) in self.shared


@once
def get_host_keys(store: Store) -> HostKeys:
    """Return how the names of a bundle are compared, once its nodes are known."""
    return HostKeys(find_namesakes([{row.node for row in store.table("node_alias")}]))


def find_namesakes(lists: Iterable[Iterable[str]]) -> frozenset[str]:
    """Return the names that one of some lists of nodes has beside the same name in another domain."""
    found: set[str] = set()
    for names in lists:
        by_host: dict[str, set[str]] = {}
        for name in names:
            by_host.setdefault(drop_domain(name), set()).add(CHAIN.sub("", name).lower())
        pairs = (pair for alike in by_host.values() for pair in combinations(alike, 2))
        found.update(name for pair in pairs if not is_same_host(*pair) for name in pair)
    return frozenset(name for name in found if not any(other.startswith(f"{name}.") for other in found))


def is_same_host(first: str, second: str) -> bool:
    """Return whether two names are equal, but for the end of the domain that one of them leaves out."""
    shorter, longer = sorted((first.lower().rstrip("."), second.lower().rstrip(".")), key=len)
    return f"{longer}.".startswith(f"{shorter}.")


def drop_domain(name: str) -> str:
    """Return the first part of a host name in lower case; an address stays whole."""
    name = CHAIN.sub("", name).lower()
    return name if ADDRESS.fullmatch(name) else name.partition(".")[0]
