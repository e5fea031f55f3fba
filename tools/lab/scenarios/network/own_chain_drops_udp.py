"""A new iptables chain drops all UDP packets, so its node is fenced. Decoys: rules of firewalld and nft on other nodes."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("tickets", ["tix1", "tix2", "tix3"])
TRUTH = Truth(
    question="We tightened the firewalls, and tix1 was fenced. Which command was wrong?",
    cause="`iptables -A INPUT -j site` on tix1 activated a chain that drops all UDP packets, including those of Corosync."
    " The rules on tix2 and tix3 were harmless.",
    fix="Accept UDP port 5405 in that chain before it drops the other UDP packets.",
    cause_texts=["iptables -A INPUT -j site", "iptables -A site -p udp -j DROP"],
    fix_texts=["firewall", "5405"],
    deciding_lines=["iptables -A INPUT -j site"],
    false_texts=["because `firewall-cmd", "because `nft", "recorded no failure"],
)
CHAIN = (
    "-F",
    "-N site",
    "-A site -p icmp --icmp-type echo-request -j ACCEPT",
    "-A site -p tcp -m state --state NEW --dport 22 -j ACCEPT",
    "-A site -p udp -j DROP",
)


def run(cluster: Cluster) -> None:
    first, second, third = cluster.nodes
    second.run("firewall-offline-cmd --add-service=high-availability; systemctl start firewalld")
    second.run("firewall-cmd --add-service=http")
    cluster.configure(
        services.address("tix-ip", 50),
        services.nginx("tix-web"),
        "group tix tix-ip tix-web",
        "location tix-home tix 50: tix1",
    )
    cluster.watch("tix-web", 50, 80)
    second.sudo("firewall-cmd --add-rich-rule='rule family=ipv4 source address=192.0.2.0/24 service name=ssh drop'")
    second.sudo("firewall-cmd --remove-service=dhcpv6-client")
    third.sudo("nft add table inet site")
    third.sudo("nft 'add chain inet site input { type filter hook input priority 0; }'")
    third.sudo("nft add rule inet site input ct state invalid drop")
    third.sudo("nft 'add rule inet site input ct state vmap { related : accept, invalid : drop }'")
    for arguments in CHAIN:
        first.sudo(f"iptables {arguments}")
    sleep(20)
    first.sudo("iptables -A INPUT -j site")
    cluster.wait_until_down("tix-web")
    cluster.wait_until_up("tix-web")
    first.wait_until_joined()
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar", second)
