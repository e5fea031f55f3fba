"""Maintenance mode on, nginx reloaded, the idle node's cluster stack restarted, maintenance off."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("www", ["fe1", "fe2"], token_ms=10_000)
TRUTH = Truth(
    question="Did our maintenance go cleanly?",
    cause=(
        "Yes. Maintenance mode was switched on, nginx reloaded on fe1, the cluster stack restarted on the idle fe2,"
        " and maintenance switched off. The service never stopped."
    ),
    kind="healthy",
    false_texts=["was fenced", "fe2 crashed", "www-nginx failed", "still in maintenance"],
)


def run(cluster: Cluster) -> None:
    fe1, fe2 = cluster.nodes
    cluster.configure(
        services.address("www-ip", 50),
        services.nginx("www-nginx"),
        "group www www-ip www-nginx",
        "location www-home www 50: fe1",
    )
    cluster.watch("www-nginx", 50, 80)
    fe1.sudo("crm configure property maintenance-mode=true")
    cluster.wait_until_idle(then_s=3)
    fe1.sudo("nginx -t")
    fe1.sudo("systemctl reload nginx")
    fe2.sudo("systemctl stop pacemaker corosync")
    sleep(4)
    fe2.sudo("systemctl start pacemaker")
    fe2.wait_until_joined()
    cluster.wait_until_idle(then_s=3)
    fe1.sudo("crm configure property maintenance-mode=false")
    cluster.wait_until_idle(then_s=12)
    cluster.collect("crmsh", fe1)
