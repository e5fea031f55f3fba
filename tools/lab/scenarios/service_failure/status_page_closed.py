"""A hardening opens Apache's status page to the monitoring host only; after the next reload the agent is refused, and Apache ends stopped."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("docs", ["lyon", "nice"], suite="bullseye", timezone="Europe/Paris")
TRUTH = Truth(
    question="The document server went down, and the cluster starts it on neither node. Why?",
    cause="In status.conf of both nodes `Require local` became `Require ip 10.20.0.200`. After the next reload the"
    " agent got 403 for /server-status, so the monitor and all starts failed. Decoys: a new stickiness and a failing"
    " report job.",
    fix="Put `Require local` back into /etc/apache2/mods-available/status.conf on both nodes, and clean up docs-httpd.",
    cause_texts=["status.conf", "client denied by server configuration", "Require ip", "403"],
    fix_texts=["Require local", "status.conf", "Require ip 127.0.0.1"],
    deciding_lines=["Require ip 10.20.0.200", "client denied by server configuration"],
    false_texts=["Apache crashed", "already in use", "timeout is too short"],
)


def run(cluster: Cluster) -> None:
    lyon, nice = cluster.nodes
    cluster.configure(
        services.address("docs-ip", 50),
        services.apache(cluster, "docs-httpd").replace("start timeout=100s", "start timeout=30s"),
        "group docs docs-ip docs-httpd",
        "location docs-home docs 50: lyon",
    )
    cluster.watch("docs-httpd", 50, 80)
    for node in cluster.nodes:
        node.sudo("sed -i 's/Require local/Require ip 10.20.0.200/' /etc/apache2/mods-available/status.conf")
    sleep(25)
    nice.sudo("pcs resource defaults resource-stickiness=200")
    lyon.sudo("systemd-run --unit usage-report /bin/cat /var/lib/usage/today.csv")
    sleep(10)
    lyon.sudo("apache2ctl graceful")
    sleep(20)
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", lyon)
