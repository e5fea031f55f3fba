"""The address and HAProxy are ordered but not colocated; a standby sends them to different nodes."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("api", ["lb1", "lb2", "lb3"], token_ms=10_000)
TRUTH = Truth(
    question="Since we put lb1 in standby the API refuses connections, but pcs status shows everything Started. Why?",
    cause=(
        "api-ip went to lb3 and api-proxy to lb2: they have an order but no colocation, and had been together only"
        " because both prefer lb1."
    ),
    fix="Add a colocation of api-proxy with api-ip (INFINITY), or put them in a group.",
    cause_texts=["colocat", "Colocat", "different nodes", "not on the same node"],
    fix_texts=["colocat", "group add", "in a group", "one group"],
    deciding_lines=["api-ip        ( lb1 -> lb3 )", "api-proxy     ( lb1 -> lb2 )", "ip-then-proxy"],
    false_texts=["recorded no failure", "Nothing has to be done", "api-proxy failed", "was fenced"],
)


def run(cluster: Cluster) -> None:
    _, lb2, _ = cluster.nodes
    cluster.configure(
        services.address("api-ip", 50),
        services.haproxy(cluster, "api-proxy"),
        "order ip-then-proxy Mandatory: api-ip api-proxy",
        "location ip-home api-ip 50: lb1",
        "location proxy-home api-proxy 50: lb1",
    )
    cluster.watch("api-proxy", 50, 80)
    sleep(30)
    lb2.sudo("pcs node standby lb1")
    cluster.wait_until_idle(then_s=45)
    cluster.collect("pcs", lb2)
