"""A ban from planned work was never cleared; when the other node dies, the group has nowhere to run."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("wiki", ["n1", "n2"])
TRUTH = Truth(
    question="n1 crashed. Why did n2 not take over the wiki?",
    cause="`pcs resource ban web n2` left a constraint that keeps the group off n2.",
    fix="Remove it with `pcs resource clear web n2`.",
    cause_texts=["cli-ban-web-on-n2", "resource ban web"],
    fix_texts=["resource clear web", "--clear"],
    deciding_lines=["cli-ban-web-on-n2"],
    false_texts=["fencing failed", "no quorum"],
)


def run(cluster: Cluster) -> None:
    n1, n2 = cluster.nodes
    cluster.configure(
        services.address("wiki-ip", 50),
        services.apache(cluster, "wiki-httpd"),
        "group web wiki-ip wiki-httpd",
        "location web-home web 50: n2",
    )
    cluster.watch("wiki-httpd", 50, 80)
    n1.sudo("pcs resource ban web n2")
    cluster.wait_until_idle(then_s=40)
    n1.boot_s = None  # it does not come back when it is fenced
    n1.cut_power()
    sleep(60)
    cluster.collect("tar", n2)
