"""Healthy: a second Corosync link is added to the running cluster, defaults for operations are set, and a failover is rehearsed with crm_simulate."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("docs", ["tokyo-a", "tokyo-b"], timezone="Asia/Tokyo")
TRUTH = Truth(
    kind="healthy",
    question="We added a second cluster link today. Is all well?",
    cause="Nothing failed. A second link was added and reloaded, defaults were set, and a failover was only simulated.",
    false_texts=["was fenced", "lost quorum", "failed to start"],
)
ADD_LINK = r"sed -i -E 's/^( *)ring0_addr: 10.20.(.*)/&\n\1ring1_addr: 10.21.\2/' /etc/corosync/corosync.conf"


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "docs-fs", "/srv/docs"),
        services.address("docs-ip", 72),
        services.nginx("docs-web"),
        "group docs docs-fs docs-ip docs-web",
    )
    cluster.watch("docs-web", 72, 80)
    first.sudo("ping -c 2 10.21.0.12")
    for node in cluster.nodes:
        node.sudo("cp /etc/corosync/corosync.conf /root/corosync.conf.old")
        node.sudo(ADD_LINK)
    first.sudo("corosync-cfgtool -R")
    sleep(20)
    second.sudo("corosync-cfgtool -s")
    first.sudo("crm configure op_defaults timeout=90s")
    cluster.wait_until_idle(then_s=10)
    second.sudo("crm_simulate --live-check --simulate --node-fail tokyo-a")
    second.sudo("crm_verify --live-check")
    sleep(20)
    cluster.collect("crmsh", first)
