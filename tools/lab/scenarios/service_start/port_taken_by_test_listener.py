"""A listener for a firewall test is left running on the passive node, so nginx cannot bind its port there."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("docs", ["docs1", "docs2"], suite="bookworm")
TRUTH = Truth(
    question="We put docs1 in standby, and the web server did not start on docs2. Why?",
    cause="The transient unit port-test runs nc on port 80 of docs2, so nginx cannot bind that port.",
    fix="Run `systemctl stop port-test` on docs2, and clean up docs-web.",
    cause_texts=["port-test", "nc -lk 80"],
    fix_texts=["stop port-test"],
    deciding_lines=["nc -lk 80", "Address already in use"],
    false_texts=["syntax error", "was fenced"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:  # The client needs a port on which nc does not answer.
        node.write("/etc/nginx/conf.d/docs.conf", "server {\n    listen 8080;\n}\n")
    cluster.configure(
        services.address("docs-ip", 80),
        services.nginx("docs-web"),
        "group docs docs-ip docs-web",
        "location docs-home docs 50: docs1",
    )
    cluster.watch("docs-web", 80, 8080)
    second.sudo("systemd-run -u port-test nc -lk 80")
    sleep(30)
    first.sudo("crm node standby docs1")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar")
