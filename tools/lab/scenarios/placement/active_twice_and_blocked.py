"""A probe finds the service on both nodes. With multiple-active=block, the cluster no longer recovers it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("forms", ["form1", "form2"])
TRUTH = Truth(
    question="The web server is shown as blocked, and did not move when we put form1 in standby mode. Why?",
    cause="nginx was started manually on form2. A probe found it on both nodes, and multiple-active=block made"
    " Pacemaker leave it alone.",
    fix="Stop nginx on one node, and refresh form-web.",
    cause_texts=["multiple-active", "systemctl start nginx"],
    fix_texts=["systemctl stop nginx", "refresh form-web"],
    deciding_lines=["systemctl start nginx"],
    false_texts=["was fenced", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.address("form-ip", 50),
        f"{services.nginx('form-web')} meta multiple-active=block",
        "colocation address-with-web inf: form-ip form-web",
        "order web-then-address Mandatory: form-web form-ip",
        "location form-home form-web 50: form1",
    )
    cluster.watch("form-web", 50, 80)
    second.sudo("systemctl start nginx")
    sleep(10)
    first.sudo("pcs resource refresh form-web")
    cluster.wait_until_idle(then_s=15)
    first.sudo("pcs node standby form1")
    cluster.wait_until_idle(then_s=45, longest_s=20)
    cluster.collect("tar")
