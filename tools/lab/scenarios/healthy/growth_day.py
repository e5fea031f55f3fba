"""Healthy: on three nodes memcached is appended to a running group, one node is in node maintenance for a check, and the group is banned from its node and cleared."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shop", ["osl1", "osl2", "osl3"], suite="bullseye", timezone="Europe/Oslo")
TRUTH = Truth(
    kind="healthy",
    question="Did anything go wrong in today's change window?",
    cause="Nothing failed. A resource was added, osl3 was in maintenance for a moment, and the group moved once, on request.",
    false_texts=["was fenced", "failed to start", "crashed"],
)


def run(cluster: Cluster) -> None:
    osl1, _, osl3 = cluster.nodes
    cluster.configure(
        services.address("shop-ip", 71),
        services.nginx("shop-web"),
        "group shop shop-ip shop-web",
        "location shop-home shop 50: osl1",
    )
    cluster.watch("shop-web", 71, 80)
    osl1.sudo("pcs resource create shop-cache systemd:memcached op monitor interval=30s --group shop")
    cluster.wait_until_idle(then_s=8)
    osl1.sudo("crm node maintenance osl3")
    osl3.sudo("nginx -t")
    osl3.sudo("systemctl restart rsyslog")
    sleep(10)
    osl1.sudo("crm node ready osl3")
    cluster.wait_until_idle(then_s=5)
    osl1.sudo("crm resource ban shop osl1")
    cluster.wait_until_idle(then_s=10)
    osl1.sudo("crm resource clear shop")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", osl1)
