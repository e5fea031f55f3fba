"""Squid's unit was masked on the passive node for a package upgrade and left so; at the next standby it cannot start there."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("webproxy", ["px-north", "px-south"], timezone="America/Denver")
TRUTH = Truth(
    question="We put px-north in standby to patch it, and the proxy did not come up on px-south. Why?",
    cause="squid.service was masked on px-south for its upgrade and never unmasked, so systemd refuses to start it."
    " Decoys: a restart of sshd and a changed failure-timeout of the address.",
    fix="Run `systemctl unmask squid` on px-south, and clean up the resource.",
    cause_texts=["is masked", "systemctl mask squid", "was masked"],
    fix_texts=["systemctl unmask squid", "unmask squid.service", "unmask"],
    deciding_lines=["systemctl mask squid", "squid.service is masked"],
    false_texts=["package is missing", "syntax error", "was fenced"],
)


def run(cluster: Cluster) -> None:
    north, south = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/squid/conf.d/site.conf", "shutdown_lifetime 1 second\ncache_mem 8 MB\npinger_enable off\n")
    cluster.configure(
        services.address("proxy-ip", 50),
        services.unit("proxy-squid", "squid"),
        "group proxy proxy-ip proxy-squid",
        "location proxy-home proxy 50: px-north",
    )
    cluster.watch("proxy-squid", 50, 3128)
    south.sudo("systemctl mask squid")
    south.sudo("apt-get install --only-upgrade --no-download -y squid")
    sleep(35)
    south.sudo("systemctl restart ssh")
    north.sudo("crm resource meta proxy-ip set failure-timeout 30min")
    sleep(10)
    north.sudo("crm node standby px-north")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("crmsh", north)
