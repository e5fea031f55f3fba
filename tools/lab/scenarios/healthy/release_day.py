"""Healthy: one resource is in maintenance while its daemon is restarted by hand for a release, a node health strategy is set, and a description and a second address are added."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("catalog", ["akl-kv1", "akl-kv2"], suite="bookworm", timezone="Pacific/Auckland")
TRUTH = Truth(
    question="Was everything in order during today's release?",
    kind="healthy",
    cause="Yes. Redis was restarted by hand while its resource was in maintenance, which was planned; nothing failed.",
    false_texts=["was fenced", "crashed", "still in maintenance"],
)


def run(cluster: Cluster) -> None:
    kv1, kv2 = cluster.nodes
    cluster.configure(
        services.address("catalog-ip", 50),
        services.redis(cluster, "catalog-redis"),
        "group catalog catalog-ip catalog-redis",
        "location catalog-home catalog 50: akl-kv1",
    )
    cluster.watch("catalog-redis", 50, 6379)
    kv1.sudo("crm_resource -r catalog-redis --meta -p maintenance -v true")
    cluster.wait_until_idle(then_s=5)
    for node in cluster.nodes:
        node.sudo("sed -i 's/^databases .*/databases 32/' /etc/redis/redis.conf")
    kv1.sudo("systemctl restart redis-server")
    kv1.sudo("redis-cli ping")
    sleep(10)
    kv1.sudo("crm_resource -r catalog-redis --meta -d maintenance")
    cluster.wait_until_idle(then_s=10)
    for node in cluster.nodes:
        node.sudo("attrd_updater -n '#health-site' -U green")
    kv2.sudo("crm configure property node-health-strategy=migrate-on-red")
    kv2.sudo("crm_resource -r catalog-redis --meta -p description -v 'Product catalog, release 14'")
    kv2.sudo("crm configure " + services.address("admin-ip", 51))
    cluster.wait_until_idle(then_s=10)
    kv2.sudo("stonith_admin --history '*'")
    kv2.sudo("crm_verify -L")
    sleep(15)
    cluster.collect("crmsh", kv2)
