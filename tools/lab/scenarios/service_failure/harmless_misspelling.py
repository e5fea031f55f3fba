"""An address that has always run with a misspelt parameter is deleted manually. The misspelling is not the cause."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("forum", ["bb1", "bb2"], suite="bookworm")
TRUTH = Truth(
    question="Why was the forum restarted?",
    cause="`ip addr del` on bb1 removed the address of forum-ip, so its monitor failed and the cluster restarted the"
    " group. The misspelt parameter cidr_netmsk is harmless, because the agent finds the same netmask by itself.",
    fix="Change cluster addresses only through the cluster, and clean up forum-ip.",
    cause_texts=["ip addr del"],
    fix_texts=["cleanup"],
    deciding_lines=["ip addr del 10.20.0.50/24"],
    false_texts=["was fenced", "because of the misspel", "cidr_netmsk instead of"],
)


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    first.sudo("pcs resource create forum-ip ocf:heartbeat:IPaddr2 ip=10.20.0.50 cidr_netmsk=24 --disabled --force")
    cluster.configure(
        services.nginx("forum-web"),
        "group forum forum-ip forum-web",
        "location forum-home forum 50: bb1",
    )
    first.sudo("pcs resource enable forum-ip")
    cluster.watch("forum-web", 50, 80)
    sleep(40)
    first.sudo("ip addr del 10.20.0.50/24 dev eth0")
    sleep(15)
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar")
