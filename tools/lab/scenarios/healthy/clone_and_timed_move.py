"""Healthy: a cloned HAProxy is reloaded node by node, a change is tried in a shadow CIB and committed, and the address is moved with a lifetime that runs out."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("api", ["lb-01", "lb-02", "lb-03"], timezone="Asia/Tokyo")
TRUTH = Truth(
    question="We did some routine work on the load balancers. Did anything go wrong?",
    kind="healthy",
    cause="Nothing failed. HAProxy was reloaded on each node, a failure-timeout was simulated in a shadow CIB and"
    " committed, and the address was moved on request to lb-02 with a lifetime, and the constraint cleared.",
    false_texts=["was fenced", "failed to start", "lost quorum"],
)


def run(cluster: Cluster) -> None:
    lb1, lb2, _ = cluster.nodes
    cluster.configure(
        services.address("api-vip", 62),
        services.haproxy(cluster, "api-haproxy"),
        "clone api-haproxy-clone api-haproxy meta interleave=true",
        "colocation vip-with-haproxy inf: api-vip api-haproxy-clone",
        "order haproxy-before-vip Optional: api-haproxy-clone api-vip",
        "location vip-home api-vip 50: lb-01",
    )
    cluster.watch("api-vip", 62, 80)
    for node in cluster.nodes:
        node.sudo("sed -i 's/timeout client .*/timeout client 60000/' /etc/haproxy/haproxy.cfg")
        node.sudo("haproxy -c -f /etc/haproxy/haproxy.cfg")
        node.sudo("systemctl reload haproxy")
        sleep(6)
    lb1.sudo("crm_shadow --batch --create tuning")
    lb1.sudo("env CIB_shadow=tuning crm_resource -r api-vip --meta -p failure-timeout -v 10min")
    lb1.sudo("env CIB_shadow=tuning crm_simulate -LS")
    lb1.sudo("crm_shadow --commit tuning --force")
    cluster.wait_until_idle(then_s=10)
    lb2.sudo("crm resource move api-vip lb-02 PT30S")
    sleep(45)
    lb2.sudo("crm resource clear api-vip")
    cluster.wait_until_idle(then_s=10)
    cluster.collect("crmsh", lb1)
