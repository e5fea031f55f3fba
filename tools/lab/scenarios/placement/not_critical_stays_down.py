"""A resource with critical=false reaches its migration threshold, and stays stopped because its primary does not move."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("catalog", ["cat1", "cat2"])
TRUTH = Truth(
    question="memcached was killed on cat1. Why did the cluster neither restart nor move it?",
    cause="cat-cache has migration-threshold=1, so it may no longer run on cat1. It must run with cat-web, and because"
    " of critical=false, cat-web does not move for it.",
    fix="Clean up cat-cache.",
    cause_texts=["critical", "pkill -9 memcached"],
    fix_texts=["cleanup cat-cache"],
    deciding_lines=["pkill -9 memcached"],
    false_texts=["was fenced", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    cluster.configure(
        services.nginx("cat-web"),
        f"{services.unit('cat-cache', 'memcached')} meta critical=false migration-threshold=1",
        "colocation cache-with-web inf: cat-cache cat-web",
        "location cat-home cat-web 50: cat1",
    )
    cluster.wait_until_idle(then_s=15)
    first.sudo("pkill -9 memcached")
    cluster.wait_until_idle(then_s=60)
    cluster.collect("tar")
