"""Faults that keep the nodes from hearing each other."""

from tools.lab.trial.faults.kinds import COROSYNC_COMMENT, fault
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
