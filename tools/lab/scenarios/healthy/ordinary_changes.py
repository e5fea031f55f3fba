"""Ordinary work: maintenance mode on and off round a reload, a second address, a refresh, a planned move."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("news", ["cms1", "cms2"], token_ms=10_000)
TRUTH = Truth(
    question="We reloaded nginx in maintenance mode, added an address and moved the site. Is the cluster all right?",
    cause=(
        "Yes. Maintenance mode was ended, news-ip2 started, the refresh found nothing, and the planned move to cms2"
        " left no constraint behind."
    ),
    fix="Nothing has to be done.",
    kind="healthy",
    cause_texts=["No faults", "no faults", "planned", "moved"],
    fix_texts=["Nothing", "nothing", "No action"],
    deciding_lines=["pcs property set maintenance-mode=false", "pcs resource move news cms2"],
    false_texts=["was fenced", "crashed", "news-web failed", "still in maintenance"],
)


def run(cluster: Cluster) -> None:
    cms1, cms2 = cluster.nodes
    cluster.configure(
        services.ping(),
        services.address("news-ip", 50),
        services.nginx("news-web"),
        "group news news-ip news-web",
        "location news-home news 50: cms1",
        "location news-connected news rule -inf: not_defined pingd or pingd lte 0",
    )
    cluster.watch("news-web", 50, 80)
    sleep(10)
    cms1.sudo("pcs property set maintenance-mode=true")
    sleep(5)
    cms1.sudo("systemctl reload nginx")
    sleep(8)
    cms1.sudo("pcs property set maintenance-mode=false")
    cluster.wait_until_idle(then_s=8)
    cms1.sudo("pcs resource create news-ip2 ocf:heartbeat:IPaddr2 ip=10.20.0.51 cidr_netmask=24 nic=eth0 --group news")
    cluster.wait_until_idle(then_s=8)
    cms2.sudo("pcs resource refresh news-web")
    cluster.wait_until_idle(then_s=8)
    cms2.sudo("pcs resource move news cms2")
    cluster.wait_until_idle(then_s=20)
    cluster.collect("crm_report", cms1)
