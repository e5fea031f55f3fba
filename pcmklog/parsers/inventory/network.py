"""Interfaces, addresses and listening sockets, from `ip`, `ss` and `netstat`, and as programs log them.

2: eth0@if4: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP
    inet 192.0.2.1/24 scope global eth0
2: eth0    inet 192.0.2.1/24 scope global eth0
tcp   LISTEN 0  128   0.0.0.0:22   0.0.0.0:*  users:(("sshd",pid=104,fd=3))
tcp   0   0 0.0.0.0:22   0.0.0.0:*   LISTEN   0   2301   104/sshd   off (0.00/0/0)
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line

Lines = Iterable[tuple[Line, str]]
LINK = compile_lazily(r"\d+: (?P<name>[^\s:@]+)(?:@\S+)?: <(?P<flags>[\w,-]*)>")
ALTERNATIVE_NAME = compile_lazily(r"\s+altname (\S+)")
ADDRESS = compile_lazily(
    r"(?:\d+: (?P<name>\S+))?\s+inet6? (?P<address>[\da-f.:]+)(?: peer [\da-f.:]+)?/(?P<prefix>\d{1,3})\b"
)
LOCAL = r"(?P<address>\S*):(?P<port>\d{1,5}) +\S*:\*"
SOCKETS = (
    compile_lazily(rf'(?:(?:tcp|udp) +)?(?:LISTEN|UNCONN) +\d+ +\d+ +{LOCAL}(?: +users:\(\("(?P<program>[^"]+)")?'),
    compile_lazily(rf"(?:tcp|udp)6? +\d+ +\d+ +{LOCAL}(?: +LISTEN)?(?: +\w+ +\d+)?(?: +\d+/(?P<program>[^\s:]+))?"),
)
ANNOUNCED = compile_lazily(
    r"""[Ll]istening (?:on|at):? (?:(?:IPv[46] )?address |\w+://)?["']?"""
    r"""(?:(?P<address>[\da-f:.*]+|localhost)??["']?,? ?(?i:(?:tcp |udp )?port):? """
    r"|(?P<host>\[[\da-f:]+\]|[\d.]{7,15}|\*|::|localhost)?:)(?P<port>\d{1,5})(?![\w:]|\.\d)"
)


class Interface(NamedTuple):
    """A network interface; it is up if it has a carrier."""

    name: str
    is_up: bool
    proof: Line
    other_names: tuple[str, ...] = ()


class Address(NamedTuple):
    """An IP address of an interface, with the length of its prefix."""

    address: str
    prefix: int
    interface: str
    proof: Line


class Listener(NamedTuple):
    """A port on which a program listens; `address` and `program` are empty if they are not known.

    `logged_at` is set if it is the program's own word.
    """

    port: int
    address: str
    program: str
    proof: Line
    logged_at: float | None = None


def parse_interfaces(lines: Lines) -> list[Interface]:
    """Return the interfaces in the output of `ip address` or `ip link`."""
    found: list[Interface] = []
    for proof, text in lines:
        if link := LINK.match(text):
            found.append(Interface(link["name"], "LOWER_UP" in link["flags"].split(","), proof))
        elif found and (other := ALTERNATIVE_NAME.match(text)):
            found[-1] = found[-1]._replace(other_names=(*found[-1].other_names, other[1]))
    return found


def parse_addresses(lines: Lines) -> Iterator[Address]:
    """Yield the addresses in the output of `ip address`, with or without `-o`."""
    interface = ""
    for proof, text in lines:
        if link := LINK.match(text):
            interface = link["name"]
        elif found := ADDRESS.match(text):
            yield Address(found["address"], int(found["prefix"]), found["name"] or interface, proof)


def parse_listeners(lines: Lines) -> Iterator[Listener]:
    """Yield the listening sockets in the output of `ss -n` or `netstat -n`."""
    for proof, text in lines:
        if found := SOCKETS[0].match(text) or SOCKETS[1].match(text):
            yield Listener(int(found["port"]), _clean_address(found["address"]), found["program"] or "", proof)


def parse_announcement(text: str) -> tuple[int, str] | None:
    """Return the port and the address on which a program says that it listens.

    >>> parse_announcement('listening on IPv4 address "127.0.0.1", port 5432')
    (5432, '127.0.0.1')
    """
    found = ANNOUNCED.search(text)
    return (int(found["port"]), _clean_address(found["address"] or found["host"] or "")) if found else None


def _clean_address(address: str) -> str:
    return address.partition("%")[0].strip("[]")
