"""Healthy: a cloned proxy is widened from two nodes to three, Redis gets more memory and is restarted through the cluster, and old history is cleaned up."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["edge1", "edge2", "edge3"], suite="bullseye", timezone="Europe/Madrid")
TRUTH = Truth(
    question="Did anything go wrong during today's changes?",
    cause="No. clone-max of the proxy was raised to 3, and Redis was restarted on request after a change of its settings.",
    kind="healthy",
    false_texts=["was fenced", "failed to start", "crashed"],
)


def run(cluster: Cluster) -> None:
    first, second, _ = cluster.nodes
    cluster.configure(
        services.haproxy(cluster, "proxy"),
        "clone proxies proxy meta clone-max=2 interleave=true",
        services.address("edge-ip", 50),
        "colocation ip-with-proxy inf: edge-ip proxies",
        services.address("rates-ip", 51),
        services.redis(cluster, "rates-redis"),
        "group rates rates-ip rates-redis",
    )
    cluster.watch("proxy", 50, 80)
    cluster.watch("rates-redis", 51, 6379)
    first.sudo("crm resource meta proxies set clone-max 3")
    cluster.wait_until_idle(then_s=15)
    for node in cluster.nodes:
        node.sudo("sed -i '$ a maxmemory 128mb' /etc/redis/redis.conf")
    second.sudo("crm resource restart rates-redis")
    cluster.wait_until_idle(then_s=15)
    first.sudo("crm resource cleanup")
    first.sudo("stonith_admin --cleanup --history '*'")
    first.sudo("crm_verify -L")
    sleep(15)
    cluster.collect("tar", first)
