"""Compare where the configuration files of a service let it listen on two nodes."""

from collections.abc import Collection, Sequence
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.actions.activities import Activity, read_effects
from pcmklog.state.host.network.bound_addresses import is_loopback
from pcmklog.state.host.peers.peer_files import FileLine, compare_peer_files, read_etc_files
from pcmklog.store import Store

SETTING = compile_lazily(
    r"(?i)(?:bind(?:[-_]address)?|listen(?:er|_addr(?:ess(?:es)?)?)?|(?:http_)?port|inet_interfaces|-[lp])[ =]+([^#]+)"
)
WORD = compile_lazily(r"[\w.:*\[\]]+")
ENDPOINT = compile_lazily(r"(?:(?P<host>\*|localhost|[\d.]+\.\d+|\[[\da-f:]+\])(?::|$))?(?P<port>\d+)?")
LOCAL = ("localhost", "loopback")


class OtherListener(NamedTuple):
    """The line of a file by which a service listens only on `loopback` or on another `port`, and the peer's line."""

    kind: Literal["loopback", "port"]
    path: str
    line: FileLine
    peer_line: FileLine


def find_other_listener(store: Store, node: str, peer: str, names: Collection[str]) -> OtherListener | None:
    """Return how a service with one of these names in the path of its files listens differently than on a peer."""
    paths = {
        one.path for one in compare_peer_files(store, node) if one.path.split("/")[2].removesuffix(".conf") in names
    }
    here, there = (read_etc_files(store, one, paths.__contains__) if paths else {} for one in (node, peer))
    return next(filter(None, (compare_listeners(path, here[path], there.get(path, ())) for path in here)), None)


def find_last_write(store: Store, node: str, path: str) -> Activity | None:
    """Return the last command that wrote a file on a node, or moved another one over it."""
    effects = (one for one in reversed(read_effects(store)) if one.node == node and path in (one.target, one.detail))
    return next((one.activity for one in effects if one.kind in ("written", "moved")), None)


def compare_listeners(path: str, here: Sequence[FileLine], there: Sequence[FileLine]) -> OtherListener | None:
    """Return the difference that shuts clients out; each node may well listen on an address of its own."""
    (hosts, ports), (peer_hosts, peer_ports) = _read_endpoints(here), _read_endpoints(there)
    outside = next((line for host, line in peer_hosts.items() if not _is_local(host)), None)
    if hosts and outside and all(map(_is_local, hosts)):
        return OtherListener("loopback", path, next(iter(hosts.values())), outside)
    new, missing = sorted(ports.keys() - peer_ports.keys()), sorted(peer_ports.keys() - ports.keys())
    return OtherListener("port", path, ports[new[0]], peer_ports[missing[0]]) if new and missing else None


def _read_endpoints(lines: Sequence[FileLine]) -> tuple[dict[str, FileLine], dict[str, FileLine]]:
    """Return the hosts and the ports that the lines of a file name."""
    hosts: dict[str, FileLine] = {}
    ports: dict[str, FileLine] = {}
    for line in lines:
        setting = SETTING.match(line.text)
        words = WORD.findall(setting[1].replace("loopback-only", "loopback")) if setting else []
        for word in words:
            found = ENDPOINT.fullmatch(word.removeprefix(":") if word.count(":") == 1 else word)
            host, port = (found["host"], found["port"]) if found else (word, None)
            if port and not host and len(words) == 1 and not line.text.lower().startswith(("port", "-p")):
                host = "*"
            hosts |= {host.strip("[]"): line} if host and host not in hosts else {}
            ports |= {port: line} if port else {}
    return hosts, ports


def _is_local(host: str) -> bool:
    return host in LOCAL or is_loopback(host)
