"""In a rolling upgrade the upgraded node's HAProxy no longer knows nbproc; it cannot take over when the old node is put in standby."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["lb1", "lb2"], suite="bullseye", suite_of={"lb2": "bookworm"}, timezone="Europe/Madrid")
TRUTH = Truth(
    question="lb2 is upgraded. We put lb1 in standby to upgrade it too, and the site went down. Why?",
    cause="haproxy.cfg has `nbproc 2`. HAProxy 2.2 on lb1 accepts it; 2.6 on the upgraded lb2 refuses to start.",
    fix="Remove nbproc from /etc/haproxy/haproxy.cfg on lb2, and clean up the resource.",
    cause_texts=["nbproc", "not supported any more", "haproxy.cfg:2"],
    fix_texts=["nbproc", "haproxy -c", "/etc/haproxy/haproxy.cfg"],
    deciding_lines=["nbproc is not supported any more"],
    false_texts=["was fenced", "Address already in use", "feature set"],
)


def run(cluster: Cluster) -> None:
    lb1, _ = cluster.nodes
    for node in cluster.nodes:
        node.run(r"sed -i 's/^global$/global\n\tnbproc 2/' /etc/haproxy/haproxy.cfg")
    cluster.configure(
        services.address("edge-ip", 100),
        services.haproxy(cluster, "edge-haproxy"),
        "group frontend edge-ip edge-haproxy",
        "location frontend-home frontend 50: lb1",
    )
    cluster.watch("edge-haproxy", 100, 80)
    sleep(35)
    lb1.sudo("crm status")
    lb1.sudo("crm node standby lb1")
    cluster.wait_until_idle(then_s=40)
    cluster.collect("tar", also=["/etc/haproxy"])
