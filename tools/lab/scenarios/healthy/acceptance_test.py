"""Healthy: an acceptance test on three nodes: the idle node is put in standby and fenced on request, rejoins, and the group is moved to it and cleared."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("crm", ["tky-app1", "tky-app2", "tky-app3"], timezone="Asia/Tokyo")
TRUTH = Truth(
    question="We ran our yearly acceptance test. Is the cluster in order?",
    kind="healthy",
    cause="Nothing failed. The operator had the idle tky-app3 fenced as a test; it rejoined, and took the group on request.",
    false_texts=["fencing failed", "failed to start", "crashed"],
)


def run(cluster: Cluster) -> None:
    app1, _, app3 = cluster.nodes
    cluster.configure(
        services.address("sales-ip", 65),
        services.apache(cluster, "sales-httpd"),
        "group sales sales-ip sales-httpd",
        "location sales-home sales 50: tky-app1",
    )
    cluster.watch("sales-httpd", 65, 80)
    app1.sudo("crm_verify -L")
    app1.sudo("corosync-cfgtool -s")
    app1.sudo("crm node standby tky-app3")
    cluster.wait_until_idle(then_s=5)
    app1.sudo("stonith_admin --reboot tky-app3")
    sleep(25)
    app3.wait_until_joined()
    app1.sudo("crm node online tky-app3")
    cluster.wait_until_idle(then_s=8)
    app1.sudo("crm resource move sales tky-app3")
    cluster.wait_until_idle(then_s=8)
    app1.sudo("crm resource clear sales")
    cluster.wait_until_idle(then_s=10)
    cluster.collect("crmsh", app1)
