"""A clone was limited to no instances, so the service that depends on it stopped."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("lookup", ["look1", "look2"])
TRUTH = Truth(
    question="We wanted to remove the limit on the number of caches, and now the web server is down. Why?",
    cause="clone-max=0 allows no instance of look-cache-clone, and look-web is colocated with that clone.",
    fix="Remove clone-max from look-cache-clone, or set it to 2.",
    cause_texts=["clone-max"],
    fix_texts=["clone-max"],
    deciding_lines=["clone-max=0"],
    false_texts=["was fenced", "failed to start", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    cluster.configure(
        services.unit("look-cache", "memcached"),
        "clone look-cache-clone look-cache meta interleave=true",
        services.address("look-ip", 50),
        services.nginx("look-web"),
        "group look look-ip look-web",
        "colocation look-with-cache inf: look look-cache-clone",
    )
    cluster.watch("look-web", 50, 80)
    cluster.wait_until_idle(then_s=15)
    first.sudo("pcs resource meta look-cache-clone clone-max=0")
    cluster.wait_until_idle(then_s=45)
    cluster.collect("tar")
