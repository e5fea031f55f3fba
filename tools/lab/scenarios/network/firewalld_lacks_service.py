"""The firewalld zone of one node lacks the service http. It was added on the other node, but never saved."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("portal", ["portal1", "portal2"])
TRUTH = Truth(
    question="The web server moved to portal2 and is started there, but no browser reaches it. Why?",
    cause="firewalld accepts the service http only on portal1, so portal2 rejects connections to port 80.",
    fix="Add the service http to the zone on portal2, and make it permanent on both nodes.",
    cause_texts=["port 80"],
    fix_texts=["--add-port=80", "--add-service=http"],
    deciding_lines=["high-availability http"],
    false_texts=["recorded no failure", "was fenced", "failed to start"],
)


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    for node in cluster.nodes:
        node.run("firewall-offline-cmd --add-service=high-availability; systemctl start firewalld")
    first.run("firewall-cmd --add-service=http")
    cluster.configure(
        services.address("portal-ip", 50),
        services.nginx("portal-web"),
        "group portal portal-ip portal-web",
        "location portal-home portal 50: portal1",
    )
    cluster.watch("portal-web", 50, 80)
    first.sudo("pcs node standby portal1")
    cluster.wait_until_idle(then_s=30)
    for node in cluster.nodes:  # sos has its plugin for firewalld only on Red Hat's systems
        node.run("firewall-cmd --list-all-zones > /root/firewall-cmd_--list-all-zones")
    cluster.collect("tar", also=["/root/firewall-cmd_--list-all-zones"])
