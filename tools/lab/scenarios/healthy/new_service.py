"""Healthy: a new service is created disabled, enabled and restarted through the cluster, an old one is retired, and an alert is added."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("apps", ["app-n1", "app-n2"], suite="bookworm", timezone="Europe/Warsaw")
TRUTH = Truth(
    question="Did anything go wrong during today's changes?",
    kind="healthy",
    cause="Nothing failed. memcached was added and restarted on request, an old address retired, and an alert added.",
    false_texts=["failed to start", "was fenced", "crashed"],
)


def run(cluster: Cluster) -> None:
    n1, n2 = cluster.nodes
    cluster.configure(
        services.address("www-ip", 55),
        services.nginx("www-nginx"),
        services.address("legacy-ip", 56),
        "group www www-ip www-nginx",
    )
    cluster.watch("www-nginx", 55, 80)
    for node in cluster.nodes:
        node.write(
            "/usr/local/bin/notify", '#!/bin/sh\nlogger -t notify "$CRM_alert_kind $CRM_alert_rsc"\n', executable=True
        )
    for node, command in (
        (n1, "pcs config backup /root/before-change"),
        (n1, "pcs alert create path=/usr/local/bin/notify id=notify"),
        (n1, "pcs resource create www-cache systemd:memcached op monitor interval=20s --disabled"),
        (n1, "pcs constraint colocation add www-cache with www INFINITY"),
        (n1, "pcs resource enable www-cache --wait=60"),
        (n2, "pcs resource restart www-cache"),
        (n2, "pcs resource disable legacy-ip --wait=60"),
        (n2, "pcs resource delete legacy-ip"),
        (n1, "pcs status --full"),
    ):
        node.sudo(command)
        sleep(6)
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar")
