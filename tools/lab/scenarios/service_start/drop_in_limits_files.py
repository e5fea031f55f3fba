"""A drop-in file gives nginx too few file descriptors on one node."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services
from tools.lab.trees import OPERATOR

SETUP = Setup("radio", ["radio1", "radio2"])
DROP_IN = "/etc/systemd/system/nginx.service.d/limits.conf"
TRUTH = Truth(
    question="We put radio1 in standby mode, and nginx did not start on radio2. Why?",
    cause=f"{DROP_IN} was copied to radio2. It sets LimitNOFILE=6, so nginx cannot open its files and sockets.",
    fix="Raise or remove the limit, reload systemd, and clean up radio-web.",
    cause_texts=["LimitNOFILE=6", "limits.conf"],
    fix_texts=["limits.conf"],
    deciding_lines=["Too many open files"],
    false_texts=["was fenced", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.address("radio-ip", 50),
        services.nginx("radio-web"),
        "group radio radio-ip radio-web",
        "location radio-home radio 50: radio1",
    )
    cluster.watch("radio-web", 50, 80)
    second.write(f"/home/{OPERATOR}/limits.conf", "[Service]\nLimitNOFILE=6\n")
    second.sudo("mkdir -p /etc/systemd/system/nginx.service.d")
    second.sudo(f"cp limits.conf {DROP_IN}")
    second.sudo("systemctl daemon-reload")
    sleep(20)
    first.sudo("pcs node standby radio1")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", first, also=[DROP_IN])
