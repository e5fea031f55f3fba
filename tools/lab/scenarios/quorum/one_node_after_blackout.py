"""Both nodes lose power and only one boots again; two_node implies wait_for_all, so it never gets quorum."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intra", ["intra1", "intra2"], token_ms=10_000)
TRUTH = Truth(
    question=(
        "The power failed in the server room. intra1 is up again, intra2 is still dead, and the intranet does not"
        " start, even after a cleanup. Why?"
    ),
    cause=(
        "two_node: 1 implies wait_for_all: after a boot intra1 gets no quorum until it has seen intra2 once, so it"
        " neither fences intra2 nor starts anything. The power failure itself shows only as logs that end."
    ),
    fix=(
        "Bring intra2 back, or make sure that it is off and then run pcs quorum unblock (cancel wait_for_all). A"
        " quorum device prevents it."
    ),
    cause_texts=["wait_for_all", "wait for all", "waits for all", "aiting for all", "wait-for-all"],
    fix_texts=[
        "quorum unblock",
        "cancel_wait_for_all",
        "wait_for_all",
        "tart intra2",
        "ring intra2",
        "cluster start intra2",
        "on intra2",
    ],
    deciding_lines=["Waiting for all cluster members", "two_node: 1", "Node intra2 is unclean but cannot be fenced"],
    false_texts=["intra2 was fenced", "intra1 was fenced", "intra-httpd failed to start"],
)


def run(cluster: Cluster) -> None:
    intra1, intra2 = cluster.nodes
    cluster.configure(
        services.address("intra-ip", 50),
        services.apache(cluster, "intra-httpd"),
        "group intra intra-ip intra-httpd",
    )
    cluster.watch("intra-httpd", 50, 80)
    sleep(25)
    intra1.cut_power()
    intra2.cut_power()  # its power supply does not survive
    sleep(30)
    intra1.power_on()
    intra1.wait_until_joined(60)
    sleep(20)
    intra1.sudo("pcs status")
    intra1.sudo("pcs resource cleanup intra-httpd")
    sleep(20)
    cluster.collect("crm_report", intra1)
