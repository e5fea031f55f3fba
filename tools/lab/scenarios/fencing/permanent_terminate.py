"""A fencing test sets the node attribute `terminate` permanently, so the node is fenced again whenever it joins."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("portal", ["app1", "app2", "app3"])
TRUTH = Truth(
    question="We tested fencing on app2, and the node has been off since. How do we bring it back?",
    cause="The test set the node attribute terminate of app2 without a lifetime, so the cluster fenced app2. Fencing"
    " does not clear a permanent attribute, so app2 would be fenced again as soon as it joins.",
    fix="Delete the attribute terminate of app2, and only then start the node.",
    cause_texts=["terminate"],
    fix_texts=["--name terminate --delete"],
    deciding_lines=["--name terminate --update true"],
    false_texts=["lost quorum"],
)


def run(cluster: Cluster) -> None:
    first, second, _ = cluster.nodes
    cluster.configure(
        services.address("portal-ip", 50),
        services.nginx("portal-web"),
        "group portal portal-ip portal-web",
        "location portal-home portal 50: app2",
    )
    cluster.watch("portal-web", 50, 80)
    second.boot_s = None
    sleep(15)
    first.sudo("crm_attribute --node app2 --name terminate --update true")
    cluster.wait_until_idle(then_s=20)
    cluster.collect("tar")
