"""The iptables rules of one node do not open the service's port. Only the output of `iptables -vnxL` shows the rules."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("basket", ["basket1", "basket2"])
TRUTH = Truth(
    question="Since basket1 was put in standby mode, no client reaches Redis, but all resources are started. Why?",
    cause="The firewall of basket2 drops what it does not list, and unlike that of basket1 it lacks TCP port 6379.",
    fix="Accept TCP port 6379 on basket2, and save the rule.",
    cause_texts=["port 6379"],
    fix_texts=["6379"],
    deciding_lines=["dpt:6379"],
    false_texts=["recorded no failure", "was fenced", "failed to start"],
)
RULES = """*filter
:INPUT DROP
:services -
-A INPUT -i lo -j ACCEPT
-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A INPUT -p icmp --icmp-type echo-request -j ACCEPT
-A INPUT -j services
-A services -p udp --dport 5405 -j ACCEPT
-A services -p tcp -m multiport --dports 22,2224 -m comment --comment "ssh and pcsd" -j ACCEPT
COMMIT
"""


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    for node in cluster.nodes:
        node.write("/root/rules.v4", RULES)
        node.run("iptables-restore /root/rules.v4")
    first.run("iptables -A services -p tcp --dport 6379 -j ACCEPT")
    cluster.configure(
        services.address("basket-ip", 50),
        services.redis(cluster, "basket-redis"),
        "group basket basket-ip basket-redis",
        "location basket-home basket 50: basket1",
    )
    cluster.watch("basket-redis", 50, 6379)
    first.sudo("pcs node standby basket1")
    cluster.wait_until_idle(then_s=30)
    for node in cluster.nodes:  # sos omits this command if the kernel has the firewall built in
        node.run("iptables -vnxL > /root/iptables_-vnxL")
    cluster.collect("tar", also=["/root/iptables_-vnxL"])
