"""Three nodes with managed and local services are rebooted at the same time, twice."""

from concurrent.futures import ThreadPoolExecutor

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shop", ["s1", "s2", "s3"])
TRUTH = Truth(
    question="Did the reboots go well?",
    cause="Nothing is wrong.",
    kind="healthy",
    false_texts=["was fenced", "went down uncleanly"],
)


def run(cluster: Cluster) -> None:
    services.mount_at_boot(cluster, "/srv/cache")
    for node in cluster.nodes:
        node.run("systemctl enable --now redis-server")
    cluster.configure(
        services.filesystem(cluster, "web-fs", "/srv/www"),
        services.address("web-ip", 50),
        services.nginx("web"),
        "group www web-fs web-ip web",
        services.address("lb-ip", 51),
        services.haproxy(cluster, "lb", 8080),
        "group front lb-ip lb",
        "location www-home www 500: s1",
    )
    for nodes in (cluster.nodes, cluster.nodes[::-1]):
        with ThreadPoolExecutor(len(nodes)) as pool:
            list(pool.map(lambda node: node.reboot(), nodes))
        cluster.wait_until_idle(then_s=3)
    cluster.collect()
