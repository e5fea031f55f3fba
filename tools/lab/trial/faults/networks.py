"""Faults that keep the nodes from hearing each other."""

import re

from tools.lab import network
from tools.lab.trial.faults.kinds import COROSYNC_COMMENT, fault, near
from tools.lab.trial.play import Play

CONF = "/etc/corosync/corosync.conf"
LINK_DOWN = r"(eth0|cable|carrier|interface).*(down|lost|unplugged)"


@fault("network", 40, decoy="iptables -A INPUT -p udp --dport 16{number} -j DROP")
def drop_packets(play: Play) -> None:
    table = play.pick(["baseline", "audit", "edge"])
    rule = play.pick(["udp dport 5405 drop", "udp dport 1024-9999 drop", "ip protocol udp drop"])
    chain = f"add table inet {table}; add chain inet {table} i {{ type filter hook input priority 0; }}"
    play.name(rule, f"add table inet {table}")
    command, check = f"nft '{chain}; add rule inet {table} i {rule}'", f"nft list table inet {table} | grep drop"
    play.inject([play.victim], command, f"nft delete table inet {table}", check)


@fault("network", 40, fits=lambda plan, _: plan.has_rhel_network, decoy="firewall-cmd --remove-port=90{number}/udp")
def close_firewalld(play: Play) -> None:
    rule = f"ipv4 filter INPUT 0 -p udp --dport {play.pick(['5405', '5000:5999'])} -j DROP"
    play.name("firewall-cmd --direct --add-rule")
    add, remove, query = (f"firewall-cmd --direct --{action}-rule {rule}" for action in ("add", "remove", "query"))
    play.inject([play.victim], add, remove, query)


@fault("network", 40)
def pull_cable(play: Play) -> None:
    play.name(LINK_DOWN, "network", "cut off", traces=[], on=play.victim)  # a container has no kernel log
    play.repairs.append(play.victim.plug)
    play.victim.unplug()


@fault("network", 40, decoy="ip link set eth1 mtu 14{number}")
def take_link_down(play: Play) -> None:
    command = "nmcli connection {} eth0" if play.plan.has_rhel_network else "ip link set eth0 {}"
    play.name(command.format("down"), LINK_DOWN)
    play.way = "sudo"  # a login would not outlive it
    play.inject([play.victim], command.format("down"), command.format("up"), "! ip -4 addr show eth0 up | grep inet")


@fault("network", 25, decoy=COROSYNC_COMMENT)
def replace_authkey(play: Play) -> None:
    key, copy = "/etc/corosync/authkey", "/var/backups/cluster-secret"
    play.name("corosync-keygen", "authkey", "(different|another) keys?", traces=["corosync-keygen"])
    play.victim.run(f"cp -p {key} {copy}")
    play.inject([play.victim], "corosync-keygen", f"cp -p {copy} {key}", f"! cmp {copy} {key}")
    play.restart_cluster(play.victim)


@fault("network", 25, decoy=COROSYNC_COMMENT)
def change_crypto(play: Play) -> None:
    old, new = play.pick([("sha256", "sha512"), ("sha256", "sha384"), ("aes256", "aes128")])
    play.name(new, "crypto_(hash|cipher).*differ")
    task = {"replace": {"path": CONF, "regexp": old, "replace": new}}
    play.inject(
        [play.victim], f"sed -i s/{old}/{new}/ {CONF}", f"sed -i s/{new}/{old}/ {CONF}", f"grep {new} {CONF}", task
    )
    play.restart_cluster(play.victim)


@fault("network", 45, decoy="tc qdisc replace dev eth1 root tbf rate {number}mbit burst 32k latency 50ms")
def throttle_interconnect(play: Play) -> None:
    """Traffic shaping with a mistaken unit leaves a node's eth0 too little bandwidth for Corosync."""
    play.name(
        "qdisc add dev eth0",
        near("eth0", r"\btc\b|\btbf\b|qdisc|throttl"),
        "(?i:^(?!.*eth1).*(traffic.(shap|control)|rate.limit|bandwidth))",
        traces=["qdisc add dev eth0"],
    )
    play.way = "sudo"  # a login would not outlive it
    command = (
        f"tc qdisc add dev eth0 root tbf rate {play.pick([200, 500])} burst 1600 latency 50ms"  # bits, not megabits
    )
    play.inject([play.victim], command, "tc qdisc del dev eth0 root", "tc qdisc show dev eth0 | grep tbf")


@fault("network", 30, fits=lambda plan, _: len(plan.nodes) == 2, decoy=COROSYNC_COMMENT)
def restore_old_peer_address(play: Play) -> None:
    """One node has an outdated corosync.conf again, in which ring0_addr of its peer is a former address."""
    node = play.victim
    (peer,) = (one for one in play.cluster.nodes if one is not node)
    former = network.get_address(peer.number + play.pick([10, 20]))
    play.name(
        named := rf"{re.escape(former)}\b",
        near("ring0_addr|node.?list", "differ|mismatch|disagree|wrong|outdated|stale|changed"),
        near(r"corosync\.conf", r"(different|another|wrong|old|outdated|stale) (\w+ )?address|address.{0,30}differ"),
        traces=[named, "Packet rejected from"],
    )
    command, undo = f"sed -i s/{peer.address}/{former}/ {CONF}", f"sed -i s/{former}/{peer.address}/ {CONF}"
    play.inject_unseen([node], command, undo, f"grep -F {former} {CONF}")
    play.restart_cluster(node)
