"""Healthy: a connectivity check and its rule are added on three nodes, services are spread by preferences, and the idle node is rebooted."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("apps", ["app1", "app2", "app3"], suite="bullseye", timezone="Africa/Johannesburg")
TRUTH = Truth(
    kind="healthy",
    question="We reorganised the cluster today. Is there anything in the logs to worry about?",
    cause="No. A ping clone and a rule were added, Redis moved to app2 because of a new preference, and the idle app3"
    " was rebooted and rejoined.",
    false_texts=["crashed", "was fenced", "lost quorum", "connectivity was lost"],
)


def run(cluster: Cluster) -> None:
    app1, app2, app3 = cluster.nodes
    cluster.configure(
        services.address("www-ip", 50),
        services.nginx("www-nginx"),
        services.address("kv-ip", 51),
        services.redis(cluster, "kv-redis"),
        "group www www-ip www-nginx",
        "group kv kv-ip kv-redis",
        "location www-home www 50: app1",
        "location kv-home kv 50: app1",
    )
    cluster.watch("www-nginx", 50, 80)
    cluster.watch("kv-redis", 51, 6379)
    app1.sudo("pcs resource create uplink ocf:pacemaker:ping host_list=10.20.0.1 multiplier=1000 dampen=5s clone")
    cluster.wait_until_idle(then_s=20)
    app1.sudo("pcs constraint location www rule score=-INFINITY pingd lt 1 or not_defined pingd")
    app2.sudo("crm_simulate --live-check --show-scores")
    app2.sudo("pcs constraint location kv prefers app2=500")
    cluster.wait_until_idle(then_s=15)
    app3.reboot()
    cluster.wait_until_idle(then_s=20)
    app1.sudo("pcs status")
    cluster.collect("tar", app1)
