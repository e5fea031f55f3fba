"""Two services are kept apart by a colocation of -INFINITY on two nodes; when one node is put in standby, one of them has nowhere to run."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["gw-north", "gw-south"], suite="bullseye", timezone="Australia/Sydney")
TRUTH = Truth(
    question="We put gw-south in standby. Why did the session store stop instead of moving to gw-north?",
    cause="The colocation spread-load has the score -INFINITY, so the group sessions may never run beside the group"
    " portal, which is on the only node left.",
    fix="Give spread-load a finite score such as -1000, or remove it.",
    cause_texts=["spread-load", "anti-colocation", "apart from portal", "never run with portal"],
    fix_texts=[
        "remove spread-load",
        "delete spread-load",
        "edit spread-load",
        "finite score",
        "colocation remove sessions portal",
    ],
    deciding_lines=["spread-load"],
    false_texts=["failed to start", "was fenced", "no quorum"],
)


def run(cluster: Cluster) -> None:
    north, _ = cluster.nodes
    cluster.configure(
        services.address("portal-ip", 54),
        services.nginx("portal-web"),
        services.address("sessions-ip", 55),
        services.redis(cluster, "sessions-redis"),
        "group portal portal-ip portal-web",
        "group sessions sessions-ip sessions-redis",
        "location portal-home portal 50: gw-north",
        "colocation spread-load -inf: sessions portal",
    )
    cluster.watch("portal-web", 54, 80)
    cluster.watch("sessions-redis", 55, 6379)
    sleep(40)
    north.sudo("pcs node standby gw-south")
    cluster.wait_until_idle(then_s=45)
    cluster.collect("crm_report", north)
