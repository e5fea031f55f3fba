"""The power switch got a new password and the cluster kept the old one; when a node dies, it is not fenced and nothing moves."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("proxy", ["prx-lon-1", "prx-lon-2"], timezone="Europe/London", site_seed=1006)
TRUTH = Truth(
    question="prx-lon-1 died of a hardware fault, and prx-lon-2 never took over the proxy. Why not?",
    cause="The power switch refuses the login of fence-pdu, since its password was changed there and not in the cluster. So"
    " prx-lon-1 cannot be fenced, stays unclean, and its resources are not recovered. The bundle shows the failed login, not the change on the switch.",
    fix="Set the new password in fence-pdu and clean it up; or, if prx-lon-1 is surely off, confirm its fencing by hand.",
    cause_texts=["Unable to connect/login", "password", "refused the login", "credentials"],
    fix_texts=["password", "stonith confirm", "--confirm"],
    deciding_lines=["Unable to connect/login"],
    false_texts=["prx-lon-1 was fenced", "no quorum", "no fence device is configured"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    first.run("pcs stonith update fence-pdu password=lab-2025")
    cluster.power_switch.set_password("lab-2025")
    for node in cluster.nodes:
        node.write("/etc/squid/conf.d/site.conf", "shutdown_lifetime 2 seconds\ncache_mem 8 MB\naccess_log none\n")
    cluster.configure(
        services.address("ProxyIP", 66),
        services.unit("Squid", "squid"),
        "group ProxyGroup ProxyIP Squid",
        "location ProxyHome ProxyGroup 50: prx-lon-1",
    )
    cluster.watch("Squid", 66, 3128)
    sleep(15)
    cluster.power_switch.set_password("lab-2026")
    sleep(40)
    first.boot_s = None
    first.cut_power()
    sleep(70)
    cluster.collect("pcs", second)
