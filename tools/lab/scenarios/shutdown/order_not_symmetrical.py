"""The order of file system and application has symmetrical=false; at a planned cluster stop both are stopped at once, the unmount fails and the node is fenced."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("dms", ["dms-a", "dms-b"], suite="bookworm", timezone="America/Chicago")
TRUTH = Truth(
    question="We only stopped the cluster on dms-a. Why was it fenced?",
    cause="The order docs-then-archive has symmetrical=false, so it holds for starts only. The file system was stopped"
    " while the application, which needs 45 s to end, still used it. The unmount failed, and the node was fenced.",
    fix="Make the order docs-then-archive symmetrical, or put the resources in a group.",
    cause_texts=["symmetrical", "docs-then-archive", "stopped at the same time"],
    fix_texts=["symmetrical=true", "docs-then-archive", "group add"],
    deciding_lines=['symmetrical="false"', "target is busy"],
    false_texts=["lost quorum", "network", "backup job"],
)
UNIT = """[Unit]
Description=Document archive
[Service]
WorkingDirectory=/srv/docs
ExecStart=/bin/nc -dlk 8080
ExecStop=/bin/sh -c 'echo "Writing the index"; sleep 45'
"""


def run(cluster: Cluster) -> None:
    a, b = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/systemd/system/archive.service", UNIT)
        node.run("systemctl daemon-reload")
    cluster.configure(
        services.filesystem(cluster, "docs", "/srv/docs", "force_unmount=false"),
        services.address("archive-ip", 50),
        services.unit("archive", "archive"),
        "colocation archive-with-docs inf: archive docs",
        "colocation ip-with-docs inf: archive-ip docs",
        "order docs-then-archive Mandatory: docs:start archive:start symmetrical=false",
        "location docs-home docs 50: dms-a",
    )
    cluster.watch("archive", 50, 8080)
    sleep(20)
    a.boot_s = 30
    a.sudo("crm cluster stop")
    cluster.wait_until_up("archive")
    sleep(35)
    a.wait_until_joined()
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", b, also=["/etc/systemd/system/archive.service"])
