"""Draw lists of commands for iptables, nft and firewalld, of which about half bear on a given connection."""

import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from random import Random
from typing import NamedTuple

ADDRESSES = {4: ("192.0.2.11", "192.0.2.12", "192.0.2.130"), 6: ("2001:db8::11", "2001:db8::12", "2001:db8::130")}
"""Of the host and of its two peers."""
NETWORKS = {
    4: ("192.0.2.0/24", "192.0.2.0/25", "192.0.2.128/25", "198.51.100.7", "203.0.113.0/24", "0.0.0.0/0"),
    6: ("2001:db8::/64", "2001:db8::100/120", "2001:db8:7::/48", "2001:db8:7::7"),
}
RANGES = {
    4: ("192.0.2.1-192.0.2.99", "192.0.2.12-192.0.2.129", "192.0.2.131-192.0.2.200"),
    6: ("2001:db8::1-2001:db8::99",),
}
RARE = 0.04  # the share of rules with a condition that pcmklog does not read, and of edits by a rule's number
RARE_IPTABLES = (
    "-m conntrack --ctstate ESTABLISHED,RELATED", "-m state --state NEW", "-m mark --mark 7",
    "-m length --length 0:900", "-m limit --limit 900/s", "-m addrtype --dst-type LOCAL",
    "-m pkttype --pkt-type multicast",
)  # fmt: skip
RARE_NFT = (
    "ct state established,related", "ct state new", "meta mark 7", "meta length < 900", "limit rate 900/second",
    "fib daddr type local", "udp dport > 1024", "tcp flags syn", "ip saddr . udp dport { 192.0.2.12 . 5405 }",
)  # fmt: skip
SERVICES = (
    "high-availability",
    "cockpit",
    "ssh",
    "http",
    "dns",
    "nfs",
    "mosh",
    "mdns",
    "sip",
    "freeipa-4",
    "vnc-server",
)


class Connection(NamedTuple):
    """The TCP connection of a host to a peer, or datagrams between it and its peers.

    Unless it `is_answered`, as with knet, they only come in, and from another port, as with udpu.
    """

    protocol: str
    port: int
    own: str
    peers: Sequence[str]
    is_answered: bool = True

    @property
    def family(self) -> int:
        return 6 if ":" in self.own else 4


def draw_connection(random: Random, tool: str) -> Connection:
    """Return what is to pass; a zone of firewalld does not filter what a client sends."""
    own, *peers = ADDRESSES[6 if random.random() < 0.15 else 4]
    if tool != "firewalld" and random.random() < 0.25:
        return Connection("tcp", random.choice([5403, 3121]), own, peers[:1])
    return Connection(
        "udp", random.choice([5405, 5405, 5406, 5415]), own, peers, tool != "firewalld" or _happens(random, 0.15)
    )


def _happens(random: Random, share: float) -> bool:
    return random.random() < share


def _draw_ports(random: Random, port: int, sign: str) -> str:
    forms = [
        port,
        port,
        port,
        22,
        161,
        port + 1,
        f"{port - 1}-{port + 7}",
        f"{port + 1}-{port + 90}",
        "1-1023",
        "1024-65535",
    ]
    return str(random.choice(forms)).replace("-", sign)


def _draw_address(random: Random, family: int) -> str:
    return random.choice([*ADDRESSES[family], *NETWORKS[family]])


def _draw_iptables_rule(random: Random, connection: Connection, family: int, chain: str, targets: Sequence[str]) -> str:
    def negate() -> str:
        return "! " * _happens(random, 0.1)

    words, port = [], connection.port
    if _happens(random, 0.7):
        protocol = random.choice([connection.protocol] * 4 + ["tcp", "udp", "17", "icmp" if family == 4 else "icmpv6"])
        has_ports = "icmp" not in protocol and _happens(random, 0.75)
        words.append(f"{'' if has_ports else negate()}{random.choice(['-p', '-p', '--protocol'])} {protocol}")
        option = random.choice(["dport"] * 3 + ["sport"])
        ports = [_draw_ports(random, port, ":") for _ in range(2)]
        forms = [f"{negate()}--{option} {one}" for one in (*ports, *ports, "1024:", ":1023")]
        words += [random.choice([*forms, f"-m multiport {negate()}--{option}s {','.join(ports)}"])] if has_ports else []
    for short, name in (("-s", "src"), ("-d", "dst")):
        if _happens(random, 0.25):
            spans = f"-m iprange {negate()}--{name}-range {random.choice(RANGES[family])}"
            listed = f"{short} {_draw_address(random, family)},{_draw_address(random, family)}"
            words.append(random.choice([*[f"{negate()}{short} {_draw_address(random, family)}"] * 4, spans, listed]))
    if _happens(random, 0.15):
        option = "-o" if chain in ("OUTPUT", "POSTROUTING") else "-i"
        words.append(f"{negate()}{option} {random.choice(['eth0', 'eth+', 'lo', 'eth1'])}")
    words += [random.choice(RARE_IPTABLES)] if _happens(random, RARE) else []
    words += [f"-m comment --comment {random.choice(['DROP', 'ACCEPT', shlex.quote('port 5405 of n2')])}"] * _happens(
        random, 0.1
    )
    verdicts = ["-j DROP"] * 4 + ["-j ACCEPT"] * 4 + ["-j REJECT", "-j RETURN", "-j LOG --log-prefix 'DROP: '"]
    return " ".join([*words, random.choice([*verdicts, *targets])])


def draw_iptables(random: Random, connection: Connection) -> Iterator[str]:
    """Yield commands of iptables and ip6tables."""
    family, added = connection.family, list[str]()
    own = {4: "iptables", 6: "ip6tables"}[family]
    chains = ["INPUT"] * 6 + ["OUTPUT"] * 2 + ["FORWARD"]
    targets = []
    if _happens(random, 0.3):
        yield f"{own} -N SITE"
        chains, targets = chains + ["SITE"] * 6, ["-j SITE"] * 5 + ["-g SITE"]
    for _ in range(random.randint(1, 7)):
        chain, chance = random.choice(chains), random.random()
        if chance < RARE:
            yield random.choice(
                [f"{own} -D {chain} 1", f"{own} -R {chain} 1 -j DROP", f"{own} -F", f"{own} -F {chain}"]
            )
        elif chance < 0.12:
            yield f"{own} -P {chain} {random.choice(['DROP', 'DROP', 'ACCEPT'])}"
        elif chance < 0.22 and added:
            yield random.choice(added)
        else:
            is_other = _happens(random, 0.1)
            program = {4: "ip6tables", 6: "iptables"}[family] if is_other else own
            table, chain = random.choice(
                [("", chain)] * 12 + [("-t raw ", "PREROUTING"), ("-t mangle ", "POSTROUTING")]
            )
            rule = _draw_iptables_rule(random, connection, 10 - family if is_other else family, chain, targets)
            place = random.choice(
                [f"-A {chain}"] * 8 + [f"-I {chain}"] * 3 + [f"--append {chain}", f"-I {chain} 1", f"-I {chain} 2"]
            )
            yield f"{program} {table}{place} {rule}"
            added.append(f"{program} {table}-D {chain} {rule}")


def _draw_nft_rule(random: Random, connection: Connection, chain: str, targets: Sequence[str]) -> str:
    def negate() -> str:
        return "!= " * _happens(random, 0.1)

    family = 10 - connection.family if _happens(random, 0.1) else connection.family
    words, header = [], {4: "ip", 6: "ip6"}[family]
    if _happens(random, 0.15):
        key = random.choice(["oif", "oifname"] if chain == "output" else ["iif", "iifname"])
        words.append(f"{key} {negate()}{random.choice(['eth0', 'lo', chr(34) + 'eth0' + chr(34)])}")
    for key in ("saddr", "daddr"):
        if _happens(random, 0.25):
            several = f"{{ {ADDRESSES[family][1]}, {NETWORKS[family][3]} }}"
            value = random.choice(
                [*(_draw_address(random, family) for _ in range(4)), random.choice(RANGES[family]), several]
            )
            words.append(f"{header} {key} {negate()}{value}")
    words += [random.choice(RARE_NFT)] if _happens(random, RARE) else []
    if _happens(random, 0.7):
        protocol, key = (
            random.choice([connection.protocol] * 3 + ["tcp", "udp"]),
            random.choice(["dport"] * 3 + ["sport"]),
        )
        ports = random.choice(
            [_draw_ports(random, connection.port, "-") for _ in range(3)]
            + [f"{{ 53, {_draw_ports(random, connection.port, '-')} }}"]
        )
        forms = [
            f"meta l4proto {negate()}{protocol}",
            f"ip protocol {protocol}",
            f"meta l4proto {{ tcp, udp }} th {key} {ports}",
        ]
        forms += [f"meta nfproto ipv{family}", "icmp type echo-request"]
        words.append(random.choice([*[f"{protocol} {key} {negate()}{ports}"] * 9, *forms]))
    words += random.choice([[]] * 6 + [["counter"], ['log prefix "accept: "']])
    verdicts = (
        ["drop"] * 4
        + ["accept"] * 4
        + ["reject", "reject with icmp type host-prohibited", "return", 'log prefix "drop"']
    )
    return " ".join(
        [*words, random.choice([*verdicts, *targets]), *['comment "no drop of 5405"'] * _happens(random, 0.1)]
    )


def draw_nft(random: Random, connection: Connection) -> Iterator[str]:
    """Yield commands of nft; the table `inet filter` is there from the start."""
    chains = [("inet filter", name) for name in ["input"] * 6 + ["output"] * 2 + ["forward"]]
    targets = []
    if _happens(random, 0.4):
        table, hook = (
            f"{random.choice(['inet', 'ip', 'ip6'])} site",
            random.choice(["input", "input", "output", "prerouting", "forward"]),
        )
        policy = random.choice(["", "", "policy accept; ", "policy drop; "])
        yield f"nft 'add table {table}; add chain {table} guard {{ type filter hook {hook} priority -5; {policy}}}'"
        chains += [(table, "guard")] * 8
    if _happens(random, 0.25):
        yield "nft add chain inet filter checks"
        chains, targets = chains + [("inet filter", "checks")] * 6, ["jump checks"] * 5 + ["goto checks"]
    for _ in range(random.randint(1, 7)):
        (table, chain), chance = random.choice(chains), random.random()
        if chance < RARE:
            yield random.choice(
                [f"nft delete rule {table} {chain} handle {random.randint(2, 6)}", f"nft flush chain {table} {chain}"]
            )
        elif chance < 0.08:
            yield f"nft 'chain {table} {chain} {{ policy {random.choice(['drop', 'drop', 'accept'])}; }}'"
        elif chance < 0.11:
            yield random.choice([f"nft delete table {table}", "nft flush ruleset"])
        else:
            verb = random.choice(["add"] * 3 + ["insert"])
            text = f"{verb} rule {table} {chain} {_draw_nft_rule(random, connection, chain, targets)}"
            yield f"nft {shlex.quote(text) if chr(34) in text or _happens(random, 0.3) else text}"


def draw_firewalld(random: Random, connection: Connection) -> Iterator[str]:
    """Yield commands of firewalld; the first opens the port, which the default zone does not."""
    port, family = connection.port, connection.family
    openings = [
        f"port={port}/udp",
        f"port={port - 1}-{port + 7}/udp",
        *["service=high-availability"] * 2 * (port != 5415),
    ]
    added = [random.choice(openings), "service=ssh"]
    yield f"firewall-cmd --add-{added[0]}"
    for _ in range(random.randint(1, 5)):
        zone = random.choice([""] * 20 + ["--zone=public "] * 4 + ["--zone=dmz "] + ["--permanent "] * 2)
        if _happens(random, 0.45):
            yield f"firewall-cmd {zone}--remove-{random.choice([*added, added[0], f'port={port}/udp'])}"
            continue
        source = f" source {'not ' * _happens(random, 0.2)}address={_draw_address(random, family)}" * _happens(
            random, 0.7
        )
        element = random.choice(
            [
                f"service name={random.choice(SERVICES[:3])}",
                f"port port={_draw_ports(random, port, '-')} protocol=udp",
                "protocol value=udp",
            ]
        )
        priority = random.choice([""] * 4 + [" priority=-5", " priority=5"])
        rich = f"rule{priority} family=ipv{family}{source} {element} {random.choice(['accept', 'drop', 'reject'])}"
        ports = f"port={_draw_ports(random, port, '-')}/{random.choice(['udp', 'tcp'])}"
        added.append(
            random.choice(
                [
                    *(f"service={random.choice(SERVICES)}" for _ in range(3)),
                    ports,
                    random.choice(openings),
                    f"rich-rule={shlex.quote(rich)}",
                    f"rich-rule={shlex.quote(rich)}",
                ]
            )
        )
        yield f"firewall-cmd {zone}--add-{added[-1]}"


GENERATORS: Mapping[str, Callable[[Random, Connection], Iterator[str]]] = {
    "iptables": draw_iptables,
    "nft": draw_nft,
    "firewalld": draw_firewalld,
}
