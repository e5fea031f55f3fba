"""An operator stops and starts Squid with systemctl to rebuild its cache; the monitor notices, and migration-threshold=1 moves the group and bars the node."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("proxy", ["px-east", "px-west"], suite="bullseye", timezone="America/New_York")
TRUTH = Truth(
    question="The proxy was interrupted and now runs on px-west. Why did it fail over?",
    cause="The operator ran `systemctl stop squid` on px-east behind the cluster's back. The monitor found it stopped,"
    " and with migration-threshold=1 the group moved. His later `systemctl start squid` left a stray Squid on px-east.",
    fix="Stop the stray Squid on px-east and clean up the resource; use maintenance mode for such work.",
    cause_texts=["systemctl stop squid", "stopped by hand", "outside the cluster", "outside of the cluster"],
    fix_texts=["resource cleanup", "--cleanup", "maintenance"],
    deciding_lines=["systemctl stop squid"],
    false_texts=["crashed", "was fenced", "out of memory"],
)


def run(cluster: Cluster) -> None:
    east, _ = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/squid/conf.d/site.conf", "shutdown_lifetime 2 seconds\ncache_mem 8 MB\n")
    cluster.configure(
        services.address("proxy-ip", 31),
        services.unit("proxy-squid", "squid") + " meta migration-threshold=1",
        "group outbound proxy-ip proxy-squid",
        "location outbound-home outbound 50: px-east",
    )
    cluster.watch("proxy-squid", 31, 3128)
    sleep(30)
    east.sudo("du -sh /var/spool/squid")
    east.sudo("systemctl stop squid")
    sleep(8)
    east.sudo("find /var/spool/squid -mindepth 1 -delete")
    sleep(20)
    east.sudo("systemctl start squid")
    cluster.wait_until_idle(then_s=25)
    cluster.collect("tar")
